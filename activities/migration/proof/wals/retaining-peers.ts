import type { ProofWindow } from '../../../../workflows/contract/migration/proof-window.ts';
import { OWN_PREFIX, type PeerId, type RunId } from '../../../../workflows/contract/names.ts';
import { type RunRef, type Side, sidesOf } from '../../../../workflows/contract/run.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { closeOpenWals } from '../../../replication/close-wals.ts';
import { ensureHolder, waitUntilHeld } from '../../../replication/hold-wals.ts';
import { removePeer } from '../../../replication/remove-peer.ts';
import type { NoteValues } from '../../../run-record/note-values.ts';
import type { RunRecord } from '../../../run-record/run-record.ts';
import { openSide, type StepWorld } from '../../../step/define-step.ts';
import { keepLastIds, toWindowIdsName } from '../sequence-ids/last-ids.ts';
import { toArrivalsStartName } from '../arrivals/arrivals-start.ts';

/**
 * One cluster of a run, with its retaining peers. A retaining peer ships nothing. It keeps every WAL since the last
 * proof, so that a round can find the rows that were touched since then. Nothing else keeps those WALs: the source's
 * shipping peer releases a WAL once it is shipped, and the run has no other peer on the target.
 */
export interface WindowSide {
  side: Side;
  cluster: HBaseCluster;
  record: RunRecord;
  /** The peers that the run record names, oldest first. */
  retainingPeers: { number: number; id: PeerId }[];
}

export async function openSides(run: RunRef, world: StepWorld): Promise<WindowSide[]> {
  return Promise.all(sidesOf(run).map((side) => openWindowSide(run, world, side)));
}

export async function openWindowSide(run: RunRef, world: StepWorld, side: Side): Promise<WindowSide> {
  const opened = await openSide(run, world, side);
  return { side, ...opened, retainingPeers: await listRetainingPeers(opened.record) };
}

async function listRetainingPeers(record: RunRecord): Promise<WindowSide['retainingPeers']> {
  const values = (await record.readNotes('wal-holder')).map(({ value }) => value as Partial<NoteValues['wal-holder']>);
  return values
    .flatMap(({ id, number }) => (id === undefined || number === undefined ? [] : [{ id, number }]))
    .toSorted((a, b) => a.number - b.number);
}

/** Call it only when the peer is first entered in the run record. All later code reads the ID from the record. */
export function mintRetainingPeerId(runId: RunId, number: number): PeerId {
  return `${OWN_PREFIX}${runId}_w${number}`;
}

/**
 * Whether the ID looks like that of a retaining peer of the run. That is good enough for a figure in the status. Proofs
 * and removals use the run record instead.
 */
export function isRetainingPeerOf(runId: RunId, id: PeerId): boolean {
  return id.startsWith(`${OWN_PREFIX}${runId}_w`);
}

/**
 * Records the WALs that a retaining peer held when it was new, so that a later check can notice released WALs. A queue
 * releases its oldest WAL first, so it is enough to check these. If one is gone, the peer was briefly enabled, or
 * removed and added again (H51).
 */
export function keepFirstHeld(
  { cluster, record }: Pick<WindowSide, 'cluster' | 'record'>,
  { id, number }: { id: PeerId; number: number },
): Promise<string[]> {
  return record.keepFirst(toKeptName(number), async () =>
    (await cluster.listHeldWals(id)).flatMap(({ wals }) => wals.map(({ name }) => name)),
  );
}

const toKeptName = (number: number): string => `window-${number}`;

export async function releaseRetainingPeers(
  { cluster, record, retainingPeers }: WindowSide,
  { keep, world }: { keep: readonly number[]; world: StepWorld },
): Promise<boolean> {
  const released = retainingPeers.filter(({ number }) => !keep.includes(number));
  for (const { id, number } of released) {
    await removePeer({ cluster, world }, id);
    // Remove what was stored for the peer, since a standing replication opens a new window every hour for years.
    for (const name of [toKeptName(number), toWindowIdsName(number), toArrivalsStartName(number)])
      await cluster.files.remove(record.keptPath(name));
    await record.removeNote('wal-holder', id);
  }
  return released.length > 0;
}

interface Opening {
  run: RunRef;
  window: ProofWindow;
  world: StepWorld;
}

/**
 * Starts the next proof window on one cluster: closes the current WALs, and adds the next retaining peer.
 *
 * @returns for each server and WAL group, the time from which that peer has its writes, by that server's clock.
 */
export async function openWindowOn(side: WindowSide, { run, window, world }: Opening): Promise<number[]> {
  const { cluster, record } = side;
  const { ctx } = world;
  const { held, next } = window;
  const id = mintRetainingPeerId(run.runId, next);
  if (!side.retainingPeers.some(({ number }) => number === next)) {
    if (held !== undefined) await keepLastIds(side, { run, name: toWindowIdsName(next), world });
    await closeWindow(side, { held, world });
    // Release the peers that an unfinished renewal has left. The peer `held` keeps all of their WALs too.
    await releaseRetainingPeers(side, { keep: held === undefined ? [] : [held], world });
    await record.note('wal-holder', id, { id, number: next });
  }
  await ensureHolder(cluster, id);
  const beginningsMs = await waitUntilHeld({ cluster, ctx }, id);
  await keepFirstHeld({ cluster, record }, { id, number: next });
  return beginningsMs;
}

/** Closes the WALs that this retaining peer holds, so that a peer which is added afterwards holds only later writes. */
export async function closeWindow(
  { cluster, retainingPeers }: WindowSide,
  { held, world: { ctx } }: Pick<Opening, 'world'> & { held: number | undefined },
): Promise<void> {
  const peer = retainingPeers.find(({ number }) => number === held)?.id;
  if (peer === undefined) return;
  await closeOpenWals({ cluster, ctx }, peer);
}
