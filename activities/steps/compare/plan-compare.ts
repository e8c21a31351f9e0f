import {
  chooseCompareMethod,
  type ComparedTable,
  type ComparePlan,
  type PlannedPair,
  type UnreadTable,
} from '../../../workflows/contract/comparing/compare-tables.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { Problem } from '../../../workflows/contract/failures.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { COMPARE, type CompareRequest } from '../../../workflows/contract/requests/compare-tables.ts';
import { toInvalidMessage } from '../../../workflows/contract/requests/problems.ts';
import { listSkippedFamilies, type Movers, readMovers } from '../../comparing/skipped-families.ts';
import { digestOf } from '../../digest.ts';
import type { SizedTable } from '../../facts/facts.ts';
import { isDisabledAsMoved } from '../../facts/moved-table.ts';
import { readSizedTable } from '../../facts/read-sized-table.ts';
import { resolveTables } from '../../facts/resolve-tables.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { digestUse } from '../../inventory/digest.ts';
import { defineActivity, type StepWorld } from '../../step/define-step.ts';
import { formatKnownNames } from '../../inventory/known-names.ts';

const READERS = 8;

/** Decides which tables are compared with which, and how. It writes nothing. */
export const planCompare = defineActivity({
  name: 'planCompare',
  run: plan,
});

async function plan({ request: input, workflowId }: { request: unknown; workflowId: string }, world: StepWorld) {
  const { deps } = world;
  const request = checkRequest(input, world);
  const [source, target] = await Promise.all([deps.cluster(request.source), deps.cluster(request.target)]);
  const { tables, problems } = resolveTables(request.tables, {
    existing: await source.listTables(),
    cluster: request.source,
  });
  refuse(problems);
  const movers = await readMovers(deps, { source, target });
  const found = await inParallel({ items: tables, limit: READERS }, (table) =>
    planPair(request, { table, source, target, movers }),
  );
  const unsealed: Omit<ComparePlan, 'digest'> = {
    formatVersion: 1,
    runId: deps.mintId(),
    workflowId,
    createdAt: new Date(deps.nowMs()).toISOString(),
    compare: { source: request.source, target: request.target },
    request,
    tables: found.flatMap((one) => ('why' in one ? [] : [one])),
    unread: found.flatMap((one) => ('why' in one ? [one] : [])),
    inventoryDigest: await digestUse(deps, { clusters: [request.source, request.target] }),
  };
  return { ...unsealed, digest: digestOf(unsealed) };
}

/** @throws Failure `request.invalid` with all problems at once. */
function checkRequest(input: unknown, { deps: { inventory } }: StepWorld): CompareRequest {
  const parsed = COMPARE.parse(input);
  if ('problems' in parsed) throw new Failure('request.invalid', parsed.message, {}, { problems: parsed.problems });
  const { source, target } = parsed.request;
  const unknown = Object.entries({ source, target }).filter(([, name]) => !inventory.clusters.has(name));
  refuse(
    unknown.map(([field, name]) => ({
      field,
      message: `"${name}" is not in ${inventory.file}; known clusters: ${formatKnownNames(inventory, 'clusters')}`,
    })),
  );
  const isProtected = parsed.request.repair === true && inventory.clusters.get(target)?.protected === true;
  refuse(
    isProtected
      ? [{ field: 'repair', message: `"${target}" is protected in ${inventory.file}, so nothing is repaired there` }]
      : [],
  );
  return parsed.request;
}

function refuse(problems: Problem[]): void {
  if (problems.length === 0) return;
  throw new Failure('request.invalid', toInvalidMessage(problems, COMPARE.noun), {}, { problems });
}

async function planPair(
  request: CompareRequest,
  { table, source, target, movers }: { table: TableName; source: HBaseCluster; target: HBaseCluster; movers: Movers },
): Promise<PlannedPair | UnreadTable> {
  const targetTable = request.targetTable ?? table;
  const [here, there] = await Promise.all([readSizedTable(source, table), readSizedTable(target, targetTable)]);
  const why = whyUnread(here, `${table} on ${source.name}`) ?? whyUnread(there, `${targetTable} on ${target.name}`);
  if (why !== undefined || !here || !there) return { table, why: why ?? '' };
  const sizeBytes = Math.max(here.sizeBytes, there.sizeBytes);
  const method = chooseCompareMethod(request, { sizeBytes });
  // A family that only one side has is left out of the compare. The level `rows` compares only row keys, so it leaves a
  // family out only if a run or a peer excludes it on purpose.
  const skippedFamilies = listSkippedFamilies({ source: here, target: there }, movers).filter(
    ({ leftOutBy }) => request.level !== 'rows' || leftOutBy !== undefined,
  );
  const leftOut = skippedFamilies.map(({ family }) => family);
  const families = joinFamilies(here, there).filter(({ name }) => !leftOut.includes(name));
  const byFiles = request.by === 'files' && { byFiles: { agentCompareCells: request.agentCompareCells } };
  const movedOn = [...(here.enabled ? [] : ['source' as const]), ...(there.enabled ? [] : ['target' as const])];
  return {
    table,
    targetTable,
    families,
    sizeBytes,
    method,
    ...byFiles,
    ...(movedOn.length > 0 && { movedOn }),
    ...(leftOut.length > 0 && { leftOut, skippedFamilies }),
  };
}

function whyUnread(table: SizedTable | undefined, name: string): string | undefined {
  if (table === undefined) return `${name} does not exist`;
  return table.enabled || isDisabledAsMoved(table) ? undefined : `${name} is disabled, so no one can read it`;
}

/**
 * Returns the families of both tables. If their TTLs differ, the longer one applies: a cell that only one side
 * still shows is a difference.
 */
function joinFamilies(here: SizedTable, there: SizedTable): ComparedTable['families'] {
  const all = [...here.families, ...there.families];
  return [...new Set(all.map(({ name }) => name))].map((name) => {
    const ttls = all.filter((family) => family.name === name).map(({ ttlSeconds }) => ttlSeconds);
    return { name, ttlSeconds: Math.max(...ttls) };
  });
}
