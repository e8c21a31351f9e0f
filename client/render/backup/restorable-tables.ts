import type { TableBackups } from '../../../workflows/contract/backup/catalogue.ts';
import type { ArchiveStatus, SetStatus } from '../../../workflows/contract/backup/set-status.ts';
import { formatSome, plural, toIso } from '../../../workflows/contract/quantities.ts';

const NAMED_TABLES = 4;
const NAMED_INTERVALS = 3;

/** Says to which times each table can be restored. Tables with the same times share an entry, so 80 fit a screen. */
export function listRestorable({ tables, archive }: SetStatus): [tables: string, times: string][] {
  const intervals = new Map(archive?.tables.map((one) => [one.table, one.intervals]));
  const groups = Map.groupBy(tables, (one) =>
    [formatBackups(one), ...formatIntervals(intervals.get(one.table) ?? [])].join('; '),
  );
  return [...groups]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([times, group]) => [
      formatSome(
        group.map(({ table }) => table),
        NAMED_TABLES,
      ),
      times,
    ]);
}

function formatBackups({ backups, oldest, newest, hasLeft }: TableBackups): string {
  if (oldest === undefined || newest === undefined) return 'nothing can be restored';
  const times = backups === 1 ? `of ${toSecond(newest.at)}` : `from ${toSecond(oldest.at)} to ${toSecond(newest.at)}`;
  return `${plural(backups, 'backup')} ${times}${hasLeft ? ', no longer in the set' : ''}`;
}

/** Rounds inwards, so that each printed time can be given to `--to`. */
function formatIntervals(all: ArchiveStatus['tables'][number]['intervals']): string[] {
  const ranges = all.flatMap(({ fromMs, toMs }) => {
    const firstMs = Math.ceil(fromMs / 1_000) * 1_000;
    return firstMs > toMs ? [] : `from ${toSecond(toIso(firstMs))} to ${toSecond(toIso(toMs))}`;
  });
  if (ranges.length === 0) return [];
  const earlier = ranges.length - NAMED_INTERVALS;
  const more = earlier > 0 ? `, and in ${plural(earlier, 'earlier range')}` : '';
  return [`any instant ${ranges.slice(-NAMED_INTERVALS).join(', ')}${more}`];
}

function toSecond(iso: string): string {
  return iso.replace(/\.\d+Z$/, 'Z');
}
