import { Failure } from '../../../workflows/contract/failure.ts';
import { formatDuration } from '../../../workflows/contract/quantities.ts';
import { toCopyLimitMs } from '../../copying/export-job.ts';
import { type WalCopy, walCopy, type WalToCopy } from '../../hbase/backup-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import type { JobKey, Jobs, JobSpec } from '../../jobs/jobs.ts';
import { openSide } from '../../step/define-step.ts';
import { toMapperJob } from '../../step/mapper-jobs.ts';
import { reasonIn, runJob } from '../../step/run-job.ts';
import { atMostEach, type PollResult, waitUntil } from '../../step/wait-until.ts';
import type { TickWorld } from './tick-world.ts';

const READERS = 8;
/**
 * The most WALs in one job. The files that describe a job need about 600 bytes for each WAL, and an agent reads no file
 * above 16 MB.
 */
const MAX_WALS = 10_000;
/** After this many incomplete jobs, the agent copies the rest. */
const MAX_FAILED = 3;
/**
 * The step stops waiting for a job that has been slower than `MIN_BYTES_PER_MS` for this long. A full YARN queue could
 * otherwise delay the archiving for hours.
 */
const JOB_TIMEOUT_MS = 300_000;
/** A gateway alone copies faster than this, so a slower job is no help. */
const MIN_BYTES_PER_MS = 32_000;
const PROGRESS_POLL_MS = 60_000;
const SILENT_MS = 10_000;
/** An exit code above this means that a signal killed the driver. */
const KILLED_EXIT = 128;
const STEP = 'archiveHeldWals';

type JobWal = Omit<WalToCopy, 'tables'>;

export interface CopiesWanted extends Pick<WalToCopy, 'tables'> {
  wals: JobWal[];
  /** Up to this many bytes are left to the agent. Absent if the cluster has no YARN. */
  aboveBytes: number | undefined;
  /** Called repeatedly while a job runs. */
  meanwhile: () => Promise<void>;
}

/**
 * Copies WALs with MapReduce jobs, one task for each WAL. It runs one job after another while more than `aboveBytes`
 * are left, and leaves the remaining WALs to the agent. Each job's list of WALs is stored in the run record, so a retry
 * of the step attaches to the same jobs, and starts no others (I7).
 *
 * @returns the copies that the jobs have made, by destination URI.
 */
export async function copyByJobs(
  tick: TickWorld,
  { wals, tables, aboveBytes, meanwhile }: CopiesWanted,
): Promise<ReadonlyMap<string, WalCopy>> {
  const copies = new Map<string, WalCopy>();
  if (aboveBytes === undefined || wals.length === 0) return copies;
  const { record } = await openSide(tick.input.run, tick.world);
  let [isWorthIt, failed] = [true, 0];
  for (let number = 1; ; number += 1) {
    const chosen = await record.keepFirst(toKept(number), async () => {
      const left = wals.filter(({ toUri }) => !copies.has(toUri));
      return isWorthIt && sumBytes(left) > aboveBytes ? left.slice(0, MAX_WALS).map(toPlain) : [];
    });
    if (chosen.length === 0) return copies;
    const job = { number, wals: chosen, tables, folder: record.digestsPath(`wals of the set ${number}`) };
    // If the next list exists, an earlier attempt has already seen this job end.
    const isOver = (await record.readKept(toKept(number + 1))) !== undefined;
    const end = isOver ? 'left' : await runToItsEnd(tick, job, meanwhile);
    const reported = await readCopies(tick, job);
    for (const [toUri, copy] of reported) copies.set(toUri, copy);
    if (reported.length < chosen.length) failed += 1;
    // If the job ended without copying any WAL, another job would fail too, e.g. for a missing codec. But if its driver
    // was killed, another job may well succeed.
    isWorthIt = failed < MAX_FAILED && (end === 'killed' || (end === 'ended' && reported.length > 0));
  }
}

/** The name under which the run record stores this job's list of WALs. An empty list means that no more jobs follow. */
function toKept(number: number): string {
  return `wals-of-job-${number}`;
}

interface CopyJob extends Pick<WalToCopy, 'tables'> {
  number: number;
  wals: JobWal[];
  folder: string;
}

function toPlain({ from, toUri, draftsUri, bytes = -1 }: JobWal): JobWal {
  return { from, toUri, draftsUri, bytes };
}

function sumBytes(wals: readonly JobWal[]): number {
  return wals.reduce((sum, { bytes = 0 }) => sum + Math.max(0, bytes), 0);
}

function toName(at: number): string {
  return `wal-${at}`;
}

/** Lists the WALs that the job has copied. Each task writes a result file as its last action. */
async function listCopied({ cluster }: TickWorld, { wals, folder }: CopyJob): Promise<{ name: string; wal: JobWal }[]> {
  const names = new Set((await cluster.files.list(folder)).map(({ name }) => name));
  return wals.map((wal, at) => ({ name: toName(at), wal })).filter(({ name }) => names.has(name));
}

