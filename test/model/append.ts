import type { Cell } from './rows.ts';
import { type ClusterState, type RegionState, serverNowMs, type TableState, type WalEntry } from './state.ts';

/** How a region logs an entry. */

interface Edit {
  table: TableState;
  region: RegionState;
  cells: Omit<Cell, 'sequence'>[];
  consumedBy: string[];
  loaded?: WalEntry['loaded'];
  emptyRegion?: string;
  fileEvent?: WalEntry['fileEvent'];
  mark?: WalEntry['mark'];
}

export function takeId(region: RegionState, cells: { row: string }[] = [], { isShared = false } = {}): number {
  const id = (region.lastId = (region.lastId ?? 1) + (isShared ? 0 : 1));
  for (const { row } of cells) (region.written ??= []).push([id, row]);
  return id;
}

export function append(
  state: ClusterState,
  { table, region, cells, consumedBy, loaded, emptyRegion, fileEvent, mark }: Edit,
): void {
  const server = state.servers.find((one) => one.name === region.server)!;
  const groups = [...server.current.values()];
  const group = groups[Number.parseInt(region.encodedName.slice(-8), 16) % groups.length]!;
  if (region.logged?.server !== server.name) region.logged = { server: server.name, sinceMs: serverNowMs(state) };
  group.entries.push({
    openedMs: region.logged.sinceMs,
    table: table.name,
    region: region.encodedName,
    id: takeId(region, cells),
    ...(mark && { mark }),
    cells,
    scopes: { ...region.scopes },
    consumedBy,
    bulkLoadFiles: loaded ? 1 : 0,
    ...(loaded && { loaded }),
    ...(emptyRegion !== undefined && { emptyRegion }),
    ...(fileEvent && { fileEvent }),
    atMs: serverNowMs(state),
  });
  state.wakeShippers();
}
