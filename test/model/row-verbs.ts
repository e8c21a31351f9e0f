import type {
  CellBounds,
  CellData,
  DigestRange,
  HBaseCluster,
  RangeDigest,
  RowDigest,
  RowsDigestRequest,
  StoredCell,
  TouchedRows,
  TouchedRowsRequest,
} from '../../activities/hbase/cluster.ts';
import {
  type ColumnDigests,
  type ColumnsDigestRequest,
  type DeleteMarker,
  type RowPage,
  type RowRange,
  WHOLE_FAMILY,
} from '../../activities/hbase/row-verbs.ts';
import { type CellType, createRowStore, digestOf, type RowStore, type View } from './rows.ts';
import { hbaseFailed, requireTable, serverNowMs, type ClusterState, type TableState } from './state.ts';
import { mutate, requireOnline } from './writes.ts';

type RowVerbs = Pick<
  HBaseCluster,
  | 'hasRows'
  | 'putRow'
  | 'readRow'
  | 'readSmallRows'
  | 'listMissingValues'
  | 'readVersions'
  | 'readVersionsOfRows'
  | 'readRows'
  | 'readMarkers'
  | 'writeVersions'
  | 'putSentinels'
  | 'digestRange'
  | 'digestRows'
  | 'digestColumns'
  | 'mayHaveMaxTimestamp'
  | 'listTouchedRows'
>;

/** `Long.MAX_VALUE`, as nearly as a number has it. No time range includes it (HB271). */
export const MAX_TIMESTAMP = 2 ** 63;

/** All that is asked of `hbase:meta` (HB100). */
function readTableState({ tables, traits }: ClusterState, name: string): CellData[] | undefined {
  const table = tables.get(name);
  if (table === undefined || traits.lineOne) return undefined;
  return [{ family: 'table', qualifier: 'state', timestampMs: table.stateMs, value: table.enabled ? '00' : '01' }];
}

/** The verbs over rows, as the warm agent offers them. */
export function createRowVerbs(state: ClusterState): RowVerbs {
  return {
    hasRows: async (name) => {
      const closed = requireTable(state, name);
      if (!closed.enabled) return closed.rows.keys().length > 0;
      const table = requireReadable(state, name);
      return table.rows.keys().some((row) => readCells(state, table, row).length > 0);
    },
    putRow: async (table, { row, family, qualifier, value }) => {
      // No two puts of one client get the same timestamp.
      await state.clock.sleep(1);
      mutate(state, table, { row, family, qualifier, type: 'put', value });
    },
    readRow: async (name, row) => {
      if (name === 'hbase:meta') return readTableState(state, Buffer.from(row, 'hex').toString());
      const newest = keepNewest(readCells(state, requireReadable(state, name), row));
      return newest.length > 0 ? newest : undefined;
    },
    readSmallRows: async (name, rows) =>
      rows.map((row) => keepNewest(readCells(state, requireReadable(state, name), row))),
    listMissingValues: async (name, wanted, withinMs) => {
      const isMissing = (row: string): boolean =>
        !keepNewest(readCells(state, requireReadable(state, name), row)).some(({ value }) =>
          wanted[row].includes(value),
        );
      const untilMs = state.clock.nowMs() + withinMs;
      while (state.clock.nowMs() < untilMs && Object.keys(wanted).some(isMissing)) await state.clock.sleep(40);
      return Object.keys(wanted).filter(isMissing);
    },
    readVersions: async (name, row) => readVersions(state, name, row),
    readVersionsOfRows: async (name, rows) =>
      rows.slice(0, ROWS_IN_A_REPLY).map((row) => readVersions(state, name, row)),
    readRows: async (name, range) =>
      readRowPage(requireReadable(state, name).rows, range, (row) => readCells(state, requireTable(state, name), row)),
    readMarkers: async (name, row) => readMarkers(requireReadable(state, name), row),
    writeVersions: async (table, { row, puts, deletes, columnDeletes = [], clusterId }) => {
      const write = ({ time, ...cell }: StoredCell, type: CellType) =>
        mutate(state, table, { row, ...cell, type, timestampMs: Number(time), by: 'worker', clusterId });
      for (const cell of puts) write(cell, 'put');
      for (const cell of deletes) write(cell, 'delete');
      for (const cell of columnDeletes) write(cell, 'delete-column');
    },
    putSentinels: async (table, value, name) => putSentinels(state, table, value, name),
    digestRange: async (range) => digestRange(state, range),
    digestRows: async (request) => digestRows(state, request),
    digestColumns: async (request) => digestColumns(state, request),
    mayHaveMaxTimestamp: async (name) => {
      const { rows } = requireReadable(state, name);
      return rows.keys().some((row) => rows.cellsOf(row).some(({ timestampMs }) => timestampMs === MAX_TIMESTAMP));
    },
    listTouchedRows: async (request) => listTouchedRows(state, request),
  };
}

