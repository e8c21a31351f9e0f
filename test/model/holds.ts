/** The coprocessors of the fence `hold`. The servers of the model see each order and each mark at once. */
import type { HBaseCluster, TableChange } from '../../activities/hbase/cluster.ts';
import { type ClusterState, requireTable, type TableState } from './state.ts';

interface Order {
  number: number;
  tables: string[];
  moved: string[];
  mark?: string;
  target?: string;
}

export function changeHolds(holds: string[] = [], { addHold, removeHold }: TableChange): string[] | undefined {
  const changed = [...new Set([...holds, ...(addHold ? [addHold] : [])])].filter((one) => one !== removeHold);
  return changed.length === 0 ? undefined : changed;
}

function readOrder({ fileSystem: { nodes } }: ClusterState, folder: string): Order {
  const find = (number: number) => nodes.get(`${folder}/order-${String(number).padStart(6, '0')}.json`);
  let number = 0;
  while (find(number + 1)) number += 1;
  return number === 0 ? { number, tables: [], moved: [] } : JSON.parse(find(number)!.content);
}

function toStage({ fileSystem: { nodes } }: ClusterState, { tables, moved, mark }: Order, table: string): string {
  if (moved.includes(table)) return 'MOVED';
  if (mark === undefined || !tables.includes(table)) return 'OPEN';
  const said = (nodes.get(`${mark}.settled`) ?? nodes.get(mark))?.content ?? '';
  return said.includes('"unfence"') ? 'OPEN' : said.includes('"cut-over"') ? 'MARKED' : 'HOLDING';
}

function listLoaded(state: ClusterState, holds: string[] = []): string[] {
  return holds.filter((folder) => !state.failsToLoadHolds && state.fileSystem.nodes.has(`${folder}/hold.jar`));
}

export function isHeld(state: ClusterState, table: TableState, by: 'application' | 'replication' = 'application') {
  return listLoaded(state, table.holds)
    .map((folder) => toStage(state, readOrder(state, folder), table.name))
    .some((stage) => stage !== 'OPEN' && !(stage === 'MOVED' && by === 'replication'));
}

function listRedirected(state: ClusterState, order: Order): string[] {
  const all = order.target === undefined ? [] : [...order.tables, ...order.moved];
  return all.filter((table) => ['MARKED', 'MOVED'].includes(toStage(state, order, table)));
}

/** The cluster to which a look-up of an application leads. */
export function lookUp(state: ClusterState, table: string): string {
  const orders = listLoaded(state, state.metaHolds).map((folder) => readOrder(state, folder));
  const target = orders.find((order) => listRedirected(state, order).includes(table))?.target;
  return target === undefined ? state.name : state.findCluster(target)!.name;
}

export function createHoldVerbs(state: ClusterState, files: HBaseCluster['files']) {
  return {
    placeHoldJar: async (folder) => void (await files.create(`${folder}/hold.jar`, '')),
    probeHold: async (name, folder) => {
      const table = requireTable(state, name);
      const order = readOrder(state, folder);
      const isLoaded = listLoaded(state, table.holds).includes(folder);
      const answer = isLoaded ? `${order.number} ${toStage(state, order, name)}` : 'ABSENT';
      const groups = Map.groupBy(table.regions, ({ server }) => (server === undefined ? 'SILENT' : answer));
      return Object.fromEntries([...groups].map(([said, { length }]) => [said, length]));
    },
    probeRedirect: async (folder) => {
      if (!listLoaded(state, state.metaHolds).includes(folder)) return undefined;
      const order = readOrder(state, folder);
      const redirected = listRedirected(state, order);
      return {
        order: order.number,
        redirected,
        clients: redirected.length === 0 ? {} : { '10.0.0.7 shop': state.clock.nowMs() },
      };
    },
  } satisfies Partial<HBaseCluster>;
}
