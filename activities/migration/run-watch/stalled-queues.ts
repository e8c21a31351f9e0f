/** Judges by their progress whether the queues of the run's peers stand still, whatever the cause (H118). Pure. */
import type { PeerId } from '../../../workflows/contract/names.ts';
import type { QueuedWal } from '../../hbase/replication-verbs.ts';

export const STALL_MS = 120_000;
/** In a WAL that has only a header, the shipped position stays 0, so the header always looks unshipped. */
const HEADER_BYTES = 256;

/** The WAL at which a queue is, while there is something left to ship. */
export interface WaitingWal extends QueuedWal {
  peer: PeerId;
  /** When it was first seen at its present position. */
  sinceMs: number;
  /** It was at the same position in the measurement before. */
  isUnmoved: boolean;
  /** It was missing in that measurement too. A single one can miss a WAL whose folder is being renamed. */
  isLost: boolean;
}

interface Measurement {
  wals: readonly (QueuedWal & { peer: PeerId })[];
  nowMs: number;
  /** An earlier watch has reported a stall, which lasts until each queue has moved. */
  wasStalled: boolean;
}

/** @param before undefined at the first measurement. */
export function trackWaiting(
  before: readonly WaitingWal[] | undefined,
  { wals, nowMs, wasStalled }: Measurement,
): WaitingWal[] {
  const firstMs = before === undefined && wasStalled ? nowMs - STALL_MS : nowMs;
  return wals.filter(isWaiting).map((wal) => {
    const known = before?.find(
      ({ peer, name, shippedBytes }) => peer === wal.peer && name === wal.name && shippedBytes === wal.shippedBytes,
    );
    const isLost = wal.isMissing === true && known?.isMissing === true;
    return { ...wal, sinceMs: known?.sinceMs ?? firstMs, isUnmoved: known !== undefined, isLost };
  });
}

function isWaiting({ isNext, isClosed, isMissing, bytes, shippedBytes }: QueuedWal): boolean {
  return isNext && (isClosed === true || isMissing === true || bytes - shippedBytes > HEADER_BYTES);
}

/**
 * Returns the stalled WALs, those that have waited longest first.
 *
 * @param isBehind something else shows that writes do not arrive. An open WAL counts only then, since some versions of
 * HBase do not move a queue's position past the entries of other tables.
 */
export function listStalled(
  waiting: readonly WaitingWal[],
  { nowMs, isBehind }: { nowMs: number; isBehind: boolean },
): WaitingWal[] {
  return waiting
    .filter(({ sinceMs, isClosed, isMissing }) => nowMs - sinceMs >= STALL_MS && (isBehind || isClosed || isMissing))
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
}
