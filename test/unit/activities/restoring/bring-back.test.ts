import { expect, test } from 'vitest';
import type { PlannedTable } from '../../../../workflows/contract/migration/plan.ts';
import { put } from '../../../model/model-fixture.ts';
import { copy, createBench, fillSource, plan, prepare, restore, TABLE, toRun } from '../../../support/recipe-bench.ts';

test.each([
  ['a table like ours by someone else is refused', 'refused'],
  ['our own table is adopted', 'lost-answer'],
] as const)('after a broken call of cloneSnapshot, %s', async (_title, kind) => {
  const bench = createBench();
  await fillSource(bench);
  const planned = await plan(bench);
  await prepare(bench, planned);
  await copy(bench, planned);
  const { cluster } = bench.new;
  const [table] = planned.tables as [PlannedTable];
  const input = { run: toRun(planned), table, snapshot: table.snapshot, again: false };
  bench.decide = ({ verb }) => ({ kind: verb === 'cloneSnapshot' ? kind : 'none' });
  await expect(bench.settle(bench.steps.restoreTable(input))).rejects.toMatchObject({ code: 'ssh.failed' });
  bench.decide = () => ({ kind: 'none' });
  await bench.clock.runFor(10_000);
  if (kind === 'lost-answer') return expect(await restore(bench, planned)).toEqual({ changed: true });
  // As `describe` shows it on the source, the scope of the run included.
  const families = [{ name: 'd', maxVersions: 3, scope: 1 }];
  await bench.settle(cluster.createTable({ table: TABLE, families, splitKeys: ['80'] }));
  put(bench.new, TABLE, ['ff', '09']);
  await expect(restore(bench, planned)).rejects.toMatchObject({ code: 'target.has-data' });
  const drop = { side: 'target', kind: 'target-table', outcome: 'undone', dropTargetTables: true } as const;
  await bench.run((steps) => steps.settleNotes({ run: input.run, ...drop }));
  expect(await bench.settle(cluster.readTable(TABLE))).toMatchObject({ enabled: true, attributes: {} });
});

test('a table is copied again only when no WAL has the writes of its first copy', async () => {
  const bench = createBench();
  await fillSource(bench);
  const planned = await plan(bench);
  await prepare(bench, planned);
  await copy(bench, planned);
  await restore(bench, planned);
  const { cluster, state } = bench.new;
  put(bench.new, TABLE, ['ff', '09']);
  // Without the label of its snapshot, the table is restored again.
  state.tables.get(TABLE)!.attributes = {};
  const findReplaying = () => cluster.findReplayingServers([TABLE], 0);
  expect(await findReplaying()).toHaveLength(1);
  expect(await restore(bench, planned)).toEqual({ changed: true });
  expect(await findReplaying()).toEqual([]);
});
