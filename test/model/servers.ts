import type { ServerClock, UnloggedCount } from '../../activities/hbase/cluster.ts';
import type { LiveWals } from '../../activities/hbase/replication-verbs.ts';
import {
  liveServers,
  mintNumber,
  mintRegionName,
  serverNowMs,
  type ClusterState,
  type QueueState,
  type RegionState,
  type ServerState,
  type TableState,
  type Wal,
} from './state.ts';
import { append } from './append.ts';

/** Region servers, their logs, and what happens when one dies. */

export function addServer(state: ClusterState, host: string): ServerState {
  const name = `${host},16020,${serverNowMs(state) + mintNumber(state)}`;
  const server: ServerState = { name, live: true, crashing: false, rollPending: false, current: new Map() };
  state.servers.push(server);
  for (let group = 0; group < state.traits.walGroups; group += 1) openWal(state, server, `g${group}`);
  return server;
}

function openWal(state: ClusterState, server: ServerState, group: string): void {
  const before = server.current.get(group);
  if (before) close(state, before);
  // Two logs of one group never carry the same time in their names.
  const startedMs = Math.max(serverNowMs(state), (before?.startedMs ?? 0) + 1);
  const name = `${encodeURIComponent(server.name)}.${encodeURIComponent(server.name)}.${group}.${startedMs}`;
  const wal: Wal = { name, server: server.name, group, startedMs, closed: false, entries: [] };
  server.current.set(group, wal);
  state.wals.push(wal);
  for (const queue of state.queues) {
    if (queue.recovered || queue.server !== server.name) continue;
    const known = queue.groups.get(group);
    if (known) known.wals.push(wal);
    else queue.groups.set(group, { wals: [wal], position: 0, shipping: false });
  }
}

function close(state: ClusterState, wal: Wal): void {
  wal.closed = true;
  wal.closedMs = serverNowMs(state);
}

/** The queue of a peer on one server starts at the current WAL of every group. */
export function createQueue(state: ClusterState, peer: string, server: ServerState): void {
  const groups: QueueState['groups'] = new Map();
  for (const [group, wal] of server.current) groups.set(group, { wals: [wal], position: 0, shipping: false });
  state.queues.push({ id: peer, peer, server: server.name, recovered: false, groups });
}

/** Quick requests merge: a server rolls once for all that came before it did. */
export function requestRoll(state: ClusterState, only?: string[]): void {
  for (const server of liveServers(state)) {
    if (server.rollPending || only?.includes(server.name) === false) continue;
    server.rollPending = true;
    state.clock.after(state.random.between(20, state.traits.rollDelayMs), () => {
      server.rollPending = false;
      if (server.live) rollNow(state, server);
    });
  }
}

function rollNow(state: ClusterState, server: ServerState): void {
  for (const group of Array.from(server.current.keys())) openWal(state, server, group);
  state.wakeShippers();
}

/** The model has no memstores, so a crash would replay only the WALs that are being written. */
export function findReplayingServers(state: ClusterState, tables: string[]): LiveWals[] {
  const hasTables = ({ entries }: Wal): boolean =>
    entries.some(({ table, cells }) => tables.includes(table) && cells.length > 0);
  return state.servers
    .filter(({ live, crashing, current }) => (live || crashing) && current.values().some(hasTables))
    .map(({ name, current }) => ({ server: name, wals: [...current.values()].map((wal) => wal.name) }));
}

/** Kill -9. Its log is replayed, so nothing acknowledged is lost; its queue stays under its name for a while. */
export function killServer(state: ClusterState, name: string): void {
  const server = state.servers.find((one) => one.name === name && one.live);
  if (!server) return;
  server.live = false;
  server.crashing = true;
  for (const wal of server.current.values()) close(state, wal);
  for (const region of regionsOf(state)) if (region.server === name) region.server = undefined;
  state.clock.after(state.traits.crashMs, () => finishCrash(state, server));
  state.clock.after(state.traits.queueClaimMs, () => claimQueues(state, name));
  state.clock.after(state.traits.restartMs, () => startAgain(state, name));
}

/** Each region counts from nothing when it opens or was flushed (HB102). */
export function readUnloggedMutations(state: ClusterState): UnloggedCount[] {
  const count = (name: string): number =>
    regionsOf(state)
      .filter(({ server }) => server === name)
      .reduce((sum, { unlogged = 0 }) => sum + unlogged, state.unloggedMutations.get(name) ?? 0);
  return liveServers(state).map(({ name, silentSinceMs }) => {
    if (!state.traits.metricsOpen) return { server: name, why: 'connection refused' };
    return silentSinceMs === undefined
      ? { server: name, mutations: count(name) }
      : { server: name, why: 'Read timed out' };
  });
}

