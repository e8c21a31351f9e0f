import { expect, test } from 'vitest';
import { formatOperation, formatOperationLine } from '../../../../client/render/operation-status.ts';
import type { OperationStatus, OperationTable } from '../../../../workflows/contract/operation-status.ts';
import { LiveOperation } from '../../../../workflows/flow/live-operation.ts';

const SINCE = '2026-11-20T10:00:00.000Z';

function toView(change: Partial<OperationStatus>, tables: Partial<OperationTable>[] = []) {
  const start = { operation: 'restore', workflowId: 'w', cluster: 'old', root: 'backups' } as const;
  const rows = tables.map((table, index) => ({
    table: `t${index}`,
    phase: 'done' as const,
    since: SINCE,
    sizeBytes: 2_048,
    copiedBytes: 0,
    ...table,
  }));
  const status = { ...new LiveOperation(start, () => undefined).status, since: SINCE, tables: rows, ...change };
  return { status, nowMs: Date.parse(SINCE) + 5_000, now: [] };
}

test.each<[string, Partial<OperationStatus>, Partial<OperationTable>[]]>([
  ['restore done; 1 table, 2.0 KiB', { phase: 'done' }, [{}]],
  [
    'backup done; 2 tables, 4.0 KiB; 1.0 KiB copied',
    { operation: 'backup', phase: 'done' },
    [{ copiedBytes: 1_024 }, {}],
  ],
  ['restore running; 1 of 2 tables done, 1 copying', { phase: 'working' }, [{}, { phase: 'copying' }]],
  ['restore failed; 0 of 2 tables done, 1 failed', { phase: 'failed' }, [{ phase: 'failed' }, { phase: 'waiting' }]],
  ['expiry waiting for the backup root', { operation: 'expiry', phase: 'waiting-for-root' }, []],
])('formatOperationLine prints "%s"', (line, change, tables) => {
  expect(formatOperationLine(toView(change, tables))).toBe(line);
});

test('formatOperation: says how long ago it ended, and claims no amount that was not copied', () => {
  const [headline, , row] = formatOperation(toView({ phase: 'done' }, [{}]));
  expect([headline, row]).toEqual(['w: done 5.0 s ago', '  t0  done  5.0 s  2.0 KiB']);
});

test('formatOperation: a restore over 80 tables fits one screen, and shows the table that has failed', () => {
  const tables = Array.from({ length: 80 }, (_, at) => ({ table: `shop:t${at}` }));
  const residues = tables.map(({ table }, at) => {
    const snapshot = `thb_1_failsafe_shop_t${at}_${(at * 2_654_435).toString(16)}`;
    const what = `restored-table ${table}: ${snapshot}: ${table} as it was before the restore`;
    return { cluster: 'old', what, command: `temporal-hbase clean 1 --kept old/snapshot/${snapshot}` };
  });
  const failed = { table: 'shop:last', phase: 'failed', failure: { code: 'job.failed', message: 'no space' } };
  expect(formatOperation(toView({ phase: 'failed', residues }, [...tables, failed])).slice(2)).toEqual([
    '  81 tables: 80 done, 1 failed (--json lists each)',
    '    shop:last  failed  5.0 s  2.0 KiB  job.failed: no space',
    expect.stringContaining('kept on old: restored-table shop:t0: '),
    expect.stringContaining('likewise for 79 more tables'),
  ]);
});

test.each<[string, Partial<OperationStatus>, boolean]>([
  ['is done', { phase: 'done' }, true],
  ['has failed after its tables were kept', { phase: 'failed', durationsMs: { completing: 1 } }, true],
  ['was undone', { phase: 'failed', durationsMs: { undoing: 1 } }, false],
  ['is still running', { phase: 'working' }, false],
])(
  "formatOperation of a run that %s: prints the commands for missing grants only if the run's tables exist",
  (_, change, hasLines) => {
    const commands = ["grant 'app', 'R', 't0'"];
    const findings = [{ code: 'restore.no-permissions', level: 'info' as const, message: 'No rights.', commands }];
    expect(formatOperation(toView({ ...change, findings })).includes(`      ${commands[0]}`)).toBe(hasLines);
  },
);
