import type { ArchivedWal, ReplayedWals, ReplayInput } from '../../../../workflows/contract/backup/archive.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { WalArchive } from '../../../backup/catalogue/wal-archive.ts';
import { defineActivity, type RunSide, type StepWorld, openSide } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { JobSpec } from '../../../jobs/jobs.ts';
import { endOf, type FinishedJob, reasonIn, runJob } from '../../../step/run-job.ts';
import { ensureStagingOwner } from '../../../run-record/staging-owner.ts';
import { toFullName } from '../../../copying/transfer-job.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { toCopyLimitMs } from '../../../copying/export-job.ts';
import { SHARED_JVM_BYTES } from '../../../hbase/map-reduce.ts';
import { requireInstant } from '../../../backup/wals/choose-instant.ts';
import { type ReadChain, readIndexed } from '../../../backup/wals/read-chain.ts';
import { sumBytes } from '../../../backup/compare/file-digests.ts';
import { takesOnePath, verifyWals, type WalToReplay } from '../../../backup/wals/verify-wals.ts';
import { hasWrites } from '../../../backup/wals/wal-chain.ts';
import { openArchive } from '../../../backup/wals/open-archive.ts';

const WAL_PLAYER = 'org.apache.hadoop.hbase.mapreduce.WALPlayer';
/** WALPlayer writes as a client, and the default client codec drops a cell's tags, such as its TTL (HB21). */
const CODEC_WITH_TAGS = 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags';
/**
 * The most WALs for one job, which has one mapper for each. The file that describes the job lists their paths, and an
 * agent reads no file above 16 MB.
 */
const WALS_OF_A_JOB = 4_000;

/**
 * Replays WALs onto scratch tables up to a point in time. WALPlayer gets an explicit list of files, each verified
 * against its index entry; it never gets an archive folder, and never ignores a missing file (H45). Its counters are
 * then compared with the index. Edits of one cell with the same timestamp may be applied in any order.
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
  const [side, catalogue, archive] = await Promise.all([
    openSide(run, world),
    openCatalogue(deps, place),
    openArchive(deps, { ...place, set }),
  ]);
  const judge = () =>
    requireInstant(archive, catalogue, { tables: tables.map(({ from }) => from), toMs, backup: backupId });
  const { fromMs, chain } = await judge();
  const { found, editsByTable } = await listReplayed(archive, chain, { ...input, fromMs });
  const parts = await toParts(found, { input, fromMs, archive, side });
  const wals = parts.flatMap((part) => part.wals);
  try {
    await verifyWals({ ...side, run, world }, wals);
  } finally {
    // Check again that the point in time is restorable. If a WAL is missing because it has expired meanwhile, this
    // reports the expiry instead of a damaged archive.
    await judge();
  }
  let [done, entries] = [0, 0];
  for (const [number, part] of parts.entries()) {
    const job = toJob(input, { part, fromMs, number });
    const finished = await runJob({ world, cluster: run.source, job, phase: 'replaying WALs' });
    entries += requireRead(input, { part: part.wals, fromMs, finished });
    done += part.wals.length;
    world.ctx.progress({ phase: 'replaying WALs', done, total: wals.length, unit: 'wals' });
  }
  const edits = Object.values(editsByTable).reduce((sum, count) => sum + count, 0);
  return { wals: wals.length, bytes: sumBytes(wals), entries, edits, editsByTable };
}

type FoundWal = Omit<ArchivedWal, 'tables'>;

/** The WALs that have edits of the tables in this time, according to their index. */
async function listReplayed(
  archive: WalArchive,
  chain: ReadChain,
  { tables: wanted, fromMs, toMs }: ReplayInput & { fromMs: number },
): Promise<{ found: FoundWal[]; editsByTable: Record<TableName, number> }> {
  const edits = new Map(wanted.map(({ from }) => [from, 0]));
  const found: FoundWal[] = [];
  for await (const { wals } of readIndexed(archive, chain, (group) => hasWrites(group, { fromMs, toMs }))) {
    for (const { tables, ...wal } of wals) {
      const own = tables.filter(({ table }) => edits.has(table));
      if (!own.some((one) => one.edits > 0 && hasWrites(one, { fromMs, toMs }))) continue;
      found.push(wal);
      for (const one of own) edits.set(one.table, (edits.get(one.table) ?? 0) + one.edits);
    }
  }
  return { found, editsByTable: Object.fromEntries(edits) };
}

interface Staging {
  input: ReplayInput;
  fromMs: number;
  archive: WalArchive;
  side: RunSide;
}

