import { test } from 'vitest';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { runCli } from '../cli/run-cli.ts';
import { ACCEPTED_BESIDE_OTHERS, useScenes } from './scene.ts';

const openScene = useScenes();
const SWITCH = ['--switch-clients', 'switch-writers'];

test.concurrent('compare, failover and failback of a one-family standby cover only that family', async ({ expect }) => {
  const { bench, onOld, onNew, tables, replicate } = await openScene('t');
  const [table] = tables as [string];
  await onOld.run(`alter '${table}', 'p'`, `fill '${table}', 'p', 1..25`);
  const acceptWarnings = [...ACCEPTED_BESIDE_OTHERS, 'family.left-out'];
  const operator = await replicate({ tables: [{ table, families: ['d'] }], acceptWarnings });
  const compared = await runCli(bench, ['compare', '--source', 'old', '--target', 'new', '--tables', table]);
  expect(compared.stdout).toContain(`without family p: ${table} on new lacks it`);
  expect(compared.exitCode).toBe(0);

  await onOld.run(
    `fill '${table}', 'p', 1..30, 'later'`,
    `alter '${table}', { NAME => 'd', REPLICATION_SCOPE => 0 }`,
    `put '${table}', 'r001', 'd:unshipped', 'v'`,
  );
  const stayed = (await onOld.readCells(table)).filter((cell) => cell.includes('/p:'));
  expect(await operator.run('failover', '--yes', ...SWITCH)).toContain(`${table}: every write to d before`);
  const { failover } = await operator.until('the export', ({ phase, leaks }) => phase === 'failed-over' && !!leaks);
  expect(failover!.unshipped!.tables).toEqual([{ table, rows: 1 }]);

  await onNew.run(`fill '${table}', 'd', 2..3, 'later'`);
  const accepted = `--accept-warnings=${acceptWarnings.join()}`;
  // The other runs on the pair slow the fence down.
  await operator.run('failback', ...SWITCH, accepted, '--give-up-unshipped', '--max-write-pause=3m');
  await operator.approve();
  expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  const expected = [...(await onNew.readMovedCells(table)), ...stayed];
  expect((await onOld.readCells(table)).toSorted()).toEqual(expected.toSorted());

  // No run says any more that the family is left out on purpose.
  const after = await runCli(bench, ['compare', '--source', 'old', '--target', 'new', '--tables', table, '--json']);
  expect((JSON.parse(after.stdout) as CompareReport).tables).toMatchObject([
    { result: 'different', differentRows: 0, skippedFamilies: [{ family: 'p', onlyOn: 'source', hasCells: true }] },
  ]);
});

test.concurrent(
  'a compare beside a writer on one side finishes, is listed, and prints row keys that `copy` accepts',
  async ({ expect }) => {
    const { bench, onOld, name, tables } = await openScene('a', 'b');
    const [table, other] = tables as [string, string];
    await onOld.run(String.raw`put '${table}', "-\x5C\x00 '\xFF".b, 'd:q', 'v'`);
    const state = { isComparing: true };
    const writing = (async () => {
      for (let round = 0; state.isComparing; round += 1) await onOld.run(`fill '${other}', 'd', 1..20, 'v${round}'`);
    })();
    const pair = ['--source', 'old', '--target', 'old', '--tables', table, '--target-table', `${name}:c`];
    const request = { source: 'old', target: 'old', tables: [table], targetTable: other, showKeys: true };
    const workflowId = await bench.hbase.startCompare(request);
    try {
      await expect.poll(async () => (await runCli(bench, ['list'])).stdout, { timeout: 60_000 }).toContain(workflowId);
      const watched = await runCli(bench, ['status', workflowId, '--watch']);
      expect([watched.exitCode, watched.stdout]).toEqual([16, expect.stringContaining('21 rows differ')]);
      const [, key = ''] = /row '(.+)' of \S+: only on the source/.exec(watched.stdout) ?? [];
      const range = ['--start-row', key, '--stop-row', `${key}\\x00`];
      const copied = await runCli(bench, ['copy', ...pair, ...range, '--wait']);
      expect(copied.exitCode, copied.stderr).toBe(0);
      expect(await onOld.run(`cells('${name}:c').b.scan('/d:q/'.b).size`)).toBe('1');
    } finally {
      state.isComparing = false;
      await writing;
    }
  },
);
