import type {
  FileCopy,
  FileEvent,
  FileToCopy,
  HeldQueue,
  HeldWal,
  WalCopy,
  WalRows,
  WalRowsPage,
  WalToCopy,
} from '../../activities/hbase/backup-verbs.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { digestNode, requireOutsideRoots, type FileNode, type ModelFileSystems } from './files.ts';
import { ENTRY_BYTES } from './replication.ts';
import type { SnapshotWorld } from './snapshots.ts';
import { createSummer, type SummedPage, tellSums, toSecond } from './wal-sums.ts';
import { pause, serverNowMs, type ClusterState, type QueueState, type Wal, type WalEntry } from './state.ts';
import type { LoggedIds } from '../../activities/hbase/sequence-verbs.ts';
import { addLoggedId } from './sequence-ids.ts';
import { listMigratedCells, seemsReplicated } from './target-writes.ts';

/** WALs as files: where they stand, how long they stay, and what is in them. */

/** A closed one stays in its server's folder for a while, so that it may move while it is copied (H44). */
const MOVE_MS = 1_500;

function pathOf(state: ClusterState, wal: Wal): string {
  const moved = wal.closedMs !== undefined && serverNowMs(state) - wal.closedMs >= MOVE_MS;
  return `${state.rootDir}/${moved ? 'oldWALs' : `WALs/${wal.server}`}/${wal.name}`;
}

export function listHeldWals(state: ClusterState, peer: string): HeldQueue[] {
  return state.queues.filter((queue) => queue.peer === peer).map((queue) => describeQueue(state, queue));
}

function describeQueue(state: ClusterState, queue: QueueState): HeldQueue {
  const wals = [...queue.groups.values()].flatMap((group) => group.wals);
  return {
    queue: queue.id,
    server: queue.server,
    live: state.servers.some(({ name, live }) => live && name === queue.server),
    recovered: queue.recovered,
    wals: wals.map((wal) => describeWal(state, wal)),
  };
}

function describeWal(state: ClusterState, wal: Wal): HeldWal {
  const { name, group, startedMs, closed } = wal;
  return { name, group, startedMs, closed, path: pathOf(state, wal), bytes: closed ? bytesOf(wal.entries) : 0 };
}

function bytesOf(entries: readonly WalEntry[]): number {
  return Math.max(1, entries.length * ENTRY_BYTES);
}

/** Of what is there now: the copy of a WAL that is still written lacks what comes later. */
function readSource({ state, fileSystems }: SnapshotWorld, uri: string): FileNode {
  const wal = state.wals.find(({ name }) => uri.startsWith(`${state.rootDir}/`) && uri.endsWith(`/${name}`));
  if (wal) return readWal(state, wal);
  const { fileSystem, path } = fileSystems.locate(state.fileSystem.uri, uri);
  const node = fileSystem.nodes.get(path);
  if (node === undefined) throw new Failure('hdfs.failed', `FileNotFoundException: ${uri}`);
  return structuredClone(node);
}

/** The cleaner takes a WAL at once when it is closed and no queue names it. */
function readWal(state: ClusterState, wal: Wal): FileNode {
  const held = state.queues.some((queue) => [...queue.groups.values()].some(({ wals }) => wals.includes(wal)));
  if (wal.closed && !held) throw new Failure('hdfs.failed', `FileNotFoundException: ${pathOf(state, wal)}`);
  const entries = [...wal.entries];
  return { content: '', bytes: bytesOf(entries), modifiedMs: wal.closedMs ?? serverNowMs(state), payload: entries };
}

/** @param tables are those whose entries a WAL keeps. The steps of releases up to 0.6.0 name none. */
export async function copyFile(
  world: SnapshotWorld,
  { from, toUri, bytes, tables }: FileToCopy & { tables?: readonly string[] },
): Promise<FileCopy> {
  const { state } = world;
  const to = locate(world.fileSystems, state, toUri);
  const known = to.fileSystem.nodes.get(to.path);
  if (!known && tables !== undefined && bytes !== undefined && bytes !== readSource(world, from).bytes)
    throw new Failure('hdfs.failed', `${from} does not have ${bytes} bytes`);
  const node = known ?? toFormOf(toUri, { node: keepTables(readSource(world, from), tables), from });
  await pause(state, [20, 400]);
  const created = known === undefined && !to.fileSystem.nodes.has(to.path);
  if (created) to.fileSystem.nodes.set(to.path, { ...node, modifiedMs: state.clock.nowMs() });
  const told = isGzip(toUri) ? toFormOf(from, { node, from: toUri }) : node;
  if (tables === undefined && bytes !== undefined && bytes !== told.bytes) {
    if (created) to.fileSystem.nodes.delete(to.path);
    throw new Failure('hdfs.failed', `${toUri} has ${told.bytes} bytes, but ${from} has ${bytes}`);
  }
  return { bytes: told.bytes, sha256: digestNode(told), created };
}

function keepTables(node: FileNode, tables: readonly string[] | undefined): FileNode {
  if (tables === undefined) return node;
  const payload = (node.payload as WalEntry[]).filter(({ table }) => tables.includes(table));
  return { ...node, payload, bytes: bytesOf(payload) };
}

/** An archived WAL, expanded. */
export function readPlain({ state, fileSystems }: SnapshotWorld, uri: string): FileNode | undefined {
  const { fileSystem, path } = fileSystems.locate(state.fileSystem.uri, uri);
  const node = fileSystem.nodes.get(path);
  return node && toFormOf('', { node, from: uri });
}

const isGzip = (uri: string): boolean => uri.endsWith('.gz');

