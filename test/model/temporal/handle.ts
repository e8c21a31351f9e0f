import { type CommandWorld, takeSignal } from './commands.ts';
import { type Execution, getSize, type Outcome, runQuery } from './execution.ts';
import { type HistorySize, measurePayloads } from './history-size.ts';
import { BLOB_TOO_LARGE, TOO_MANY_SIGNALS } from './limits.ts';
import { fromPayload, toError, toPayload, type Job } from './payloads.ts';

/** What a client may do with a run. */
export interface SimHandle {
  readonly workflowId: string;
  /** Rejects with the failure of the run. */
  result(): Promise<unknown>;
  outcome(): Outcome | undefined;
  /** Throws what the server answers when it refuses the signal. */
  signal(name: string, body?: unknown): void;
  update(name: string, body?: unknown): Promise<unknown>;
  query<T>(name: string): Promise<T>;
  cancel(): void;
  terminate(): void;
  pause(): void;
  unpause(): void;
  /** How many tasks it has had. */
  tasks(): number;
  /** Of its history, up to its last task. */
  size(): HistorySize;
  /**
   * Back to before a message of this name came, or to its nth task; messages that came later are delivered again. The
   * handle of the new run.
   */
  reset(to: string | number): SimHandle;
}

interface HandleOptions {
  world: CommandWorld;
  workflowId: string;
}

export function createHandle({ world, workflowId }: HandleOptions): SimHandle {
  const require = (): Execution => {
    const found = world.find(workflowId);
    if (!found) throw new Error(`no workflow ${workflowId}`);
    return found;
  };
  const execution = require();
  const toInput = (body: unknown) => {
    const input = body === undefined ? [] : [toPayload(body)];
    if (measurePayloads(input) > world.limits.payloadBytes) throw new Error(BLOB_TOO_LARGE);
    return input;
  };
  return {
    workflowId,
    outcome: () => execution.outcome,
    result: () =>
      new Promise((resolve, reject) => {
        // The clock waits for what is returned to it.
        const followNext = (): void => {
          void createHandle({ world, workflowId }).result().then(resolve, reject);
        };
        const tell = (outcome: Outcome): void => {
          if (outcome.kind === 'completed') resolve(outcome.result);
          else if (outcome.kind === 'continued') world.clock.after(0, followNext);
          else reject(toEndError(outcome));
        };
        if (execution.outcome) tell(execution.outcome);
        else execution.onClosed.push(tell);
      }),
    signal: (name, body) => {
      const signal = { signalName: name, input: toInput(body), identity: 'test', headers: {} };
      if (!takeSignal(world, execution, signal)) throw new Error(TOO_MANY_SIGNALS);
    },
    update: (name, body) =>
      new Promise((resolve, reject) => {
        if (execution.outcome) return reject(new Error(`workflow ${workflowId} has ended`));
        const input = toInput(body);
        execution.updatesSent += 1;
        const id = `update-${execution.updatesSent}`;
        execution.updates.set(id, { completed: resolve, refused: (failure) => reject(toError(failure)) });
        const meta = { updateId: id, identity: 'test' };
        world.push(execution, {
          doUpdate: { id, protocolInstanceId: id, name, input, headers: {}, meta, runValidator: true },
        });
      }),
    query: async (name) => {
      const worker = world.findWorker();
      if (!worker || execution.history.length === 0) throw new Error(`nobody answers for ${workflowId}`);
      const job: Job = { queryWorkflow: { queryId: 'q', queryType: name, arguments: [], headers: {} } };
      const [command] = await runQuery(worker.sandbox, execution, job);
      const answer = command?.respondToQuery;
      if (answer?.failed) throw toError(answer.failed);
      return fromPayload(answer?.succeeded?.response);
    },
    cancel: () => world.push(execution, { cancelWorkflow: { reason: 'requested' } }),
    terminate: () => world.closeRun(execution, { kind: 'terminated' }),
    pause: () => {
      execution.paused = true;
    },
    unpause: () => {
      execution.paused = false;
    },
    tasks: () => execution.history.length,
    size: () => getSize(execution),
    reset: (to) => {
      world.reset(execution, to);
      return createHandle({ world, workflowId });
    },
  };
}

function toEndError(outcome: Outcome): Error {
  if (outcome.kind === 'failed') return toError(outcome.failure);
  return new Error((outcome.kind === 'terminated' && outcome.reason) || `workflow ${outcome.kind}`);
}
