/**
 * The target keeps its delete markers while replication writes to it (H14), and its clients must get a table that drops
 * them like any other. The change reopens regions, so it is made between the approval and the fence (H106).
 */
import { CancellationScope, patched } from '@temporalio/workflow';
import { isRenamed } from '../../../contract/migration/plan.ts';
import type { TableName } from '../../../contract/names.ts';
import { isDryRun } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { isCancelled, isStopped } from '../../workflow-failure.ts';
import { waitsForPlanFacts } from '../monitor/outdated-plan.ts';
import { waitForCatchUp } from '../peers/peers.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { getLiveWave, type Run } from '../run.ts';

/** A backlog that lasts longer is not that of the reopening, and the forecast has to judge it. */
const CATCH_UP_MS = 60_000;

/**
 * Lists the tables that reopen for this approval. A rehearsal brings no clients. A table that gets a new name is cloned
 * without the setting.
 */
export function listToShorten(run: Run): TableName[] {
  if (run.requests.approval?.rehearse === true) return [];
  const tables = getLiveWave(run).flatMap((planned) => (isRenamed(planned) ? [] : planned.table));
  // WARNING: this name is in recorded histories; never rename it.
  return tables.length > 0 && (isDryRun() || patched('shortens-purge-hold')) ? tables : [];
}

/** Comes before the last renewal of the proofs, so that the pause has nothing to do with the reopened regions. */
export async function shortenPurgeHold(run: Run): Promise<void> {
  const { tracker, state, ref } = run;
  const tables = listToShorten(run);
  if (tables.length === 0) return;
  tracker.enter('preparing');
  state.shortPurgeHolds = [...new Set([...(state.shortPurgeHolds ?? []), ...tables])];
  const summary = `let ${ref.target} drop delete markers after minutes`;
  await retryOnResume(tracker, { what: summary }, async () => {
    const { changed } = await step('setPurgeHold', { run: ref, tables, to: 'short' }, { summary });
    if (changed) await waitOutReopening(run);
  });
}

/** Replication has stalled while regions were closed. The forecast must not take that for the usual lag. */
async function waitOutReopening(run: Run): Promise<void> {
  try {
    await CancellationScope.withTimeout(CATCH_UP_MS, () => waitForCatchUp(run, run.ref.target));
  } catch (error) {
    if (isStopped(error) || !isCancelled(error)) throw error;
  }
}

/**
 * Call this when an approval has not led to a cutover, since the next one may come after days and outages. No region
 * reopens while the plan is outdated, which may be due to a missing jar (H85).
 */
export async function lengthenPurgeHold(run: Run): Promise<void> {
  const { tracker, state, ref } = run;
  const tables = state.shortPurgeHolds;
  if (tables === undefined || waitsForPlanFacts(run)) return;
  const summary = `let ${ref.target} keep its delete markers again`;
  await retryOnResume(tracker, { what: summary }, () =>
    step('setPurgeHold', { run: ref, tables, to: 'long' }, { summary }),
  );
  state.shortPurgeHolds = undefined;
}
