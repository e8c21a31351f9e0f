import type { ArchivedWal, ArchiveTick, HeldName } from '../../../workflows/contract/backup/archive.ts';
import type { TickLineage } from '../wals/tick-lineage.ts';
import type { PeerId } from '../../../workflows/contract/names.ts';
import { digestOf } from '../../digest.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileEntry, FileGroup, FileStore } from '../../hbase/file-store.ts';
import { inParallel } from '../../in-parallel.ts';
import {
  boundReads,
  type CatalogueStore,
  ensureFile,
  listNames,
  listVisible,
  requireUndamaged,
} from './catalogue-store.ts';
import { createLeases, type Leases } from './leases.ts';
import { type ArchiveFile, parseArchive, parseHolder, parseLineage, parseTick, parseWal } from './parse-archive.ts';
import type { ParsedFile } from '../../parse-file.ts';
import {
  createWalArchivePaths,
  GROUP_DIGITS,
  toArchivesFolder,
  toGroupPrefix,
  type WalArchivePaths,
} from './wal-archive-paths.ts';
import type { CatalogueSummary } from '../../../workflows/contract/backup/catalogue.ts';
import { createCataloguePaths } from './catalogue-paths.ts';

/**
 * The number of file names in one page of the index listing, about 3 MB. Pages are large because the agent has to list
 * the folder from its beginning for each page.
 */
const NAMES_IN_A_PAGE = 20_000;
/**
 * WALs are removed in groups of this size, their index entries first. So a crash can leave up to this many WALs without
 * an entry.
 */
const REMOVED_AT_ONCE = 32;

export interface WalArchiveOptions {
  /** File access through the gateway of a cluster that can read the root. */
  files: FileStore;
  /** Full URI of the backup root. */
  rootUri: string;
  set: string;
  nowMs: () => number;
}

export interface NamedTick {
  name: string;
  tick: ArchiveTick;
}

/** An archive file that cannot be read. Its content is unknown, so no restore may depend on the time that it covers. */
export interface DamagedFile {
  path: string;
  why: string;
}

/**
 * The stages of a holder, a disabled peer that makes HBase keep WALs: `noted` before the peer is added, `held` once
 * every server keeps WALs for it, and `released` once all its WALs are safe, just before the peer is removed.
 */
export type HolderStage = 'noted' | 'held' | 'released';
export interface ArchiveHolder {
  number: number;
  id: PeerId;
  stages: ReadonlySet<HolderStage>;
}

/** The WALs of one set in a backup root, and what its ticks have seen. Every file is created once (H47). */
export interface WalArchive {
  readonly paths: WalArchivePaths;
  readonly store: CatalogueStore;
  /** The leases that let only one tick (one run of the archive) work at a time. */
  readonly leases: Leases;
  /**
   * Creates `archive.json` if it is missing, and returns the stored one.
   *
   * @throws Failure `root.other-cluster` if it belongs to another cluster.
   */
  ensureArchive(file: ArchiveFile): Promise<ArchiveFile>;
  readArchive(): Promise<ArchiveFile | undefined>;
  /** The holders that are not released, plus the newest holder. Oldest first. */
  listHolders(): Promise<ArchiveHolder[]>;
  markHolder(holder: { number: number; id: PeerId; by: string }, stage: HolderStage): Promise<void>;
  readWal(wal: HeldName): Promise<ArchivedWal | undefined>;
  writeWal(wal: ArchivedWal): Promise<void>;
  /**
   * Lists the whole index, which has one entry file for each WAL. Entries come page by page, sorted by the WAL's start
   * time in their names. After a clock jump, a WAL that sorts later may hold older writes.
   *
   * @param known - The digests of the groups that the caller already has, by the name prefix that a group's entries
   * share. A group whose digest has not changed is returned without its files.
   */
  listIndex(known?: Record<string, string>): AsyncIterable<FileGroup[]>;
  /** The file names of the entries whose WALs began at this time or later. */
  listEntriesSince(startedMs: number): Promise<string[]>;
  /** Reads index entries by file name. One that was deleted since the listing is left out. */
  readWals(files: readonly { name: string }[]): Promise<{ wals: ArchivedWal[]; damaged: DamagedFile[] }>;
  /** Returns the tick with its name. If the same run has already written a tick, that one is returned. */
  appendTick(tick: ArchiveTick): Promise<NamedTick>;
  /** Oldest first. */
  listTicks(): Promise<FileEntry[]>;
  /** Reads ticks by the names from `listTicks`. One that was deleted since the listing is left out. */
  readTicks(ticks: readonly { name: string }[]): Promise<{ ticks: NamedTick[]; damaged: DamagedFile[] }>;
  /** undefined for an archive without ticks. @throws Failure `backup.damaged`. */
  readLastTick(): Promise<NamedTick | undefined>;
  /**
   * Stores the lineage, the state of each table as a tick saw it. Returns the digest by which `readLineage` finds it.
   */
  writeLineage(tables: TickLineage[]): Promise<string>;
  readLineage(digest: string): Promise<TickLineage[]>;
  /** Records a new horizon: WALs from before `ms` may be gone. Call it before deleting any. */
  raiseHorizon(ms: number): Promise<void>;
  /** Returns the time before which WALs may be gone, or 0 if no WAL was ever deleted. */
  readHorizon(): Promise<number>;
  /**
   * Removes the index entry first: a WAL without an entry is ignored, but an entry without its WAL would mislead a
   * restore.
   */
  removeWals(wals: readonly StoredName[]): Promise<void>;
  removeTick(name: string): Promise<void>;
  /** Removes the summaries, ticks, index and WALs. The notes of the holders stay. */
  removeAll(): Promise<void>;
}

