import { toAsciiJson } from '../hbase/agent-protocol.ts';
import { JRUBY } from '../hbase/jruby.ts';
import type { ClusterConfig } from '../inventory/inventory.ts';
import { addJobTag } from './job-tag.ts';
import type { AgentJob, JobSpec } from './jobs.ts';

/** What the launcher needs to start a job. */
export interface JobCommand {
  /** The program, or the shared runner that takes the job. */
  argv: string[];
  /** Becomes the file `input` in the job's folder, which is also the program's working folder. */
  input: string;
  shared: boolean;
}

/** The file names, below `<workDir>/bin`, of the scripts that jobs run. */
export interface JobScripts {
  runner: string;
  /** The script of an agent job, or of a tool that runs in its own JVM and reports its counters. */
  agent: string;
  runnerIdleSeconds: number;
}

type ToolJob = Extract<JobSpec, { kind: 'tool' }>;

// The path of `<workDir>/bin` from a job's folder, and from a shared runner's. The paths are relative, since `workDir`
// itself may be known only relative to a user's home.
const FROM_JOB = '../../../../../bin';
const FROM_RUNNER = '../../bin';

/**
 * Builds argv from typed parts: first the queue and options from the clusters file, then the job's own settings, which
 * take precedence.
 */
export function toJobCommand(
  job: JobSpec,
  { cluster: given, scripts }: { cluster: ClusterConfig; scripts: JobScripts },
): JobCommand {
  const { programs, mapReduce } = given;
  const cluster = { ...given, mapReduce: { ...mapReduce, options: addJobTag(mapReduce.options, job.key) } };
  if (job.kind === 'program') {
    const program = typeof job.program === 'string' ? programs[job.program] : job.program.path;
    const { tunedArgs = job.args } = job;
    const [command, ...rest] = tunedArgs;
    const args =
      command === 'distcp' ? [command, ...addJobTag([...toOptions(BUCKET_STREAM), ...rest], job.key)] : tunedArgs;
    return { argv: [program, ...args], input: '', shared: false };
  }
  if (isAgentJob(job)) {
    const argv = [programs.hbase, ...JRUBY, `${FROM_JOB}/${scripts.agent}`, 'input'];
    return { argv, input: toAsciiJson(toAgentInput(job, cluster)), shared: false };
  }
  if (job.runIn === 'shared') return toSharedCommand(job, { cluster, scripts });
  if (isCountedTool(job)) {
    const input = toToolInput(job, toToolSettings(job.settings, cluster));
    return { argv: [programs.hbase, ...JRUBY, `${FROM_JOB}/${scripts.agent}`], input, shared: false };
  }
  const settings = toOptions({ ...toCopyDefaults(job), ...toToolSettings(job.settings, cluster) });
  return { argv: [programs.hbase, job.className, ...settings, ...job.args], input: '', shared: false };
}

/**
 * Whether a step's result depends on the tool's counters. `tools.rb` has the same list, and reads the counters from the
 * tools' jobs.
 */
export function isCountedTool({ className }: ToolJob): boolean {
  return /^org\.apache\.hadoop\.hbase\.mapreduce\.(?:CopyTable|Export|Import)$/.test(className);
}

export function isAgentJob(job: JobSpec): job is AgentJob {
  return job.kind === 'fence-guard' || job.kind === 'disk-guard' || job.kind === 'mapper';
}

function toAgentInput(job: AgentJob, cluster: ClusterConfig): object {
  if (job.kind !== 'mapper') return job.settings;
  return { ...job.work, settings: { ...BUCKET_UPLOAD, ...Object.fromEntries(toSettings(job.settings, cluster)) } };
}

/**
 * Selects the classic S3 input stream, since the default of Hadoop 3.4.3 reads ahead until the heap is full (HB161).
 * `core.rb` has the same setting for the agent and our mappers. Options in the clusters file override this setting.
 *
 * The setting is kept out of the job's spec. A retry must have the same spec as the job's claim, and an older release
 * may have written that claim without the setting.
 */
const BUCKET_STREAM = { 'fs.s3a.input.stream.type': 'classic' };

/**
 * Uploads to S3 while a file is being written. Otherwise Hadoop 2 keeps the whole output of a mapper on its local disk,
 * until the file is closed.
 */
const BUCKET_UPLOAD = { 'fs.s3a.fast.upload': 'true' };

function toToolSettings(own: Record<string, string>, cluster: ClusterConfig): Record<string, string> {
  return { ...BUCKET_STREAM, ...BUCKET_UPLOAD, ...Object.fromEntries(toSettings(own, cluster)) };
}

function toOptions(settings: Record<string, string>): string[] {
  return Object.entries(settings).map(([name, value]) => `-D${name}=${value}`);
}

const EXPORT_BUFFER = 'snapshot.export.buffer.size';

/**
 * A copy buffer of 1 MiB for ExportSnapshot. Its default, one HDFS block for each mapper, fills the heap (HB49) and is
 * slower (HB157).
 */
const SMALL_BUFFER = { [EXPORT_BUFFER]: String(1 << 20) };

/**
 * Defaults for an export that runs in its own JVM, which happens only with local MapReduce. Without them, local
 * MapReduce would run one mapper at a time. A copy to or from a bucket sets its own buffer and keeps one mapper, since
 * bucket clients need the heap (HB107).
 *
 * These settings are kept out of the job's spec. A retry must have the same spec as the job's claim, and an older
 * release may have written that claim without them.
 */
function toCopyDefaults({ className, settings }: ToolJob): Record<string, string> {
  if (!className.endsWith('.ExportSnapshot') || EXPORT_BUFFER in settings) return {};
  return { ...SMALL_BUFFER, 'mapreduce.local.map.tasks.maximum': '4' };
}

function toSharedCommand(
  job: ToolJob,
  { cluster, scripts }: { cluster: ClusterConfig; scripts: JobScripts },
): JobCommand {
  const input = toToolInput(job, toToolSettings({ ...SMALL_BUFFER, ...job.settings }, cluster));
  return {
    argv: [cluster.programs.hbase, ...JRUBY, `${FROM_RUNNER}/${scripts.runner}`, String(scripts.runnerIdleSeconds)],
    input,
    shared: true,
  };
}

function toToolInput(job: ToolJob, settings: Record<string, string>): string {
  const lines = [
    ['limit', String(toSeconds(job.timeLimitMs))],
    ['class', job.className],
    ...Object.entries(settings).map((setting) => ['setting', ...setting]),
    ...job.args.map((argument) => ['arg', argument]),
  ];
  return lines.map((words) => words.map(encodeURIComponent).join(' ')).join('\n');
}

/** Queue and options of the clusters file, then the job's own settings. */
export function toSettings(
  own: Record<string, string>,
  { mapReduce }: Pick<ClusterConfig, 'mapReduce'>,
): [string, string][] {
  const options = mapReduce.options.map((option): [string, string] => {
    const equals = option.indexOf('=');
    return [option.slice(2, equals), option.slice(equals + 1)];
  });
  const queue: [string, string][] = mapReduce.queue === undefined ? [] : [['mapreduce.job.queuename', mapReduce.queue]];
  return Object.entries({ ...Object.fromEntries([...queue, ...options]), ...own });
}

export function toSeconds(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1000));
}
