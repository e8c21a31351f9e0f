import type { MirroredFolder } from '../../workflows/contract/copy.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { FileStore } from '../hbase/cluster.ts';
import { inParallel } from '../in-parallel.ts';
import type { StepWorld } from '../step/define-step.ts';
import { endOf, type FinishedJob, reasonIn, runJob } from '../step/run-job.ts';
import { compareFolders } from './compare-folders.ts';
import { type CopierWork, toCopierJob } from './copier-job.ts';

export interface Mirror extends CopierWork {
  /** Paths below it that can get different content of the same length: an earlier copy of them is never trusted. */
  rewritten?: RegExp;
}

/**
 * Makes a folder of the run's own equal to another one, by the copier of the clusters file. What an earlier copy has brought is
 * not copied again, and what the source does not have is removed. Of a source that `isChanging`, it only brings what it gets,
 * and answers how much is left.
 *
 * @throws Failure `job.failed` unless the copier reports success AND every file is listed with its length.
 */
export async function mirrorFolder(mirror: Mirror, world: StepWorld): Promise<MirroredFolder> {
  const { cluster, from, to, key, isChanging = false } = mirror;
  const [{ files }, jobs] = await Promise.all([world.deps.cluster(cluster), world.deps.jobs(cluster)]);
  const { job, checksum, explain } = await toCopierJob(mirror, world.deps);
  // A job that an attempt before has started is still writing there.
  if ((await jobs.poll(key)).phase === 'absent') await removeSurplus(files, mirror);
  const size = await files.measure(from);
  if (size.files === 0) return { checksum };
  const finished = await runJob({ world, cluster, job, phase: `copying ${from}`, totalBytes: size.bytes });
  const brought = isChanging ? await files.measure(to) : undefined;
  if (brought !== undefined && brought.files > 0)
    return { checksum, leftBytes: Math.max(0, size.bytes - brought.bytes) };
  const meaning = explain?.(finished.exitCode, finished.logTail);
  if (finished.exitCode !== 0 || meaning !== undefined)
    throw toFailure(mirror, finished, `ended with exit code ${finished.exitCode}${meaning ? ` (${meaning})` : ''}`);
  // A copier that was killed has left its temporary files.
  const missing = isChanging ? [] : await removeSurplus(files, { from, to });
  if (missing.length === 0) return { checksum };
  throw toFailure(
    mirror,
    finished,
    `reported success, but ${missing.length} files are missing or incomplete, such as ${missing[0]}`,
  );
}

/** Answers the files that are missing afterwards. */
async function removeSurplus(files: FileStore, folders: Pick<Mirror, 'from' | 'to' | 'rewritten'>): Promise<string[]> {
  const { surplus, missing } = await compareFolders(files, folders);
  await inParallel({ items: surplus, limit: 8 }, (path) => files.remove(`${folders.to}${path}`, { recursive: true }));
  return missing;
}

function toFailure({ cluster, from, to }: Mirror, { host, key, logTail }: FinishedJob, what: string): Failure {
  const message = `On ${cluster}, the copy of ${from} to ${to} ${what}; job ${key}. ${reasonIn(logTail)}`;
  return new Failure('job.failed', message.trim(), { cluster, host, logTail: endOf(logTail) });
}
