import { condition } from '@temporalio/workflow';
import type { CarriedRun } from '../contract/migration/carried-run.ts';
import type { ContinuedRun } from '../contract/migration/run-state.ts';
import type { MigrationReport } from '../contract/migration/status.ts';
import { isDryRun } from '../flow/dry-run.ts';
import { copyTables } from '../flow/migration/copy/copy-tables.ts';
import { finishCutover } from '../flow/migration/cutover/finish-cutover.ts';
import { showPredictedPause, tryRequestedMove } from '../flow/migration/cutover/requested-move.ts';
import { answerFailoverQuestions } from '../flow/migration/failover/answer-failover.ts';
import { followQuietHours } from '../flow/migration/monitor/quiet-hours.ts';
import { startWatch } from '../flow/migration/monitor/watch.ts';
import { enablePeerAndCatchUp } from '../flow/migration/peers/enable-peer-and-catch-up.ts';
import { addDisabledPeer } from '../flow/migration/prepare/add-disabled-peer.ts';
import { claimTables } from '../flow/migration/prepare/claim-tables.ts';
import { setReplicationScopes } from '../flow/migration/prepare/set-replication-scopes.ts';
import { withUndo } from '../flow/migration/undo/with-undo.ts';
import { kindOf } from '../flow/migration/run-kind.ts';
import { runMigration } from '../flow/migration/run-migration.ts';
import type { Ending, Run } from '../flow/migration/run.ts';
import { keepInStep } from '../flow/migration/standing/keep-in-step.ts';
import { releaseCopies } from '../flow/migration/standing/release-copies.ts';
import { catchUpAndRenew } from '../flow/migration/standing/start-cutover.ts';
import { verifyTables } from '../flow/migration/verify/verify-tables.ts';
import { markPatch } from '../flow/retired-patches.ts';
import { approveAndCutOver } from './cut-over.ts';
import { failOver, waitAfterFailover } from './fail-over.ts';
import { keepWayBack } from './keep-way-back.ts';

/**
 * Runs the phases of a standing replication. It begins like a migration, and then keeps the target up to date until an
 * operator requests a cutover or a failover.
 */
export async function replicate(run: Run): Promise<Ending> {
  if (run.state.finishedPhases.includes('fail-over')) return waitAfterFailover(run, Promise.resolve());
  const working = withUndo(run, async () => {
    answerFailoverQuestions(run);
    await claimTables(run);
    await followQuietHours(run);
    await addDisabledPeer(run);
    startWatch(run);
    await setReplicationScopes(run);
    await copyTables(run);
    await enablePeerAndCatchUp(run);
    await releaseCopies(run); // The snapshots would otherwise keep their store files for years.
    await verifyTables(run);
    do
      await keepInStep(run); // Measures the lag and compares, until an operator requests a cutover.
    while (!isDryRun() && !(await tryRequestedMove(run, { phases: () => cutOverAsPlanned(run) })));
  });
  // A failover does not wait for running steps, because the source may never answer them.
  await Promise.race([working, condition(() => run.requests.isFailedOver)]);
  if (run.requests.isFailedOver) return failOver(run, working);
  return isDryRun() ? { report: run.tracker.toReport() } : finishCutover(run);
}

async function cutOverAsPlanned(run: Run): Promise<void> {
  await catchUpAndRenew(run);
  await showPredictedPause(run);
  await approveAndCutOver(run);
}

/**
 * Copies tables to another cluster, and keeps them up to date there, for years if necessary. It is a migration that
 * cuts over only on request. It ends with a cutover after `startCutover`, or when it is cancelled. A cancel undoes its
 * work, but the target keeps its tables.
 *
 * The input is one JSON object, e.g. `{"source": "old", "target": "new", "tables": ["shop:*"]}`. Without an input, the
 * workflow fails at once and shows an example. The query `status` returns a `MigrationStatus`.
 *
 * @throws ApplicationFailure with a code from the failure table; `details[1]` is the report.
 */
export function replicateTables(input?: unknown): Promise<MigrationReport>;
export function replicateTables(input?: unknown, handedOver?: CarriedRun | ContinuedRun): Promise<MigrationReport> {
  markPatch('migration-2');
  return runMigration({ input, handedOver, isStanding: true }, (run) =>
    kindOf(run.tracker.status).isWayBack ? keepWayBack(run) : replicate(run),
  );
}
