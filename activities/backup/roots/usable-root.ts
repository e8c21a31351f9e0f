import type { ClusterName } from '../../../workflows/contract/names.ts';
import type { OperationCluster, RootRef } from '../../../workflows/contract/operation.ts';
import { type BackupFinding, backupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import { createCatalogue, type RootCatalogue } from '../catalogue/create-catalogue.ts';
import { findingIf } from '../../facts/facts.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import type { StepDeps } from '../../step/deps.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { canReadRoot, probeRoot } from './read-root.ts';
import { isInside } from '../../inventory/storage-uri.ts';

/** @throws Failure `root.unusable`: a drill and an import write an event, or hold the root while they read. */
export async function openUsableRoot({
  cluster,
  root,
  deps,
}: {
  cluster: HBaseCluster;
  root: RootRef;
  deps: StepDeps;
}): Promise<RootCatalogue> {
  const { unwritable } = await probeRoot(cluster, root);
  if (unwritable === undefined) {
    return createCatalogue({ files: cluster.files, rootUri: root.uri, nowMs: () => deps.nowMs() });
  }
  throw toUnusable({ cluster, root }, unwritable);
}

/** A recovery site may have the right to read a root, and no other. */
export async function openReadableRoot({
  cluster,
  root,
  deps,
}: Parameters<typeof openUsableRoot>[0]): Promise<{ catalogue: RootCatalogue; root: RootRef }> {
  const catalogue = createCatalogue({ files: cluster.files, rootUri: root.uri, nowMs: () => deps.nowMs() });
  const { unwritable } = await probeRoot(cluster, root);
  if (unwritable === undefined) return { catalogue, root };
  if (!(await canReadRoot(cluster, root))) throw toUnusable({ cluster, root }, unwritable);
  return { catalogue, root: { ...root, isReadOnly: true } };
}

export function judgeReadOnly({ name, isReadOnly }: RootRef, cluster: ClusterName): BackupFinding[] {
  return findingIf(isReadOnly === true, () =>
    backupFinding('restore.read-only-root', {
      cluster,
      message: `${cluster} can only read ${name}, so the restore is not recorded there.`,
    }),
  );
}

function toUnusable({ cluster, root }: { cluster: HBaseCluster; root: RootRef }, unwritable: string): Failure {
  const message = `${root.name} (${root.uri}) cannot be used from ${cluster.name}: ${unwritable} Check scheme, host, port and the rights of the gateway user.`;
  return new Failure('root.unusable', message, { cluster: cluster.name });
}

/**
 * What stands inside an HBase root is HBase's, whatever it looks like (H39).
 *
 * @param found what `findHBaseRoot` has answered
 */
export function judgeInside(root: RootRef, { name, rootDir }: OperationCluster, found?: string): BackupFinding[] {
  const hbaseRoot = isInside(root.uri, rootDir) || isInside(rootDir, root.uri) ? rootDir : found;
  return findingIf(hbaseRoot !== undefined, () =>
    backupFinding('root.inside-hbase', {
      cluster: name,
      message: `Of ${root.uri} and hbase.rootdir ${hbaseRoot}, one is inside the other.`,
    }),
  );
}

/** @throws Failure `root.unusable` before anything of it is deleted. */
export function requireOutside(root: RootRef, place: OperationCluster): void {
  const refusal = `Nothing in ${root.name} can be deleted`;
  requireAcceptable(judgeInside(root, place), { refusal, cluster: place.name, acceptWarnings: [] });
}
