/**
 * For each retaining peer, the target's run record has a time from which replication has delivered only cells of WALs
 * that this peer keeps on the source. Only later arrivals can be looked for there.
 */
import type { PeerId } from '../../../../workflows/contract/names.ts';
import { readNewestClockMs } from '../../../facts/read-clocks.ts';
import type { RunSide } from '../../../step/define-step.ts';

export function toArrivalsStartName(peerNumber: number): string {
  return `arrivals-from-${peerNumber}`;
}

export async function readArrivalsStart({ record }: RunSide, peerNumber: number): Promise<number | undefined> {
  return (await record.readKept(toArrivalsStartName(peerNumber)))?.value as number | undefined;
}

/** Stores that time as soon as all older WALs are shipped. */
export async function noteArrivalsStart(
  { source, target }: { source: RunSide; target: RunSide },
  { retaining, peerIds }: { retaining: { id: PeerId; number: number }; peerIds: readonly PeerId[] },
): Promise<void> {
  if ((await readArrivalsStart(target, retaining.number)) !== undefined) return;
  const { cluster } = source;
  const peers = new Set((await cluster.listPeers()).map(({ id }) => id));
  // The watch reports a peer that was removed, and the retaining peer may be about to be added.
  if (![retaining.id, ...peerIds].every((id) => peers.has(id))) return;
  const queued = await Promise.all(peerIds.map((id) => cluster.readPeerQueues(id)));
  const kept = new Set((await cluster.listHeldWals(retaining.id)).flatMap(({ wals }) => wals.map(({ name }) => name)));
  if (!queued.flatMap(({ queues }) => queues).every(({ wals }) => wals.every(({ name }) => kept.has(name)))) return;
  await target.record.keepFirst(toArrivalsStartName(retaining.number), () => readNewestClockMs(target.cluster));
}
