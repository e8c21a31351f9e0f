/**
 * Divides the store files of two snapshots into the common ones, which have the same bytes on both clusters, and the
 * others, whose cells have to be decoded and compared (H95).
 */
import type { FamilyName } from '../../../../workflows/contract/names.ts';
import type { Side } from '../../../../workflows/contract/run.ts';
import { type KeyRange, toKeyRanges } from '../../../comparing/key-ranges.ts';
import type { ListedFile, SnapshotRegion, StoreFileFacts } from '../../../hbase/store-file-verbs.ts';

export const SIDES: readonly Side[] = ['source', 'target'];

export interface ComparedFamily {
  name: FamilyName;
  maxVersions: number;
  /** Cells older than this have expired, or are about to. It is 0 with MIN_VERSIONS, which keeps cells of any age. */
  fromMs: number;
}

export interface PlannedFile extends KeyRange {
  path: string;
  bytes: number;
  /** The sequence ID that a server gives to each cell of a bulk-loaded file. */
  loadedSequenceId?: number;
}

export interface PlannedStore extends ComparedFamily {
  /** Oldest first. */
  files: Record<Side, PlannedFile[]>;
  /** The first `count` files of both sides have the same bytes. */
  common?: { count: number; newestTime: string; maxSequenceId: number; hasNoFamilyMarker?: true };
}

export interface PlannedRange extends KeyRange {
  stores: PlannedStore[];
  /**
   * Sample rows of the common files. They are read through the servers, to show that the servers can decode the files.
   */
  sample: string[];
  /** Why the range's files cannot be trusted to show what a reader sees. If set, the servers scan the range instead. */
  whyScanned?: string;
}

export interface Listings {
  regions: Record<Side, SnapshotRegion[]>;
  families: ComparedFamily[];
}

export interface KnownFiles extends Listings {
  /** By path. */
  facts: Record<Side, Map<string, StoreFileFacts>>;
  /** The pairs of a source file and a target file whose bytes are proven equal, each as `toPairKey` returns it. */
  samePairs: Set<string>;
  /** The cells of a source file written since this time may have reached the target a second time, by replication. */
  repeatedSinceMs?: number | undefined;
}

/** Two files with the same name, in stores that have the same region boundaries and no reference files. */
export type FilePair = Record<Side, ListedFile>;

interface StoreFile extends ListedFile {
  facts: StoreFileFacts;
  /** The file's sequence ID, as a region server computes it. */
  sequenceId: number;
  loadedSequenceId: number | undefined;
}

interface Overlap extends KeyRange {
  regions: Record<Side, SnapshotRegion>;
}

export function toPairKey({ source, target }: Record<Side, { path: string }>): string {
  return `${source.path}\n${target.path}`;
}

/** A snapshot that is taken during a split may contain both the parent region and its daughters. */
export function coversEachKeyOnce(regions: readonly SnapshotRegion[]): boolean {
  const sorted = sortRegions(regions);
  const isJoined = ({ startKey }: SnapshotRegion, at: number): boolean =>
    at === 0 ? startKey === '' : startKey !== '' && startKey === sorted[at - 1]?.endKey;
  return sorted.every(isJoined) && sorted.at(-1)?.endKey === '';
}

export function listFilePairs(listings: Listings): FilePair[] {
  return listOverlaps(listings).flatMap((overlap) => listings.families.flatMap(({ name }) => pairFiles(overlap, name)));
}

export function planRanges(known: KnownFiles): PlannedRange[] {
  return listOverlaps(known).map((overlap) => {
    const { startRow, stopRow } = overlap;
    const planned = known.families.map((family) => planStore(overlap, family, known));
    const whyScanned = planned.find((one) => one.whyScanned !== undefined)?.whyScanned;
    const sample = [...new Set(planned.flatMap((one) => one.sample))];
    const stores = planned.map(({ store }) => store);
    return { startRow, stopRow, stores, sample, ...(whyScanned !== undefined && { whyScanned }) };
  });
}

/** Returns the range with no file marked as common, so that all its files are decoded. */
export function withoutCommonFiles(range: PlannedRange): PlannedRange {
  return { ...range, sample: [], stores: range.stores.map(({ common: _common, ...store }) => store) };
}

export function listDecodedFiles({ stores }: PlannedRange, side: Side): PlannedFile[] {
  return stores.flatMap(({ files, common }) => files[side].slice(common?.count ?? 0));
}

export function listCommonFiles({ stores }: PlannedRange): PlannedFile[] {
  return stores.flatMap(({ files, common }) => files.source.slice(0, common?.count ?? 0));
}

/** Counts each file once, although several ranges share it after a split. */
export function sumDistinctBytes(files: readonly { path: string; bytes: number }[]): number {
  return [...new Map(files.map(({ path, bytes }) => [path, bytes])).values()].reduce((sum, bytes) => sum + bytes, 0);
}

