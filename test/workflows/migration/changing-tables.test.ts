import { afterAll, beforeAll, expect, test } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { ModelMember } from '../../model/world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  ACCEPTED,
  listOurs,
  type ModelEnvironment,
  type Site,
  startModelEnvironment,
  requestFor,
} from '../model-environment.ts';
import { type Handle, readFailure, until, approve } from '../workflow-environment.ts';

let env: ModelEnvironment;

beforeAll(async () => {
  env = await startModelEnvironment({ hasShortHistories: true });
});

afterAll(() => env.stop());

const REPLICATION = { source: 'old', target: 'new', tables: ['shop:*'], acceptWarnings: ACCEPTED };
const put = (row: string, family = 'd') => ({ row, family, qualifier: '61', type: 'put', value: 'aa' }) as const;
const isBlockedBy = (wanted: string) => (status: MigrationStatus) =>
  status.blockers.some(({ code }) => code === wanted);
const isInStep = (attempts: number[]) => (status: MigrationStatus) =>
  status.phase === 'replicating' &&
  status.blockers.length === 0 &&
  status.tables.map((row) => row.attempts).join() === attempts.join();

async function readAll({ cluster }: ModelMember, table: string): Promise<string> {
  return (await cluster.digestRange({ table, startRow: '', stopRow: '', limit: 100 })).digest;
}

function untilEqual({ source, target }: Site, table: string): Promise<void> {
  return waitUntil(
    `${table} is equal`,
    async () => (await readAll(source, table)) === (await readAll(target, table)),
    30_000,
  );
}

/** Counts the snapshots that are taken on the source from now on, by table. */
function listCopies({ faults }: Site): unknown[] {
  const copied: unknown[] = [];
  faults.decide = ({ cluster, verb, args }) => {
    if (cluster === 'old' && verb === 'takeSnapshot') copied.push(args[1]);
    return { kind: 'none' };
  };
  return copied;
}

async function cancel(handle: Handle): Promise<void> {
  await handle.executeUpdate('cancelMigration', { args: [{}] });
  expect((await readFailure(handle)).type).toBe('cancelled');
}

test.for([
  ['on both clusters', []],
  ['on the source alone', ['shop:a']],
] as const)(
  'a family that is added %s is replicated after a retry, and these tables are copied again: %j',
  async ([where, copies]) => {
    await env.withWorld(async (site) => {
      const { source, target } = site;
      await site.addTables(['shop:a', 'shop:b']);
      const handle = await site.launch('replicateTables', REPLICATION);
      await until(handle, isInStep([1, 1]));
      const copied = listCopies(site);
      for (const { state, cluster } of where === 'on both clusters' ? [target, source] : [source]) {
        const families = state.tables.get('shop:a')!.families;
        families.set('x', { ...families.get('d')!, name: 'x', scope: 0 });
        await cluster.alterTable('shop:a', { scopes: { x: 0 } });
      }
      source.mutate('shop:a', put('15', 'x'));
      await until(handle, isBlockedBy('schema-changed'));
      await handle.executeUpdate('retryTable', { args: [{ table: 'shop:a' }] });
      await until(handle, isInStep([2, 1]));
      source.mutate('shop:a', put('16', 'x'));
      await untilEqual(site, 'shop:a');
      expect(copied).toEqual(copies);
      await cancel(handle);
      expect(source.state.tables.get('shop:a')?.families.get('x')?.scope).toBe(0);
      expect([...listOurs(source), ...listOurs(target, await handle.query('status'))]).toEqual([]);
    });
  },
);

test('a retry adds a new table, unless the preflight refuses that table', async () => {
  await env.withWorld(async (site) => {
    const { source, target } = site;
    await site.addTables(['shop:a']);
    const handle = await site.launch('replicateTables', REPLICATION);
    await until(handle, isInStep([1]));
    const copied = listCopies(site);
    await site.addTables(['shop:b']);
    await source.cluster.alterTable('shop:b', { readOnly: true });
    await until(handle, isBlockedBy('not-replicated'));
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:b' }] });
    await until(handle, ({ notices }) => notices.some(({ message }) => message.includes('table.read-only')));
    await source.cluster.alterTable('shop:b', { readOnly: false });
    const { capacityBytes } = target.state.traits;
    target.state.traits.capacityBytes = 1;
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:b' }] });
    await until(handle, ({ notices }) => notices.some(({ message }) => message.includes('disk.target-full')));
    target.state.traits.capacityBytes = capacityBytes;
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:b' }] });
    await until(handle, isInStep([1, 1]));
    source.mutate('shop:b', put('16'));
    await untilEqual(site, 'shop:b');
    expect(copied).toEqual(['shop:b']);
    await cancel(handle);
    expect([...listOurs(source), ...listOurs(target)]).toEqual([]);
  });
});

test('a restarted replication needs consent, copies nothing, and repairs the changes of both sides', async () => {
  await env.withWorld(async (site) => {
    const { source, target } = site;
    await site.addTables(['shop:a']);
    const first = await site.launch('replicateTables', REPLICATION);
    await until(first, isInStep([1]));
    await cancel(first);
    source.mutate('shop:a', put('15'));
    target.mutate('shop:a', put('16'));
    expect((await readFailure(await site.launch('replicateTables', REPLICATION))).message).toContain(
      'target.earlier-copy',
    );
    const copied = listCopies(site);
    const handle = await site.launch('replicateTables', {
      ...REPLICATION,
      acceptWarnings: [...ACCEPTED, 'target.earlier-copy'],
    });
    await until(handle, (status) => status.phase === 'replicating' && isBlockedBy('verification')(status));
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:a', repair: true }] });
    const { tables } = await until(handle, (status) => status.tables[0]?.phase === 'verified');
    expect([copied, tables[0]?.verification?.repairedRows]).toEqual([[], 2]);
    await untilEqual(site, 'shop:a');
    await cancel(handle);
    expect(target.state.tables.get('shop:a')?.attributes).toEqual({ thb_stale: expect.any(String) });
  });
});

test('bulk loads are carried without a new copy, and one with a deleted file blocks until a retry', async () => {
  await env.withWorld(async (site) => {
    const { source, target } = site;
    await site.addTables(['shop:a', 'shop:b']);
    const handle = await site.start(requestFor(['shop:*']));
    await until(handle, ({ canCutOver }) => canCutOver);
    const copied = listCopies(site);
    source.bulkLoad('shop:b', [put('17')]);
    const { nodes } = source.state.fileSystem;
    for (const path of nodes.keys()) if (path.includes('/archive/loaded/')) nodes.delete(path);
    source.bulkLoad('shop:a', [put('15')]);
    source.bulkLoad('shop:a', [put('95')]);
    const isOnlyRefused = ({ blockers }: MigrationStatus) =>
      blockers.length === 1 &&
      blockers.some(({ table, message }) => table === 'shop:b' && message.includes('compacted and deleted'));
    await until(handle, isBlockedBy('bulk-load'));
    await until(handle, isOnlyRefused);
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:b' }] });
    await approve(handle);
    const report = await handle.result();
    expect(report).toMatchObject({ phase: 'done' });
    for (const table of ['shop:a', 'shop:b']) {
      await source.cluster.enableTable(table);
      expect(await readAll(target, table)).toBe(await readAll(source, table));
    }
    expect([copied, ...listOurs(source), ...listOurs(target, report)]).toEqual([['shop:b']]);
  });
});
