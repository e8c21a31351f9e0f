import type { Client } from '@temporalio/client';
import type { temporal } from '@temporalio/proto';
import { inParallel } from '../../activities/in-parallel.ts';
import { CHILD_MESSAGES } from '../../workflows/contract/children.ts';
import { CHILD_TYPES, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { toStatus } from '../temporal/grpc-status.ts';
import { parseUser } from '../temporal/identity.ts';
import { retryRead } from '../temporal/retry-read.ts';
import { readFirst, toIsoTime } from '../temporal/raw-values.ts';

/** One thing that someone asked of a run. The fields are explained in docs/alerts.md. */
export interface RunAuditEntry {
  at: string;
  action: string;
  workflowType: string;
  workflowId: string;
  by?: string;
  identity?: string;
  via?: 'update' | 'signal';
  body?: unknown;
  unread?: string;
}

type HistoryEvent = temporal.api.history.v1.IHistoryEvent;
type AuditedRequest = Pick<RunAuditEntry, 'action' | 'via'> & {
  identity: string | null | undefined;
  input?: temporal.api.common.v1.IPayloads | null | undefined;
};

const ONLY_READS = /^(?:list|plan|find|check|show|audit|watch|survey|count)/;
/**
 * These types are not audited, because they are children of another run or run on schedules. Every other type that
 * writes is audited, including new ones.
 */
const LEFT_OUT: readonly (keyof typeof WORKFLOW_TYPES)[] = [
  ...CHILD_TYPES,
  'snapshotTables',
  'backUpTables',
  'copyBackups',
  'testRestore',
  'expireBackups',
  'archiveWals',
  'exportTables',
];
const AUDITED = Object.values(WORKFLOW_TYPES).filter((type) => !ONLY_READS.test(type) && !LEFT_OUT.includes(type));
const ASKED_AT_ONCE = 4;
const NOT_FOUND = 5;

/**
 * Reads the audit entries from the histories that Temporal still has, oldest first. Needs no worker. `since` is an ISO
 * time.
 */
export async function readRunAudit(client: Client, since?: string): Promise<RunAuditEntry[]> {
  const runs = await retryRead({ what: 'the list of runs' }, () => listRuns(client, since));
  const found = await inParallel({ items: runs, limit: ASKED_AT_ONCE }, (run) => readEntries(client, run));
  // A reset run repeats the beginning of its history, so remove duplicates.
  const entries = new Map(found.flat().map((entry) => [JSON.stringify(entry), entry]));
  const wanted = [...entries.values()].filter(({ at }) => since === undefined || at >= since);
  return wanted.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

interface ListedRun {
  workflowType: string;
  workflowId: string;
  runId: string;
}

async function listRuns(client: Client, since: string | undefined): Promise<ListedRun[]> {
  const ofTypes = `WorkflowType IN (${AUDITED.map((type) => `'${type}'`).join(', ')})`;
  const query =
    since === undefined ? ofTypes : `${ofTypes} AND (CloseTime >= '${since}' OR ExecutionStatus = 'Running')`;
  const runs = [];
  for await (const { type, workflowId, runId } of client.workflow.list({ query }))
    runs.push({ workflowType: type, workflowId, runId });
  return runs;
}

async function readEntries(client: Client, { runId, ...run }: ListedRun): Promise<RunAuditEntry[]> {
  const entries: RunAuditEntry[] = [];
  for (const event of await readEvents(client, { ...run, runId })) {
    const asked = findRequest(event);
    if (asked === undefined) continue;
    const { action, via, identity, input } = asked;
    const { body, unread } = await readBody(client, input);
    const by = typeof body?.by === 'string' ? body.by : parseUser(identity ?? '');
    const entry = { at: toIsoTime(event.eventTime) ?? '', action, ...run, by, identity: identity || undefined, via };
    entries.push({ ...entry, body, unread });
    if (action === 'start' && (body?.showKeys ?? body?.verify?.showKeys) === true)
      entries.push({ ...entry, action: 'showKeys' });
  }
  return entries;
}

/** Returns no events for a run that is still listed, but whose retention has expired. */
async function readEvents(client: Client, { workflowId, runId }: ListedRun): Promise<HistoryEvent[]> {
  const handle = client.workflow.getHandle(workflowId, runId);
  try {
    return (await retryRead({ what: `the history of ${workflowId}` }, () => handle.fetchHistory())).events ?? [];
  } catch (error) {
    if (toStatus(error).code === NOT_FOUND) return [];
    throw error;
  }
}

/**
 * Decodes the payload of a request. Anyone can send a payload that cannot be decoded, so an error is returned as
 * `unread` instead of thrown. Otherwise one bad payload would hide all other audit entries.
 */
async function readBody(
  client: Client,
  input: AuditedRequest['input'],
): Promise<{ body?: Body | null; unread?: string }> {
  try {
    return { body: await readFirst<Body>(client.options.loadedDataConverter, input ?? {}) };
  } catch (error) {
    return { unread: error instanceof Error ? error.message : String(error) };
  }
}

/** The fields that the audit reads from an input, which may have any shape. */
interface Body {
  by?: unknown;
  showKeys?: unknown;
  verify?: { showKeys?: unknown } | null;
}

function findRequest(event: HistoryEvent): AuditedRequest | undefined {
  const started = event.workflowExecutionStartedEventAttributes;
  if (started && !started.continuedExecutionRunId)
    return { action: 'start', identity: started.identity, input: started.input };
  const { meta, input } = event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest ?? {};
  if (input?.name) return { action: input.name, via: 'update', identity: meta?.identity, input: input.args };
  const signal = event.workflowExecutionSignaledEventAttributes;
  if (signal?.signalName && !Object.hasOwn(CHILD_MESSAGES, signal.signalName))
    return { action: signal.signalName, via: 'signal', identity: signal.identity, input: signal.input };
  const cancelled = event.workflowExecutionCancelRequestedEventAttributes;
  if (cancelled) return { action: 'cancel', identity: cancelled.identity };
  const terminated = event.workflowExecutionTerminatedEventAttributes;
  return terminated ? { action: 'terminate', identity: terminated.identity } : undefined;
}
