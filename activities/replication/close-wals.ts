import type { PeerId } from '../../workflows/contract/names.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { HBaseCluster, PeerQueues } from '../hbase/cluster.ts';
import type { StepContext } from '../step/context.ts';
import { isDataWal } from './judge-rolled.ts';
import { type Waiting, waitUntil } from '../step/wait-until.ts';

const POLL_MS = 300;
const HURRIED_POLL_MS = 20;
const ROLL_AGAIN_MS = 15_000;
const LIMIT_MS = 180_000;

export type WalFolders = Pick<PeerQueues, 'liveServers' | 'newestWals'>;

/** Which WALs are being written. */
export async function readWalFolders(cluster: HBaseCluster, holder: PeerId): Promise<WalFolders> {
  const { liveServers, newestWals } = await cluster.readPeerQueues(holder);
  return { liveServers, newestWals: newestWals.filter(isDataWal) };
}

interface Closing {
  holder: PeerId;
  before: WalFolders;
  late?: Waiting<WalFolders>['late'];
  /** Writers wait, and `before` was read just now. */
  isHurried?: true;
}

/**
 * Rolls until every WAL that was written at `before` is closed. The roll comes after its call, so each server is looked
 * at until it writes a newer one (HB12, H2). @returns what is written then.
 */
export async function closeWals(
  { cluster, ctx }: { cluster: HBaseCluster; ctx: StepContext },
  { holder, before, late, isHurried }: Closing,
): Promise<WalFolders> {
  let rolledMs = Number.NEGATIVE_INFINITY;
  const everyMs = isHurried ? HURRIED_POLL_MS : POLL_MS;
  return waitUntil<WalFolders>({ ctx, everyMs, limitMs: LIMIT_MS, late }, async (look) => {
    ctx.signal.throwIfAborted();
    const now = isHurried && look === 1 ? before : await readWalFolders(cluster, holder);
    const missing = findUnrolled(before, now);
    if (missing === undefined) return { found: now };
    if (ctx.nowMs() - rolledMs > ROLL_AGAIN_MS) {
      rolledMs = ctx.nowMs();
      // One server that does not answer fails the call for all: the looks tell which.
      await cluster.rollWals().catch((error: unknown) => {
        if (!(error instanceof Failure && error.retryable)) throw error;
      });
    }
    return { missing, cluster: cluster.name };
  });
}

/** A server that died has closed what it wrote. */
export function findUnrolled(before: WalFolders, now: WalFolders): string | undefined {
  const live = new Set(now.liveServers);
  if (live.size === 0) return 'no server is live';
  const old = before.newestWals
    .filter(({ server }) => live.has(server))
    .find(
      (wal) =>
        !now.newestWals.some(
          ({ server, group, startedMs }) => server === wal.server && group === wal.group && startedMs > wal.startedMs,
        ),
    );
  return old && `${old.server} still writes ${old.name}`;
}
