import type { StoreFileFacts, StoreFileVerbs } from '../../activities/hbase/store-file-verbs.ts';
import type { FileStore } from '../../activities/hbase/cluster.ts';
import { digestOf } from '../../activities/digest.ts';
import { digestNode } from './files.ts';
import { toSketch } from './row-sketch.ts';
import { type Cell, createRowStore, FOREVER_SECONDS } from './rows.ts';
import { type ManifestFile, readManifest, type SnapshotWorld } from './snapshots.ts';
import { type ClusterState, hbaseFailed, pause } from './state.ts';

/**
 * A file of the model has all cells of its region. A compare by files sees it as at most two files in each store: the region's first
 * file, until a compaction has dropped a cell of it, and one with the cells that came later.
 */
export function createStoreFileVerbs(world: SnapshotWorld, files: FileStore): StoreFileVerbs {
  const { state } = world;
  return {
    listSnapshotStores: async (name) => {
      const manifest = readManifest(world, name);
      const starts = ['', ...(manifest?.splitKeys ?? [])];
      return manifest?.files.map((file, at) => ({
        startKey: starts[at],
        endKey: starts[at + 1] ?? '',
        stores: manifest.families.map(({ name: family }) => ({ family, files: toLayers(state, file, family) })),
      }));
    },
    readStoreFiles: async (asked) => asked.map(({ path, mayBeCommon }) => readFacts(state, path, mayBeCommon)),
    decodeStoreRange: async ({ path, words, within }) => {
      await pause(state, [20, 200]);
      for (const [suffix, text] of decodeRange(state, words)) await files.create(path + suffix, text, { within });
    },
  };
}

const toPlace = (state: ClusterState, path: string): string =>
  `${state.rootDir.slice(state.fileSystem.uri.length)}/${path.replace(/^\//, '')}`;
const toKey = (cell: Cell): string => [cell.row, cell.family, cell.qualifier, cell.timestampMs, cell.type].join(' ');
const toContent = (cell: Cell): string => `${toKey(cell)} ${cell.value} ${cell.ttlMs}`;
const findLast = (cells: readonly Cell[], field: 'sequence' | 'timestampMs'): number =>
  cells.reduce((last, cell) => Math.max(last, cell[field]), 0);

function toLayers(state: ClusterState, { path, first = path }: ManifestFile, family: string) {
  const read = (file: string): Cell[] =>
    ((state.fileSystem.nodes.get(toPlace(state, file))?.payload ?? []) as Cell[]).filter(
      (cell) => cell.family === family,
    );
  const [all, older] = [read(path), read(first)];
  const keys = new Set(all.map(toKey));
  const base = older.every((cell) => keys.has(toKey(cell))) ? older : [];
  const known = new Set(base.map(toContent));
  const offset = findLast(base, 'sequence');
  const newer = all.flatMap((cell) =>
    known.has(toContent(cell)) ? [] : [{ ...cell, sequence: offset + cell.sequence }],
  );
  return [writeLayer(state, `${first}a`, family, base), writeLayer(state, `${path}b`, family, newer)].flat();
}

function writeLayer(state: ClusterState, file: string, family: string, cells: Cell[]) {
  if (cells.length === 0) return [];
  const names = file.split('/').slice(1).with(5, family);
  const [path, bytes] = [names.join('/'), cells.length * state.traits.cellBytes];
  const node = { content: '', bytes, modifiedMs: findLast(cells, 'timestampMs'), payload: cells };
  state.fileSystem.nodes.set(toPlace(state, path), node);
  return [{ name: names[6], path, bytes }];
}

function requireNode(state: ClusterState, path: string) {
  const node = state.fileSystem.nodes.get(toPlace(state, path));
  if (node === undefined) throw hbaseFailed(state, `FileNotFoundException: ${path}`);
  return node;
}

function readFacts(state: ClusterState, path: string, mayBeCommon: boolean): StoreFileFacts {
  const node = requireNode(state, path);
  const cells = node.payload as Cell[];
  const rows = cells.map(({ row }) => row).toSorted();
  const checksum = { algorithm: 'MD5-of-0MD5-of-512CRC32C', value: digestNode(node) };
  return {
    bytes: node.bytes,
    modifiedMs: node.modifiedMs,
    isEncrypted: state.fileSystem.isEncrypted === true,
    cells: cells.length,
    maxSequenceId: findLast(cells, 'sequence'),
    familyMarkers: cells.filter(({ type }) => type === 'delete-family').length,
    keepsSequenceIds: false,
    newestTime: String(findLast(cells, 'timestampMs')),
    replaces: [],
    firstRow: rows[0],
    lastRow: rows.at(-1),
    ...(mayBeCommon && { middleRow: rows[rows.length >> 1], checksum }),
  };
}

/** What `StoreRangeDigests.java` leaves, with far smaller sketches. On top of common files it digests every cell. */
export function decodeRange(state: ClusterState, [plan, , until, now, ...words]: string[]): [string, string][] {
  const stores: { fields: string[]; cells: Cell[] }[] = [];
  for (const fields of words.map((word) => word.split(','))) {
    if (fields[0] === 'store') stores.push({ fields, cells: [] });
    else stores.at(-1)!.cells.push(...readCells(state, fields));
  }
  const byRow = Map.groupBy(
    stores.flatMap(({ fields: [, versions, fromMs, commonTime], cells }) => {
      const counted = cells.filter(
        ({ timestampMs, type }) => timestampMs >= Number(fromMs) && (type !== 'put' || timestampMs < Number(until)),
      );
      const store = createRowStore(counted);
      const family = { maxVersions: Number(versions), ttlSeconds: FOREVER_SECONDS };
      if (commonTime === '')
        store.compact({ rules: new Map([[cells[0]?.family, family]]), nowMs: Number(now), holdMs: 0 });
      return store.copy('', '');
    }),
    ({ row }) => row,
  );
  const rows = [...byRow].map(([row, cells]) => [row, digestOf(cells.map(toContent).toSorted())] as const);
  const summary = { plan, digest: digestOf(rows.map(([, digest]) => digest).toSorted()), sketch: toSketch(rows, 4) };
  return [
    ['.sketch-16384', toSketch(rows, 32)],
    ['.sketch-1024', toSketch(rows, 8)],
    ['', JSON.stringify(summary)],
  ];
}

function readCells(state: ClusterState, [, , startRow, stopRow, , path]: string[]): Cell[] {
  return (requireNode(state, path).payload as Cell[]).filter(
    ({ row }) => row >= startRow && (stopRow === '' || row < stopRow),
  );
}
