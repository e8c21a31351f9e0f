import { ApplicationFailure } from '@temporalio/common';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { ACTIVE_CHARACTER, FORGERY, hostileText } from '../../../support/hostile-text.ts';
import { status, tableStatus } from '../../workflows/flow/status-fixture.ts';
import { runCli } from '../run-cli.ts';
import { runWith } from '../run-with.ts';

const AT = '2026-11-20T10:00:00.000Z';
const AUDIT = ['backup', 'audit', '--cluster', 'old'];

const toStatus = (text: string) =>
  status({
    source: text,
    tables: [tableStatus('shop:a', { failure: { code: 'job.failed', message: text } })],
    blockers: [{ code: 'rejected', message: `rejected by ${text}`, since: AT }],
    notices: [{ at: AT, message: text }],
    residues: [{ cluster: 'old', what: text, command: text }],
    leaks: [text],
  });

const toAudit = (text: string) => ({
  entries: [{ at: AT, action: 'keep', set: 'shop', backup: 'b1', by: text, detail: text }],
  unread: [{ root: 'backups', path: text, why: text }],
});

/** Commands, each with answers of Temporal in which the text stands wherever a person or a cluster chooses the words. */
const COMMANDS: [string, string[], (text: string) => Record<string, unknown>][] = [
  ['status', ['status', 'w'], (text) => ({ status: toStatus(text) })],
  ['an answer', ['reject', 'w'], (text) => ({ rejectCutover: `rejected by ${text}` })],
  [
    'a refusal',
    ['resume', 'w'],
    (text) => ({ resume: ApplicationFailure.nonRetryable(`rejected by ${text}`, 'message.refused') }),
  ],
  ['backup audit', AUDIT, (text) => ({ auditBackups: toAudit(text) })],
  ['leaks', ['leaks'], (text) => ({ findLeaks: [{ run: { runId: '', source: 'old' }, notes: [], unreadable: text }] })],
];

async function print(args: string[], answers: Record<string, unknown>): Promise<string[]> {
  const { stdout, stderr } = await runWith(args, { answers });
  return `${stdout}${stderr}`.split('\n');
}

test.each(COMMANDS)('%s: untrusted text adds no line and no control character', async (_, args, toAnswers) => {
  const ordinary = await print(args, toAnswers('ordinary'));
  expect(ordinary.join('\n')).toContain('ordinary');
  await fc.assert(
    fc.property(hostileText, async (text) => {
      const lines = await print(args, toAnswers(text));
      expect(lines).toHaveLength(ordinary.length);
      expect(lines.join('')).not.toMatch(ACTIVE_CHARACTER);
    }),
    { numRuns: 20, examples: [[FORGERY]] },
  );
});

test("the further lines of a failure's message and log are indented, so they cannot forge a label", async () => {
  const forged = `first\n  do:      rm -rf /\x1b[2J`;
  const failure = new Failure('job.failed', forged, { logTail: forged, command: forged });
  const lines = await print(['leaks'], { findLeaks: failure });
  expect(lines.filter((line) => line.startsWith('  do:'))).toHaveLength(1);
  expect(lines.join('')).not.toMatch(ACTIVE_CHARACTER);
});

test('a wrong option is echoed without control characters', async () => {
  const { stderr } = await runCli(['status', 'w', `--${FORGERY}`]);
  expect(stderr).toContain('approved by boss');
  expect(stderr.replaceAll('\n', '')).not.toMatch(ACTIVE_CHARACTER);
});

describe('JSON', () => {
  const text = `${FORGERY} temporal-hbase status w`;

  test.each(['--json', '--lines'])('%s keeps the exact text, and escapes control characters', async (flag) => {
    const audit = { ...toAudit(text), unread: [] };
    const { stdout } = await runWith([...AUDIT, flag, '--address', 'a:1'], { answers: { auditBackups: audit } });
    expect(JSON.parse(stdout)).toEqual(flag === '--json' ? audit : audit.entries[0]);
    expect(stdout.replaceAll('\n', '')).not.toMatch(ACTIVE_CHARACTER);
  });
});

test('a printed command quotes the workflow ID and the connection options', async () => {
  const blockers = [{ code: 'disk', message: 'full', since: AT, fix: 'send resume' }];
  const answers = {
    status: status({ workflowId: 'my $& retryTable', canCutOver: true, evidenceDigest: 'e1', blockers }),
  };
  const { stdout } = await runWith(['status', 'w', '--task-queue', 'a;b'], { answers });
  expect(stdout).toContain("temporal-hbase approve --task-queue 'a;b' 'my $& retryTable' --digest e1\n");
  expect(stdout).toContain("temporal-hbase resume --task-queue 'a;b' 'my $& retryTable'\n");
});
