import { expect, test } from 'vitest';
import { ESTATE_NAMESPACES } from '../../../sandbox/estate-tables.ts';
import { getClusterFolders, readClusterState } from '../../../sandbox/hbase/cluster-state.ts';
import type { StartedHBaseCluster } from '../../../sandbox/hbase/started-cluster.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { startStockClient, UNHARMED, withoutRepeats } from '../../support/stock-client/start-stock-client.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { tellCutover } from '../bound/waves.ts';
import { listAborts, listTraces, REDIRECTED } from '../hold/traces.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { type Bench, openBench, waitForStatus } from '../support.ts';
import { readDigests, TABLES } from './all-tables.ts';
import { keepLogs } from './keep-logs.ts';

/** Each wave has a table in use. The clients of both lines know only the source. */
const IN_USE = { old: ['shop:t00', 'billing:t04', 'logs:t02'], new: ['billing:t19', 'crm:t01'] };
const QUIET = TABLES.filter((table) => ![...IN_USE.old, ...IN_USE.new].includes(table));
const MAX_APPROVALS = 3;
/** Forty servers share this machine's cores, so its speed decides the pause. `test/e2e/bound` has the default bound. */
const CUTOVER = { ...REDIRECTED.cutover, maxWritePause: '60s' };
/**
 * On shared cores, a server may need more than a default client's 60 s to close its regions, also those of tables that
 * no run has touched. So these clients wait five minutes. Those of `test/e2e/hold` have the defaults.
 */
const CLIENT = {
  pauseMs: 2_000,
  settings: { 'hbase.client.scanner.timeout.period': 300_000, 'hbase.client.retries.number': 25 },
};

test(
  'thirty servers move in four waves, through a rolling restart and a killed server',
  { timeout: 3 * 3_600_000 },
  async () => {
    await using sandbox = await startSandbox({ like: 'estate', pinnedTemporal: true });
    await using _logs = keepLogs(sandbox, 'thirty-servers');
    await using onOld = openPlainClient(sandbox.clusters.old);
    await using onNew = openPlainClient(sandbox.clusters.new);
    await using bench = await openBench(sandbox.description, 'thirty');
    expect(await onOld.run('plain_admin.isBalancerEnabled')).toBe('true');
    const loaded = await readDigests(onOld, QUIET);
    await using older = await startStockClient(bench.sandbox, { ...CLIENT, table: IN_USE.old.join() });
    await using newer = await startStockClient(bench.sandbox, { ...CLIENT, table: IN_USE.new.join(), jarsOf: 'new' });
    let hasKilled = false;
    const expectUnharmed = async (after: string) => {
      const reports = await Promise.all([older, newer].map((client) => waitForProgress(client, after)));
      log(`longest calls until after ${after}: ${reports.map((one) => one.longestCallMs).join(' and ')} ms`);
      expect.soft(hasKilled ? reports.map(withoutRepeats) : reports, after).toMatchObject([UNHARMED, UNHARMED]);
    };

    const shop = await startWave(bench, 'shop');
    await waitFor(bench, shop, 'the copy', ({ phase }) => phase === 'copying');
    await expectUnharmed('the first reopening');
    await cutOver(bench, shop);
    await expectUnharmed('the first wave');

    // The first half of the servers restarts during the copy, and the second half when every table has its proof.
    const billing = await startWave(bench, 'billing');
    await waitFor(bench, billing, 'the copy', ({ phase }) => phase === 'copying');
    const state = await readClusterState(getClusterFolders(sandbox.stateDir, 'old'));
    const shared = state!.regionServers.slice(0, -1).map(({ port }) => `localhost:${port}`);
    const stopped = await restartInTurn(onOld, shared.slice(0, 15));
    await waitFor(bench, billing, 'the gate', ({ canCutOver }) => canCutOver);
    stopped.push(...(await restartInTurn(onOld, shared.slice(15))));
    await cutOver(bench, billing);
    await expectUnharmed('the rolling restart');

    const logs = await startWave(bench, 'logs');
    await waitFor(bench, logs, 'the gate', ({ canCutOver }) => canCutOver);
    await killAndStart(sandbox.clusters.old);
    hasKilled = true;
    await expectUnharmed('the killed server');
    await cutOver(bench, logs);

    await cutOver(bench, await startWave(bench, 'crm'));
    await expectUnharmed('the last wave');
    const checked = [await older.check('new'), await newer.check('new')];
    expect.soft(checked.map(withoutRepeats)).toEqual([UNHARMED, UNHARMED]);
    expect.soft(await readDigests(onNew, QUIET)).toEqual(loaded);
    for (const namespace of ESTATE_NAMESPACES) await endRedirect(bench, `migrate-${namespace}`);
    for (const shell of [onOld, onNew]) expect.soft(await listTraces(shell, [...TABLES, 'hbase:meta'])).toEqual([]);
    // A stopped server's threads stay in the shared JVM, and one that wakes up without ZooKeeper logs an abort.
    const aborts = (await listAborts(sandbox)).filter((line) => !stopped.some((name) => line.includes(`${name}:`)));
    expect([await bench.findNewLeaks(), aborts]).toEqual([[], []]);
  },
);

