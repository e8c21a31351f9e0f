import type { StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type {
  BackedUpFile,
  TableOutline,
  BackupAudit,
  RecordOutline,
} from '../../../workflows/contract/backup/record.ts';
import { inParallel } from '../../in-parallel.ts';
import { sumBytes } from '../copier/divide-files.ts';
import { describeWrong, listWrong } from '../copier/outcomes.ts';
import { readFiles } from '../copier/read-files.ts';
import type { OpenedRoot } from '../roots/with-root.ts';

const TABLES_AT_ONCE = 6;

export interface AuditedBackup {
  /** If set, the files are also read, and checked by their blocks' checksums and their recorded digests. */
  isRead?: boolean;
  /** The run whose jobs read the files. */
  run?: RunRef | undefined;
  record: RecordOutline;
  root: OpenedRoot;
  cluster: HBaseCluster;
}

/**
 * Checks that every file of a backup is present. A restore calls this function too, since it must not start from a
 * damaged backup.
 */
export async function auditBackup(audited: AuditedBackup, world: StepWorld): Promise<BackupAudit> {
  const { record, root, cluster, run, isRead } = audited;
  const tables = await inParallel({ items: record.tables, limit: TABLES_AT_ONCE }, async (table) => {
    const listed = await listTable(audited, table);
    world.ctx.progress({ phase: 'verified', table: table.table });
    return { table: table.table, ...listed };
  });
  const reading = { cluster, run, rootUri: root.rootUri, files: tables.flatMap(({ there }) => there) };
  const outcomes = isRead ? await readFiles({ ...reading, name: `verify/${record.id}` }, world) : new Map();
  const all = tables.flatMap(({ files }) => files);
  const damaged = tables.flatMap(({ table, there, flaws }) =>
    [...flaws, ...listWrong(there, outcomes).map(describeWrong)].map((what) => `${table}: ${what}`),
  );
  return { id: record.id, files: all.length, bytes: sumBytes(all), damaged };
}

interface ListedTable {
  files: BackedUpFile[];
  /** Those that exist with their length. */
  there: BackedUpFile[];
  flaws: string[];
}

async function listTable({ record, root, cluster }: AuditedBackup, table: TableOutline): Promise<ListedTable> {
  try {
    const place = { name: table.snapshot, rootUri: root.rootUri };
    const [{ files }, found] = await Promise.all([
      root.catalogue.readFiles(record, table),
      cluster.listSnapshotFiles(place),
    ]);
    if (!found) return { files: [], there: [], flaws: [`its manifest ${table.snapshot} is gone`] };
    const lengths = new Map(found.filter(({ missing }) => !missing).map(({ path, bytes }) => [path, bytes]));
    const listed: ListedTable = { files, there: [], flaws: [] };
    for (const file of files) {
      const bytes = lengths.get(file.path);
      if (bytes === file.bytes) listed.there.push(file);
      else
        listed.flaws.push(
          `${file.path} ${bytes === undefined ? 'is missing or too short' : `has ${bytes} bytes instead of ${file.bytes}`}`,
        );
    }
    return listed;
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'backup.damaged') throw error;
    return { files: [], there: [], flaws: [error.message] };
  }
}
