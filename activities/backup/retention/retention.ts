import { BASE_TAGS } from '../../../workflows/contract/backup/archive.ts';
import type { BackupId, BackupOutline, RecordOutline } from '../../../workflows/contract/backup/record.ts';
import type { Retention, RetentionDecision } from '../../../workflows/contract/backup/requests.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { groupBySet, listHeld, listSetTables, listSound } from '../catalogue/set-tables.ts';
import { createCalendar, type Periods } from './calendar.ts';
import { startOf } from '../catalogue/backup-order.ts';

export interface RetentionOptions {
  policy: Retention;
  /** The worker's clock, ms since the epoch. */
  nowMs: number;
  /** The backups onto which WALs must be replayed to restore any time in the point-in-time window (H48). */
  neededBases?: ReadonlySet<BackupId>;
  /** The backups that the storage refuses to delete, each with the ISO time at which its lock ends. */
  locks?: ReadonlyMap<BackupId, string>;
  /** All tables of a retired cluster have left their sets, and `withinMs` counts from now. */
  isRetired?: (cluster: RecordOutline['cluster']) => boolean;
}

/**
 * Decides for every backup whether it is kept, and why. Each table of each set of each cluster is judged by the backups
 * that have it (H112). So a backup of a few tables, or one in which a table failed, displaces none of the others. Pure.
 *
 * A backup is kept if:
 * - any retention rule keeps it for one of its tables, or a person has protected it;
 * - it is damaged, or its last drill found differences, so that a person must decide;
 * - the point-in-time window needs it, or the storage locks it;
 * - it is the last complete or the last proven backup of a table.
 *
 * A table that has left its set ages out: the later backups of the set count as its periods too, and it has no last
 * complete or last proven backup.
 *
 * A backup whose expiry has already begun is expired, unless a person has protected it since. It does not count for any
 * rule, since its files may be gone.
 *
 * The WAL archive starts an extra base backup after a change that a replay cannot cross, such as a truncate. These
 * extra backups do not count for any rule either. One is kept if the point-in-time window needs it, or as the last
 * complete or last proven backup.
 *
 * The rule `withinMs` keeps all backups of a recent period. That period counts back from now, or from the table's
 * newest backup if that is older. So if backups have stopped, or a clock is ahead, the last weeks of backups stay.
 *
 * @throws Failure `request.invalid` for a policy that keeps nothing, or has an unknown time zone.
 */
export function decideRetention(states: readonly BackupOutline[], options: RetentionOptions): RetentionDecision[] {
  const periodsOf = loadCalendar(options.policy);
  const calendar = new Map(states.map((state) => [state, periodsOf(startOf(state))]));
  const rules = new Map(groupBySet(states).flatMap((set) => [...nameRules(set, { ...options, calendar })]));
  return states.map((state) => toDecision(state, decide(state, { rules: rules.get(state) ?? [], options })));
}

export function toDecision({ record }: BackupOutline, verdict: Verdict): RetentionDecision {
  return { id: record.id, cluster: record.cluster.name, set: record.set, ...verdict };
}

type Verdict = Pick<RetentionDecision, 'action' | 'reason'>;
type DatedOptions = RetentionOptions & { calendar: ReadonlyMap<BackupOutline, Periods> };

/** The rules that keep each backup of a set. A rule that keeps a backup for only some of its tables names them. */
function nameRules(set: readonly BackupOutline[], options: DatedOptions): Map<BackupOutline, string[]> {
  const records = set.map(({ record }) => record);
  const isRetired = records.some((record) => options.isRetired?.(record.cluster));
  const inSet = isRetired ? new Set<TableName>() : listSetTables(records);
  const newestFirst = set.filter(isCandidate).toReversed();
  const keptFor = new Map<BackupOutline, Map<string, TableName[]>>();
  for (const [table, own] of listSound(newestFirst)) {
    const history = { own, counting: inSet.has(table) ? own : newestFirst, isInSet: inSet.has(table), isRetired };
    for (const { rule, kept } of findKept(history, options))
      for (const state of kept) keptFor.getOrInsert(state, new Map()).getOrInsert(rule, []).push(table);
  }
  return new Map([...keptFor].map(([state, rules]) => [state, [...rules].map((rule) => formatRule(state, rule))]));
}

