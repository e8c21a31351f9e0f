import type { ExportPlan, ExportRequest } from '../../../../workflows/contract/backup/export.ts';
import { toExportFindings } from '../../../../workflows/contract/backup/export-warnings.ts';
import type { Finding } from '../../../../workflows/contract/findings.ts';
import { EXPORT } from '../../../../workflows/contract/backup/requests/export-tables.ts';
import type { Problem } from '../../../../workflows/contract/failures.ts';
import { toInvalidMessage } from '../../../../workflows/contract/requests/problems.ts';
import { judgeSavedUnused } from '../../../../workflows/contract/unused-table.ts';
import { isDisabledAsMoved } from '../../../facts/moved-table.ts';
import { readUnused } from '../../../facts/unused-tables.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import type { TableDescription } from '../../../hbase/cluster.ts';
import { requireNames, toRequestFailure } from '../../../backup/roots/check-names.ts';
import { judgeRoot } from '../../../backup/preflight/judge-backup.ts';
import { type AskedOperation, type OwnPlan, planAsked } from '../../../backup/preflight/plan-asked.ts';
import { readRootState } from '../../../backup/roots/read-root.ts';
import { parseVersion } from '../../../hbase/versions.ts';
import { findMissingFamilies } from '../../../facts/missing-families.ts';
import { readListedTable } from '../../../facts/read-sized-table.ts';
import { findSkipped, resolveTables } from '../../../facts/resolve-tables.ts';
import { inParallel } from '../../../in-parallel.ts';
import { toSortedId } from '../../../facts/plan-operation.ts';
import { listDestinationProblems } from '../../../copying/destination-problems.ts';
import { describeWarnings, type WarningFacts } from '../../../backup/exports/describe-warnings.ts';
import { openChain } from '../../../backup/exports/open-chain.ts';
import { judgeTags } from '../../../restoring/omissions/judge-cells.ts';

/** Returns the plan, or fails with all problems at once. It writes only a probe file in the root, and removes it. */
export const planExport = defineActivity({
  name: 'planExport',
  run: planAsked<ExportPlan>({ operation: 'export', parse: EXPORT.parse, plan }),
});

async function plan(asked: AskedOperation<ExportRequest>, { deps }: StepWorld): Promise<OwnPlan<ExportPlan>> {
  const { request, root, cluster, facts, place } = asked;
  const existing = await cluster.listTables();
  const { tables: names, problems } = resolveTables(request.tables, { existing, cluster: request.cluster });
  const tables = await inParallel({ items: names, limit: 8 }, (table) => readListedTable(cluster, table));
  const into = request.copyTo && requireNames({ ...request, root: request.copyTo }, deps.inventory);
  const unusable = into
    ? await listDestinationProblems(asked, { from: root.uri, to: into.uri, sizeBytes: 0 }, deps.inventory)
    : [];
  const all = [
    ...problems,
    ...unusable.map((message) => ({ field: 'copyTo', message })),
    ...findProblems(request, { tables, version: facts.version }),
  ];
  if (all.length > 0) throw toRequestFailure(all, toInvalidMessage(all, 'export request'));
  const findings = judgeRoot({ request, root, place, state: await readRootState(cluster, root, place) });
  requireAcceptable(findings, {
    refusal: `${place.name} cannot be exported into ${root.name} yet`,
    cluster: place.name,
    acceptWarnings: findings.map(({ code }) => code),
  });
  const skipped = findSkipped(request.tables, existing);
  return {
    exportId: toSortedId(asked),
    tables: [],
    ...(into && { intoRoots: [into] }),
    exported: tables.map(({ table, sizeBytes }) => ({ table, sizeBytes })),
    skipped,
    findings: [
      // A table that clients do not use, such as a migration's copy, is only reported and still exported, since every
      // export of a chain must have the same tables.
      ...judgeSavedUnused(await readUnused(deps, request.cluster, tables), request.cluster),
      ...judgeTags([await cluster.readSurroundings([])], request.cluster),
      ...(asked.dryRun ? await previewWarnings(asked, { tables, skipped }, deps) : []),
    ],
  };
}

/**
 * The warnings for a dry run. A real run computes them under the chain's lease, and then also searches the tables for
 * bulk loads and future timestamps.
 */
async function previewWarnings(
  { request, root }: AskedOperation<ExportRequest>,
  known: Pick<WarningFacts, 'tables' | 'skipped'>,
  deps: StepWorld['deps'],
): Promise<Finding[]> {
  const store = await openChain(deps, { cluster: request.cluster, rootUri: root.uri, chain: request.chain });
  const last = request.newBase ? undefined : (await store.readAll()).exports.at(-1);
  const range = { kind: last ? 'increment' : 'base', fromMs: last?.toMs ?? request.fromMs ?? 0 } as const;
  return toExportFindings(describeWarnings({ ...request, ...known, ...range, bulkLoaded: [], later: [] }));
}

/** Finds the parts of the request that HBase's Export cannot handle. */
function findProblems(
  { families: wanted, cluster }: ExportRequest,
  { tables, version }: { tables: TableDescription[]; version: string },
): Problem[] {
  const isOld = parseVersion(version).major < 2;
  return [
    // HBase 1.x treats the whole list of families as one name (HB68).
    ...(isOld && wanted.length > 1
      ? [{ field: 'families', message: `HBase ${version} exports one family or all of them; use a chain for each` }]
      : []),
    ...tables
      .filter((found) => !found.enabled && !isDisabledAsMoved(found))
      .map(({ table }) => ({
        field: 'tables',
        message: `${table} is disabled on ${cluster}, so it cannot be read; enable it, or back it up with \`temporal-hbase backup now\`, which takes disabled tables`,
      })),
    ...findMissingFamilies(wanted, tables),
  ];
}
