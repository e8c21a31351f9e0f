import type { ArchivedWal, ReplayedWals, ReplayInput } from '../../../../workflows/contract/backup/archive.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { toStored, type WalArchive } from '../../../backup/catalogue/wal-archive.ts';
import { defineActivity, type StepWorld, openSide } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { JobSpec } from '../../../jobs/jobs.ts';
import { endOf, type FinishedJob, reasonIn, runJob } from '../../../step/run-job.ts';
import { ensureStagingOwner } from '../../../run-record/staging-owner.ts';
import { toFullName } from '../../../copying/transfer-job.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { toCopyLimitMs } from '../../../copying/export-job.ts';
import { SHARED_JVM_BYTES } from '../../../hbase/map-reduce.ts';
import { parseVersion } from '../../../hbase/versions.ts';
import { inParallel } from '../../../in-parallel.ts';
import { requireInstant } from '../../../backup/wals/choose-instant.ts';
import { openArchive } from '../../../backup/wals/open-archive.ts';

const WAL_PLAYER = 'org.apache.hadoop.hbase.mapreduce.WALPlayer';
/** WALPlayer writes as a client, and a client's own codec drops the tags of a cell, such as its TTL (HB21). */
const CODEC_WITH_TAGS = 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags';
/** The list is one argument of a process. On 1.x WALPlayer takes a single path (HB56). */
const WALS_OF_A_JOB = 50;
const AT_ONCE = 4;

/**
 * Brings scratch tables from their bases to an instant, by WALPlayer over an explicit list of files, each of which was
 * read and compared with its index first: never a folder, never ignoring what is missing (H45). What it counted is
 * compared with what the index says. Edits of one cell with one timestamp may land in any order.
 */
export const replayWals = defineActivity({
  name: 'replayWals',
  on: ({ run }) => run.source,
  plan: ({ tables, toMs }) => ({
    command: `hbase WALPlayer -Dwal.start.time=… -Dwal.end.time=${toMs} <files> ${toArguments(tables).join(' ')}`,
    undo: 'drop the scratch tables',
    doneWhen: 'every WAL of the list was read whole',
  }),
  run: replay,
});

async function replay(input: ReplayInput, world: StepWorld): Promise<ReplayedWals> {
  const { run, root, set, backupId, tables, toMs } = input;
  const { deps } = world;
  const place = { cluster: run.source, rootUri: root.uri };
  const [cluster, catalogue, archive] = await Promise.all([
    deps.cluster(run.source),
    openCatalogue(deps, place),
    openArchive(deps, { ...place, set }),
  ]);
  const names = new Set(tables.map(({ from }) => from));
  const judge = async () =>
    requireInstant(archive, { ...(await catalogue.readAll()), tables: [...names], toMs, backup: backupId });
  const { fromMs, wals: since } = await judge();
  const wals = since.filter((wal) => isReplayed(wal, { names, fromMs, toMs }));
  let inputs: string[];
  try {
    inputs = await verifyAll(wals, { input, fromMs, archive, cluster, world });
  } finally {
    // One that is missing by now may have expired, and is no damage then.
    await judge();
  }
  const { version } = await cluster.readFacts();
  const size = parseVersion(version).major < 2 ? 1 : WALS_OF_A_JOB;
  const total = { wals: wals.length, bytes: 0, entries: 0 };
  for (let at = 0; at < wals.length; at += size) {
    const part = wals.slice(at, at + size);
    const job = toJob(input, { part, inputs: inputs.slice(at, at + size), fromMs, number: at / size });
    const finished = await runJob({ world, cluster: run.source, job, phase: 'replaying WALs' });
    total.entries += requireRead(input, { part, fromMs, finished });
    total.bytes += part.reduce((sum, { bytes }) => sum + bytes, 0);
    world.ctx.progress({ phase: 'replaying WALs', done: at + part.length, total: wals.length, unit: 'wals' });
  }
  const edits = [...names].map((table) => [table, countEdits(wals, table)] as const);
  return { ...total, edits: edits.reduce((sum, [, count]) => sum + count, 0), editsByTable: Object.fromEntries(edits) };
}

function countEdits(wals: readonly ArchivedWal[], table: TableName): number {
  return wals.flatMap(({ tables }) => tables).reduce((sum, one) => sum + (one.table === table ? one.edits : 0), 0);
}

/** It has edits of the tables in this time, according to its index. */
function isReplayed(
  { tables }: ArchivedWal,
  { names, fromMs, toMs }: { names: ReadonlySet<TableName>; fromMs: number; toMs: number },
): boolean {
  return tables.some((one) => names.has(one.table) && one.edits > 0 && one.lastMs >= fromMs && one.firstMs <= toMs);
}

interface Replay {
  input: ReplayInput;
  fromMs: number;
  archive: WalArchive;
  cluster: HBaseCluster;
  world: StepWorld;
}

