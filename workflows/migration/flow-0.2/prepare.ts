import { NO_ACCESS as holdsOn } from '../../contract/failures.ts';
import type { TableName } from '../../contract/names.ts';
import type { PlannedTable } from '../../contract/migration/plan.ts';
import type { Side } from '../../contract/run.ts';
import { forEachBounded } from '../../flow/bounded.ts';
import { wasReset } from './forgotten-copies.ts';
import { untilHealed, untilHealedOrRefused } from './until-resumed.ts';
import { plannedWave, toPeerRef, untilNotPaused, type Run } from './run.ts';
import { step } from '../../flow/step-proxies.ts';
import { orQuarantine } from './quarantine.ts';

/** Opens the run record on both sides and claims every table, before the first other write. */
export async function claim(run: Run): Promise<void> {
  const { plan, live } = run;
  await untilNotPaused(run);
  live.enter('claiming');
  await untilHealedOrRefused(live, 'claim the tables', () =>
    step(
      'claimRun',
      { plan, wasReset: wasReset() },
      { summary: `claim ${plan.tables.length} tables for run ${plan.runId}` },
    ),
  );
  run.isClaimed = true;
}

/** Marker table on both sides, if any, then the peer: born disabled, so that from here the source keeps every WAL. */
export async function openPeer(run: Run): Promise<void> {
  const { plan, ref, live } = run;
  await untilNotPaused(run);
  live.enter('preparing');
  const { markerTable, peerId } = plan;
  if (markerTable !== undefined) {
    // Both have ended when one fails: an undo must not meet the other while it is still being made.
    await forEachBounded<Side>(['source', 'target'], 2, (side) => createMarker(run, side, markerTable));
  }
  await untilHealed(live, `add peer ${peerId}`, () =>
    step('addPeer', { run: ref, peer: toPeerRef(run, peerId) }, { summary: `add peer ${peerId}, disabled` }),
  );
  const summary = `until every server keeps WALs for peer ${peerId}`;
  await untilHealed(live, summary, () => step('waitForPeerQueues', { run: ref, peerId }, { summary }));
}

/**
 * REPLICATION_SCOPE 1 where it lacks. A table that refuses is quarantined; the others go on. One after the other, since each
 * change reopens all regions of its table, and nothing is in a hurry yet.
 */
export async function setScopes(run: Run): Promise<void> {
  await forEachBounded(plannedWave(run), 1, async (table) => {
    await untilNotPaused(run);
    await orQuarantine(run, table.table, () => setScope(run, table));
  });
}

export async function setScope({ ref }: Run, { table, families }: PlannedTable): Promise<void> {
  const names = families.map(({ name }) => name);
  const summary = `replication scope of ${table}`;
  await step('setReplicationScope', { run: ref, table, families: names }, { summary, holdsOn });
}

async function createMarker({ plan, ref, live }: Run, side: Side, table: TableName): Promise<void> {
  const { markerSplitKeys: splitKeys, peerId } = plan;
  const summary = `marker table on ${ref[side]}`;
  await untilHealed(live, summary, () =>
    step('createMarkerTable', { run: ref, side, table, splitKeys, peerId }, { summary }),
  );
}
