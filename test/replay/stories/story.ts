import type { WorkflowHandle } from '@temporalio/client';
import { waitUntil } from '../../support/wait-until.ts';
import { holdAt } from '../../workflows/backup/backup-site.ts';
import type { ModelEnvironment, Site } from '../../workflows/model-environment.ts';
import type { Handle } from '../../workflows/workflow-environment.ts';

/** Where a story is told: real steps over a modelled pair of clusters, and a real server. */
export interface Stage extends Site {
  env: ModelEnvironment;
}

/** Leads one workflow to its end; its history is what is recorded. */
export type Story = (stage: Stage) => Promise<WorkflowHandle>;
/** By workflow type, then by ending: `<how Temporal shows it>` or `<how Temporal shows it>-<what came before>`. */
export type Stories = Record<string, Record<string, Story>>;

/** Waits for its end, whatever that is. */
export async function ended(handle: WorkflowHandle): Promise<WorkflowHandle> {
  await handle.result().catch(() => undefined);
  return handle;
}

/** Waits until no step of it is running. */
export function untilIdle(handle: WorkflowHandle): Promise<void> {
  const isIdle = async () => {
    const { pendingActivities, pendingWorkflowTask } = (await handle.describe()).raw;
    return (pendingActivities ?? []).length === 0 && pendingWorkflowTask == null;
  };
  return waitUntil('no step is running', isIdle, 60_000);
}

export const launched =
  (type: string, input: unknown, prepare: (stage: Stage) => Promise<unknown> = nothing): Story =>
  async (stage) => {
    await prepare(stage);
    return ended(await stage.launch(type, input));
  };

/** Where a call of a step waits; the first of its clusters that is asked when none is named. */
interface Moment {
  cluster?: string;
  verb?: string;
}

export async function cancelAt(stage: Stage, moment: Moment, launch: () => Promise<Handle>): Promise<WorkflowHandle> {
  return stopAt(stage, { moment, launch, stop: (handle) => handle.cancel() });
}

export async function terminateAt(
  stage: Stage,
  moment: Moment,
  launch: () => Promise<Handle>,
): Promise<WorkflowHandle> {
  return stopAt(stage, { moment, launch, stop: (handle) => handle.terminate('by a story') });
}

interface Stopping {
  moment: Moment;
  launch: () => Promise<Handle>;
  stop: (handle: Handle) => Promise<unknown>;
}

async function stopAt(stage: Stage, { moment, launch, stop }: Stopping): Promise<WorkflowHandle> {
  const { cluster, verb } = moment;
  const held = cluster === undefined || verb === undefined ? holdAll(stage) : holdAt(stage, { cluster, verb });
  const handle = await launch();
  await held.seen();
  await stop(handle);
  held.release();
  return ended(handle);
}

interface Cut {
  type: string;
  input: unknown;
  at: { cluster: string; verb: string };
  prepare: (stage: Stage) => Promise<unknown>;
}

/** Stopped while it works, and undone. */
export function cut({ type, input, at, prepare }: Cut): { cancelled: Story; terminated: Story } {
  const stop =
    (by: typeof cancelAt): Story =>
    async (stage) => {
      await prepare(stage);
      return by(stage, at, () => stage.launch(type, input));
    };
  return { cancelled: stop(cancelAt), terminated: stop(terminateAt) };
}

/** No cluster answers. */
function holdAll({ faults }: Stage): ReturnType<typeof holdAt> {
  let isSeen = false;
  faults.decide = () => {
    isSeen = true;
    return { kind: 'refused' };
  };
  return {
    seen: () => waitUntil('a cluster is asked', () => Promise.resolve(isSeen), 30_000),
    release: () => {
      faults.decide = () => ({ kind: 'none' });
    },
  };
}

export async function nothing(): Promise<void> {
  // A story that needs no preparation.
}
