/** Selects the WALs that a round counts. */
import type { Side } from '../../../../workflows/contract/run.ts';
import { plural } from '../../../../workflows/contract/quantities.ts';
import { isBefore } from '../../../hbase/versions.ts';
import { waitUntil } from '../../../step/wait-until.ts';
import { closeWindow } from './retaining-peers.ts';
import { listWindowWals, type ReadWindow, type WindowWal } from './window-wals.ts';
import type { OpenRound } from '../round.ts';
import { WINDOW_MS } from '../sums/sum-rules.ts';

const POLL_MS = 200;
const SHIPPED_LIMIT_MS = 600_000;
/**
 * On HBase 1.x, the source is rolled again after waiting this long for its WALs to ship, since an idle server releases
 * a rolled WAL only at its next edit or roll (HB13). The wait doubles after each roll, since each roll creates a file.
 */
const FIRST_ROLL_MS = 1_000;
/** After this time, every summed cell with a timestamp in the window's last second has been written. */
const SETTLE_MS = WINDOW_MS + 1_000;

export interface RoundWal extends WindowWal {
  side: Side;
  /** The WAL's key in a checkpoint. */
  key: string;
}

export interface RoundWals {
  wals: RoundWal[];
  /**
   * Every write before this time, by the source's clock, is in the source's WALs of this list. If the round sums, every
   * such write is also in the target's WALs of this list.
   */
  coveredUntilMs: number;
  /**
   * How long the round waited for the slowest server to ship. The target's WALs also contain what the other servers
   * shipped during that wait.
   */
  shippingMs: number;
  /** The keys of the WALs that are released after a renewal. */
  ending: ReadonlySet<string>;
}

export async function listRoundWals(round: OpenRound, { isSumming }: { isSumming: boolean }): Promise<RoundWals> {
  const { purpose, held } = round;
  if (purpose.kind === 'fence') {
    // The drain has already rolled the source.
    const onTarget = needsRollInFence(round) ? rollAndList(round, 'target') : list(round, 'target', { held });
    const wals = await Promise.all([list(round, 'source', { held }), onTarget]);
    return { wals: wals.flat(), coveredUntilMs: Number.POSITIVE_INFINITY, shippingMs: 0, ending: new Set() };
  }
  if (purpose.kind === 'follow') return { ...(await closeWals(round, isSumming)), ending: new Set() };
  const window = { held, next: purpose.next };
  const wals = (await Promise.all([list(round, 'source', window), list(round, 'target', window)])).flat();
  const ending = new Set(wals.map(({ key }) => key));
  if (!isSumming) return { wals, coveredUntilMs: purpose.heldFromMs, shippingMs: 0, ending };
  // The window's last writes reach the target only after the window has ended. So the round also reads the first WALs
  // of the next window, while the WALs of both windows are still held.
  await round.world.ctx.sleep(Math.max(0, round.startedMs + SETTLE_MS - round.world.ctx.nowMs()));
  return { ...(await closeWals(round, isSumming)), ending };
}

/**
 * An open WAL is read as far as it is synced. What someone else has written to the target without a sync is found by its
 * sequence ID, if the servers tell their last one (HB266). But with `DURABILITY => ASYNC_WAL` that would include
 * the last replicated cells, and the plan of a way back does not say which tables have it.
 */
function needsRollInFence({ plan: { target, findings, wayBack } }: OpenRound): boolean {
  const hasAsyncTable = findings.some(({ code }) => code.startsWith('table.async-wal'));
  return hasAsyncTable || wayBack !== undefined || isBefore(target.version, '1.4.0');
}

/**
 * Rolls both clusters, and returns their closed WALs. If the round sums, the target is rolled only after the source's
 * WALs are shipped. That way, a row that the sums could not prove is read only after all its cells have arrived.
 * Otherwise a late cell could change the row after the read (H67).
 */
async function closeWals(round: OpenRound, isSumming: boolean): Promise<Omit<RoundWals, 'ending'>> {
  const onSource = rollAndList(round, 'source');
  const arrived = isSumming ? onSource.then((wals) => waitUntilShipped(round, wals)) : Promise.resolve(0);
  const [source, target] = await Promise.all([onSource, arrived.then(() => rollAndList(round, 'target'))]);
  const openedMs = source.filter(({ closed }) => !closed).map(({ startedMs }) => startedMs);
  const wals = [...source, ...target].filter(({ closed }) => closed);
  return { wals, coveredUntilMs: openedMs.length === 0 ? 0 : Math.min(...openedMs), shippingMs: await arrived };
}

async function rollAndList(round: OpenRound, side: Side): Promise<RoundWal[]> {
  await closeWindow(round.sides[side], round);
  return list(round, side, { held: round.held });
}

async function list({ sides, world }: OpenRound, side: Side, window: ReadWindow): Promise<RoundWal[]> {
  const wals = await listWindowWals(sides[side], { window, world });
  return wals.map((wal) => ({ ...wal, side, key: `${side}/${wal.name}` }));
}

/** @returns how long it has waited. */
async function waitUntilShipped(
  { sides, plan, peerIds, world: { ctx } }: OpenRound,
  wals: RoundWal[],
): Promise<number> {
  const { cluster } = sides.source;
  const startedMs = ctx.nowMs();
  let rollAfterMs = isBefore(plan.source.version, '2.0.0') ? FIRST_ROLL_MS : Number.POSITIVE_INFINITY;
  const names = new Set(wals.filter(({ closed }) => closed).map(({ name }) => name));
  return waitUntil<number>({ ctx, everyMs: POLL_MS, limitMs: SHIPPED_LIMIT_MS }, async () => {
    const peers = await Promise.all(peerIds.map((id) => cluster.readPeerQueues(id)));
    const queued = peers.flatMap(({ queues }) => queues.flatMap((queue) => queue.wals));
    const { length } = queued.filter(({ name }) => names.has(name));
    const waitedMs = ctx.nowMs() - startedMs;
    if (length === 0) return { found: waitedMs };
    if (waitedMs >= rollAfterMs) {
      rollAfterMs = 2 * waitedMs;
      await cluster.rollWals();
    }
    return { missing: `${plural(length, 'WAL is', 'WALs are')} not replicated yet`, cluster: cluster.name };
  });
}

/** Strips the timestamp from a WAL's key, which leaves its side, server and group. */
export function toGroup({ key }: Pick<RoundWal, 'key'>): string {
  return key.replace(/\.\d+$/, '');
}

/** Under this key a checkpoint notes that the rows of a dead server's WAL were read. */
export function toCrashKey({ key }: RoundWal): string {
  return `${key}/after-crash`;
}

export function sumBytes(wals: readonly RoundWal[]): number {
  return wals.reduce((sum, { bytes }) => sum + bytes, 0);
}
