import {
  mergeClients,
  META_TABLE,
  type RedirectedClient,
  type SeenRedirect,
} from '../../../../workflows/contract/migration/hold.ts';
import { toIso } from '../../../../workflows/contract/quantities.ts';
import { toHold } from '../../../migration/hold/orders.ts';
import { findRedirectProblem, toPollMs } from '../../../migration/hold/probes.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';
import { waitUntil } from '../../../step/wait-until.ts';

const BEGIN_LIMIT_MS = 60_000;

/** The servers begin the redirect by themselves when they see the mark, so this step only looks. */
export const readRedirect = defineActivity({
  name: 'readRedirect',
  on: ({ run }) => run.source,
  plan: () => ({
    command: `a Get to ${META_TABLE}, which its coprocessor answers`,
    undo: 'none needed: it only looks',
    doneWhen: 'look-ups of the tables are answered with the regions of the target',
  }),
  run: async ({ run, awaited = [] }, world) => {
    const hold = toHold(await openSide(run, world));
    return waitUntil<SeenRedirect>({ ctx: world.ctx, everyMs: toPollMs, limitMs: BEGIN_LIMIT_MS }, async () => {
      const probe = await hold.cluster.probeRedirect(hold.folder);
      const table = probe && awaited.find((one) => !probe.redirected.includes(one));
      if (table !== undefined) return { missing: `${META_TABLE} does not redirect ${table} yet`, table };
      const clients = Object.entries(probe?.clients ?? {}).map(([who, atMs]): RedirectedClient => {
        const [address = '', ...user] = who.split(' ');
        return { address, user: user.join(' '), lastSeenAt: toIso(atMs) };
      });
      return { found: { clients: mergeClients(clients), problem: findRedirectProblem(hold, probe) } };
    });
  },
});
