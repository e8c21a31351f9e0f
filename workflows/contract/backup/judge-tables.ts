/** The objectives of a set hold for each of its tables, so the table that is furthest behind decides (H112). */

import { formatDuration, formatSome } from '../quantities.ts';
import type { BackupPoint, TableBackups } from './catalogue.ts';
import type { BackupObjective } from './requests/watch-backups.ts';
import type { Trouble } from './set-status.ts';

interface TablesQuestion {
  /** The tables that the set has now. */
  tables: readonly TableBackups[];
  objective: BackupObjective;
  nowMs: number;
}

/** The oldest of these points, or undefined if no table has one. */
export function findOldest(tables: readonly TableBackups[], key: 'newest' | 'proven'): BackupPoint | undefined {
  return tables.flatMap((one) => one[key] ?? []).toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at))[0];
}

export function judgeAges({ tables, objective: { rpoMs = Infinity }, nowMs }: TablesQuestion): Trouble[] {
  const oldest = findOldest(tables, 'newest');
  const without = tables.filter(({ newest }) => newest === undefined);
  const late = tables.filter(({ newest }) => newest !== undefined && nowMs - Date.parse(newest.at) > rpoMs);
  const troubles: Trouble[] = [];
  if (oldest === undefined || without.length > 0)
    troubles.push({
      code: 'no-backup',
      level: 'error',
      message: `there is no complete backup${nameSome(without, tables)}`,
    });
  if (oldest !== undefined && late.length > 0) {
    const ages = `${formatDuration(nowMs - Date.parse(oldest.at))} old, the objective is ${formatDuration(rpoMs)}`;
    const why =
      oldest.source === undefined
        ? ''
        : `; it is of a standby, and as old as the writes that had arrived from ${oldest.source}`;
    const message = `overdue: the last complete backup${nameSome(late, tables)} is ${ages}${why}`;
    troubles.push({ code: 'overdue', level: 'error', message });
  }
  return troubles;
}

/** A new table counts as unproven only when its oldest backup is older than the objective. */
export function judgeProofs({ tables, objective: { provenMs = Infinity }, nowMs }: TablesQuestion): Trouble[] {
  const about = { code: 'unproven', level: 'warn' } as const;
  const oldest = findOldest(tables, 'proven');
  if (oldest === undefined) return [{ ...about, message: 'no backup is proven by a drill' }];
  const isLate = (point: BackupPoint | undefined): boolean =>
    point !== undefined && nowMs - Date.parse(point.at) > provenMs;
  const never = tables.filter((one) => one.proven === undefined && isLate(one.oldest));
  if (never.length > 0) return [{ ...about, message: `no backup${nameSome(never, tables)} is proven by a drill` }];
  const late = tables.filter(({ proven }) => isLate(proven));
  if (late.length === 0) return [];
  const ages = `${formatDuration(nowMs - Date.parse(oldest.at))} old, the objective is ${formatDuration(provenMs)}`;
  return [{ ...about, message: `the last drill that proved a restore${nameSome(late, tables)} is ${ages}` }];
}

function nameSome(some: readonly TableBackups[], all: readonly TableBackups[]): string {
  return some.length === all.length ? '' : ` of ${formatSome(some.map(({ table }) => table))}`;
}
