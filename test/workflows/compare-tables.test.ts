import { afterAll, beforeAll, expect, test as inOrder } from 'vitest';
import type { CompareReport, CompareStatus } from '../../workflows/contract/comparing/compare-tables.ts';
import type { RunOverview } from '../../workflows/contract/both/run-overview.ts';
import { holdAt } from './backup/backup-site.ts';
import { WRITER_FAMILIES } from '../model/writer.ts';
import { cliOn } from './command-line.ts';
import { listOurs, type ModelEnvironment, requestFor, type Site, startModelEnvironment } from './model-environment.ts';
import { readError, readFailure, until } from './workflow-environment.ts';

// Each waits until rows stayed different for long enough.
const test = inOrder.concurrent;

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const TABLES = ['shop:a', 'shop:b'];
const PAIR = { source: 'old', target: 'new', tables: ['shop:*'] };

const AT_MS = Date.parse('2026-01-01');

/** The same rows with the same times, as a replica has them. */
async function onBoth({ source, target }: Site): Promise<void> {
  for (const side of [source, target]) {
    side.state.namespaces.add('shop');
    for (const table of TABLES) {
      await side.cluster.createTable({ table, families: WRITER_FAMILIES, splitKeys: ['80'] });
      for (const row of ['10', '20', '90'])
        side.mutate(table, { row, family: 'd', qualifier: '61', type: 'put', value: 'aa', timestampMs: AT_MS });
    }
  }
}

function spoil({ target }: Site): void {
  const at = { family: 'd', qualifier: '61', type: 'put', value: 'ee' } as const;
  target.mutate('shop:b', { row: '10', ...at, timestampMs: AT_MS + 1 });
  target.mutate('shop:b', { row: '95', ...at });
}

test.each([5_000_000, 0])(
  'with jobs for tables above %d cells, differences are reported by kind, and nothing is left behind',
  async (cells) => {
    await env.withWorld(async (site) => {
      await onBoth(site);
      spoil(site);
      const report = await site.run<CompareReport>('compareTables', { ...PAIR, agentCompareCells: cells });
      expect(report.result).toBe('different');
      expect(report.tables).toMatchObject([
        { table: 'shop:a', result: 'equal', method: cells === 0 ? 'jobs' : 'agents' },
        { table: 'shop:b', differentRows: 2, differences: { onlyOnTarget: 1, otherCells: 1 } },
      ]);
      expect([...listOurs(site.source), ...listOurs(site.target)]).toEqual([]);
    });
  },
);

test('the command line follows a compare, and its exit code says whether tables differ', async () => {
  await env.withWorld(async (site) => {
    await onBoth(site);
    const cli = cliOn(env.plain, site.taskQueue);
    const args = ['compare', '--source', 'old', '--target', 'new', '--tables', 'shop:*'];
    const equal = await cli(args);
    expect(equal.exitCode).toBe(0);
    expect(equal.stdout).toContain('old and new: equal');
    spoil(site);
    const different = await cli([...args, '--show-keys', '--json']);
    expect(different.exitCode).toBe(16);
    expect(different.document()).toMatchObject({
      result: 'different',
      tables: [{ result: 'equal' }, { exampleRows: [{ row: '10' }, { row: '95', kind: 'onlyOnTarget' }] }],
    });
    const [, workflowId = ''] = /started (\S+)/.exec(different.stderr) ?? [];
    expect((await cli(['status', workflowId, '--watch'])).stdout).toContain(
      '2 rows differ: 1 only on the target, 1 other cells',
    );
  });
});

test('list and status show a compare while it runs', async () => {
  await env.withWorld(async (site) => {
    await onBoth(site);
    const cli = cliOn(env.plain, site.taskQueue);
    const held = holdAt(site, { cluster: 'old', verb: 'digestRange' });
    const { workflowId } = await site.launch('compareTables', PAIR);
    await held.seen();
    await expect.poll(async () => (await cli(['list'])).stdout, { timeout: 30_000 }).toContain(workflowId);
    const { exitCode, stdout } = await cli(['status', workflowId]);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining(`${workflowId}: comparing`)]);
    held.release();
    expect((await cli(['status', workflowId, '--watch'])).stdout).toContain('old and new: equal');
    await expect.poll(async () => (await cli(['list'])).stdout, { timeout: 30_000 }).not.toContain(workflowId);
  });
});

test('if the target lacks a table, the others are compared, and the result is incomplete', async () => {
  await env.withWorld(async (site) => {
    await onBoth(site);
    await site.addTables(['shop:c']);
    const report = await site.run<CompareReport>('compareTables', PAIR);
    expect(report).toMatchObject({ result: 'incomplete', unread: [{ table: 'shop:c' }] });
    expect(report.tables.map(({ result }) => result)).toEqual(['equal', 'equal']);
  });
});

test('--repair repairs the differences from the source, and the next compare finds none', async () => {
  await env.withWorld(async (site) => {
    await onBoth(site);
    spoil(site);
    const cli = cliOn(env.plain, site.taskQueue);
    const args = ['compare', '--source', 'old', '--target', 'new', '--tables', 'shop:*'];
    const repaired = await cli([...args, '--repair', '--yes']);
    expect(repaired).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('2 rows repaired') as string });
    expect((await cli(args)).stdout).toContain('old and new: equal');
    const residues = repaired.stdout
      .match(/temporal-hbase clean \w+ --kept [\w/.-]+/g)!
      .map((command) => ({ command }));
    expect([...listOurs(site.source), ...listOurs(site.target, { residues })]).toEqual([]);
  });
});

test('a repair of a table that a migration has claimed is refused', async () => {
  await env.withWorld(async (site) => {
    await site.addTables(['shop:b']);
    const migration = await site.start(requestFor(['shop:b']));
    await until(migration, ({ canCutOver }) => canCutOver);
    const handle = await site.launch('compareTables', { ...PAIR, repair: true });
    expect((await readFailure(handle)).type).toBe('run.claimed');
    await migration.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
    await readError(migration);
  });
});

test('a cancelled compare shows that in its status, and stops its jobs', async () => {
  await env.withWorld(async (site) => {
    await onBoth(site);
    const held = holdAt(site, { cluster: 'new', verb: 'jobs.ensure' });
    const handle = await site.launch('compareTables', { ...PAIR, agentCompareCells: 0 });
    await held.seen();
    const status = await handle.query<CompareStatus>('status');
    expect(status).toMatchObject({ phase: 'comparing', tables: [{ phase: 'comparing' }, { phase: 'comparing' }] });
    const [run] = await site.run<RunOverview[]>('findLeaks', {});
    expect(run?.run).toMatchObject({ source: 'old', target: 'new', workflowId: handle.workflowId });
    await handle.cancel();
    held.release();
    expect(String(await readError(handle))).toContain('cancelled');
    expect((await handle.query<CompareStatus>('status')).phase).toBe('cancelled');
    expect([...listOurs(site.source), ...listOurs(site.target)]).toEqual([]);
  });
});

test('clean removes what the jobs of a terminated compare have left', async () => {
  await env.withWorld(async (site) => {
    await onBoth(site);
    const held = holdAt(site, { cluster: 'new', verb: 'jobs.ensure' });
    const handle = await site.launch('compareTables', { ...PAIR, agentCompareCells: 0 });
    await held.seen();
    await handle.terminate('by a test');
    held.release();
    const [run] = await site.run<RunOverview[]>('findLeaks', {});
    await site.run('cleanRun', { runId: run?.run.runId });
    expect([...listOurs(site.source), ...listOurs(site.target)]).toEqual([]);
  });
});
