import type { ArchivedWal, ChainBreak, HeldName } from '../../../workflows/contract/backup/archive.ts';
import type {
  GroupOutline,
  MissingWals,
  TickOutline,
} from '../../../workflows/contract/backup/records/archive-summary.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import type { FileEntry, FileGroup } from '../../hbase/file-store.ts';
import { toGroupPrefix } from '../catalogue/wal-archive-paths.ts';
import { type DamagedFile, type NamedTick, toStored } from '../catalogue/wal-archive.ts';

/** The most missing WALs and damaged files that a summary names, so that it stays small if the whole index is lost. */
const NAMED_MISSING = 3;
const NAMED_DAMAGED = 20;

export function toStamp({ bytes, modifiedMs }: FileEntry): string {
  return `${bytes} ${modifiedMs}`;
}

export function outlineTick({ name, tick }: NamedTick, stamp: string): TickOutline {
  const { at, windowMs, tables, isFiltered, continues, coveredFromMs, coveredToMs, gap, breaks, lineage, lineageMs } =
    tick;
  return {
    name,
    stamp,
    groups: [...new Set(tick.archived.map(toGroupPrefix))],
    tick: { at, windowMs, tables, isFiltered, continues, coveredFromMs, coveredToMs, gap, breaks, lineage, lineageMs },
  };
}

interface ReadGroup {
  wals: readonly ArchivedWal[];
  /** The ticks that have archived a WAL of the group. */
  ticks: readonly NamedTick[];
  damaged: DamagedFile[];
}

export function outlineGroup({ prefix, digest, files = [] }: FileGroup, read: ReadGroup): GroupOutline {
  const { wals, ticks, damaged } = read;
  const indexed = new Set(wals.map(({ name }) => name));
  const isMissing = (wal: HeldName): boolean => toGroupPrefix(wal) === prefix && !indexed.has(wal.name);
  const times = wals.flatMap(({ firstMs, lastMs }) => [firstMs ?? [], lastMs ?? []].flat());
  const oldest = {
    endedMs: Math.min(...wals.map(toEndedMs)),
    writtenMs: Math.min(...files.map(({ modifiedMs }) => modifiedMs)),
  };
  return {
    prefix,
    digest,
    wals: wals.length,
    bytes: wals.reduce((sum, wal) => sum + toStored(wal).bytes, 0),
    ...(times.length > 0 && { firstMs: Math.min(...times), lastMs: Math.max(...times) }),
    ...(wals.length > 0 && { oldest }),
    loads: wals.flatMap(listLoads),
    missing: ticks.flatMap(({ name, tick }) => toMissing(name, tick.archived.filter(isMissing))),
    damaged: damaged.slice(0, NAMED_DAMAGED),
  };
}

/**
 * The time of the WAL's last write, or of its start if it is empty. The WAL may be deleted once the archive's horizon
 * (the time before which WALs are not needed) is later than this.
 */
export function toEndedMs({ lastMs = 0, startedMs }: Pick<HeldName, 'lastMs' | 'startedMs'>): number {
  return Math.max(lastMs, startedMs);
}

/** Lists the bulk loads that a WAL's markers report, as breaks that a replay cannot cross. */
function listLoads({ tables, name }: ArchivedWal): ChainBreak[] {
  return tables
    .filter(({ bulkLoadFiles }) => bulkLoadFiles > 0)
    .map(({ table, firstMs, lastMs, firstLoadMs = firstMs, lastLoadMs = lastMs, bulkLoadFiles }) => {
      const why = `the rows of ${plural(bulkLoadFiles, 'bulk-loaded file')} are in no WAL (${name})`;
      return { table, kind: 'bulk-load', fromMs: firstLoadMs, toMs: lastLoadMs, why };
    });
}

function toMissing(tick: string, wals: HeldName[]): MissingWals[] {
  const newest = wals.toSorted((a, b) => (b.lastMs ?? b.startedMs) - (a.lastMs ?? a.startedMs));
  return wals.length === 0 ? [] : [{ tick, count: wals.length, newest: newest.slice(0, NAMED_MISSING) }];
}
