import type {
  BackupFiles,
  BackedUpTable,
  BackupOutline,
  BackupRecord,
} from '../../../../workflows/contract/backup/record.ts';
import type { ExportedTable, SealBackupInput, SealedBackup } from '../../../../workflows/contract/backup/back-up.ts';
import type { RootCatalogue } from '../../../backup/catalogue/create-catalogue.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { listLeft } from '../../../backup/catalogue/set-tables.ts';
import { digestFileList, sealRecord, toFollowed } from '../../../backup/catalogue/seal.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { inParallel } from '../../../in-parallel.ts';
import { listExported } from '../../../backup/roots/list-exported.ts';
import { noteAdoption } from '../../../backup/roots/note-adoption.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { toRecordedSchema } from '../../../backup/compare/recorded-schema.ts';
import { toSavedSurroundings } from '../../../restoring/omissions/arrival.ts';
import { isDisabledAsMoved } from '../../../facts/moved-table.ts';

/**
 * The margin that is added to a backup's end time if its history has clocks without a margin, as 0.2.0 stored them. It
 * is twice HBase's default `hbase.regionserver.msginterval`.
 */
const REPORT_MS = 6_000;

/**
 * COMMIT POINT of a backup: checks every file again under the lease, writes the file lists, and finally the record
 * (H39). Before the record there is no backup, and after it a crash changes nothing.
 */
export const sealBackup = defineActivity({
  name: 'sealBackup',
  on: ({ run }) => run.source,
  plan: ({ plan }) => ({
    command: `create, if absent, .temporal-hbase/backups/${plan.backupId}/record.json`,
    undo: 'none: from now on it is a backup, which only an expiry deletes',
    doneWhen: 'the record exists',
  }),
  run: seal,
});

async function seal(input: SealBackupInput, world: StepWorld): Promise<SealedBackup> {
  const { plan, run } = input;
  const catalogue = await openCatalogue(world.deps, { cluster: run.source, rootUri: plan.root.uri });
  const [standing, { backups }] = await Promise.all([findSealed(catalogue, input), catalogue.readOutlines()]);
  if (standing) return toAnswer(standing);
  await catalogue.leases.requireHeld(run.runId, 'export');
  const [first] = input.exported;
  if (plan.adopted && first) await noteAdoption({ run, root: plan.root, backupId: plan.backupId, ...first }, world);
  await catalogue.ensureRoot({ clusterId: plan.cluster.clusterId, allowOther: plan.request.allowOtherCluster });
  const cluster = await world.deps.cluster(run.source);
  const tables = await inParallel({ items: input.exported, limit: 4 }, async (exported) => {
    const described = await describeTable(input, { exported, cluster, catalogue });
    world.ctx.progress({ phase: 'checked', table: exported.table });
    return described;
  });
  const names = tables.map(({ table }) => table);
  // Do not save this cluster's quotas, permissions and labels with an adopted snapshot, which may come from another
  // cluster.
  const found = plan.adopted ? undefined : await cluster.readSurroundings(names);
  const around = { labels: found?.labels, surroundings: found && toSavedSurroundings(found, names) };
  const left = plan.adopted ? [] : await readLeft(input, { cluster, tables, backups });
  const follows = toFollowed(backups);
  const record = toRecord(input, { tables, ...around, left, follows, nowMs: world.deps.nowMs() });
  return toAnswer(await writeOrFind(catalogue, input, record));
}

async function readLeft(
  { plan, failed }: SealBackupInput,
  { cluster, tables, backups }: { cluster: HBaseCluster; tables: BackedUpTable[]; backups: BackupOutline[] },
): Promise<TableName[]> {
  const { workflowId, nominalAt, unused, request } = plan;
  const { set, cause, tags } = request;
  const earlier = backups
    .map(({ record }) => record)
    .filter((record) => record.set === set && record.cluster.clusterId === plan.cluster.clusterId);
  const existing = await cluster.listTables();
  return listLeft({ set, cause, tags, workflowId, nominalAt, unused, tables, failed }, { earlier, existing });
}

/**
 * Writes the record. If that fails because an earlier attempt of this run has written one meanwhile, returns that one.
 */
async function writeOrFind(
  catalogue: RootCatalogue,
  input: SealBackupInput,
  record: BackupRecord,
): Promise<BackupRecord> {
  try {
    await catalogue.writeRecord(record);
    return record;
  } catch (error) {
    const standing = await findSealed(catalogue, input);
    if (standing?.runId === input.run.runId) return standing;
    throw error;
  }
}

/** Finds the record of an earlier attempt whose result was lost. A new record would differ in its times. */
async function findSealed(catalogue: RootCatalogue, { plan }: SealBackupInput): Promise<BackupRecord | undefined> {
  const found = await catalogue.readRecord(plan.backupId);
  return found && 'value' in found ? found.value : undefined;
}

