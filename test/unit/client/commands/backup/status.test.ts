import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AuditEntry } from '../../../../../workflows/contract/backup/audit.ts';
import type { BackupSummary } from '../../../../../workflows/contract/backup/record.ts';
import { connectFake } from '../../fake-temporal.ts';
import { runCli } from '../../run-cli.ts';
import { EMPTY_CATALOGUE } from '../../catalogue-fixture.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'thb-status-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const BACKUP: BackupSummary = {
  id: '20261120T030000Z-a',
  set: 'nightly',
  cause: 'schedule',
  cluster: 'old',
  startedAt: '2026-11-20T03:00:00.000Z',
  finishedAt: '2026-11-20T03:05:00.000Z',
  startMs: 1,
  endMs: 2,
  tables: 1,
  failed: 0,
  bytes: 10,
  newBytes: 1,
  tags: {},
  damaged: 0,
};
const ENTRY: AuditEntry = {
  at: BACKUP.finishedAt,
  root: 'backups',
  backup: BACKUP.id,
  set: 'nightly',
  action: 'backup',
  by: 'ann',
  detail: '1 tables',
};
const POINT = { id: BACKUP.id, at: BACKUP.finishedAt };
const TABLE = { table: 'orders', backups: 1, oldest: POINT, newest: POINT };
const answers = {
  listBackups: {
    ...EMPTY_CATALOGUE,
    backups: [BACKUP],
    sets: [{ set: 'nightly', cluster: 'old', tables: [TABLE] }],
    archives: ['other'],
  },
  auditBackups: { entries: [ENTRY], unread: [] },
};
const STATUS = ['backup', 'status', '--cluster', 'old', '--root', 'backups'];

test('status --html: writes a page with the calendar, and still prints the status', async () => {
  const file = join(folder, 'backups.html');
  const fake = connectFake({ answers });
  const { stdout, stderr, exitCode } = await runCli([...STATUS, '--html', file], fake);
  const page = readFileSync(file, 'utf8');
  expect(page).toContain('title="2026-11-20, Friday: complete backup"');
  expect(page).toContain('nightly <small>▲ WARNING, old → backups</small>');
  expect(stdout).toContain('Set nightly of old: WARNING');
  expect(stderr).toContain(file);
  expect(exitCode).toBe(1);
  expect(fake.sent.map(({ name }) => name)).toEqual(['listBackups', 'auditBackups']);
});

test('status: asks for archived WALs only where there are any', async () => {
  const listInstants = { set: 'nightly', windowMs: 1, tables: [], spans: [], wals: 0, bytes: 0, damaged: [] };
  const archives = { ...answers, listBackups: { ...answers.listBackups, archives: ['nightly'] }, listInstants };
  const fake = connectFake({ answers: archives });
  const { document } = await runCli([...STATUS, '--rpo', '26h', '--json'], fake);
  expect(document()).toMatchObject([{ set: 'nightly', level: 'warn', archive: { gaps: 0 } }]);
  expect(fake.sent.map(({ name }) => name)).toEqual(['listBackups', 'listInstants']);
});

test('status: says since when no worker has polled the task queue, and how to start one', async () => {
  const at = '2026-11-20T03:00:00.000Z';
  const gone = await runCli(STATUS, connectFake({ answers, polledAt: { hbase: at } }));
  expect([gone.exitCode, gone.stderr]).toEqual([
    17,
    expect.stringContaining(`no worker has polled the task queue "hbase" since ${at}`),
  ]);

  const file = join(folder, 'backups.yaml');
  writeFileSync(
    file,
    `taskQueue: nights
sets:
  nightly: { cluster: old, tables: ['*'], root: backups, schedule: { cron: '0 3 * * *', timezone: UTC } }
`,
  );
  const { stdout, stderr } = await runCli(
    ['backup', 'status', file],
    connectFake({ answers, polledAt: { nights: at } }),
  );
  expect(stdout).toContain('Set nightly');
  expect(stderr).toContain(`no worker has polled the task queue "nights" since ${at}; its backups wait for one`);
  expect(stderr).toContain('temporal-hbase worker --clusters clusters.yaml --task-queue nights');
});

test('status --nagios: without a worker or a server the line says UNKNOWN, with exit 3', async () => {
  const args = [...STATUS, '--nagios'];
  const gone = await runCli(args, connectFake({ answers, polledAt: { hbase: '2026-11-20T03:00:00.000Z' } }));
  expect([gone.exitCode, gone.stdout]).toEqual([
    3,
    expect.stringMatching(/^BACKUP UNKNOWN - no worker .*"hbase".*\n$/),
  ]);
  const unreachable = await runCli(args);
  expect([unreachable.exitCode, unreachable.stdout]).toEqual([3, 'BACKUP UNKNOWN - no server in this test\n']);
});
