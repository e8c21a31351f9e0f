import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createHandle } from '../../../sandbox/hbase/started-cluster.ts';
import { signal, startRecorded } from '../../../sandbox/host/processes.ts';
import { waitUntil } from '../../support/wait-until.ts';

test('a cluster of the sandbox has its quorum, and pauses and resumes a region server', async () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'handle-'));
  const program = { command: 'sleep', args: ['600'], cwd: stateDir, env: {}, logFile: join(stateDir, 'log') };
  const server = startRecorded(stateDir, { what: 'hbase/old/regionserver-1', ...program });
  onTestFinished(() => {
    signal(server, 'SIGKILL');
    rmSync(stateDir, { recursive: true });
  });
  const state = { name: 'old', ports: { zooKeeper: 2181 }, regionServers: [{}] };
  const cluster = createHandle({ stateDir, folders: {} } as never, state as never, [server]);
  const isStopped = () =>
    execFileSync('ps', ['-o', 'stat=', '-p', String(server.pid)], { encoding: 'utf8' }).includes('T');

  expect(cluster).toMatchObject({ zkQuorum: '127.0.0.1:2181', clusterKey: '127.0.0.1:2181:/hbase' });
  cluster.pauseRegionServer(1);
  await waitUntil('the server is stopped', async () => isStopped(), 20_000);
  cluster.resumeRegionServer(1);
  await waitUntil('the server runs again', async () => !isStopped(), 20_000);
});