/** A compressed file has another length, and keeps the plain one as its content. */
function toFormOf(uri: string, { node, from }: { node: FileNode; from: string }): FileNode {
  if (isGzip(uri) === isGzip(from)) return node;
  if (isGzip(uri)) return { ...node, content: String(node.bytes), bytes: Math.ceil(node.bytes / 4) };
  return { ...node, content: '', bytes: Number(node.content) };
}

function locate(fileSystems: ModelFileSystems, state: ClusterState, uri: string) {
  const place = fileSystems.locate(state.fileSystem.uri, uri);
  requireOutsideRoots(fileSystems, place);
  return place;
}

export async function copyWal(world: SnapshotWorld, copy: WalToCopy): Promise<WalCopy> {
  const copied = await copyFile(world, copy);
  const stored = readSource(world, copy.toUri);
  const entries = (stored.payload ?? []) as WalEntry[];
  const times = entries.map(({ atMs }) => atMs);
  const tables = [...new Set(entries.map(({ table }) => table))];
  return {
    ...copied,
    ...(isGzip(copy.toUri) && { gzip: { bytes: stored.bytes, sha256: digestNode(stored) } }),
    entries: entries.length,
    ...(times.length === 0 ? {} : { firstMs: Math.min(...times), lastMs: Math.max(...times) }),
    tables: tables.map((table) =>
      describeTable(
        table,
        entries.filter((entry) => entry.table === table),
      ),
    ),
  };
}

function describeTable(table: string, entries: WalEntry[]): WalCopy['tables'][number] {
  const times = entries.map(({ atMs }) => atMs);
  const ids: Record<string, LoggedIds> = {};
  for (const entry of entries) addLoggedId(ids, entry);
  const loadTimes = entries.filter(({ bulkLoadFiles }) => bulkLoadFiles > 0).map(({ atMs }) => atMs);
  return {
    table,
    edits: entries.filter(({ cells }) => cells.length > 0).length,
    firstMs: Math.min(...times),
    lastMs: Math.max(...times),
    bulkLoadFiles: entries.reduce((sum, { bulkLoadFiles }) => sum + bulkLoadFiles, 0),
    ...(loadTimes.length > 0 && { firstLoadMs: Math.min(...loadTimes), lastLoadMs: Math.max(...loadTimes) }),
    opened: entries.filter(({ mark }) => mark === 'open').map(({ region }) => region),
    closed: [],
    ids,
  };
}

export function readWalRows(world: SnapshotWorld, page: WalRowsPage): WalRows {
  const { uri, tables, sinceMs, markersUntilMs, fromEntry, limit } = page;
  const all = (readSource(world, uri).payload ?? []) as WalEntry[];
  const rows = new Map(
    tables.map((table): [string, SummedPage] => [
      table,
      { rows: new Set(), futureRows: [], expiringRows: [], sums: new Map() },
    ]),
  );
  const summer = createSummer(page);
  for (const entry of all.slice(0, fromEntry)) summer.skip(entry);
  const loads = new Map<string, string[]>();
  const replicated = new Map<string, Record<string, number>>();
  const emptied = new Map<string, string[]>();
  const ids = new Map<string, Record<string, LoggedIds>>();
  const events = new Map(tables.map((table): [string, FileEvent[]] => [table, []]));
  const count = (): number => [...rows.values()].reduce((sum, one) => sum + one.rows.size + one.sums.size, 0);
  let entries = fromEntry;
  for (; entries < all.length && count() < limit; entries += 1) {
    const entry = all[entries]!;
    const { table, atMs, loaded, emptyRegion, fileEvent } = entry;
    if (atMs > (markersUntilMs ?? Infinity)) break;
    if (page.only && !seemsReplicated(page.only, entry)) continue;
    if (page.counted && seemsReplicated(page.counted, entry))
      for (const second of listMigratedCells(page.counted, entry).map(toSecond)) {
        const counts = replicated.getOrInsert(table, {});
        counts[second] = (counts[second] ?? 0) + 1;
      }
    if (page.withIds) addLoggedId(ids.getOrInsert(table, {}), entry);
    if (atMs < sinceMs) {
      summer.skip(entry);
      continue;
    }
    if (loaded) loads.set(table, [...(loads.get(table) ?? []), loaded.region]);
    if (emptyRegion !== undefined) emptied.set(table, [...(emptied.get(table) ?? []), emptyRegion]);
    if (fileEvent) events.get(table)?.push({ ...fileEvent, atMs });
    const isFlushed = atMs < (page.closedAtMs?.[entry.region] ?? 0);
    if (markersUntilMs === undefined && rows.has(table) && !isFlushed) summer.add(rows.get(table)!, entry);
  }
  return {
    tables: [...rows]
      .map(([table, touched]) => ({
        table,
        rows: [...touched.rows],
        ...(touched.futureRows.length > 0 && { futureRows: touched.futureRows }),
        ...(touched.expiringRows.length > 0 && { expiringRows: touched.expiringRows }),
        ...(touched.sums.size > 0 && { sums: tellSums(touched) }),
        ...(replicated.has(table) && { replicated: replicated.get(table) }),
        ...(ids.has(table) && { ids: ids.get(table) }),
        loadedRegions: loads.get(table) ?? [],
        emptyRegions: emptied.get(table) ?? [],
        fileEvents: events.get(table) ?? [],
      }))
      .filter((one) =>
        [
          one.rows,
          one.emptyRegions,
          one.fileEvents,
          one.loadedRegions,
          one.sums ?? [],
          Object.keys(one.ids ?? {}),
        ].some(({ length }) => length > 0),
      ),
    entries,
    ...(count() >= limit ? { nextEntry: entries } : summer.tellTail()),
  };
}
