/** Disables the tables that the clients have left, so that they answer nobody with old data (H101). */
import { wantsRedirect } from '../../../contract/migration/hold.ts';
import { READERS, STAYS_DISABLED } from '../../../contract/migration/moved-tables.ts';
import type { ClusterName, TableName } from '../../../contract/names.ts';
import { formatSome, toIso } from '../../../contract/quantities.ts';
import { closesMovedTables } from '../../moved-tables.ts';
import { step } from '../../step-proxies.ts';
import { toHoldRef } from '../hold/coprocessors.ts';
import { MUST_FINISH as policy, retryOnResume } from '../retry-on-resume.ts';
import type { Run } from '../run.ts';
import { unless } from '../unless.ts';
import { reportLateWrites } from './report-late-writes.ts';

const READERS_LIMIT_MS = 3_600_000;

export function disablesMovedTables({ plan }: Run): boolean {
  return plan.disablesMoved === true && closesMovedTables();
}

/**
 * Call this after the last step that reads the source's tables, and while the run record is still open. A redirect
 * needs its tables enabled, so `disableRedirected` disables those.
 */
export async function closeMovedTables(run: Run): Promise<void> {
  const { tracker, ref, plan } = run;
  if (!closesMovedTables()) return;
  const { failover } = tracker.status;
  const isRedirected = failover?.confirmed === undefined && wantsRedirect(plan.request.cutover);
  if (disablesMovedTables(run) && !isRedirected) {
    const { switchClients } = failover?.confirmed === undefined ? plan.request.cutover : failover;
    if (switchClients !== undefined) await waitForReaders(run);
    const what = `disable the moved tables of ${ref.source}`;
    const { disabled, withOwnFamilies } = await retryOnResume(tracker, { what, policy }, () =>
      step('disableMovedTables', { run: ref }, { summary: what }),
    );
    showDisabled(run, ref.source, disabled);
    if (withOwnFamilies.length > 0)
      tracker.notice(
        `${ref.source} still serves ${formatSome(withOwnFamilies)}, since families stay behind; a reader of the moved families gets old rows there`,
      );
  }
  const what = 'look a last time for bulk loads';
  const look = () => step('keepLateLoads', { run: ref }, { summary: what });
  reportLateWrites(run, await retryOnResume(tracker, { what, policy }, look));
}

/** Ends early if a person says `switched`, or asks for the way back, which must not wait for a forgotten client. */
async function waitForReaders(run: Run): Promise<void> {
  const { tracker, requests, ref } = run;
  const isOver = (): boolean =>
    (requests.clientsSwitchedBy ?? requests.moves.nextMove ?? requests.moves.failback) !== undefined;
  if (isOver()) return;
  const untilMs = Date.now() + READERS_LIMIT_MS;
  const what = `wait until no client reads the moved tables of ${ref.source}`;
  let known: TableName[] = [];
  await unless(isOver, async () => {
    while (Date.now() < untilMs) {
      known = await retryOnResume(tracker, { what, policy }, () =>
        step('waitForReaders', { run: ref, known, untilMs }, { summary: what }),
      );
      if (known.length === 0) return;
      tracker.block({
        code: READERS,
        message: `clients still read old rows on ${ref.source}: ${formatSome(known)}. The tables are disabled when that ends, at the latest at ${toIso(untilMs)}`,
        fix: `move these clients to ${ref.target}; or, to disable the tables now, send clientsSwitched`,
      });
      tracker.recordMilestone('wait');
      // The report's curve is about the pause, which an hour of waiting would shrink to nothing.
      await run.recorder.stop();
    }
  });
  tracker.unblock(READERS);
  if (known.length > 0)
    tracker.notice(`clients still read ${formatSome(known)} on ${ref.source}; they get an error from now on`);
}

/** Call this when a person has ended the redirect, before its coprocessors are removed. */
export async function disableRedirected(run: Run): Promise<void> {
  const { tracker } = run;
  if (!disablesMovedTables(run)) return;
  for (const cluster of tracker.status.holds ?? []) {
    const what = `disable the moved tables of ${cluster}`;
    const { disabled } = await retryOnResume(tracker, { what, policy }, () =>
      step('disableRedirectedTables', { run: toHoldRef(run, cluster) }, { summary: what }),
    );
    showDisabled(run, cluster, disabled);
  }
}

/** The clean-up has listed these fences while the tables were still enabled. */
function showDisabled({ tracker }: Run, cluster: ClusterName, tables: readonly TableName[]): void {
  const residues = tracker.status.residues.map((one) => {
    const table = one.cluster === cluster ? tables.find((name) => one.what.startsWith(`fence ${name}: `)) : undefined;
    return table === undefined ? one : { ...one, what: `fence ${table}: ${STAYS_DISABLED}` };
  });
  tracker.update({ residues });
}
