import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { MessageName } from '../../../../../workflows/contract/migration/messages.ts';
import { RESUMABLE, OperatorRequests } from '../../../../../workflows/flow/migration/requests/operator-requests.ts';
import { MESSAGE_RULES } from '../../../../../workflows/flow/migration/requests/message-rules.ts';
import { inboxAtGate, tableStatus, verdict } from '../status-fixture.ts';

/** Sends as the handlers do: refused with the reason, or accepted. */
function send(inbox: OperatorRequests, name: MessageName, body?: unknown): string | undefined {
  const judged = MESSAGE_RULES[name].judge(inbox, body);
  if ('refused' in judged) return judged.refused;
  judged.accept();
  return undefined;
}

/** What the sender of an update is told. */
function ask(inbox: OperatorRequests, name: MessageName, body: unknown): string {
  const judged = MESSAGE_RULES[name].judge(inbox, body);
  return 'accept' in judged ? judged.accept() : judged.refused;
}

const approval = { by: 'ann', digest: 'e1' };

test.each(Object.entries(MESSAGE_RULES))(
  '%s: the first line of its description is a summary, then JSON to paste',
  (_, rule) => {
    const [summary, json = ''] = rule.description.split('\n');
    expect(summary).toMatch(/^[A-Z].*\.$/);
    expect(typeof JSON.parse(json.replace('JSON: ', ''))).toBe('object');
  },
);

test('approveCutover: needs the digest that status shows', () => {
  const inbox = inboxAtGate();
  expect(send(inbox, 'approveCutover', { by: 'ann', digest: 'e0' })).toContain('is out of date; status shows e1');
  expect(send(inbox, 'approveCutover', approval)).toBeUndefined();
  expect(inbox.approval).toEqual(approval);
});

test('approveCutover: a second approver is refused, with the name of the first', () => {
  const inbox = inboxAtGate();
  send(inbox, 'approveCutover', approval);
  expect(send(inbox, 'approveCutover', { by: 'bob', digest: 'e1' })).toBe('approved already, by ann');
});

test('approveCutover: repeating the same approval is accepted, even in a later phase', () => {
  const inbox = inboxAtGate();
  send(inbox, 'approveCutover', approval);
  inbox.tracker.update({ phase: 'cutting-over', canCutOver: false });
  expect(ask(inbox, 'approveCutover', approval)).toMatch(
    /^approved by ann already: the cutover continues; do not switch yet: /,
  );
  expect(send(inbox, 'approveCutover', { by: 'ann', digest: 'e0' })).toBe('approved already, by ann');
});

test('approveCutover: is refused while status shows no digest', () => {
  const inbox = inboxAtGate();
  inbox.tracker.update({ evidenceDigest: undefined });
  expect(send(inbox, 'approveCutover', approval)).toContain('status shows none yet');
});

test('approveCutover: is refused if its notAfter has passed or is invalid', () => {
  const inbox = inboxAtGate();
  expect(send(inbox, 'approveCutover', { ...approval, notAfter: '2020-01-01T00:00:00Z' })).toContain('is in the past');
  expect(send(inbox, 'approveCutover', { ...approval, notAfter: 'noon' })).toContain('the body must be');
  expect(send(inbox, 'approveCutover', { ...approval, notAfter: '2999-01-01T00:00:00Z' })).toBeUndefined();
});

test('rejectCutover: takes an approval back until the fence, and is too late from then on', () => {
  const inbox = inboxAtGate();
  send(inbox, 'approveCutover', approval);
  inbox.tracker.update({ phase: 'cutting-over' });
  inbox.tracker.setCutover(1, { steps: [{ name: 'guard', startedAt: '2026-11-20T10:00:00Z' }] });
  expect(send(inbox, 'rejectCutover', { by: 'bob' })).toContain('too late: approved by ann');
  inbox.tracker.setCutover(1, { steps: [{ name: 'predict', startedAt: '2026-11-20T10:00:00Z' }] });
  expect(send(inbox, 'rejectCutover', { by: 'bob' })).toBeUndefined();
  expect(inbox.approval).toBeUndefined();
});

test('approveCutover: is refused as too early while tables are copied', () => {
  expect(send(inboxAtGate({ phase: 'copying', canCutOver: false }), 'approveCutover', approval)).toBe(
    'too early: the phase is copying',
  );
});

