import { mkdtemp, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { SESSION_VARIABLE } from '../../../sandbox/host/session-processes.ts';
import { loadTables, startWriter } from '../../../sandbox/index.ts';
import { toEnterFile } from '../../../sandbox/network/hosts.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { useHosts } from '../profiles/hosts-world.ts';
import { expectOnlyNamedWritesLost } from './named-losses.ts';
import { ACCEPTED_BOTH_WAYS, createOperator } from './operator.ts';

const QUICK = {
  'zookeeper.session.timeout': 20_000,
  'replication.sleep.before.failover': 500,
  'replication.source.maxretriesmultiplier': 5,
};

const profile = useHosts({ hbaseSite: { old: QUICK } });

/** Other writers run on the host of the source's servers, from which the target is cut off here. */
async function startWriterOnGateway(table: string) {
  const { stateDir, clusters } = profile.sandbox;
  const binDir = await mkdtemp(path.join(stateDir, 'on-gateway-'));
  const program = path.join(clusters.old.binDir, 'hbase');
  const words = [toEnterFile(stateDir, 'old-gateway'), 'env', `${SESSION_VARIABLE}=${stateDir}`, program];
  await writeFile(path.join(binDir, 'hbase'), `#!/bin/sh\nexec ${words.map(toShellWord).join(' ')} "$@"\n`, {
    mode: 0o755,
  });
  await loadTables(clusters.old, [{ name: table, regions: 3, rows: 300 }]);
  const tables = [{ name: table, preloadedRows: 300 }];
  return startWriter({ stateDir, cluster: { ...clusters.old, binDir }, other: clusters.new, tables, rate: 10 });
}

test('a killed source loses only the writes that the failover has named', { timeout: 1_200_000 }, async () => {
  const { sandbox, bench } = profile;
  const { clusters, links } = sandbox;
  const name = newNamespace();
  const table = `${name}:t`;
  await using writer = await startWriterOnGateway(table);
  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED_BOTH_WAYS };
  const { workflowId } = await bench.hbase.startReplication(request);
  const operator = createOperator(bench, workflowId);
  const standing = await operator.until('the standing replication', ({ phase }) => phase === 'replicating');
  await writer.waitForAcknowledged(200, 120_000);
  // The safe time passes the compare only after the watch has made each of its checks, and a probe has arrived.
  const comparedMs = standing.tables[0]!.verification!.provenUntilMs;
  const readSafeMs = async () =>
    Date.parse(JSON.parse((await runCli(bench, ['status', workflowId, '--json'])).stdout).arrivedUntil);
  await expect.poll(readSafeMs, { timeout: 180_000, interval: 5_000 }).toBeGreaterThan(comparedMs);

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
  expect(provenMs).toBeGreaterThan(comparedMs);
  expect(cutMs - provenMs).toSatisfy((ageMs: number) => ageMs > 0 && ageMs < 60_000);
  expect(await operator.run('failover', '--digest', failover!.digest)).toContain('close the network from old to new');
  await writer.unfence();
  await writer.setRate(10);
  await writer.waitForAcknowledged(30, 120_000);
  expect((await operator.refuse('failback')).stderr).toContain('old has not answered yet');

  // The writer's host is on the source's side of the network, which is closed now as the run asks.
  await writer.setRate(0);
  await writer.fence();
  await links!.healLinks();
  await links!.breakLink('old to new', 'cut');
  await Promise.all(servers.map((index) => clusters.old.startRegionServer(index)));
  await operator.until("the source's return", (status) => status.failover?.returned !== undefined);
  await links!.healLinks();
  await writer.unfence();
  await writer.setRate(10);
  const secured = await operator.until(
    'the export',
    (status) =>
      status.phase === 'failed-over' && status.failover?.unshipped !== undefined && status.leaks !== undefined,
  );
  expect(secured.failover).toMatchObject({ returned: { wasCutOff: true }, unshipped: { tables: [{ table }] } });
  await using onOld = openPlainClient(clusters.old);
  expect(await onOld.run(`plain_admin.getDescriptor(table_name('${table}')).isReadOnly`)).toBe('true');
  expect(await onOld.run('plain_admin.listReplicationPeers.size')).toBe('0');

  await operator.run('failback', '--switch-clients', 'switch-writers');
  // A delete that never arrived hides the versions that a repair writes, and then only a copy helps.
  const compared = await operator.until('the compare', ({ phase }) => phase === 'awaiting-approval');
  if (compared.tables[0]!.phase === 'mismatch') await operator.run('retry', table);
  await operator.approve();
  const report = await bench.hbase.waitForMigration(workflowId);
  expect(report).toMatchObject({ phase: 'done', source: 'new', target: 'old', leaks: [] });
  await writer.waitForAcknowledged(20);
  await writer.stop();
  expect(await operator.run('report')).toMatch(/Failover, old → new: confirmed by .*Cutover \d, new → old: cut-over/s);

  expect(await expectOnlyNamedWritesLost({ writer, failover: secured.failover!, ...clusters }, 'old')).not.toEqual([]);
  expect(await bench.findNewLeaks()).toEqual([]);
});
