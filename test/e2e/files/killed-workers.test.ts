import { expect, test } from 'vitest';
import { newNamespace } from '../hbase/open-clusters.ts';
import { approveWhenReady, sharedSandbox, waitForStatus } from '../support.ts';
import { openSteeredBench, SLOWLY } from './steering.ts';

const STEPS = ['start', 'snapshot', 'facts', 'plan', 'digests', 'removal'];

test('a worker is killed after each step of a compare by files, while a write is lost: each loss is found', async () => {
  const name = newNamespace();
  await using steered = await openSteeredBench(sharedSandbox(), name);
  const { bench, source, target } = steered;
  const tables = STEPS.map((step) => `${name}:at_${step}`);
  let worker = steered.runWorker();
  await source.run(`create_namespace '${name}'`);
  await Promise.all(
    tables.map((table) => source.run(`create '${table}', 'd'; fill '${table}', 'd', 1..99; flush_regions '${table}'`)),
  );
  const verify = { by: 'files', fullInsideFenceCells: 0 };
  const { workflowId } = await steered.startMigration({ tables, verify, copy: { parallelTables: 8 } });
  const waitFor = (what, is) => waitForStatus(bench, workflowId, { ...SLOWLY, what, is });
  await steered.waitForCompare(workflowId);
  for (const table of tables) await source.run(`fill '${table}', 'd', 100..120`);
  await steered.releaseCompares();

  const killed: unknown[] = [];
  while (killed.length < STEPS.length) {
    const step = await worker;
    killed.push(step);
    console.log(`${new Date().toISOString()} killed after ${step}`);
    // With an old timestamp, so that no scan of newer cells comes across it.
    await source.run(`unshipped '${name}:at_${step}', to_put('r011x', 'lost', 5)`);
    worker = steered.runWorker();
  }
  expect(killed).toEqual(expect.arrayContaining(STEPS));

  const compared = await waitFor('all verdicts', (now) => now.tables.every(({ verification }) => verification));
  const toFound = (status) => status.tables.filter(({ phase }) => phase === 'mismatch').map(({ table }) => table);
  const early = toFound(compared);
  console.log(`found by the whole compare: ${early.join(' ')}`);
  expect(compared.tables.map(({ verification }) => verification?.method)).toEqual(tables.map(() => 'files'));
  // These were lost after the snapshots, so only the WALs have them.
  expect(early).not.toContain(`${name}:at_plan`);
  for (const table of early) await bench.hbase.retryTable(workflowId, table, { repair: true });
  await approveWhenReady(bench, workflowId, SLOWLY);
  const stopped = await waitFor('the round', (now) => toFound(now).length > 0 || now.cutovers.length > 0);
  expect(stopped.cutovers).toEqual([]);
  expect(new Set([...early, ...toFound(stopped)])).toEqual(new Set(tables));

  for (const shell of [source, target]) expect(await shell.run("count_snapshots '_files_'")).toBe('0');
  await bench.hbase.cancelMigration(workflowId, { by: 'test', dropTargetTables: true });
  await expect(bench.hbase.waitForMigration(workflowId)).rejects.toMatchObject({ cause: { type: 'cancelled' } });
  expect(await bench.findNewLeaks()).toEqual([]);
}, 900_000);
