import type { SimHandle } from '../../model/temporal-simulator.ts';
import { askToCancel, type PersonOptions } from './people.ts';
import type { Reset } from './scenario.ts';

/** Everything that a person may do at a moment that suits nobody. */
export function startUnruly(options: PersonOptions & UnrulyOptions): void {
  const { clock, scenario } = options;
  const {
    first,
    pausesAtMs = [],
    cancelsChildAtMs,
    resetsAt = [],
    changes = [],
    leavesOutAtMs,
  } = scenario.person.unruly ?? {};
  if (first !== undefined) options.told.add('a word before any worker');
  if (first === 'cancel') askToCancel(options, { by: 'eve' });
  if (first === 'pause') pauseForAWhile(options);
  for (const atMs of pausesAtMs) clock.after(atMs, () => pauseForAWhile(options));
  if (cancelsChildAtMs !== undefined) clock.after(cancelsChildAtMs, () => cancelSomeChild(options));
  for (const reset of resetsAt) clock.after(reset.afterMs, () => resetTo(options, reset));
  // The judges learn the wave and its fence from the status that a person has approved.
  if (scenario.input.cutover?.approval === 'automatic') return;
  for (const { afterMs, body } of changes) clock.after(afterMs, () => send(options, 'changeCutover', body));
  if (leavesOutAtMs !== undefined)
    clock.after(leavesOutAtMs, () => send(options, 'cutOverWithout', { tables: scenario.tables.slice(-1) }));
}

function send({ handle, random }: PersonOptions, message: string, body: object): void {
  if (handle().outcome()) return;
  if (random.chance(0.5)) handle().signal(message, { by: 'eve', ...body });
  else
    handle()
      .update(message, { by: 'eve', ...body })
      .catch(refusedIsFine);
}

export interface UnrulyOptions {
  /** Ids of runs that are open. */
  open: () => string[];
  handleOf: (workflowId: string) => SimHandle;
  note: ((line: string) => void) | undefined;
}

const TRY_AGAIN_MS = 700;

/** From the answer on nothing may be fenced, until the word to go on is sent. */
function pauseForAWhile({ handle, answers, usedUp, clock, random, told }: PersonOptions & UnrulyOptions): void {
  const resumesBefore = answers.resumes;
  handle().update('pause', { by: 'eve' }).then(waitAWhile, refusedIsFine);

  function waitAWhile(): void {
    told.add('paused by eve');
    if (answers.resumes === resumesBefore) answers.pausedSinceMs ??= clock.nowMs();
    clock.after(random.between(1_000, 20_000), resumeUntilHeard);
  }

  /** A worker may be away: whoever is not answered says it again. */
  function resumeUntilHeard(): void {
    if (handle().outcome()) return;
    resume();
    clock.after(TRY_AGAIN_MS, resume);
  }

  function resume(): void {
    answers.pausedSinceMs = undefined;
    answers.resumes += 1;
    usedUp.forget();
    handle().signal('resume', { by: 'eve' });
  }
}

function cancelSomeChild({ open, handleOf, random, usedUp, told }: PersonOptions & UnrulyOptions): void {
  const children = listChildren(open);
  if (children.length === 0) return;
  told.add('child cancelled');
  usedUp.forget();
  handleOf(random.pick(children)).cancel();
}

function listChildren(open: UnrulyOptions['open']): string[] {
  return open().filter((workflowId) => workflowId.startsWith('migrate/'));
}

/** What the Temporal UI offers at any moment, for any run. */
function resetTo(options: PersonOptions & UnrulyOptions, { to, ofChild }: Omit<Reset, 'afterMs'>): void {
  const { open, handle, handleOf, random, told } = options;
  const children = ofChild ? listChildren(open) : [];
  const run = children.length > 0 ? handleOf(random.pick(children)) : handle();
  if (run.outcome()) return;
  resetRun(options, run, to);
  told.add(children.length > 0 ? 'child reset' : 'reset');
}

/** Also one that has ended: true when there was something to reset. */
export function resetEnded(options: PersonOptions & UnrulyOptions): boolean {
  const { handle, scenario, told } = options;
  const reset = scenario.person.unruly?.resetsEnded;
  if (reset === undefined || handle().tasks() === 0) return false;
  resetRun(options, handle(), reset.to);
  told.add('reset').add('reset after its end');
  return true;
}

function resetRun({ usedUp, note, answers, clock }: PersonOptions & UnrulyOptions, run: SimHandle, to: number): void {
  const tasks = run.tasks();
  // Before its first task there is nothing to go back to.
  if (tasks === 0) return;
  const task = Math.min(Math.floor(to * tasks), tasks - 1);
  note?.(`somebody resets ${run.workflowId} to its task ${task} of ${tasks}`);
  run.reset(task);
  answers.resetAtMs = clock.nowMs();
  usedUp.forget();
}

/** Past the mark, while no copy is going on: the run forgets that it has cut over, and the file does not. */
export function resetPastMark(options: PersonOptions & UnrulyOptions): void {
  const { clock, scenario, open, handle, usedUp, told } = options;
  const { resets } = scenario.person.unruly ?? {};
  if (resets === undefined || scenario.input.cutover?.approval === 'automatic') return;
  clock.after(300, () => {
    if (handle().outcome() || open().some((workflowId) => workflowId.startsWith('migrate/'))) return;
    handle().reset('approveCutover');
    usedUp.forget();
    told.add('reset').add('reset past the mark');
    if (resets === 'then-cancel') clock.after(500, () => askToCancel(options, { by: 'eve', dropTargetTables: true }));
  });
}

/** A refusal is an answer too. */
function refusedIsFine(): void {}
