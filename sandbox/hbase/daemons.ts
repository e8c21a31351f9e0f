import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { Failure } from '../../workflows/contract/failure.ts';
import { isAlive, type ProcessRecord, startRecorded } from '../host/processes.ts';
import { waitUntil } from '../host/wait-until.ts';
import { runAt } from '../network/hosts.ts';
import { getArchiveFlags } from './class-archives.ts';
import type { ClusterFolders } from './cluster-folders.ts';
import type { ClusterState, RegionServerPorts } from './cluster-state.ts';
import { listFurtherDataNodes, toProcessConf } from './conf.ts';
import type { HBaseInstallation } from './install.ts';
import { getJvmTuning, JVM_OPENS } from './jvm.ts';
import { getServerFlags } from './kerberos-conf.ts';

/** The user as whom HDFS, HBase and the gateway commands act, whoever runs the sandbox. It is not a superuser. */
export const HDFS_USER = 'hbase';

/** A cluster about to run, or running. */
export interface ClusterPlace {
  stateDir: string;
  folders: ClusterFolders;
  installation: HBaseInstallation;
}

/** One JVM of a cluster and the daemons in it. */
export interface DaemonProcess {
  /** `control`, `regionserver-1` or `yarn`. It names the log, the process record and the ready file. */
  process: string;
  roles: string[];
  heapMb: number;
  /** Whether several region servers run in this JVM. */
  isShared?: boolean;
}

/**
 * Daemons that tests never kill separately share one JVM, which saves memory and start-up time. Each region server has
 * its own JVM, since fault tests kill them.
 */
export function getControlProcess({ isLarge, traits }: ClusterState): DaemonProcess {
  const roles = [
    'zookeeper',
    ...(traits?.hasStandby ? [] : ['namenode']),
    'datanode',
    ...(traits?.hasOwnMaster ? [] : ['master']),
  ];
  return { process: 'control', roles, heapMb: traits?.sharedRegionServers ? 2048 : isLarge ? 1024 : 448 };
}

export const MASTER_PROCESS: DaemonProcess = { process: 'master', roles: ['master'], heapMb: 384 };

/** One of the two NameNodes of a cluster with a standby. */
export function getNameNodeProcess(index: number): DaemonProcess {
  return { process: `namenode-${index}`, roles: [`namenode:nn${index}`], heapMb: 256 };
}

export function getRegionServerProcess(state: ClusterState, index: number): DaemonProcess {
  const ports = state.regionServers[index - 1];
  if (ports === undefined) {
    throw new Failure('internal', `cluster ${state.name} has no region server ${index}.`, { cluster: state.name });
  }
  if (index < (state.traits?.sharedRegionServers ?? 0)) {
    const message = `Region server ${index} of ${state.name} shares its JVM. Only the last one has its own.`;
    throw new Failure('sandbox.failed', message, { cluster: state.name });
  }
  return { process: `regionserver-${index}`, roles: [toRole(ports)], heapMb: state.isLarge ? 1536 : 576 };
}

function toRole({ port, infoPort }: RegionServerPorts): string {
  return `regionserver:${port}:${infoPort}`;
}

/**
 * A JVM that several region servers share is named `regionserver-0`, so that it starts with the same class archive
 * (AppCDS) as the JVMs of single servers.
 */
function getRegionServerProcesses(state: ClusterState): DaemonProcess[] {
  const { regionServers, traits } = state;
  if (traits?.sharedRegionServers === undefined) {
    return regionServers.map((_, position) => getRegionServerProcess(state, position + 1));
  }
  const roles = regionServers.slice(0, -1).map(toRole);
  const shared = { process: 'regionserver-0', roles, heapMb: 2048 + 100 * roles.length, isShared: roles.length > 1 };
  return [shared, getRegionServerProcess(state, regionServers.length)];
}

export function getYarnProcess(): DaemonProcess {
  return { process: 'yarn', roles: ['resourcemanager', 'nodemanager'], heapMb: 256 };
}

export function getProcesses(state: ClusterState): DaemonProcess[] {
  return [
    getControlProcess(state),
    ...(state.traits?.hasStandby ? [1, 2].map(getNameNodeProcess) : []),
    ...listFurtherDataNodes(state.traits).map((process) => ({ process, roles: ['datanode'], heapMb: 192 })),
    ...(state.traits?.hasOwnMaster ? [MASTER_PROCESS] : []),
    ...getRegionServerProcesses(state),
    ...(state.yarn !== undefined ? [getYarnProcess()] : []),
  ];
}

/** Name of a cluster's process in the records: `hbase/<cluster>/<process>`. */
export function toWhat(cluster: string, process?: string): string {
  return process === undefined ? `hbase/${cluster}` : `hbase/${cluster}/${process}`;
}

