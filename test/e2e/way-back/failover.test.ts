import { expect, test } from 'vitest';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { useHosts } from '../profiles/hosts-world.ts';
import { startTraffic } from '../support.ts';
import { expectOnlyNamedWritesLost } from './named-losses.ts';
import { ACCEPTED_BOTH_WAYS, createOperator } from './operator.ts';

const QUICK = {
  'zookeeper.session.timeout': 20_000,
  'replication.sleep.before.failover': 500,
  'replication.source.maxretriesmultiplier': 5,
};

const profile = useHosts({ hbaseSite: { old: QUICK } });

test('a killed source loses only the writes that the failover has named', { timeout: 1_200_000 }, async () => {
  const { sandbox, bench } = profile;
  const { clusters, links } = sandbox;
  const name = newNamespace();
  const table = `${name}:t`;
  await using writer = await startTraffic(bench, [{ name: table, regions: 3, rows: 300 }], { name, rate: 10 });
  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED_BOTH_WAYS };
  const { workflowId } = await bench.hbase.startReplication(request);
  const operator = createOperator(bench, workflowId);
  const standing = await operator.until('the standing replication', ({ phase }) => phase === 'replicating');
  await writer.waitForAcknowledged(200, 120_000);

  await links!.breakLink('old servers to new', 'cut');
  const cutMs = Date.now();
  await writer.waitForAcknowledged(30);
  // The writer has one thread, which would wait in a call to a cluster without servers.
  await writer.setRate(0);
  await writer.fence();
  await links!.breakLink('worker to old-gateway', 'half-open');
  const servers = [1, 2, 3];
  await Promise.all(servers.map((index) => clusters.old.killRegionServer(index)));

  const asked = await operator.refuse('failover', '--switch-clients', 'switch-writers');
  expect(asked.stderr).toContain(`${table}: every write before `);
  const { failover } = await bench.hbase.readStatus(workflowId);
  const provenMs = Date.parse(failover!.tables[0]!.provenUntil!);
  expect(provenMs).toBeGreaterThan(standing.tables[0]!.verification!.provenUntilMs);
  expect(cutMs - provenMs).toSatisfy((ageMs: number) => ageMs > 0 && ageMs < 60_000);
  expect(await operator.run('failover', '--digest', failover!.digest)).toContain('close the network from old to new');
  await writer.unfence();
  await writer.setRate(10);
  await writer.waitForAcknowledged(30, 120_000);
  expect((await operator.refuse('failback')).stderr).toContain('old has not answered yet');

  await links!.healLinks();
  await links!.breakLink('old servers to new', 'cut');
  await Promise.all(servers.map((index) => clusters.old.startRegionServer(index)));
  const secured = await operator.until(
    'the export',
    (status) =>
      status.phase === 'failed-over' && status.failover?.unshipped !== undefined && status.leaks !== undefined,
  );
  expect(secured.failover).toMatchObject({ returned: { wasCutOff: true }, unshipped: { tables: [{ table }] } });
  await links!.healLinks();
  await using onOld = openPlainClient(clusters.old);
  expect(await onOld.run(`plain_admin.getDescriptor(table_name('${table}')).isReadOnly`)).toBe('true');
  expect(await onOld.run('plain_admin.listReplicationPeers.size')).toBe('0');

  await operator.run('failback', '--switch-clients', 'switch-writers', '--max-write-pause', '60s');
  // A delete that never arrived hides the versions that a repair writes, and then only a copy helps.
  const compared = await operator.until('the compare', ({ phase }) => phase === 'awaiting-approval');
  if (compared.tables[0]!.phase === 'mismatch') await operator.run('retry', table);
  await operator.approve();
  const report = await bench.hbase.waitForMigration(workflowId);
  expect(report).toMatchObject({ phase: 'done', source: 'new', target: 'old', leaks: [] });
  await writer.waitForAcknowledged(20);
  await writer.stop();

  expect(await expectOnlyNamedWritesLost({ writer, failover: secured.failover!, ...clusters }, 'old')).not.toEqual([]);
  expect(await bench.findNewLeaks()).toEqual([]);
});
