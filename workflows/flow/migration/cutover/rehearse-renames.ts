import { isRenamed } from '../../../contract/migration/plan.ts';
import { plural } from '../../../contract/quantities.ts';
import { step } from '../../step-proxies.ts';
import { retryOnResume } from '../retry-on-resume.ts';
import { getLiveWave, type Run } from '../run.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * Tests before the fence that the target's tables can be renamed, by creating and dropping clones. The real renames
 * come after the mark, when a failure cannot undo the cutover any more.
 */
export async function rehearseRenames(run: Run): Promise<void> {
  const renamed = getLiveWave(run).filter(isRenamed);
  if (renamed.length === 0) return;
  markPatch('safe-recovery');
  const summary = `rehearse the new names of ${plural(renamed.length, 'table')}`;
  await retryOnResume(run.tracker, { what: summary }, () =>
    step('rehearseRenames', { run: run.ref, renamed }, { summary }),
  );
}
