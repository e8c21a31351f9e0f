import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { HBaseCluster, PeerQueues } from '../../../activities/hbase/cluster.ts';
import { startHBaseCluster } from '../../../sandbox/hbase/cluster.ts';
import type { HBaseLineName } from '../../../sandbox/host/versions.ts';
import { stopRecordedProcesses } from '../../../sandbox/host/processes.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { startTestSshd, type TestSshd } from '../../support/sshd.ts';
import { defineBackupVerbTests } from './backup-verb-tests.ts';
import { connectClusters, newNamespace, type OpenedClusters, toClusterConfig, withNamespace } from './open-clusters.ts';
import { defineLineageTests } from './lineage-tests.ts';
import { defineRowVersionTests } from './row-version-tests.ts';
import { defineVerbTests } from './verb-tests.ts';

const CLUSTER = 'classic';

/** Each verb on a cluster of a 1.x line, and what only these lines do. */
export function defineClassicLineTests(line: HBaseLineName): void {
  let stateDir: string;
  let sshd: TestSshd;
  let opened: OpenedClusters;

  beforeAll(async () => {
    stateDir = await mkdtemp(join(tmpdir(), `thb-${line}-`));
    const [started, server] = await Promise.all([
      startHBaseCluster({ name: CLUSTER, line, stateDir, regionServers: 2, multiwal: true }),
      startTestSshd(),
    ]);
    sshd = server;
    opened = connectClusters([toClusterConfig(started, { gateway: sshd.target(), stateDir })]);
  });

  afterAll(async () => {
    await opened?.[Symbol.asyncDispose]();
    await sshd?.stop();
    await stopRecordedProcesses(stateDir);
    await rm(stateDir, { recursive: true, force: true });
  });

  describe(`HBase ${line}`, () => {
    defineVerbTests(() => opened.cluster(CLUSTER));
    defineRowVersionTests(() => opened.cluster(CLUSTER));
    defineLineageTests(() => opened.cluster(CLUSTER));
    defineBackupVerbTests(() => ({ cluster: opened.cluster(CLUSTER), gateway: opened.gateway(CLUSTER) }));

    test('a new peer is disabled at once, and its queues have the newest WAL of every WAL group', async () => {
      const cluster = opened.cluster(CLUSTER);
      const tables = [{ table: 'shop:orders', families: ['a'] }];
      await cluster.addPeer({ id: 'p1', clusterKey: '127.0.0.1:1:/hbase', tables });
      expect(await cluster.listPeers()).toMatchObject([{ id: 'p1', enabled: false, replicateAll: false, tables }]);
      const { liveServers, queues, newestWals } = await waitUntil(() => readCoveringQueues(cluster, 'p1'), {
        what: 'a queue for every WAL group',
        timeoutMs: 60_000,
        describe: async () => JSON.stringify(await cluster.readPeerQueues('p1')),
      });
      expect(queues.map(({ server }) => server).toSorted()).toEqual(liveServers.toSorted());
      const measured = await cluster.measureQueuedWals('p1');
      expect(measured.filter(({ isNext }) => isNext)).toHaveLength(newestWals.length);
      for (const server of liveServers) {
        expect(newestWals.filter((wal) => wal.server === server).length).toBeGreaterThan(1);
      }
      const changed = [{ table: 'shop:orders', families: [] }];
      await cluster.setPeerTables('p1', changed);
      expect(await cluster.listPeers()).toMatchObject([{ tables: changed }]);
      await cluster.setPeerBandwidth('p1', 2 ** 20);
      expect(await cluster.listPeers()).toMatchObject([{ tables: changed, enabled: false, bytesPerSecond: 2 ** 20 }]);
      await cluster.setPeerBandwidth('p1', 0);
      expect((await cluster.listPeers())[0]).not.toHaveProperty('bytesPerSecond');
      await cluster.removePeer('p1');
      expect(await cluster.listPeers()).toEqual([]);
    });
  });

  describe(`a fence in progress on HBase ${line}, whose master does not list queued operations`, () => {
    test('the unfence waits for all operations on the table, which then is writable and stays so', async () => {
      const cluster = opened.cluster(CLUSTER);
      await withNamespace(cluster, newNamespace(), async (namespace) => {
        const [table, markPath] = [`${namespace}:t`, `/tmp/${namespace}/mark`];
        const splitKeys = Array.from({ length: 30 }, (_, i) => (i * 8 + 8).toString(16).padStart(2, '0'));
        await cluster.createTable({ table, families: [{ name: 'a' }], splitKeys });
        // Whoever changed the table first: the fences stand behind it while its regions reopen.
        const changes = [cluster.alterTable(table, { attributes: { OWNER_NOTE: 'x' } })];
        const [first] = await waitForWork(cluster, table, []);
        changes.push(...[1, 2].map(() => cluster.alterTable(table, { readOnly: true }, { markPath })));
        // A fence that finds the mark fails at once, so its failure needs a handler already now.
        const settled = Promise.allSettled(changes);
        await waitForWork(cluster, table, [first]);
        await cluster.files.create(markPath, '{}');
        await cluster.giveBack(table, { readOnly: false, enable: false });
        expect(await cluster.readTable(table)).toMatchObject({ readOnly: false });
        expect(await cluster.probeFence(table)).toMatchObject({ rejected: 0, unknown: [] });
        await settled;
        expect(await cluster.readTableLocks([table])).toEqual([{ table, waitsFor: [] }]);
        expect(await cluster.probeFence(table)).toMatchObject({ rejected: 0, unknown: [] });
        await cluster.files.remove(`/tmp/${namespace}`, { recursive: true });
      });
    });
  });
}

/** Procedures of the table that the master lists, but for `known`; or the fence is through already. */
function waitForWork(cluster: HBaseCluster, table: string, known: (string | undefined)[]): Promise<string[]> {
  return waitUntil(
    async () => {
      const [locks] = await cluster.readTableLocks([table]);
      const found = locks?.waitsFor.filter((work) => work.includes('Procedure') && !known.includes(work)) ?? [];
      return found.length > 0 || (await cluster.readTable(table))?.readOnly === true ? found : undefined;
    },
    { what: `a change of ${table} under way`, timeoutMs: 60_000, pollMs: 20 },
  );
}

async function readCoveringQueues(cluster: HBaseCluster, id: string): Promise<PeerQueues | undefined> {
  const found = await cluster.readPeerQueues(id);
  const held = new Set(found.queues.flatMap(({ wals }) => wals.map(({ name }) => name)));
  return found.newestWals.every(({ name }) => held.has(name)) ? found : undefined;
}