export function createWalArchive({ files, rootUri, set, nowMs }: WalArchiveOptions): WalArchive {
  const paths = createWalArchivePaths(rootUri, set);
  const nowIso = (): string => new Date(nowMs()).toISOString();
  const root = { ...createCataloguePaths(rootUri), leases: paths.leases };
  const store: CatalogueStore = { files: boundReads(files), paths: root, nowIso };
  return {
    paths,
    store,
    leases: createLeases(store),
    ensureArchive: (file) => ensureArchive(store, paths, file),
    readArchive: () => readArchive(store, paths),
    listHolders: () => listHolders(store, paths),
    markHolder: async ({ number, id, by }, stage) => {
      const path = `${paths.holders}/${String(number).padStart(6, '0')}~${stage}.json`;
      await store.files.create(path, JSON.stringify({ formatVersion: 1, id, at: nowIso(), by }));
    },
    readWal: async (wal) => {
      const path = paths.entry(wal);
      const text = await store.files.read(path);
      return text === undefined ? undefined : requireUndamaged(path, parseWal(text));
    },
    writeWal: (wal) => ensureFile(store, { path: paths.entry(wal), content: JSON.stringify(wal) }),
    listIndex: (known = {}) => listIndex(files, paths, known),
    listEntriesSince: (startedMs) => listEntriesSince(files, paths, startedMs),
    readWals: (listed) => readWals(store, paths, listed),
    appendTick: (tick) => appendTick(store, paths, tick),
    listTicks: () => listTicks(store, paths),
    readTicks: (ticks) => readTicks(store, paths, ticks),
    readLastTick: async () => {
      const name = (await listTickNames(store, paths)).at(-1);
      return name === undefined ? undefined : { name, tick: await readTick(store, paths, name) };
    },
    writeLineage: async (tables) => {
      const content = { formatVersion: 1, tables };
      const digest = digestOf(content);
      await ensureFile(store, { path: paths.lineage(digest), content: JSON.stringify(content) });
      return digest;
    },
    readLineage: (digest) => readLineage(store, paths.lineage(digest)),
    raiseHorizon: async (ms) => {
      await store.files.create(`${paths.horizons}/${toHorizonName(ms)}`, JSON.stringify({ at: nowIso() }));
    },
    readHorizon: async () => {
      const newest = (await listNames(store, paths.horizons)).at(-1);
      return newest === undefined ? 0 : Number.parseInt(newest, 10);
    },
    removeWals: (wals) => removeWals(files, paths, wals),
    removeTick: async (name) => {
      await store.files.remove(paths.tick(name));
    },
    removeAll: async () => {
      for (const folder of [paths.summaries, paths.ticks, paths.index, paths.wals])
        await store.files.remove(folder, { recursive: true });
    },
  };
}

/** Length and digest of the file in the root. */
export function toStored(wal: Pick<ArchivedWal, 'bytes' | 'sha256' | 'gzip'>): { bytes: number; sha256: string } {
  return wal.gzip ?? wal;
}

/** Sets that have an archive in the root. */
export async function listArchives(files: FileStore, rootUri: string): Promise<string[]> {
  return (await readArchiveFiles(files, { rootUri, isWanted: () => true })).map(({ set }) => set);
}

