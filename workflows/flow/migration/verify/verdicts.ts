import type { FailureCode } from '../../../contract/failures.ts';
import type { RenewedProofs } from '../../../contract/migration/proof-window.ts';
import type { VerificationVerdict } from '../../../contract/migration/status.ts';
import type { TableName } from '../../../contract/names.ts';
import type { MigrationStatusTracker } from '../status/status-tracker.ts';

/** Takes the result of one table's compare into the status. */
export function recordVerdict(tracker: MigrationStatusTracker, verdict: VerificationVerdict): void {
  const { table, result, scope, differentRows, repairedRows = 0, whyNotRepaired } = verdict;
  if (repairedRows > 0) tracker.notice(`${repairedRows} rows of ${table} were repaired on the target`);
  if (result === 'different') {
    tracker.setTable(table, { phase: 'mismatch', verification: verdict });
    const why = whyNotRepaired === undefined ? '' : `; ${whyNotRepaired}`;
    block(tracker, [table], `${differentRows} rows differ${why}`);
    return;
  }
  // Equal rows in a window extend a proof, but say nothing of what was written before that window.
  const proof = scope === 'window' ? tracker.getTable(table)?.verification : verdict;
  if (proof?.result !== 'equal') return;
  const { finishedAt, provenUntilMs } = verdict;
  const verification = { ...proof, finishedAt, provenUntilMs };
  tracker.setTable(table, { phase: 'verified', verification, failure: undefined });
  tracker.unblock('verification', table);
}

/** Extends the proofs of the tables that are still equal, in one change of the status. */
export function extendProofs(
  tracker: MigrationStatusTracker,
  { equal, finishedAt }: Pick<RenewedProofs, 'equal' | 'finishedAt'>,
): void {
  const ends = new Map(equal.flatMap(({ tables, provenUntilMs }) => tables.map((table) => [table, provenUntilMs])));
  const tables = tracker.status.tables.map((row) => {
    const provenUntilMs = ends.get(row.table);
    if (provenUntilMs === undefined || row.verification?.result !== 'equal') return row;
    return { ...row, verification: { ...row.verification, finishedAt, provenUntilMs } };
  });
  tracker.update({ tables });
}

export function blockAsUnproven(
  tracker: MigrationStatusTracker,
  tables: readonly TableName[],
  { code, message }: { code: FailureCode; message: string },
): void {
  for (const table of tables) tracker.setTable(table, { phase: 'restored', failure: { code, message } });
  block(tracker, tables, `could not be compared: ${code}: ${message}`);
}

function block(tracker: MigrationStatusTracker, tables: readonly TableName[], message: string): void {
  const fix = 'look at the cause, then retryTable (with "repair" if a few rows differ), or cutOverWithout';
  for (const table of tables) tracker.block({ code: 'verification', table, message, fix });
  tracker.recordMilestone('wait');
}
