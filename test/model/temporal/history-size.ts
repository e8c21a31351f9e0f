import type { temporal } from '@temporalio/proto';
import type { Command, FailureProto, Job } from './payloads.ts';

/**
 * How a history grows. Events are counted exactly. Bytes are the payloads, plus what each kind of event took on server 1.31
 * besides them. That part varies by some percent with the length of IDs and of the worker's identity.
 */
export interface HistorySize {
  readonly events: number;
  readonly bytes: number;
}

export const EMPTY: HistorySize = { events: 0, bytes: 0 };

/** The jobs of a workflow task, then `WorkflowTaskScheduled` and `WorkflowTaskStarted`: the size that the task sees. */
export function addTaskStart(size: HistorySize, jobs: readonly Job[]): HistorySize {
  return sum([size, ...jobs.map(measureJob), { events: 2, bytes: 260 }]);
}

/** `WorkflowTaskCompleted`, and the events of the commands. The server writes an update only once it is accepted. */
export function addTaskEnd(size: HistorySize, jobs: readonly Job[], commands: readonly Command[]): HistorySize {
  const accepted = commands.flatMap(({ updateResponse: answer }) =>
    answer?.accepted ? answer.protocolInstanceId : [],
  );
  const updates = jobs.flatMap(({ doUpdate }) =>
    doUpdate && accepted.includes(doUpdate.protocolInstanceId) ? event(175, measurePayloads(doUpdate.input)) : [],
  );
  return sum([size, event(140), ...updates, ...dropUnsent(commands).map(measureCommand)]);
}

type Payload = temporal.api.common.v1.IPayload | null | undefined;

/** The encoding in the metadata of a JSON payload, and the lengths of its fields. */
const PAYLOAD_FRAME_BYTES = 30;

export function measurePayloads(payloads: readonly Payload[] | null | undefined): number {
  return (payloads ?? []).reduce((bytes, one) => bytes + (one ? (one.data?.length ?? 0) + PAYLOAD_FRAME_BYTES : 0), 0);
}

/** The arguments, the result or the details that a command carries. */
export function measureCommandPayloads(command: Command): number {
  return (
    measurePayloads(
      command.scheduleActivity?.arguments ??
        command.startChildWorkflowExecution?.input ??
        command.signalExternalWorkflowExecution?.args ??
        command.continueAsNewWorkflowExecution?.arguments ??
        Object.values(command.modifyWorkflowProperties?.upsertedMemo?.fields ?? {}),
    ) +
    measurePayloads([command.completeWorkflowExecution?.result, command.updateResponse?.completed]) +
    measureFailure(command.failWorkflowExecution?.failure)
  );
}

function measureCommand(command: Command): HistorySize {
  const bytes = measureCommandPayloads(command) + measurePayloads([command.userMetadata?.summary]);
  const { updateResponse, scheduleActivity, startChildWorkflowExecution, signalExternalWorkflowExecution } = command;
  if (updateResponse) return updateResponse.completed ? event(80, bytes) : EMPTY;
  if (scheduleActivity) return event(85 + (scheduleActivity.activityType?.length ?? 0), bytes);
  if (startChildWorkflowExecution) return event(110 + (startChildWorkflowExecution.workflowId?.length ?? 0), bytes);
  if (signalExternalWorkflowExecution || command.requestCancelExternalWorkflowExecution) return event(120, bytes);
  // The request, and the server's answer that it was delivered, which wakes the run for a task of its own.
  if (command.cancelChildWorkflowExecution) return { events: 5, bytes: 640 };
  // The marker, and the search attribute `TemporalChangeVersion`.
  if (command.setPatchMarker) return { events: 2, bytes: 220 };
  return command.cancelSignalWorkflow ? EMPTY : event(40, bytes);
}

/** A timer or an activity that is cancelled in the task that began it never leaves the worker. */
function dropUnsent(commands: readonly Command[]): readonly Command[] {
  const toKey = ({ startTimer, cancelTimer, scheduleActivity, requestCancelActivity }: Command): string | undefined => {
    const [timer, activity] = [startTimer ?? cancelTimer, scheduleActivity ?? requestCancelActivity];
    return (timer && `timer ${timer.seq}`) ?? (activity && `activity ${activity.seq}`) ?? undefined;
  };
  const keys = commands.map(toKey);
  return commands.filter((_, at) => keys[at] === undefined || keys.indexOf(keys[at]) === keys.lastIndexOf(keys[at]));
}

function measureJob(job: Job): HistorySize {
  const { initializeWorkflow, signalWorkflow, resolveActivity, resolveChildWorkflowExecution } = job;
  if (initializeWorkflow) return event(250, measurePayloads(initializeWorkflow.arguments));
  if (signalWorkflow) return event(50, measurePayloads(signalWorkflow.input));
  // Only the last attempt is written, as two events: that it started, and how it ended.
  if (resolveActivity) return { events: 2, bytes: 215 + measureEnd(resolveActivity.result) };
  if (resolveChildWorkflowExecution) return event(160, measureEnd(resolveChildWorkflowExecution.result));
  if (job.fireTimer) return event(35);
  return job.doUpdate ? EMPTY : event(130);
}

interface End {
  completed?: { result?: Payload } | null;
  failed?: { failure?: FailureProto | null } | null;
}

/** The history has the failure itself; the SDK wraps it for the workflow. */
function measureEnd(end: End | null | undefined): number {
  return measurePayloads([end?.completed?.result]) + measureFailure(end?.failed?.failure?.cause);
}

function measureFailure(failure: FailureProto | null | undefined): number {
  if (!failure) return 0;
  const { message, stackTrace, applicationFailureInfo, cause } = failure;
  const textBytes = Buffer.byteLength(`${message ?? ''}${stackTrace ?? ''}${applicationFailureInfo?.type ?? ''}`);
  return 25 + textBytes + measurePayloads(applicationFailureInfo?.details?.payloads) + measureFailure(cause);
}

function event(ownBytes: number, payloadBytes = 0): HistorySize {
  return { events: 1, bytes: ownBytes + payloadBytes };
}

function sum(sizes: readonly HistorySize[]): HistorySize {
  return sizes.reduce((all, one) => ({ events: all.events + one.events, bytes: all.bytes + one.bytes }), EMPTY);
}
