import type { RunRef } from '../../../workflows/contract/run.ts';
import { toCopyLimitMs } from '../../copying/export-job.ts';
import { formatFileLines, toRouteSettings } from '../../hbase/copier-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import type { MapperTask } from '../../jobs/jobs.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { withProgress } from '../../step/context.ts';
import { toMapperJob } from '../../step/mapper-jobs.ts';
import { type FinishedJob, runJob } from '../../step/run-job.ts';
import { atMostEach } from '../../step/wait-until.ts';
import { READERS } from '../catalogue/catalogue-store.ts';
import type { CopyRound } from './copier-work.ts';
import { toPartName } from './copy-ledger.ts';
import { dealParts, sumBytes, toParts, weigh } from './divide-files.ts';

/** A mapper that copies less than this is not worth its start. */
const MIN_MAPPER_WEIGHT = 512 * 1024 ** 2;
const PROGRESS_MS = 3_000;

export interface RecordedRound extends CopyRound {
  run: RunRef;
  record: RunRecord;
  /** Names the round's folder in the run record, and the job's plan there. */
  name: string;
}

/** WARNING: stored in run records. */
interface JobPlan {
  tasks: MapperTask[];
  bytes: number;
}

/**
 * Copies by one job, whose plan is stored, so that each attempt attaches to the same one (I7). The lists of files are in
 * the job's folder, which keeps its description small however many files there are.
 */
export async function copyByMappers(round: RecordedRound): Promise<FinishedJob> {
  const { work, world, run, record, name, ledger, report } = round;
  const { cluster, route, phase } = work;
  const { tasks, bytes } = await record.keepFirst(name, () => writeParts(round));
  const folder = record.digestsPath(name);
  const job = toMapperJob(
    run.runId,
    { mapper: 'copier.CopierLane', folder, own: toRouteSettings(route), tasks },
    {
      key: `${work.name}/${round.number}`,
      name: work.name.replace('/', '-'),
      timeLimitMs: toCopyLimitMs(bytes),
      uris: [route.from, route.to ?? route.from, folder],
      localMappers: tasks.length,
    },
  );
  const refresh = atMostEach({ ctx: world.ctx, everyMs: PROGRESS_MS }, () => ledger.refresh().then(report));
  // The job's own percentage counts only mappers that have ended.
  const ctx = withProgress(world.ctx, () => undefined);
  const requireReachable = (): Promise<unknown> =>
    cluster.files.list(route.live === 'from' ? (route.to ?? route.from) : route.from);
  const finished = await runJob({
    world: { ...world, ctx },
    cluster: cluster.name,
    job,
    phase,
    meanwhile: refresh,
    requireReachable,
  });
  await ledger.refresh();
  return finished;
}

async function writeParts({ work, left, record, name }: RecordedRound): Promise<JobPlan> {
  // With a bandwidth limit, each mapper is slow enough to be worth its start.
  const useful = work.route.bandwidthMb > 0 ? Infinity : Math.ceil(weigh(left) / MIN_MAPPER_WEIGHT);
  const lanes = Math.min(work.mappers, useful);
  const parts = toParts(left, lanes);
  await inParallel({ items: parts, limit: READERS }, (part) =>
    work.cluster.files.create(`${record.digestsPath(name)}/${toPartName(part)}`, formatFileLines(part), {
      within: record.planPath,
    }),
  );
  const tasks = dealParts(parts, lanes).map((own, at) => ({ name: `lane-${at + 1}`, words: own.map(toPartName) }));
  return { tasks, bytes: sumBytes(left) };
}
