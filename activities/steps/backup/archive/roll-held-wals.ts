import type { OpenedHolders, RolledHolders, HolderInput } from '../../../../workflows/contract/backup/archive.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';
import { toMarginMs } from '../../../facts/read-clocks.ts';
import type { ServerClock } from '../../../hbase/cluster.ts';
import { closeWals, readWalFolders, type WalFolders } from '../../../replication/close-wals.ts';
import { keepTickReading } from '../../../backup/wals/account-ids.ts';
import { openTick, type TickWorld } from '../../../backup/wals/tick-world.ts';

/** Closes every WAL that was open when the tick began. An open WAL is still growing, so it cannot be archived. */
export const rollHeldWals = defineActivity({
  name: 'rollHeldWals',
  on: ({ plan }) => plan.cluster.name,
  plan: () => ({
    command: 'Admin.rollWALWriter on every live server',
    undo: 'none needed',
    doneWhen: 'every live server writes a newer WAL of each group',
  }),
  run: async (input, world) => roll(await openTick(input, world), input),
});

async function roll(
  tick: TickWorld,
  { run, plan, holders }: HolderInput & { holders: OpenedHolders },
): Promise<RolledHolders> {
  const { next } = holders;
  const reading = await keepTickReading(tick, plan.watched);
  // No earlier holder keeps WALs, so there is nothing to close.
  if (next === undefined || holders.oldest === undefined) return { ...holders, closedToMs: holders.heldFromMs };
  const { cluster, world } = tick;
  // Store the clocks and the WALs that the first attempt has seen, so that a retry does not also close newer WALs.
  const { record } = await openSide(run, world);
  const clocks = await record.keepFirst('archive-clocks', () => cluster.readClocks());
  const before = await record.keepFirst('archive-wals', () => readWalFolders(cluster, next));
  const uncheckedMs = world.ctx.nowMs() - reading.atMs;
  const now = await closeWals({ cluster, ctx: world.ctx }, { holder: next, before });
  return { ...holders, uncheckedMs, closedToMs: toClosedMs(now, { ...holders, clocks }) };
}

/**
 * The time up to which every write is in a closed WAL: the earliest start of the WALs that are open now. If the clocks
 * were set back, the times in all WAL names can be in the future (HB101). In that case the result is the slowest server
 * clock, as read before the roll.
 */
export function toClosedMs(
  { liveServers, newestWals }: WalFolders,
  { heldFromMs, clocks }: Pick<OpenedHolders, 'heldFromMs'> & { clocks: readonly ServerClock[] },
): number {
  const live = new Set(liveServers);
  const begun = newestWals.filter(({ server }) => live.has(server)).map(({ startedMs }) => startedMs);
  const closedMs = begun.length === 0 ? heldFromMs : Math.min(...begun);
  const isAhead = clocks.every((clock) => clock.clockMs + toMarginMs(clock) < closedMs);
  return isAhead ? Math.min(closedMs, ...clocks.map(({ clockMs }) => clockMs)) : closedMs;
}
