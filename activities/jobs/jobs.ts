import type { ClusterName } from '../../workflows/contract/names.ts';

/**
 * Jobs that run detached on a gateway of one cluster, and outlive the worker. A job is identified by its key (run ID,
 * step, subject and generation), never by a hash of its input. Each job has a claim: a file on the cluster's HDFS that
 * records its input and the host that may start it (H28, H29).
 */
export interface Jobs {
  readonly cluster: ClusterName;
  /**
   * Checks that jobs on the gateway in use outlive the SSH session that starts them.
   *
   * @throws Failure `gateway.ends-jobs` if the gateway kills a user's processes at logout.
   */
  probeLasting(): Promise<void>;
  /**
   * Launches the job, or attaches to it if its claim already exists. An existing claim must have the same input. Each
   * key starts at most once (I7).
   */
  ensure(job: JobSpec): Promise<JobState>;
  /** The state now; `logFrom` is a byte offset into the log. */
  poll(key: JobKey, logFrom?: number): Promise<JobState>;
  /**
   * Arms or dismisses a fence guard (a job that lifts a fence when no worker does). Only the first call takes effect.
   * Returns the resulting state, with the whole log.
   */
  tell(key: JobKey, order: FenceGuardOrder | FenceGuardDismissal): Promise<JobState>;
  /** Sends TERM and then KILL to the job's process group, and waits until it is gone. Idempotent. */
  stop(key: JobKey): Promise<void>;
  /** Removes folder and claim of a job that has ended. Idempotent. */
  remove(key: JobKey): Promise<void>;
  /** Keys of claims that a run left, for `leaks` and `clean`. */
  list(runId: string): Promise<JobKey[]>;
}

/** `<runId>/<step>/<subject>/<generation>`; letters, digits, `_`, `-`, `.` in each part. */
export type JobKey = string;

/** The tools a job may run: argv is built here from typed parts, never from a workflow's input. */
export type JobSpec = {
  key: JobKey;
  /** The wall-clock limit. The host ends the job after this time, even without a worker. */
  timeLimitMs: number;
  /**
   * The key of another job. This job runs on a different gateway than that one, so that the loss of one host cannot end
   * both.
   */
  apartFrom?: JobKey;
} & (
  | {
      /** A `ToolRunner` class, run in the gateway's shared runner JVM or as a process of its own. */
      kind: 'tool';
      className: string;
      args: string[];
      /** `-D` settings. */
      settings: Record<string, string>;
      /** `shared`: many small jobs in one JVM. `own`: one process, for jobs of hours. */
      runIn: 'shared' | 'own';
    }
  | ProgramJob
  /**
   * The fence guard, which lifts a fence when no worker does. It runs the Ruby code in `activities/hbase/agent`, from
   * an entry file of its own.
   */
  | { kind: 'fence-guard'; settings: FenceGuardSettings }
  | { kind: 'disk-guard'; settings: DiskGuardSettings }
  /**
   * A MapReduce job with one of our own mappers: see the agent's `mapper_job.rb`. Exit code 1 means that some tasks
   * were not done.
   */
  | { kind: 'mapper'; work: MapperWork; settings: Record<string, string> }
);

export interface ProgramJob {
  kind: 'program';
  /** One of `programs` in the clusters file, or another program of the gateway. */
  program: 'hadoop' | 'hbase' | { path: string };
  args: string[];
  /**
   * Used instead of `args` when the job is launched. It differs from `args` only by options that tune the work. It is
   * left out when a retry compares the job with its claim, which an older release may have written.
   */
  tunedArgs?: string[];
}

/** The jobs that run the agent's Ruby code, each with its own entry file. */
export type AgentJob = Extract<JobSpec, { kind: 'fence-guard' | 'disk-guard' | 'mapper' }>;

