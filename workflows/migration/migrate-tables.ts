import type { CarriedRun } from '../contract/migration/carried-run.ts';
import type { ContinuedRun } from '../contract/migration/run-state.ts';
import type { MigrationReport } from '../contract/migration/status.ts';
import { copyTables } from '../flow/migration/copy/copy-tables.ts';
import { finishCutover } from '../flow/migration/cutover/finish-cutover.ts';
import { warmGuardBeforeGate } from '../flow/migration/cutover/warm-guard.ts';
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
import { verifyTables } from '../flow/migration/verify/verify-tables.ts';
import { markPatch } from '../flow/retired-patches.ts';
import { approveAndCutOver } from './cut-over.ts';
import { keepWayBack } from './keep-way-back.ts';

/** Runs the phases of an online migration. Clients write to the source until the fence of the cutover. */
export async function migrate(run: Run): Promise<Ending> {
  await withUndo(run, async () => {
    await claimTables(run); // No other run may take these tables.
    await followQuietHours(run);
    await addDisabledPeer(run); // The source now retains its WALs.
    startWatch(run); // Disks, schemas, peers and bulk loads are watched from here on.
    await setReplicationScopes(run);
    await copyTables(run); // Snapshot, export, DistCp and restore of each table: see bootstrap-table.ts.
    warmGuardBeforeGate(run);
    await enablePeerAndCatchUp(run); // The peer ships what was written during the copy.
    await verifyTables(run);
    await approveAndCutOver(run); // Fence, drain, compare, and the mark (the point of no return): see cut-over.ts.
  });
  return finishCutover(run); // The target opens, the clients are switched, and the peer is removed.
}

/**
 * Migrates one wave of tables, which cut over together, while clients keep writing. If the migration fails or is
 * cancelled before the mark (its point of no return), its work is undone. After the mark it can only be completed.
 *
 * The input is one JSON object, e.g. `{"source": "old", "target": "new", "tables": ["shop:*"]}`. Without an input, the
 * workflow fails at once and shows an example. The query `status` returns a `MigrationStatus`.
 *
 * @returns the report. With `cutover.rollbackWindow`, the workflow returns only at the end of that window.
 * @throws ApplicationFailure with a code from the failure table; `details[1]` is the report.
 */
export function migrateTables(input?: unknown): Promise<MigrationReport>;
export function migrateTables(input?: unknown, handedOver?: ContinuedRun | CarriedRun): Promise<MigrationReport> {
  markPatch('migration-2');
  return runMigration({ input, handedOver }, (run) =>
    kindOf(run.tracker.status).isWayBack ? keepWayBack(run) : migrate(run),
  );
}