export function requireReadable(state: ClusterState, name: string): TableState {
  const table = requireTable(state, name);
  if (!table.enabled) throw hbaseFailed(state, `TableNotEnabledException: ${name}`);
  for (const region of table.regions) requireOnline(state, table, region);
  return table;
}

export function readCells(
  state: ClusterState,
  table: TableState,
  row: string,
  { ignoreBeforeMs = {}, expiring = {}, familyNames, ...bounds }: CellBounds = {},
): CellData[] {
  const view = { rules: table.families, nowMs: serverNowMs(state) };
  const isBounded = Object.values(bounds).some((bound) => bound !== undefined);
  const cells = isBounded ? readBounded({ table, row }, bounds, view) : table.rows.read(row, view);
  const counted = cells.filter((cell, at) => {
    const fromMs = ignoreBeforeMs[cell.family];
    if (isExpiring(cells, at, expiring) || fromMs === WHOLE_FAMILY) return false;
    return fromMs === undefined || (cell.timestampMs >= fromMs && (fromMs === 0 || cell.timestampMs < MAX_TIMESTAMP));
  });
  if (familyNames === undefined) return counted;
  const renamed = counted.map((cell) => ({ ...cell, family: familyNames[cell.family] ?? cell.family }));
  return renamed.toSorted((a, b) => a.family.localeCompare(b.family));
}

export function isExpiring(cells: readonly CellData[], at: number, expiring: CellBounds['expiring'] = {}): boolean {
  const { family, qualifier, timestampMs } = cells[at];
  const rule = expiring[family];
  const newer = rule && cells[at - rule.minVersions];
  return newer?.family === family && newer.qualifier === qualifier && timestampMs < rule.beforeMs;
}

/** Cells that are too new are left out before versions are counted; newer deletes hide cells all the same (HB89). */
function readBounded(
  { table, row }: { table: TableState; row: string },
  { beforeMs = Infinity, versions = Infinity }: CellBounds,
  view: View,
): CellData[] {
  const meant = table.rows.cellsOf(row).filter(({ type, timestampMs }) => timestampMs < beforeMs || type !== 'put');
  const rules = new Map(
    [...view.rules].map(([name, family]) => [name, { ...family, maxVersions: Math.min(versions, family.maxVersions) }]),
  );
  return createRowStore(meant).read(row, { ...view, rules });
}

/** A get without a word on versions answers one of each column. */
function keepNewest(newestFirst: CellData[]): CellData[] {
  const byColumn = new Map<string, CellData>();
  for (const cell of newestFirst) {
    const column = `${cell.family}:${cell.qualifier}`;
    if (!byColumn.has(column)) byColumn.set(column, cell);
  }
  return [...byColumn.values()];
}

function putSentinels(state: ClusterState, name: string, value: string, rowName = ''): string[] {
  const table = requireTable(state, name);
  const family = [...table.families.keys()][0]!;
  return table.regions.map(({ startKey }) => {
    const row = `${startKey}00${Buffer.from(rowName).toString('hex')}`;
    mutate(state, name, { row, family, qualifier: '73', type: 'put', value });
    return row;
  });
}

/** As the agent reads clocks: the servers that took a write. */
export function writeToEachRegion(state: ClusterState, table: string | undefined): Set<string> {
  if (table === undefined) return new Set();
  putSentinels(state, table, '');
  return new Set(requireTable(state, table).regions.flatMap(({ server }) => server ?? []));
}

function digestRange(
  state: ClusterState,
  { table: name, startRow, stopRow, limit, ...bounds }: DigestRange,
): RangeDigest {
  const table = requireReadable(state, name);
  return digestPage(table.rows, { startRow, stopRow, limit, read: (row) => readCells(state, table, row, bounds) });
}

