/** What released workers leave open on real clusters is finished by today's worker, as docs/upgrading.md says. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkLedger, startSandbox, type StartedSandbox, WRITER_FAMILIES } from '../../../sandbox/index.ts';
import { untilLater } from '../backup/until-later.ts';
import { runCli } from '../cli/run-cli.ts';
import { listAborts, listTraces, REDIRECTED } from '../hold/traces.ts';
import { openPlainClient } from '../plain-client.ts';
import { startReleasedWorker } from '../released-worker.ts';
import { ACCEPTED, openBench, type OwnBench, runWorkflow, startTraffic } from '../support.ts';
import { createOperator } from '../way-back/operator.ts';

const PAIR = { source: 'old', target: 'new', acceptWarnings: ACCEPTED };
const NOTHING_LOST = { lost: [], resurrected: [], unexpected: [] };
const LIMIT = { timeout: 1_500_000 };

let sandbox: StartedSandbox;
beforeAll(async () => {
  sandbox = await startSandbox({ pinnedTemporal: true });
});
afterAll(() => sandbox?.stop());

function startWriting(bench: OwnBench, ...tables: string[]) {
  const specs = tables.map((name) => ({ name, regions: 2, rows: 100, families: [...WRITER_FAMILIES] }));
  return startTraffic(bench, specs, { name: tables[0]!, rate: 20 });
}

async function cutOver(bench: OwnBench, workflowId: string, switchClients: () => Promise<void>) {
  const operator = createOperator(bench, workflowId);
  await operator.approve();
  await operator.until('the open target', ({ blockers }) => blockers.some(({ code }) => code === 'clients'));
  await switchClients();
  await operator.run('switched');
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
}

test('a migration at its gate, a replication, a redirect and an archive of 0.6.0 are finished', LIMIT, async () => {
  await using bench = await openBench(sandbox.description, 'of-0-6');
  await bench.killWorker();
  await using released = await startReleasedWorker(bench, '0.6.0');
  await using onOld = openPlainClient(sandbox.clusters.old);
  await using onNew = openPlainClient(sandbox.clusters.new);
  await using moving = await startWriting(bench, 'gated', 'standing');
  await using archived = await startWriting(bench, 'archived');
  await onOld.run("create 'redirected', 'd'", "fill 'redirected', 'd', 1..9");

  const set = { cluster: 'old', root: 'backups', set: 'daily' };
  const tick = () => runWorkflow(bench, 'archiveWals', { ...set, tables: ['archived'] });
  await tick();
  await runWorkflow(bench, 'backUpTables', { ...set, tables: ['archived'] });
  const { workflowId: redirect } = await bench.hbase.startMigration({ ...REDIRECTED, tables: ['redirected'] });
  await createOperator(bench, redirect).approve();
  await createOperator(bench, redirect).until('the redirect', ({ phase }) => phase === 'redirecting');
  const { workflowId: gated } = await bench.hbase.startMigration({ ...PAIR, tables: ['gated'] });
  const { workflowId: standing } = await bench.hbase.startReplication({ ...PAIR, tables: ['standing'] });
  await createOperator(bench, gated).until('the gate', ({ canCutOver }) => canCutOver);
  await createOperator(bench, standing).until('the standby', ({ phase }) => phase === 'replicating');
  await tick();

  expect(await runCli(bench, ['check'])).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('3 of 3 runs') });
  await released.stop();
  await bench.startWorker();

  await cutOver(bench, gated, () => moving.switchTo('new', ['gated']));
  await createOperator(bench, standing).run('cutover');
  await cutOver(bench, standing, () => moving.switchTo('new', ['standing']));
  await moving.stop();
  expect(await moving.check(sandbox.clusters.new)).toMatchObject(NOTHING_LOST);

  await onOld.run("fill 'redirected', 'd', 10..10");
  expect(await onNew.run("count 'redirected'")).toBe('10');
  await createOperator(bench, redirect).run('switched');
  expect(await bench.hbase.waitForMigration(redirect)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await listTraces(onOld, ['redirected', 'hbase:meta'])).toEqual([]);

  // The restore needs the base and the WALs of 0.6.0, and those that today's worker archives.
  await archived.stop();
  const to = new Date(await untilLater(Date.now())).toISOString();
  await untilLater(Date.parse(to) + 10_000);
  expect(await tick()).toMatchObject({ breaks: [] });
  await runWorkflow(bench, 'restoreTables', { ...set, to, as: { suffix: '_then' } });
  const restored = { cluster: sandbox.clusters.old, renamed: { archived: 'archived_then' } };
  expect(await checkLedger({ ledger: archived.ledgerFile, ...restored })).toMatchObject(NOTHING_LOST);
  await runWorkflow(bench, 'stopArchive', { ...set, dropWals: true });

  expect([await bench.findNewLeaks(), await listAborts(sandbox)]).toEqual([[], []]);
  expect(await onOld.run('plain_admin.listReplicationPeers.size')).toBe('0');
});

test('check names a migration of 0.2.0, which passes after the step that it prints, and then ends', LIMIT, async () => {
  await using bench = await openBench(sandbox.description, 'of-0-2');
  await bench.killWorker();
  await using first = await startReleasedWorker(bench, '0.2.0');
  await using writer = await startWriting(bench, 'early');
  const { workflowId } = await bench.hbase.startMigration({ ...PAIR, tables: ['early'] });
  const operator = createOperator(bench, workflowId);
  await operator.until('the gate', ({ canCutOver }) => canCutOver);

  const named = await runCli(bench, ['check']);
  expect(named).toMatchObject({ exitCode: 5, stdout: expect.stringContaining(`${workflowId} will not continue`) });
  await first.stop();
  await using second = await startReleasedWorker(bench, '0.6.0');
  const [, step] = /temporal-hbase (tune [^`\n]+)/.exec(named.stdout)!;
  expect(await runCli(bench, step!.split(' '))).toMatchObject({ exitCode: 0 });
  expect(await runCli(bench, ['check'])).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('1 of 1 run') });

  await second.stop();
  await bench.startWorker();
  await cutOver(bench, workflowId, () => writer.switchTo('new'));
  await writer.stop();
  expect(await writer.check(sandbox.clusters.new)).toMatchObject(NOTHING_LOST);
  expect(await bench.findNewLeaks()).toEqual([]);
});
