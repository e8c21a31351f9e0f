import { BASE_TAGS } from '../../../workflows/contract/backup/archive.ts';
import type { BackupId, BackupOutline } from '../../../workflows/contract/backup/record.ts';
import type { Retention, RetentionDecision } from '../../../workflows/contract/backup/requests.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { createCalendar, type Periods } from './calendar.ts';
import { compareAge, startOf } from './backup-order.ts';

export interface RetentionOptions {
  policy: Retention;
  /** The worker's clock, ms since the epoch. */
  nowMs: number;
  /** The backups onto which WALs must be replayed to restore any time in the point-in-time window (H48). */
  neededBases?: ReadonlySet<BackupId>;
  /** The backups that the storage refuses to delete, each with the ISO time at which its lock ends. */
  locks?: ReadonlyMap<BackupId, string>;
}

/**
 * Decides for every backup whether it is kept, and why. Each set of each cluster is judged separately. Pure.
 *
 * A backup is kept if:
 * - any retention rule keeps it, or a person has protected it;
 * - it is damaged, or its last drill found differences, so that a person must decide;
 * - the point-in-time window needs it, or the storage locks it;
 * - it is the last complete or the last proven backup of its set.
 *
 * The rules keep complete backups. A partial backup, in which some tables failed, is kept only for a period without a
 * complete backup, and never displaces one.
 *
 * A backup whose expiry has already begun is expired, unless a person has protected it since. It does not count for any
 * rule, since its files may be gone.
 *
 * The WAL archive starts an extra base backup after a change that a replay cannot cross, such as a truncate. These
 * extra backups do not count for any rule either. One is kept if the point-in-time window needs it, or as the last
 * complete or last proven backup.
 *
 * The rule `withinMs` keeps all backups of a recent period. That period counts back from now, or from the newest
 * complete backup if that is older. So if backups have stopped, or a clock is ahead, the last weeks of backups stay.
 *
 * @throws Failure `request.invalid` for a policy that keeps nothing, or has an unknown time zone.
 */
export function decideRetention(states: readonly BackupOutline[], options: RetentionOptions): RetentionDecision[] {
  const periodsOf = loadCalendar(options.policy);
  const keptBy = new Map<BackupId, string[]>();
  const sets = Map.groupBy(states, ({ record }) => `${record.cluster.clusterId}\n${record.set}`);
  for (const set of sets.values()) {
    const newestFirst = set.toSorted((a, b) => compareAge(b, a)).filter(isCandidate);
    for (const { rule, kept } of findKept(newestFirst, { ...options, periodsOf })) {
      for (const { record } of kept) keptBy.getOrInsert(record.id, []).push(rule);
    }
  }
  return states.map((state) => decide(state, { rules: keptBy.get(state.record.id) ?? [], options }));
}

/** Backups that are expiring, damaged or failed a drill do not count for any rule. */
function isCandidate(state: BackupOutline): boolean {
  return state.expiringSince === undefined && toDoubt(state) === undefined;
}

function toDoubt({ damaged, lastDrill }: BackupOutline): string | undefined {
  if (damaged.length > 0) return `damaged (${damaged.length} found by verify): a person decides`;
  return lastDrill?.result === 'different' ? 'its last drill found differences: a person decides' : undefined;
}

function decide(
  state: BackupOutline,
  { rules, options }: { rules: string[]; options: RetentionOptions },
): RetentionDecision {
  const { record, keptFor, partial, expiringSince } = state;
  const { id } = record;
  if (expiringSince !== undefined) return decideBegun({ id, keptFor, expiringSince });
  const doubt = toDoubt(state);
  const reasons = [
    ...(keptFor === undefined ? [] : [`kept: ${keptFor}`]),
    ...(doubt === undefined ? [] : [doubt]),
    ...(options.neededBases?.has(id) ? ['base of the point-in-time window'] : []),
    ...(options.locks?.has(id) ? [`locked until ${options.locks.get(id)}`] : []),
    ...rules,
  ];
  if (reasons.length > 0) return { id, action: 'keep', reason: reasons.join(', ') };
  return { id, action: 'expire', reason: partial ? 'partial, and no rule keeps it' : 'no rule keeps it' };
}

