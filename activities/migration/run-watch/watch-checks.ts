import type { PeerId } from '../../../workflows/contract/names.ts';
import type { HeldWals, Locality, ReplicationBacklog, StepProgress } from '../../../workflows/contract/progress.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { type WatchEvent, type WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { HBaseCluster, PeerInfo, PeerQueues } from '../../hbase/cluster.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { measureBacklog } from '../../replication/measure-backlog.ts';
import { readNotedPeers } from '../../replication/retired-peers.ts';
import { keepDiskGuards } from './disk-guards.ts';
import { withoutOwnCopies } from './own-copies.ts';
import { addSample, judgeDisk, toHeldWals, type WalSample } from './held-wals.ts';
import {
  DISABLED_TOO_LONG_MS,
  judgeOthers,
  judgePeerChanges,
  judgeStuckRefs,
  listOthers,
  watchTakers,
} from './watch-peers.ts';
import { isRetainingPeerOf } from '../proof/wals/retaining-peers.ts';
import { LINKS_EVERY_MS, type LinksWatch, type ServersWatch, watchLinks, watchServers } from './watch-links.ts';
import { type PhoenixWatch, watchPhoenix } from './watch-phoenix.ts';
import { type PlanWatch, watchPlan } from './watch-plan.ts';
import { type ProvenWatch, watchReplaced } from './watch-replaced.ts';
import { type SchemaWatch, watchSourceSchemas, watchTargetSchemas } from './watch-schemas.ts';
import { judgeRefused, type Shipping, startShipping } from './watch-shipping.ts';
import type { CheckKind } from './check-state.ts';
import { type TargetWritesWatch, watchArrivalsStart, watchTargetWrites } from './watch-target-writes.ts';
import { watchTwins } from './watch-twins.ts';
import { startWritesWatch, watchWrites, type WritesWatch } from './watch-writes.ts';

const LAGS_EVERY_MS = 30_000;
const GUARDS_EVERY_MS = 300_000;

/** The state that all checks of one watch share. */
export interface RunWatch extends SchemaWatch, PhoenixWatch, LinksWatch, ServersWatch, PlanWatch, TargetWritesWatch {
  input: WatchRunInput;
  world: StepWorld;
  peers: PeerInfo[];
  /** Since when each peer has been disabled although it should be shipping. */
  disabledSinceMs: Map<PeerId, number>;
  lagsReadAtMs: number;
  guardsKeptAtMs: number;
  /** The events from the last check of the disk guards, such as why no guard is running. */
  unguarded: WatchEvent[];
  samples: Record<Side, readonly WalSample[]>;
  /** The number of bulk-loaded files in each peer's queue, and since when that queue has had any. */
  refs: Map<PeerId, { count: number; sinceMs: number }>;
  shipping: Shipping;
  heldWals?: HeldWals;
  /** The WALs held on the target. They are stored separately, since the target's check may finish first. */
  targetWals?: HeldWals | undefined;
  /** Absent while no peer ships. */
  backlog?: ReplicationBacklog | undefined;
  lag?: { lagMs: number; atMs: number } | undefined;
  locality?: Locality | undefined;
  silentServers?: StepProgress['silentServers'];
  /** The time before which a standing replication has shipped every write. */
  arrivedUntilMs?: number | undefined;
  /** Whether this watch has set the gauges that all runs between the two clusters share. */
  hasSetPair?: boolean;
  writes?: WritesWatch;
  provenTables: ProvenWatch['provenTables'];
  rootDirs: ProvenWatch['rootDirs'];
  /** For each kind of check, the start time of the last one that found nothing new. */
  clearAtMs: Partial<Record<CheckKind, number>>;
}

/**
 * Creates the state of a watch. It contacts no cluster, so that an unreachable one shows up as a failed check instead
 * of failing the activity.
 */
export function startWatch(input: WatchRunInput, world: StepWorld): RunWatch {
  const { run, tables, seen, newTables } = input;
  const listSeen = (toKey: (table: string) => string): Set<string> =>
    new Set(tables.map(({ table }) => table).filter((table) => seen.includes(toKey(table))));
  return {
    input,
    world,
    startedMs: world.ctx.nowMs(),
    run,
    tables,
    seen,
    settledOnTarget: new Set([
      ...listSeen((table) => `schema-changed:${run.target}:${table}`),
      ...(input.restored ?? []),
    ]),
    scoped: new Set([...listSeen((table) => `schema-changed:${run.source}:${table}:scope`), ...(input.scoped ?? [])]),
    newTables,
    readSide: (side) => world.deps.cluster(run[side]),
    described: {},
    plain: new Set(),
    brokenLinks: new Set(),
    withoutServersSinceMs: new Map(),
    peers: [],
    disabledSinceMs: new Map(),
    lagsReadAtMs: Number.NEGATIVE_INFINITY,
    guardsKeptAtMs: Number.NEGATIVE_INFINITY,
    unguarded: [],
    samples: { source: [], target: [] },
    refs: new Map(),
    targetWals: input.heldWals?.target,
    shipping: startShipping(seen),
    rootDirs: {},
    provenTables: { source: new Map(), target: new Map() },
    clearAtMs: {},
  };
}

