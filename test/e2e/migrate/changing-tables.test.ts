import { afterAll, beforeAll, expect, test } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, type Bench, openSharedBench, sharedSandbox, waitForStatus } from '../support.ts';

const stack = new AsyncDisposableStack();
let bench: Bench;
let source: PlainClient;
let target: PlainClient;

beforeAll(async () => {
  source = stack.use(openPlainClient(sharedSandbox().clusters.old));
  target = stack.use(openPlainClient(sharedSandbox().clusters.new));
  bench = stack.use(await openSharedBench());
});

afterAll(() => stack.disposeAsync());

const waitFor = (workflowId: string, what: string, is: (status: MigrationStatus) => boolean) =>
  waitForStatus(bench, workflowId, { what, is });
const hasCarried = ({ notices, blockers }: MigrationStatus): boolean => {
  expect(blockers.filter(({ message }) => message.includes('could not be loaded'))).toEqual([]);
  return notices.some(({ message }) => message.includes(' loaded on new too'));
};
const isInStep = (attempts: number[]) => (status: MigrationStatus) => {
  expect(status.tables.filter(({ phase }) => phase === 'quarantined' || phase === 'mismatch')).toEqual([]);
  const isCalm = status.phase === 'replicating' && status.blockers.length === 0;
  return isCalm && status.tables.map((row) => row.attempts).join() === attempts.join();
};

test('a migration carries a bulk load without a new copy, and gives its table another name in another namespace', async () => {
  const [namespace, other] = [newNamespace(), newNamespace()];
  const [table, as] = [`${namespace}:orders`, `${other}:sales`];
  await source.run(
    `create_namespace '${namespace}'; create '${table}', 'd', { SPLITS => ['r010'] }; fill '${table}', 'd', 1..20`,
  );
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [{ table, as }],
    acceptWarnings: ACCEPTED,
    cutover: { switchClients: 'switch-writers' },
    verify: { fullInsideFenceCells: 0 },
  });
  await waitFor(workflowId, 'the gate', ({ canCutOver }) => canCutOver);
  await source.run(
    `load_rows '${table}', 5..30, 'first'; load_rows '${table}', 8..12, 'second'; deleteall '${table}', 'r006'`,
  );
  await waitFor(workflowId, 'the carried files', hasCarried);
  await expect
    .poll(() => target.readCells(table), { timeout: 90_000, interval: 1_000 })
    .toEqual(await source.readCells(table));
  await source.run(`fill '${table}', 'd', 15..40, 'late'`);
  await approveWhenReady(bench, workflowId);
  const report = await bench.hbase.waitForMigration(workflowId);
  expect(report).toMatchObject({ phase: 'done', leaks: [], tables: [{ attempts: 1 }] });

  await target.run(`catalogjanitor_run; cleaner_chore_run; reopen_regions '${as}'`);
  expect(await target.readCells(as)).toEqual(await source.readMovedCells(table));
  expect(await target.run(`plain_admin.listNamespaces.include?('${namespace}')`)).toBe('false');
  expect(await target.run(`setting '${as}', 'hbase.hstore.time.to.purge.deletes'`)).toBe('');
  await target.run(`fill '${as}', 'd', 41..41`);
  expect(await bench.findNewLeaks()).toEqual([]);
});

test('a standing replication takes a new family, table and bulk load, and can restart over its copies', async () => {
  const namespace = newNamespace();
  const [first, later] = [`${namespace}:first`, `${namespace}:later`];
  const start = async (more: object): Promise<string> => {
    const request = { source: 'old', target: 'new', tables: [`${namespace}:*`], acceptWarnings: ACCEPTED, ...more };
    const workflowId = `replicate-${newNamespace()}`;
    await bench.temporal.workflow.start('replicateTables', { taskQueue: bench.taskQueue, workflowId, args: [request] });
    return workflowId;
  };
  const cancel = async (workflowId: string): Promise<void> => {
    await bench.temporal.workflow.getHandle(workflowId).executeUpdate('cancelMigration', { args: [{}] });
    await waitFor(workflowId, 'the end', ({ phase }) => phase === 'cancelled');
  };
  const expectEqual = async (): Promise<void> => {
    for (const table of [first, later])
      await expect
        .poll(() => target.readCells(table), { timeout: 60_000, interval: 500 })
        .toEqual(await source.readCells(table));
  };
  await source.run(`create_namespace '${namespace}'; create '${first}', 'd'; fill '${first}', 'd', 1..20`);
  const one = await start({ copy: { via: 'staging' } });
  await waitFor(one, 'the target in step', isInStep([1]));
  const readRegions = () => target.run(`regions('${first}').map(&:getEncodedName).join`);
  const regions = await readRegions();

  await target.run(`alter '${first}', 'x'`);
  await source.run(
    `alter '${first}', 'x'; fill '${first}', 'x', 1..5; load_rows '${first}', 3..8, 'loaded'`,
    `create '${later}', 'd'; fill '${later}', 'd', 1..20`,
  );
  await waitFor(one, 'the carried files', hasCarried);
  const codes = ['schema-changed', 'not-replicated'];
  await waitFor(one, 'both changes', ({ blockers }) =>
    codes.every((code) => blockers.some((blocker) => blocker.code === code)),
  );
  await expect.poll(async () => (await bench.hbase.readStatus(one)).phase, { timeout: 60_000 }).toBe('replicating');
  for (const table of [first, later]) await bench.hbase.retryTable(one, table);
  const { tables } = await waitFor(one, 'both tables in step', isInStep([2, 1]));
  expect(tables.map(({ verification }) => verification?.repairedRows)).toEqual([5, undefined]);
  await source.run(`fill '${first}', 'x', 4..9, 'w'; fill '${later}', 'd', 15..25, 'w'`);
  await expectEqual();
  await cancel(one);
  expect(
    await source.run(`plain_admin.getDescriptor(table_name('${first}')).getColumnFamilies.map(&:getScope).join`),
  ).toBe('00');

  await source.run(`fill '${first}', 'd', 18..22, 'gap'; deleteall '${later}', 'r002'`);
  const again = await start({ acceptWarnings: [...ACCEPTED, 'target.earlier-copy'] });
  // The run asks before it deletes r002 if a compaction has removed the delete marker by then.
  const compared = await waitFor(again, 'the compare', ({ phase }) => phase === 'replicating');
  if (compared.tables[1]?.phase === 'mismatch') await bench.hbase.retryTable(again, later, { repair: true });
  await waitFor(again, 'the repair', (status) => status.tables.every(({ phase }) => phase === 'verified'));
  const restarted = await waitFor(again, 'the target in step again', isInStep([1, 1]));
  expect(restarted.tables.map(({ copiedBytes, verification }) => [copiedBytes, verification?.repairedRows])).toEqual([
    [0, 5],
    [0, 1],
  ]);
  await source.run(`fill '${later}', 'd', 30..31`);
  await expectEqual();
  expect(await readRegions()).toBe(regions);
  await cancel(again);
  expect(await bench.findNewLeaks()).toEqual([]);
});
