import { afterAll, beforeAll, expect, test } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { ModelMember } from '../../model/world.ts';
import {
  listOurs,
  type ModelEnvironment,
  requestFor,
  startModelEnvironment,
  isWritable,
} from '../model-environment.ts';
import { approve, until, readFailure } from '../workflow-environment.ts';

let env: ModelEnvironment;

beforeAll(async () => {
  env = await startModelEnvironment();
});

afterAll(() => env.stop());

const put = (row: string, family = 'd') => ({ row, family, qualifier: '61', type: 'put', value: 'aa' }) as const;
const listRows = ({ state }: ModelMember, table: string) => state.tables.get(table)?.rows.keys();
const isEnabled = ({ state }: ModelMember, table: string) => state.tables.get(table)?.enabled;
const isBlockedBy = (wanted: string) => (status: MigrationStatus) =>
  status.blockers.some(({ code }) => code === wanted);

test.for([[['shop:a', 'shop:old']], [['shop:old']]])(
  'in the wave %j, a disabled table is copied, and ends up disabled on both clusters',
  async ([tables = []]) => {
    await env.withWorld(async ({ addTables, start, source, target }) => {
      await addTables(tables);
      await source.cluster.disableTable('shop:old');
      const before = await source.cluster.readTable('shop:old');
      const handle = await start(requestFor(tables));
      await approve(handle);
      const report = await handle.result();
      expect(report.tables.at(-1)).toMatchObject({ phase: 'cut-over', verification: { rowsTarget: 3 } });
      const attributes = { ...before.attributes, 'temporal-hbase.moved': expect.stringContaining(' new ') };
      expect(await source.cluster.readTable('shop:old')).toEqual({ ...before, attributes });
      expect([isEnabled(target, 'shop:old'), listRows(target, 'shop:old')]).toEqual([false, ['10', '20', '90']]);
      expect([...listOurs(source), ...listOurs(target)]).toEqual([]);
    });
  },
);

test('a disabled table that someone has enabled and written to is not cut over until it is copied again', async () => {
  await env.withWorld(async ({ addTables, start, source, target }) => {
    await addTables(['shop:a', 'shop:old']);
    await source.cluster.disableTable('shop:old');
    const handle = await start(requestFor(['shop:*']));
    await until(handle, ({ canCutOver }) => canCutOver);
    await source.cluster.enableTable('shop:old');
    source.mutate('shop:old', put('30'));
    await source.cluster.disableTable('shop:old');
    await approve(handle);
    const { cutovers, tables } = await until(handle, isBlockedBy('verification'));
    expect([cutovers, tables.map(({ phase }) => phase)]).toEqual([[], ['verified', 'mismatch']]);
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:old' }] });
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done' });
    expect([isEnabled(target, 'shop:old'), listRows(target, 'shop:old')]).toEqual([false, ['10', '20', '30', '90']]);
  });
});

test.for([
  ['local', 'hdfs://new:8020/jars/audit.jar|com.acme.Audit|1001|'],
  ['none', undefined],
] as const)('"coprocessors": "%s" moves a table whose jar is on the source', async ([coprocessors, onTarget]) => {
  await env.withWorld(async ({ addTables, start, source, target }) => {
    await addTables(['shop:a']);
    const attributes = { coprocessor$1: 'hdfs://old:8020/jars/audit.jar|com.acme.Audit|1001|' };
    await source.cluster.alterTable('shop:a', { attributes });
    await target.cluster.files.create('/jars/audit.jar', 'jar');
    const refusal = await readFailure(await start(requestFor(['shop:a'])));
    expect(refusal.message).toContain('com.acme.Audit from hdfs://old:8020/jars/audit.jar');
    const handle = await start({ ...requestFor(['shop:a']), coprocessors });
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done' });
    expect(target.state.tables.get('shop:a')?.attributes['coprocessor$1']).toBe(onTarget);
  });
});

const renaming = (cutover = {}) => ({ ...requestFor([], cutover), tables: [{ table: 'shop:a', as: 'store:b' }] });

function expectRenamed(target: ModelMember): void {
  expect([[...target.state.tables.keys()], listRows(target, 'store:b')]).toEqual([
    ['store:b'],
    ['10', '20', '30', '90'],
  ]);
  expect([isWritable(target, 'store:b'), target.state.tables.get('store:b')?.attributes]).toEqual([true, {}]);
  expect([target.state.namespaces.has('shop'), listOurs(target)]).toEqual([false, []]);
}

test('a new table name that is taken refuses the cutover before the fence, and is applied after the mark', async () => {
  await env.withWorld(async ({ addTables, start, source, target }) => {
    await addTables(['shop:a']);
    const handle = await start(renaming());
    await until(handle, ({ canCutOver }) => canCutOver);
    await target.cluster.createTable({ table: 'store:b', families: [{ name: 'x' }], splitKeys: [] });
    await approve(handle);
    const [refused] = (await until(handle, ({ cutovers }) => cutovers[0]?.outcome !== undefined)).cutovers;
    expect([refused?.failure?.code, refused?.pausedAt]).toEqual(['target.has-data', undefined]);
    await target.cluster.disableTable('store:b');
    await target.cluster.deleteTable('store:b');
    source.mutate('shop:a', put('30'));
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done', leaks: [] });
    expectRenamed(target);
  });
});

test('`clean` finishes a rename that was terminated after the clone, and keeps later client writes', async () => {
  await env.withWorld(async ({ addTables, start, run, target }) => {
    await addTables(['shop:a']);
    const handle = await start(renaming({ switchClients: undefined }));
    await approve(handle);
    const { runId } = await until(handle, isBlockedBy('clients'));
    target.mutate('store:b', put('30'));
    await handle.terminate();
    expect(await run('cleanRun', { runId })).toMatchObject({ outcome: 'completed', leaks: [] });
    expectRenamed(target);
  });
});
