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
 * Derives the ID of the permanent run record in which an archive notes its holders (disabled peers that keep WALs).
 * Through that record `leaks` shows the holders and `clean` removes them, even if the schedule is gone.
 * WARNING: never change how the ID is derived. The holders' peer IDs contain it, and an archive lives for years.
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

/** The parts are joined by underscores, since HBase refuses a peer ID with a hyphen. */
export function toHolderId(archiveRunId: RunId, number: number): PeerId {
  return `${OWN_PREFIX}${archiveRunId}_${number}`;
}

export interface HolderRecord {
  note(id: PeerId): Promise<void>;
  forget(id: PeerId): Promise<void>;
}

/**
 * Opens the run record in which all ticks of an archive note their holders. If it is missing, it is created from the
 * plan in `archive.json`.
 */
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
      await record.note('wal-holder', id, { id, root: root.name, rootUri: root.uri, set });
    },
    forget: (id) => record.removeNote('wal-holder', id),
  };
}

/**
 * Creates `archive.json` in the first tick, under the lease. Later ticks use its plan to open the record of the
 * holders.
 */
export async function ensureArchive(plan: ArchiveRunPlan, archive: WalArchive): Promise<void> {
  const { formatVersion, operation, cluster, root, tables, set, archiveRunId, createdAt, inventoryDigest } = plan;
  const lasting: Omit<RootPlan, 'digest'> = {
    formatVersion,
    operation,
    runId: archiveRunId,
    // The ID of the schedule that starts the ticks.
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