export async function readArchiveFiles(
  files: FileStore,
  { rootUri, isWanted }: { rootUri: string; isWanted: (folder: string) => boolean },
): Promise<ArchiveFile[]> {
  const folder = toArchivesFolder(rootUri);
  const names = (await files.list(folder)).map(({ name }) => name).filter(isWanted);
  const found = await Promise.all(
    names.map(async (name) => {
      const path = `${folder}/${name}/archive.json`;
      const text = await files.read(path);
      return text === undefined ? undefined : requireUndamaged(path, parseArchive(text));
    }),
  );
  return found.filter((one) => one !== undefined);
}

async function ensureArchive(store: CatalogueStore, paths: WalArchivePaths, file: ArchiveFile): Promise<ArchiveFile> {
  await store.files.create(paths.archive, JSON.stringify(file));
  const standing = await readArchive(store, paths);
  if (!standing) throw new Failure('root.unusable', `${paths.archive} was written, but does not exist.`);
  if (standing.clusterId === file.clusterId) return standing;
  const message = `${paths.archive} belongs to the cluster with ID ${standing.clusterId}, and this cluster has ID ${file.clusterId}: both have begun it at the same time. The next run gets an archive of its own.`;
  throw new Failure('root.other-cluster', message);
}

async function readArchive(store: CatalogueStore, paths: WalArchivePaths): Promise<ArchiveFile | undefined> {
  const text = await store.files.read(paths.archive);
  return text === undefined ? undefined : requireUndamaged(paths.archive, parseArchive(text));
}

async function readLineage(store: CatalogueStore, path: string): Promise<TickLineage[]> {
  const text = await store.files.read(path);
  if (text === undefined) throw new Failure('backup.damaged', `${path} is missing.`);
  return requireUndamaged(path, parseLineage(text)).tables;
}

/**
 * Each tick adds a holder, so there are many. To save reads, the file names are used to tell which holders are
 * released. A released holder's file is read only if that holder is the newest of all.
 */
async function listHolders(store: CatalogueStore, { holders }: WalArchivePaths): Promise<ArchiveHolder[]> {
  const all = groupHolderNotes(await store.files.list(holders));
  const found: ArchiveHolder[] = [];
  for (const holder of all.filter((one) => !one.notes.has('released') || one === all.at(-1))) {
    const [note] = holder.notes.values();
    const path = `${holders}/${note?.name}`;
    const text = await store.files.read(path);
    if (text === undefined) continue;
    const { id } = requireUndamaged(path, parseHolder(text));
    found.push({ number: holder.number, id, stages: new Set(holder.notes.keys()) });
  }
  return found;
}

/** Groups the files of the `holders` folder by holder, oldest first. A holder has one file for each stage reached. */
export function groupHolderNotes(
  files: readonly FileEntry[],
): { number: number; notes: Map<HolderStage, FileEntry> }[] {
  const byNumber = new Map<number, Map<HolderStage, FileEntry>>();
  for (const file of files) {
    const [, digits, stage] = /^(\d+)~(noted|held|released)\.json$/.exec(file.name) ?? [];
    if (digits === undefined) continue;
    byNumber.getOrInsert(Number(digits), new Map()).set(stage as HolderStage, file);
  }
  return [...byNumber].map(([number, notes]) => ({ number, notes })).toSorted((a, b) => a.number - b.number);
}

async function* listIndex(
  files: FileStore,
  { index }: WalArchivePaths,
  known: Record<string, string>,
  afterPrefix?: string,
): AsyncIterable<FileGroup[]> {
  let after = afterPrefix;
  do {
    const page = await files.listGroups(index, { prefixLength: GROUP_DIGITS, known, limit: NAMES_IN_A_PAGE, after });
    yield page.groups;
    after = page.last;
  } while (after !== undefined);
}

async function listEntriesSince(files: FileStore, paths: WalArchivePaths, startedMs: number): Promise<string[]> {
  if (startedMs === Infinity) return [];
  const before = String(Number(toGroupPrefix({ startedMs, name: '' })) - 1).padStart(GROUP_DIGITS, '0');
  const names: string[] = [];
  for await (const page of listIndex(files, paths, {}, before))
    for (const { name } of page.flatMap((group) => group.files ?? [])) names.push(name);
  return names.filter((name) => Number.parseInt(name, 10) >= startedMs);
}

async function readWals(store: CatalogueStore, { index }: WalArchivePaths, files: readonly { name: string }[]) {
  const found = await readAll(store, { folder: index, names: files.map(({ name }) => name), parse: parseWal });
  return { wals: found.flatMap(({ value }) => value ?? []), damaged: found.flatMap(({ damaged }) => damaged ?? []) };
}

