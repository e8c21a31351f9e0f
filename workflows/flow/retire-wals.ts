import type { OperationPlan, TablePublication } from '../contract/operation.ts';
import type { Operation } from './operation.ts';
import { step } from './step-proxies.ts';
import { isCancelled } from './workflow-failure.ts';
import { markPatch } from './retired-patches.ts';

/**
 * Makes the region servers release their WALs from before the restore. Until then, a crash would replay those writes
 * into the restored tables (H58). Clients already use the tables, so a failure here undoes nothing.
 */
export async function retireWals(
  { ref, live }: Pick<Operation<OperationPlan>, 'ref' | 'live'>,
  published: readonly TablePublication[],
): Promise<void> {
  const tables = published.filter(({ reusesRegions }) => reusesRegions).map(({ table }) => table);
  markPatch('restore-retires-wals');
  if (tables.length === 0) return;
  try {
    await step('retireWals', { run: ref, tables }, { summary: 'retire the WALs from before the restore' });
  } catch (error) {
    if (!isCancelled(error)) throw error;
    live.notice(
      'The restored tables stay. Until each region server has flushed and then rolled its WAL, its crash brings back writes from before the restore.',
    );
  }
}
