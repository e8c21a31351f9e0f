/**
 * Sums a large backlog of WALs with a job on each cluster. This only saves time: the gateways read every WAL for which
 * the job has written no summary.
 */
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { Side } from '../../../../workflows/contract/run.ts';
import { digestOf } from '../../../digest.ts';
import { walRows, type WalRows } from '../../../hbase/backup-verbs.ts';
import { isYarn } from '../../../hbase/map-reduce.ts';
import { type SummarizedWal, toSummaryWork } from '../../../hbase/wal-summaries.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { JobSpec } from '../../../jobs/jobs.ts';
import { removeJobs, toMapperJob } from '../../../step/mapper-jobs.ts';
import { reasonIn, runJob } from '../../../step/run-job.ts';
import { toReplicatedCells } from '../../target-writes/writes-question.ts';
import type { Counting } from '../counting.ts';
import type { OpenRound } from '../round.ts';
import { type RoundWal, sumBytes, toGroup } from '../wals/round-wals.ts';
import { divide } from './divide.ts';
import { WINDOW_MS } from './sum-rules.ts';
import { toReading, toSumsQuestion } from './wal-question.ts';

/** A gateway reads a smaller backlog in about the time that a job needs to start and finish. */
const BACKLOG_BYTES = 8 * 1024 ** 3;
/**
 * The size of a chain, the consecutive WALs that one mapper sums. Chains are long, since the first rows of each chain
 * cannot be summed and must be read.
 */
const CHAIN_BYTES = 2 * 1024 ** 3;
/**
 * A gateway's speed on WALs with small rows (docs/sizing.md), which sets the job's time limit. A job that waits in a
 * full queue is abandoned after the time that a gateway would have needed for the same WALs.
 */
const GATEWAY_BYTES_PER_MS = 20_000;
const MIN_LIMIT_MS = 300_000;
const JOB = 'sum-wals';

export interface Summaries {
  /** @returns undefined if no job has summed this WAL. */
  read(wal: RoundWal): Promise<WalRows | undefined>;
  remove(): Promise<void>;
}

export async function summarizeBacklog(counting: Counting): Promise<Summaries> {
  const { round, checkpoint, listed } = counting;
  const mayUseJobs = checkpoint.summing !== undefined && round.purpose.kind !== 'fence';
  const uncounted = mayUseJobs ? listed.wals.filter(({ key, closed }) => closed && !(key in checkpoint.wals)) : [];
  const backlogs = [...Map.groupBy(uncounted, ({ side }) => side)].filter(
    ([, wals]) => sumBytes(wals) >= BACKLOG_BYTES,
  );
  const folders = new Map(
    await inParallel(
      { items: backlogs, limit: 2 },
      async ([side, wals]) => [side, await summarize(counting, wals)] as const,
    ),
  );
  return {
    async read(wal) {
      const folder = folders.get(wal.side);
      const text = folder && (await round.sides[wal.side].cluster.files.read(`${folder}/${toFileName(wal)}`));
      return text ? walRows.parse(JSON.parse(text)) : undefined;
    },
    async remove() {
      for (const side of folders.keys()) await removeSummaries(round, side);
    },
  };
}

/** @returns the folder of the summaries, or undefined if no job was run. */
async function summarize(counting: Counting, wals: RoundWal[]): Promise<string | undefined> {
  const { round } = counting;
  const [first] = wals;
  const sums = first && toSumsQuestion(counting, first);
  if (!first || !sums || sums.tables.length === 0) return undefined;
  const { cluster, tables, sinceMs } = toReading(counting, first);
  if (!isYarn(await cluster.readFacts())) return undefined;
  // A killed round may have left its job behind, possibly with different parameters.
  await removeSummaries(round, first.side);
  const question = {
    tables,
    sinceMs,
    futureFromMs: WINDOW_MS,
    sums,
    counted: toReplicatedCells(round.plan, first.side),
  };
  const generation = digestOf({ question, by: round.world.ctx.operation, atMs: round.startedMs }).slice(0, 16);
  const folder = `${toFolder(round, first.side)}/${generation}`;
  const work = {
    ...toSummaryWork(question, { folder, chains: toChains(wals) }),
    mappers: round.plan.request.verify.mappers,
  };
  const timeLimitMs = Math.max(MIN_LIMIT_MS, Math.round(sumBytes(wals) / GATEWAY_BYTES_PER_MS));
  const job = toMapperJob(round.run.runId, work, { key: `${JOB}/${first.side}/${generation}`, name: JOB, timeLimitMs });
  await runOnce(round, { side: first.side, job, totalBytes: sumBytes(wals) });
  return folder;
}

async function runOnce(
  { run, world }: OpenRound,
  { side, job, totalBytes }: { side: Side; job: JobSpec; totalBytes: number },
): Promise<void> {
  const cluster = run[side];
  const unfinished = `${cluster}: the gateways read the WALs that a job has not summed`;
  try {
    const phase = `summing the WALs on ${cluster}`;
    const { exitCode, logTail } = await runJob({ world, cluster, job, phase, totalBytes, relaunches: 0 });
    if (exitCode !== 0) world.ctx.log(`${unfinished}: it ended with exit code ${exitCode}. ${reasonIn(logTail)}`);
  } catch (error) {
    if (!(error instanceof Failure && error.code === 'job.failed')) throw error;
    world.ctx.log(`${unfinished}: ${error.message}`);
  }
}

async function removeSummaries(round: OpenRound, side: Side): Promise<void> {
  const { run, sides, world } = round;
  await removeJobs(await world.deps.jobs(run[side]), run.runId, { prefix: `${JOB}/${side}` });
  await sides[side].cluster.files.remove(toFolder(round, side), { recursive: true });
}

function toChains(wals: readonly RoundWal[]): SummarizedWal[][] {
  const inOrder = wals.toSorted((a, b) => a.startedMs - b.startedMs);
  return [...Map.groupBy(inOrder, toGroup).values()]
    .map((group) => group.map((wal) => ({ ...wal, file: toFileName(wal), uri: wal.path ?? '' })))
    .flatMap((group) => divide(group, CHAIN_BYTES, ({ bytes }) => bytes));
}

function toFileName({ name }: RoundWal): string {
  return digestOf(name).slice(0, 32);
}

/** The name contains the side, since both clusters may share a gateway or a file system. */
function toFolder({ sides }: OpenRound, side: Side): string {
  return `${sides[side].record.folder}/wal-summaries-${side}`;
}
