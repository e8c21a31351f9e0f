import { CancellationScope, condition } from '@temporalio/workflow';
import type { PeerId } from '../../contract/names.ts';
import { copyLimitsOf } from './copy-pace.ts';
import { untilHealed } from './until-resumed.ts';
import type { Run } from './run.ts';
import { step } from '../../flow/step-proxies.ts';
import { ignoreEndOfRun } from '../../flow/workflow-failure.ts';

/** Applies new bandwidth limits to the peers in the background. Returns a function that stops this. */
export function keepPeerPace(run: Run): () => void {
  const scope = new CancellationScope();
  void scope.run(() => followLimits(run)).catch(ignoreEndOfRun);
  return () => scope.cancel();
}

async function followLimits(run: Run): Promise<never> {
  for (;;) {
    await condition(() => isPaceDue(run));
    await setPeerPace(run);
  }
}

/** Does a peer need another bandwidth limit? Checks the peers that ship, or only `id`, even before it ships. */
export function isPaceDue(run: Run, id?: PeerId): boolean {
  return run.peerPace.isChanging || listUnlike(run, id).length > 0;
}

export async function setPeerPace(run: Run, id?: PeerId): Promise<void> {
  const { peerPace } = run;
  while (peerPace.isChanging) await condition(() => !peerPace.isChanging);
  const peerIds = listUnlike(run, id);
  if (peerIds.length === 0) return;
  const bandwidthMb = toBandwidthMb(run);
  const speed = bandwidthMb === 0 ? 'no limit' : `${bandwidthMb} MB/s of each region server`;
  const summary = `bandwidth of peer ${peerIds.join(', ')}: ${speed}`;
  peerPace.isChanging = true;
  try {
    await untilHealed(run.live, summary, () =>
      step('setPeerBandwidth', { run: run.ref, peerIds, bandwidthMb }, { summary }),
    );
    for (const one of peerIds) Object.assign(run.peers.get(one) ?? {}, { bandwidthMb });
  } finally {
    peerPace.isChanging = false;
  }
}

function listUnlike(run: Run, only: PeerId | undefined): PeerId[] {
  const wanted = toBandwidthMb(run);
  return [...run.peers]
    .filter(([id, { state }]) => (only === undefined ? state === 'shipping' : id === only))
    .filter(([, { bandwidthMb = 0 }]) => bandwidthMb !== wanted)
    .map(([id]) => id);
}

function toBandwidthMb(run: Run): number {
  return run.peerPace.isLifted ? 0 : (copyLimitsOf(run).peerBandwidthMb ?? 0);
}
