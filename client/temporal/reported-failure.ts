import {
  isGrpcServiceError,
  NamespaceNotFoundError,
  QueryNotRegisteredError,
  ServiceError,
  WorkflowFailedError,
  WorkflowNotFoundError,
  WorkflowUpdateFailedError,
  WorkflowUpdateRPCTimeoutOrCancelledError,
} from '@temporalio/client';
import {
  ActivityFailure,
  ApplicationFailure,
  CancelledFailure,
  ChildWorkflowFailure,
  TerminatedFailure,
  TimeoutFailure,
  ValueError,
} from '@temporalio/common';
import { Failure } from '../../workflows/contract/failure.ts';
import { DEADLINE_EXCEEDED, toStatus } from './grpc-status.ts';
import { NoWorkerFailure } from './no-worker-failure.ts';
import { isTooLarge } from './request-size.ts';
import { StuckFailure } from './stuck-failure.ts';
import {
  FAILURES,
  isFailureCode,
  toFinalHint,
  type FailureCode,
  type FailureDetails,
} from '../../workflows/contract/failures.ts';

/** The form in which the command line prints every error, whatever its origin. */
export interface ReportedFailure extends FailureDetails {
  message: string;
  hint: string;
  exitCode: number;
}

/** The hint for a timeout. It does not question the address, since the command has already connected. */
const SLOW_HINT = 'The worker or Temporal is slow, or the worker has just ended. Check that it runs, and try again.';

/** Unwraps Temporal's errors down to the original failure. */
export function toReportedFailure(error: unknown): ReportedFailure {
  if (error instanceof NoWorkerFailure || error instanceof StuckFailure)
    return { ...toReport(error), hint: error.hint };
  if (error instanceof Failure) return toReport(error);
  if (error instanceof WorkflowNotFoundError) {
    const { workflowId, message } = error;
    return report('workflow.not-found', `no running workflow with the id "${workflowId}": ${message}`);
  }
  if (error instanceof WorkflowUpdateRPCTimeoutOrCancelledError) {
    const message = 'the worker did not answer in time; it may still have received the message';
    return { ...report('temporal.unreachable', message), hint: SLOW_HINT };
  }
  if (error instanceof NamespaceNotFoundError) {
    return report('temporal.unreachable', `this Temporal server has no namespace "${error.namespace}"`);
  }
  if (error instanceof QueryNotRegisteredError) return fromFailedQuery(error);
  if (error instanceof ServiceError || isGrpcServiceError(error)) return fromServiceError(error);
  if (error instanceof ValueError && error.message.startsWith('Unknown encoding')) {
    return report(
      'temporal.codec',
      `the workers encode their data, and this command cannot read it (${error.message})`,
    );
  }
  if (isWrapper(error)) return toReportedFailure(error.cause ?? new Error(error.message));
  if (error instanceof CancelledFailure) return report('cancelled', error.message || 'cancelled');
  if (error instanceof TerminatedFailure) {
    return report(
      'run.leaks',
      'the workflow was terminated, so nothing was undone; `temporal-hbase leaks` lists what it left',
    );
  }
  if (error instanceof TimeoutFailure) return report('step.not-converged', `it did not end in time: ${error.message}`);
  if (error instanceof ApplicationFailure) return fromApplicationFailure(error);
  return report('internal', error instanceof Error ? (error.stack ?? error.message) : String(error));
}

/** The SDK throws this error for every query that fails in a worker, also when the worker cannot replay the run. */
function fromFailedQuery({ message }: QueryNotRegisteredError): ReportedFailure {
  if (message.includes('did not register a handler'))
    return report('workflow.not-found', `this workflow has no status to show: ${message}`);
  return report('workflow.stuck', `the worker cannot replay the history of this run: ${message}`);
}

/** The gRPC status says which part did not answer: the server, or no worker for a query. */
function fromServiceError(error: Error): ReportedFailure {
  const why = toStatus(error).message || error.message;
  if (isTooLarge(error)) return report('request.too-large', `Temporal refuses the request for its size: ${why}`);
  // The server refuses queries after a workflow task has failed several times.
  if (/Workflow Task in failed state/i.test(why))
    return report('workflow.stuck', `the workflow task of this run fails again and again: ${why}`);
  const failure = report('temporal.unreachable', `Temporal did not carry out the request: ${why}`);
  return toStatus(error).code === DEADLINE_EXCEEDED ? { ...failure, hint: SLOW_HINT } : failure;
}

function isWrapper(error: unknown): error is Error {
  return (
    error instanceof WorkflowFailedError ||
    error instanceof WorkflowUpdateFailedError ||
    error instanceof ActivityFailure ||
    error instanceof ChildWorkflowFailure
  );
}

function fromApplicationFailure(error: ApplicationFailure): ReportedFailure {
  const code: FailureCode = error.type != null && isFailureCode(error.type) ? error.type : 'internal';
  const details = error.details?.[0];
  return report(code, error.message, isDetails(details) ? details : { code });
}

function isDetails(value: unknown): value is FailureDetails {
  return typeof value === 'object' && value !== null && 'code' in value;
}

function toReport(failure: Failure): ReportedFailure {
  return report(failure.code, failure.message, failure.toDetails());
}

function report(code: FailureCode, message: string, details: Partial<FailureDetails> = {}): ReportedFailure {
  return { ...details, code, message, hint: toFinalHint(code), exitCode: FAILURES[code].exit };
}
