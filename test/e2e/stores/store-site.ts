import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { AgentClient } from '../../../activities/hbase/agent-client.ts';
import { createFileStore } from '../../../activities/hbase/real-cluster.ts';
import { createCall } from '../../../activities/hbase/verbs.ts';
import { installHBase } from '../../../sandbox/hbase/install.ts';
import { defaultCacheDir } from '../../../sandbox/host/folders.ts';
import { stopRecordedProcesses } from '../../../sandbox/host/processes.ts';
import { createLocalGateway } from '../../support/local-gateway.ts';
import { createGatewayHost } from '../../agent/gateway-host.ts';

/** A storage server of the sandbox, without its clusters. */
export async function startStorage(plan) {
  const stateDir = await mkdtemp(path.join(tmpdir(), 'thb-storage-'));
  await mkdir(path.join(stateDir, 'logs'));
  const storage = await plan({ stateDir, cacheDir: defaultCacheDir(), report: () => {}, hadoopVersions: ['3.4.3'] });
  await storage.start();
  return {
    ...storage,
    stateDir,
    [Symbol.asyncDispose]: async () => {
      await stopRecordedProcesses(stateDir);
      await rm(stateDir, { recursive: true, force: true });
    },
  };
}

/** A real agent with the real client of a store, and no HBase. */
export async function startAgent(line, { jars, settings }) {
  const host = await createGatewayHost(await installHBase(line), settings);
  const environment = { HBASE_CLASSPATH: jars.join(':') };
  const workDir = path.join(host.folder, 'work');
  const agent = new AgentClient(createLocalGateway({ hbase: host.hbase, workDir, environment }));
  const call = createCall(agent);
  return {
    host,
    environment,
    agent,
    call,
    files: createFileStore(call),
    [Symbol.asyncDispose]: async () => {
      await agent.close();
      await host.remove();
    },
  };
}
