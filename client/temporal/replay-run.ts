import type { Client } from '@temporalio/client';
import type { Payload } from '@temporalio/common';
import type { Replayer } from '../../worker/start-replayer.ts';
import { toStatus } from './grpc-status.ts';
import { type HistoryEvent, readEvents } from './read-history.ts';
import { toReportedFailure } from './reported-failure.ts';

export interface Replayed {
  workflowId: string;
  parentId?: string | undefined;
  /** `unknown` means that the replay could not be tried. */
  verdict: 'continues' | 'fails' | 'unknown';
  cause?: string | undefined;
  /** What to do about an unknown verdict, if the cause has a known fix. */
  hint?: string | undefined;
}

/** The gRPC status for a workflow that Temporal has deleted. */
const NOT_FOUND = 5;

/** A codec server gets this many payloads in one request. The SDK's replay would send one request for each. */
const DECODED_AT_ONCE = 100;
const PLAIN_ENCODINGS: ReadonlySet<string> = new Set(['json/plain', 'binary/plain', 'binary/null']);

/** Replays the newest run of a workflow with this version's code. Returns undefined if the workflow has ended. */
export async function replayRun(client: Client, replayer: Replayer, workflowId: string): Promise<Replayed | undefined> {
  let parentId: string | undefined;
  try {
    const events = await readOpenHistory(client, workflowId);
    if (events === undefined) return undefined;
    parentId = events[0]?.workflowExecutionStartedEventAttributes?.parentWorkflowExecution?.workflowId ?? undefined;
    // No code has run yet, so any version can begin it. The SDK would wait for ever on a history without a task.
    if (!events.some((event) => event.workflowTaskCompletedEventAttributes))
      return { workflowId, parentId, verdict: 'continues' };
    await decodeInPlace(client, events);
    const { failure } = await replayer.replay({ workflowId, history: { events } });
    return { workflowId, parentId, verdict: failure === undefined ? 'continues' : 'fails', cause: toCause(failure) };
  } catch (error) {
    if (toStatus(error).code === NOT_FOUND) return undefined;
    const { code, message, hint } = toReportedFailure(error);
    const why = code === 'internal' ? { cause: String(error) } : { cause: message, hint };
    return { workflowId, parentId, verdict: 'unknown', ...why };
  }
}

async function readOpenHistory(client: Client, workflowId: string): Promise<HistoryEvent[] | undefined> {
  for (;;) {
    const events = await readEvents(client, workflowId);
    const last = events.at(-1) ?? {};
    if (last.workflowExecutionContinuedAsNewEventAttributes) continue;
    const end =
      last.workflowExecutionCompletedEventAttributes ??
      last.workflowExecutionFailedEventAttributes ??
      last.workflowExecutionCanceledEventAttributes ??
      last.workflowExecutionTerminatedEventAttributes ??
      last.workflowExecutionTimedOutEventAttributes;
    return end ? undefined : events;
  }
}

/** @throws ValueError if a payload stays encoded. A replay would blame that on the workflow's code. */
async function decodeInPlace(client: Client, events: HistoryEvent[]): Promise<void> {
  const { payloadCodecs, payloadConverter } = client.options.loadedDataConverter;
  const encoded = [...listPayloads(events)].filter(isEncoded);
  for (let from = 0; from < encoded.length; from += DECODED_AT_ONCE) {
    const batch = encoded.slice(from, from + DECODED_AT_ONCE);
    let decoded = batch;
    for (const codec of payloadCodecs.toReversed()) decoded = await codec.decode(decoded);
    for (const [index, payload] of batch.entries()) {
      const { metadata, data } = decoded[index] ?? payload;
      Object.assign(payload, { metadata, data });
      if (isEncoded(payload)) payloadConverter.fromPayload(payload);
    }
  }
}

function* listPayloads(value: unknown): Generator<Payload> {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  if ((value as Payload).metadata?.['encoding'] instanceof Uint8Array) yield value;
  else for (const part of Object.values(value)) yield* listPayloads(part);
}

function isEncoded({ metadata }: Payload): boolean {
  return !PLAIN_ENCODINGS.has(Buffer.from(metadata?.['encoding'] ?? []).toString());
}

/** Takes the sentence that matters out of the SDK's error, which wraps it in a dump of its own structures. */
function toCause(failure: string | undefined): string | undefined {
  return /message: "((?:[^"\\]|\\.)*)"/.exec(failure ?? '')?.[1]?.replaceAll(/\\(["'\\])/g, '$1') ?? failure;
}