/** What one WALPlayer reads. */
interface ReplayPart {
  wals: WalToReplay[];
  /** The input path argument for WALPlayer. */
  paths: string;
}

/**
 * Divides the WALs among WALPlayer jobs, and decides which WALs are first copied to a staging folder.
 *
 * From HBase 2.4 on, WALPlayer silently skips a file if the time in its name is outside the replayed range (HB57). That
 * would lose WALs that were open when the base backup began, or were named by a fast clock (HB101). So these WALs are
 * staged under another name. Compressed WALs are staged to expand them. On 1.x WALPlayer takes a single path (HB56), so
 * all WALs of a job are staged in one folder.
 */
async function toParts(found: FoundWal[], staging: Staging): Promise<ReplayPart[]> {
  const { input, fromMs, archive, side } = staging;
  const takesFolder = takesOnePath((await side.cluster.readFacts()).version);
  const isStaged = ({ startedMs, gzip }: FoundWal): boolean =>
    takesFolder || gzip !== undefined || startedMs < fromMs || startedMs > input.toMs;
  const place = found.some(isStaged) ? await openStaging(staging) : '';
  const shares = Map.groupBy(found, (_, at) => `${place}/part-${toPartName(input, Math.floor(at / WALS_OF_A_JOB))}`);
  return [...shares].map(([folder, share]) => {
    const wals = share.map((wal, at): WalToReplay => {
      const uri = archive.paths.wal(wal);
      return { ...wal, uri, playedUri: isStaged(wal) ? `${folder}/wal-${at + 1}.${fromMs}` : uri };
    });
    return { wals, paths: takesFolder ? folder : wals.map(({ playedUri }) => playedUri).join(',') };
  });
}

async function openStaging({ input: { run, root }, archive, side: { cluster, record } }: Staging): Promise<string> {
  const uri = root.isReadOnly ? await toFullUri(cluster, `${record.folder}/wals`) : archive.paths.staging(run.runId);
  await record.note('staging', 'wals', { uri });
  await ensureStagingOwner(cluster.files, { uri, runId: run.runId });
  return uri;
}

async function toFullUri(cluster: HBaseCluster, path: string): Promise<string> {
  return path.startsWith('/') ? `${(await cluster.readFacts()).defaultFs.replace(/\/$/, '')}${path}` : path;
}

function toPartName({ backupId, isFurther }: ReplayInput, number: number): string {
  return `${isFurther ? `${backupId}-` : ''}${number + 1}`;
}

function toJob(
  input: ReplayInput,
  { part, fromMs, number }: { part: ReplayPart; fromMs: number; number: number },
): JobSpec {
  const { run, tables, toMs } = input;
  const bytes = sumBytes(part.wals);
  return {
    key: `${run.runId}/replayWals/parts/${toPartName(input, number)}`,
    timeLimitMs: toCopyLimitMs(bytes),
    kind: 'tool',
    className: WAL_PLAYER,
    args: [part.paths, ...toArguments(tables)],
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

/** WALPlayer's two table lists: the names in the WALs, and the tables that receive their edits. */
function toArguments(tables: ReplayInput['tables']): string[] {
  return [tables.map(({ from }) => from), tables.map(({ scratch }) => scratch)].map((names) =>
    names.map(toFullName).join(','),
  );
}

/**
 * Checks WALPlayer's record count. A WAL inside the time range is read fully, and one that crosses an end may be read
 * in part.
 */
function requireRead(
  { run, toMs }: ReplayInput,
  { part, fromMs, finished }: { part: WalToReplay[]; fromMs: number; finished: FinishedJob },
): number {
  const { counters, exitCode, logTail } = finished;
  const read = counters['Map input records'] ?? counters['MAP_INPUT_RECORDS'];
  const minEntries = countEntries(
    part.filter((wal) => (wal.firstMs ?? 0) >= fromMs && (wal.lastMs ?? Infinity) <= toMs),
  );
  const maxEntries = countEntries(part);
  if (exitCode === 0 && read !== undefined && minEntries <= read && read <= maxEntries) return read;
  const what =
    exitCode === 0
      ? `read ${read ?? 'an unknown number of'} entries, expected ${minEntries} to ${maxEntries}`
      : `ended with exit code ${exitCode}`;
  const reason = reasonIn(logTail);
  const message = `WALPlayer on ${run.source} ${what}.${reason === '' ? '' : ` ${reason}`}`;
  throw new Failure('job.failed', message, { cluster: run.source, logTail: endOf(logTail) });
}

function countEntries(wals: readonly WalToReplay[]): number {
  return wals.reduce((sum, { entries }) => sum + entries, 0);
}