async function readCopies(tick: TickWorld, job: CopyJob): Promise<(readonly [string, WalCopy])[]> {
  const items = await listCopied(tick, job);
  const copies = await inParallel({ items, limit: READERS }, async ({ name, wal: { toUri } }) => {
    const reported = await tick.cluster.files.read(`${job.folder}/${name}`);
    return reported === undefined ? [] : [[toUri, walCopy.parse(JSON.parse(reported))] as const];
  });
  return copies.flat();
}

class TooSlow extends Error {}

/** `left`: the job may still be running, but the step no longer waits for it. */
type End = 'ended' | 'killed' | 'left';

/** Gives up on a slow job, since a busy or broken YARN must not delay archiving. The agent copies what is left. */
async function runToItsEnd(tick: TickWorld, job: CopyJob, meanwhile: () => Promise<void>): Promise<End> {
  const { ctx, deps } = tick.world;
  const requirePace = createPace(tick, job);
  const watch = async (): Promise<void> => {
    await meanwhile();
    await requirePace();
  };
  try {
    return await waitUntil<End>({ ctx, everyMs: SILENT_MS }, () => follow(tick, job, watch));
  } catch (error) {
    if (!(error instanceof TooSlow)) throw error;
    logLeftToAgent(tick, error.message);
    const jobs = await deps.jobs(tick.cluster.name);
    await tryToEnd(() => jobs.stop(toSpec(tick, job).key));
    return 'left';
  }
}

async function follow(tick: TickWorld, job: CopyJob, watch: () => Promise<void>): Promise<PollResult<End>> {
  const { world, cluster } = tick;
  const options = { world, cluster: cluster.name, phase: 'copying WALs by a job', relaunches: 0, meanwhile: watch };
  try {
    const { exitCode, logTail } = await runJob({ ...options, job: toSpec(tick, job) });
    if (exitCode !== 0) logLeftToAgent(tick, `exit code ${exitCode}. ${reasonIn(logTail)}`);
    return { found: exitCode > KILLED_EXIT ? 'killed' : 'ended' };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    if (error.code === 'job.failed') {
      logLeftToAgent(tick, error.message);
      return { found: 'killed' };
    }
    if (error.code !== 'job.unknown') throw error;
    // The job may continue on YARN while the gateway does not answer.
    await watch();
    const copied = await listCopied(tick, job);
    return copied.length === job.wals.length ? { found: 'ended' } : { missing: error.message };
  }
}

function logLeftToAgent({ world, cluster }: TickWorld, why: string): void {
  world.ctx.log(`${cluster.name}: the job that copies WALs has not copied all: ${why}`);
}

/** @returns a check that throws `TooSlow` if the job has been slower than a gateway for `JOB_TIMEOUT_MS`. */
function createPace(tick: TickWorld, job: CopyJob): () => Promise<void> {
  const { ctx } = tick.world;
  let last = { ms: ctx.nowMs(), bytes: 0 };
  return atMostEach({ ctx, everyMs: PROGRESS_POLL_MS }, async () => {
    const copied = await listCopied(tick, job);
    const now = { ms: ctx.nowMs(), bytes: sumBytes(copied.map(({ wal }) => wal)) };
    const passedMs = now.ms - last.ms;
    if (now.bytes - last.bytes >= passedMs * MIN_BYTES_PER_MS) last = now;
    else if (passedMs >= JOB_TIMEOUT_MS)
      throw new TooSlow(`${copied.length} of ${job.wals.length}, too few in the last ${formatDuration(passedMs)}`);
  });
}

function toSpec(tick: TickWorld, job: CopyJob): JobSpec {
  const { run, plan } = tick.input;
  const { wals, folder } = job;
  const tasks = wals.map(({ from, toUri, draftsUri, bytes }, at) => ({
    name: toName(at),
    words: [from, toUri, draftsUri, String(bytes)],
  }));
  const work = { mapper: 'WalCopies', folder, own: { tables: job.tables.join(',') }, tasks } as const;
  // The job gets an HDFS token for each of these URIs. The backup root comes first, since it may be on another cluster.
  const uris = [plan.root.uri, wals[0]?.from];
  const timeLimitMs = toCopyLimitMs(sumBytes(wals));
  return toMapperJob(run.runId, work, { key: `${STEP}/of-set/${job.number}`, name: 'archive', timeLimitMs, uris });
}

export function isWalCopy(key: JobKey): boolean {
  return key.split('/')[1] === STEP;
}

/**
 * Stops a job that copies WALs, if its host answers. The job is harmless if it continues, since each copy is written
 * under its own name and replaces nothing. So an unreachable host blocks neither a tick nor its clean-up.
 *
 * @returns whether the job has certainly ended, and was removed.
 */
export function endWalCopy(jobs: Jobs, key: JobKey): Promise<boolean> {
  return tryToEnd(async () => {
    await jobs.stop(key);
    await jobs.remove(key);
  });
}

const UNPROVEN = /^(job\.unknown|ssh\.unreachable|ssh\.failed)$/;

async function tryToEnd(end: () => Promise<void>): Promise<boolean> {
  try {
    await end();
    return true;
  } catch (error) {
    if (error instanceof Failure && UNPROVEN.test(error.code)) return false;
    throw error;
  }
}
