/** What the runs share that copy the files of all their tables by one step. */
import { patched } from '@temporalio/workflow';
import type { CopiedToRoot, CopyToRootInput } from '../../contract/backup/back-up.ts';
import type { CopyPaceLimits } from '../../contract/copy.ts';
import type { TableName } from '../../contract/names.ts';
import { plural } from '../../contract/quantities.ts';
import { isDryRun } from '../dry-run.ts';
import type { LiveOperation } from '../live-operation.ts';
import { step } from '../step-proxies.ts';

export function usesOneCopier(): boolean {
  // WARNING: this name is in recorded histories; never rename it.
  return isDryRun() || patched('one-copier');
}

/** `copy.mappers` is for each table, so the copier gets as many as the tables that may be copied at once have together. */
export function toRunPace(
  tables: readonly { table: TableName; mappers?: number | undefined }[],
  { mappers, parallelTables, bandwidthMb }: CopyPaceLimits & { parallelTables: number },
): CopyPaceLimits {
  const shares = tables.map((table) => table.mappers ?? mappers).toSorted((a, b) => b - a);
  return { mappers: shares.slice(0, parallelTables).reduce((sum, share) => sum + share, 0), bandwidthMb };
}

/** Copies snapshots into a root, and shows how each table has ended. */
export async function copyToRoot(live: LiveOperation, input: CopyToRootInput): Promise<CopiedToRoot> {
  const { tables, root } = input;
  live.changeTables(tables.map(({ table }) => ({ table, phase: 'copying' })));
  const result = await step('copyToRoot', input, { summary: `copy ${plural(tables.length, 'table')} to ${root.name}` });
  live.changeTables([
    ...result.exported.map(({ table, copied: { copiedBytes } }) => ({ table, phase: 'done', copiedBytes }) as const),
    ...result.failed.map(({ table, ...failure }) => ({ table, phase: 'failed', failure }) as const),
  ]);
  return result;
}
