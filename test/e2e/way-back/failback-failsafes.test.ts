import { test } from 'vitest';
import type { createOperator } from './operator.ts';
import { ACCEPTED_BESIDE_OTHERS, hasBlocker, readFailsafes, useScenes } from './scene.ts';

const openScene = useScenes();
const FAILBACK = [
  '--switch-clients=switch-writers',
  '--max-write-pause=3m',
  `--accept-warnings=${ACCEPTED_BESIDE_OTHERS.join()}`,
  '--give-up-unshipped',
];
const isSecured = ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined;

const failOver = (operator: ReturnType<typeof createOperator>) =>
  operator.run('failover', '--yes', '--switch-clients', 'switch-writers');

test.concurrent(
  'a failback keeps what was never shipped, brings the updates, and leaves a standby',
  async ({ expect }) => {
    const { bench, onOld, onNew, tables, replicate } = await openScene('t');
    const [table] = tables as [string];
    const operator = await replicate({ verify: { level: 'rows' } });
    await onOld.run(
      `alter '${table}', { NAME => 'd', REPLICATION_SCOPE => 0 }`,
      `put '${table}', 'unshipped', 'd:q', 'v', 1000`,
    );
    await failOver(operator);
    const { failover } = await operator.until('the export', isSecured);
    expect(failover!.unshipped!.tables).toMatchObject([{ table, rows: 1 }]);

    await onNew.run(`fill '${table}', 'd', 1..3, 'later'`, `deleteall '${table}', 'r020'`);
    expect(await operator.run('failback', ...FAILBACK)).toContain('need new timestamps');
    // The run asks before it deletes r020 if a compaction has removed the delete marker by then.
    const compared = await operator.until('the compare', ({ phase }) => phase === 'awaiting-approval');
    if (compared.tables[0]!.phase === 'mismatch') await operator.run('retry', table, '--repair');
    await operator.approve();
    const report = await bench.hbase.waitForMigration(operator.workflowId);
    expect(report).toMatchObject({ phase: 'done', leaks: [] });
    expect(await onOld.readCells(table)).toEqual(await onNew.readMovedCells(table));
    expect(await onOld.readCells(table)).toContainEqual(expect.stringMatching(/^r001.*=later1$/));
    expect(await readFailsafes(onOld, report)).toContain('unshipped/d:q/1000=v');

    await onOld.run(`fill '${table}', 'd', 30..31`);
    const again = await replicate({ acceptWarnings: [...ACCEPTED_BESIDE_OTHERS, 'target.earlier-copy'] });
    const standing = await again.until('the standby', (status) => status.tables[0]!.phase === 'verified');
    expect(standing.tables[0]!.copiedBytes).toBe(0);
    expect(await onNew.readCells(table)).toEqual(await onOld.readCells(table));
    await again.run('cancel');
    await again.until('the end', ({ phase }) => phase === 'cancelled');
  },
);

test.concurrent(
  'a failback from an emptied copy waits for a person, and keeps a snapshot even then',
  async ({ expect }) => {
    const { bench, onOld, onNew, tables, replicate } = await openScene('t');
    const [table] = tables as [string];
    const cells = await onOld.readCells(table);
    const operator = await replicate();
    await onNew.run(`truncate_preserve '${table}'`);
    await operator.until('the truncate', hasBlocker('table-dropped', table));
    expect(await failOver(operator)).toContain('NOT PROVEN');
    await operator.until('the export', isSecured);

    await operator.run('failback', ...FAILBACK);
    const asking = await operator.until(
      'the question',
      (status) => status.phase === 'awaiting-approval' && hasBlocker('verification', table)(status),
    );
    expect(asking.blockers.map(({ message }) => message).join()).toMatch(/would delete 20 rows that only old has/);
    expect(await onOld.readCells(table)).toEqual(cells);

    await operator.run('retry', table, '--repair');
    await operator.approve();
    const report = await bench.hbase.waitForMigration(operator.workflowId);
    expect([await onOld.readCells(table), await readFailsafes(onOld, report)]).toEqual([[], cells]);
  },
);

test.concurrent('a failover names a truncate and a new table, and fences a disabled one', async ({ expect }) => {
  const { bench, name, onOld, tables, replicate } = await openScene('truncated', 'disabled');
  const [truncated, disabled] = tables as [string, string];
  const operator = await replicate();
  await onOld.run(`truncate_preserve '${truncated}'`);
  const truncatedMs = Date.now();
  await onOld.run(`fill '${truncated}', 'd', 1..5`, `create '${name}:later', 'd'`);
  await operator.until('the truncate', hasBlocker('table-dropped', truncated));
  await operator.until('the new table', hasBlocker('not-replicated', `${name}:later`));
  await onOld.run(`fill '${disabled}', 'd', 21..22`, `disable '${disabled}'`);

  await failOver(operator);
  const { failover, blockers } = await operator.until('the held export', hasBlocker('held'));
  const named = new Map(failover!.tables.map((one) => [one.table, one]));
  expect(Date.parse(named.get(truncated)!.provenUntil!)).toBeLessThan(truncatedMs);
  expect(named.get(`${name}:later`)).toMatchObject({ isMissing: true });
  expect(blockers.map(({ message }) => message).join()).toContain(`enable '${disabled}'`);

  await onOld.run(`enable '${disabled}'`);
  await expect(onOld.run(`put '${disabled}', 'both', 'd:q', 'v'`)).rejects.toThrow('read only');
  await operator.run('resume');
  const secured = await operator.until('the export', isSecured);
  expect(secured.failover!.unshipped!.gaps).toContainEqual(expect.stringContaining(truncated));
  await operator.run('complete');
  expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
});
