import { type Health, HEALTH_WORDS } from './findings.ts';
import type { ClusterName } from './names.ts';
import { toChatText } from './plain-text.ts';

/** What a migration sends alerts about. WARNING: programs read these codes in alerts; never rename one. */
export type AlarmCode =
  | 'approval'
  | 'blocked'
  | 'held'
  | 'watch-blind'
  | 'disk'
  | 'disk-forecast'
  | 'attempt-failed'
  | 'late-writes'
  | 'ended';

/** A problem of a migration about which a person is alerted. */
export interface Alarm {
  /** Distinguishes the alarm from all other active alarms. */
  key: string;
  code: AlarmCode;
  subject?: string;
  level: Health;
  since: string;
  message: string;
  /** The message without its advice. */
  problem?: string;
}

/** What happened to a problem. WARNING: programs read these values; never rename one. */
export type AlertEvent = 'raised' | 'reminder' | 'recovered' | 'test';

/** A summary of a backup set's state. */
export interface SetHealth {
  level: Health;
  /** The newest complete and undamaged backup. */
  lastComplete?: {
    id: string;
    finishedAt: string;
    ageMs: number;
    durationMs?: number;
    bytes: number;
    newBytes: number;
  };
  lastProven?: { id: string; provenAt: string; ageMs: number };
  /** The duration of the restore in the set's newest drill (test restore). */
  restoreMs?: number;
  /** ISO time of the next run, if the set has a known schedule. */
  nextRunAt?: string;
}

/** The JSON that an alert target receives. WARNING: programs of users read it; only add optional fields. */
export interface AlertMessage {
  formatVersion: 1;
  /** The same for every attempt to deliver this alert. A webhook gets it as the header `Idempotency-Key`. */
  id: string;
  event: AlertEvent;
  /** ISO 8601: when the event was detected. */
  at: string;
  /** ISO 8601: when the problem began. */
  since: string;
  set: string;
  cluster: string;
  root: string;
  level: Health;
  code: TroubleCode | AlarmCode | 'test';
  /** Set only in an alert about a migration. `set` and `root` are then empty, and `cluster` is the source. */
  migration?: { workflowId: string; target: ClusterName };
  /** The migration's page in Temporal's Web UI, if the worker has `TEMPORAL_UI_URL`. */
  link?: string;
  /** What the problem is about, such as a file, a table or a part of the schedule. */
  subject?: string;
  message: string;
  /** The whole alert in one line, which chat programs show. */
  text: string;
  /** State of the set of backups at that time. */
  status?: SetHealth;
}

interface TextParts {
  event: AlertEvent;
  level: AlertMessage['level'];
  since: string;
  message: string;
  /** The backup set or migration that the alert concerns. */
  place: string;
}

/** Always returns a single line, whatever the parts contain. */
export function toAlertText({ event, level, since, message, place }: TextParts): string {
  const what: Record<AlertEvent, string> = {
    raised: message,
    reminder: `still, since ${since}: ${message}`,
    recovered: `recovered from: ${message}`,
    test: message,
  };
  return toChatText(`[${HEALTH_WORDS[level]}] ${place}: ${what[event]}`);
}

/** @param uiUrl has no trailing slash. */
export function toUiLink({ uiUrl, namespace }: { uiUrl: string; namespace: string }, workflowId: string): string {
  return `${uiUrl}/namespaces/${encodeURIComponent(namespace)}/workflows/${encodeURIComponent(workflowId)}`;
}

/** The message of `backup alert test`. */
export function toTestMessage({ set, by, at, id }: { set: string; by: string; at: string; id: string }): AlertMessage {
  const message = `a test message${by === '' ? '' : `, asked for by ${by}`}`;
  const place = set === '' ? 'backups' : `backups of ${set}`;
  const about = { event: 'test', level: 'ok', since: at, message } as const;
  const text = toAlertText({ ...about, place });
  return { formatVersion: 1, id, at, set, cluster: '', root: '', code: 'test', ...about, text };
}

/** The kinds of problem of a backup set. WARNING: programs read these codes in alerts; never rename one. */
export type TroubleCode =
  | 'no-backup'
  | 'overdue'
  | 'partial'
  | 'slow'
  | 'damaged'
  | 'unproven'
  | 'drill-differs'
  | 'run-failed'
  | 'paused'
  | 'root-held'
  | 'root-nearly-full'
  | 'uncopied'
  | 'table-moved'
  | 'table-unfenced'
  | 'table-lost'
  | 'set-empty'
  | 'wal-gap'
  | 'wal-behind'
  | 'unreadable';

/** A message on its way to one target. */
export interface OutgoingAlert {
  target: string;
  message: AlertMessage;
}

export interface Delivery {
  target: string;
  id: string;
  delivered: boolean;
  /** Why the alert was not delivered. */
  why?: string;
}
