import { getWave, type Run } from '../run.ts';
import { unless } from '../unless.ts';
import { dropUnusedWayBack, prepareWayBack } from '../way-back/prepare-way-back.ts';
import { shortenPurgeHold } from './purge-hold.ts';
import { rehearseRenames } from './rehearse-renames.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * Prepares the target for the approved wave. If a step is blocked and an operator leaves out a table, the preparation
 * is abandoned. The step's retries would keep the old list of tables, and so keep failing on the table that was left
 * out.
 *
 * @returns false if the preparation was abandoned. The smaller wave needs a new approval.
 */
export async function prepareTarget(run: Run): Promise<boolean> {
  markPatch('follows-changes');
  const prepare = async (): Promise<true> => {
    await rehearseRenames(run);
    await prepareWayBack(run);
    await shortenPurgeHold(run);
    return true;
  };
  const approvedTables = getWave(run).length;
  const isOutdated = (): boolean => run.tracker.isBlockedBy('held') && getWave(run).length < approvedTables;
  if (await unless(isOutdated, prepare)) return true;
  await dropUnusedWayBack(run);
  return false;
}
