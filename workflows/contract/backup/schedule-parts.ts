/**
 * The schedules that a set can have. WARNING: schedules on users' servers contain these prefixes and workflow types;
 * never rename one.
 */
export const SCHEDULE_PARTS = {
  backup: { prefix: 'hbase-backup', workflowType: 'backUpTables' },
  expiry: { prefix: 'hbase-expiry', workflowType: 'expireBackups' },
  copy: { prefix: 'hbase-copy', workflowType: 'copyBackups' },
  drill: { prefix: 'hbase-drill', workflowType: 'testRestore' },
  archive: { prefix: 'hbase-archive', workflowType: 'archiveWals' },
  watch: { prefix: 'hbase-watch', workflowType: 'watchBackups' },
} as const;
export type SchedulePart = keyof typeof SCHEDULE_PARTS;
export const PART_NAMES = Object.keys(SCHEDULE_PARTS) as SchedulePart[];

/**
 * The schedules that pause with their set. A paused set is still watched, so that there is an alert about a forgotten
 * pause. Its WAL archive continues too: otherwise WALs would pile up on the cluster until the disk is full.
 */
export const PAUSED_WITH_SET: readonly SchedulePart[] = ['backup', 'expiry', 'copy', 'drill'];

export function toScheduleId(part: SchedulePart, set: string): string {
  return `${SCHEDULE_PARTS[part].prefix}/${set}`;
}

/** The request with which a schedule starts its runs. */
export interface ScheduledInput {
  input: Record<string, unknown>;
  isPaused: boolean;
}

/** One schedule of a set, and how its newest run ended, as Temporal knows it. */
export interface ScheduledPart {
  part: SchedulePart;
  paused: boolean;
  /** Reason for the pause; empty if it is not paused. */
  note: string;
  /** ISO 8601; absent while it is paused. */
  nextRunAt?: string;
  /** The ISO time at which the newest run started, if it is still running. */
  runningSince?: string;
  /** The newest run that has ended and that Temporal still has. */
  lastRun?: EndedRun;
}

export interface EndedRun {
  workflowId: string;
  /** An ISO time. */
  endedAt: string;
  outcome: 'completed' | 'failed' | 'cancelled' | 'terminated' | 'timed-out';
  /** A failure code of docs/troubleshooting.md. `code` and `message` are set only if the run failed. */
  code?: string;
  message?: string;
}
