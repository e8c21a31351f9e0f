import type { BackupOutline, RecordOutline } from '../../../workflows/contract/backup/record.ts';
import type { ExpiryRequest, RetentionDecision } from '../../../workflows/contract/backup/requests.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { readNeededBases } from '../wals/read-chain.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { RootView } from './leased-root.ts';
import { decideRetention, toDecision } from '../retention/retention.ts';
import { readLocks } from './root-lock.ts';

/**
 * Applies the retention to the requested backups. Those that the point-in-time window needs are kept (H48). So are
 * those of other clusters, which may share the root and even the name of a set (H112).
 *
 * @throws Failure `request.invalid` for an invalid retention.
 */
export async function decideInSet(
  { cluster, rootUri, world: { deps } }: Pick<RootView, 'cluster' | 'rootUri'> & { world: Pick<StepWorld, 'deps'> },
  { backups, request, nowMs }: { backups: readonly BackupOutline[]; request: ExpiryRequest; nowMs: number },
): Promise<RetentionDecision[]> {
  const { set, keep, copiesOf, takenOf } = request;
  const { files } = cluster;
  // Identify the copies by the URI of their original root, not by its name. Another cluster may copy into this root
  // from a different root that has the same name.
  const from = copiesOf === undefined ? undefined : deps.inventory.storageRoots.get(copiesOf)?.uri;
  const asked = backups.filter(
    ({ record }) => (set ?? record.set) === record.set && (copiesOf === undefined || record.copyOf?.uri === from),
  );
  const { clusterId } = await cluster.readFacts();
  const own = asked.filter(({ record }) =>
    takenOf === undefined ? record.cluster.clusterId === clusterId : record.cluster.name === takenOf,
  );
  // A cluster that was rebuilt under its name has a new ID.
  const isRetired = (taken: RecordOutline['cluster']): boolean =>
    taken.clusterId !== clusterId && (taken.name === cluster.name || !deps.inventory.clusters.has(taken.name));
  const neededBases = await readNeededBases({ files, rootUri, backups, nowMs });
  const locks = await readLocks({ files, rootUri, backups: own }, deps);
  const decisions = decideRetention(own, { policy: keep, nowMs, neededBases, locks, isRetired });
  const decided = new Map(decisions.map((decision) => [decision.id, decision]));
  return asked.flatMap((state) => decided.get(state.record.id) ?? keepOfOther(state));
}

/** An expiry that has begun is completed by any later one, so that backup is not listed as kept. */
function keepOfOther(state: BackupOutline): RetentionDecision[] {
  if (state.expiringSince !== undefined) return [];
  const reason = `of another cluster; to apply the rules to it, give --taken-of ${toShellWord(state.record.cluster.name)}`;
  return [toDecision(state, { action: 'keep', reason })];
}
