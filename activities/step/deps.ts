import type { ScheduledInput, ScheduledPart, SchedulePart } from '../../workflows/contract/backup/schedule-parts.ts';
import type { ScheduledSet } from '../../workflows/contract/scheduled-sets.ts';
import type { ClusterName, RunId } from '../../workflows/contract/names.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { Inventory } from '../inventory/inventory.ts';
import type { Jobs } from '../jobs/jobs.ts';
import type { Survival, Unusable } from '../jobs/survival.ts';
import type { Metrics } from '../metrics.ts';
import type { RunRecords } from '../run-record/run-record.ts';
import type { WaitAttributeFact } from '../../workflows/contract/run-labels.ts';
import type { ScheduledWork } from '../../workflows/contract/scheduled-work.ts';

/** The dependencies of steps. The worker supplies the real ones, and tests supply simulated clusters. */
export interface StepDeps {
  readonly inventory: Inventory;
  /** The digest that identifies the cluster with this name; see `digestCluster`. */
  identify(name: ClusterName): Promise<string>;
  /** A connected cluster; the same object for every caller of one worker. */
  cluster(name: ClusterName): Promise<HBaseCluster>;
  jobs(name: ClusterName): Promise<Jobs>;
  runs(name: ClusterName): Promise<RunRecords>;
  /** Runs a command that the clusters file names, on the gateway it names. */
  runCommand(name: string, call: CommandCall): Promise<CommandResult>;
  /**
   * Writes a 0600 file below the gateway's work folder, and returns its path. A compare uses it to save examples of the
   * rows that differ.
   */
  writePrivateFile(cluster: ClusterName, name: string, content: string): Promise<string>;
  /** What Temporal knows of the schedules of a set of backups; absent outside of a worker. */
  readSchedules?(set: string): Promise<ScheduledPart[]>;
  /** Absent outside of a worker. */
  readScheduledInput?(of: { part: SchedulePart; set: string }): Promise<ScheduledInput | undefined>;
  /** The sets that Temporal has a schedule of backups for; absent outside of a worker. */
  listScheduledSets?(): Promise<ScheduledSet[]>;
  /** Every schedule that starts one of our workflows; absent outside of a worker. */
  listScheduledWork?(): Promise<ScheduledWork[]>;
  /**
   * Whether the Temporal namespace has the search attribute that shows what a run waits for. Absent outside of a
   * worker.
   */
  readWaitAttribute?(): Promise<WaitAttributeFact>;
  /** Tests on every gateway host whether jobs survive the end of the ssh session; absent if there are no hosts. */
  readSurvival?(cluster: ClusterName): Promise<(Survival | Unusable)[]>;
  /** Absent if metrics are not collected. */
  readonly metrics?: Metrics;
  /**
   * For each run, the time until which its background steps leave the clusters alone, because clients' writes are
   * paused. See `write-pauses.ts`.
   */
  readonly quietUntilMs: Map<RunId, number>;
  /** A new ID of lower-case letters and digits, from which a run's names are generated once. */
  mintId(): string;
  nowMs(): number;
  /**
   * How long the expiry of backups waits after moving files to the trash, before it checks them again. Tests shorten
   * it. Default 10 minutes.
   */
  readonly expiryGraceMs?: number;
  /** How long a workflow's steps may still act after Temporal reported its end. Default 30 s. */
  readonly silentAfterMs?: number;
}

export interface CommandCall {
  /** Runs the command's `check` from the clusters file instead of its `argv`. */
  check?: boolean;
  /** Appended to argv: `fence`, `unfence`, `switch`. */
  action?: 'fence' | 'unfence' | 'switch';
  /** Sent as JSON to the command's standard input. */
  input: { runId: string; epoch?: number } & Record<string, unknown>;
  signal?: AbortSignal;
}

export interface CommandResult {
  exitCode: number;
  /** At most 1 KB, redacted. */
  outputTail: string;
}
