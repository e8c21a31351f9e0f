import {
  ActivityFailure,
  ApplicationFailure,
  CancellationScope,
  CancelledFailure,
  ChildWorkflowFailure,
  condition,
  continueAsNew,
  defineQuery,
  defineSignal,
  defineUpdate,
  executeChild,
  getExternalWorkflowHandle,
  isCancellation,
  patched,
  proxyActivities,
  setHandler,
  sleep,
  startChild,
  upsertMemo,
  workflowInfo,
} from '@temporalio/workflow';
import { isDryRun, recordRecipe } from '../../../workflows/flow/dry-run.ts';

/** Small workflows for the stories that the simulator and a real server must tell alike. Short: a real clock waits. */

interface Steps {
  echo(input: string): Promise<string>;
  fail(input: { type: string; retryable: boolean }): Promise<string>;
  hang(input: string): Promise<string>;
  /** Answers so many characters. */
  fill(length: number): Promise<string>;
}

const retry = { initialInterval: '100 milliseconds', maximumAttempts: 3 } as const;
const steps = proxyActivities<Steps>({ startToCloseTimeout: '1 minute', heartbeatTimeout: '2 seconds', retry });
const awaited = proxyActivities<Steps>({
  startToCloseTimeout: '1 minute',
  heartbeatTimeout: '2 seconds',
  retry,
  cancellationType: 'WAIT_CANCELLATION_COMPLETED',
});

export async function echoTwice(input: string): Promise<string> {
  const first = await steps.echo(input);
  await sleep('1 second');
  return steps.echo(first);
}

/** Its next run gets what it is handed, and knows the first one of its chain. */
export async function continuing(input: string, before?: string): Promise<string> {
  const { firstExecutionRunId, runId } = workflowInfo();
  if (before === undefined) return continueAsNew<typeof continuing>(await steps.echo(input), runId);
  return `${input} ${before === firstExecutionRunId && before !== runId}`;
}

/** How a step ended that fails, with why the server tried no more. */
export async function failing(input: { type: string; retryable: boolean }): Promise<string> {
  try {
    return await steps.fail(input);
  } catch (error) {
    return describeFailure(error);
  }
}

/** In which order a step that is busy at first ends, and one that begins a little later. */
export async function besideBusy(): Promise<string[]> {
  const ends: string[] = [];
  const end = (word: string): unknown => ends.push(word);
  const later = sleep('500 milliseconds').then(() => steps.echo('later'));
  await Promise.all([steps.fail({ type: 'busy', retryable: true }).then(end), later.then(end)]);
  return ends;
}

/** What a step says that fails once it was told to stop. */
export async function failingWhileCancelled(): Promise<string> {
  try {
    return await awaited.hang('then fail');
  } catch (error) {
    return CancellationScope.nonCancellable(async () => describeFailure(error));
  }
}

/** What is said of two cancelled steps when one of them had the only slot. */
export async function cancelledInLine(): Promise<unknown[]> {
  const ends = await Promise.allSettled([awaited.hang('one'), awaited.hang('other')]);
  return ends.flatMap((end) => {
    const cause = end.status === 'rejected' && end.reason instanceof ActivityFailure ? end.reason.cause : undefined;
    return cause instanceof CancelledFailure ? (cause.details ?? []) : [];
  });
}

export async function gated(): Promise<string> {
  let approved = '';
  const heard: string[] = [];
  setHandler(defineSignal<[string]>('approve'), (by) => {
    heard.push(`signal ${by}`);
    approved ||= by;
  });
  setHandler(defineQuery<string>('status'), () => approved || 'waiting');
  setHandler(
    defineUpdate<string, [string]>('tell'),
    (by) => {
      heard.push(`update ${by}`);
      return (approved ||= by);
    },
    {
      validator: (by) => {
        if (by === '') throw ApplicationFailure.nonRetryable('nobody', 'refused');
      },
    },
  );
  const inTime = await condition(() => approved !== '', '4 seconds');
  return inTime ? heard.join(', ') : 'expired';
}

/** A step before and one after the approval. */
export async function echoApproved(): Promise<string> {
  let approved = '';
  let remarks = 0;
  setHandler(defineSignal<[string]>('approve'), (by) => {
    approved = by;
  });
  setHandler(defineSignal('remark'), () => {
    remarks += 1;
  });
  let echoed = false;
  setHandler(defineUpdate<string>('settle'), async () => {
    await condition(() => echoed);
    return 'settled';
  });
  const before = await steps.echo('before');
  echoed = true;
  await condition(() => approved !== '');
  const after = await steps.echo(`after ${approved}`);
  await condition(() => remarks > 0);
  return `${before} ${after}`;
}

/** What a reset keeps, and whether this run is another one. */
export async function whoAmI(): Promise<{ first: string; isFirst: boolean }> {
  const { runId, firstExecutionRunId } = workflowInfo();
  return { first: firstExecutionRunId, isFirst: runId === firstExecutionRunId };
}

export async function undoing(): Promise<string> {
  try {
    return await steps.hang('x');
  } catch (error) {
    if (!isCancellation(error)) throw error;
    return CancellationScope.nonCancellable(async () => `undone ${await steps.echo('all')}`);
  }
}