/** What a page of rows is, whoever reads them. */
export function digestPage(
  store: RowStore,
  page: Pick<DigestRange, 'startRow' | 'stopRow' | 'limit'> & { read: (row: string) => CellData[] },
): RangeDigest {
  const rows: [string, CellData[]][] = [];
  let done = true;
  for (const row of store.keys(page.startRow, page.stopRow)) {
    const cells = page.read(row);
    if (cells.length === 0) continue;
    if (rows.length === page.limit) {
      done = false;
      break;
    }
    rows.push([row, cells]);
  }
  const cells = rows.reduce((sum, [, ofRow]) => sum + ofRow.length, 0);
  const lastRow = rows.at(-1)?.[0];
  return { rows: rows.length, cells, digest: digestOf(rows), ...(lastRow === undefined ? {} : { lastRow }), done };
}

function digestRows(state: ClusterState, request: RowsDigestRequest): RowDigest[] {
  const { table: name, rows, range, limit = 20_000, ...bounds } = request;
  const table = requireReadable(state, name);
  const wanted = rows?.toSorted() ?? table.rows.keys(range?.startRow, range?.stopRow);
  const found = wanted.flatMap((row) => {
    const cells = readCells(state, table, row, bounds);
    return cells.length === 0 ? [] : [{ row, cells: cells.length, digest: digestOf([[row, cells]]) }];
  });
  return rows ? found : found.slice(0, limit);
}

/** Here each column is a group of its own. */
function digestColumns(state: ClusterState, { table: name, rows, ...bounds }: ColumnsDigestRequest): ColumnDigests[] {
  const table = requireReadable(state, name);
  return rows.map(({ row, beforeTime }) => {
    const cells = readCells(state, table, row, { ...bounds, ...(beforeTime && { beforeMs: Number(beforeTime) }) });
    const columns = Map.groupBy(cells, ({ family, qualifier }) => `${family}:${qualifier}`);
    return new Map(
      [...columns].map(([column, versions]) => [
        column,
        { newestTime: BigInt(versions[0].timestampMs), digest: digestOf([[row, versions]]) },
      ]),
    );
  });
}

function listTouchedRows(state: ClusterState, request: TouchedRowsRequest): TouchedRows {
  const table = requireReadable(state, request.table);
  const { fromMs, toMs, startRow, limit } = request;
  const touched = table.rows
    .keys(startRow)
    .filter((row) => table.rows.cellsOf(row).some(({ timestampMs }) => timestampMs >= fromMs && timestampMs < toMs));
  const rows = touched.slice(0, limit);
  return { rows, ...(touched.length > limit ? { nextRow: `${rows.at(-1)}00` } : {}) };
}

/** The real agent ends its reply by bytes. */
const ROWS_IN_A_REPLY = 300;

function readVersions(state: ClusterState, name: string, row: string) {
  return readCells(state, requireReadable(state, name), row).map(toStored);
}

function toStored({ timestampMs, ...cell }: CellData): StoredCell {
  return { ...cell, time: BigInt(timestampMs).toString() };
}

export function readRowPage(store: RowStore, range: RowRange, read: (row: string) => CellData[]): RowPage {
  const rows = store
    .keys(range.startRow, range.stopRow)
    .map((row) => ({
      row,
      cells: read(row)
        .filter(({ family }) => range.families.includes(family))
        .map(toStored),
    }))
    .filter(({ cells }) => cells.length > 0)
    .slice(0, range.limit);
  return { rows, ...(rows.length === range.limit && { nextRow: `${rows.at(-1)?.row}00` }) };
}

function readMarkers(table: TableState, row: string): DeleteMarker[] {
  const markers = table.rows
    .cellsOf(row)
    .filter(({ type }) => type !== 'put')
    .toSorted((a, b) => a.timestampMs - b.timestampMs)
    .map(({ family, qualifier, type, timestampMs }): DeleteMarker => ({
      family,
      ...(type !== 'delete-family' && { qualifier }),
      time: BigInt(timestampMs).toString(),
    }));
  return [...new Map(markers.map((marker) => [`${marker.family}:${marker.qualifier}`, marker])).values()];
}
