import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatAudit } from '../../../client/commands/backup/audit.ts';
import { formatCatalogue } from '../../../client/render/backup/catalogue.ts';
import type { BackupSummary } from '../../../workflows/contract/backup/record.ts';
import { parseInstant } from '../../../workflows/contract/parse-time.ts';
import { toQuotedKey } from '../../../workflows/contract/printed-key.ts';
import { parseRowKey } from '../../../workflows/contract/requests/row-key.ts';
import { connectFake } from './fake-temporal.ts';
import { runCli } from './run-cli.ts';

const AT = '2026-11-21T07:15:00.250Z';

test('a key is printed as by the HBase shell', () => {
  expect(toQuotedKey(Buffer.from('user 42|a\x00\\', 'latin1').toString('hex'))).toBe(String.raw`'user 42|a\x00\x5C'`);
});

test('any printed key is the same key after a shell has read it', async () => {
  const samples = await fc.sample(fc.uint8Array({ minLength: 1 }), { numRuns: 500 });
  const keys = samples.map((bytes) => Buffer.from(bytes).toString('hex'));
  const script = `printf '%s\\n' ${keys.map(toQuotedKey).join(' ')}`;
  const words = execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\n').slice(0, -1);
  expect(words.map(parseRowKey)).toEqual(keys);
});

test('a row key that compare prints can be passed to restore, even if it looks like an option', async () => {
  const row = Buffer.from("--json\\'\xff", 'latin1').toString('hex');
  const differences = { onlyOnSource: 1, onlyOnTarget: 0, otherCells: 0 };
  const table = {
    table: 't',
    targetTable: 't',
    result: 'different',
    differences,
    exampleRows: [{ row, kind: 'onlyOnSource' }],
  };
  const status = { phase: 'done', since: AT, tables: [], unread: [], blockers: [], notices: [] };
  const results = { w: { result: 'different', tables: [table], unread: [] } };
  const { stdout } = await runCli(
    ['status', 'w', '--watch'],
    connectFake({ answers: { status }, results, types: { w: 'compareTables' } }),
  );
  const [, key = ''] = /row '(.+)' of t/.exec(stdout) ?? [];
  const { connected, sent } = connectFake();
  const place = ['--cluster', 'old', '--root', 'r', '--set', 's', '--tables', 't'];
  await runCli(['backup', 'restore', ...place, '--row-prefix', key], { connected });
  expect(parseRowKey((sent[0]!.body as { rowPrefix: string }).rowPrefix)).toBe(row);
});

test('the times that the backup list and the audit print are accepted as input', () => {
  const backup = { id: 'b1', set: 's', cluster: 'old', finishedAt: AT, tables: 1, bytes: 1, newBytes: 1 };
  const entry = { at: AT, root: 'r', action: 'keep', backup: 'b1', by: 'ann', detail: '' } as const;
  const lines = [
    formatCatalogue({ backups: [backup as BackupSummary], damaged: [] })[1],
    formatAudit({ entries: [entry], unread: [] })[1],
  ];
  const times = lines.map((line) => parseInstant(/2026-\S+/.exec(line ?? '')?.[0]));
  expect(times).toEqual([{ ms: Date.parse(AT) }, { ms: Date.parse(AT) }]);
});
