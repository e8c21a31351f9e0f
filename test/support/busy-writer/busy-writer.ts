/** A writer in Java that batches, for rates that the sandbox's own writer does not reach. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { parse, stringify } from 'yaml';
import { installExtras } from '../../../sandbox/hbase/install-extras.ts';
import { installClusterJdk } from '../../../sandbox/hbase/cluster-jdk.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';

/** `mixed` is `uniform` with 5 % deletes and hot counters. */
export const WORKLOADS = ['uniform', 'mixed', 'zipfian', 'rising', 'client-clock', 'back-dated'] as const;
/** `tied` stamps by whole seconds, so that its rows depend on the order of arrival. */
export type Workload = (typeof WORKLOADS)[number] | 'tied';

/** The command of the clusters file that switches the writer. */
export const SWITCH_COMMAND = 'switch-busy-writer';
const YCSB = { name: 'ycsb', what: 'the generators of YCSB', artifacts: ['site.ycsb:core:0.17.0'] };
const SWITCH_SCRIPT = `sed 's/.*"to": *"\\([a-z]*\\)".*/\\1/' > "$0.next" && mv "$0.next" "$0"`;

export interface InstalledWriter {
  /** The sandbox, whose clusters file also has the switch command. */
  sandbox: SandboxDescription;
  /** Creates and fills a table of 16 regions on `old`. One writer runs at a time. */
  start(table: { name: string; workload: Workload; rows: number }): Promise<BusyWriter>;
}

export interface BusyWriter extends AsyncDisposable {
  readonly table: string;
  /** With 0 it resolves when every write is acknowledged. */
  setRate(perSecond: number): Promise<void>;
  /** `longestStallMs` is that of a batch since the last call. */
  readCounts(): Promise<{ written: number; longestStallMs: number; cluster: string }>;
  /** By the ledger and a plain scan. Stop the writes first. */
  countWrongRows(cluster: string): Promise<number>;
  switchTo(cluster: string): Promise<void>;
  /** A command of `PlainAdmin.java`. */
  ask(command: string): Promise<string>;
}

export async function installBusyWriter(sandbox: SandboxDescription): Promise<InstalledWriter> {
  const folder = path.join(sandbox.stateDir, 'busy-writer');
  await mkdir(folder, { recursive: true });
  const hbase = path.join(sandbox.clusters.old.binDir, 'hbase');
  const ycsb = (await installExtras(YCSB)).filter((jar) => jar.endsWith('core-0.17.0.jar'));
  const classPath = [(await runProgramOrFail([hbase, 'classpath'], { timeoutMs: 30_000 })).trim(), ...ycsb].join(':');
  const names = (await readdir(import.meta.dirname)).filter((name) => name.endsWith('.java'));
  const sources = names.map((name) => path.join(import.meta.dirname, name));
  const { javac } = await installClusterJdk();
  const compile = [javac, '-proc:none', '-cp', classPath, '-d', folder, ...sources] as const;
  await runProgramOrFail(compile, { timeoutMs: 120_000 });

  const switchFile = path.join(folder, 'cluster');
  const clustersFile = path.join(folder, 'clusters.yaml');
  const clusters = parse(await readFile(sandbox.clustersFile, 'utf8'));
  clusters.commands[SWITCH_COMMAND] = { runOn: 'new', argv: ['/bin/sh', '-c', SWITCH_SCRIPT, switchFile] };
  await writeFile(clustersFile, stringify(clusters), { mode: 0o600 });
  const environment = { ...sandbox.environment, TEMPORAL_HBASE_CLUSTERS: clustersFile };
  const keys = Object.values(sandbox.clusters).map(({ name, clusterKey }) => `${name}=${clusterKey}`);
  return {
    sandbox: { ...sandbox, clustersFile, environment },
    async start({ name, workload, rows }) {
      const args = ['BusyWriter', name, workload, String(rows), switchFile, ...keys];
      const env = { ...process.env, HBASE_CLASSPATH: [folder, ...ycsb].join(':') };
      const writer = toWriter(spawn(hbase, args, { env }), { table: name, switchFile });
      await writer.switchTo('old');
      await writer.ask('create');
      return writer;
    },
  };
}

function toWriter(child, { table, switchFile }): BusyWriter {
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (chunk) => (log = `${log}${chunk}`.slice(-4_000)));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const ask = async (command) => {
    child.stdin.write(`${command}\n`);
    for (;;) {
      const { done, value } = await lines.next();
      if (done) throw new Error(`The writer has ended at "${command}": ${log}`);
      if (value.startsWith('answer ')) return value.slice('answer '.length);
    }
  };
  return {
    table,
    ask,
    setRate: async (perSecond) => void (await ask(`rate ${perSecond}`)),
    async readCounts() {
      const [written, longestStallMs, cluster] = (await ask('counts')).split(' ');
      return { written: Number(written), longestStallMs: Number(longestStallMs), cluster };
    },
    countWrongRows: async (cluster) => Number(await ask(`check ${cluster}`)),
    async switchTo(cluster) {
      await writeFile(`${switchFile}.next`, cluster);
      await rename(`${switchFile}.next`, switchFile);
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await closed;
    },
  };
}
