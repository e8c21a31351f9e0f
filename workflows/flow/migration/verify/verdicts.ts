import { describeDifferentRows } from '../../../contract/comparing/compare-tables.ts';
import type { FailureCode } from '../../../contract/failures.ts';
import type { RenewedProofs } from '../../../contract/migration/proof-window.ts';
import type { VerificationVerdict } from '../../../contract/migration/status.ts';
import type { TableName } from '../../../contract/names.ts';
import { plural } from '../../../contract/quantities.ts';
import type { MigrationStatusTracker } from '../status/status-tracker.ts';

/** Records the result of one table's compare in the status. */
export function recordVerdict(tracker: MigrationStatusTracker, verdict: VerificationVerdict): void {
  const { table, result, scope, differentRows, repairedRows = 0, whyNotRepaired, onlyOnTarget } = verdict;
  tracker.showFailsafe(verdict.failsafe);
  if (repairedRows > 0) tracker.notice(`repaired ${plural(repairedRows, 'row')} of ${table} on the target`);
  if (result === 'different') {
    tracker.setTable(table, { phase: 'mismatch', verification: verdict });
    const why = whyNotRepaired === undefined ? '' : `; ${whyNotRepaired}`;
    const { target } = tracker.status;
    const exist = onlyOnTarget === 1 ? 'exists' : 'exist';
    const only = onlyOnTarget === undefined ? '' : `, of which ${onlyOnTarget} ${exist} only on ${target}`;
    const loss =
      onlyOnTarget === undefined ? `overwrite what ${target} has` : `delete the rows that only ${target} has`;
    const cause = verdict.skipsWal ? '; a client writes to it without WAL, and replication does not carry that' : '';
    const first = verdict.skipsWal ? 'stop that client, or make it use the WAL. Then ' : '';
    const fix = `${first}retryTable with "repair" makes the rows equal, and retryTable copies the table again. Both ${loss}, after a snapshot; or cutOverWithout`;
    block(tracker, [table], { message: `${describeDifferentRows(differentRows)}${only}${cause}${why}`, fix });
    return;
  }
  // A `window` compare reads only recently written rows, so it can extend a proof but not create one.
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
  { equal, finishedAt, notSummed = [] }: Pick<RenewedProofs, 'equal' | 'finishedAt' | 'notSummed'>,
): void {
  const ends = new Map(equal.flatMap(({ tables, provenUntilMs }) => tables.map((table) => [table, provenUntilMs])));
  const tables = tracker.status.tables.map((row) => {
    const provenUntilMs = ends.get(row.table);
    if (provenUntilMs === undefined || row.verification?.result !== 'equal') return row;
    const whyNotSummed = notSummed.find((group) => group.tables.includes(row.table))?.why;
    return { ...row, verification: { ...row.verification, finishedAt, provenUntilMs, whyNotSummed } };
  });
  tracker.update({ tables });
}

export function blockAsUnproven(
  tracker: MigrationStatusTracker,
  tables: readonly TableName[],
  { code, message }: { code: FailureCode; message: string },
): void {
  for (const table of tables) tracker.setTable(table, { phase: 'restored', failure: { code, message } });
  const fix = 'fix the cause, then retryTable compares it again; or cutOverWithout';
  block(tracker, tables, { message: `could not be compared: ${code}: ${message}`, fix });
}

function block(
  tracker: MigrationStatusTracker,
  tables: readonly TableName[],
  { message, fix }: { message: string; fix: string },
): void {
  for (const table of tables) tracker.block({ code: 'verification', table, message, fix });
  tracker.recordMilestone('wait');
}
