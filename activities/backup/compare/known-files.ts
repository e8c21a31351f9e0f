import type { BackedUpFile, BackupId } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { SnapshotFile } from '../../hbase/backup-verbs.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';

/** The files of a table that an earlier backup has proven. */
export interface KnownFiles {
  /** Empty if that backup has expired since the plan, or cannot be read. */
  byPath: ReadonlyMap<string, BackedUpFile>;
  /** When the record of that backup was written, by the storage's clock. */
  untilMs: number;
  /** The paths of the files that were found damaged since. */
  damaged: ReadonlySet<string>;
}

type RecordedFiles = Omit<KnownFiles, 'untilMs'>;

const NONE: RecordedFiles = { byPath: new Map(), damaged: new Set() };

export async function readKnownFiles(
  catalogue: RootCatalogue,
  { knownBy, table }: { knownBy?: BackupId | undefined; table: TableName },
): Promise<KnownFiles> {
  if (knownBy === undefined) return { ...NONE, untilMs: 0 };
  const [recorded, sealedMs] = await Promise.all([
    readRecordedFiles(catalogue, knownBy, table),
    catalogue.readSealedMs(knownBy),
  ]);
  return { ...recorded, untilMs: sealedMs ?? 0 };
}

/**
 * Returns what the earlier backup has recorded of a listed file, if that is still true. A file with a later
 * modification time was rewritten since, and must be proven again (H43). So must a file without a time.
 */
export function findProvenEarlier(
  { byPath, untilMs, damaged }: KnownFiles,
  file: SnapshotFile,
): BackedUpFile | undefined {
  if (file.missing || file.lost || damaged.has(file.path)) return undefined;
  const earlier = byPath.get(file.path);
  return earlier?.bytes === file.bytes && (file.modifiedMs ?? Infinity) <= untilMs ? earlier : undefined;
}

async function readRecordedFiles(catalogue: RootCatalogue, id: BackupId, table: TableName): Promise<RecordedFiles> {
  try {
    const { record, expiringSince, damaged } = await catalogue.readOne(id);
    const recorded = record.tables.find((one) => one.table === table);
    // The files of an expiring backup may already be in the trash. A file at the same path in the root may then be a
    // new copy, which nobody has verified.
    if (recorded === undefined || expiringSince !== undefined) return NONE;
    const { files } = await catalogue.readFiles(record, recorded);
    const paths = files
      .map(({ path }) => path)
      .filter((path) => damaged.some((line) => line.startsWith(`${table}: ${path} `)));
    return { byPath: new Map(files.map((file) => [file.path, file])), damaged: new Set(paths) };
  } catch (error) {
    if (error instanceof Failure && ['backup.unknown', 'backup.damaged'].includes(error.code)) return NONE;
    throw error;
  }
}
