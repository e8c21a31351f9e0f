import { createHash } from 'node:crypto';
import { OWN_PREFIX, type PeerId, type RunId } from '../../../workflows/contract/names.ts';
import type { ArchiveRunPlan } from '../../../workflows/contract/backup/archive.ts';
import { createWalArchive, type WalArchive } from '../catalogue/wal-archive.ts';
import type { StepDeps } from '../../step/deps.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import type { RootPlan } from '../../../workflows/contract/backup/plans.ts';
import { digestOf } from '../../digest.ts';

/** The archive of a set, through the gateway of a cluster that can read the root. */
export async function openArchive(
  deps: StepDeps,
  { cluster, rootUri, set }: { cluster: string; rootUri: string; set: string },
): Promise<WalArchive> {
  const { files } = await deps.cluster(cluster);
  return createWalArchive({ files, rootUri, set, nowMs: () => deps.nowMs() });
}

export function openPlanned(
  deps: StepDeps,
  { cluster, root, set, archive = set }: ArchiveRunPlan,
): Promise<WalArchive> {
  return openArchive(deps, { cluster: cluster.name, rootUri: root.uri, set: archive });
}

/**
 * The run whose record on the cluster names the holders of a set's archive: `leaks` shows it, and `clean` removes them,
 * whatever has become of the schedule. WARNING: part of the names of peers that live for years.
 */
export function toArchiveRunId({
  clusterId,
  rootUri,
  set,
}: {
  clusterId: string;
  rootUri: string;
  set: string;
}): RunId {
  const digest = createHash('sha256')
    .update(JSON.stringify([clusterId, rootUri, set]))
    .digest('hex');
  return `hold_${digest.slice(0, 12)}`;
}

/** A peer's id has no hyphen. */
export function toHolderId(archiveRunId: RunId, number: number): PeerId {
  return `${OWN_PREFIX}${archiveRunId}_${number}`;
}

export interface HolderRecord {
  note(id: PeerId): Promise<void>;
  forget(id: PeerId): Promise<void>;
}

/** The record that outlives each tick; opened by the plan that stands in the root, which is equal for every tick. */
export async function openHolderRecord(
  deps: StepDeps,
  { plan, archive }: { plan: ArchiveRunPlan; archive: WalArchive },
): Promise<HolderRecord & { record: RunRecord }> {
  const { cluster, root, set, archiveRunId } = plan;
  const record = (await deps.runs(cluster.name)).of(archiveRunId);
  const standing = await archive.readArchive();
  return {
    record,
    note: async (id) => {
      if (standing) await record.create(standing.plan);
      await record.note('wal-holder', id, { id, rootUri: root.uri, set });
    },
    forget: (id) => record.removeNote('wal-holder', id),
  };
}

/**
 * Creates the archive in the first tick, when no other tick can. Later ticks find it, and open the record of holders by
 * its plan.
 */
export async function ensureArchive(plan: ArchiveRunPlan, archive: WalArchive): Promise<void> {
  const { formatVersion, operation, cluster, root, tables, set, archiveRunId, createdAt, inventoryDigest } = plan;
  const lasting: Omit<RootPlan, 'digest'> = {
    formatVersion,
    operation,
    runId: archiveRunId,
    // As the schedule is called that starts the ticks.
    workflowId: `hbase-archive/${set}`,
    createdAt,
    cluster,
    root,
    tables,
    inventoryDigest,
  };
  const sealed = { ...lasting, digest: digestOf(lasting) };
  await archive.ensureArchive({
    formatVersion,
    set: plan.archive ?? set,
    clusterId: cluster.clusterId,
    at: createdAt,
    plan: sealed,
  });
}
