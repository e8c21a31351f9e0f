import type { PeerId, TableName } from '../../../../workflows/contract/names.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import type { VerificationVerdict } from '../../../../workflows/contract/migration/status.ts';
import type { StepDeps } from '../../../step/deps.ts';
import { isCaughtUp } from './caught-up.ts';
import type { Comparison, Tally } from '../../../comparing/comparison.ts';
import { EXACT_RULES, type JudgeOptions, judgeSuspects, LIVE_RULES } from '../../../comparing/recheck-rows.ts';
import { judgeAndRepair, type RepairOptions } from '../../../comparing/repair-rows.ts';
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
  /** Set if the target is repaired. */
  repair?: Omit<RepairOptions, keyof JudgeOptions> | undefined;
}

export interface JudgedLook {
  verdict: VerificationVerdict;
  /** The rows that were not seen equal, which the next round of the proof has to read. */
  carried: string[];
}

/** Looks again at the rows that differed, and says what is proven. */
export async function judgeTable(look: FirstLook, deps: StepDeps): Promise<JudgedLook> {
  const { comparison, tally, live, repair } = look;
  const options = {
    comparison,
    rules: live ? LIVE_RULES : EXACT_RULES,
    isCaughtUp: () => (live ? isCaughtUp({ comparison, ...live }) : Promise.resolve(true)),
  };
  const recheck = repair ? await judgeAndRepair(tally, { ...options, ...repair }) : await judgeSuspects(tally, options);
  const carried = [...recheck.moving, ...recheck.different.map(({ row }) => row)];
  return { verdict: await toVerdict({ ...look, recheck }, deps), carried };
}
