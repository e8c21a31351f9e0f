import { readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { parse, parseDocument, stringify } from 'yaml';
import type { HBaseCluster } from '../../../activities/hbase/cluster.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { toldRun } from '../../support/describe-run.ts';
import type { Bench } from '../support.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';

/** The shared sandbox, with backup roots that no other test looks into: an expiry and damage are about a whole root. */
export interface OwnRoots {
  sandbox: SandboxDescription;
  /** By their names in the clusters file: on HDFS of the cluster `new`, on the disk that all gateways share, and in each bucket. */
  uris: { own: string; local: string; [storage: string]: string };
}

export async function makeOwnRoots(sandbox: SandboxDescription, namespace: string): Promise<OwnRoots> {
  const { clusters, stateDir, clustersFile, environment, buckets } = sandbox;
  const document = parse(await readFile(clustersFile, 'utf8')) as { storageRoots: Record<string, { uri: string }> };
  const uris = {
    own: new URL(`/backups-${namespace}`, clusters.new.rootDir).href,
    local: `file://${path.join(stateDir, 'storage', namespace)}`,
    ...Object.fromEntries(Object.entries(buckets).map(([name, uri]) => [name, `${uri}/backups-${namespace}`])),
  };
  for (const [name, uri] of Object.entries(uris)) document.storageRoots[name] = { uri };
  const file = path.join(stateDir, `clusters-${namespace}.yaml`);
  await writeFile(file, stringify(document), { mode: 0o600 });
  return {
    sandbox: { ...sandbox, clustersFile: file, environment: { ...environment, TEMPORAL_HBASE_CLUSTERS: file } },
    uris,
  };
}

/** Changes one value of a test's own clusters file, before its worker starts. */
export async function setInClustersFile(
  { clustersFile }: SandboxDescription,
  keys: string[],
  value: string,
): Promise<void> {
  const document = parseDocument(await readFile(clustersFile, 'utf8'));
  document.setIn(keys, value);
  await writeFile(clustersFile, String(document));
}

/** The command `hdfs` on the cluster that has the root `own`. The user `hdfs` is its superuser. */
export function runHdfs({ clusters }: SandboxDescription, user: string, args: string[]): Promise<string> {
  const env = { ...process.env, HADOOP_USER_NAME: user };
  return runProgramOrFail([path.join(clusters.new.binDir, 'hdfs'), ...args], { timeoutMs: 120_000, env });
}

export async function removeOwnRoots({ sandbox, uris }: OwnRoots, { files }: HBaseCluster): Promise<void> {
  for (const uri of Object.values(uris)) await files.remove(uri, { recursive: true });
  await rm(sandbox.clustersFile, { force: true });
}

/** Waits for the run of a schedule that comes after `known` others, and answers its result. */
export async function waitForFiring<T>({ temporal }: Bench, { id, known }: { id: string; known: number }): Promise<T> {
  const handle = temporal.schedule.getHandle(id);
  const action = await waitUntil(async () => (await handle.describe()).info.recentActions[known]?.action, {
    what: `${id} to fire`,
    timeoutMs: 150_000,
  });
  return toldRun<T>(temporal.workflow.getHandle(action.workflow.workflowId));
}

/** Nothing runs of it; a paused schedule starts nothing either. */
export async function waitUntilIdle({ temporal }: Bench, id: string): Promise<void> {
  const handle = temporal.schedule.getHandle(id);
  const isIdle = async () => ((await handle.describe()).info.runningActions.length === 0 ? true : undefined);
  await waitUntil(isIdle, { what: `no run of ${id}`, timeoutMs: 120_000 });
}

/** Drops what a test has made on a cluster, tables and namespaces. */
export async function dropNamespaces(cluster: HBaseCluster, namespaces: string[]): Promise<void> {
  const ours = (name: string) => namespaces.includes(name.split(':')[0] ?? '');
  for (const table of (await cluster.listTables()).filter(ours)) {
    if ((await cluster.readTable(table))?.enabled) await cluster.disableTable(table);
    await cluster.deleteTable(table);
  }
  for (const name of (await cluster.listNamespaces()).filter(ours)) await cluster.deleteNamespace(name);
}
