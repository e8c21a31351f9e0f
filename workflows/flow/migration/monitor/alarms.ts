import type { MigrationStatus } from '../../../contract/migration/status.ts';
import { type Blocker, type Health, needsPerson } from '../../../contract/findings.ts';
import type { Alarm, AlarmCode } from '../../../contract/alerts.ts';
import { formatLateWrites, type FoundLateWrites } from '../../../contract/migration/late-writes.ts';
import { plural } from '../../../contract/quantities.ts';
import { toShownStatus } from '../status/shown-status.ts';

interface AlarmTiming {
  blockerAfterMs: number;
  nowMs: number;
}

/** These blockers are reported at once, and all others after `blockerAfterMs`. */
const AT_ONCE: Record<string, { code: AlarmCode; level: Alarm['level'] }> = {
  approval: { code: 'approval', level: 'warn' },
  'no-twin': { code: 'blocked', level: 'warn' },
  'plan-outdated': { code: 'blocked', level: 'warn' },
  'target-writes': { code: 'blocked', level: 'error' },
  stalled: { code: 'blocked', level: 'error' },
  'watch-blind': { code: 'watch-blind', level: 'error' },
  watch: { code: 'watch-blind', level: 'error' },
  'redirect-blind': { code: 'watch-blind', level: 'error' },
  disk: { code: 'disk', level: 'error' },
  held: { code: 'held', level: 'error' },
  'old-source': { code: 'blocked', level: 'error' },
};
/**
 * These blockers slow down or prevent a rollback. In a way back they are reported at once, so that an operator does not
 * first learn of them on the day of the rollback.
 */
const THREATENS_WAY_BACK = new Set(['schema-changed', 'table-dropped', 'bulk-load', 'peer-changed', 'disk']);

const FULL_SOON_MS = 86_400_000;

export function listAlarms(status: MigrationStatus, timing: AlarmTiming): Alarm[] {
  const { blockers } = toShownStatus(status);
  return [
    ...blockers.filter((blocker) => getDueMs(blocker, timing, status) <= timing.nowMs).map(toAlarm),
    ...listForecast(status, timing),
    ...status.cutovers.flatMap(({ epoch, outcome, failure }) =>
      outcome === 'unfenced' && failure !== undefined ? [toFailedAttempt(status, { epoch, ...failure })] : [],
    ),
    ...(status.lateWrites ?? []).map(toLateWritesAlarm),
  ];
}

/** Returns the time at which the next blocker is old enough to be reported. */
export function getNextDueMs(status: MigrationStatus, timing: AlarmTiming): number | undefined {
  const later = status.blockers.map((blocker) => getDueMs(blocker, timing, status)).filter((ms) => ms > timing.nowMs);
  const next = Math.min(...later);
  return Number.isFinite(next) ? next : undefined;
}

const LEVEL_OF_END: Partial<Record<MigrationStatus['phase'], Health>> = { done: 'ok', cancelled: 'warn' };

export function toEndAlarm(status: MigrationStatus, since: string): Alarm {
  const { phase, failure, tables, wayBack, failover, lateWrites } = status;
  const over = tables.filter((table) => table.phase === 'cut-over').length;
  const why = failure === undefined ? '' : `: ${failure.code}: ${failure.message}`;
  const how = failover?.confirmed ? 'failed over' : wayBack?.isRolledBack === true ? 'rolled back' : 'cut over';
  const moved = `${plural(over, 'table was', 'tables were')} ${how}`;
  const closed = wayBack?.ended === undefined ? '' : `; there is no way back any more. ${wayBack.ended.message}`;
  const late = lateWrites === undefined ? '' : ', but late writes stayed behind';
  const message = phase === 'done' ? `done: ${moved}${late}${closed}` : `ended as ${phase}${why}`;
  const level = wayBack?.ended?.by === 'disk-limit' || lateWrites ? 'error' : (LEVEL_OF_END[phase] ?? 'error');
  return { key: 'ended', code: 'ended', level, since, message };
}

function getDueMs(
  { code, since, alertAt }: Blocker,
  { blockerAfterMs }: AlarmTiming,
  { wayBack }: MigrationStatus,
): number {
  if (!needsPerson(code)) return Number.POSITIVE_INFINITY;
  if (alertAt !== undefined) return Date.parse(alertAt);
  const isUrgent = AT_ONCE[code] !== undefined || (wayBack !== undefined && THREATENS_WAY_BACK.has(code));
  return Date.parse(since) + (isUrgent ? 0 : blockerAfterMs);
}

function toAlarm({ code, table, message, since, fix, alertAt }: Blocker): Alarm {
  const alarm = AT_ONCE[code] ?? { code: 'blocked', level: alertAt === undefined ? 'warn' : 'error' };
  const subject = table === undefined ? code : `${code} ${table}`;
  const todo = fix === undefined ? '' : `; ${fix}`;
  return { key: `${subject} ${since}`, ...alarm, subject, since, message: `${message}${todo}`, problem: message };
}

function listForecast({ heldWals }: MigrationStatus, { nowMs }: AlarmTiming): Alarm[] {
  return (['source', 'target'] as const).flatMap((side): Alarm[] => {
    const { diskFullAt, asOf } = (side === 'source' ? heldWals : heldWals?.target) ?? {};
    if (diskFullAt === undefined || asOf === undefined || Date.parse(diskFullAt) - nowMs > FULL_SOON_MS) return [];
    const message = `the ${side}'s disk will be full at ${diskFullAt} at this rate; this migration makes it keep its WALs`;
    const key = side === 'source' ? 'disk-forecast' : 'disk-forecast target';
    return [{ key, code: 'disk-forecast', level: 'warn', since: asOf, message }];
  });
}

function toLateWritesAlarm(late: FoundLateWrites, at: number): Alarm {
  const { kind, table, foundAt: since } = late;
  const message = `the clients stay where they are, but late writes stayed behind: ${formatLateWrites(late)}`;
  return { key: `late-writes ${at}`, code: 'late-writes', subject: `${kind} ${table}`, level: 'error', since, message };
}

function toFailedAttempt(
  { since }: MigrationStatus,
  { epoch, code, message }: { epoch: number; code: string; message: string },
): Alarm {
  return {
    key: `attempt ${epoch}`,
    code: 'attempt-failed',
    subject: `attempt ${epoch}`,
    level: 'error',
    since,
    message: `cutover attempt ${epoch} failed, the source takes writes: ${code}: ${message}`,
  };
}
