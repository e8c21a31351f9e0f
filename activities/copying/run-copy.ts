import { toShellWord } from '../../workflows/contract/shell-words.ts';
import type { ClusterName } from '../../workflows/contract/names.ts';
import type { CopyInput, CopyResult } from '../../workflows/contract/copy.ts';
import type { SnapshotFiles } from '../hbase/cluster.ts';
import type { StepWorld } from '../step/define-step.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { plural } from '../../workflows/contract/quantities.ts';
import type { JobSpec, JobState } from '../jobs/jobs.ts';
import { endOf, type FinishedJob, reasonIn, runJob } from '../step/run-job.ts';
import type { Copier } from '../copiers/copier.ts';

/** The condition for a finished copy, as plans show it. */
export const SNAPSHOT_COPIED = "the snapshot's manifest exists, and every file that it names";

export interface Copy {
  input: CopyInput;
  world: StepWorld;
  /** The cluster on whose gateway the copy runs. */
  cluster: ClusterName;
  job: JobSpec;
  /** How the job checks the copied files. @default 'length-only', as ExportSnapshot is run without checksums (H56) */
  checksum?: CopyResult['checksum'];
  phase: string;
  /** The HBase root or the folder into which the snapshot is copied. */
  toRoot: string;
  /** Meaning of an exit code, when the tool has one. */
  explain?: Copier['explain'];
  /** Is called before the job is started for the first time. */
  prepare?: () => Promise<void>;
}

/**
 * Returns at once if the copy is already complete. Otherwise starts or follows the job, and checks the copied files.
 */
export async function runCopy(copy: Copy): Promise<CopyResult> {
  const { input, world, cluster, job, checksum = 'length-only' } = copy;
  const startedMs = world.ctx.nowMs();
  const jobs = await world.deps.jobs(cluster);
  if (isWhole(await readCopiedFiles(copy)))
    return toResult(await jobs.poll(job.key), { checksum, durationMs: 0, changed: false });
  if (copy.prepare && (await jobs.poll(job.key)).phase === 'absent') await copy.prepare();
  const { table, totalBytes } = input;
  const { phase } = copy;
  const requireReachable = (): Promise<unknown> => readCopiedFiles(copy);
  const finished = await runJob({ world, cluster, job, phase, table, totalBytes, requireReachable });
  const counted = findBadCounters(finished);
  const found = await readCopiedFiles(copy);
  if (counted === undefined && isWhole(found)) {
    return toResult(finished, { checksum, durationMs: world.ctx.nowMs() - startedMs, changed: true });
  }
  throw toFailure(copy, finished, counted ?? describeLost(copy, found) ?? `ended with exit code ${finished.exitCode}`);
}

/** The files are checked because the tool can exit with 0 although some are missing. */
async function readCopiedFiles({ input, world, cluster, toRoot }: Copy): Promise<SnapshotFiles | undefined> {
  return (await world.deps.cluster(cluster)).readSnapshotFiles(input.snapshot, toRoot);
}

const isWhole = (found: SnapshotFiles | undefined): boolean => found?.missing === 0 && found.lost === 0;

/**
 * Explains a copy whose files have lost their HDFS blocks. Such files still have the right length, so no export copies
 * them again. The blocks may return when their DataNodes do.
 */
function describeLost({ toRoot }: Copy, found: SnapshotFiles | undefined): string | undefined {
  if (found === undefined || found.lost === 0) return undefined;
  return (
    `found ${plural(found.lost, 'file')} in ${toRoot} whose blocks no DataNode has. Start the DataNodes that are missing there. If they are lost, ` +
    `\`hdfs fsck ${toShellWord(`${toRoot}/archive`)} -list-corruptfileblocks\` names the files. ` +
    'Move those of this table out of the root, and the next copy brings them again'
  );
}

/** A missing or failed file must fail the copy, even if the manifest was written. */
function findBadCounters(finished: FinishedJob): string | undefined {
  const bad = [...COUNTERS.missing, ...COUNTERS.failed].filter((name) => readCounter(finished, [name]) > 0);
  if (bad.length === 0) return undefined;
  const counts = bad.map((name) => `${name}=${readCounter(finished, [name])}`).join(', ');
  return `counted ${counts}`;
}

function toFailure({ input, cluster, job, explain, phase }: Copy, finished: FinishedJob, what: string): Failure {
  const meaning = explain?.(finished.exitCode, finished.logTail);
  const reason = reasonIn(finished.logTail);
  const message = `${phase} of ${input.table} on ${cluster} ${what}${meaning === undefined ? '' : ` (${meaning})`}; job ${job.key}.${reason === '' ? '' : ` ${reason}`}`;
  return new Failure('job.failed', message, {
    cluster,
    host: finished.host,
    table: input.table,
    logTail: endOf(finished.logTail),
  });
}

function toResult(state: JobState, rest: Pick<CopyResult, 'checksum' | 'durationMs' | 'changed'>): CopyResult {
  const copiedBytes = readCounter(state, COUNTERS.copiedBytes);
  return { ...rest, copiedBytes, skippedFiles: readCounter(state, COUNTERS.skippedFiles) };
}

/** Counter names: first those of ExportSnapshot and JindoDistCp, then DistCp's keys and display names. */
const COUNTERS = {
  copiedBytes: ['BYTES_COPIED', 'BYTESCOPIED', 'Bytes Copied'],
  skippedFiles: ['FILES_SKIPPED', 'SKIP', 'Files Skipped'],
  missing: ['MISSING_FILES'],
  failed: ['COPY_FAILED', 'FAIL', 'Files Failed'],
};

function readCounter({ counters }: JobState, names: readonly string[]): number {
  const name = names.find((one) => counters[one] !== undefined);
  return name === undefined ? 0 : (counters[name] ?? 0);
}
