import type { ClockBounds } from '../../../facts/read-clocks.ts';
import type { FileEvent } from '../../../hbase/backup-verbs.ts';
import type { RegionFiles } from '../../../hbase/table-verbs.ts';

/** The store files that the regions of a table read, by encoded region name, when its rows were last proven. */
export interface ProvenFiles {
  listedAt: ClockBounds;
  regions: Record<string, string[]>;
  /**
   * The table was READONLY, so it had no edits that a region could recover. It may have been disabled since, and closed
   * its regions before the window began (H105).
   */
  wasFenced?: true;
}

export interface FileHistory {
  proven: ProvenFiles;
  /** The markers in the WALs of the window. They may begin before `proven` was listed, and end before `listed` was. */
  events: readonly FileEvent[];
  /**
   * Markers from after the window. They can explain a change in `listed`. But a marker may also be newer than `listed`,
   * so its file does not count as lost if `listed` lacks it.
   */
  laterEvents?: readonly FileEvent[];
  listed: readonly RegionFiles[];
}

/**
 * The regions that have gained or lost a store file without a flush, a compaction or a bulk load that explains it
 * (H53).
 */
export function findUnexplainedRegions({ proven, events, laterEvents = [], listed }: FileHistory): string[] {
  const [inWindow, later] = [groupByRegion(events), groupByRegion(laterEvents)];
  const filesNow = new Map(listed.map(({ region, files }) => [region, files]));
  return [...new Set([...filesNow.keys(), ...inWindow.keys()])].filter((region) => {
    const own = inWindow.get(region) ?? [];
    const now = filesNow.get(region);
    // Check the files at each opening of the region, and in the listing. A region that has split since the proof is not
    // in the listing, so only the markers of its openings show its files.
    const checks = [
      ...own.filter(({ kind, atMs }) => kind === 'opened' && atMs >= proven.listedAt.newestMs),
      ...(now === undefined ? [] : [{ files: now, atMs: Infinity }]),
    ];
    const past = { before: proven.regions[region] ?? [], sinceMs: proven.listedAt.oldestMs, events: own };
    const all = [...own, ...(later.get(region) ?? [])];
    const allowed = new Set([...past.before, ...filesOf(all, 'written'), ...listRecovered(all, proven)]);
    const replaced = new Set(filesOf(all, 'replaced'));
    return checks.some(({ files, atMs }) => {
      const found = new Set(files);
      const isLost = (file: string): boolean => !found.has(file) && !replaced.has(file);
      return files.some((file) => !allowed.has(file)) || listAcquired(past, atMs).some(isLost);
    });
  });
}

/**
 * Returns the listing from which the next window starts. A region that did not respond gets the files that its markers
 * imply.
 */
export function toProvenRegions(
  listed: readonly RegionFiles[],
  { proven, events = [] }: Partial<Pick<FileHistory, 'proven' | 'events'>> = {},
): ProvenFiles['regions'] {
  const byRegion = groupByRegion(events);
  const entries = listed.flatMap(({ region, files }): [string, string[]][] => {
    if (files !== undefined) return [[region, files]];
    if (proven === undefined) return [];
    const own = byRegion.get(region) ?? [];
    const replaced = new Set(filesOf(own, 'replaced'));
    const past = { before: proven.regions[region] ?? [], sinceMs: proven.listedAt.oldestMs, events: own };
    return [[region, [...new Set(listAcquired(past, Infinity))].filter((file) => !replaced.has(file))]];
  });
  return Object.fromEntries(entries);
}

interface RegionPast {
  before: readonly string[];
  sinceMs: number;
  events: readonly FileEvent[];
}

/** The files that a region had at some time between its proof and `untilMs`. */
function listAcquired({ before, sinceMs, events }: RegionPast, untilMs: number): string[] {
  const between = events.filter(({ atMs }) => atMs >= sinceMs && atMs < untilMs);
  return [...before, ...filesOf(between, 'written'), ...filesOf(between, 'opened')];
}

/**
 * Returns the files of regions that opened without a preceding close. Such a region is new, or its server has crashed.
 * It opens with reference files, or with files of recovered edits. HBase writes no marker when it creates either kind
 * (HB135), so these files count as explained.
 */
function listRecovered(events: readonly FileEvent[], { wasFenced }: ProvenFiles): string[] {
  const turns = events.filter(({ kind }) => kind === 'opened' || kind === 'closed').toSorted((a, b) => a.atMs - b.atMs);
  const unclosed = turns.filter((_, index) => (index === 0 ? !wasFenced : turns[index - 1]?.kind !== 'closed'));
  return filesOf(unclosed, 'opened');
}

function filesOf(events: readonly FileEvent[], kind: FileEvent['kind']): string[] {
  return events.filter((event) => event.kind === kind).flatMap(({ files }) => files);
}

function groupByRegion(events: readonly FileEvent[]): Map<string, FileEvent[]> {
  return Map.groupBy(events, ({ region }) => region);
}
