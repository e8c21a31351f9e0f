import type { Client } from '@temporalio/client';
import type { temporal } from '@temporalio/proto';
import { LAST_KNOWN, isLastKnown, type LastKnown } from '../../workflows/contract/migration/last-known.ts';
import { ACTIVITY_PREFIX } from '../../workflows/contract/workflow-types.ts';
import { readFirst } from './raw-values.ts';
import { retryRead } from './retry-read.ts';

export type HistoryEvent = temporal.api.history.v1.IHistoryEvent;

/** Reads the history of one run, by default the newest. It needs no worker, and decodes no payload. */
export async function readEvents(client: Client, workflowId: string, runId?: string): Promise<HistoryEvent[]> {
  const fetch = () => client.workflow.getHandle(workflowId, runId).fetchHistory();
  return (await retryRead({ what: `the history of ${workflowId}` }, fetch)).events ?? [];
}

/** Returns the result of a completed step whose name matches: the first (`at` 0) or the last (-1). */
export async function readStepResult<Result>(
  client: Client,
  events: readonly HistoryEvent[],
  { name, at }: { name: RegExp; at: 0 | -1 },
): Promise<Result | undefined> {
  const scheduledIds = new Set(
    events.flatMap(({ eventId, activityTaskScheduledEventAttributes: step }) =>
      name.test(step?.activityType?.name?.replace(ACTIVITY_PREFIX, '') ?? '') ? String(eventId) : [],
    ),
  );
  const completed = events
    .map((event) => event.activityTaskCompletedEventAttributes)
    .filter((step) => scheduledIds.has(String(step?.scheduledEventId)))
    .at(at);
  return readFirst<Result>(client.options.loadedDataConverter, completed?.result ?? {});
}

/** Returns the last memo that a migration or a replication has written. */
export async function readLastKnown(client: Client, events: readonly HistoryEvent[]): Promise<LastKnown | undefined> {
  const payloads = events
    .flatMap((event) => event.workflowPropertiesModifiedEventAttributes?.upsertedMemo?.fields?.[LAST_KNOWN] ?? [])
    .slice(-1);
  const memo = await readFirst(client.options.loadedDataConverter, { payloads });
  return isLastKnown(memo) ? memo : undefined;
}
