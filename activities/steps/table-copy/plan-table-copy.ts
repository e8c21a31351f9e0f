import { Failure } from '../../../workflows/contract/failure.ts';
import type { Problem } from '../../../workflows/contract/failures.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { PlanOperationInput } from '../../../workflows/contract/operation.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import { toInvalidMessage } from '../../../workflows/contract/requests/problems.ts';
import type { PlannedTableCopy, TableCopyPlan } from '../../../workflows/contract/table-copy/copy-tables.ts';
import { COPY_TABLES, type CopyTablesRequest } from '../../../workflows/contract/table-copy/requests/copy-tables.ts';
import { findClosedPorts } from '../../facts/closed-ports.ts';
import { findMissingFamilies } from '../../facts/missing-families.ts';
import { openPlace, sealPlan } from '../../facts/plan-operation.ts';
import { HELD_UP_MS, readOldestClockMs } from '../../facts/read-clocks.ts';
import { readReachableFacts } from '../../facts/read-facts.ts';
import { readListedTable } from '../../facts/read-sized-table.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import { readSchemaDoubts } from '../../facts/table-classes.ts';
import { addWhereabouts } from '../../facts/whereabouts.ts';
import type { HBaseCluster, TableDescription } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { Inventory } from '../../inventory/inventory.ts';
import { mintScratchName, mintSnapshotName } from '../../names/mint-names.ts';
import { scratchNamespace } from '../../names/own-names.ts';
import { nameRestored } from '../../restoring/name-restored.ts';
import { defineActivity, type StepWorld } from '../../step/define-step.ts';
import {
  type CopyFacts,
  judgeCopy,
  keepsTags,
  listCopied,
  listCreated,
  type TableToCopy,
} from '../../table-copy/judge-copy.ts';
import { formatKnownNames } from '../../inventory/known-names.ts';

const READERS = 8;
/** Each table adds about 40 events to the history, and Temporal terminates a workflow at 51,200 (H35). */
const MAX_TABLES = 500;

/** Returns the plan, or fails with all problems at once. It changes nothing. */
export const planTableCopy = defineActivity({ name: 'planTableCopy', run: plan });

async function plan({ request: given, workflowId }: PlanOperationInput, world: StepWorld): Promise<TableCopyPlan> {
  const { deps } = world;
  const request = requireRequest(given, deps.inventory);
  const [place, target] = await Promise.all([openPlace(request.source, deps), deps.cluster(request.target)]);
  const pairs = await readTables(request, { source: place.cluster, target });
  const tables = await addWhereabouts(deps, request, { pairs, getTarget: ({ found }) => found });
  const known = await readKnown({ request, tables, target, source: place }, world);
  const findings = judgeCopy(known);
  const { acceptWarnings } = request;
  requireAcceptable(findings, {
    refusal: `Tables cannot be copied from ${request.source} to ${request.target} yet`,
    acceptWarnings,
  });
  const { runId } = place;
  const horizonMs = Math.min(request.toMs ?? Infinity, (await readOldestClockMs(place.cluster)) - HELD_UP_MS);
  const planned = tables.map((table) => ({
    ...toPlanned(table, { request, runId }),
    ...(keepsTags(known) && { withTags: true as const }),
  }));
  return sealPlan<TableCopyPlan>(
    {
      operation: 'copy',
      workflowId,
      request,
      target: request.target,
      ...(request.source === request.target ? {} : { peerAddress: known.facts.target.clusterKey }),
      namespace: scratchNamespace(runId),
      tables: planned,
      claims: planned.map(({ targetTable }) => targetTable),
      horizon: toIso(horizonMs),
      findings,
    },
    place,
    deps,
  );
}

/** @throws Failure `request.invalid` with all problems at once. */
function requireRequest(given: unknown, inventory: Inventory): CopyTablesRequest {
  const { clusters, file } = inventory;
  const parsed = COPY_TABLES.parse(given);
  if ('problems' in parsed) throw new Failure('request.invalid', parsed.message, {}, { problems: parsed.problems });
  const { source, target } = parsed.request;
  const unknown = Object.entries({ source, target }).filter(([, name]) => !clusters.has(name));
  refuse(
    unknown.map(([field, name]) => ({
      field,
      message: `"${name}" is not in ${file}; known clusters: ${formatKnownNames(inventory, 'clusters')}`,
    })),
  );
  return parsed.request;
}

function refuse(problems: Problem[]): void {
  if (problems.length === 0) return;
  throw new Failure('request.invalid', toInvalidMessage(problems, COPY_TABLES.noun), {}, { problems });
}

