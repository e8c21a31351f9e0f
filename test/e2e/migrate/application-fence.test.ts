import { expect, test } from 'vitest';
import { BY_APPLICATION, installApplication } from '../example-application/start-application.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, openBench, sharedSandbox } from '../support.ts';

test('the example application queues its writes during the cutover: none fails, and the target has them all', async () => {
  const sandbox = sharedSandbox();
  await using source = openPlainClient(sandbox.clusters.old);
  await using target = openPlainClient(sandbox.clusters.new);
  const installed = await installApplication(sandbox);
  const environment = { ...sandbox.environment, TEMPORAL_HBASE_CLUSTERS: installed.clustersFile };
  await using bench = await openBench({ ...sandbox, environment }, 'application');
  const namespace = newNamespace();
  const table = `${namespace}:orders`;
  await source.run(`create_namespace '${namespace}'; create '${table}', 'd', { SPLITS => ['40', '80', 'c0'] }`);
  await using application = await installed.start(table, 'd');

  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [table],
    acceptWarnings: ACCEPTED,
    cutover: BY_APPLICATION,
  });
  await approveWhenReady(bench, workflowId);
  const { residues } = await bench.hbase.waitForMigration(workflowId);
  await application.waitForWriteOn('new');
  await application.stop();

  expect(application.errors).toEqual([]);
  const rowsOf = (cells: string[]) => cells.map((cell) => cell.split('/')[0]);
  const acknowledgedBy = (...clusters: string[]) =>
    application.acknowledged
      .filter(({ cluster }) => clusters.includes(cluster))
      .map(({ row }) => row)
      .toSorted();
  expect(rowsOf(await target.readCells(table))).toEqual(acknowledgedBy('old', 'new'));
  expect(rowsOf(await source.readMovedCells(table))).toEqual(acknowledgedBy('old'));
  await expect(source.run(`enable '${table}'`, `put '${table}', 'forgotten', 'd:q', 'v'`)).rejects.toThrow('read only');
  expect(residues.map(({ command }) => command)).toEqual([`temporal-hbase unfence old ${table} && fence-app unfence`]);
});
