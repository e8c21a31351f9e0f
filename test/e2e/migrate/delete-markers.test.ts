import { expect, test } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, type Bench, openSharedBench, waitForStatus } from '../support.ts';

const TEN_MINUTES_MS = 600_000;

async function openScene() {
  const stack = new AsyncDisposableStack();
  const bench = stack.use(await openSharedBench());
  const source = stack.use(openPlainClient(bench.sandbox.clusters.old));
  const target = stack.use(openPlainClient(bench.sandbox.clusters.new));
  const name = newNamespace();
  const table = `${name}:t`;
  await source.run(`create_namespace '${name}'; create '${table}', 'd'; fill '${table}', 'd', 1..5`);
  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED };
  return { bench, source, target, table, request, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** Deletes rows, compacts, and writes the rows again with their own timestamps. Returns how many of them a reader sees. */
async function repeatBackfill(shell: PlainClient, table: string): Promise<number> {
  const writtenMs = Date.now() - TEN_MINUTES_MS;
  const backfill = `fill '${table}', 'd', 101..150, 'backfill', ${writtenMs}`;
  await shell.run(
    backfill,
    `delete_rows '${table}', 101..150, ${writtenMs + 1}`,
    `compact_wholly '${table}'`,
    backfill,
  );
  return (await shell.readCells(table)).filter((cell) => cell.includes('backfill')).length;
}

async function countWholeCompares({ temporal }: Bench, workflowId: string): Promise<number> {
  const { events } = await temporal.workflow.getHandle(workflowId).fetchHistory();
  const steps = (events ?? []).map((event) => event.activityTaskScheduledEventAttributes?.activityType?.name);
  return steps.filter((name) => name === 'hbase.compareTable').length;
}

const waitsForClients = ({ blockers }: MigrationStatus): boolean => blockers.some(({ code }) => code === 'clients');

test('the target keeps every delete marker during a migration, and drops them like a plain table afterwards', async () => {
  await using scene = await openScene();
  const { bench, source, target, table, request } = scene;
  // The cutover is not what is tested, and must not be refused on a slow machine.
  const { workflowId } = await bench.hbase.startMigration({ ...request, cutover: { maxWritePause: '2m' } });
  await waitForStatus(bench, workflowId, { what: 'the gate', is: ({ canCutOver }) => canCutOver, pollMs: 500 });

  // The target compacts between a delete from 1970 and an older put. A later row shows that a write has arrived.
  const ship = async (command: string, row: number): Promise<void> => {
    await source.run(command, `fill '${table}', 'd', ${row}..${row}, 'after'`);
    await expect.poll(async () => (await target.readCells(table)).join(), { timeout: 60_000 }).toContain(`after${row}`);
  };
  await ship(`delete_rows '${table}', 7..7, 2000`, 8);
  await target.run(`compact_wholly '${table}'`);
  await ship(`fill '${table}', 'd', 7..7, 'deleted', 1000`, 9);
  expect(await target.readCells(table)).toEqual(await source.readCells(table));

  await approveWhenReady(bench, workflowId, { pollMs: 500 });
  await waitForStatus(bench, workflowId, { what: 'the switch', is: waitsForClients, pollMs: 500 });
  const opened = await target.run(`open_numbers '${table}'`);
  await bench.hbase.clientsSwitched(workflowId, 'test');
  const { cutovers, residues } = await bench.hbase.waitForMigration(workflowId);
  expect(await repeatBackfill(target, table)).toBe(50);
  expect(await target.run(`open_numbers '${table}'`), 'no region has reopened under the clients').toBe(opened);
  expect([cutovers.length, await countWholeCompares(bench, workflowId)]).toEqual([1, 1]);
  expect(residues.filter(({ cluster }) => cluster === 'new')).toEqual([]);
});

test('after a failover, the standby drops delete markers like a plain table', async () => {
  await using scene = await openScene();
  const { bench, target, table, request } = scene;
  const { workflowId } = await bench.hbase.startReplication(request);
  const until = (what: string, is: (status: MigrationStatus) => boolean) =>
    waitForStatus(bench, workflowId, { what, is, pollMs: 500 });
  await until('the standby', ({ phase }) => phase === 'replicating');
  await bench.hbase.failOver(workflowId, { by: 'test' });
  const { failover } = await until('the question', (status) => status.failover?.digest !== undefined);
  await bench.hbase.failOver(workflowId, { by: 'test', digest: failover?.digest ?? '' });
  await until('the switch', waitsForClients);
  const opened = await target.run(`open_numbers '${table}'`);
  await bench.hbase.clientsSwitched(workflowId, 'test');
  await until('the clean-up', ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined);
  await bench.hbase.completeMigration(workflowId, 'test');
  await bench.hbase.waitForMigration(workflowId);
  expect(await repeatBackfill(target, table)).toBe(50);
  expect(await target.run(`open_numbers '${table}'`), 'no region has reopened under the clients').toBe(opened);
});