async function readTables(
  request: CopyTablesRequest,
  { source, target }: { source: HBaseCluster; target: HBaseCluster },
): Promise<TableToCopy[]> {
  const [here, there] = await Promise.all([source.listTables(), target.listTables()]);
  const existing = here.map((table) => ({ table }));
  const { tables: named, problems } = nameRestored({ what: request.source, tables: existing }, request);
  refuse(problems);
  const tooMany = `are ${named.length} on ${request.source}; one run copies ${MAX_TABLES} at most, so start several`;
  refuse(named.length > MAX_TABLES ? [{ field: 'tables', message: tooMany }] : []);
  const tables = await inParallel({ items: named, limit: READERS }, async ({ backedUp: { table }, as }) => {
    const name = request.targetTable ?? as;
    const [from, to] = await Promise.all([
      readListedTable(source, table),
      there.includes(name) ? readExisting(target, name) : undefined,
    ]);
    return { source: from, as: name, found: to, isRangeEmpty: await isRangeEmpty(source, from, request) };
  });
  const wanted = request.families.map(({ name }) => name);
  refuse(
    findMissingFamilies(
      wanted,
      tables.map((table) => table.source),
    ),
  );
  return tables;
}

/**
 * Whether the requested key range has no rows. A table that is disabled, or that we may not read, counts as not empty,
 * since it can still be copied. The copy's report then shows the number of rows.
 */
async function isRangeEmpty(
  cluster: HBaseCluster,
  { table, enabled }: TableDescription,
  { startRow = '', stopRow = '' }: CopyTablesRequest,
): Promise<boolean> {
  if (!enabled || (startRow === '' && stopRow === '')) return false;
  try {
    return (await cluster.digestRange({ table, startRow, stopRow, limit: 1 })).rows === 0;
  } catch (error) {
    if (error instanceof Failure && error.code === 'hbase.denied') return false;
    throw error;
  }
}

async function readExisting(cluster: HBaseCluster, table: TableName): Promise<TableToCopy['found']> {
  const found = await cluster.readTable(table);
  return found && { ...found, hasRows: await cluster.hasRows(table) };
}

async function readKnown(
  {
    request,
    tables,
    target,
    source,
  }: Pick<CopyFacts, 'request' | 'tables'> & { target: HBaseCluster; source: Awaited<ReturnType<typeof openPlace>> },
  world: StepWorld,
): Promise<CopyFacts> {
  const isWithin = request.source === request.target;
  const [targetFacts, namespaces, doubts, onSource, onTarget] = await Promise.all([
    readReachableFacts(target),
    target.listNamespaces(),
    readSchemaDoubts(target, listCreated(tables)),
    source.cluster.readSurroundings(tables.map((table) => table.source.table)),
    target.readSurroundings(tables.map(({ as }) => as)),
  ]);
  const sides = {
    from: { name: request.source, facts: source.facts },
    to: { name: request.target, facts: targetFacts },
  };
  const clusters = [...world.deps.inventory.clusters.values()];
  return {
    request,
    tables,
    namespaces,
    doubts,
    surroundings: { source: onSource, target: onTarget },
    facts: { source: source.facts, target: targetFacts },
    closedPorts: isWithin ? [] : await findClosedPorts(sides, world),
    protectedClusters: clusters.filter((one) => one.protected).map(({ name }) => name),
    otherClusters: clusters.map(({ name }) => name).filter((name) => name !== request.target),
  };
}

function toPlanned(
  { source, as, found }: TableToCopy,
  { request, runId }: { request: CopyTablesRequest; runId: string },
): PlannedTableCopy {
  const { table, sizeBytes } = source;
  const copied = listCopied(source, request);
  const names = new Set(copied.map(({ name }) => name));
  const namesThere = new Set(copied.map((family) => family.as));
  return {
    table,
    snapshot: mintSnapshotName(runId, { table }),
    clone: `${scratchNamespace(runId)}:${mintScratchName(table)}`,
    targetTable: as,
    before: toBefore(found),
    families: source.families
      .filter(({ name }) => names.has(name))
      .map(({ name, ttlSeconds }) => ({ name, ttlSeconds })),
    leftOut: { source: listOthers(source, names), target: found === undefined ? [] : listOthers(found, namesThere) },
    sizeBytes,
  };
}

function toBefore(found: TableToCopy['found']): PlannedTableCopy['before'] {
  if (found === undefined) return 'absent';
  return found.hasRows ? 'rows' : 'empty';
}

function listOthers({ families }: Pick<TableDescription, 'families'>, copied: ReadonlySet<string>): string[] {
  return families.map(({ name }) => name).filter((name) => !copied.has(name));
}
