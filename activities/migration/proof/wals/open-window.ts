import type { ProofWindow } from '../../../../workflows/contract/migration/proof-window.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { closeOpenWals } from '../../../replication/close-wals.ts';
import { ensureHolder, waitUntilHeld } from '../../../replication/hold-wals.ts';
import type { StepWorld } from '../../../step/define-step.ts';
import { keepFirstHeld, mintHolderId, releaseWindowHolders, type WindowSide } from './window-holders.ts';

interface Opening {
  run: RunRef;
  window: ProofWindow;
  world: StepWorld;
}

/** @returns for each server and WAL group the time, by that server's clock, from which the next holder has its writes. */
export async function openWindowOn(side: WindowSide, { run, window, world }: Opening): Promise<number[]> {
  const { cluster, record } = side;
  const { ctx } = world;
  const { held, next } = window;
  const id = mintHolderId(run.runId, next);
  if (!side.holders.some(({ number }) => number === next)) {
    await closeWindow(side, { held, world });
    // Of a renewal that did not end: what it holds, the oldest holds too.
    await releaseWindowHolders(side, { keep: held === undefined ? [] : [held], world });
    await record.note('wal-holder', id, { id, number: next });
  }
  await ensureHolder(cluster, id);
  const beginningsMs = await waitUntilHeld({ cluster, ctx }, id);
  await keepFirstHeld({ cluster, record }, { id, number: next });
  return beginningsMs;
}

/** Closes the WALs that this holder holds. A holder that begins afterwards holds only what is written from now on. */
export async function closeWindow(
  { cluster, holders }: WindowSide,
  { held, world: { ctx } }: Pick<Opening, 'world'> & { held: number | undefined },
): Promise<void> {
  const holder = holders.find(({ number }) => number === held)?.id;
  if (holder === undefined) return;
  await closeOpenWals({ cluster, ctx }, holder);
}
