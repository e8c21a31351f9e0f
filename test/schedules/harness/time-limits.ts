import { AsyncLocalStorage } from 'node:async_hooks';
import { msToNumber } from '../../model/temporal/sdk-internals.ts';
import { VERBS } from '../../../activities/hbase/verbs.ts';
import { ACTIVITY_PREFIX } from '../../../workflows/contract/workflow-types.ts';
import type { StepName } from '../../../workflows/contract/both/steps.ts';
import { STEP_TABLE } from '../../../workflows/flow/steps/step-table.ts';
import { KINDS, type TimeoutKind } from '../../../workflows/flow/steps/timeouts.ts';

/** Writers wait for them: an attempt that takes its time is given up for the next one. */
const HURRIED: readonly TimeoutKind[] = ['fence', 'mark', 'urgent', 'guard'];

const LIMITS_MS = new Map(Object.entries(KINDS).map(([kind, one]) => [kind, msToNumber(one.startToCloseTimeout)]));

const current = new AsyncLocalStorage<StepName>();

export function runAsStep<T>(activityType: string, run: () => T): T {
  return current.run(activityType.slice(ACTIVITY_PREFIX.length) as StepName, run);
}

/** A call that takes all the time it may must fail in its step, which can say so: a time-out of the step says nothing. */
export function judgeTimeLimit(verb: string): string[] {
  const step = current.getStore();
  const limitMs = verb in VERBS ? VERBS[verb as keyof typeof VERBS].limitMs : 0;
  if (step === undefined || HURRIED.includes(STEP_TABLE[step].timeout)) return [];
  const stepMs = LIMITS_MS.get(STEP_TABLE[step].timeout)!;
  return limitMs < stepMs ? [] : [`T: ${step} ends after ${stepMs} ms, and its call ${verb} may take ${limitMs} ms`];
}
