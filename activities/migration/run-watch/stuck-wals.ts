import type { ClusterName, PeerId } from '../../../workflows/contract/names.ts';
import type { WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import type { PeerQueues } from '../../hbase/cluster.ts';

/** What a peer ships next: the oldest WAL of one of its queues, with others behind it. */
export interface NextWal {
  peer: PeerId;
  server: string;
  name: string;
  behind: number;
  /** When it was first seen as the next one. */
  sinceMs: number;
}

/** A WAL has some hundred MB at most: one that is the next for so long is not read on. */
const STUCK_MS = 10 * 60_000;

interface QueuesCheck {
  /** Only those of the peers that are enabled. */
  queues: readonly (readonly [PeerId, PeerQueues])[];
  nowMs: number;
  seen: readonly string[];
}

/**
 * The WAL being written always stays in its queue (HB10).
 *
 * @param before is undefined at the first check. A peer that an earlier watch has reported stays stuck until these WALs have left.
 */
export function trackNext(
  before: readonly NextWal[] | undefined,
  { queues: peers, nowMs, seen }: QueuesCheck,
): NextWal[] {
  return peers.flatMap(([peer, { queues }]) =>
    queues.flatMap(({ server, recovered, wals }) =>
      [...Map.groupBy(wals, ({ group }) => group).values()].flatMap((group) => {
        const [next, ...behind] = group.toSorted((a, b) => a.startedMs - b.startedMs);
        if (next === undefined || (behind.length === 0 && !recovered)) return [];
        const known = before?.find((one) => one.peer === peer && one.name === next.name);
        const firstMs = before === undefined && seen.includes(toKey(peer)) ? nowMs - STUCK_MS : nowMs;
        return [{ peer, server, name: next.name, behind: behind.length, sinceMs: known?.sinceMs ?? firstMs }];
      }),
    ),
  );
}

/** The one that waits longest, of each peer. */
export function judgeStuck(
  wals: readonly NextWal[],
  { nowMs, target }: { nowMs: number; target: ClusterName },
): WatchEvent[] {
  const stuck = wals.filter(({ sinceMs }) => nowMs - sinceMs >= STUCK_MS).toSorted((a, b) => a.sinceMs - b.sinceMs);
  return [...Map.groupBy(stuck, ({ peer }) => peer).values()].flatMap(([first]) =>
    first === undefined ? [] : [toEvent(first, target)],
  );
}

function toEvent({ peer, server, name, behind, sinceMs }: NextWal, target: ClusterName): WatchEvent {
  const since = new Date(sinceMs).toISOString();
  return {
    key: toKey(peer),
    kind: 'peer-lags',
    message:
      `Replication has not gone on since ${since}: peer ${peer} is at the WAL ${name} of ${server}, with ${behind} behind it. ` +
      `The log of ${server} says what ${target} refuses, such as a cell above its hbase.client.keyvalue.maxsize.`,
  };
}

function toKey(peer: PeerId): string {
  return `peer-lags:${peer}`;
}
