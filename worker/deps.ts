import { randomBytes } from 'node:crypto';
import { getClient } from '@temporalio/activity';
import type { StepDeps } from '../activities/step/deps.ts';
import { Failure } from '../workflows/contract/failure.ts';
import type { HBaseCluster } from '../activities/hbase/cluster.ts';
import { loadAgentScript } from '../activities/hbase/agent-script.ts';
import { withWorkerScope } from '../activities/hbase/request-scope.ts';
import { readAmbariKey } from '../activities/hbase/ambari-key.ts';
import { createRealCluster } from '../activities/hbase/real-cluster.ts';
import { digestCluster } from '../activities/inventory/digest.ts';
import type { Neighbours } from '../activities/hbase/nameservices.ts';
import type { ClusterConfig, Inventory } from '../activities/inventory/inventory.ts';
import type { Jobs } from '../activities/jobs/jobs.ts';
import { createJobs } from '../activities/jobs/remote-jobs.ts';
import { readSurvival } from '../activities/jobs/survival.ts';
import type { RunRecords } from '../activities/run-record/run-record.ts';
import { toStateDir } from '../activities/run-record/state-folder.ts';
import { createRunRecords } from '../activities/run-record/run-records.ts';
import { createConnectionPool } from '../activities/ssh/connection-pool.ts';
import { createGateway, type Gateway } from '../activities/ssh/gateway.ts';
import { listScheduledWork } from './list-scheduled-work.ts';
import { listScheduledSets, readScheduledInput, readSetSchedules } from './read-set-schedules.ts';
import type { ClusterName } from '../workflows/contract/names.ts';
import { createRuntimeMetrics } from './metrics.ts';
import { runNamedCommand } from './named-command.ts';
import { readWaitAttribute } from './read-wait-attribute.ts';
import { formatKnownNames } from '../activities/inventory/known-names.ts';

/** The dependencies of steps, wired to real clusters. Each connection is opened on first use. */
export interface ConnectedDeps extends StepDeps {
  /** Ends agents and connections; remote jobs continue. The next use connects again. */
  close(): Promise<void>;
}

const ENTRIES = { 'fence-guard': 'guard', 'disk-guard': 'disk_guard', mapper: 'mapper_job' } as const;

/** The gateway and the clients of one cluster, created once per worker process. */
interface ClusterParts {
  gateway: Gateway;
  cluster: HBaseCluster;
  identify(): Promise<string>;
  /** The Hadoop configuration on the cluster's gateway. */
  settings(): Promise<Record<string, string>>;
  runs(): Promise<RunRecords>;
  jobs(): Promise<Jobs>;
}

export function createDeps(inventory: Inventory): ConnectedDeps {
  let pool = createConnectionPool();
  const parts = new Map<ClusterName, ClusterParts>();
  const neighbours: Neighbours = {
    names: [...inventory.clusters.keys()],
    readSettings: (name) => partsOf(name).settings(),
  };
  const partsOf = (name: ClusterName): ClusterParts => {
    const known = parts.get(name);
    if (known !== undefined) return known;
    const made = connectParts(createGateway(pool, requireCluster(inventory, name)), neighbours);
    parts.set(name, made);
    return made;
  };
  return {
    inventory,
    identify: (name) => partsOf(name).identify(),
    cluster: async (name) => partsOf(name).cluster,
    jobs: (name) => partsOf(name).jobs(),
    runs: (name) => partsOf(name).runs(),
    runCommand: (name, call) => runNamedCommand({ inventory, name, call, gatewayOf: (of) => partsOf(of).gateway }),
    writePrivateFile: (name, file, content) => writePrivateFile(partsOf(name).gateway, { file, content }),
    readSurvival: (name) => readSurvival(requireCluster(inventory, name)),
    metrics: createRuntimeMetrics(),
    readSchedules: (set) => readSetSchedules(getClient(), set),
    readScheduledInput: (of) => readScheduledInput(getClient(), of),
    listScheduledSets: () => listScheduledSets(getClient()),
    listScheduledWork: () => listScheduledWork(getClient()),
    readWaitAttribute,
    quietUntilMs: new Map(),
    mintId: () => randomBytes(5).toString('hex'),
    nowMs: () => Date.now(),
    async close() {
      const open = [...parts.values()];
      const opened = pool;
      parts.clear();
      pool = createConnectionPool();
      await Promise.all(open.map(({ cluster }) => cluster.close()));
      await opened.close();
    },
  };
}

function requireCluster(inventory: Inventory, name: ClusterName): ClusterConfig {
  const config = inventory.clusters.get(name);
  if (config !== undefined) return config;
  const known = formatKnownNames(inventory, 'clusters');
  throw new Failure('cluster.unknown', `${inventory.file} has no cluster "${name}"; known clusters: ${known}`, {
    cluster: name,
  });
}

function connectParts(gateway: Gateway, neighbours: Neighbours): ClusterParts {
  const config = gateway.cluster;
  const { ambari } = config.overrides;
  const readClusterKey = ambari && remember(() => readAmbariKey({ place: ambari, cluster: config.name }));
  const cluster = createRealCluster(gateway, { neighbours, readClusterKey });
  const see = remember(async () => {
    const { clusterId, homeDir } = await cluster.readIdentity();
    return { clusterId, stateDir: toStateDir({ stateDir: config.stateDir, homeDir }) };
  });
  return {
    gateway,
    cluster,
    identify: async () => digestCluster(config, await see()),
    settings: remember(async () => (await cluster.readIdentity()).settings),
    runs: remember(async () => createRunRecords({ cluster, stateDir: (await see()).stateDir })),
    jobs: remember(async () =>
      createJobs({
        gateway,
        files: cluster.files,
        runsDir: `${(await see()).stateDir}/runs`,
        agentScript: (kind) => loadAgentScript(ENTRIES[kind]),
        listApplications: (tag) => cluster.listApplications(tag),
        neighbours,
      }),
    ),
  };
}

/**
 * Calls `make` on first use and caches the result. A failure is not cached, since an unreachable cluster may come back.
 */
function remember<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => {
    made ??= withWorkerScope(make).catch((error: unknown) => {
      made = undefined;
      throw error;
    });
    return made;
  };
}

async function writePrivateFile(
  gateway: Gateway,
  { file, content }: { file: string; content: string },
): Promise<string> {
  const path = `${gateway.cluster.workDir}/private/${file}`;
  await gateway.upload({ path, content, mode: 0o600 });
  return path;
}