export async function parent(inputs: string[]): Promise<string[]> {
  const { workflowId } = workflowInfo();
  const results = inputs.map((input) =>
    executeChild(echoTwice, { args: [input], workflowId: `${workflowId}/${input}` }),
  );
  return Promise.all(results);
}

/** What the end of a child looks like to its parent. */
export async function parentOfOne(): Promise<string> {
  const { workflowId } = workflowInfo();
  try {
    await executeChild(hanging, { workflowId: `${workflowId}/child` });
    return 'went well';
  } catch (error) {
    const isOwn = CancellationScope.current().consideredCancelled;
    const word = isCancellation(error) ? 'cancelled' : 'failed';
    return `${word}, ${isOwn ? 'as I was' : 'and not I'}, ${error instanceof ChildWorkflowFailure}`;
  }
}

/** Starts a child, takes a step once it is approved, and ends with the child. */
export async function parentApproved(): Promise<string> {
  let approved = false;
  setHandler(defineSignal('approve'), () => {
    approved = true;
  });
  const workflowId = `${workflowInfo().workflowId}/child`;
  const child = await startChild(echoApproved, { workflowId }).catch((error: Error) => error);
  if (child instanceof Error) return child.name;
  await condition(() => approved);
  await steps.echo('approved');
  return child.result();
}

export async function hanging(): Promise<string> {
  return steps.hang('child');
}

/** All at once, so that some wait for a slot. */
export async function crowd(size: number): Promise<number> {
  const all = Array.from({ length: size }, (_, at) => steps.echo(`${at}`));
  return (await Promise.all(all)).length;
}

/** Goes the newer way when it runs, and has to find it again when it is replayed. */
export async function patchedOnce(): Promise<string> {
  const word = patched('newer') ? 'newer' : 'older';
  return steps.hang(word);
}

/** Before, within, after a dry run that fails, and in a part of it that still goes on then: is a step real? */
export async function dryThenReal(): Promise<boolean[]> {
  const seen = [isDryRun()];
  let goOn = (): void => undefined;
  const later = new Promise<void>((resolve) => (goOn = resolve));
  let part: Promise<boolean> | undefined;
  const dry = recordRecipe(async () => {
    seen.push(isDryRun());
    part = later.then(isDryRun);
    throw ApplicationFailure.nonRetryable('it came to a stop');
  });
  await dry.catch(() => undefined);
  goOn();
  return [...seen, isDryRun(), (await part) ?? false];
}

/** Goes another way when it is replayed: what the simulator must catch. */
export async function fickle(): Promise<string> {
  if (workflowInfo().unsafe.isReplaying) await sleep('1 minute');
  return steps.hang('b');
}

/** The size of its history after each kind of command and message. One at a time: a real server batches what it can. */
export async function measuring(): Promise<Record<string, { events: number; bytes: number }>> {
  const { workflowId } = workflowInfo();
  const sizes: Awaited<ReturnType<typeof measuring>> = {};
  const measure = async (name: string, work: Promise<unknown>): Promise<void> => {
    await work;
    sizes[name] = { events: workflowInfo().historyLength, bytes: workflowInfo().historySize };
  };
  let messages = 0;
  setHandler(defineSignal('remark'), () => void (messages += 1));
  setHandler(defineUpdate('tell'), () => (messages += 1));
  /** A step that hangs shows the story that this task is over, so that its next message gets a task of its own. */
  const hear = (count: number): Promise<unknown> =>
    Promise.race([steps.hang('listening'), condition(() => messages === count, '1 minute')]);
  await measure('start', Promise.resolve());
  await measure('signal', hear(1));
  await measure('update', hear(2));
  await measure('activity', steps.echo('a'));
  await measure('failure', steps.fail({ type: 'hard', retryable: false }).catch(describeFailure));
  await measure('timer', sleep(1, { summary: 'a moment' }));
  patched('newer');
  upsertMemo({ phase: 'measuring' });
  await Promise.all([condition(() => messages === 3, '1 minute'), Promise.resolve().then(() => (messages += 1))]);
  await measure('marker, memo and unsent timer', sleep(1));
  await measure('child', executeChild(echoTwice, { args: ['a'], workflowId: `${workflowId}/child` }));
  await measure('payloads', steps.echo('x'.repeat(100_000)));
  return sizes;
}

/** Has text echoed again and again, until the server suggests another run, or for ever. */
export async function growing({ length, heeds }: { length: number; heeds: boolean }): Promise<number> {
  for (let rounds = 0; ; rounds += 1) {
    if (heeds && workflowInfo().continueAsNewSuggested) return rounds;
    await steps.echo('x'.repeat(length));
  }
}

export async function filling(length: number): Promise<number | string> {
  return steps.fill(length).then((text) => text.length, describeFailure);
}

/** How many signals another run takes. */
export async function signalling(workflowId: string): Promise<number> {
  for (let taken = 0; ; taken += 1) {
    try {
      await getExternalWorkflowHandle(workflowId).signal('remark');
    } catch {
      return taken;
    }
  }
}

function describeFailure(error: unknown): string {
  if (!(error instanceof ActivityFailure)) return String(error);
  const { cause, retryState } = error;
  const what = cause instanceof ApplicationFailure ? `${cause.type}: ${cause.message}` : cause?.name;
  return `${what}, ${retryState}`;
}