function log(text: string): void {
  console.log(`${new Date().toISOString()} ${text}`);
}

/** A stalled client fails the test. The run still goes on, since its later steps would otherwise cost another hour. */
async function waitForProgress(client: Awaited<ReturnType<typeof startStockClient>>, after: string) {
  try {
    return await client.waitForProgress();
  } catch (stall) {
    log(`after ${after}: ${String(stall)}`);
    expect.soft(stall, after).toBeUndefined();
    return client.waitForProgress();
  }
}

async function startWave(bench: Bench, namespace: string): Promise<string> {
  const request = { ...REDIRECTED, cutover: CUTOVER, tables: [`${namespace}:*`], name: namespace };
  return (await bench.hbase.startMigration(request)).workflowId;
}

async function waitFor(bench: Bench, workflowId: string, what: string, is: (status: MigrationStatus) => boolean) {
  const status = await waitForStatus(bench, workflowId, { what, is, timeoutMs: 30 * 60_000, pollMs: 2_000 });
  log(`${workflowId}: ${what}`);
  return status;
}

/**
 * Writes may pause only once. Until HBase has handed over the queue of a dead server (HB14), the run may
 * refuse an approval before it pauses any write. Its operator then approves again.
 */
async function cutOver(bench: Bench, workflowId: string): Promise<void> {
  for (let at = 0; ; at += 1) {
    const { evidenceDigest } = await waitFor(bench, workflowId, 'the gate', ({ canCutOver }) => canCutOver);
    await bench.hbase.approveCutover(workflowId, { by: 'test', digest: evidenceDigest! });
    const hasEnded = ({ cutovers }: MigrationStatus) => cutovers[at]?.outcome !== undefined;
    const attempt = (await waitFor(bench, workflowId, 'the attempt', hasEnded)).cutovers[at];
    if (attempt.outcome === 'cut-over') break;
    log(JSON.stringify(attempt));
    expect([attempt.failure?.code, attempt.pausedAt]).toEqual(['cutover.too-slow', undefined]);
    expect(at + 1).toBeLessThan(MAX_APPROVALS);
  }
  const status = await waitFor(bench, workflowId, 'the redirect alone', ({ phase }) => phase === 'redirecting');
  tellCutover(status);
  expect(status.notices.filter(({ message }) => message.includes('compared whole'))).toEqual([]);
}

async function endRedirect(bench: Bench, workflowId: string): Promise<void> {
  await bench.hbase.clientsSwitched(workflowId, 'test');
  expect(await waitFor(bench, workflowId, 'its end', ({ phase }) => phase === 'done')).toMatchObject({ leaks: [] });
}

/**
 * As HBase's `rolling-restart.sh` does by default: each server closes its regions and stops, and the sandbox starts it again.
 *
 * @returns the full names of the servers that have stopped.
 */
async function restartInTurn(shell: PlainClient, servers: string[]): Promise<string[]> {
  const stopped: string[] = [];
  for (const server of servers) {
    const before = await shell.run(`start_code '${server}'`);
    stopped.push(`${server.replace(':', ',')},${before}`);
    await shell.run(`plain_admin.stopRegionServer('${server}')`);
    const isBack = async () => ![before, ''].includes(await shell.run('sleep 1', `start_code '${server}'`));
    await waitUntil(`${server} is back`, isBack, 300_000);
    await waitUntil(
      'all regions are open',
      async () => (await shell.run('sleep 1', 'recovering?')) === 'false',
      300_000,
    );
  }
  log(`restarted ${servers.length} servers`);
  return stopped;
}

/** Only the last server has a JVM of its own. */
async function killAndStart(cluster: StartedHBaseCluster): Promise<void> {
  await cluster.killRegionServer(cluster.regionServers);
  await cluster.startRegionServer(cluster.regionServers);
}
