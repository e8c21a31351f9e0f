import { formatDuration, toIso } from '../quantities.ts';
import { type ArchiveOverview, BASE_TAGS } from './archive.ts';
import type { BackupSummary } from './record.ts';
import type { ArchiveStatus, Trouble } from './set-status.ts';
import type { BackupObjective } from './requests/watch-backups.ts';

interface ArchiveQuestion {
  archive: ArchiveOverview;
  objective: BackupObjective;
  nowMs: number;
  /** Tables that clients do not use on this cluster. They get no more writes, so they need no new base backup. */
  unused: readonly string[];
  /** The set's backups. */
  backups: readonly BackupSummary[];
}

/**
 * The archive counts as behind if it has not run for this many intervals of its schedule, plus `TICK_MS`. The latter
 * allows for the time that a run takes.
 */
const MISSED_TICKS = 3;
const TICK_MS = 600_000;

/** Judges a set's WAL archive: whether the restore window has gaps, and whether WALs are still being archived. */
export function judgeArchive(question: ArchiveQuestion): {
  status: ArchiveStatus;
  troubles: Trouble[];
} {
  const { archive, nowMs, unused, backups } = question;
  const { spans, windowMs, lastTickAt, wals, bytes, tables } = archive;
  const gaps = findGaps(archive, nowMs);
  const coveredToMs = spans.at(-1)?.toMs;
  const status: ArchiveStatus = {
    lastTickAt,
    coveredToMs,
    windowMs,
    gaps: gaps.length,
    walsUri: archive.walsUri,
    wals,
    bytes,
    tables: tables.map(({ table, intervals }) => ({
      table,
      intervals: intervals.map(({ fromMs, toMs, endsBy }) => ({ fromMs, toMs, endsBy })),
    })),
  };
  const troubles = [
    ...gaps.filter((gap) => !isAnswered(gap, backups)).map(toTrouble),
    ...judgeTick(question),
    ...judgeTables({ ...archive, tables: tables.filter(({ table }) => !unused.includes(table)) }),
    ...toDamage(archive),
  ];
  return { status, troubles };
}

interface Gap {
  fromMs: number;
  toMs: number;
  why: string;
}

/** The gaps in the window. One that comes before every restorable instant has removed none, and does not count. */
function findGaps({ spans, windowMs, tables }: ArchiveOverview, nowMs: number): Gap[] {
  const firstMs = Math.min(...tables.flatMap(({ intervals }) => intervals.at(0)?.fromMs ?? []));
  return spans
    .slice(0, -1)
    .map(({ toMs, endsBy }, index) => ({ fromMs: toMs, toMs: spans[index + 1]?.fromMs ?? toMs, why: endsBy }))
    .filter(({ toMs }) => toMs >= Math.max(firstMs, nowMs - windowMs));
}

/**
 * Nothing can fill a gap, so its problem ends with the next backup. The base that the archive starts by itself does not
 * count, since it may come before anyone was told.
 */
function isAnswered(gap: Gap, backups: readonly BackupSummary[]): boolean {
  return backups.some(({ startMs, tags }) => startMs >= gap.toMs && tags['base'] !== BASE_TAGS.base);
}

/** The `subject` is the gap's start, which never changes, so that later checks recognise the same gap. */
function toTrouble({ fromMs, toMs, why }: Gap): Trouble {
  const message = `a gap in the WALs: no instant between ${toIso(fromMs)} and ${toIso(toMs)} can be restored; ${why}. This problem ends with the next backup of the set`;
  return { code: 'wal-gap', subject: toIso(fromMs), level: 'error', message };
}

function judgeTick({ archive: { lastTickAt }, objective: { archiveEveryMs }, nowMs }: ArchiveQuestion): Trouble[] {
  if (archiveEveryMs === undefined) return [];
  const about = { code: 'wal-behind', level: 'error' } as const;
  if (lastTickAt === undefined) return [{ ...about, message: 'no WAL was archived yet' }];
  const ageMs = nowMs - Date.parse(lastTickAt);
  if (ageMs <= MISSED_TICKS * archiveEveryMs + TICK_MS) return [];
  const message = `WALs were last archived ${formatDuration(ageMs)} ago, but should be archived every ${formatDuration(archiveEveryMs)}`;
  return [{ ...about, message }];
}

/** Finds tables that cannot be restored up to the end of the archive, because they need a new base backup. */
function judgeTables({ tables, spans }: ArchiveOverview): Trouble[] {
  const endMs = spans.at(-1)?.toMs;
  if (endMs === undefined) return [];
  return tables.flatMap(({ table, intervals, ended }): Trouble[] => {
    const last = intervals.at(-1);
    if (ended || (last !== undefined && last.toMs >= endMs)) return [];
    const why = last === undefined ? 'no backup exists that its WALs continue' : last.endsBy;
    const message = `${table} cannot be restored to ${toIso(endMs)}: ${why}`;
    return [{ code: 'wal-gap', subject: table, level: 'warn', message }];
  });
}

function toDamage({ damaged }: ArchiveOverview): Trouble[] {
  return damaged.map(({ path, why }) => {
    return { code: 'damaged', subject: path, level: 'error', message: `${path} is damaged: ${why}` } as const;
  });
}
