import { toShellWord } from '../shell-words.ts';
import { formatDuration, plural } from '../quantities.ts';
import type { CatalogueSummary, TableBackups } from './catalogue.ts';
import { judgeCopies } from './judge-copies.ts';
import { judgeArchive } from './judge-archive.ts';
import { findOldest, judgeAges, judgeProofs } from './judge-tables.ts';
import type { BackupSummary } from './record.ts';
import type { ScheduledPart } from './schedule-parts.ts';
import type { BackupObjective } from './requests/watch-backups.ts';
import type { SetQuestion, SetStatus, Trouble } from './set-status.ts';
import type { TroubleCode } from '../alerts.ts';
import { compareLevels, worstLevel } from '../findings.ts';

/**
 * Judges the health of a set. The status, Nagios output, overview page, metrics and alerts all use this result. The
 * check needs only the backup root (H52), so it reports an overdue backup even if the set's schedule or the Temporal
 * server was lost.
 */
export function judgeSet(question: SetQuestion): SetStatus {
  const { set, cluster, catalogue, objective, schedules = [], nowMs } = question;
  const own = catalogue.backups.filter((backup) => backup.set === set && backup.cluster === cluster);
  const backups = own.toSorted((a, b) => a.endMs - b.endMs);
  const tables = catalogue.sets.find((one) => one.set === set && one.cluster === cluster)?.tables ?? [];
  const drilled = backups.filter(({ lastDrill }) => lastDrill !== undefined).toSorted(byDrill);
  const newestDrill = drilled.at(-1)?.lastDrill;
  // A drill that meets a damaged file ends early, so its time says nothing about a restore.
  const timedDrill = drilled.findLast(({ lastDrill }) => lastDrill?.result === 'equal')?.lastDrill;
  const coverage = catalogue.coverage.find((one) => one.set === set && one.cluster === cluster);
  const { unused = [] } = coverage ?? {};
  const current = tables.filter(({ hasLeft }) => !hasLeft);
  const judged = { tables: current, objective, nowMs };
  const archive = question.archive && judgeArchive({ ...question, archive: question.archive, unused, backups });
  const copies = judgeCopies({ ...question, hasBackups: tables.some((one) => one.backups > 0) });
  const nextRunAt = schedules.find(({ part }) => part === 'backup')?.nextRunAt;
  const problems = [
    ...judgeAges(judged),
    ...backups.slice(-1).flatMap(judgeNewest),
    ...(coverage?.problems ?? []),
    ...judgeDuration({ backups, schedules, nowMs }),
    ...drilled.slice(-1).flatMap(judgeLastDrill),
    ...judgeProofs(judged),
    ...judgeDoubts(backups, drilled.at(-1)),
    ...copies.troubles,
    ...(archive?.troubles ?? judgeNoArchive(objective)),
    ...judgeSchedules(schedules, newestDrill?.result),
    ...judgeHolders(catalogue, nowMs),
    ...judgeRoom(catalogue),
    ...catalogue.damaged.map(({ path, why }) => toDamage(path, why)),
  ]
    .filter((problem) => coverage?.isEmpty !== true || !isOfMissedBackup(problem))
    .toSorted(compareLevels);
  return {
    set,
    cluster,
    level: worstLevel(problems),
    problems,
    backups: backups.length,
    tables,
    ...findLast(current, { backups, nowMs }),
    ...(timedDrill ? { restoreMs: timedDrill.restoreMs } : {}),
    objective,
    nextRunAt,
    archive: archive?.status,
    copies: copies.status,
  };
}

/** Whether the backup has every requested table, and no known damage. */
export function isComplete({ failed, damaged }: Pick<BackupSummary, 'failed' | 'damaged'>): boolean {
  return failed === 0 && damaged === 0;
}

