import { append, takeId } from './append.ts';
import { isHeld } from './holds.ts';
import {
  hbaseFailed,
  requireTable,
  serverNowMs,
  type ClusterState,
  type RegionState,
  type TableState,
} from './state.ts';
import { type Cell, type CellType, createRowStore } from './rows.ts';

/** What a client's call does to a table: the write path, with its fences. */

export interface Mutation {
  row: string;
  family: string;
  qualifier: string;
  type: CellType;
  value?: string;
  /** Absent: the server's clock decides. */
  timestampMs?: number;
  ttlMs?: number;
  /** `mixed`: in one batch with the logged write before it, whose sequence ID it shares. */
  skipWal?: boolean | 'mixed';
  /** A hold lets the worker write to a table that has moved. */
  by?: 'worker';
  /** As `Import` and `CopyTable` set it. */
  clusterId?: string | undefined;
}

/**
 * Acknowledged when it returns; the answer is the cell as stored. A delete of one version without a timestamp finds
 * the newest version, as `Delete.addColumn` does.
 */
export function mutate(state: ClusterState, tableName: string, mutation: Mutation): Omit<Cell, 'sequence'> {
  const table = requireTable(state, tableName);
  const region = requireWritable(state, table, mutation.row, mutation.by);
  if (!table.families.has(mutation.family)) throw hbaseFailed(state, `NoSuchColumnFamilyException: ${mutation.family}`);
  const cell = toCell(state, table, mutation);
  table.rows.add(cell);
  region.writes = (region.writes ?? 0) + 1;
  if (mutation.skipWal) region.unlogged = (region.unlogged ?? 0) + 1;
  else append(state, { table, region, cells: [cell], consumedBy: mutation.clusterId ? [mutation.clusterId] : [] });
  if (mutation.skipWal) takeId(region, [cell], { isShared: mutation.skipWal === 'mixed' });
  return cell;
}

function toCell(state: ClusterState, table: TableState, mutation: Mutation): Omit<Cell, 'sequence'> {
  const { row, family, qualifier, type, value = '', ttlMs } = mutation;
  const timestampMs = mutation.timestampMs ?? defaultTimestamp(state, table, mutation);
  return {
    row,
    family,
    qualifier: type === 'delete-family' ? '' : qualifier,
    timestampMs,
    type,
    value,
    ...(ttlMs !== undefined && { ttlMs }),
  };
}

function defaultTimestamp(state: ClusterState, table: TableState, { row, family, qualifier, type }: Mutation): number {
  if (type !== 'delete') return serverNowMs(state);
  const visible = table.rows.read(row, { rules: table.families, nowMs: serverNowMs(state) });
  const newest = visible.find((cell) => cell.family === family && cell.qualifier === qualifier);
  return newest?.timestampMs ?? serverNowMs(state);
}

/** READONLY does not fence it (H12), its rows are not in the log, and only a disabled table stops it. */
export function bulkLoad(state: ClusterState, tableName: string, cells: Omit<Cell, 'sequence'>[]): void {
  const table = requireTable(state, tableName);
  if (!table.enabled) throw hbaseFailed(state, `TableNotEnabledException: ${tableName}`);
  if (isHeld(state, table)) throw hbaseFailed(state, `NotServingRegionException: ${tableName} is held`);
  // Its server loads it: nobody does while the region is nowhere.
  const region = requireOnline(state, table, findRegion(table, cells[0]!.row));
  for (const cell of cells) table.rows.add(cell);
  const name = `loaded${(state.nextId += 1)}`;
  const path = `/hbase/archive/loaded/${name}`;
  state.fileSystem.nodes.set(path, {
    content: '',
    bytes: cells.length,
    modifiedMs: state.clock.nowMs(),
    payload: cells,
  });
  const loaded = { region: region.encodedName, family: cells[0]!.family, name, path };
  region.storeFiles = [...(region.storeFiles ?? []), name];
  const fileEvent = { region: region.encodedName, kind: 'written' as const, files: [name] };
  append(state, { table, region, cells: [], consumedBy: [], loaded, fileEvent });
}

/** `truncate_region` of the region that has this row: only its opening without files is logged (HB130). */
export function truncateRegion(state: ClusterState, tableName: string, row: string): void {
  const table = requireTable(state, tableName);
  const region = findRegion(table, row);
  const others = table.rows.copy('', '').filter((cell) => findRegion(table, cell.row) !== region);
  table.rows = createRowStore(others.toSorted((a, b) => a.sequence - b.sequence));
  Object.assign(region, { origin: undefined, madeMs: serverNowMs(state) });
  append(state, { table, region, cells: [], consumedBy: [], emptyRegion: region.encodedName });
}

/** A flush of the region that has this row, which adds a store file and logs its marker. */
export function flushToFile(
  state: ClusterState,
  tableName: string,
  { row, file }: { row: string; file: string },
): void {
  const table = requireTable(state, tableName);
  const region = findRegion(table, row);
  region.storeFiles = [...(region.storeFiles ?? []), file];
  region.unlogged = 0;
  const fileEvent = { region: region.encodedName, kind: 'written' as const, files: [file] };
  append(state, { table, region, cells: [], consumedBy: [], fileEvent, mark: 'flush' });
}

export function findRegion(table: TableState, row: string): RegionState {
  return table.regions.find(({ startKey, endKey }) => row >= startKey && (endKey === '' || row < endKey))!;
}

function requireWritable(
  state: ClusterState,
  table: TableState,
  row: string,
  by?: 'replication' | 'worker',
): RegionState {
  if (isHeld(state, table, by)) throw hbaseFailed(state, `NotServingRegionException: ${table.name} is held`);
  if (!table.enabled) throw hbaseFailed(state, `TableNotEnabledException: ${table.name}`);
  const region = requireOnline(state, table, findRegion(table, row));
  if (region.readOnly) throw hbaseFailed(state, `DoNotRetryIOException: region ${region.encodedName} is read only`);
  return region;
}

export function requireOnline(state: ClusterState, table: TableState, region: RegionState): RegionState {
  if (region.server !== undefined) return region;
  throw hbaseFailed(state, `NotServingRegionException: ${table.name},${region.encodedName}`);
}

/** What replication does on the target: all rows of an edit or an error that blocks the whole queue. */
export function applyShipped(
  state: ClusterState,
  edit: { table: string; cells: Omit<Cell, 'sequence'>[]; consumedBy: string[] },
): void {
  const table = requireTable(state, edit.table);
  for (const cell of edit.cells) {
    const region = requireWritable(state, table, cell.row, 'replication');
    if (!table.families.has(cell.family)) throw hbaseFailed(state, `NoSuchColumnFamilyException: ${cell.family}`);
    // The sink is a client of its own cluster, with a client's limit.
    const isTooLarge = cell.value.length / 2 > state.traits.largestCellBytes;
    if (isTooLarge) throw hbaseFailed(state, 'IllegalArgumentException: KeyValue size too large');
    table.rows.add(cell);
    append(state, { table, region, cells: [cell], consumedBy: edit.consumedBy });
  }
}
