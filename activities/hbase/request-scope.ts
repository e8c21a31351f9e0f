import { AsyncLocalStorage } from 'node:async_hooks';

/** On whose behalf requests are sent. Set once around an attempt of a step; every verb below finds it. */
export interface RequestScope {
  /** Operation id for the agent's refusals: `<workflow>/<run>/<activity>/<attempt>`. */
  operation: string;
  /** A change that the agent has not begun by then is refused (H27). Default 30,000. */
  validityMs?: number;
  /**
   * When it is aborted, requests that have not begun are withdrawn. Waiting for a read ends at once; a change is waited for
   * until the agent says whether it was made, since the one who cancelled looks at the cluster next.
   */
  signal?: AbortSignal;
  /**
   * Aborted once the attempt has ended. One part of a step may have failed while others go on: from then on they ask for
   * nothing, or a later step would undo what they have not made yet.
   */
  over?: AbortSignal;
  /**
   * When the attempt is given up, on the clock of `performance.now()`. No request is waited for beyond it, and no change
   * begins after it: its step would be told by a bare time-out, and the next attempt would meet it.
   */
  endsMs?: number;
  /** Writers wait for the step, so the agent reads for it on threads that nothing else uses. */
  isUrgent?: boolean | undefined;
  /** What is asked and not answered yet, for the frame of the step, which tells of a cluster that stays silent. */
  waits?: Set<Wait>;
}

/** One request without a reply. */
export interface Wait {
  readonly cluster: string;
  readonly verb: string;
  readonly sinceMs: number;
  /** Resolves with the reply, or with whatever ended the waiting for it. Only of a change, which may still be made. */
  readonly change?: Promise<void>;
}

const scopes = new AsyncLocalStorage<RequestScope>();
/** What belongs to the process, not to a step: made once and used by every step after. */
const WORKER_SCOPE: RequestScope = { operation: 'worker' };

/** Runs `work` so that every request it sends belongs to `scope`. */
export function withRequestScope<T>(scope: RequestScope, work: () => T): T {
  return scopes.run(scope, work);
}

/** Runs what several steps share: the cancellation of the one that came first must not reach the others. */
export function withWorkerScope<T>(work: () => T): T {
  return scopes.run(WORKER_SCOPE, work);
}

/** Runs what must be done because of a cancellation: it keeps the operation id and is not cancelled itself. */
export function withoutCancellation<T>(work: () => T): T {
  const { signal: _signal, ...rest } = getRequestScope();
  return scopes.run(rest, work);
}

export function getRequestScope(): RequestScope {
  return scopes.getStore() ?? { operation: 'unscoped' };
}

/** What ends the waiting for a request of this scope. */
export function getEnd(): AbortSignal | undefined {
  const { signal, over } = getRequestScope();
  const ends = [signal, over].filter((one) => one !== undefined);
  return ends.length < 2 ? ends[0] : AbortSignal.any(ends);
}

/** Notes the request for the frame of the step that sends it, for as long as it has no reply. */
export async function whileWaiting<T>(
  { cluster, verb, isChange = false }: { cluster: string; verb: string; isChange?: boolean },
  work: () => Promise<T>,
): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const wait: Wait = { cluster, verb, sinceMs: Date.now(), ...(isChange ? { change: promise } : {}) };
  const { waits } = getRequestScope();
  waits?.add(wait);
  try {
    return await work();
  } finally {
    waits?.delete(wait);
    resolve();
  }
}