function decideBegun(begun: { id: BackupId; keptFor: string | undefined; expiringSince: string }): RetentionDecision {
  const { id, keptFor, expiringSince } = begun;
  if (keptFor === undefined) {
    return { id, action: 'expire', reason: `its expiry began at ${expiringSince} and is completed now` };
  }
  const since = `its expiry had begun at ${expiringSince}: verify that its files are there`;
  return { id, action: 'keep', reason: `kept: ${keptFor} (${since})` };
}

interface KeptByRule {
  /** Text for a person, e.g. `weekly 8`. */
  rule: string;
  kept: BackupOutline[];
}

function findKept(
  newestFirst: BackupOutline[],
  { policy, nowMs, periodsOf }: RetentionOptions & { periodsOf: (ms: number) => Periods },
): KeptByRule[] {
  const counted = newestFirst.filter(({ record }) => record.tags['base'] !== BASE_TAGS.base);
  const calendar = new Map(counted.map((state) => [state, periodsOf(startOf(state))]));
  const byPeriod = (rule: 'daily' | 'weekly' | 'monthly' | 'yearly', period: keyof Periods): KeptByRule => ({
    rule: `${rule} ${policy[rule]}`,
    kept: keepPeriods(counted, { count: policy[rule], keyOf: (state) => calendar.get(state)?.[period] ?? '' }),
  });
  const lastComplete = newestFirst.filter(isComplete).slice(0, 1);
  const oldestMs = Math.min(nowMs, ...lastComplete.map(startOf)) - policy.withinMs;
  return [
    {
      rule: `last ${policy.last}`,
      kept: keepPeriods(counted, { count: policy.last, keyOf: ({ record }) => record.id }),
    },
    byPeriod('daily', 'day'),
    byPeriod('weekly', 'week'),
    byPeriod('monthly', 'month'),
    byPeriod('yearly', 'year'),
    {
      rule: `within ${formatDays(policy.withinMs)}`,
      kept: policy.withinMs === 0 ? [] : counted.filter((state) => startOf(state) >= oldestMs),
    },
    { rule: 'last complete', kept: lastComplete },
    { rule: 'last proven', kept: newestFirst.filter(({ provenAt }) => provenAt !== undefined).slice(0, 1) },
  ];
}

/**
 * Applies a rule such as `daily 7`. It keeps two groups of backups:
 * - Take the last `count` periods that have a complete backup. Keep the newest complete backup of each.
 * - Take the last `count` periods that have any backup. If one has only partial backups, keep its newest.
 *
 * So if one table fails every night, the partial backups neither push out the complete ones nor fill the root.
 */
function keepPeriods(
  newestFirst: BackupOutline[],
  { count, keyOf }: { count: number; keyOf: (state: BackupOutline) => string },
): BackupOutline[] {
  if (count === 0) return [];
  const newestOf = (backups: BackupOutline[]) =>
    [...Map.groupBy(backups, keyOf)].slice(0, count).flatMap(([key, [newest]]) => (newest ? [{ key, newest }] : []));
  const complete = newestFirst.filter(isComplete);
  const periodsWithComplete = new Set(complete.map(keyOf));
  const others = newestOf(newestFirst).filter(({ key }) => !periodsWithComplete.has(key));
  return [...newestOf(complete), ...others].map(({ newest }) => newest);
}

function isComplete({ partial }: BackupOutline): boolean {
  return !partial;
}

function loadCalendar({ last, daily, weekly, monthly, yearly, withinMs, timezone }: Retention) {
  if (Math.max(last, daily, weekly, monthly, yearly, withinMs) <= 0) {
    throw new Failure('request.invalid', 'The retention keeps nothing: give at least one rule, such as "last": 7.');
  }
  try {
    return createCalendar(timezone);
  } catch (cause) {
    throw new Failure('request.invalid', `The retention's time zone "${timezone}" is not known.`, {}, { cause });
  }
}

function formatDays(ms: number): string {
  return ms % 86_400_000 === 0 ? `${ms / 86_400_000}d` : `${Math.round(ms / 60_000)}m`;
}
