/** The bodies of signals and updates. Each is one JSON object, because the Web UI sends at most one payload. */

/**
 * An approval of one cutover. If anything that the approver has seen changes, the digest changes too, and a new
 * approval is needed.
 */
export interface Approval {
  /** The approver's name. It is not authenticated, so restrict access to the Temporal namespace. */
  by: string;
  /** The `evidenceDigest` that `status` showed. */
  digest: string;
  /**
   * ISO time. If the cutover has not begun by then, it needs a new approval.
   *
   * @default no limit
   */
  notAfter?: string;
  /**
   * Makes a real attempt with a write pause, but lifts the fence instead of committing the cutover.
   *
   * @default false
   */
  rehearse?: boolean;
}

/** Blocks the cutover until `resume` is sent with the code `rejected`. */
export interface Rejection {
  by: string;
  reason?: string;
}

export interface RetryTable {
  table: string;
  /** Repair the rows that differ instead of copying the table again. */
  repair?: boolean;
}

/**
 * Leaves tables out of the cutover. They stay on the source, and keep accepting writes there. The report names who
 * decided it.
 */
export interface CutOverWithout {
  by: string;
  tables: string[];
}

/** Cancels a migration. The body may be empty. */
export interface CancelMigration {
  by?: string;
  /**
   * Also drop the target tables that the run created. Otherwise they are kept, and labelled as stale. @default false
   */
  dropTargetTables?: boolean;
  /**
   * Ends a run whose undo is stuck at a step that keeps failing (the blocker `held`). `clean` can later remove what the
   * run has left behind. The message is refused if the undo is not stuck.
   *
   * @default false
   */
  giveUp?: boolean;
}

/**
 * Without `code`, this lifts every blocker that waits for `resume`, except `rejected`, `quiet-hours`, `no-twin`,
 * `plan-outdated` and `target-writes`. Those are lifted only if `code` names them.
 */
export interface Resume {
  by?: string;
  /** The code of the blocker to lift. */
  code?: string;
}

/** The allowed range of `diskLimitPercent`, in a request and in `changeCopyLimits`. */
export const DISK_LIMIT_RANGE = { least: 50, most: 99 };

/** New limits for a running migration. An omitted field keeps its value. */
export interface ChangeCopyLimits {
  by?: string;
  /** The number of mappers of each copy job. */
  mappers?: number;
  /** MB/s of each mapper, 0 for no limit. */
  bandwidthMb?: number;
  /** The number of tables that are copied at the same time. Running copies beyond the new number are not stopped. */
  parallelTables?: number;
  /** MB/s of all copies together, 0 for no limit. */
  totalBandwidthMb?: number;
  /** MB/s that each region server of the source ships by replication, 0 for no limit. A cutover lifts this limit. */
  peerBandwidthMb?: number;
  /** The number of mappers that read each cluster at the same time for compares. It applies from the next table on. */
  compareMappers?: number;
  /**
   * The number of changed rows that a compare reads per second on each cluster. It applies from the next compare on.
   */
  compareRowsPerSecond?: number;
  /** The source's disk usage at which the run aborts and undoes its work. It must be above the current usage. */
  diskLimitPercent?: number;
}

/** The body of a message that needs no data, such as `pause` and `clientsSwitched`. It may be empty. */
export interface Remark {
  by?: string;
}

/** WARNING: these names are in recorded histories and in users' scripts; never rename one. */
export const MESSAGES = {
  approveCutover: 'approveCutover',
  rejectCutover: 'rejectCutover',
  pause: 'pause',
  resume: 'resume',
  retryTable: 'retryTable',
  cutOverWithout: 'cutOverWithout',
  cancelMigration: 'cancelMigration',
  clientsSwitched: 'clientsSwitched',
  changeCopyLimits: 'changeCopyLimits',
} as const;

/** The messages that an operator can send. Each exists as a signal and as an update of the same name. */
export type MessageName = keyof typeof MESSAGES;

export interface MessageBodies {
  approveCutover: Approval;
  rejectCutover: Rejection;
  pause: Remark;
  resume: Resume;
  retryTable: RetryTable;
  cutOverWithout: CutOverWithout;
  cancelMigration: CancelMigration;
  clientsSwitched: Remark;
  changeCopyLimits: ChangeCopyLimits;
}
