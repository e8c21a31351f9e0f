import type { FollowWritesInput } from '../../../../workflows/contract/migration/proof-window.ts';
import { startCountingWrites } from '../../../facts/count-writes.ts';
import { inParallel } from '../../../in-parallel.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { startProof } from '../../../migration/proof/start-proof.ts';
import { followOnce } from '../../../migration/proof/run-round.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { waitUntil } from '../../../step/wait-until.ts';

const TABLES_AT_ONCE = 8;
const LOOK_EVERY_MS = 15_000;
/** Each round rolls all WALs, and a server with many small WALs flushes early (`maxlogs`). So a round needs this much to do. */
const WRITES_OF_A_SERVER = 200_000;
const LONGEST_PAUSE_MS = 300_000;

/** Runs rounds of the proof while the gate is open, so that an approval finds only the writes of the last minutes to prove. */
export const followWrites = defineActivity({
  name: 'followWrites',
  on: ({ run }) => run.source,
  run: async (input, world): Promise<never> => {
    const { run, tables } = input;
    const source = await world.deps.cluster(run.source);
    const { regionServers } = (await readPlan(run, world.deps)).source;
    const names = tables.map(({ table }) => table);
    for (;;) {
      const measureWrites = await startCountingWrites(source, names, world.ctx);
      await world.ctx.confirmWanted?.();
      await follow(input, world);
      const waiting = { ctx: world.ctx, everyMs: LOOK_EVERY_MS, limitMs: LONGEST_PAUSE_MS, late: () => undefined };
      await waitUntil(waiting, async (look) => {
        const isDue = look > 1 && (await measureWrites()).writes >= WRITES_OF_A_SERVER * regionServers;
        return isDue ? { found: undefined } : { missing: 'waiting for the next round of the proof' };
      });
    }
  },
});

async function follow(
  { run, tables: asked, window, rowsPerSecond }: FollowWritesInput,
  world: StepWorld,
): Promise<void> {
  const plan = await readPlan(run, world.deps);
  const { level } = plan.request.verify;
  const planned = plan.tables.flatMap((table) =>
    asked.filter((one) => one.table === table.table).map((one) => ({ ...one, table })),
  );
  const tables = await inParallel({ items: planned, limit: TABLES_AT_ONCE }, async ({ table, sinceMs, proof }) => {
    const comparison = await startProof({ run, table, level }, world);
    return [table.table, { comparison, sinceMs, proof, isDisabled: table.disabled }] as const;
  });
  const peerIds = [...new Set(asked.map(({ peerId }) => peerId))];
  await followOnce({ run, plan, held: window.held, tables: new Map(tables), peerIds, rowsPerSecond }, world);
}
