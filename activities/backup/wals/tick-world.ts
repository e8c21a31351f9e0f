import { FORGOTTEN_HOLDER_MS, type ArchiveRunPlan } from '../../../workflows/contract/backup/archive.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { ArchiveHolder, WalArchive } from '../catalogue/wal-archive.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { removePeer } from '../../replication/remove-peer.ts';
import { openHolderRecord, openPlanned } from './open-archive.ts';
import { releaseHolders, spareDisk } from './release-holders.ts';

/** What a tick works with; each step reads the rest from root and cluster itself. */
export interface TickWorld {
  input: { run: RunRef; plan: ArchiveRunPlan };
  world: StepWorld;
  cluster: HBaseCluster;
  archive: WalArchive;
  /** What is said about the disk. */
  warning?: string | undefined;
}

/**
 * The disk comes first: a root that does not answer, or is full, must not keep the WALs.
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

/** Oldest first. */
export async function listStanding(archive: WalArchive): Promise<ArchiveHolder[]> {
  return (await archive.listHolders()).filter(({ stages }) => !stages.has('released'));
}

/** Marked before it is removed: whoever comes after a crash in between removes it, and takes nobody for the cause. */
export async function releaseHolder(tick: TickWorld, { number, id }: ArchiveHolder): Promise<void> {
  await tick.archive.markHolder({ number, id, by: tick.input.run.workflowId }, 'released');
  await remove(tick, id);
}

/**
 * Removes what keeps WALs for nothing: a holder of this archive that it does not know, or has released; and one for a root
 * that the clusters file does not have any more, and that no tick has rotated for long.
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