/** @returns Where to read each of them. */
async function verifyAll(wals: ArchivedWal[], verified: Replay): Promise<string[]> {
  const { archive, cluster, world, fromMs } = verified;
  const { ctx } = world;
  const folders = [...new Set(wals.map((wal) => archive.paths.wal(wal).replace(/\/[^/]*$/, '')))];
  const listed = await inParallel({ items: folders, limit: AT_ONCE }, async (folder) =>
    (await cluster.files.list(folder)).map(({ name, bytes }): [string, number] => [`${folder}/${name}`, bytes]),
  );
  const standing = new Map(listed.flat());
  const isStaged = ({ startedMs, gzip }: ArchivedWal): boolean =>
    gzip !== undefined || startedMs < fromMs || startedMs > verified.input.toMs;
  const staging = wals.some(isStaged) ? await openStaging(verified) : '';
  let done = 0;
  return inParallel({ items: wals, limit: AT_ONCE }, async (wal) => {
    ctx.signal.throwIfAborted();
    const uri = archive.paths.wal(wal);
    if (standing.get(uri) !== toStored(wal).bytes) throw toDamaged(wal, 'is missing or of another length');
    const copy = async (toUri: string, { bytes, sha256 }: Pick<ArchivedWal, 'bytes' | 'sha256'>): Promise<void> => {
      // What is there already is read, and not copied.
      const found = await cluster.copyFile({ from: uri, toUri, bytes });
      if (found.sha256 !== sha256) throw toDamaged(wal, 'does not match its index');
    };
    // First as it is: damage that is only met while it is expanded would look like an error of the storage.
    if (wal.gzip !== undefined) await copy(uri, wal.gzip);
    const toUri = isStaged(wal) ? `${staging}/wal-${wals.indexOf(wal) + 1}.${fromMs}` : uri;
    await copy(toUri, wal);
    done += 1;
    ctx.progress({ phase: 'verifying WALs', done, total: wals.length, unit: 'wals' });
    return toUri;
  });
}

/**
 * From 2.4 on WALPlayer goes by the names of the files, and skips others without a word (HB57): those that were being written
 * when the base began, and those that a clock ahead has named (HB101). So it gets them by another name, and
 * compressed ones expanded.
 */
async function openStaging({ input: { run, root }, archive, cluster, world }: Replay): Promise<string> {
  const { record } = await openSide(run, world);
  const uri = root.isReadOnly ? await toFullUri(cluster, `${record.folder}/wals`) : archive.paths.staging(run.runId);
  await record.note('staging', 'wals', { uri });
  await ensureStagingOwner(cluster.files, { uri, runId: run.runId });
  return uri;
}

async function toFullUri(cluster: HBaseCluster, path: string): Promise<string> {
  return path.startsWith('/') ? `${(await cluster.readFacts()).defaultFs.replace(/\/$/, '')}${path}` : path;
}

function toDamaged({ server, name }: ArchivedWal, what: string): Failure {
  return new Failure('backup.damaged', `The archived WAL ${name} of ${server} ${what}; nothing was replayed.`);
}

function toJob(
  { run, tables, toMs }: ReplayInput,
  { part, inputs, fromMs, number }: { part: ArchivedWal[]; inputs: string[]; fromMs: number; number: number },
): JobSpec {
  const bytes = part.reduce((sum, wal) => sum + wal.bytes, 0);
  return {
    key: `${run.runId}/replayWals/all/${number + 1}`,
    timeLimitMs: toCopyLimitMs(bytes),
    kind: 'tool',
    className: WAL_PLAYER,
    args: [inputs.join(','), ...toArguments(tables)],
    settings: {
      'wal.start.time': String(fromMs),
      'wal.end.time': String(toMs),
      'hbase.client.rpc.codec': CODEC_WITH_TAGS,
      'mapreduce.map.speculative': 'false',
      'mapreduce.job.name': `temporal-hbase-${run.runId}-replay`,
    },
    runIn: bytes < SHARED_JVM_BYTES ? 'shared' : 'own',
  };
}

/** Names in the WALs, and those that get their edits. */
function toArguments(tables: ReplayInput['tables']): string[] {
  return [tables.map(({ from }) => from), tables.map(({ scratch }) => scratch)].map((names) =>
    names.map(toFullName).join(','),
  );
}

/** A WAL within the two times is read whole; one that crosses an end at most whole. */
function requireRead(
  { run, toMs }: ReplayInput,
  { part, fromMs, finished }: { part: ArchivedWal[]; fromMs: number; finished: FinishedJob },
): number {
  const { counters, exitCode, logTail } = finished;
  const read = counters['Map input records'] ?? counters['MAP_INPUT_RECORDS'];
  const least = countEntries(part.filter((wal) => (wal.firstMs ?? 0) >= fromMs && (wal.lastMs ?? Infinity) <= toMs));
  const most = countEntries(part);
  if (exitCode === 0 && read !== undefined && least <= read && read <= most) return read;
  const what =
    exitCode === 0
      ? `read ${read ?? 'an unknown number of'} entries, expected ${least} to ${most}`
      : `ended with exit code ${exitCode}`;
  const reason = reasonIn(logTail);
  const message = `WALPlayer on ${run.source} ${what}.${reason === '' ? '' : ` ${reason}`}`;
  throw new Failure('job.failed', message, { cluster: run.source, logTail: endOf(logTail) });
}

function countEntries(wals: readonly ArchivedWal[]): number {
  return wals.reduce((sum, { entries }) => sum + entries, 0);
}
