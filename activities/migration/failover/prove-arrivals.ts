import { Failure } from '../../../workflows/contract/failure.ts';
import type { PeerId, TableName } from '../../../workflows/contract/names.ts';
import { readOldestClockMs } from '../../facts/read-clocks.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type { PeerInfo } from '../../hbase/replication-verbs.ts';
import { toFreeMarker } from '../../replication/marker-takers.ts';
import { type StepContext, withProgress } from '../../step/context.ts';
import { openSide, type RunSide } from '../../step/define-step.ts';
import { waitUntil } from '../../step/wait-until.ts';
import { isShippedInOrder } from '../draining/judge-drained.ts';
import { measureDrain } from '../draining/measure-drain.ts';
import { listMissingSentinels, putSentinels, type Sentinels } from '../draining/sentinels.ts';
import type { RunWatch } from '../run-watch/watch-checks.ts';
import { ALL_PEERS, keepArrival, readArrivals } from '../../run-record/arrivals.ts';

const EVERY_MS = 15_000;
/** Rolls are rare, since each creates a file on every server, and many small WALs force flushes. */
const ROLL_EVERY_MS = 5 * 60_000;
const DRAIN_LIMIT_MS = 30_000;
/**
 * If the probe rows have not arrived after this time, new ones are sent, since another step may have overwritten them.
 */
const PROBE_LIMIT_MS = 10_000;
const POLL_MS = 500;

interface Pair {
  source: HBaseCluster;
  target: RunSide;
  ctx: StepContext;
  watch: Pick<RunWatch, 'clearAtMs'>;
}

/**
 * Keeps renewing each peer's arrival time: the source time before which all writes are on the target. It runs alongside
 * the watch of a standing replication. While a cluster is failing, the times simply stop advancing.
 */
export async function keepProvingArrivals(watch: RunWatch, pause: (ms: number) => Promise<void>): Promise<never> {
  const { input, world } = watch;
  const { run, peerIds, arrival } = input;
  const { ctx, deps } = world;
  for (let rolledMs = ctx.nowMs(); ; await pause(EVERY_MS)) {
    try {
      const pair = { source: await deps.cluster(run.source), target: await openSide(run, world, 'target'), ctx, watch };
      const proven = await proveByProbes(pair, { peerIds, planned: arrival?.markerTable });
      watch.arrivedUntilMs = await keepOldestArrival(pair.target, peerIds);
      const others = peerIds.filter((id) => id !== proven);
      if (others.length === 0 || ctx.nowMs() - rolledMs < ROLL_EVERY_MS) continue;
      rolledMs = ctx.nowMs();
      await proveByRoll(pair, others);
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof Failure)) throw error;
      ctx.log(`the time up to which ${run.target} has all writes was not renewed: ${error.message}`);
    }
  }
}

async function keepOldestArrival(target: RunSide, peerIds: readonly PeerId[]): Promise<number | undefined> {
  const arrivals = await readArrivals(target);
  const timesMs = peerIds.flatMap((id) => arrivals.get(id) ?? []);
  if (timesMs.length === 0 || timesMs.length < peerIds.length) return undefined;
  const untilMs = Math.min(...timesMs);
  if (untilMs !== arrivals.get(ALL_PEERS)) await keepArrival(target, { peerId: ALL_PEERS, untilMs });
  return untilMs;
}

/**
 * Proves an arrival time with test rows in the marker table. A server ships its batches in order, but the parts of one
 * batch in any order. So two probe rows are sent, the second after the first has arrived. When the second arrives, all
 * of that server's writes before the first have arrived too. The server must have a single WAL and no recovered queue
 * (H7).
 *
 * @returns the peer whose arrival time was advanced.
 */
async function proveByProbes(
  pair: Pair,
  { peerIds, planned }: { peerIds: PeerId[]; planned: TableName | undefined },
): Promise<PeerId | undefined> {
  const { source } = pair;
  const markerTable = await toFreeMarker(source, planned);
  const ships = ({ id, enabled, tables }: PeerInfo): boolean =>
    enabled && peerIds.includes(id) && tables.some(({ table }) => table === markerTable);
  const peerId = (await source.listPeers()).find(ships)?.id;
  if (markerTable === undefined || peerId === undefined) return undefined;
  const readPlaces = async (): Promise<string | undefined> => {
    const [hosts, queues] = await Promise.all([source.listServersOf([markerTable]), source.readPeerQueues(peerId)]);
    const isCovered = queues.liveServers.every((server) => hosts.includes(server));
    return isCovered && isShippedInOrder(peerId, queues) ? hosts.join() : undefined;
  };
  const before = await readPlaces();
  if (before === undefined) return undefined;
  const clocks = await source.readWrittenClocks(markerTable);
  const keep = startArrival(pair, Math.min(...clocks.map(({ clockMs }) => clockMs)));
  const haveArrived = (await sendProbes(pair, markerTable, 'first')) && (await sendProbes(pair, markerTable, 'second'));
  if (!haveArrived || (await readPlaces()) !== before) return undefined;
  await keep(peerId);
  return peerId;
}

/** @returns whether the probe rows of all servers have arrived in time. */
async function sendProbes({ source, target, ctx }: Pair, markerTable: TableName, name: string): Promise<boolean> {
  const sentinels: Sentinels = new Map();
  await putSentinels({ source, markerTable }, { sentinels, value: `arrival ${ctx.nowMs()} ${name}` });
  const waiting = { ctx: withProgress(ctx, () => undefined), everyMs: POLL_MS, limitMs: PROBE_LIMIT_MS };
  return waitUntil<boolean>({ ...waiting, late: () => false }, async () => {
    const { length } = await listMissingSentinels({ target: target.cluster, markerTable }, sentinels);
    return length === 0 ? { found: true } : { missing: `${length} probe rows are on their way` };
  });
}

/**
 * Prepares an arrival time: a time before which all writes are on the target. Replication does not carry a truncate, a
 * bulk load or a write to a family without a scope. Only the watch detects those, so the time is capped at the start of
 * the last check in which the watch found none (H66).
 *
 * @param clockMs the time on the source server whose clock is furthest behind, just read.
 * @returns a function that stores this time for a peer. Call it once all earlier writes are known to be shipped.
 */
function startArrival({ target, ctx, watch }: Pair, clockMs: number): (peerId: PeerId) => Promise<void> {
  const readAtMs = ctx.nowMs();
  return async (peerId) => {
    const { schemas, writes } = watch.clearAtMs;
    if (schemas === undefined || writes === undefined) return;
    await keepArrival(target, { peerId, untilMs: clockMs - Math.max(0, readAtMs - Math.min(schemas, writes)) });
  };
}

async function proveByRoll(pair: Pair, peerIds: PeerId[]): Promise<void> {
  const { source, target, ctx } = pair;
  const keep = startArrival(pair, await readOldestClockMs(source));
  const quiet = withProgress(ctx, () => undefined);
  const enabled = (await source.listPeers()).filter((peer) => peer.enabled && peerIds.includes(peer.id));
  if (enabled.length === 0) return;
  const drain = { ctx: quiet, source, target: target.cluster, timeLimitMs: DRAIN_LIMIT_MS };
  if ((await measureDrain({ ...drain, peerIds: enabled.map(({ id }) => id) })) === undefined) return;
  for (const { id } of enabled) await keep(id);
}
