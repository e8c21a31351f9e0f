import type { DrillPlan, PlannedBringIn, PlannedRestore, RestorePlan } from '../../contract/backup/plans.ts';
import type { RestoreRequest } from '../../contract/backup/requests.ts';
import type { CopyResult } from '../../contract/copy.ts';
import type { Operation } from '../operation.ts';
import { step } from '../step-proxies.ts';

/** What restores and drills do alike. */

export type ImportLimits = RestoreRequest['copy'];

/** Holds the root, so that nothing expires meanwhile, and looks at every file before anything is written. */
export async function openImport(
  { plan, ref, live }: Operation<RestorePlan | DrillPlan>,
  purpose: string,
): Promise<void> {
  const { root, backupId, request, findings, tables } = plan;
  live.update({ backupId, set: request.set, findings });
  live.setTables(tables);
  live.enter('waiting-for-root');
  await step(
    'leaseRoot',
    { run: ref, root, mode: 'export', purpose },
    { summary: `hold ${root.name}: nothing in it expires` },
  );
  live.enter('working');
  const wanted = tables.map(({ from }) => from);
  await step(
    'checkBackup',
    { run: ref, root, backupId, tables: wanted, instant: 'instant' in plan ? plan.instant : undefined },
    { summary: `look at every file of ${backupId}` },
  );
}

/** Into the cluster's own root, where neither a table nor a client sees it. */
export async function importTable(
  { plan, ref, live }: Operation<RestorePlan | DrillPlan>,
  { table, from, snapshot, exported, sizeBytes, schemaChange }: PlannedBringIn & Pick<PlannedRestore, 'schemaChange'>,
  { mappers, bandwidthMb }: ImportLimits,
): Promise<CopyResult> {
  live.setTable(table, { phase: 'copying' });
  const copied = await step(
    'importFromRoot',
    {
      run: ref,
      table,
      snapshot,
      exported,
      backupId: plan.backupId,
      from,
      schemaChange,
      generation: 1,
      mappers,
      bandwidthMb,
      totalBytes: sizeBytes,
      fromRoot: plan.root.uri,
      toRoot: plan.cluster.rootDir,
    },
    { summary: `import ${exported} from ${plan.root.name}` },
  );
  live.setTable(table, { copiedBytes: copied.copiedBytes });
  return copied;
}