test('approveCutover: after a rejection only resume allows it again', () => {
  const inbox = inboxAtGate();
  expect(send(inbox, 'rejectCutover', { by: 'bob', reason: 'freeze' })).toBeUndefined();
  expect(send(inbox, 'approveCutover', approval)).toContain('rejected by bob: freeze');
  expect(send(inbox, 'resume')).toContain('only resume with {"code": "rejected"} takes that back');
  expect(send(inbox, 'resume', { by: 'bob', code: 'rejected' })).toBeUndefined();
  expect(send(inbox, 'approveCutover', approval)).toBeUndefined();
});

test('approveCutover: refused while paused', () => {
  const inbox = inboxAtGate();
  send(inbox, 'pause', { by: 'ann' });
  expect(send(inbox, 'approveCutover', approval)).toContain('paused');
});

test('approveCutover: refused while the watch has seen a bulk load', () => {
  const inbox = inboxAtGate();
  inbox.tracker.block({ code: 'bulk-load', table: 'shop:a', message: '3 files were bulk loaded' });
  expect(send(inbox, 'approveCutover', approval)).toContain('3 files were bulk loaded');
});

test.each([undefined, null, 'yes', [], {}, { by: 'ann' }, { by: '', digest: 'e1' }, { by: 1, digest: 'e1' }])(
  'approveCutover: %j is refused with the shape it needs',
  (body) => {
    expect(send(inboxAtGate(), 'approveCutover', body)).toContain('the body must be {"by"');
  },
);

test('retryTable: is accepted only for a table that cannot continue by itself', () => {
  const inbox = inboxAtGate();
  expect(send(inbox, 'retryTable', { table: 'shop:a' })).toContain('nothing to try again');
  expect(send(inbox, 'retryTable', { table: 'shop:x' })).toContain('not in this migration');
  inbox.tracker.setTable('shop:a', { phase: 'mismatch' });
  expect(send(inbox, 'retryTable', { table: 'shop:a' })).toBeUndefined();
  expect(send(inbox, 'retryTable', { table: 'shop:a' })).toContain('already');
});

test('retryTable with repair: only rows are repaired, whatever else is wrong needs a new copy', () => {
  const inbox = inboxAtGate();
  const repair = { table: 'shop:a', repair: true };
  inbox.tracker.setTable('shop:a', { phase: 'quarantined' });
  expect(send(inbox, 'retryTable', repair)).toContain('only a table whose rows differ');
  inbox.tracker.setTable('shop:a', { phase: 'mismatch' });
  inbox.tracker.block({ code: 'bulk-load', table: 'shop:a', message: '2 files were loaded' });
  expect(send(inbox, 'retryTable', repair)).toContain('only copied again: 2 files were loaded');
  inbox.tracker.unblock('bulk-load', 'shop:a');
  expect(send(inbox, 'retryTable', repair)).toBeUndefined();
  expect([...inbox.repairs]).toEqual(['shop:a']);
});

test('retryTable: is refused for a copied table until the others are copied, or its peer would be lost', () => {
  const inbox = inboxAtGate({
    phase: 'copying',
    tables: [tableStatus('shop:a', { phase: 'restored' }), tableStatus('shop:b')],
  });
  inbox.tracker.block({ code: 'bulk-load', table: 'shop:a', message: 'x' });
  expect(send(inbox, 'retryTable', { table: 'shop:a' })).toContain('once the other tables are copied');
});

test('cutOverWithout: leaves out a table that differs, but never the last table', () => {
  const inbox = inboxAtGate();
  inbox.tracker.setTable('shop:a', { phase: 'mismatch', verification: verdict('shop:a', { result: 'different' }) });
  inbox.tracker.block({ code: 'verification', table: 'shop:a', message: '2 rows differ' });
  expect(send(inbox, 'cutOverWithout', { by: 'ann', tables: ['shop:a'] })).toBeUndefined();
  expect(inbox.tracker.status.blockers).toEqual([]);
  inbox.tracker.setTable('shop:b', { phase: 'mismatch' });
  expect(send(inbox, 'cutOverWithout', { by: 'ann', tables: ['shop:b'] })).toContain('no table would be left');
});

test('cutOverWithout: leaves out a healthy table once, and names every table that it cannot leave out', () => {
  const inbox = inboxAtGate();
  send(inbox, 'approveCutover', approval);
  expect(send(inbox, 'cutOverWithout', { by: 'bob', tables: ['shop:a'] })).toBeUndefined();
  expect([inbox.approval, inbox.isEvidenceOutdated]).toEqual([undefined, true]);
  expect(send(inbox, 'cutOverWithout', { by: 'ann', tables: ['shop:a', 'shop:z'] })).toBe(
    'shop:a was left out by bob; shop:z is not in this migration',
  );
});

