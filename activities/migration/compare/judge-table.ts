import type { PeerId, TableName } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { VerificationVerdict } from '../../../workflows/contract/migration/status.ts';
import type { StepDeps } from '../../step/deps.ts';
import { isCaughtUp } from './caught-up.ts';
import type { Comparison, Tally } from '../../comparing/comparison.ts';
import { EXACT_RULES, judgeSuspects, LIVE_RULES } from '../../comparing/recheck-rows.ts';
import { judgeAndRepair, type RepairOptions } from '../../comparing/repair-rows.ts';
import { toVerdict } from './verdict.ts';

export interface FirstLook {
  run: RunRef;
  comparison: Comparison;
  tally: Tally;
  method: VerificationVerdict['method'];
  scope: VerificationVerdict['scope'];
  showKeys: boolean;
  /** Absent inside the fence: nothing is on its way there. */
  live?: { peerId: PeerId; markerTable?: TableName | undefined };
  /** Repair the target, as long as this does not throw. */
  repair?: RepairOptions['requireWritable'];
  mostRows?: RepairOptions['mostRows'];
}

/** Looks again at the rows that differed, and says what is proven. */
export async function judgeTable(look: FirstLook, deps: StepDeps): Promise<VerificationVerdict> {
  const { comparison, tally, live, repair } = look;
  const options = {
    comparison,
    rules: live ? LIVE_RULES : EXACT_RULES,
    isCaughtUp: () => (live ? isCaughtUp({ comparison, ...live }) : Promise.resolve(true)),
  };
  const recheck = repair
    ? await judgeAndRepair(tally, { ...options, requireWritable: repair, mostRows: look.mostRows })
    : await judgeSuspects(tally, options);
  return toVerdict({ ...look, recheck }, deps);
}