interface TableParts {
  exported: ExportedTable;
  cluster: HBaseCluster;
  catalogue: RootCatalogue;
}

async function describeTable(
  { plan }: SealBackupInput,
  { exported, cluster, catalogue }: TableParts,
): Promise<BackedUpTable> {
  const { table, snapshot, copied, read } = exported;
  const place = { name: snapshot, rootUri: plan.root.uri };
  const [files, description, live] = await Promise.all([
    listExported(cluster, { root: plan.root, snapshot, table }),
    cluster.describeSnapshot(place),
    plan.adopted ? undefined : cluster.readTable(table),
  ]);
  if (!description) throw new Failure('backup.failed', `${plan.root.uri}: the export of ${table} is gone.`, { table });
  const digested = read === undefined ? [] : await catalogue.readDigests({ id: plan.backupId, table });
  const digests = new Map(digested.map(({ path, sha256 }) => [path, sha256]));
  const list: BackupFiles = {
    formatVersion: 1,
    id: plan.backupId,
    table,
    files: files.map(({ path, bytes }) => ({ path, bytes, sha256: digests.get(path) })),
  };
  await catalogue.writeFiles(list);
  return {
    table,
    snapshot,
    ...toRecordedSchema(description),
    regions: description.regions.map(({ startKey, endKey }) => ({ startKey, endKey })),
    ...(live?.enabled === false && !isDisabledAsMoved(live) && { disabled: true }),
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    newBytes: copied.copiedBytes,
    files: files.length,
    filesDigest: digestFileList(list),
    read,
  };
}

function toRecord(
  input: SealBackupInput,
  {
    tables,
    labels,
    surroundings,
    left,
    follows,
    nowMs,
  }: Pick<BackupRecord, 'tables' | 'labels' | 'surroundings' | 'follows'> & { left: TableName[]; nowMs: number },
): BackupRecord {
  const { plan, exported, failed } = input;
  const { request, adopted } = plan;
  const cluster = adopted?.cluster ?? plan.cluster;
  const sum = (value: (table: BackedUpTable) => number): number =>
    tables.reduce((total, table) => total + value(table), 0);
  return sealRecord({
    formatVersion: 1,
    id: plan.backupId,
    runId: plan.runId,
    workflowId: plan.workflowId,
    set: request.set,
    cause: request.cause,
    nominalAt: plan.nominalAt,
    owner: request.owner,
    by: request.by,
    tags: request.tags,
    cluster: { name: cluster.name, clusterId: cluster.clusterId, version: cluster.version },
    ...(labels && { labels }),
    ...(surroundings && { surroundings }),
    ...toTimes(input, nowMs),
    tables,
    failed,
    ...(plan.unused && { unused: plan.unused }),
    ...(left.length > 0 && { left }),
    ...(plan.standbys && { standbys: plan.standbys }),
    bytes: sum(({ bytes }) => bytes),
    newBytes: sum(({ newBytes }) => newBytes),
    files: sum(({ files }) => files),
    skippedFiles: exported.reduce((total, { copied }) => total + copied.skippedFiles, 0),
    checksum: weakest(exported),
    ...(adopted && { adopted: true }),
    follows,
  });
}

type RecordTimes = Pick<BackupRecord, 'startedAt' | 'finishedAt' | 'startMs' | 'endMs' | 'skewMs'>;

/**
 * An adopted backup gets the time of its snapshots and not of their export, so that a restore picks the newest data.
 */
function toTimes({ plan, clocks: { before, after } }: SealBackupInput, nowMs: number): RecordTimes {
  if (plan.adopted !== undefined) {
    const { takenAt } = plan.adopted;
    const takenMs = Date.parse(takenAt);
    return { startedAt: takenAt, finishedAt: takenAt, startMs: takenMs, endMs: takenMs, skewMs: 0 };
  }
  return {
    startedAt: plan.createdAt,
    finishedAt: new Date(nowMs).toISOString(),
    startMs: before.oldestMs,
    endMs: after.newestMs + (after.marginMs ?? REPORT_MS),
    skewMs: Math.max(0, before.newestMs - before.oldestMs, after.newestMs - after.oldestMs),
  };
}

/** The weakest kind of comparison that any table's export used. */
function weakest(exported: readonly ExportedTable[]): BackupRecord['checksum'] {
  const used = exported.map(({ copied }) => copied.checksum);
  return (
    (['length-only', 'file-checksum', 'composite-crc'] as const).find((kind) => used.includes(kind)) ?? 'length-only'
  );
}

function toAnswer({ id, bytes, newBytes, files, skippedFiles, digest }: BackupRecord): SealedBackup {
  return { backupId: id, bytes, newBytes, files, skippedFiles, digest };
}
