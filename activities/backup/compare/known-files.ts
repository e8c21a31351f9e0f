import type { BackedUpFile, BackupId } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';

/** The files of a table that an earlier backup has proven, by path. What has expired since the plan, or cannot be read, is not known. */
export async function readKnownFiles(
  catalogue: RootCatalogue,
  { knownBy, table }: { knownBy?: BackupId | undefined; table: TableName },
): Promise<Map<string, BackedUpFile>> {
  if (knownBy === undefined) return new Map();
  try {
    const { record, expiringSince } = await catalogue.readOne(knownBy);
    const recorded = record.tables.find((one) => one.table === table);
    // Its files may be in the trash since, and those in the root new copies.
    if (recorded === undefined || expiringSince !== undefined) return new Map();
    return new Map((await catalogue.readFiles(record, recorded)).files.map((file) => [file.path, file]));
  } catch (error) {
    if (error instanceof Failure && ['backup.unknown', 'backup.damaged'].includes(error.code)) return new Map();
    throw error;
  }
}