export const CHECKS: Record<CheckKind, { everyMs: number; run(watch: RunWatch): Promise<WatchEvent[]> }> = {
  disk: { everyMs: 3_000, run: checkSourceDisk },
  'target-disk': { everyMs: 3_000, run: checkTargetDisk },
  peers: { everyMs: 3_000, run: checkPeers },
  schemas: { everyMs: 12_000, run: checkSourceSchemas },
  'target-schemas': { everyMs: 12_000, run: checkTargetSchemas },
  /** This check is rare, since finding bulk loads means reading WALs. */
  writes: { everyMs: 30_000, run: checkWrites },
  'target-writes': { everyMs: 30_000, run: watchTargetWrites },
  arrivals: { everyMs: 12_000, run: (watch) => watchArrivalsStart(watch).then(() => []) },
  links: { everyMs: LINKS_EVERY_MS, run: watchLinks },
  twins: { everyMs: 12_000, run: watchTwins },
  plan: { everyMs: 20_000, run: watchPlan },
};

async function checkSourceSchemas(watch: RunWatch): Promise<WatchEvent[]> {
  const source = await open(watch, 'source');
  const changes = [...(await watchSourceSchemas(watch, source)), ...(await watchPhoenix(watch, source))];
  return [...changes, ...(await watchReplaced(watch, 'source'))];
}

async function checkTargetSchemas(watch: RunWatch): Promise<WatchEvent[]> {
  const changes = await watchTargetSchemas(watch, await open(watch, 'target'));
  return [...(await withoutOwnCopies(watch, changes)), ...(await watchReplaced(watch, 'target'))];
}

function open({ world, run }: RunWatch, side: Side): Promise<HBaseCluster> {
  return world.deps.cluster(run[side]);
}

export function listShippingPeers({ peers, input }: RunWatch): PeerInfo[] {
  return peers.filter(({ id, enabled }) => enabled && input.peerIds.includes(id));
}

/** Checks the source's disk, and the WALs that the source keeps for the run's peers. */
async function checkSourceDisk(watch: RunWatch): Promise<WatchEvent[]> {
  const { world, input } = watch;
  const { peers, queues, heldWals, events } = await checkSide(watch, 'source');
  const { targetWals } = watch;
  watch.heldWals = { ...heldWals, ...(targetWals && { target: targetWals }) };
  const nowMs = world.ctx.nowMs();
  const shipped = queues.filter(([id]) => input.peerIds.includes(id));
  trackRefs(watch, shipped);
  const shippingPeers = listShippingPeers({ ...watch, peers });
  const enabled = shipped.filter(([id]) => shippingPeers.some((peer) => peer.id === id));
  const waiting = enabled.map(([, ofPeer]) => ofPeer);
  watch.backlog = waiting.length === 0 ? undefined : measureBacklog(waiting, nowMs, watch.shipping.wals);
  return [
    ...events,
    ...judgeStuckRefs(watch.refs, nowMs),
    ...watch.shipping.stalls,
    ...judgeRefused(watch, shippingPeers),
  ];
}

/** Checks the target's disk, which fills with the copied tables and with the WALs that are kept for the proofs. */
async function checkTargetDisk(watch: RunWatch): Promise<WatchEvent[]> {
  const { heldWals, events } = await checkSide(watch, 'target');
  watch.targetWals = heldWals;
  if (watch.heldWals) watch.heldWals = { ...watch.heldWals, target: heldWals };
  return events;
}

async function checkSide(watch: RunWatch, side: Side) {
  const { input, run, tables } = watch;
  const cluster = await open(watch, side);
  const [space, peers] = await Promise.all([cluster.readSpace(), cluster.listPeers()]);
  const queues = await readOwnQueues(input, { cluster, side, peers });
  // The run's peers keep the same WAL files, so take the size of the largest queue, not the sum.
  const bytes = Math.max(0, ...queues.map(([, held]) => held.bytes));
  const samples = addSample(watch.samples[side], { atMs: watch.world.ctx.nowMs(), bytes });
  watch.samples[side] = samples;
  const heldWals = toHeldWals(samples, space, side === 'source' ? input.heldWals : input.heldWals?.target);
  const waveBytes = tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const limitPercent = side === 'source' ? input.diskLimitPercent : undefined;
  const place = { side, cluster: run[side] };
  const ofDisk = judgeDisk({ place, heldWals, waveBytes, seen: input.seen, limitPercent });
  // Before the first compare, the run has no queue on the target, so the live servers are listed separately.
  const servers = queues[0]?.[1].liveServers ?? (await cluster.listLiveWals());
  return { peers, queues, heldWals, events: [...ofDisk, ...watchServers(watch, place, servers.length)] };
}

