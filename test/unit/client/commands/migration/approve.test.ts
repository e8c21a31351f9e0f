import { expect, test } from 'vitest';
import { describeOpenTarget } from '../../../../../workflows/contract/migration/describe-switch.ts';
import { status } from '../../../workflows/flow/status-fixture.ts';
import { inTurn } from '../../fake-temporal.ts';
import { runWith } from '../../run-with.ts';

const PAUSED_AT = '2026-11-20T10:00:00.000Z';
const APPROVE = ['approve', 'w', '--digest', 'e1', '--by', 'ann'];

const BEGINS = 'approved by ann: the cutover begins';
const ANSWER = `${BEGINS}; do not switch yet: wait until the status says "switch now"`;
const atGate = status({
  workflowId: 'w',
  phase: 'awaiting-approval',
  canCutOver: true,
  evidenceDigest: 'e1',
  switchClients: null,
});
const attempt = { epoch: 1, approvedBy: 'ann', steps: [], pausedAt: PAUSED_AT };
const fenced = status({ workflowId: 'w', phase: 'cutting-over', approvedBy: 'ann', cutovers: [attempt] });
const open = {
  ...fenced,
  cutovers: [{ ...attempt, outcome: 'cut-over', steps: [{ name: 'switch', startedAt: PAUSED_AT }] }],
  blockers: [{ code: 'clients', since: PAUSED_AT, message: describeOpenTarget(fenced, { command: undefined }) }],
};

const approveAndWait = (...statuses) =>
  runWith([...APPROVE, '--wait'], { answers: { approveCutover: ANSWER, status: inTurn(atGate, ...statuses) } });

test('approve: prints the advice to wait on a line of its own', async () => {
  const { stdout } = await runWith(APPROVE, { answers: { approveCutover: ANSWER } });
  expect(stdout.trimEnd().split('\n')).toEqual([BEGINS, expect.stringMatching(/^do not switch yet: /)]);
});

test('approve --wait: ends with "switch now" and the command that follows, and names the outage', async () => {
  const { stdout, exitCode } = await approveAndWait(fenced, open);
  expect(exitCode).toBe(0);
  expect(stdout).toContain(`old refuses writes since ${PAUSED_AT}`);
  expect(stdout.trimEnd().split('\n').at(-1)).toBe(
    'switch now: move the clients to new, then temporal-hbase switched w',
  );
});

test('approve --wait --json: prints one document', async () => {
  const answers = { approveCutover: ANSWER, status: inTurn(atGate, open) };
  const { stdout } = await runWith([...APPROVE, '--wait', '--json'], { answers });
  expect(JSON.parse(stdout)).toEqual({ workflowId: 'w', answer: expect.stringMatching(/^switch now/) });
});

const failure = { code: 'cutover.too-slow', message: '40 s are predicted.' };
const lapse = { at: PAUSED_AT, message: 'the approval by ann is no longer valid: quiet hours have begun' };

test.each([
  [
    'a failed attempt',
    { ...atGate, cutovers: [{ ...attempt, outcome: 'unfenced', failure }] },
    12,
    '40 s are predicted',
  ],
  ['a lapsed approval', { ...atGate, canCutOver: false, notices: [lapse] }, 12, 'quiet hours have begun'],
  ['a cancelled run', status({ workflowId: 'w', phase: 'cancelled' }), 15, 'w was cancelled'],
])('approve --wait: exits with an error after %s', async (_what, last, code, cause) => {
  const { stdout, stderr, exitCode } = await approveAndWait(last);
  expect([exitCode, stderr]).toEqual([code, expect.stringContaining(cause)]);
  expect(stdout).not.toMatch(/^switch now/m);
});

test('status at the gate warns of an outage if the run has no switch command', async () => {
  const { stdout } = await runWith(['status', 'w'], { answers: { status: atGate } });
  expect(stdout).toContain('warning: there is no switch command, so writes will fail until a person');
});
