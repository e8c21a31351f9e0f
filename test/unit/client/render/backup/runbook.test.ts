import { expect, test } from 'vitest';
import { formatRunbook, type RunbookSet } from '../../../../../client/render/backup/runbook.ts';
import { judgeSet } from '../../../../../workflows/contract/backup/judge-set.ts';
import { readMarkdown } from '../../../../support/read-markdown.ts';
import { EMPTY_CATALOGUE } from '../../catalogue-fixture.ts';

const NOW = Date.parse('2026-11-21T12:00:00Z');
const status = judgeSet({
  set: 'nightly',
  cluster: 'old',
  catalogue: EMPTY_CATALOGUE,
  objective: {},
  nowMs: NOW,
});
const place = { cluster: 'old', root: 'backups' };
const tables = [
  { table: 'shop:orders', snapshot: 'thb_1', families: [] },
  { table: 'users', snapshot: 'thb_2', families: [{ attributes: { IS_MOB: 'true' } }] },
];
const backup = {
  record: { id: 'b1', tables, bytes: 1 },
  rootUri: "hdfs://nn/o'k",
} as unknown as RunbookSet['backup'] & {};

test('the runbook of a set without a backup says so, and has no commands', () => {
  const text = formatRunbook({ sets: [{ status, place }], generatedAt: 'now' }).join('\n');
  expect(text).toContain('There is no complete backup');
  expect(text).not.toContain('```');
});

test('the runbook of a set with a backup copies each snapshot from the root, and clones it to its table', () => {
  const text = formatRunbook({ sets: [{ status, place, backup }], generatedAt: 'now' }).join('\n');
  expect(text).toContain('for snapshot in thb_1 thb_2; do');
  expect(text).toContain('-Dsnapshot.export.skip.tmp=true');
  expect(text).toContain("\nroot='hdfs://nn/o'\\''k'\n");
  expect(text).toContain("clone_snapshot 'thb_1', 'shop:orders'\nclone_snapshot 'thb_2', 'users'\n");
  expect(text.match(/create_namespace/g)).toHaveLength(1);
  expect(text).toContain('backup restore --cluster old --root backups --set nightly --into-namespace restored --wait');
});

test('the script deletes no snapshot, since a clone may read its files', () => {
  const record = { ...backup.record, tables: [{ table: 'users', snapshot: 'thb_k3_users', families: [] }] };
  const sets = [{ status, place, backup: { ...backup, record } as typeof backup }];
  const text = formatRunbook({ sets, generatedAt: 'now' }).join('\n');
  expect(text).not.toContain('delete_snapshot');
  expect(text).toMatch(/Do not delete these snapshots by hand.*`temporal-hbase clean k3 --kept all`/s);
});

test('untrusted text in a backup record adds no markup, no line and no command to the runbook', async () => {
  const write = (name: string) => {
    const record = { id: name, tables: [{ table: name, snapshot: name, families: [] }], bytes: 1 };
    const sets = [{ status: { ...status, set: name }, place, backup: { record, rootUri: name } as typeof backup }];
    return formatRunbook({ sets, generatedAt: 'now' }).join('\n');
  };
  const readStructure = async (text: string) =>
    (await readMarkdown(text)).kinds.filter((kind) => kind !== 'text' && kind !== 'inlineCode');
  const text = write("x'\nEND\n```\n# [a](b) $(echo)");
  expect(await readStructure(text)).toEqual(await readStructure(write('x')));
  expect(text.split('\n')).toHaveLength(write('x').split('\n').length);
  expect(text).toContain("clone_snapshot 'x\\' END ``` # [a](b) $(echo)', ");
  expect(text).toContain(String.raw`for snapshot in $'x\x27\x0AEND`);
});

test('the runbook has commands for a point in time only if the archive continues the backup of every table', () => {
  const record = { id: 'b1', tables, bytes: 1, startMs: 1_000, endMs: 2_000, skewMs: 100 };
  const write = (fromMs: number): string => {
    const intervals = [{ fromMs, toMs: 9_000, endsBy: '' }];
    const reached = [
      { table: 'shop:orders', intervals: [{ fromMs: 0, toMs: 8_000, endsBy: '' }] },
      { table: 'users', intervals },
    ];
    const archive = { windowMs: 1, gaps: 0, wals: 1, bytes: 1, walsUri: 'hdfs://nn/w als', tables: reached };
    const sets = [
      {
        status: { ...status, archive },
        place,
        backup: { record, rootUri: 'hdfs://nn/backups' } as unknown as typeof backup,
      },
    ];
    return formatRunbook({ sets, generatedAt: 'now' }).join('\n');
  };
  expect(write(2_100)).toMatch(
    /INSTANT:-1970-01-01T00:00:08.*from=900 .*'hdfs:\/\/nn\/w als'.*shop:orders,default:users/s,
  );
  expect(write(5_000)).toContain('No archived WALs continue this backup yet');
  expect(write(5_000)).not.toContain('WALPlayer');
});
