import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TableCopyReport } from '../../../workflows/contract/table-copy/copy-tables.ts';
import type { OperationPreview } from '../../../workflows/contract/operation.ts';
import { holdAt, read, write } from '../backup/backup-site.ts';
import { cliOn } from '../command-line.ts';
import { listOurs, type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readError, readFailure } from '../workflow-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const TABLES = ['shop:a', 'shop:b'];
const WITHIN = { source: 'old', target: 'old', tables: ['shop:*'], as: { suffix: '_copy' } };
const ACROSS = { source: 'old', target: 'new', tables: ['shop:*'] };

const copyOf = (site: Site, request: object): Promise<TableCopyReport> => site.run('copyTables', request);
const leftOn = (site: Site): string[] => [...listOurs(site.source), ...listOurs(site.target)];
const namesOf = ({ state }: Site['source']): string[] => [...state.tables.keys()].toSorted();

describe.concurrent('copyTables', () => {
  test('copies tables within a cluster under new names, with equal regions and cells, and no leaks', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      const report = await copyOf(site, WITHIN);
      expect(report.tables).toMatchObject([
        { table: 'shop:a', targetTable: 'shop:a_copy', rows: 3, created: true, compared: 'equal' },
        { table: 'shop:b', targetTable: 'shop:b_copy', rows: 3, created: true, compared: 'equal' },
      ]);
      const regions = await site.source.cluster.listRegions('shop:a_copy');
      expect(regions.map(({ startKey }) => startKey)).toEqual(['', '80']);
      expect(namesOf(site.source)).toEqual([...TABLES, 'shop:a_copy', 'shop:b_copy'].toSorted());
      expect(leftOn(site)).toEqual([]);
    });
  });

  test('copies a busy table as of its snapshot, and a second copy brings the later writes', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      const held = holdAt(site, { cluster: 'old', verb: 'jobs.ensure' });
      const handle = await site.launch('copyTables', ACROSS);
      await held.seen();
      write(site.source, 'shop:a', ['10', 'aa']);
      write(site.source, 'shop:a', ['55', 'aa']);
      held.release();
      const report = (await handle.result()) as unknown as TableCopyReport;
      expect(report.tables.map(({ compared }) => compared)).toEqual(['equal', 'equal']);
      expect([await read(site.target, 'shop:a'), await read(site.target, 'shop:a', '55')]).toEqual(['ff', undefined]);
      expect(leftOn(site)).toEqual([]);

      const next = await copyOf(site, { ...ACROSS, from: report.horizon, intoExisting: true });
      expect(next.tables.map(({ compared }) => compared)).toEqual(['equal', 'equal']);
      expect([await read(site.target, 'shop:a'), await read(site.target, 'shop:a', '55')]).toEqual(['aa', 'aa']);
    });
  });

  test('copies and compares only a part: some rows, one version, or a family under another name', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      write(site.source, 'shop:a', ['10', 'aa']);
      const part = { ...ACROSS, tables: ['shop:a'], startRow: String.raw`\x10`, stopRow: String.raw`\x20` };
      const [copied] = (await copyOf(site, { ...part, versions: 1 })).tables;
      expect(copied).toMatchObject({ rows: 1, cells: 1, compared: 'equal' });
      expect(await read(site.target, 'shop:a', '20')).toBeUndefined();

      const renamed = { ...part, as: { suffix: '_2' }, families: ['d:new'] };
      const [other] = (await copyOf(site, renamed)).tables;
      expect([other?.compared, other?.why]).toEqual(['equal', undefined]);
      expect([...(site.target.state.tables.get('shop:a_2')?.families.keys() ?? [])]).toEqual(['new']);
    });
  });

  test('refuses a target with rows, and with intoExisting keeps those rows beside the copy', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      await copyOf(site, { ...ACROSS, tables: ['shop:a'] });
      write(site.target, 'shop:a', ['77', 'aa']);
      const refused = await readFailure(await site.launch('copyTables', ACROSS));
      expect([refused.type, refused.message]).toEqual(['preflight.failed', expect.stringContaining('copy.has-data')]);
      const [copied] = (await copyOf(site, { ...ACROSS, intoExisting: true })).tables;
      expect(copied).toMatchObject({ created: false, compared: 'equal' });
      expect(await read(site.target, 'shop:a', '77')).toBe('aa');
    });
  });

  test('drops the copy of a table that fails, keeps the other copies, and reports why', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      site.target.state.traits.largestCellBytes = 4;
      write(site.source, 'shop:b', ['10', 'aa'.repeat(8)]);
      const failure = await readFailure(await site.launch('copyTables', ACROSS));
      expect(failure.type).toBe('copy.incomplete');
      expect(failure.details?.at(-1)).toMatchObject({ tables: [{ table: 'shop:a' }], failed: [{ table: 'shop:b' }] });
      expect(namesOf(site.target)).toEqual(['shop:a']);
      expect(leftOn(site)).toEqual([]);
    });
  });

  test('a cancel stops the job, and leaves both clusters as they were', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      const held = holdAt(site, { cluster: 'old', verb: 'jobs.ensure' });
      const handle = await site.launch('copyTables', ACROSS);
      await held.seen();
      await handle.cancel();
      held.release();
      expect(String(await readError(handle))).toContain('cancelled');
      expect(namesOf(site.target)).toEqual([]);
      expect(namesOf(site.source)).toEqual(TABLES);
      expect(leftOn(site)).toEqual([]);
    });
  });

  test('clean finds a terminated copy on both clusters, and undoes it', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(TABLES);
      const held = holdAt(site, { cluster: 'old', verb: 'jobs.ensure' });
      const handle = await site.launch('copyTables', ACROSS);
      await held.seen();
      await handle.terminate('by a test');
      held.release();
      const [found] = await site.run<{ run: { runId: string } }[]>('findLeaks', {});
      expect(found?.run).toMatchObject({ source: 'old', target: 'new', workflowId: handle.workflowId });
      await site.run('cleanRun', { runId: found?.run.runId });
      expect(namesOf(site.target)).toEqual([]);
      expect(leftOn(site)).toEqual([]);
    });
  });

  test('a preview shows every step with its command, and writes nothing', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const request = { type: 'copyTables', request: ACROSS };
      const { steps } = await site.run<OperationPreview>('planOperation', request);
      const copy = steps.find(({ step }) => step === 'copyCells');
      expect(copy?.command).toContain('--peer.adr=zk-new:2181:/hbase --new.name=shop:a thb_drill_');
      expect(namesOf(site.source)).toEqual(['shop:a']);
      expect(leftOn(site)).toEqual([]);
    });
  });

  test('the command line starts a copy, follows it, and reports each table', async () => {
    await env.withWorld(async (site) => {
      await site.addTables(['shop:a']);
      const cli = cliOn(env.plain, site.taskQueue);
      const args = ['copy', '--source', 'old', '--target', 'new', '--tables', 'shop:*', '--wait'];
      const copied = await cli(args);
      expect(copied).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('equal') as string });
      const [, workflowId = ''] = /started (\S+)/.exec(copied.stderr) ?? [];
      expect((await cli(['status', workflowId, '--watch', '--json'])).document()).toMatchObject({
        tables: [{ compared: 'equal' }],
      });
      expect((await cli(args)).exitCode).toBe(5);
    });
  });
});
