import { expect, test } from 'vitest';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { CUTOVER_REFUSED } from '../../../../workflows/contract/migration/moves.ts';
import { Interruption } from '../../../../client/terminal/context.ts';
import { status } from '../../workflows/flow/status-fixture.ts';
import { connectFake, inTurn, toServiceError } from '../fake-temporal.ts';
import { runCli } from '../run-cli.ts';
import { runWith } from '../run-with.ts';

const REQUEST = ['--source', 'old', '--target', 'new', '--tables', 'orders'];
const failure = { code: 'verify.mismatch', message: 'rows differ' } as const;
const migration = { answers: { status: { ...status({ phase: 'failed' }), failure } } };
const operation = { operation: 'backup', phase: 'failed', cluster: 'old', root: 'r', durationsMs: {} };
const types = { backup: 'backUpTables', restore: 'restoreTables', compare: 'compareTables' };
const backup = {
  types,
  answers: { status: { ...operation, tables: [], notices: [], residues: [], failure } },
  results: { backup: new Failure(failure.code, failure.message) },
};

test.each([
  [['migrate', ...REQUEST, '--wait'], migration],
  [['status', 'w', '--watch'], migration],
  [['status', 'backup', '--watch'], backup],
])('%j at a terminal prints a failure only once', async (args, fake) => {
  const { connected } = connectFake(fake);
  const { stdout, stderr, exitCode } = await runCli(args, { connected, answer: 'y' });
  expect(exitCode).toBe(10);
  expect(`${stdout}${stderr}`.match(/rows differ/g)).toHaveLength(1);
});

const late = { kind: 'bulk-load', cluster: 'old', table: 'orders', what: '1 file came', command: 'load it' } as const;
const lateWrites = [{ ...late, runOn: 'new', foundAt: '2026-11-20T10:01:00.000Z' }];

test.each([
  [['status', 'w', '--watch'], status({ phase: 'done', lateWrites })],
  [['migrate', ...REQUEST, '--wait'], status({ phase: 'done', lateWrites })],
  [['migrate', ...REQUEST, '--wait'], status({ phase: 'way-back', source: 'new', target: 'old', lateWrites })],
])('%j exits with 18 after late writes, and says where the clients stay', async (args, answer) => {
  const { stderr, exitCode } = await runCli(args, {
    connected: connectFake({ answers: { status: answer } }).connected,
  });
  expect(exitCode).toBe(18);
  expect(stderr).toContain('The clients stay on new');
  expect(stderr).toContain('orders on old: 1 file came → on a gateway of new: load it');
});

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)("%s while watching leaves the run running, and exits with the signal's code", async (signal, expected) => {
  const interrupted = AbortSignal.abort(new Interruption(signal));
  for (const args of [
    ['status', 'compare', '--watch'],
    ['migrate', ...REQUEST, '--wait'],
    ['status', 'w', '--watch'],
    ['status', 'backup', '--watch'],
  ]) {
    const { exitCode, stderr, document } = await runCli([...args, '--json'], {
      connected: connectFake({ types }).connected,
      interrupted,
    });
    expect(exitCode).toBe(expected);
    expect(stderr).toContain('running; come back with: temporal-hbase');
    expect(document()).toMatchObject({ left: 'running' });
  }
});

const NO_ANSWER = toServiceError(4, 'context deadline exceeded');
const notes = ['one', 'two', 'three', 'four', 'five'].map((word) => ({
  at: '2026-11-20T10:01:00.000Z',
  message: `remark ${word}`,
}));
const restore = { ...operation, operation: 'restore', workflowId: 'w', since: notes[0]!.at, tables: [], residues: [] };

test.concurrent.each([
  [['status', 'restore', '--watch'], restore, '  restore of old, root r'],
  [['status', 'w', '--watch'], status(), '  old → new'],
  [['status', 'w', '--watch', '--json'], status(), '  old → new'],
])('%j into a pipe prints each notice once, and the final status in full', async (args, first, secondLine) => {
  const looks = inTurn(
    { ...first, phase: 'planning', notices: notes.slice(0, 1) },
    { ...first, phase: 'done', notices: notes },
  );
  const { stdout, stderr } = await runWith(args, { types, answers: { status: looks } });
  const log = args.includes('--json') ? stderr : stdout;
  expect(log.match(/remark \w+/g)).toEqual(notes.map(({ message }) => message));
  expect(log.split('\n').slice(-3)).toEqual([expect.stringMatching(/^w: done .* ago$/), secondLine, '']);
});

test.concurrent.each([[[]], [['--wait']]])('cutover %j: reports that no worker answers', async (flags) => {
  const looks = inTurn<unknown>(status({ phase: 'replicating' }), NO_ANSWER, status({ phase: 'awaiting-approval' }));
  const answers = { status: looks, startCutover: 'asked' };
  const { stdout, stderr, exitCode } = await runWith(['cutover', 'w', ...flags], { answers });
  expect(exitCode).toBe(0);
  expect(flags.length === 0 ? stderr : stdout).toContain('no worker answers');
});

const refusal = (at: string) => ({ at, message: `${CUTOVER_REFUSED}: in other words`, failure });

test('cutover: a refusal ends the command with its failure, whatever its words are', async () => {
  const before = status({ phase: 'replicating' });
  const looks = inTurn(before, { ...before, notices: [refusal('2026-11-20T10:05:01.000Z')] });
  const { stderr } = await runWith(['cutover', 'w'], { answers: { status: looks, startCutover: 'asked' } });
  expect(stderr).toContain('error verify.mismatch: rows differ');
});

test('cutover: does not mistake an old refusal for the answer if its first poll found no worker', async () => {
  const later = status({ phase: 'verifying', notices: [refusal('2026-11-19T10:00:00.000Z')] });
  const answers = { status: inTurn<unknown>(NO_ANSWER, later), startCutover: 'asked' };
  expect((await runWith(['cutover', 'w'], { answers })).exitCode).toBe(0);
});

test('status --watch keeps its connection open while it follows a compare', async () => {
  const wasClosed: boolean[] = [];
  const ask = () => {
    wasClosed.push(fake.isClosed());
    const phase = wasClosed.length === 1 ? 'comparing' : 'done';
    return { phase, since: restore.since, tables: [], unread: [], blockers: [] };
  };
  const results = { w: { result: 'equal', tables: [], unread: [] } };
  const fake = connectFake({ answers: { status: ask }, results, types: { w: 'compareTables' } });
  const { exitCode } = await runCli(['status', 'w', '--watch'], fake);
  expect([exitCode, [...wasClosed, fake.isClosed()]]).toEqual([0, [false, false, true]]);
});