/** Every table has a backup at least as new as `lastComplete`, and none has an older proof than `lastProven`. */
function findLast(
  tables: readonly TableBackups[],
  { backups, nowMs }: { backups: readonly BackupSummary[]; nowMs: number },
): Pick<SetStatus, 'lastComplete' | 'lastProven'> {
  const newest = tables.every((one) => one.newest) ? findOldest(tables, 'newest') : undefined;
  const complete = backups.find(({ id }) => id === newest?.id);
  const proven = findOldest(tables, 'proven');
  return {
    ...(newest && complete && { lastComplete: { ...pick(complete), ageMs: nowMs - Date.parse(newest.at) } }),
    ...(proven && { lastProven: { id: proven.id, provenAt: proven.at, ageMs: nowMs - Date.parse(proven.at) } }),
  };
}

function byDrill(a: BackupSummary, b: BackupSummary): number {
  return (a.lastDrill?.finishedAt ?? '') < (b.lastDrill?.finishedAt ?? '') ? -1 : 1;
}

function pick(backup: BackupSummary) {
  const { id, finishedAt, bytes, newBytes } = backup;
  return { id, finishedAt, durationMs: toDurationMs(backup), bytes, newBytes };
}

function judgeNewest({ id, failed, damaged }: BackupSummary): Trouble[] {
  return [
    ...(failed > 0 ? [toTrouble('partial', 'warn', `the newest backup, ${id}, lacks ${plural(failed, 'table')}`)] : []),
    ...(damaged > 0 ? [toDoubt('damaged', id, `the newest backup, ${id}, is damaged`)] : []),
  ];
}

/**
 * Whether a problem is about a missed backup. If no client uses the set's tables on this cluster, missed backups are
 * expected, and the catalogue's `coverage` already reports that the tables are unused.
 */
function isOfMissedBackup({ code, subject }: Trouble): boolean {
  return ['no-backup', 'overdue', 'partial'].includes(code) || (code === 'run-failed' && subject === 'backup');
}

/**
 * A backup is slow if it takes this many times its usual duration, and at least `SLOW_MS` longer. Likely causes are a
 * saturated link, a busy queue or a grown table.
 */
const SLOW_TIMES = 3;
const SLOW_MS = 600_000;
const MIN_USUAL = 3;
const MAX_USUAL = 20;

/** Reports a running backup that takes much longer than earlier ones. If none runs, the newest backup is checked. */
function judgeDuration({
  backups,
  schedules,
  nowMs,
}: Required<Pick<SetQuestion, 'schedules' | 'nowMs'>> & { backups: readonly BackupSummary[] }): Trouble[] {
  const since = schedules.find(({ part }) => part === 'backup')?.runningSince;
  const newest = backups.at(-1);
  if (newest === undefined) return [];
  const earlier = (since === undefined ? backups.slice(0, -1) : backups).filter(isComplete).slice(-MAX_USUAL);
  const durationsMs = earlier.map(toDurationMs).toSorted((a, b) => a - b);
  const usualMs = durationsMs[Math.floor(durationsMs.length / 2)] ?? 0;
  const tookMs = since === undefined ? toDurationMs(newest) : nowMs - Date.parse(since);
  if (durationsMs.length < MIN_USUAL || tookMs < Math.max(SLOW_TIMES * usualMs, usualMs + SLOW_MS)) return [];
  const what = since === undefined ? `the newest backup, ${newest.id}, took` : 'the backup that is running has taken';
  const message = `${what} ${formatDuration(tookMs)}; a backup of this set usually takes ${formatDuration(usualMs)}`;
  return [toTrouble('slow', 'warn', message)];
}

function toDurationMs({ startedAt, finishedAt }: BackupSummary): number {
  return Date.parse(finishedAt) - Date.parse(startedAt);
}

function judgeLastDrill({ id, lastDrill }: BackupSummary): Trouble[] {
  if (lastDrill?.result !== 'different') return [];
  return [toDoubt('drill-differs', id, `the last drill, of ${id}, found a difference`)];
}

/**
 * Reports older backups that are damaged or failed a drill. No restore picks them and no expiry deletes them, so a
 * person must decide.
 */