/** Skips a peer that was removed, since `judgePeerChanges` reports that. */
async function readOwnQueues(
  input: WatchRunInput,
  { cluster, side, peers }: { cluster: HBaseCluster; side: Side; peers: readonly PeerInfo[] },
): Promise<[PeerId, PeerQueues][]> {
  const ships = side === 'source' ? input.peerIds : [];
  const isOurs = (id: PeerId): boolean => ships.includes(id) || isRetainingPeerOf(input.run.runId, id);
  const ids = peers.map(({ id }) => id).filter(isOurs);
  return Promise.all(ids.map(async (id): Promise<[PeerId, PeerQueues]> => [id, await cluster.readPeerQueues(id)]));
}

/**
 * Tracks queued bulk-loaded files. Once reported, they count as stuck until they are fetched, even in a later watch.
 */
function trackRefs({ refs, world, input }: RunWatch, queues: [PeerId, PeerQueues][]): void {
  for (const [id, { hfileRefs: count }] of queues) {
    const firstMs = input.seen.includes(`hfile-refs:${id}`) ? Number.NEGATIVE_INFINITY : world.ctx.nowMs();
    if (count === 0) refs.delete(id);
    else refs.set(id, { count, sinceMs: refs.get(id)?.sinceMs ?? firstMs });
  }
}

async function checkPeers(watch: RunWatch): Promise<WatchEvent[]> {
  const now = await (await open(watch, 'source')).listPeers();
  trackDisabled(watch, now);
  const peers = { peerIds: watch.input.peerIds, noted: await readNotedPeers(await openRecord(watch)), now };
  watch.peers = now;
  const ours = judgePeerChanges({ ...peers, disabledTooLong: listDisabled(watch) });
  const taken = await watchTakers(await open(watch, 'source'), peers, watch.input);
  const isNew = ({ key }: WatchEvent): boolean => key.endsWith(':removed') && !watch.input.seen.includes(key);
  const limited = await guardDisk(watch, { isRemoved: ours.some(isNew) });
  return [...limited, ...ours, ...taken, ...(await checkOthers(watch, listOthers(peers)))];
}

/**
 * Checks the disk guards periodically, and at once if one of the run's peers is missing. If a guard has removed the
 * peers, the watch thus reports the guard's action before it reports the missing peers.
 */
async function guardDisk(watch: RunWatch, { isRemoved }: { isRemoved: boolean }): Promise<WatchEvent[]> {
  const { input, world } = watch;
  const { run, diskLimitPercent: limitPercent } = input;
  const isDue = world.ctx.nowMs() - watch.guardsKeptAtMs >= GUARDS_EVERY_MS;
  if (limitPercent === undefined || !(isDue || isRemoved)) return watch.unguarded;
  watch.guardsKeptAtMs = world.ctx.nowMs();
  watch.unguarded = await keepDiskGuards(
    { run, limitPercent, isTuned: input.tunedDiskLimitPercent !== undefined },
    world,
  );
  return watch.unguarded;
}

/**
 * Reports other peers that lag. Reading lags fetches the load of every region, so it is done rarely, and only if there
 * are other peers.
 */
async function checkOthers(watch: RunWatch, others: readonly PeerInfo[]): Promise<WatchEvent[]> {
  const nowMs = watch.world.ctx.nowMs();
  if (others.length === 0 || nowMs - watch.lagsReadAtMs < LAGS_EVERY_MS) return [];
  const lags = await (await open(watch, 'source')).readPeerLags();
  watch.lagsReadAtMs = nowMs;
  return judgeOthers(others, lags);
}

/**
 * Tracks since when each peer that should ship has been disabled. A peer that an earlier watch has reported stays
 * reported, until it is enabled or the run itself wants it disabled.
 */
function trackDisabled({ peers: before, disabledSinceMs, world, input }: RunWatch, now: PeerInfo[]): void {
  for (const { id, enabled } of now) {
    const wasEnabled = before.find((peer) => peer.id === id)?.enabled === true;
    if (enabled) disabledSinceMs.delete(id);
    else if (wasEnabled) disabledSinceMs.set(id, world.ctx.nowMs());
    else if (input.shippingIds?.includes(id) === false) continue;
    else if (input.seen.includes(`peer-changed:${id}:disabled`)) disabledSinceMs.set(id, Number.NEGATIVE_INFINITY);
    else if (input.shippingIds !== undefined && !disabledSinceMs.has(id)) disabledSinceMs.set(id, world.ctx.nowMs());
  }
}

function listDisabled({ disabledSinceMs, world }: RunWatch): Set<PeerId> {
  const nowMs = world.ctx.nowMs();
  const overdue = [...disabledSinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= DISABLED_TOO_LONG_MS);
  return new Set(overdue.map(([id]) => id));
}

async function openRecord({ world: { deps }, input: { run } }: RunWatch): Promise<RunRecord> {
  return (await deps.runs(run.source)).of(run.runId);
}

async function checkWrites(watch: RunWatch): Promise<WatchEvent[]> {
  const { input, world } = watch;
  const source = await open(watch, 'source');
  watch.writes ??= await startWritesWatch({ source, input, record: await openRecord(watch) }, world.ctx);
  return watchWrites(watch.writes);
}
