import { type Client, ScheduleNotFoundError, ServiceError } from '@temporalio/client';
import { defaultDataConverter } from '@temporalio/common';
import { msToTs } from '../../model/temporal/sdk-internals.ts';
import type { temporal } from '@temporalio/proto';
import type { ConnectedClient } from '../../../client/temporal/connect.ts';

export interface Sent {
  what: 'start' | 'update' | 'query' | 'cancel';
  name: string;
  workflowId: string;
  body: unknown;
}

export interface FakeTemporal {
  /** Answer of a workflow, a query or an update, by name; a function is called with the workflow's id, an error is thrown. */
  answers?: Record<string, unknown>;
  /** How workflows that others started have ended, by id. */
  results?: Record<string, unknown>;
  hasWorker?: boolean;
  /** Time of the last poll of a task queue, by its name; now for others. */
  polledAt?: Record<string, string>;
  /** Workflow types, by id. */
  types?: Record<string, string>;
  /** As Temporal describes them, by id. */
  described?: Record<string, temporal.api.workflowservice.v1.IDescribeWorkflowExecutionResponse>;
  /** Temporal's word for the state of a workflow, each time that it is described; an error is thrown. @default RUNNING */
  getState?: (workflowId: string) => string | Error;
  list?: { workflowId: string; status: string; startTime: string }[];
}

interface Options {
  workflowId: string;
  args: unknown[];
}

/** As much of a client as the commands call, so that their words and exit codes can be seen without a server. */
export function connectFake({
  answers = {},
  hasWorker = true,
  list = [],
  types = {},
  described = {},
  results = {},
  polledAt = {},
  getState = () => 'RUNNING',
}: FakeTemporal = {}) {
  const sent: Sent[] = [];
  const answer = async (call: Sent): Promise<unknown> => {
    sent.push(call);
    const given = answers[call.name];
    const value: unknown = typeof given === 'function' ? given(call.workflowId) : given;
    if (value instanceof Error) throw value;
    return value;
  };
  const getHandle = (workflowId: string) => ({
    query: (name: string) => answer({ what: 'query', name, workflowId, body: undefined }),
    executeUpdate: (name: string, { args }: { args: unknown[] }) =>
      answer({ what: 'update', name, workflowId, body: args[0] }),
    cancel: () => answer({ what: 'cancel', name: 'cancel', workflowId, body: undefined }),
    result: async () => {
      const result = results[workflowId];
      if (result instanceof Error) throw result;
      return result;
    },
    describe: async () => {
      const name = getState(workflowId);
      if (name instanceof Error) throw name;
      return {
        workflowId,
        type: types[workflowId],
        taskQueue: 'hbase',
        status: { name },
        raw: described[workflowId] ?? {},
      };
    },
  });
  const client = {
    withDeadline: (_: number, call: () => Promise<unknown>) => call(),
    withAbortSignal: (_: AbortSignal, call: () => Promise<unknown>) => call(),
    options: { loadedDataConverter: defaultDataConverter },
    connection: {
      workflowService: {
        describeNamespace: async () => ({ config: { workflowExecutionRetentionTtl: msToTs('90 days') } }),
        listWorkflowExecutions: async () => ({ executions: [], nextPageToken: new Uint8Array() }),
        describeTaskQueue: async ({ taskQueue }: { taskQueue: { name: string } }) => {
          const at = polledAt[taskQueue.name];
          const lastAccessTime = msToTs(at === undefined ? Date.now() : Date.parse(at));
          return { pollers: hasWorker ? [{ lastAccessTime }] : [] };
        },
      },
    },
    schedule: {
      getHandle: (id: string) => ({
        describe: async () => {
          throw new ScheduleNotFoundError('not found', id);
        },
      }),
    },
    workflow: {
      getHandle,
      start: async (name: string, { workflowId, args }: Options) => {
        const result = await answer({ what: 'start', name, workflowId, body: args[0] });
        return { firstExecutionRunId: 'r1', result: async () => result };
      },
      async *list() {
        for (const { workflowId, status, startTime } of list)
          yield { workflowId, type: 'migrateTables', status: { name: status }, startTime: new Date(startTime) };
      },
    },
  };
  let isClosed = false;
  const connected: ConnectedClient = {
    client: client as unknown as Client,
    target: { connectionOptions: {}, address: 'a:1', namespace: 'default', taskQueue: 'hbase', uiUrl: 'http://ui' },
    [Symbol.asyncDispose]: async () => void (isClosed = true),
  };
  return { connected, sent, isClosed: () => isClosed };
}

/** Answers these values one after the other, and then the last one for ever. */
export function inTurn<T>(...values: [T, ...T[]]): () => T {
  return () => (values.length > 1 ? (values.shift() as T) : values[0]);
}

/** A refusal of the server, as the SDK throws it. */
export function toServiceError(code: number, message: string): ServiceError {
  return new ServiceError('Failed to query Workflow', { cause: Object.assign(new Error(message), { code }) });
}
