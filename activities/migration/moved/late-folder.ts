import type { RunId } from '../../../workflows/contract/names.ts';
import { toLastingFolder } from '../../run-record/record-paths.ts';
import type { RunRecord } from '../../run-record/run-record.ts';

/** The folder for the copies of files that were loaded too late. It is beside the target's run records, and outlives them. */
export function toLateFolder(record: RunRecord, runId: RunId): string {
  return toLastingFolder(record, 'late', runId);
}
