import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { openPlainClient } from '../plain-client.ts';
import { holdLock } from './hold-lock.ts';
import { openClusters } from './open-clusters.ts';

/** The master tells its client the greater of these two limits. Their default is five minutes. */
const CLIENT_TIMEOUT_MS = 10_000;
const SITE = {
  'hbase.snapshot.master.timeout.millis': CLIENT_TIMEOUT_MS,
  'hbase.snapshot.master.timeoutMillis': CLIENT_TIMEOUT_MS,
};

test("HB261: the call for a snapshot lasts until the master has ended it, also after HBase's client gives up", async () => {
  await using sandbox = await startSandbox({ hbaseSite: { old: SITE } });
  await using opened = openClusters(sandbox.description.clustersFile);
  await using shell = openPlainClient(sandbox.clusters.old);
  const [cluster, gateway] = [opened.cluster('old'), opened.gateway('old')];
  await shell.run("require 'json'", "create 'orders', 'd'; fill 'orders', 'd', 1..5");
  const countLocks = () =>
    shell.run(
      "JSON.parse(plain_admin.getProcedures).count { |one| one['className'].end_with?('.LockProcedure') && one['state'] != 'SUCCESS' }",
    );
  const listSnapshots = () => shell.run('plain_admin.listSnapshots.map(&:getName).join');

  // The snapshot swaps its exclusive lock for a shared one. The second lock gets in between, so the snapshot hangs there.
  const first = await holdLock(gateway, 'orders');
  const outcome = cluster.takeSnapshot('late', 'orders').then(() => 'taken', String);
  await expect.poll(countLocks, { timeout: 60_000 }).toBe('2');
  const second = holdLock(gateway, 'orders');
  await expect.poll(countLocks, { timeout: 60_000 }).toBe('3');
  await first.release();
  await second;

  expect(await Promise.race([outcome, sleep(2 * CLIENT_TIMEOUT_MS, 'waiting')])).toBe('waiting');
  expect(await listSnapshots()).toBe('');
  await (await second).release();
  expect([await outcome, await listSnapshots()]).toEqual(['taken', 'late']);
});