function startAgain(state: ClusterState, deadName: string): void {
  const server = addServer(state, deadName.split(',')[0]!);
  for (const peer of state.peers.values()) {
    createQueue(state, peer.id, server);
    if (peer.enabled) peer.enabledOn.add(server.name);
  }
  assignRegions(state);
}

function finishCrash(state: ClusterState, server: ServerState): void {
  server.crashing = false;
  assignRegions(state);
}

/** A region that opens knows its table's descriptor as it is now. */
function assignRegions(state: ClusterState): void {
  const live = liveServers(state);
  if (live.length === 0) return;
  for (const table of state.tables.values()) {
    if (!table.enabled) continue;
    for (const region of table.regions) {
      if (region.server === undefined) openRegion(table, region, state.random.pick(live).name);
    }
  }
  state.wakeShippers();
}

export function openRegion(table: TableState, region: RegionState, server: string): void {
  region.server = server;
  region.readOnly = table.readOnly;
  region.scopes = scopesOf(table);
  region.isReopening = false;
  delete region.lacksHolds;
  region.unlogged = 0;
  region.writes = 0;
}

export function scopesOf(table: TableState): Record<string, number> {
  const scoped = [...table.families.values()].filter((family) => family.scope !== 0);
  return Object.fromEntries(scoped.map((family) => [family.name, family.scope]));
}

function claimQueues(state: ClusterState, deadName: string): void {
  const claimant = liveServers(state)[0];
  if (!claimant) {
    state.clock.after(1_000, () => claimQueues(state, deadName));
    return;
  }
  for (const queue of state.queues) {
    if (queue.server !== deadName) continue;
    queue.server = claimant.name;
    queue.id = `${queue.id}-${deadName}`;
    queue.recovered = true;
    for (const group of queue.groups.values()) Object.assign(group, { shipping: false, read: undefined });
  }
  state.wakeShippers();
}

/** `hbase.regionserver.msginterval`. */
const REPORT_EVERY_MS = 3_000;

/** Exact for the servers that were written to just now; of the others their last report to the master. */
export function readServerClocks(state: ClusterState, written: ReadonlySet<string>): ServerClock[] {
  const nowMs = serverNowMs(state);
  const reportedMs = nowMs - (nowMs % REPORT_EVERY_MS);
  return liveServers(state).map(({ name, silentSinceMs, reportSkewMs = 0 }): ServerClock =>
    written.has(name)
      ? { server: name, clockMs: nowMs }
      : {
          server: name,
          clockMs: silentSinceMs ?? reportedMs + reportSkewMs,
          lowerBound: true,
          reportEveryMs: REPORT_EVERY_MS,
        },
  );
}

export function moveRegion(state: ClusterState, tableName: string): void {
  const table = state.tables.get(tableName);
  const open = table?.regions.filter((region) => region.server !== undefined) ?? [];
  if (!table || open.length === 0) return;
  openRegion(table, state.random.pick(open), state.random.pick(liveServers(state)).name);
}

/** Splits one region in two that still read the parent's files. HBase splits none that is in transition. */
export function splitRegion(state: ClusterState, tableName: string): void {
  const table = state.tables.get(tableName);
  const canSplit = ({ server, hasReferences, isReopening }: RegionState): boolean =>
    server !== undefined && !hasReferences && isReopening !== true;
  const parent = table?.regions.find(canSplit);
  if (!table || !parent) return;
  const keys = table.rows.keys(parent.startKey, parent.endKey);
  const middle = keys[Math.floor(keys.length / 2)];
  if (middle === undefined || middle === parent.startKey) return;
  // A close flushes what is in memory.
  for (const mark of ['flush', 'close'] as const)
    append(state, { table, region: parent, cells: [], consumedBy: [], mark });
  const daughter = (part: Partial<RegionState>): RegionState => ({
    ...parent,
    ...part,
    encodedName: mintRegionName(state),
    hasReferences: true,
    origin: undefined,
    unlogged: 0,
    written: [],
  });
  const daughters = [daughter({ endKey: middle }), daughter({ startKey: middle })];
  table.regions.splice(table.regions.indexOf(parent), 1, ...daughters);
  for (const region of daughters) append(state, { table, region, cells: [], consumedBy: [], mark: 'open' });
}

function regionsOf(state: ClusterState): RegionState[] {
  return [...state.tables.values()].flatMap((table) => table.regions);
}
