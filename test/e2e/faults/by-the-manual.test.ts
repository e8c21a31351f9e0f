/** The procedures for an emergency, run from the text of their pages. Only the lines that the reader is told to set are changed. */
import { copyFile, mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import { runProgram } from '../../../sandbox/host/run-program.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { loadTables } from '../../../sandbox/index.ts';
import { tell } from '../../support/tell.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, openBench, openSharedBench, sharedSandbox, startTraffic } from '../support.ts';
import { createOperator } from '../way-back/operator.ts';
import { watchJobs } from './session-programs.ts';

const STATE_DIR = '/temporal-hbase-runs';

/** The blocks of code below a heading, without their fences. */
async function readBlocks(page: string, heading: string): Promise<string[]> {
  const text = await readFile(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  const section = text.split(/^#+ /m).find((part) => part.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^```\w+\n(.*?)^```/gms)].map(([, block = '']) => block);
}

/** Pastes the lines into a shell on the gateway of a cluster, and returns what they print. */
async function paste(lines: string, { binDir }: { binDir: string }, cwd?: string): Promise<string> {
  const env = { ...process.env, PATH: `${binDir}:${process.env['PATH']}` };
  const { stdout, stderr } = await runProgram(['sh', '-c', lines], { env, cwd, timeoutMs: 180_000 });
  tell(() => `${lines}\n${stdout}${stderr.slice(-1_500)}`);
  return stdout;
}

test('worker and guard killed inside the fence: the page gives writes back, and after the mark it says not to', async () => {
  const name = newNamespace();
  const table = `${name}:t.1`;
  const { clusters, stateDir } = sharedSandbox();
  const [script = '', lift = ''] = await readBlocks('cutover.md', 'Writes are still refused');
  const edited = script.replace(/^state=\S+/m, `state=${STATE_DIR}`).replace('shop:orders', table);
  const readVerdict = () => paste(edited, clusters.old);
  await using bench = await openBench(sharedSandbox(), name);
  await using writer = await startTraffic(bench, [{ name: table, regions: 8, rows: 300 }], { name });
  await using jobs = watchJobs(stateDir);
  await using shell = openPlainClient(clusters.old);
  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED };
  const { workflowId } = await bench.hbase.startMigration(request);
  const operator = createOperator(bench, workflowId);

  const { evidenceDigest = '' } = await operator.until('the gate', ({ canCutOver }) => canCutOver);
  // Regions that have moved before may have refused writes too.
  const { refused: before } = await writer.readCounts();
  await bench.hbase.approveCutover(workflowId, { by: 'ann', digest: evidenceDigest });
  const isRefused = async () => (await writer.readCounts()).refused > before || undefined;
  await waitUntil(isRefused, { what: 'the fence, as the writer sees it', timeoutMs: 180_000, pollMs: 20 });
  await Promise.all([bench.killWorker(), jobs.killRunning((key) => key.includes('/fence-guard/'))]);

  expect(await readVerdict()).toBe('not cut over: lift the fence\n');
  expect(await shell.run(`plain_admin.getDescriptor(table_name('${table}')).isReadOnly`)).toBe('true');
  await shell.run(lift.trim().replace('shop:orders', table));
  await writer.waitForAcknowledged(20, 30_000);
  await writer.stop();

  await bench.startWorker();
  await operator.until(
    'the gate again',
    ({ canCutOver, cutovers }) => canCutOver && cutovers[0]?.outcome === 'unfenced',
  );
  await operator.approve();
  await operator.until('the switch', ({ blockers }) => blockers.some(({ code }) => code === 'clients'));
  expect(await readVerdict()).toBe('cut over: move the clients\n');
  await operator.run('switched');
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await writer.check(clusters.new)).toMatchObject({ lost: [], resurrected: [] });
  // The fence of a run that has ended stays on purpose.
  expect(await readVerdict()).toBe('');
});

test('after a failover: the page applies the writes that never arrived, and keeps what clients have written since', async () => {
  await using bench = await openSharedBench();
  const { clusters } = bench.sandbox;
  const name = newNamespace();
  const table = `${name}:t`;
  await using onOld = openPlainClient(clusters.old);
  await using onNew = openPlainClient(clusters.new);
  await using folder = await mkdtempDisposable(path.join(tmpdir(), 'thb-unshipped-'));
  await loadTables(clusters.old, [{ name: table, regions: 1, rows: 10 }]);
  await onOld.run(`put '${table}', 'deleted', 'a:q', 'shipped'`);
  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED };
  const { workflowId } = await bench.hbase.startReplication(request);
  const operator = createOperator(bench, workflowId);
  const { runId } = await operator.until('the standing replication', ({ phase }) => phase === 'replicating');

  await onOld.run(
    `plain_admin.disableReplicationPeer('thb_${runId}')`,
    `put '${table}', "lost\\xFF".b, "a:\\x00".b, "\\xFE".b`,
    `put '${table}', 'newer', 'a:q', 'before'`,
    `deleteall '${table}', 'deleted'`,
  );
  const isLost = (cell: string): boolean => cell.startsWith('lost');
  await operator.run('failover', '--yes', '--switch-clients', 'switch-writers');
  await onNew.run(`put '${table}', 'newer', 'a:q', 'since'`);
  const exported = await operator.until('the export', ({ failover, leaks }) => !!failover?.unshipped && !!leaks);
  const [onSource, onTarget] = await Promise.all([onOld.readMovedCells(table), onNew.readCells(table)]);
  expect([onSource.filter(isLost).length, onTarget.filter(isLost)]).toEqual([1, []]);

  const [block = ''] = await readBlocks('way-back.md', 'Apply the exported writes');
  const [fetch = '', apply = ''] = block.split('\n');
  await copyFile(
    new URL('../../../docs/examples/apply-unshipped.rb', import.meta.url),
    path.join(folder.path, 'apply-unshipped.rb'),
  );
  await paste(fetch.replace('FOLDER', exported.failover!.unshipped!.folder), clusters.old, folder.path);
  expect(await paste(apply, clusters.new, folder.path)).toBe(
    `deleted on the old source, or written since: ${table} deleted a:q\napplied 2 cells\n`,
  );
  const after = await onNew.readCells(table);
  expect(after.filter(isLost)).toEqual(onSource.filter(isLost));
  expect(after).toEqual(expect.arrayContaining(onTarget));
  await operator.run('complete');
  await bench.hbase.waitForMigration(workflowId);
});
