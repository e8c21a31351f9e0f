import type { TablePublication } from '../contract/operation.ts';
import type { RunRef } from '../contract/run.ts';
import { step } from './step-proxies.ts';

/**
 * Rewrites the table's MOB files, so that the table does not depend on those of its snapshot. Call this after a table
 * was made from a snapshot.
 */
export async function rewriteMobFiles(
  run: RunRef,
  { table, snapshot, rewritesMob }: Pick<TablePublication, 'table' | 'snapshot' | 'rewritesMob'>,
  holdOptions: { holdsOn?: RegExp } = {},
): Promise<void> {
  if (rewritesMob !== true) return;
  const summary = `write the MOB files of ${table} again`;
  await step('rewriteMobFiles', { run, table, snapshot }, { summary, ...holdOptions });
}
