import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { openClusters } from '../hbase/open-clusters.ts';
import { ACCEPTED, approveWhenReady, openBench, startTraffic } from '../support.ts';
import { runShell } from './run-shell.ts';

const TABLE = 'fast:t';
const GROUPS = 'org.apache.hadoop.hbase.rsgroup';
const shared = {
  'hbase.coprocessor.master.classes': `${GROUPS}.RSGroupAdminEndpoint`,
  'hbase.master.loadbalancer.class': `${GROUPS}.RSGroupBasedLoadBalancer`,
  'hbase.quota.enabled': true,
};
const hbaseSite = { old: shared, new: shared };

/** A marker table would come into the group `default`, and show nothing of the server that the table is on. */
test('migrateTables: a table in a group of region servers moves without a marker table, with its group and quotas', async () => {
  await using sandbox = await startSandbox({ hbaseSite, regionServers: 2, pinnedTemporal: true });
  await using bench = await openBench(sandbox.description, 'groups');
  await using opened = openClusters(sandbox.description.clustersFile);
  for (const side of ['old', 'new'] as const) {
    const [first = ''] = (await opened.cluster(side).readFacts()).liveServers;
    const [host, port] = first.split(',');
    await runShell(sandbox.clusters[side], ["add_rsgroup 'fast'", `move_servers_rsgroup 'fast', ['${host}:${port}']`]);
  }
  await runShell(sandbox.clusters.old, ["create_namespace 'fast', {'hbase.rsgroup.name' => 'fast'}"]);
  await using writer = await startTraffic(bench, [{ name: TABLE, regions: 2, rows: 200 }], { name: 'groups' });
  await runShell(sandbox.clusters.old, [
    `set_quota TYPE => THROTTLE, TABLE => '${TABLE}', LIMIT => '9000req/sec'`,
    `set_quota TYPE => THROTTLE, THROTTLE_TYPE => WRITE, USER => 'bob', TABLE => '${TABLE}', LIMIT => '5M/sec'`,
    "set_quota TYPE => SPACE, NAMESPACE => 'fast', LIMIT => '5G', POLICY => NO_INSERTS",
  ]);
  const before = await opened.cluster('old').readSurroundings([TABLE]);
  expect(before.quotas).toHaveLength(3);

  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [TABLE],
    name: 'groups',
    carry: ['quotas', 'groups'],
    cutover: { switchClients: 'switch-writers' },
    acceptWarnings: ACCEPTED,
  });
  await approveWhenReady(bench, workflowId);
  const report = await bench.hbase.waitForMigration(workflowId);
  await writer.stop();
  expect(report).toMatchObject({ phase: 'done', leaks: [] });
  expect(await writer.check(sandbox.clusters.new)).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  const after = await opened.cluster('new').readSurroundings([TABLE]);
  expect(after.quotas).toEqual(before.quotas);
  expect(after.groups).toContainEqual({ name: 'fast', servers: 1, tables: [TABLE] });
});