function formatRule({ record }: BackupOutline, [rule, tables]: [string, TableName[]]): string {
  const isForAll = listHeld(record).every((table) => tables.includes(table));
  return isForAll ? rule : `${rule} of ${formatSome(tables)}`;
}

/** Backups that are expiring, damaged or failed a drill do not count for any rule. */
function isCandidate(state: BackupOutline): boolean {
  return state.expiringSince === undefined && toDoubt(state) === undefined;
}

function toDoubt({ damaged, lastDrill }: BackupOutline): string | undefined {
  if (damaged.length > 0) return `damaged (${damaged.length} found by verify): a person decides`;
  return lastDrill?.result === 'different' ? 'its last drill found differences: a person decides' : undefined;
}

function decide(state: BackupOutline, { rules, options }: { rules: string[]; options: RetentionOptions }): Verdict {
  const { record, keptFor, partial, expiringSince } = state;
  const { id } = record;
  if (expiringSince !== undefined) return decideBegun({ keptFor, expiringSince });
  const doubt = toDoubt(state);
  const reasons = [
    ...(keptFor === undefined ? [] : [`kept: ${keptFor}`]),
    ...(doubt === undefined ? [] : [doubt]),
    ...(options.neededBases?.has(id) ? ['base of the point-in-time window'] : []),
    ...(options.locks?.has(id) ? [`locked until ${options.locks.get(id)}`] : []),
    ...rules,
  ];
  if (reasons.length > 0) return { action: 'keep', reason: reasons.join(', ') };
  return { action: 'expire', reason: partial ? 'partial, and no rule keeps it' : 'no rule keeps it' };
}

function decideBegun({ keptFor, expiringSince }: { keptFor: string | undefined; expiringSince: string }): Verdict {
  if (keptFor === undefined)
    return { action: 'expire', reason: `its expiry began at ${expiringSince} and is completed now` };
  const since = `its expiry had begun at ${expiringSince}: verify that its files are there`;
  return { action: 'keep', reason: `kept: ${keptFor} (${since})` };
}

interface KeptByRule {
  /** Text for a person, e.g. `weekly 8`. */
  rule: string;
  kept: BackupOutline[];
}

/** Both lists are newest first. */
interface TableHistory {
  /** The backups that have the table. */
  own: readonly BackupOutline[];
  /** The backups whose periods the rules count. */
  counting: readonly BackupOutline[];
  isInSet: boolean;
  isRetired: boolean;
}

function findKept(history: TableHistory, { policy, nowMs, calendar }: DatedOptions): KeptByRule[] {
  const own = history.own.filter(isCounted);
  const counting = history.counting.filter(isCounted);
  const keepNewest = (rule: keyof Retention, count: number, keyOf: (state: BackupOutline) => unknown): KeptByRule => {
    const periods = new Set([...new Set(counting.map(keyOf))].slice(0, count));
    // `delete` is true only for the first backup of a period, which is its newest.
    return { rule: `${rule} ${count}`, kept: own.filter((state) => periods.delete(keyOf(state))) };
  };
  const newest = history.isRetired ? [] : history.counting.slice(0, 1);
  const oldestMs = Math.min(nowMs, ...newest.map(startOf)) - policy.withinMs;
  const lasting = history.isInSet ? history.own : [];
  return [
    keepNewest('last', policy.last, (state) => state),
    keepNewest('daily', policy.daily, (state) => calendar.get(state)?.day),
    keepNewest('weekly', policy.weekly, (state) => calendar.get(state)?.week),
    keepNewest('monthly', policy.monthly, (state) => calendar.get(state)?.month),
    keepNewest('yearly', policy.yearly, (state) => calendar.get(state)?.year),
    {
      rule: `within ${formatDays(policy.withinMs)}`,
      kept: policy.withinMs === 0 ? [] : own.filter((state) => startOf(state) >= oldestMs),
    },
    { rule: 'last complete', kept: lasting.slice(0, 1) },
    { rule: 'last proven', kept: lasting.filter(({ provenAt }) => provenAt !== undefined).slice(0, 1) },
  ];
}

function isCounted({ record }: BackupOutline): boolean {
  return record.tags['base'] !== BASE_TAGS.base;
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
