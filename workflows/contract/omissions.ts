import type { Finding } from './findings.ts';
import type { OperationStatus } from './operation-status.ts';

/**
 * The findings that name something which a restore, copy, export or import leaves out, or which clients will not see. A
 * plan shows them with all other findings, and the result repeats them (H80).
 */
export const OMISSION_CODES: ReadonlySet<string> = new Set([
  'cells.no-tags',
  'cells.narrower-family',
  'copy.attributes',
  'copy.exists',
  'copy.increment',
  'copy.no-base',
  'copy.no-rows',
  'copy.not-in-use',
  'export.back-dated',
  'export.bulk-loads',
  'export.deletes',
  'export.later',
  'export.partial',
  'export.phoenix',
  'export.purged-deletes',
  'export.ttl',
  'export.versions',
  'import.attributes',
  'import.exists',
  'phoenix.cells-only',
  'restore.moved',
  'restore.newer-backup',
  'restore.no-permissions',
  'restore.no-quotas',
  'restore.other-tables',
  'restore.partial',
  'restore.permissions-unknown',
  'restore.replicated',
  'restore.schema-merged',
  'restore.schema-unknown',
  'restore.settings-lost',
  'restore.several-backups',
  'restore.skipped',
  'restore.standby',
  'restore.ttl',
  'restore.writable',
  'restore.write-order',
  'rows.changed-meanwhile',
  'rows.expired',
  'rows.newer-writes',
  'rows.not-in-backup',
]);

export interface WithOmissions {
  /** What did not arrive or is not visible, each with its fix. Absent in a report of 0.5.0 or earlier. */
  omissions?: Finding[];
}

export function listOmissions({ findings = [] }: { findings?: readonly Finding[] }): Finding[] {
  return findings.filter(({ code }) => OMISSION_CODES.has(code));
}

/**
 * Returns what the run has left out, if the run has ended and has kept its tables. It keeps them after a success, after
 * a copy that failed for only some tables, and after a failure in the phase `completing`. For a run that was undone,
 * the result is empty, since there is nothing to fix.
 */
export function listFinalOmissions(status: OperationStatus): Finding[] {
  const { phase, failure, durationsMs } = status;
  const keepsTables = phase === 'failed' && (failure?.code === 'copy.incomplete' || 'completing' in durationsMs);
  return phase === 'done' || keepsTables ? listOmissions(status) : [];
}
