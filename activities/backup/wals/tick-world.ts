import { FORGOTTEN_HOLDER_MS, type ArchiveRunPlan } from '../../../workflows/contract/backup/archive.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { ArchiveHolder, NamedTick, WalArchive } from '../catalogue/wal-archive.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { removePeer } from '../../replication/remove-peer.ts';
import { openHolderRecord, openPlanned } from './open-archive.ts';
import { releaseHolders, spareDisk } from './release-holders.ts';

/** What each step of a tick works with. A step reads everything else from the root and the cluster. */
export interface TickWorld {
  input: { run: RunRef; plan: ArchiveRunPlan };
  world: StepWorld;
  cluster: HBaseCluster;
  archive: WalArchive;
  /** A warning about disk space. */
  warning?: string | undefined;
}

/**
 * Opens the archive for a step of a tick. It first checks the cluster's disk, and lets HBase delete the held WALs if it
 * is nearly full. That must work even if the backup root is unreachable or full.
 *
 * @throws Failure `disk.limit`, and what `openLeased` throws.
 */
export async function openTick(input: TickWorld['input'], world: StepWorld): Promise<TickWorld> {
  const warning = await spareDisk(await world.deps.cluster(input.plan.cluster.name), world);
  return { ...(await openLeased(input, world)), warning };
}

/** @throws Failure `root.lease-lost` for a run that was cleaned meanwhile. */
export async function openLeased(input: TickWorld['input'], world: StepWorld): Promise<TickWorld> {
  const { deps } = world;
  const [cluster, archive] = await Promise.all([deps.cluster(input.plan.cluster.name), openPlanned(deps, input.plan)]);
  await archive.leases.requireHeld(input.run.runId, 'exclusive');
  return { input, world, cluster, archive };
}

/**
 * Finds the previous tick. Damaged ticks are skipped, since they already count as a gap. Returns undefined if an
 * earlier attempt of this run wrote the newest tick, since a tick cannot be its own predecessor.
 */
export async function findBefore({ archive, input }: TickWorld): Promise<NamedTick | undefined> {
  for (const file of (await archive.listTicks()).toReversed()) {
    const [found] = (await archive.readTicks([file])).ticks;
    if (found !== undefined) return found.name.endsWith(`~${input.run.runId}`) ? undefined : found;
  }
  return undefined;
}

/** The archive's holders (disabled peers that keep WALs) that are not released, oldest first. */
export async function listStanding(archive: WalArchive): Promise<ArchiveHolder[]> {
  return (await archive.listHolders()).filter(({ stages }) => !stages.has('released'));
}

/**
 * Marks the holder as released before removing its peer. After a crash in between, the next tick removes the peer, and
 * reports no gap.
 */
export async function releaseHolder(tick: TickWorld, { number, id }: ArchiveHolder): Promise<void> {
  await tick.archive.markHolder({ number, id, by: tick.input.run.workflowId }, 'released');
  await remove(tick, id);
}

/**
 * Removes holders that keep WALs for nothing:
 * - holders of this archive that it has released, or does not know;
 * - holders of other archives that are over two days old, if their root is no longer in the clusters file.
 */
export async function sweepHolders(tick: TickWorld): Promise<void> {
  const { archive, input, world } = tick;
  const { deps } = world;
  const standing = new Set((await listStanding(archive)).map(({ id }) => id));
  const roots = new Set([...deps.inventory.storageRoots.values()].map(({ uri }) => uri));
  await releaseHolders(tick, ({ runId, id, rootUri, at }) =>
    runId === input.plan.archiveRunId
      ? !standing.has(id)
      : !roots.has(rootUri) && deps.nowMs() - Date.parse(at) > FORGOTTEN_HOLDER_MS,
  );
}

async function remove({ cluster, world, archive, input }: TickWorld, id: string): Promise<void> {
  await removePeer({ cluster, world }, id);
  await (await openHolderRecord(world.deps, { plan: input.plan, archive })).forget(id);
}
