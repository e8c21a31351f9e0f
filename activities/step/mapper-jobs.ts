/** The settings that all jobs with our own mappers share. */
import { Failure } from '../../workflows/contract/failure.ts';
import type { ClusterName, RunId, TableName } from '../../workflows/contract/names.ts';
import type { Jobs, JobSpec, MapperWork } from '../jobs/jobs.ts';
import { endOf, type FinishedJob, reasonIn } from './run-job.ts';

interface MapperJob {
  /**
   * The part of the job's key after the run ID. WARNING: a worker of a later release finds a running job by this key.
   */
  key: string;
  /** The end of the name that YARN shows. */
  name: string;
  timeLimitMs: number;
  /** Mappers have no login of their own, so the job gets a token for the file system of each of these URIs. */
  uris?: (string | undefined)[];
  /** How many mappers run at the same time if MapReduce runs on the gateway, without YARN. */
  localMappers?: number | undefined;
  settings?: Record<string, string>;
}

export function toMapperJob(
  runId: RunId,
  work: MapperWork,
  { key, name, timeLimitMs, uris, localMappers, settings: own }: MapperJob,
): JobSpec {
  const tokens = uris && { 'mapreduce.job.hdfs-servers': uris.join(',') };
  const local = localMappers !== undefined && { 'mapreduce.local.map.tasks.maximum': String(localMappers) };
  const settings = { 'mapreduce.job.name': `temporal-hbase-${runId}-${name}`, ...tokens, ...local, ...own };
  return { key: `${runId}/${key}`, timeLimitMs, kind: 'mapper', work, settings };
}

/** @param job begins the message, e.g. `The job that reads shop:orders`. */
export function toExitFailure(
  job: string,
  { exitCode, logTail, host }: FinishedJob,
  place: { cluster: ClusterName; table?: TableName },
): Failure {
  const message = `${job} ended with exit code ${exitCode}. ${reasonIn(logTail)}`;
  return new Failure('job.failed', message.trimEnd(), { ...place, host, logTail: endOf(logTail) });
}

/**
 * Stops and removes the run's jobs whose keys have the form `<run ID>/<prefix>/…`. A job is spared if its key contains
 * `/<except>`.
 */
export async function removeJobs(
  jobs: Jobs,
  runId: RunId,
  { prefix, except }: { prefix: string; except?: string },
): Promise<void> {
  for (const key of await jobs.list(runId)) {
    if (!key.startsWith(`${runId}/${prefix}/`) || (except !== undefined && key.includes(`/${except}`))) continue;
    await jobs.stop(key);
    await jobs.remove(key);
  }
}
