import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatStatus } from '../../../../../client/render/migration/migration-status.ts';
import { toCurrentDetails } from '../../../../../workflows/flow/migration/status/current-details.ts';
import type { OperatorRequests } from '../../../../../workflows/flow/migration/requests/operator-requests.ts';
import { listAlarms } from '../../../../../workflows/flow/migration/monitor/alarms.ts';
import { MESSAGE_RULES } from '../../../../../workflows/flow/migration/requests/message-rules.ts';
import { toShownStatus } from '../../../../../workflows/flow/migration/status/shown-status.ts';
import { inboxAtGate, status, tableStatus } from '../status-fixture.ts';

function openGate(): OperatorRequests {
  const inbox = inboxAtGate();
  inbox.tracker.block({ code: 'approval', message: 'proven', fix: 'send approveCutover with the evidence digest' });
  return inbox;
}

function send(inbox: OperatorRequests, name: keyof typeof MESSAGE_RULES, body: object): void {
  const verdict = MESSAGE_RULES[name].judge(inbox, { by: 'ann', ...body });
  if ('accept' in verdict) verdict.accept();
}

const EVENTS = {
  reject: (inbox: OperatorRequests) => send(inbox, 'rejectCutover', {}),
  pause: (inbox: OperatorRequests) => send(inbox, 'pause', {}),
  approve: (inbox: OperatorRequests) => send(inbox, 'approveCutover', { digest: 'e1' }),
  cancel: (inbox: OperatorRequests) => send(inbox, 'cancelMigration', {}),
  resume: (inbox: OperatorRequests) => send(inbox, 'resume', {}),
  askAgain: (inbox: OperatorRequests) => send(inbox, 'resume', { code: 'rejected' }),
  quietHoursBegin: ({ tracker }: OperatorRequests) => tracker.block({ code: 'quiet-hours', message: 'quiet' }),
  quietHoursEnd: ({ tracker }: OperatorRequests) => tracker.unblock('quiet-hours'),
};

function show({ tracker, approval }: OperatorRequests) {
  const shown = toShownStatus(tracker.status, approval);
  const terminal = formatStatus({ status: shown, progress: [], pending: [], nowMs: Date.now() }).join('\n');
  return { shown, terminal, details: toCurrentDetails(shown) };
}

test('at the gate: an approval is offered exactly when it would be accepted, whatever happened before', async () => {
  const names = Object.keys(EVENTS) as (keyof typeof EVENTS)[];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...names), { maxLength: 6 }), (events) => {
      const inbox = openGate();
      for (const event of events) EVENTS[event](inbox);
      const isAccepted = 'accept' in MESSAGE_RULES.approveCutover.judge(inbox, { by: 'bob', digest: 'e1' });
      const { shown, terminal, details } = show(inbox);
      expect(shown.canCutOver).toBe(isAccepted);
      expect(terminal.includes('temporal-hbase approve')).toBe(isAccepted);
      expect(details.includes('approveCutover')).toBe(isAccepted);
    }),
    { examples: names.map((name) => [[name]]) },
  );
});

test('after a rejection, the status says how to allow approvals again, and no alert offers to approve', () => {
  const inbox = openGate();
  EVENTS.reject(inbox);
  const { terminal, details } = show(inbox);
  expect(terminal).toContain('temporal-hbase resume w --what rejected to allow approvals again');
  expect(details).toContain('send resume with `{"code": "rejected"}`');
  const alarms = listAlarms(inbox.tracker.status, { blockerAfterMs: 0, nowMs: Date.now() });
  expect(alarms.map(({ message }) => message)).toEqual(['proven', expect.stringContaining('to allow approvals again')]);
});

test('after an approval during a compare, the status says who approved', () => {
  const inbox = openGate();
  EVENTS.approve(inbox);
  expect(show(inbox).terminal).toContain('approved by ann already');
});

test('while the run is being cancelled, the status offers no command, since each would be refused', () => {
  const inbox = openGate();
  EVENTS.reject(inbox);
  EVENTS.cancel(inbox);
  expect(show(inbox).terminal).not.toContain('temporal-hbase');
});

test.each([
  ['retryTable, or cutOverWithout, or cancelMigration', 'retryTable, or cancelMigration'],
  ['cutOverWithout, or cancelMigration', 'cancelMigration'],
  ['retryTable copies it again, or cutOverWithout', 'retryTable copies it again'],
])('the advice "%s" does not offer to leave out the last table of a wave', (fix, shownFix) => {
  const blockers = [{ code: 'bulk-load', table: 'a', message: 'loaded', since: '', fix }];
  const toFix = (leftOutBy?: string) =>
    toShownStatus(status({ blockers, tables: [tableStatus('a'), tableStatus('b', { leftOutBy })] })).blockers[0]?.fix;
  expect([toFix(), toFix('ann')]).toEqual([fix, shownFix]);
});
