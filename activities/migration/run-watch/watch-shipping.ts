/**
 * Reads how far the peers have shipped. This runs apart from the watch's checks, since only DataNodes know the length
 * of an open WAL, and they may hang.
 */
import { Failure } from '../../../workflows/contract/failure.ts';
import { REFUSED_BATCHES, STALLED, type WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import type { ClusterName, PeerId } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { PeerInfo, QueuedWal } from '../../hbase/replication-verbs.ts';
import { dividesBatches, MAX_PART_BYTES } from '../../replication/divided-batches.ts';
import { toSlowest } from '../../replication/measure-backlog.ts';
import type { StepContext } from '../../step/context.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { explainStall } from './explain-stall.ts';
import { listStalled, STALL_MS, trackWaiting, type WaitingWal } from './stalled-queues.ts';

const EVERY_MS = 15_000;

export interface Shipping {
  wals?: QueuedWal[] | undefined;
  /**
   * The number of batches that the target has refused. It includes the batches of other source clusters, so it is read
   * only while one of the run's queues is stalled.
   */
  refusedBatches?: number | undefined;
  isRefused: boolean;
  waiting?: WaitingWal[] | undefined;
  /** The events of the queues that stand still. */
  stalls: WatchEvent[];
}

interface ShippingWatch {
  run: Pick<RunRef, 'source' | 'target'>;
  world: StepWorld;
  shipping: Shipping;
  input: { seen: readonly string[] };
  lag?: { lagMs: number } | undefined;
}

/** What an earlier watch has reported holds until this one has measured. */
export function startShipping(seen: readonly string[]): Shipping {
  const stalls = seen
    .filter(isStallKey)
    .map((key): WatchEvent => ({ key, kind: STALLED, message: 'not measured yet' }));
  return { isRefused: seen.includes(REFUSED_BATCHES), stalls };
}

const isStallKey = (key: string): boolean => key.startsWith(`${STALLED}:`);

export async function keepReadingShipping(
  watch: ShippingWatch,
  { listPeers, pause }: { listPeers: () => PeerInfo[]; pause: (ms: number) => Promise<void> },
): Promise<never> {
  for (;;) {
    await pause(EVERY_MS);
    watch.shipping = await readShipping(watch, listPeers());
  }
}

/** @param peers the run's peers that ship. */
export function judgeRefused(
  { run: { source, target }, shipping }: Pick<ShippingWatch, 'run' | 'shipping'>,
  peers: readonly PeerInfo[],
): WatchEvent[] {
  if (!shipping.isRefused) return [];
  const whole = peers.find((peer) => !dividesBatches(peer));
  const remedy = whole
    ? `Peer ${whole.id} cannot divide them. If they only time out, set replication.source.size.capacity to 1048576 on the servers of ${source}, and restart them.`
    : `The run sends them in parts of ${MAX_PART_BYTES / 1_024} KiB, and repeats only the refused parts.`;
  const message = `${target} refuses replicated batches. The logs of its region servers say why, after "Unable to accept edit". ${remedy}`;
  return [{ key: REFUSED_BATCHES, kind: 'peer-lags', message }];
}

async function readShipping(watch: ShippingWatch, peers: readonly PeerInfo[]): Promise<Shipping> {
  const {
    run,
    world: { ctx, deps },
    shipping: before,
  } = watch;
  if (peers.length === 0) return { isRefused: false, stalls: [] };
  const wals = await measureOrLog(ctx, `the backlog of ${run.source}`, async () => {
    const source = await deps.cluster(run.source);
    const measure = async (peer: PeerId) => (await source.measureQueuedWals(peer)).map((wal) => ({ ...wal, peer }));
    return (await Promise.all(peers.map(({ id }) => measure(id)))).flat();
  });
  if (wals === undefined) return { ...before, wals };
  const waiting = trackWaiting(before.waiting, { wals, nowMs: ctx.nowMs(), wasStalled: before.stalls.length > 0 });
  const refusals = before.waiting === undefined ? { isRefused: before.isRefused } : await readRefusals(watch, waiting);
  const now = { wals: toSlowest(wals), waiting, ...refusals };
  return { ...now, stalls: await findStalls(watch, { ...now, peers }) };
}

async function readRefusals(
  { run, world: { ctx, deps }, shipping: before }: ShippingWatch,
  waiting: readonly WaitingWal[],
): Promise<Pick<Shipping, 'isRefused' | 'refusedBatches'>> {
  if (!waiting.some(({ isUnmoved }) => isUnmoved)) return { isRefused: false };
  const refusedBatches = await measureOrLog(ctx, `the number of batches that ${run.target} refuses`, async () =>
    (await deps.cluster(run.target)).countRefusedBatches(),
  );
  if (refusedBatches === undefined) return { isRefused: before.isRefused, refusedBatches: before.refusedBatches };
  // A refusal stays reported while the queue is stalled, since a source waits up to five minutes before it retries.
  return { refusedBatches, isRefused: before.isRefused || refusedBatches > (before.refusedBatches ?? refusedBatches) };
}

async function findStalls(
  { run, world: { ctx, deps }, shipping: before, input, lag }: ShippingWatch,
  { waiting, isRefused, peers }: { waiting: WaitingWal[]; isRefused: boolean; peers: readonly PeerInfo[] },
): Promise<WatchEvent[]> {
  const isBehind = isRefused || before.stalls.length > 0 || (lag?.lagMs ?? 0) >= STALL_MS;
  const isExplained = input.seen.some((key) => explainsStall(key, run.target));
  const wals = listStalled(waiting, { nowMs: ctx.nowMs(), isBehind }).filter((wal) => wal.isLost || !isExplained);
  if (wals.length === 0) return [];
  const tables = peers.flatMap((peer) => peer.tables.map(({ table }) => table));
  const explained = await measureOrLog(ctx, 'the cause of the stall', async () => {
    const [source, target] = await Promise.all([deps.cluster(run.source), deps.cluster(run.target)]);
    return explainStall({ source, target, tables, wals, isRefused });
  });
  return explained ?? before.stalls;
}

/** These events have a blocker of their own, which names the cause. */
function explainsStall(key: string, target: ClusterName): boolean {
  const starts = ['link:', 'no-servers:', `table-dropped:${target}:`];
  return starts.some((start) => key.startsWith(start)) || key.endsWith(':lacks');
}

/** Only logs a failure. Other checks report a cluster that does not answer, and many clusters block their metrics. */
async function measureOrLog<T>(ctx: StepContext, what: string, measure: () => Promise<T>): Promise<T | undefined> {
  try {
    return await measure();
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure)) throw error;
    ctx.log(`${what} was not measured: ${error.message}`);
    return undefined;
  }
}
