import {
  type OutgoingAlert,
  type TroubleCode,
  type AlertEvent,
  type AlertMessage,
  toAlertText,
} from '../../../workflows/contract/alerts.ts';
import type { StandingTrouble, WatchedSet, WatchState } from '../../../workflows/contract/backup/alerts.ts';
import type { SetStatus, Trouble } from '../../../workflows/contract/backup/set-status.ts';
import { digestOf } from '../../digest.ts';

/** What one run of the watch, the periodic health check, has found out about a backup set. */
export interface SeenSet {
  watched: WatchedSet;
  /** Absent when the root could not be read. */
  status?: SetStatus;
  troubles: Trouble[];
  /** Whether a problem could not be judged this time. Such a problem keeps its previous state. */
  unknown: (trouble: Pick<Trouble, 'code' | 'subject'>) => boolean;
}

interface AlertQuestion {
  seen: readonly SeenSet[];
  before: WatchState;
  nowMs: number;
}

/** Undelivered alerts are dropped after this time. Problems that still exist are sent again as reminders. */
const OUTBOX_MS = 7 * 86_400_000;
const MAX_OUTGOING = 300;
const MAX_LETTERS = 1_000;
/** The maximum number of open problems in each set. A thousand damaged files must not cause a thousand alerts. */
const MAX_OPEN_PROBLEMS = 50;

/**
 * These problems are reported once, without reminders. Nobody can repair a past gap in the archived WALs: the problem
 * ends when the gap becomes older than the times that can be restored.
 */
const NEVER_REMINDED: ReadonlySet<TroubleCode> = new Set<TroubleCode>(['wal-gap']);

/**
 * Decides which alerts to send, given those sent before. A problem is reported when it appears or gets worse, again as
 * a reminder, and once when it is resolved. The state of a set that is no longer watched is dropped.
 */
export function decideAlerts({ seen, before, nowMs }: AlertQuestion): WatchState {
  const decided = seen.map((one) => decideSet(one, { before, nowMs }));
  const kept = before.outbox.filter(({ message }) => nowMs - Date.parse(message.at) <= OUTBOX_MS);
  return {
    standing: decided.flatMap(({ standing }) => standing),
    outbox: [...kept, ...decided.flatMap(({ outgoing }) => outgoing)].slice(-MAX_OUTGOING),
  };
}

interface AlertDecision {
  standing: StandingTrouble[];
  outgoing: OutgoingAlert[];
}

function decideSet(seen: SeenSet, { before, nowMs }: Omit<AlertQuestion, 'seen'>): AlertDecision {
  const { set } = seen.watched;
  const stood = new Map(before.standing.filter((one) => one.set === set).map((one) => [toKey(one), one]));
  const now = new Map(listReported(seen, stood).map((trouble) => [toKey(trouble), trouble]));
  const at = new Date(nowMs).toISOString();
  const decided = [
    ...[...now].map(([key, trouble]) => decideTrouble(seen, { trouble, stood: stood.get(key), at })),
    ...[...stood].filter(([key]) => !now.has(key)).map(([, trouble]) => decideGone(seen, { trouble, at })),
  ];
  return {
    standing: decided.flatMap(({ standing }) => standing),
    outgoing: decided.flatMap(({ outgoing }) => outgoing),
  };
}

/**
 * Keeps the problems that were already reported, and adds new ones up to the limit. `troubles` is sorted worst first,
 * so the limit cuts off the mildest.
 */
function listReported({ troubles }: SeenSet, stood: ReadonlyMap<string, StandingTrouble>): Trouble[] {
  const known = troubles.filter((trouble) => stood.has(toKey(trouble)));
  const fresh = troubles.filter((trouble) => !stood.has(toKey(trouble)));
  return [...known, ...fresh.slice(0, Math.max(0, MAX_OPEN_PROBLEMS - known.length))];
}

function decideTrouble(
  seen: SeenSet,
  { trouble, stood, at }: { trouble: Trouble; stood: StandingTrouble | undefined; at: string },
): AlertDecision {
  const message = trouble.message.slice(0, MAX_LETTERS);
  const { set } = seen.watched;
  const reported: StandingTrouble = { since: at, toldAt: at, ...stood, set, ...trouble, message };
  const isWorse = stood?.level === 'warn' && trouble.level === 'error';
  if (stood === undefined || isWorse) {
    const standing = { ...reported, toldAt: at };
    return { standing: [standing], outgoing: toOutgoingAlerts(seen, { event: 'raised', trouble: standing, at }) };
  }
  const isDue = Date.parse(at) - Date.parse(stood.toldAt) >= seen.watched.remindMs;
  if (!isDue || NEVER_REMINDED.has(trouble.code)) return { standing: [reported], outgoing: [] };
  const standing = { ...reported, toldAt: at };
  return { standing: [standing], outgoing: toOutgoingAlerts(seen, { event: 'reminder', trouble: standing, at }) };
}

function decideGone(seen: SeenSet, { trouble, at }: { trouble: StandingTrouble; at: string }): AlertDecision {
  if (seen.unknown(trouble)) return { standing: [trouble], outgoing: [] };
  return { standing: [], outgoing: toOutgoingAlerts(seen, { event: 'recovered', trouble, at }) };
}

interface AlertOccasion {
  event: AlertEvent;
  trouble: StandingTrouble;
  at: string;
}

function toOutgoingAlerts(seen: SeenSet, reported: AlertOccasion): OutgoingAlert[] {
  const message = toMessage(seen, reported);
  return seen.watched.to.map((target) => ({ target, message }));
}

function toMessage({ watched, status }: SeenSet, { event, trouble, at }: AlertOccasion): AlertMessage {
  const { set, cluster, root } = watched;
  const { code, subject, message, since } = trouble;
  const level = event === 'recovered' ? 'ok' : trouble.level;
  const identity = { set, cluster, root, code, subject: subject ?? '', since, event, at };
  return {
    formatVersion: 1,
    id: digestOf(identity).slice(0, 32),
    event,
    at,
    since,
    set,
    cluster,
    root,
    level,
    code,
    subject,
    message,
    text: toAlertText({ event, level, since, message, place: `backups of ${set} (${cluster} → ${root})` }),
    status: status && pickStatus(status),
  };
}

function pickStatus({ level, lastComplete, lastProven, restoreMs, nextRunAt }: SetStatus): AlertMessage['status'] {
  return {
    level,
    lastComplete,
    lastProven,
    restoreMs,
    nextRunAt,
  };
}

function toKey({ code, subject = '' }: Pick<Trouble, 'code' | 'subject'>): string {
  return `${code} ${subject}`;
}
