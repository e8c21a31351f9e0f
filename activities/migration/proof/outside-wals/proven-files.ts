import { Failure } from '../../../../workflows/contract/failure.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { RegionFiles } from '../../../hbase/table-verbs.ts';
import { encodePathName } from '../../../run-record/record-paths.ts';
import type { RunRecord } from '../../../run-record/run-record.ts';
import type { ProvenFiles } from './judge-store-files.ts';

/** One table on one cluster of a run. */
export interface TableOnSide {
  cluster: HBaseCluster;
  record: RunRecord;
  table: TableName;
}

/**
 * The run record has one listing for each verdict, under the verdict's `provenUntilMs`. The workflow names that time when it
 * asks for the next window, so the listing of an attempt whose answer was lost is never used.
 */
export async function readProvenFiles(place: TableOnSide, name: number | string): Promise<ProvenFiles | undefined> {
  const content = await place.cluster.files.read(toPath(place, name));
  return content === undefined ? undefined : (JSON.parse(content) as ProvenFiles);
}

/** The first listing under a name stays. */
export async function keepProvenFiles(place: TableOnSide, name: number | string, files: ProvenFiles): Promise<void> {
  await place.cluster.files.create(toPath(place, name), JSON.stringify(files), { within: place.record.folder });
}

/** A standing replication adds a listing each hour for years. */
export async function removeProvenFiles(place: TableOnSide, { except }: { except: number }): Promise<void> {
  const { files } = place.cluster;
  const folder = place.record.storeFilesPath(place.table);
  const paths = (await files.list(folder)).map(({ name }) => `${folder}/${name}`);
  for (const path of paths) if (path !== toPath(place, except)) await files.remove(path);
}

/**
 * A region serves a deleted file from its cache until it opens again, so no compare of rows can be trusted then.
 *
 * @throws Failure `verify.file-missing`
 */
export function requireNoFileMissing({ cluster, table }: TableOnSide, listed: readonly RegionFiles[] = []): void {
  const [first, ...others] = listed.flatMap(({ missing }) => missing);
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` The same is true of ${others.length} more.`;
  const message = `${cluster.name}: ${table} reads the store file ${first}, which does not exist any more.${more}`;
  throw new Failure('verify.file-missing', message, { cluster: cluster.name, table });
}

function toPath({ record, table }: TableOnSide, name: number | string): string {
  return `${record.storeFilesPath(table)}/${encodePathName(String(name))}.json`;
}
