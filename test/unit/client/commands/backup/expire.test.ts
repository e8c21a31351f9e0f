import { userInfo } from 'node:os';
import { expect, test } from 'vitest';
import type { ExpiryReport } from '../../../../../workflows/contract/backup/expiry.ts';
import { connectFake } from '../../fake-temporal.ts';
import { runCli } from '../../run-cli.ts';

const REPORT: ExpiryReport = {
  root: 'backups',
  dryRun: true,
  decisions: [
    { id: '20261101T000000Z-b', cluster: 'old', set: 'shop', action: 'expire', reason: 'no rule keeps it' },
    { id: '20261120T000000Z-c', cluster: 'old', set: 'shop', action: 'keep', reason: 'last 7, last complete' },
  ],
  expired: ['20261001T000000Z-a', '20261101T000000Z-b'],
  freed: { manifests: 2, files: 5, bytes: 3 * 2 ** 30 },
  putBack: 0,
  stops: [],
  durationMs: 5,
};

const EXPIRE = ['backup', 'expire', '--cluster', 'old', '--root', 'backups'];

test('expire --dry-run: shows each decision with its reason and what would be freed, and exits 0', async () => {
  const fake = connectFake({ answers: { expireBackups: REPORT } });
  const { stdout, exitCode } = await runCli([...EXPIRE, '--keep-last', '7', '--dry-run'], fake);
  expect(stdout.split('\n')).toEqual([
    'expire  20261101T000000Z-b  old  shop  no rule keeps it',
    'keep    20261120T000000Z-c  old  shop  last 7, last complete',
    'expire  20261001T000000Z-a  its expiry had already begun',
    'would free 2 backups, 5 files, 3.0 GiB; nothing was changed',
    '',
  ]);
  expect(exitCode).toBe(0);
  expect(fake.sent).toEqual([
    expect.objectContaining({
      what: 'start',
      name: 'expireBackups',
      body: { cluster: 'old', root: 'backups', keep: { last: 7 }, dryRun: true },
    }),
  ]);
});

test('expire --dry-run: names what stops an expiry, and exits 16', async () => {
  const stops = ['manifest theirs belongs to no backup'];
  const fake = connectFake({ answers: { expireBackups: { ...REPORT, stops } } });
  const { stdout, exitCode } = await runCli([...EXPIRE, '--keep-last', '7', '--dry-run', '--json'], fake);
  expect(JSON.parse(stdout)).toMatchObject({ stops });
  expect(exitCode).toBe(16);
});

test('expire: starts an expiry with every rule that is given, and returns at once', async () => {
  const fake = connectFake();
  const rules = ['--keep-daily', '14', '--keep-weekly', '8', '--keep-monthly', '12', '--keep-yearly', '3'];
  const more = ['--keep-within', '30d', '--timezone', 'Europe/Berlin', '--set', 'nightly'];
  const { stdout, exitCode } = await runCli([...EXPIRE, ...rules, ...more], fake);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^expiry-/);
  const keep = { daily: 14, weekly: 8, monthly: 12, yearly: 3, within: '30d', timezone: 'Europe/Berlin' };
  expect(fake.sent).toEqual([
    expect.objectContaining({
      what: 'start',
      body: { by: userInfo().username, cluster: 'old', root: 'backups', set: 'nightly', keep },
    }),
  ]);
});

test('expire: refuses a count that is not a number before anything is sent', async () => {
  const fake = connectFake();
  const { stderr, exitCode } = await runCli([...EXPIRE, '--keep-last', 'all'], fake);
  expect(stderr).toContain('--keep-last "all" must be a whole number');
  expect(exitCode).not.toBe(0);
  expect(fake.sent).toEqual([]);
});

test.each([
  ['y', 0, [true, undefined]],
  ['n', 1, [true]],
])('expire at a terminal: shows what would be deleted and asks first (answer %s)', async (answer, code, dryRuns) => {
  const { connected, sent } = connectFake({ answers: { expireBackups: REPORT } });
  const { stderr, exitCode } = await runCli([...EXPIRE, '--keep-last', '7'], { connected, answer });
  expect(stderr).toMatch(/expire {2}20261101T000000Z-b[^]*Delete 2 backups of backups\? \[y\/N\]/);
  expect(exitCode).toBe(code);
  expect(sent.map(({ body }) => (body as { dryRun?: boolean }).dryRun)).toEqual(dryRuns);
});
