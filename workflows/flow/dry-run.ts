import { CancellationScope } from '@temporalio/workflow';
import type { PlannedAct, StepName, Steps } from '../contract/both/steps.ts';
import type { PlannedStep } from '../contract/planned-step.ts';
import { STEP_TABLE } from './steps/step-table.ts';

/**
 * A dry run is the recipe itself: the same functions run from end to end, but `step` only notes what it is asked for, and
 * answers what the step answers when all goes well. So the order and the content of a plan cannot differ from those of a run.
 *
 * Whatever was begun within its scope is a part of it, also when it still goes on after the dry run has failed.
 */
let recording: { scope: CancellationScope; acts: PlannedAct[] } | undefined;

export function isDryRun(): boolean {
  if (recording === undefined) return false;
  let scope: CancellationScope | undefined = CancellationScope.current();
  while (scope !== undefined && scope !== recording.scope) scope = scope.parent;
  return scope !== undefined;
}

/**
 * Runs a recipe and answers what it would do.
 *
 * @param recipe fails, instead of waiting for a person, when it comes to what only happens in trouble.
 */
export async function recordRecipe(recipe: () => Promise<unknown>): Promise<PlannedAct[]> {
  const { scope, acts } = (recording = { scope: new CancellationScope(), acts: [] });
  await scope.run(recipe);
  return [...acts];
}

/** Marks a wait for a person or for a time. A dry run shows it, and continues as if it had happened. */
export function noteWait(line: Omit<PlannedStep, 'step'>, goOn: () => void = () => undefined): void {
  if (!isDryRun()) return;
  noteAct({ ...line, step: 'wait' });
  goOn();
}

function noteAct(act: PlannedAct): void {
  recording?.acts.push(act);
}

/** Notes a step instead of running it, and answers as its row says. */
export function noteStep<N extends StepName>(
  name: N,
  input: Parameters<Steps[N]>[0],
  { summary }: { summary: string },
): ReturnType<Steps[N]> {
  const scope = CancellationScope.current();
  // The compiler cannot match the answer with the step of a name that it does not know.
  if (scope.consideredCancelled) return scope.cancelRequested as unknown as ReturnType<Steps[N]>;
  const dryRun = STEP_TABLE[name].dryRun as ((body: typeof input) => unknown) | undefined;
  if (dryRun === undefined) throw new TypeError(`a dry run came to ${name}, which only trouble leads to`);
  noteAct({ step: name, input, summary });
  return Promise.resolve(dryRun(input)) as ReturnType<Steps[N]>;
}
