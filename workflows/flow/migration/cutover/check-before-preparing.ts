import { patched } from '@temporalio/workflow';
import { isRenamed } from '../../../contract/migration/plan.ts';
import { isDryRun } from '../../dry-run.ts';
import { waitsForPlanFacts } from '../monitor/outdated-plan.ts';
import { checkClustersNow } from '../monitor/watch.ts';
import { getLiveWave, type Run } from '../run.ts';
import { isProven } from '../status/readiness.ts';
import { listToShorten } from './purge-hold.ts';

/**
 * Checks that the plan still matches the clusters, before the cutover is prepared (H85). The preparation opens regions
 * for the target's delete markers, for the fence `hold`, for a rename and for a rollback window. If a region's
 * coprocessor jar has gone missing since the plan, opening the region can abort its server (HB174). The usual check
 * after an approval would come too late to prevent that.
 *
 * @returns false if the plan is outdated, or the check has closed the gate.
 */
export async function checkBeforePreparing(run: Run): Promise<boolean> {
  const { fence, rollbackWindowMs } = run.plan.request.cutover;
  const opensRegions =
    fence === 'hold' ||
    rollbackWindowMs !== undefined ||
    getLiveWave(run).some(isRenamed) ||
    listToShorten(run).length > 0;
  // WARNING: this name is in recorded histories; never rename it.
  if (!opensRegions || !(isDryRun() || patched('checks-before-preparing'))) return true;
  await checkClustersNow(run);
  // The approval lapses anyway, so the target's regions would reopen twice in vain.
  if (!isProven(run.tracker.status) && listToShorten(run).length > 0) return false;
  return !waitsForPlanFacts(run);
}