function judgeDoubts(backups: BackupSummary[], drilled: BackupSummary | undefined): Trouble[] {
  const damaged = backups.slice(0, -1).filter((backup) => backup.damaged > 0);
  const differing = backups.filter((backup) => backup !== drilled && backup.lastDrill?.result === 'different');
  return [
    ...damaged.map(({ id }): Trouble => ({ code: 'damaged', subject: id, level: 'warn', message: `${id} is damaged` })),
    ...differing.map(({ id }): Trouble => {
      const message = `the last drill of ${id} found a difference`;
      return { code: 'drill-differs', subject: id, level: 'warn', message };
    }),
  ];
}

function judgeNoArchive({ archiveEveryMs }: BackupObjective): Trouble[] {
  return archiveEveryMs === undefined ? [] : [toTrouble('wal-behind', 'error', 'no WAL was archived yet')];
}

/**
 * A run that failed with one of these codes is not reported as failed. Either it was cancelled, or the check of the
 * root already reports the problem more precisely.
 */
const SEEN_IN_ROOT = new Set(['backup.partial', 'archive.gap', 'cancelled']);

/**
 * Reports paused schedules and failed runs. A drill that found a difference also fails its run. That failure is left
 * out, since `judgeLastDrill` already reports the difference.
 */
function judgeSchedules(schedules: readonly ScheduledPart[], drilled: 'equal' | 'different' | undefined): Trouble[] {
  return schedules
    .flatMap(judgeSchedule)
    .filter(({ code, subject }) => code !== 'run-failed' || subject !== 'drill' || drilled !== 'different');
}

function judgeSchedule({ part, paused, note, lastRun }: ScheduledPart): Trouble[] {
  const why = note === '' ? 'no note' : note;
  const pause: Trouble[] = paused
    ? [{ code: 'paused', subject: part, level: 'warn', message: `the schedule of its ${part} is paused: ${why}` }]
    : [];
  if (lastRun === undefined || lastRun.outcome === 'completed' || lastRun.outcome === 'cancelled') return pause;
  if (lastRun.code !== undefined && SEEN_IN_ROOT.has(lastRun.code)) return pause;
  const { workflowId, outcome, code, message = '' } = lastRun;
  const cause = code === undefined ? outcome : `${code}: ${message}`;
  const level = part === 'backup' || part === 'archive' ? 'error' : 'warn';
  const description = `the last ${part}, ${workflowId}, failed: ${cause}`;
  return [...pause, { code: 'run-failed', subject: part, level, message: description }];
}

/** A lease on the root is reported after this time. Nearly every backup and expiry finishes sooner. */
const HELD_MS = 86_400_000;

/**
 * Reports runs that have had a lease on the root for too long. No backup can be expired while such a lease exists, and
 * a terminated run never releases its lease.
 */
function judgeHolders({ holders = [] }: CatalogueSummary, nowMs: number): Trouble[] {
  const late = holders.filter(({ since }) => !(nowMs - Date.parse(since) <= HELD_MS));
  return late.map(({ runId, workflowId, purpose, since }) => {
    const who = `${purpose || 'a run'} (${workflowId || runId})`;
    const message =
      `${who} has used the root, or waited for it, since ${since || 'an unknown time'}, and no backup expires meanwhile. ` +
      `If that workflow has ended, release the root: temporal-hbase clean ${toShellWord(runId)}`;
    return { code: 'root-held', subject: runId, level: 'warn', message };
  });
}

function judgeRoom({ nearlyFull = [] }: CatalogueSummary): Trouble[] {
  return nearlyFull.map(({ subject, message, fix = '' }) => ({
    code: 'root-nearly-full',
    subject,
    level: 'warn',
    message: `${message} ${fix}`,
  }));
}

function toDamage(path: string, why: string): Trouble {
  return { code: 'damaged', subject: path, level: 'error', message: `${path} is damaged: ${why}` };
}

/**
 * Makes the problem for a backup that is damaged or failed a drill. `subject` is the backup's ID, so that alerts still
 * treat it as the same problem after a newer backup is made.
 */
function toDoubt(code: 'damaged' | 'drill-differs', subject: string, message: string): Trouble {
  return { code, subject, level: 'error', message };
}

function toTrouble(code: TroubleCode, level: Trouble['level'], message: string): Trouble {
  return { code, level, message };
}