export interface MapperWork {
  /** A class in `activities/hbase/agent/mappers`. */
  mapper:
    | 'RangeDigests'
    | 'FileDigests'
    | 'WalCopies'
    | 'proof.WalSummaries'
    | 'replay.WalChain'
    | 'StoreFileCopies'
    | 'copier.CopierLane'
    | 'files.StoreRangeDigests';
  /** The mapper's own settings, by names without a prefix. */
  own: Record<string, string>;
  /**
   * A folder on the cluster's default file system. Each finished task leaves a file with the task's name there. A task
   * whose file exists is not repeated.
   */
  folder: string;
  tasks: MapperTask[];
  /**
   * The maximum number of concurrent mappers, unless the clusters file says otherwise. Default: as many as the cluster
   * has room for.
   */
  mappers?: number;
  /** How many tasks a mapper does, one after another. Default: 1. */
  tasksPerMapper?: number;
  /** A class that gets the mappers' output, in this many tasks. A new launch then repeats all tasks. */
  reducer?: { className: 'replay.RowsInOrder'; count: number };
}

export interface MapperTask {
  /** Names the task and its result file. Any name except `tasks` is allowed. */
  name: string;
  /** The arguments that the mapper gets for this task. */
  words: string[];
  /** A locality hint: the task's data is on the server of this row (hex). */
  near?: { table: string; row: string };
}

/**
 * The settings of a fence guard that is started in advance ("warm"). It loads and connects to HBase, but does nothing
 * until it gets its order.
 */
export interface FenceGuardSettings {
  runId: string;
  warm: {
    /** The guard exits if nobody has polled it for this long. */
    idleMs: number;
    /** The guard's maximum lifetime. */
    mostMs: number;
  };
  /** The tables that the guard reads in advance, to warm up. */
  tables: { table: string }[];
}

/**
 * The settings of a disk guard. It removes a run's peers if the source's disk stays above a limit and no worker acts.
 */
export interface DiskGuardSettings {
  runId: string;
  /** The folder of the run record. The guard exits once the plan in it is gone. */
  runFolder: string;
  /** The file that the guard writes after it has acted. */
  resultPath: string;
  limitPercent: number;
  /** The guard does not act if the retained WALs take less of the disk than this. */
  worthPercent: number;
  everyMs: number;
  /** How long the disk must stay beyond the limit before the guard acts. */
  patienceMs: number;
}

/**
 * The message that arms a fence guard. An armed guard lifts the fence at the deadline, unless the cutover has committed
 * by then.
 */
export interface FenceGuardOrder {
  epoch: number;
  /** File whose creation decides this cutover attempt. */
  markPath: string;
  /**
   * How long the guard waits, on its monotonic clock, once it is ready. After that it tries to create the file at
   * `markPath` with the decision `unfence`.
   */
  deadlineMs: number;
  /** The state to which the guard restores each table if the mark's decision is `unfence`. */
  tables: { table: string; fence: 'readonly' | 'disable'; readOnlyBefore: boolean }[];
  /** The HDFS file that the guard writes last, after it has lifted the fence. */
  resultPath: string;
  /** The argv, from the clusters file, of the command that lifts a fence in the application. */
  unfenceCommand?: string[];
}

/**
 * Sent to a fence guard instead of an order. The guard can then never be armed, and exits as soon as it has finished
 * starting.
 */
export interface FenceGuardDismissal {
  /** ISO time of the dismissal. */
  ended: string;
}

export interface JobState {
  key: JobKey;
  /**
   * `lost` means that the process is gone without an exit code: its host has another boot ID, its PID belongs to a
   * process with another start time, or it is a zombie. `unknown` means that the job's host does not answer: wait, and
   * never start the job again.
   */
  phase: 'absent' | 'starting' | 'running' | 'exited' | 'lost' | 'unknown';
  host?: string;
  exitCode?: number;
  startedAt?: string;
  finishedAt?: string;
  /** The log since `logFrom`, at most 64 KB. `logOffset` is where the next read continues. */
  log: string;
  logOffset: number;
  /** 0–100 from `map NN% reduce NN%`. */
  percent?: number;
  /** Hadoop's counters by `NAME`. Those of ExportSnapshot and the copiers come from the log, and may be missing. */
  counters: Record<string, number>;
  applicationId?: string;
}
