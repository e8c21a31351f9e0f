import type { KeptThing } from '../../workflows/contract/kept.ts';
import { splitTableName, type TableName } from '../../workflows/contract/names.ts';
import { inParallel } from '../in-parallel.ts';
import { isOwnName, MOVED_ATTRIBUTE, STALE_ATTRIBUTE } from '../names/own-names.ts';
import { hasKept } from '../run-record/record-files.ts';
import type { KeptPlace } from './removal.ts';
import { listLastingFolders } from '../run-record/record-paths.ts';

const TABLES_AT_ONCE = 8;

/**
 * Finds the tables, snapshots and folders that a run has kept on purpose. The run's record is removed at its end, so
 * they are found by their names and labels, which are the same in every release.
 */
export async function findKept(place: KeptPlace): Promise<KeptThing[]> {
  const { cluster, records, runId } = place;
  const record = records.of(runId);
  const folders = listLastingFolders(record, runId);
  const [allTables, snapshots, ofSet, listed] = await Promise.all([
    cluster.listTables(),
    cluster.findSnapshots(runId),
    record.readKeptSnapshots(),
    Promise.all(folders.map((folder) => cluster.files.list(folder))),
  ]);
  const tables = await inParallel({ items: allTables, limit: TABLES_AT_ONCE }, async (table) =>
    (await isKeptTable(place, table)) ? [table] : [],
  );
  const toThings = (kind: KeptThing['kind'], names: string[]): KeptThing[] =>
    names.map((name) => ({ cluster: cluster.name, kind, name }));
  return [
    ...toThings('table', tables.flat()),
    ...toThings(
      'snapshot',
      snapshots.filter((name) => isOwnName(name, runId) && !hasKept(ofSet, name)),
    ),
    ...toThings(
      'folder',
      folders.filter((_, at) => listed[at]!.length > 0),
    ),
  ];
}

async function isKeptTable({ cluster, runId }: KeptPlace, table: TableName): Promise<boolean> {
  if (isOwnName(splitTableName(table).qualifier, runId)) return true;
  const { attributes = {} } = (await cluster.readTable(table)) ?? {};
  return attributes[STALE_ATTRIBUTE] === runId && !(MOVED_ATTRIBUTE in attributes);
}