/** Returns when all daemons of the JVM are ready. */
export async function startAndWait(
  place: ClusterPlace,
  state: ClusterState,
  daemons: DaemonProcess,
): Promise<ProcessRecord> {
  const record = await startDaemons(place, state, daemons);
  await waitForDaemons({ folders: place.folders, daemons, record });
  return record;
}

async function startDaemons(
  place: ClusterPlace,
  { name, realm, serverJars = [], place: host, traits }: ClusterState,
  daemons: DaemonProcess,
): Promise<ProcessRecord> {
  const { folders, installation, stateDir } = place;
  const readyFile = getReadyFile(folders, daemons);
  await mkdir(folders.runDir, { recursive: true });
  await rm(readyFile, { force: true });
  // A killed daemon leaves its web server's temporary folders behind. Put them in the data folder, which is deleted.
  const tmpDir = join(folders.dataDir, 'tmp');
  await mkdir(tmpDir, { recursive: true });
  const what = toWhat(name, daemons.process);
  const login = realm === undefined ? [] : getServerFlags(folders.confDir, realm);
  const ownConf = listFurtherDataNodes(traits).includes(daemons.process)
    ? [toProcessConf(folders.confDir, daemons.process)]
    : [];
  // Region servers that share a JVM need JRuby's library for native calls. See SharedJvm.java.
  const nativeCalls = daemons.isShared ? [installation.jruby] : [];
  return startRecorded(stateDir, {
    what,
    ...runAt(host, installation.java.java, [
      ...getJvmFlags(place, daemons),
      ...getJvmTuning(traits),
      ...login,
      `-Djava.io.tmpdir=${tmpDir}`,
      `-Dsandbox.process=${what}`,
      'Daemons',
      readyFile,
      ...daemons.roles,
    ]),
    cwd: folders.clusterDir,
    // Pass the class path in the environment, not as an argument, so that `ps` stays readable.
    env: {
      CLASSPATH: [...installation.jars, ...ownConf, folders.confDir, ...serverJars, ...nativeCalls].join(':'),
      HADOOP_USER_NAME: HDFS_USER,
    },
    logFile: join(folders.logsDir, `${daemons.process}.log`),
    // Kill the daemons: their data is discarded anyway, and a graceful shutdown takes up to a minute.
    stopSignal: daemons.process === 'yarn' ? 'SIGTERM' : 'SIGKILL',
  });
}

function getJvmFlags(place: ClusterPlace, daemons: DaemonProcess): string[] {
  const { folders } = place;
  const logs = ['hbase', 'hadoop', 'yarn'].map((product) => `-D${product}.log.dir=${folders.logsDir}`);
  return [
    `-Xmx${daemons.heapMb}m`,
    '-XX:ReservedCodeCacheSize=240m',
    '-Djava.net.preferIPv4Stack=true',
    ...JVM_OPENS,
    ...getArchiveFlags(place, daemons.process),
    ...logs,
    `-Dlog4j2.configurationFile=${join(folders.confDir, 'log4j2-daemon.properties')}`,
    `-Dlog4j.configuration=file:${join(folders.confDir, 'log4j-daemon.properties')}`,
  ];
}

function getReadyFile(folders: ClusterFolders, daemons: DaemonProcess): string {
  return join(folders.runDir, `${daemons.process}.ready`);
}

export function isReady(folders: ClusterFolders, daemons: DaemonProcess): boolean {
  return existsSync(getReadyFile(folders, daemons));
}

interface DaemonsToAwait {
  folders: ClusterFolders;
  daemons: DaemonProcess;
  record: ProcessRecord;
}

/** Waits until all daemons of the JVM serve. Throws `Failure('sandbox.failed')` with the end of the log. */
async function waitForDaemons({ folders, daemons, record }: DaemonsToAwait): Promise<void> {
  const probe = async (): Promise<true | undefined> => {
    if (isReady(folders, daemons)) return true;
    if (isAlive(record)) return undefined;
    const logTail = await readEnd(record.logFile);
    const message = `${record.what} ended while it started. Log: ${record.logFile}`;
    // `startSandbox` removes the log after a failure, and a test runner prints only an error and its cause.
    throw new Failure('sandbox.failed', message, { logTail }, { cause: new Error(logTail) });
  };
  await waitUntil(probe, { what: record.what, timeoutMs: 240_000, describe: () => readEnd(record.logFile) });
}

/** Omits Java stack frames, which would push the error message out of the tail. */
async function readEnd(logFile: string | undefined): Promise<string> {
  if (logFile === undefined) return '';
  return (await readFile(logFile, 'utf8')).replaceAll(/^\tat .*\n/gm, '').slice(-1000);
}
