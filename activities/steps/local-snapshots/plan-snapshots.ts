import type { SnapshotPlan } from '../../../workflows/contract/local-snapshots/plans.ts';
import { SNAPSHOT } from '../../../workflows/contract/local-snapshots/requests/snapshot-tables.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { FailedTable } from '../../../workflows/contract/operation.ts';
import { judgeSavedUnused } from '../../../workflows/contract/unused-table.ts';
import { readUnusedByName } from '../../facts/unused-tables.ts';
import { findPhoenixLeftOut } from '../../facts/phoenix.ts';
import { resolveTables } from '../../facts/resolve-tables.ts';
import { openPlace, refuseProblems, requireClusterRequest, sealPlan } from '../../facts/plan-operation.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import { findFullQuotas, isUnderQuota } from '../../facts/space-quotas.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { judgeSnapshots } from '../../local-snapshots/judge-snapshots.ts';
import { mintSnapshotName } from '../../names/mint-names.ts';
import { defineActivity } from '../../step/define-step.ts';

const TABLES_AT_ONCE = 8;

/** Returns the plan, or fails with all problems at once. It changes nothing. */
export const planSnapshots = defineActivity({
  name: 'planSnapshots',
  run: async ({ request: given, workflowId, nominalAt }, { deps }) => {
    const request = requireClusterRequest(SNAPSHOT.parse(given), deps.inventory);
    const place = await openPlace(request.cluster, deps);
    const { cluster, facts, runId } = place;
    const existing = await cluster.listTables();
    const { tables, missing, problems } = resolveTables(request.tables, { existing, cluster: cluster.name });
    // Nobody attends a scheduled run. So if one requested name matches no table, the other tables still get their
    // snapshots.
    const toleratesProblems = nominalAt !== undefined && tables.length > 0;
    if (!toleratesProblems) refuseProblems(problems, SNAPSHOT.noun);
    const skipped = await findPhoenixLeftOut(cluster, { patterns: request.tables, existing, tables });
    const findings = [
      ...judgeSnapshots({ cluster: cluster.name, facts, tables, skipped }),
      ...judgeSavedUnused(await readUnusedByName(deps, cluster.name, tables), cluster.name),
    ];
    requireAcceptable(findings, {
      refusal: `${cluster.name} cannot take snapshots yet`,
      cluster: cluster.name,
      // All warnings are accepted, and the run reports them: a snapshot with warnings is better than none.
      acceptWarnings: findings.map(({ code }) => code),
    });
    const tight = await findWithoutRoom(cluster, tables);
    const own = {
      operation: 'snapshot' as const,
      workflowId,
      request,
      tables: tables
        .filter((table) => !tight.some((one) => one.table === table))
        .map((table) => ({ table, snapshot: mintSnapshotName(runId, { table }) })),
      missing: [...missing.map((one) => ({ ...one, code: 'hbase.not-found' })), ...tight],
      findings,
    };
    return sealPlan<SnapshotPlan>(own, place, deps);
  },
});

/** A table gets no snapshot that could stop its clients. The other tables still get theirs. */
async function findWithoutRoom(cluster: HBaseCluster, tables: TableName[]): Promise<FailedTable[]> {
  const { spaceQuotas: quotas } = await cluster.readSurroundings(tables);
  const limited = tables.filter((table) => quotas.some((quota) => isUnderQuota(table, quota)));
  const sized = await inParallel({ items: limited, limit: TABLES_AT_ONCE }, async (table) => ({
    table,
    bytes: await cluster.readTableSize(table),
  }));
  const full = findFullQuotas(sized, { cluster: cluster.name, quotas, what: 'With another snapshot' });
  return limited.flatMap((table) => {
    const { finding } = full.find((one) => one.tables.includes(table)) ?? {};
    return finding ? { table, code: 'hbase.refused', message: `${finding.message} ${finding.fix}` } : [];
  });
}
