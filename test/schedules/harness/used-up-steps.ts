import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { ACTIVITY_PREFIX } from '../../../workflows/contract/workflow-types.ts';
import type { ActivityEnd } from '../../model/temporal-simulator.ts';

/** Steps that have used up the attempts which they may make without a word, and have not succeeded since (I8). */
export interface UsedUpSteps {
  take(end: ActivityEnd): void;
  /** Someone asked for another try or for the end, or a new run has begun: they may begin again. */
  forget(): void;
  /** An attempt of this step begins. */
  begin(activityType: string): void;
  /** Every one of them that a status keeps to itself. */
  judge(status: MigrationStatus): string[];
}

interface UsedUp {
  step: string;
  table: string | undefined;
  sinceMs: number;
  /** A status has kept it to itself for too long, which only a hand-over to a new run excuses. */
  wasHidden?: true;
}

/** A word from a child to its parent, while workers are there. */
const TOLD_WITHIN_MS = 1_000;
/** A run that gives a step up to continue as a new run first waits for its watch, which hears of that within a minute. */
const HANDED_OVER_WITHIN_MS = 70_000;
/** Before the fence of a cutover: their last failure is the attempt's own, and a person begins the next one. */
const ENDS_ITS_ATTEMPT = new Set(['predictCutover', 'checkClientSwitch', 'warmFenceGuard', 'startFenceGuard']);

/** A notice, or the blocker of the bulk load, reports their last failure. */
const NOT_TRIED_AGAIN = new Set([
  'recordRequests',
  'planCutover',
  'planCutoverChange',
  'carryBulkLoads',
  'followWals',
  'followWrites',
]);

export function createUsedUpSteps(nowMs: () => number): UsedUpSteps {
  const steps = new Map<string, UsedUp>();
  const triedAgain: UsedUp[] = [];
  return {
    take: ({ workflowId, activityType, input, isUsedUp }) => {
      const step = activityType.slice(ACTIVITY_PREFIX.length);
      const table = tableOf(input);
      const key = [workflowId, step, table].join(' ');
      if (NOT_TRIED_AGAIN.has(step)) return;
      if (!isUsedUp) steps.delete(key);
      else if (!ENDS_ITS_ATTEMPT.has(step)) steps.set(key, { step, table, sinceMs: nowMs() });
    },
    forget: () => steps.clear(),
    begin: (activityType) => {
      const begun = [...steps.values()].filter((used) => ACTIVITY_PREFIX + used.step === activityType);
      triedAgain.push(...begun.filter(({ wasHidden }) => wasHidden));
    },
    judge: (status) => {
      const hidden = [...steps.values()].filter(
        (used) => nowMs() - used.sinceMs > TOLD_WITHIN_MS && !isShown(status, used),
      );
      for (const used of hidden) used.wasHidden = true;
      const late = hidden.filter(({ sinceMs }) => nowMs() - sinceMs > HANDED_OVER_WITHIN_MS);
      return [...triedAgain.splice(0), ...late].map(
        ({ step, table }) => `I8: ${step} of ${table ?? 'the run'} is tried again, and nobody is told`,
      );
    },
  };
}

function isShown({ blockers, tables }: MigrationStatus, { step, table }: UsedUp): boolean {
  // A run that was reset to before its plan does not know yet what its forgotten copies do.
  if (table !== undefined && !tables.some((row) => row.table === table)) return true;
  if (step === 'watchClusters') return blockers.some(({ code }) => code === 'watch');
  return blockers.some((blocker) => blocker.code === 'held' && blocker.table === table);
}

function tableOf(input: unknown): string | undefined {
  const { table } = (input ?? {}) as { table?: string | { table: string } };
  return typeof table === 'object' ? table.table : table;
}
