import type { CarriedGrant, MigrationPlan, PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { ClusterName } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { addPeers } from '../../facts/add-peers.ts';
import { describeTables } from '../../facts/describe-tables.ts';
import type { PreflightFacts, SideFacts, TableFacts } from '../../facts/facts.ts';
import { readSeenRoot } from '../../facts/seen-root.ts';
import { type CopyDoubts, readCopyDoubts, toTargetSchema } from '../../facts/table-classes.ts';
import type { HBaseCluster, TableDescription } from '../../hbase/cluster.ts';
import { withoutFamilies } from '../../hbase/schema-digest.ts';
import { type CarriedChanges, readCarriedChanges } from '../../run-record/carried-changes.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';

/** A plan whose tables have been copied, together with the current facts of the clusters. */
export interface CurrentPlan {
  /** Contains only the tables that will cut over and exist on both clusters. The watch reports the others. */
  plan: MigrationPlan;
  facts: PreflightFacts;
  /** The namespaces that this run has created on the target. */
  ownNamespaces: string[];
  carried: CarriedChanges | undefined;
}

/**
 * Reads the preflight facts that still matter after the copy. It queries the masters, the NameNodes and the ACL and
 * quota tables, but no region of the wave. Its only probe is that of a family's own storage.
 *
 * @returns undefined if the cutover has already committed. A workflow that was reset may not know that.
 */
export async function readCurrentPlan(
  { run, plan }: { run: RunRef; plan: MigrationPlan },
  world: StepWorld,
): Promise<CurrentPlan | undefined> {
  const [from, to] = await Promise.all([openSide(run, world), openSide(run, world, 'target')]);
  const names = plan.tables.map(({ table }) => table);
  const [marks, source, target, own] = await Promise.all([
    from.record.readMarks(),
    readLastingFacts(run.source, from.cluster, names),
    readLastingFacts(run.target, to.cluster, names),
    readOwnChanges(to.record),
  ]);
  if (marks.some(({ decision }) => decision === 'cut-over')) return undefined;
  const { plan: current, facts } = toCurrent(plan, source, target);
  const doubts = await readDoubts(to.cluster, { ...facts, plan: current });
  return { plan: current, facts: { ...facts, ...doubts }, ...own };
}

/**
 * The same after the mark, for what surrounds the tables. A renamed table has its new name everywhere in the result,
 * also in the facts of the source.
 */
export async function readMovedPlan(
  { run, plan }: { run: RunRef; plan: MigrationPlan },
  world: StepWorld,
): Promise<CurrentPlan> {
  const [from, to] = await Promise.all([openSide(run, world), openSide(run, world, 'target')]);
  const newNames = new Map(plan.tables.map(({ table, renamed }) => [table, renamed?.as ?? table]));
  const [source, target, { ownNamespaces, carried }] = await Promise.all([
    readLastingFacts(run.source, from.cluster, [...newNames.keys()]),
    readLastingFacts(run.target, to.cluster, [...new Set([...newNames].flat())]),
    readOwnChanges(to.record),
  ]);
  const subjects = new Map([...newNames].map(([table, as]) => [`table ${table}`, `table ${as}`]));
  const rename = <T extends { table: string }>(one: T): T => ({ ...one, table: newNames.get(one.table) ?? one.table });
  const move = (grants: CarriedGrant[] = []): CarriedGrant[] =>
    grants.map((grant) => ({ ...grant, subject: subjects.get(grant.subject) ?? grant.subject }));
  const surroundings = { ...source.surroundings, grants: move(source.surroundings.grants) };
  const tables = plan.tables.map((planned) => ({ ...rename(planned), grants: move(planned.grants) }));
  return {
    ...toCurrent({ ...plan, tables }, { ...source, surroundings, tables: source.tables.map(rename) }, target),
    ownNamespaces,
    carried: carried && { ...carried, granted: move(carried.granted), everGranted: move(carried.everGranted) },
  };
}

async function readOwnChanges(record: RunRecord): Promise<Pick<CurrentPlan, 'ownNamespaces' | 'carried'>> {
  const [notes, carried] = await Promise.all([record.readNotes('namespace'), readCarriedChanges(record)]);
  return { ownNamespaces: notes.map(({ subject }) => subject), carried };
}

type LastingFacts = Awaited<ReturnType<typeof readLastingFacts>>;

function toCurrent(
  plan: MigrationPlan,
  source: LastingFacts,
  target: LastingFacts,
): Pick<CurrentPlan, 'plan' | 'facts'> {
  const tables = plan.tables.flatMap((planned) => toTableFacts(planned, source.tables, target.tables) ?? []);
  return {
    plan: { ...plan, tables: plan.tables.filter(({ table }) => tables.some((one) => one.table === table)) },
    facts: {
      request: plan.request,
      source: source.side,
      target: target.side,
      tables,
      surroundings: { source: source.surroundings, target: target.surroundings },
      missingClasses: [],
      missingCodecs: [],
      refusedSchemas: [],
      failedProbes: [],
      phoenixLeftOut: [],
      closedPorts: [],
      peerClusters: [],
    },
  };
}

/** Omits the servers' clocks and lags, which the watch and the cutover check themselves. */
async function readLastingFacts(name: ClusterName, cluster: HBaseCluster, names: string[]) {
  const [facts, wals, namespaces, tableNames, surroundings, tables] = await Promise.all([
    cluster.readFacts().then((found) => addPeers(cluster, found)),
    cluster.readWalRoot(),
    cluster.listNamespaces(),
    cluster.listTables(),
    cluster.readSurroundings(names),
    describeTables(cluster, names),
  ]);
  const root = await readSeenRoot(cluster, facts.rootDir);
  const unasked = { clocks: [], unlogged: [], peerLags: [], claims: [] };
  const side: SideFacts = { name, facts, root, wals, namespaces, tableNames, ...unasked };
  return { side, surroundings, tables };
}

function toTableFacts(
  { table, leftOut = [], sizeBytes }: PlannedTable,
  onSource: readonly TableDescription[],
  onTarget: readonly TableDescription[],
): TableFacts | undefined {
  const [source, target] = [onSource, onTarget].map((found) => found.find((one) => one.table === table));
  if (source === undefined || target === undefined) return undefined;
  return {
    table,
    // Use the copy's region count, since that is what counts against the limits of the target's namespace.
    source: { ...withoutFamilies(source, leftOut), sizeBytes, regions: target.regions },
    leftOut: [],
    target: { ...target, hasRows: true },
  };
}

/**
 * Checks that the target's servers still have the jars and codecs that the copies need. An open table that uses the
 * same jar or codec counts as evidence. The run's own copies are hidden from the check: they stay open after a jar or
 * codec is removed, and so would always pass.
 */
function readDoubts(
  cluster: HBaseCluster,
  { plan, tables, target }: Pick<PreflightFacts, 'tables' | 'target'> & { plan: MigrationPlan },
): Promise<CopyDoubts> {
  const { coprocessors, storage } = plan.request;
  const copies = new Set(plan.tables.filter((one) => one.targetBefore === 'absent').map(({ table }) => table));
  const others = target.tableNames.filter((table) => !copies.has(table));
  const withoutCopies: HBaseCluster = { ...cluster, listTables: () => Promise.resolve(others) };
  const copied = tables.filter(({ table }) => copies.has(table)).map(({ source }) => source);
  const schemas = copied.map((source) => toTargetSchema(source, coprocessors, target.facts));
  return readCopyDoubts(withoutCopies, schemas, storage);
}
