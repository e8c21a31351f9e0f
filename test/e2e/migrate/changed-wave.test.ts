import { afterAll, beforeAll, expect, test } from 'vitest';
import { runCli } from '../cli/run-cli.ts';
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

const namespace = newNamespace();
const [first, later] = [`${namespace}:first`, `${namespace}:later`];
const WAVE = { source: 'old', target: 'new', acceptWarnings: ACCEPTED };
const readLabel = (table: string) => target.run(`setting '${table}', 'thb_stale'`);

test('a wave that cannot meet its bound leaves out a healthy table, takes another bound, and cuts over', async () => {
  await source.run(`create_namespace '${namespace}'`);
  await Promise.all([first, later].map((table) => source.run(`create '${table}', 'd'; fill '${table}', 'd', 1..20`)));
  const request = { ...WAVE, tables: [first, later], cutover: { maxWritePause: '1s' } };
  const { workflowId } = await bench.hbase.startMigration(request);
  await approveWhenReady(bench, workflowId);
  const refused = await waitForStatus(bench, workflowId, {
    what: 'the gate after the refusal',
    is: ({ cutovers, canCutOver }) => cutovers.length === 1 && canCutOver,
  });
  expect(refused.cutovers[0]!.failure!.code).toBe('cutover.too-slow');

  expect(await runCli(bench, ['without', workflowId, '--tables', later])).toMatchObject({ exitCode: 0 });
  const unknown = await runCli(bench, ['tune', workflowId, '--switch-clients', 'dns']);
  expect(unknown).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('"dns" is not in') });
  const options = ['--max-write-pause', '2m', '--switch-clients', 'switch-writers', '--by', 'ann'];
  const tuned = await runCli(bench, ['tune', workflowId, ...options]);
  expect(tuned).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('ann changed the cutover') });
  await source.run(`fill '${first}', 'd', 15..30, 'late'`);
  await approveWhenReady(bench, workflowId);
  const report = await bench.hbase.waitForMigration(workflowId);

  expect(report).toMatchObject({ phase: 'done', leaks: [], changedCutover: { maxWritePauseMs: 120_000 } });
  expect(report.evidenceDigest).not.toBe(refused.evidenceDigest);
  expect(await target.readCells(first)).toEqual(await source.readMovedCells(first));
  expect(await source.run(`plain_admin.getDescriptor(table_name('${first}')).isReadOnly`)).toBe('true');
  await source.run(`fill '${later}', 'd', 18..25, 'gap'; deleteall '${later}', 'r002'`);
  expect(await target.readCells(later)).toHaveLength(20);
  expect([await readLabel(first), await readLabel(later)]).toEqual(['', report.runId]);
});

test('the next migration takes over the stale copy of that table', async () => {
  const readRegions = () => target.run(`regions('${later}').map(&:getEncodedName).join`);
  const regions = await readRegions();
  const { workflowId } = await bench.hbase.startMigration({
    ...WAVE,
    tables: [later],
    acceptWarnings: [...ACCEPTED, 'target.earlier-copy'],
    cutover: { switchClients: 'switch-writers' },
  });
  await approveWhenReady(bench, workflowId);
  const { tables, leaks } = await bench.hbase.waitForMigration(workflowId);

  expect([tables.map(({ copiedBytes }) => copiedBytes), leaks]).toEqual([[0], []]);
  const cells = await source.readMovedCells(later);
  expect([cells.length, await target.readCells(later)]).toEqual([24, cells]);
  expect([await readRegions(), await readLabel(later)]).toEqual([regions, '']);
  await target.run(`fill '${later}', 'd', 41..41`);
  expect(await bench.findNewLeaks()).toEqual([]);
});