test("cutOverWithout: refuses to leave out a healthy table if the wave has Phoenix's catalogue", () => {
  const inbox = inboxAtGate();
  inbox.tracker.update({ tables: [...inbox.tracker.status.tables, tableStatus('SYSTEM.CATALOG')] });
  expect(send(inbox, 'cutOverWithout', { by: 'ann', tables: ['shop:a'] })).toContain("Phoenix's catalogue");
});

test('cancelMigration: stops the work once, and is refused past the mark', () => {
  const inbox = inboxAtGate();
  let stops = 0;
  inbox.stopWork = () => (stops += 1);
  expect(send(inbox, 'cancelMigration', { dropTargetTables: true })).toBeUndefined();
  expect(send(inbox, 'cancelMigration')).toContain('already');
  expect(stops).toBe(1);
  const past = inboxAtGate();
  past.tracker.setCutover(1, { outcome: 'cut-over' });
  expect(send(past, 'cancelMigration')).toContain('only goes forward');
});

test('cancelMigration: promises an undo, and warns during a cutover that the mark may be set first', () => {
  const answer = (inbox: OperatorRequests) => {
    const verdict = MESSAGE_RULES.cancelMigration.judge(inbox, {});
    return 'accept' in verdict ? verdict.accept() : verdict.refused;
  };
  expect(answer(inboxAtGate())).toBe('cancelling: everything is undone');
  const inside = answer(inboxAtGate({ phase: 'cutting-over' }));
  expect(inside).toBe('cancelling: everything is undone, unless the mark is set first');
  const reset = new OperatorRequests(inboxAtGate().tracker, { mayHaveMark: true });
  expect(answer(reset)).toBe(inside);
});

test('clientsSwitched: is accepted only while the run waits for the clients', () => {
  const inbox = inboxAtGate();
  expect(send(inbox, 'clientsSwitched')).toContain('does not wait for the clients');
  inbox.tracker.block({ code: 'clients', message: 'x' });
  expect(send(inbox, 'clientsSwitched', { by: 'ann' })).toBeUndefined();
  expect(inbox.clientsSwitchedBy).toBe('ann');
});

test('resume: names what it lifts and what still waits, and lifts one by its code', () => {
  const inbox = inboxAtGate();
  send(inbox, 'pause', { by: 'ann' });
  inbox.tracker.block({ code: 'disk', message: '91 % full' });
  inbox.tracker.block({ code: 'watch', message: 'no right to look' });
  expect(ask(inbox, 'resume', { code: 'held' })).toBe('there is no blocker with the code held');
  expect(ask(inbox, 'resume', { code: 'lag' })).toContain('cannot lift lag');
  expect(ask(inbox, 'resume', { code: 'disk' })).toBe(
    'lifted disk (91 % full); still waiting: paused (paused by ann), watch (no right to look)',
  );
  expect(ask(inbox, 'resume', {})).toBe('lifted paused (paused by ann), watch (no right to look)');
  expect(inbox.tracker.status).toMatchObject({ paused: false, blockers: [] });
});

test('resume: never lifts a rejection without its code, whatever the other blockers are', async () => {
  const codes = fc.subarray([...RESUMABLE, 'lag', 'approval', 'bulk-load']);
  await fc.assert(
    fc.property(codes, fc.option(fc.constantFrom(...RESUMABLE, 'lag'), { nil: undefined }), (standing, code) => {
      const inbox = inboxAtGate();
      for (const each of standing) inbox.tracker.block({ code: each, message: each });
      const reason = send(inbox, 'resume', code === undefined ? {} : { code });
      const left = inbox.tracker.status.blockers.map((blocker) => blocker.code);
      const lifted = standing.filter((each) => !left.includes(each));
      expect(lifted.every((each) => RESUMABLE.includes(each) && (code === undefined || code === each))).toBe(true);
      expect(lifted.includes('rejected')).toBe(code === 'rejected' && standing.includes('rejected'));
      expect(reason === undefined).toBe(lifted.length > 0);
    }),
  );
});

test('resume: refused when nothing waits for it', () => {
  expect(send(inboxAtGate(), 'resume')).toBe('nothing waits for resume');
});

test('cutOverWithout: for a table that is still being copied, says how to cancel that copy', () => {
  const inbox = inboxAtGate();
  const [table = ''] = inbox.tracker.status.tables.map((row) => row.table);
  inbox.tracker.setTable(table, { phase: 'copying' });
  const refused = send(inbox, 'cutOverWithout', { by: 'ann', tables: [table] });
  expect(refused).toContain(`cancel the workflow ${inbox.tracker.status.workflowId}/${table}`);
});
