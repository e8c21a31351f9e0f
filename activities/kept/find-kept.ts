import { type KeptThing, runOfSnapshot } from '../../workflows/contract/kept.ts';
import { type RunId, splitTableName, type TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import { MOVED_ATTRIBUTE, STALE_ATTRIBUTE } from '../names/own-names.ts';
import { hasKept } from '../run-record/record-files.ts';
import type { KeptPlace } from './removal.ts';
import { listLastingParents } from '../run-record/record-paths.ts';

const TABLES_AT_ONCE = 8;

export type KeptOfRun = KeptThing & { runId: RunId };

export async function findKept(place: KeptPlace): Promise<KeptThing[]> {
  return (await listKept(place)).flatMap(({ runId, ...thing }) => (runId === place.runId ? thing : []));
}

/**
 * Lists the tables, snapshots and folders that runs have kept on purpose, and those of open runs. A run's record is
 * removed at its end, so they are found by their names and labels, which are the same in every release.
 */
export async function listKept({ cluster, records }: Pick<KeptPlace, 'cluster' | 'records'>): Promise<KeptOfRun[]> {
  const [tables, snapshots, ofSets] = await Promise.all([
    cluster.listTables(),
    cluster.listSnapshots(),
    records.listKeptSnapshots(),
  ]);
  const toThing = (kind: KeptThing['kind'], name: string, runId: RunId | undefined): KeptOfRun[] =>
    runId === undefined ? [] : [{ cluster: cluster.name, kind, name, runId }];
  const ofTables = await inParallel({ items: tables, limit: TABLES_AT_ONCE }, async (table) =>
    toThing('table', table, await findKeeper(cluster, table)),
  );
  const ofSnapshots = snapshots
    .filter(({ name }) => !ofSets.some((set) => hasKept(set, name)))
    .map(({ name }) => toThing('snapshot', name, runOfSnapshot(name)));
  const ofFolders = await inParallel(
    { items: listLastingParents(records.of('any')), limit: TABLES_AT_ONCE },
    async (parent) =>
      (await cluster.files.list(parent)).flatMap(({ name }) => toThing('folder', `${parent}/${name}`, name)),
  );
  return [...ofTables, ...ofSnapshots, ...ofFolders].flat();
}

async function findKeeper(cluster: HBaseCluster, table: TableName): Promise<RunId | undefined> {
  // A table of a run is named like its snapshots, or by the run's ID alone.
  const named = runOfSnapshot(`${splitTableName(table).qualifier}_`);
  if (named !== undefined) return named;
  const { attributes = {} } = (await cluster.readTable(table)) ?? {};
  return MOVED_ATTRIBUTE in attributes ? undefined : attributes[STALE_ATTRIBUTE];
}
