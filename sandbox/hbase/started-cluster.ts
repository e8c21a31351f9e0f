import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { Failure } from '../../workflows/contract/failure.ts';
import {
  isAlive,
  type ProcessRecord,
  removeRecord,
  signal,
  stopProcess,
  stopRecordedProcesses,
} from '../host/processes.ts';
import type { HBaseLineName } from '../host/versions.ts';
import type { ClusterState } from './cluster-state.ts';
import { toDefaultFs, toHost } from './conf.ts';
import { type ClusterPlace, getRegionServerProcess, startDaemons, toWhat, waitForDaemons } from './daemons.ts';

/** A running cluster of the sandbox. Region servers are numbered from 1. */
export interface StartedHBaseCluster extends AsyncDisposable {
  readonly name: string;
  readonly line: HBaseLineName;
  /** Folder of the gateway commands `hbase`, `hadoop`, `hdfs`, `yarn`. */
  readonly binDir: string;
  readonly confDir: string;
  readonly logsDir: string;
  /** `127.0.0.1:<port>`: the cluster key without its znode. */
  readonly zkQuorum: string;
  /** `127.0.0.1:<port>:/hbase`, as `add_peer` takes it; `localhost` for both where clients log in. */
  readonly clusterKey: string;
  /** `hdfs://127.0.0.1:<port>/hbase`. */
  readonly rootDir: string;
  /** `hdfs://127.0.0.1:<port>`, or its nameservice. */
  readonly defaultFs: string;
  readonly regionServers: number;
  /** The JVMs of this cluster with pid and start time, as they are now. */
  readonly processes: readonly ProcessRecord[];
  /** Stops every process of the cluster and removes its data; logs and conf stay. Idempotent. */
  stop(): Promise<void>;
  /** kill -9, as a crash. The master notices after the session time-out of 8 s. */
  killRegionServer(index: number): Promise<void>;
  /** Starts a killed region server again, at the same port; returns when it serves. */
  startRegionServer(index: number): Promise<void>;
  /** SIGSTOP, as a long garbage collection. After the session time-out the master takes the server for dead. */
  pauseRegionServer(index: number): void;
  /** SIGCONT. A server that was taken for dead aborts. */
  resumeRegionServer(index: number): void;
}

export function createHandle(place: ClusterPlace, state: ClusterState, records: ProcessRecord[]): StartedHBaseCluster {
  const processes = [...records];
  const defaultFs = toDefaultFs(state);
  const zkQuorum = `${toHost(state)}:${state.ports.zooKeeper}`;
  const stop = () => stopCluster(place, state);
  return {
    name: state.name,
    line: state.line,
    binDir: place.folders.binDir,
    confDir: place.folders.confDir,
    logsDir: place.folders.logsDir,
    zkQuorum,
    clusterKey: `${zkQuorum}:/hbase`,
    rootDir: `${defaultFs}/hbase`,
    defaultFs,
    regionServers: state.regionServers.length,
    get processes() {
      return processes.filter(isAlive);
    },
    stop,
    [Symbol.asyncDispose]: stop,
    killRegionServer: async (index) => {
      const record = getRegionServer(state, processes, index);
      await stopProcess(record, 10_000);
      await removeRecord(place.stateDir, record);
    },
    startRegionServer: async (index) => {
      processes.push(await startRegionServer({ place, state, processes, index }));
    },
    pauseRegionServer: (index) => signal(getRegionServer(state, processes, index), 'SIGSTOP'),
    resumeRegionServer: (index) => signal(getRegionServer(state, processes, index), 'SIGCONT'),
  };
}

async function stopCluster({ stateDir, folders }: ClusterPlace, state: ClusterState): Promise<void> {
  await stopRecordedProcesses(stateDir, { what: toWhat(state.name) });
  await rm(join(folders.clusterDir, 'cluster.json'), { force: true });
  await rm(folders.dataDir, { recursive: true, force: true });
}

interface RegionServerToStart {
  place: ClusterPlace;
  state: ClusterState;
  processes: readonly ProcessRecord[];
  index: number;
}

async function startRegionServer({ place, state, processes, index }: RegionServerToStart): Promise<ProcessRecord> {
  const daemons = getRegionServerProcess(state, index);
  const what = toWhat(state.name, daemons.process);
  if (processes.some((record) => record.what === what && isAlive(record))) {
    throw new Failure('sandbox.failed', `${what} is already running; kill it first.`, { cluster: state.name });
  }
  const record = await startDaemons(place, state, daemons);
  await waitForDaemons({ folders: place.folders, daemons, record });
  return record;
}

function getRegionServer(state: ClusterState, processes: readonly ProcessRecord[], index: number): ProcessRecord {
  const what = toWhat(state.name, getRegionServerProcess(state, index).process);
  const record = processes.findLast((candidate) => candidate.what === what);
  if (record !== undefined && isAlive(record)) return record;
  throw new Failure('sandbox.failed', `${what} is not running.`, { cluster: state.name });
}