/** Cuts the keys at the region boundaries of both sides, so that each range lies within one region on each side. */
function listOverlaps({ regions }: Listings): Overlap[] {
  const [source, target] = [sortRegions(regions.source), sortRegions(regions.target)];
  return toKeyRanges([...source, ...target]).map((range) => ({
    ...range,
    regions: { source: findRegion(source, range.startRow), target: findRegion(target, range.startRow) },
  }));
}

function findRegion(sorted: readonly SnapshotRegion[], row: string): SnapshotRegion {
  return sorted.findLast(({ startKey }) => startKey <= row)!;
}

function sortRegions(regions: readonly SnapshotRegion[]): SnapshotRegion[] {
  return regions.toSorted((a, b) => compare(a.startKey, b.startKey));
}

function listFiles(region: SnapshotRegion, family: FamilyName): ListedFile[] | undefined {
  return region.stores.find((store) => store.family === family)?.files;
}

/**
 * Pairs the files of a family that have the same name on both sides. It pairs none if either store has a reference file
 * from a split: a reference serves only half of the file that it points to, so equal files would prove nothing.
 */
function pairFiles({ regions: { source, target } }: Overlap, family: FamilyName): FilePair[] {
  const [here = [], there = []] = [listFiles(source, family), listFiles(target, family)];
  if (source.startKey !== target.startKey || source.endKey !== target.endKey) return [];
  if ([...here, ...there].some(({ half }) => half !== undefined)) return [];
  return here.flatMap((file) =>
    there.filter((other) => toOwnName(other) === toOwnName(file)).map((other) => ({ source: file, target: other })),
  );
}

function planStore(
  overlap: Overlap,
  family: ComparedFamily,
  known: KnownFiles,
): { store: PlannedStore; sample: string[]; whyScanned: string | undefined } {
  const [onSource = [], onTarget = []] = SIDES.map((side) =>
    (listFiles(overlap.regions[side], family.name) ?? []).map((file) => toStoreFile(file, known.facts[side])),
  );
  const pairs = pairFiles(overlap, family.name);
  const damaged = pairs.find((pair) => !known.samePairs.has(toPairKey(pair)));
  const whyScanned =
    findFlaw(overlap.regions.source, family.name, onSource) ??
    findFlaw(overlap.regions.target, family.name, onTarget) ??
    (damaged && `the file ${toOwnName(damaged.source)} has other bytes on the target`);
  // Ignore files whose cells have all expired. One side may already have deleted such a file, and that must not keep
  // the newer files from counting as common.
  const toLive = (files: StoreFile[]): StoreFile[] =>
    files.filter(({ facts }) => facts.cells > 0 && BigInt(facts.newestTime) >= family.fromMs).toSorted(compareFiles);
  const [source, target] = [toLive(onSource), toLive(onTarget)];
  const common = source.slice(0, pairs.length === 0 ? 0 : countCommon({ source, target }, known));
  const toPlanned = (files: StoreFile[]): PlannedFile[] => files.map((file) => toPlannedFile(file, overlap));
  const files = { source: toPlanned(source), target: toPlanned(target) };
  const sample = common.flatMap(({ facts }) =>
    [facts.firstRow ?? [], facts.middleRow ?? [], facts.lastRow ?? []].flat(),
  );
  return {
    store: { ...family, files, ...(common.length > 0 && { common: describeCommon(common) }) },
    sample,
    whyScanned,
  };
}

/** Derives the sequence IDs as `HStoreFile.open` does (HB244). `findFlaw` rules out the links that it misreads. */
function toStoreFile(file: ListedFile, known: Map<string, StoreFileFacts>): StoreFile {
  const facts = known.get(file.path)!;
  const loadedAs = /SeqId_(\d+)_/.exec(toOwnName(file))?.[1];
  const isLoaded = loadedAs !== undefined || facts.bulkLoadMs !== undefined;
  const stored = loadedAs === undefined ? facts.maxSequenceId : Number(loadedAs);
  const own = stored === undefined ? -1 : stored + (file.half?.isTop ? 1 : 0);
  const sequenceId = isLoaded && facts.keepsSequenceIds ? own + 1 : own;
  return { ...file, facts, sequenceId, loadedSequenceId: isLoaded && !facts.keepsSequenceIds ? sequenceId : undefined };
}

/** Sorts like HBase's comparator `SEQ_ID`. */
function compareFiles(a: StoreFile, b: StoreFile): number {
  return (
    a.sequenceId - b.sequenceId ||
    b.facts.bytes - a.facts.bytes ||
    compare(a.facts.bulkLoadMs ?? Infinity, b.facts.bulkLoadMs ?? Infinity) ||
    compare(a.name, b.name)
  );
}

