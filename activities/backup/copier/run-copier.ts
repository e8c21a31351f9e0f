/** The one copier of backups, restores, drills, second copies and checks. It takes all files of a run as one list. */
import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import { hasFileOptions } from '../../copying/file-options.ts';
import type { FileOutcome } from '../../hbase/copier-verbs.ts';
import { isYarn } from '../../hbase/map-reduce.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { reasonIn } from '../../step/run-job.ts';
import type { CopierWork, CopyRound } from './copier-work.ts';
import { copyByGateways } from './copy-by-gateways.ts';
import { copyByMappers, type RecordedRound } from './copy-by-mappers.ts';
import { CopyLedger } from './copy-ledger.ts';
import { sumBytes, weigh } from './divide-files.ts';
import type { FileOutcomes } from './outcomes.ts';

/** At 200 MB/s, one gateway copies this much in the half minute that a job needs to start. */
const JOB_BYTES = 6 * 1024 ** 3;
/** It copies this much while the agent of another gateway starts. */
const OTHER_GATEWAY_BYTES = 1024 ** 3;
/** A file that has failed is tried in this many rounds. */
const ROUNDS = 3;
const PAUSE_MS = 2_000;

/** Whether so much may be worth a job, which needs a run record. */
export function hasManyBytes(bytes: number): boolean {
  return bytes > JOB_BYTES;
}

/** Returns an outcome for every file. A new attempt of the step continues where the last one was. */
export async function runCopier(work: CopierWork, world: StepWorld): Promise<FileOutcomes> {
  const files = [...new Map(work.files.map((file) => [file.path, file])).values()];
  const total = sumBytes(files);
  const outcomes = new Map<string, FileOutcome>();
  for (let number = 1; number <= ROUNDS; number += 1) {
    const due = files.filter(({ path }) => (outcomes.get(path)?.state ?? 'failed') === 'failed');
    if (number > 1 && due.length === 0) break;
    if (number > 1) await world.ctx.sleep(PAUSE_MS * (number - 1));
    const report = (left: readonly BackedUpFile[]): void =>
      world.ctx.progress({ phase: work.phase, done: total - sumBytes(left), total, unit: 'bytes' });
    const { found, jobFailure } = await runRound({ work, world, number, due, report });
    for (const [path, outcome] of found) outcomes.set(path, outcome);
    if (jobFailure === undefined) continue;
    // The job has already been started several times.
    for (const { path } of due) if (!found.has(path)) outcomes.set(path, { path, state: 'failed', detail: jobFailure });
    break;
  }
  return outcomes;
}

interface DueRound extends Pick<CopyRound, 'work' | 'world' | 'number'> {
  due: readonly BackedUpFile[];
  report(left: readonly BackedUpFile[]): void;
}

async function runRound({ due, ...given }: DueRound): Promise<{ found: FileOutcomes; jobFailure?: string }> {
  const { work, world, number } = given;
  const { cluster, run } = work;
  const name = `copier ${work.name} ${number}`;
  const record = run && (await world.deps.runs(cluster.name)).of(run.runId);
  const ledger = new CopyLedger(
    record && { files: cluster.files, folder: record.digestsPath(name), within: record.planPath },
  );
  const listLeft = (): BackedUpFile[] => due.filter(({ path }) => !ledger.outcomes.has(path));
  await ledger.refresh();
  const round = { ...given, ledger, left: listLeft(), report: () => given.report(listLeft()) };
  round.report();
  const recorded = run && record && { ...round, run, record, name };
  if (recorded && (await needsJob(recorded))) {
    const { exitCode, logTail, key } = await copyByMappers(recorded);
    if (exitCode !== 0)
      return {
        found: ledger.outcomes,
        jobFailure: `job ${key} ended with exit code ${exitCode}. ${reasonIn(logTail)}`.trim(),
      };
  }
  // A new attempt may want files that the job of an earlier one was not given.
  const left = listLeft();
  const others = weigh(left) > OTHER_GATEWAY_BYTES ? await cluster.listOtherCopiers() : [];
  await copyByGateways({ ...round, left }, others);
  return { found: ledger.outcomes };
}

async function needsJob({ work: { cluster, route }, world, left, record, name }: RecordedRound): Promise<boolean> {
  if ((await record.readKept(name)) !== undefined) return true;
  if (left.length === 0) return false;
  if (route.to !== undefined && hasFileOptions(world.deps.inventory, cluster.name)) return true;
  return hasManyBytes(weigh(left)) && isYarn(await cluster.readFacts());
}
