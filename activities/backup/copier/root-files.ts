/** Which files of a table a backup root still needs. */
import type { CopyToRootInput, TableToCopy } from '../../../workflows/contract/backup/back-up.ts';
import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';
import { findProvenEarlier, type KnownFiles, readKnownFiles } from '../compare/known-files.ts';

export interface RootFiles {
  /** The root has these, and an earlier backup has their digests. */
  shared: BackedUpFile[];
  /** The copier must copy these, or check the root's. They have a digest if one was recorded before. */
  wanted: BackedUpFile[];
  known: KnownFiles;
}

export interface RootCopying {
  input: CopyToRootInput;
  cluster: HBaseCluster;
  catalogue: RootCatalogue;
  /** The catalogue that has the backup, if this is a second copy. */
  original: RootCatalogue | undefined;
}

export async function listRootFiles(copying: RootCopying, table: TableToCopy): Promise<RootFiles> {
  const { input, cluster, catalogue } = copying;
  const [files, known] = await Promise.all([listOriginals(copying, table), readKnownFiles(catalogue, table)]);
  const place = { name: table.snapshot, rootUri: input.copyOf?.from.uri, archiveOf: input.root.uri };
  const there = known.byPath.size === 0 ? [] : await cluster.listSnapshotFiles({ ...place, look: 'archive' });
  const proven = new Map((there ?? []).map((file) => [file.path, findProvenEarlier(known, file)?.sha256]));
  const found: RootFiles = { shared: [], wanted: [], known };
  for (const { path, bytes, sha256: recorded } of files) {
    const earlier = known.byPath.get(path);
    const sha256 = recorded ?? (earlier?.bytes === bytes ? earlier.sha256 : undefined);
    const isShared = sha256 !== undefined && proven.get(path) === sha256;
    (isShared ? found.shared : found.wanted).push({ path, bytes, sha256 });
  }
  return found;
}

async function listOriginals(
  { input, cluster, original }: RootCopying,
  { table, snapshot }: TableToCopy,
): Promise<readonly BackedUpFile[]> {
  if (original) return (await original.readTableFiles(input.backupId, table)).files;
  const files = await cluster.listSnapshotFiles({ name: snapshot });
  if (files) return files;
  throw new Failure('backup.failed', `Snapshot ${snapshot} of ${table} does not exist any more.`, { table });
}
