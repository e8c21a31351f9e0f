import type { BackupOutline } from '../../../workflows/contract/backup/record.ts';
import type { ExpiryRequest, RetentionDecision } from '../../../workflows/contract/backup/requests.ts';
import { readNeededBases } from '../wals/read-chain.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { RootView } from './leased-root.ts';
import { decideRetention } from '../retention/retention.ts';
import { readLocks } from './root-lock.ts';

/**
 * Decides about the backups that are asked for; what the point-in-time window needs stays (H48).
 *
 * @throws Failure `request.invalid` for a retention that nobody can follow.
 */
export async function decideInSet(
  {
    cluster: { files },
    rootUri,
    world: { deps },
  }: Pick<RootView, 'cluster' | 'rootUri'> & { world: Pick<StepWorld, 'deps'> },
  {
    backups,
    request: { set, keep, copiesOf },
    nowMs,
  }: { backups: readonly BackupOutline[]; request: ExpiryRequest; nowMs: number },
): Promise<RetentionDecision[]> {
  // Other clusters may copy into the same root, from one of the same name.
  const from = copiesOf === undefined ? undefined : deps.inventory.storageRoots.get(copiesOf)?.uri;
  const asked = backups.filter(
    ({ record }) => (set ?? record.set) === record.set && (copiesOf === undefined || record.copyOf?.uri === from),
  );
  const neededBases = await readNeededBases({ files, rootUri, backups, nowMs });
  const locks = await readLocks({ files, rootUri, backups: asked }, deps);
  return decideRetention(asked, { policy: keep, nowMs, neededBases, locks });
}