type StoredName = HeldName & Pick<ArchivedWal, 'gzip'>;

async function removeWals(files: FileStore, paths: WalArchivePaths, wals: readonly StoredName[]): Promise<void> {
  for (let done = 0; done < wals.length; done += REMOVED_AT_ONCE) {
    const items = wals.slice(done, done + REMOVED_AT_ONCE);
    const isRemoved =
      (await files.removeInBulk(items.map((wal) => paths.entry(wal)))) &&
      (await files.removeInBulk(items.map((wal) => paths.wal(wal))));
    await inParallel({ items, limit: REMOVED_AT_ONCE }, async (wal) => {
      if (!isRemoved) for (const path of [paths.entry(wal), paths.wal(wal)]) await files.remove(path);
      // A killed tick may have left a second copy of the WAL, in the other form (with or without gzip). It is not
      // removed in bulk: in a versioned bucket, that would leave a delete marker even if there is no such file.
      await files.remove(paths.wal({ ...wal, gzip: !wal.gzip }));
    });
  }
}

async function listTicks(store: CatalogueStore, { ticks }: WalArchivePaths): Promise<FileEntry[]> {
  return (await listVisible(store, ticks)).map((file) => ({ ...file, name: file.name.replace(/\.json$/, '') }));
}

async function readTicks(store: CatalogueStore, paths: WalArchivePaths, ticks: readonly { name: string }[]) {
  const names = ticks.map(({ name }) => `${name}.json`);
  const found = await readAll(store, { folder: paths.ticks, names, parse: parseTick });
  return {
    ticks: found.flatMap(({ name, value }) => (value ? [{ name: name.replace(/\.json$/, ''), tick: value }] : [])),
    damaged: found.flatMap(({ damaged }) => damaged ?? []),
  };
}

async function readAll<T>(
  store: CatalogueStore,
  { folder, names, parse }: { folder: string; names: string[]; parse: (text: string) => ParsedFile<T> },
): Promise<{ name: string; value?: T; damaged?: DamagedFile }[]> {
  return Promise.all(
    names.map(async (name) => {
      const path = `${folder}/${name}`;
      const text = await store.files.read(path);
      // An expiry has removed the file since it was listed.
      if (text === undefined) return { name };
      const parsed = parse(text);
      return 'value' in parsed ? { name, value: parsed.value } : { name, damaged: { path, why: parsed.damage } };
    }),
  );
}

async function listTickNames(store: CatalogueStore, paths: WalArchivePaths): Promise<string[]> {
  return (await listTicks(store, paths)).map(({ name }) => name);
}

async function readTick(store: CatalogueStore, paths: WalArchivePaths, name: string): Promise<ArchiveTick> {
  const path = paths.tick(name);
  const text = await store.files.read(path);
  if (text === undefined) throw new Failure('backup.damaged', `${path} was listed, but does not exist any more.`);
  return requireUndamaged(path, parseTick(text));
}

async function appendTick(store: CatalogueStore, paths: WalArchivePaths, tick: ArchiveTick): Promise<NamedTick> {
  const names = await listTickNames(store, paths);
  const mine = names.find((name) => name.endsWith(`~${tick.runId}`));
  if (mine !== undefined) return { name: mine, tick: await readTick(store, paths, mine) };
  const newestMs = readTickMs(names.at(-1) ?? '');
  const at = newestMs >= Date.parse(tick.at) ? new Date(newestMs + 1).toISOString() : tick.at;
  const name = `${at.replace(/[-:.]/g, '')}~${tick.runId}`;
  const appended = { ...tick, at };
  await ensureFile(store, { path: paths.tick(name), content: JSON.stringify(appended) });
  return { name, tick: appended };
}

/** Returns NaN if the name is not that of a tick. */
function readTickMs(name: string): number {
  return Date.parse(name.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\d{3})Z~.*$/, '$1-$2-$3T$4:$5:$6.$7Z'));
}

function toHorizonName(ms: number): string {
  return `${String(Math.floor(ms)).padStart(13, '0')}.json`;
}

/** The sets with archived WALs. An unreadable archive is reported as damage. */
export async function readArchives(
  files: FileStore,
  rootUri: string,
): Promise<Required<Pick<CatalogueSummary, 'archives' | 'damaged'>>> {
  try {
    return { archives: (await listArchives(files, rootUri)).filter((name) => !name.includes('@')), damaged: [] };
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'backup.damaged') throw error;
    return { archives: [], damaged: [{ id: '', path: rootUri, why: error.message }] };
  }
}