/** Counts the oldest files that are equal, and in the same order, on both sides. */
function countCommon(files: Record<Side, StoreFile[]>, { samePairs, repeatedSinceMs = Infinity }: KnownFiles): number {
  const isSame = (source: StoreFile, at: number): boolean => {
    const target = files.target[at];
    return target !== undefined && samePairs.has(toPairKey({ source, target }));
  };
  const countWhile = (holds: typeof isSame): number => {
    const end = files.source.findIndex((file, at) => !holds(file, at));
    return end < 0 ? files.source.length : end;
  };
  let count = countWhile(isSame);
  // The cells of a source file that was written since `repeatedSinceMs` were also shipped by replication, so the
  // target's newer files may repeat them. Do not count that source file as common. Otherwise its cells would be decoded
  // only on the target, and look like differences.
  if (count < files.target.length)
    count = Math.min(
      count,
      countWhile(({ facts }) => facts.modifiedMs < repeatedSinceMs),
    );
  // Files with the same sequence ID must be either all common or all decoded. A date-tiered or striped compaction
  // writes several such files, and none of them is older than the others.
  const cutsOneId = (side: Side): boolean => files[side][count]?.sequenceId === files[side][count - 1]?.sequenceId;
  while (count > 0 && SIDES.some(cutsOneId)) count -= 1;
  return count;
}

function describeCommon(files: readonly StoreFile[]): NonNullable<PlannedStore['common']> {
  const newest = files.map(({ facts }) => BigInt(facts.newestTime)).reduce((a, b) => (a > b ? a : b));
  const ids = files.map(
    ({ facts, sequenceId, loadedSequenceId }) => loadedSequenceId ?? Math.max(sequenceId, facts.maxCellSequenceId ?? 0),
  );
  return {
    count: files.length,
    newestTime: String(newest),
    maxSequenceId: Math.max(...ids),
    ...(files.every(({ facts }) => facts.familyMarkers === 0) && { hasNoFamilyMarker: true }),
  };
}

function findFlaw(region: SnapshotRegion, family: FamilyName, files: readonly StoreFile[]): string | undefined {
  if (listFiles(region, family) === undefined) return `a region has no store for the family ${family}`;
  // A snapshot can list a file that a compaction has replaced. A region drops that file when it opens, unless a clone
  // has given the file another name. So the snapshot's list does not show whether readers see its cells (HB247).
  const replaced = new Set(files.flatMap(({ facts }) => facts.replaces));
  const stale = files.find((file) => replaced.has(file.name) || (!file.half && replaced.has(toOwnName(file))));
  if (stale) return `the file ${stale.name} is listed beside the result of its compaction`;
  // A server searches a link's whole name for a sequence ID, and that name begins with the name of a table. Which of two
  // matches it takes depends on the version (HB272).
  const misread = files.find(({ name }) => /SeqId_.*=/.test(name));
  if (misread) return `a server takes a part of the name of the link ${misread.name} for a sequence ID`;
  const resized = files.find(({ half, bytes, facts }) => half === undefined && bytes !== facts.bytes);
  if (resized) return `the file ${resized.name} does not have the length that its server knows`;
  const stray = files.find((file) => hasRowsOutside(file, region));
  return stray && `the file ${stray.name} has rows outside of its region`;
}

/** Rows outside of the region's key range are visible to a scan, but not to a get. */
function hasRowsOutside({ half, facts }: StoreFile, { startKey, endKey }: SnapshotRegion): boolean {
  const { firstRow, lastRow } = facts;
  if (firstRow === undefined || lastRow === undefined) return false;
  if (half && (half.isTop ? lastRow < half.splitRow : firstRow >= half.splitRow)) return false;
  const beginsInside = firstRow >= startKey || (half?.isTop === true && half.splitRow >= startKey);
  const endsInside = endKey === '' || lastRow < endKey || (half?.isTop === false && half.splitRow <= endKey);
  return !beginsInside || !endsInside;
}

function toPlannedFile({ path, facts, half, loadedSequenceId }: StoreFile, range: KeyRange): PlannedFile {
  const isBottom = half?.isTop === false;
  // If the split row is empty, the bottom half has no rows. But an empty stop row would mean "no limit", so use the
  // lowest possible key instead, `00` in hex.
  const splitRow = isBottom && half.splitRow === '' ? '00' : (half?.splitRow ?? '');
  return {
    path,
    bytes: facts.bytes,
    startRow: !isBottom && splitRow > range.startRow ? splitRow : range.startRow,
    stopRow: isBottom && (range.stopRow === '' || splitRow < range.stopRow) ? splitRow : range.stopRow,
    ...(loadedSequenceId !== undefined && { loadedSequenceId }),
  };
}

function toOwnName({ path }: ListedFile): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

function compare<T extends string | number>(a: T, b: T): number {
  return a < b ? -1 : Number(a > b);
}
