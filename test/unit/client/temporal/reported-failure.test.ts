import {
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
} from '@temporalio/common';
import { describe, expect, test } from 'vitest';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { toReportedFailure } from '../../../../client/temporal/reported-failure.ts';
import { FAILURES, type FailureCode } from '../../../../workflows/contract/failures.ts';

const details = { code: 'job.failed', cluster: 'old', host: 'gw1' };
const inner = ApplicationFailure.create({ type: 'job.failed', message: 'it ended with 1', details: [details] });
const inActivity = new ActivityFailure(
  'activity failed',
  'hbase.exportSnapshot',
  '1',
  'MAXIMUM_ATTEMPTS_REACHED',
  'w',
  inner,
);
const inChild = new ChildWorkflowFailure(
  'default',
  { workflowId: 'c', runId: 'r' },
  'bootstrapTable',
  'TIMEOUT',
  inActivity,
);
const ended = (cause: Error): Error => new WorkflowFailedError('workflow failed', cause, 'TIMEOUT');

describe('toReportedFailure', () => {
  test.each([
    ['of a workflow', ended(inner)],
    ['of an activity', ended(inActivity)],
    ['of a child', ended(inChild)],
    ['of an update', new WorkflowUpdateFailedError('update failed', inner)],
  ])('a failure %s is reported as its original cause, with its location', (_what, error) => {
    const { hint, exit } = FAILURES['job.failed'];
    expect(toReportedFailure(error)).toEqual({ ...details, message: 'it ended with 1', hint, exitCode: exit });
  });

  test.each([
    ['one of our own failures', new Failure('run.claimed', 'held'), 'run.claimed', 'held'],
    [
      'no such workflow',
      new WorkflowNotFoundError('not found', 'w9', undefined),
      'workflow.not-found',
      '"w9": not found',
    ],
    ['no server', new ServiceError('x', { cause: new Error('14 UNAVAILABLE') }), 'temporal.unreachable', 'UNAVAILABLE'],
    [
      'no answer to an update',
      new WorkflowUpdateRPCTimeoutOrCancelledError('late'),
      'temporal.unreachable',
      'may still have received the message',
    ],
    [
      'a cancelled workflow',
      ended(new CancelledFailure('everything was undone')),
      'cancelled',
      'everything was undone',
    ],
    [
      'a query of a run that the worker cannot replay',
      new QueryNotRegisteredError('[TMPRL1100] Nondeterminism error', 3),
      'workflow.stuck',
      'TMPRL1100',
    ],
    [
      'a query of a workflow that has no status',
      new QueryNotRegisteredError('Workflow did not register a handler for status.', 3),
      'workflow.not-found',
      'has no status',
    ],
    ['a terminated workflow', ended(new TerminatedFailure('stop')), 'run.leaks', 'terminated'],
    [
      'a timed-out workflow',
      ended(new TimeoutFailure('too long', undefined, 'START_TO_CLOSE')),
      'step.not-converged',
      'too long',
    ],
    [
      'a failure without a code of ours',
      ended(ApplicationFailure.create({ type: 'Other', message: 'm' })),
      'internal',
      'm',
    ],
    ['a wrapper without a cause', new WorkflowFailedError('why?', undefined, 'TIMEOUT'), 'internal', 'why?'],
    ['a bug', new TypeError('x is not a function'), 'internal', 'reported-failure.test.ts'],
    ['a thrown value that is not an Error', 'text', 'internal', 'text'],
  ])('%s gets its failure code and its exit code', (_what, error, code, words) => {
    const reported = toReportedFailure(error);
    expect(reported.code).toBe(code);
    expect(reported.message).toContain(words);
    expect(reported.exitCode).toBe(FAILURES[reported.code].exit);
  });

  test('no hint says that a step will be retried, since the command has ended', () => {
    const { hint } = toReportedFailure(new Failure('ssh.unreachable', 'no gateway answers'));
    expect(hint).toBe('Check host, port and network. Then run the command again.');
    for (const code of Object.keys(FAILURES) as FailureCode[])
      expect(toReportedFailure(new Failure(code, 'm')).hint).not.toMatch(/\bthe step\b.*\b(again|continues|waits)\b/i);
  });
});

test.each([
  [4, 'is slow'],
  [14, 'Check the address'],
])('the gRPC status %i gets the advice "%s"', (code, advice) => {
  const error = new ServiceError('Failed to query Workflow', { cause: Object.assign(new Error('late'), { code }) });
  expect(toReportedFailure(error)).toMatchObject({ exitCode: 13, hint: expect.stringContaining(advice) });
});
