/** Runs the example of docs/examples as a user would: compiled against HBase, and steered by the commands of the manual. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { parse, stringify } from 'yaml';
import { installClusterJdk } from '../../../sandbox/hbase/cluster-jdk.ts';
import { findFreePorts } from '../../../sandbox/host/free-ports.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';
import { waitUntil } from '../../support/wait-until.ts';

const EXAMPLES = path.join(import.meta.dirname, '../../../docs/examples');
const ADDRESS_OF_THE_MANUAL = 'app.example.com:8099';

/** The part of a request that names the commands of the example. */
export const BY_APPLICATION = { fence: 'command', fenceCommand: 'fence-app', switchClients: 'switch-app' } as const;

export interface InstalledApplication {
  /** The sandbox's clusters file, with the commands of the example. */
  clustersFile: string;
  /** Resolves when the first put is acknowledged. Only one application can run at a time. */
  start(table: string, family: string): Promise<Application>;
}

export interface Application extends AsyncDisposable {
  readonly acknowledged: readonly { row: string; cluster: string; triedMs: number; endedMs: number }[];
  readonly errors: readonly string[];
  waitForWriteOn(cluster: string): Promise<void>;
  /** Resolves when each put has its answer. */
  stop(): Promise<void>;
}

export async function installApplication(sandbox: SandboxDescription): Promise<InstalledApplication> {
  const folder = path.join(sandbox.stateDir, 'example-application');
  await mkdir(folder, { recursive: true });
  const hbase = path.join(sandbox.clusters.old.binDir, 'hbase');
  const classPath = await runProgramOrFail([hbase, 'classpath'], { timeoutMs: 30_000 });
  const sources = [path.join(EXAMPLES, 'FencedWrites.java'), path.join(import.meta.dirname, 'Load.java')];
  const { javac } = await installClusterJdk();
  const compile = [javac, '-proc:none', '-cp', classPath.trim(), '-d', folder, ...sources] as const;
  await runProgramOrFail(compile, { timeoutMs: 120_000 });

  const [port] = await findFreePorts(1);
  const clustersFile = path.join(folder, 'clusters.yaml');
  await writeFile(clustersFile, await addCommands(sandbox.clustersFile, `127.0.0.1:${port}`), { mode: 0o600 });
  const keys = Object.values(sandbox.clusters).map(({ name, clusterKey }) => `${name}=${clusterKey}`);
  return {
    clustersFile,
    start: (table, family) => start([hbase, 'Load', String(port), table, family, ...keys], folder),
  };
}

async function addCommands(clustersFile: string, address: string): Promise<string> {
  const text = await readFile(path.join(EXAMPLES, 'commands.yaml'), 'utf8');
  const local = text.replaceAll(ADDRESS_OF_THE_MANUAL, address);
  if (local.split('://').length !== local.split(`://${address}/`).length)
    throw new Error(`Each address in commands.yaml must be ${ADDRESS_OF_THE_MANUAL}.`);
  const clusters = parse(await readFile(clustersFile, 'utf8')) as { commands: object };
  const { commands } = parse(local) as { commands: object };
  return stringify({ ...clusters, commands: { ...clusters.commands, ...commands } });
}

async function start([program, ...args]: [string, ...string[]], classes: string): Promise<Application> {
  const child = spawn(program, args, { env: { ...process.env, HBASE_CLASSPATH: classes } });
  const closed = once(child, 'close');
  const acknowledged: Application['acknowledged'][number][] = [];
  const errors: string[] = [];
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log = `${log}${chunk.toString()}`.slice(-2_000)));
  createInterface(child.stdout).on('line', (line) => {
    const [kind, row = '', cluster = '', triedMs, endedMs] = line.split(' ');
    if (kind === 'ACK') acknowledged.push({ row, cluster, triedMs: Number(triedMs), endedMs: Number(endedMs) });
    else if (kind === 'ERROR') errors.push(line);
  });
  const application: Application = {
    acknowledged,
    errors,
    async waitForWriteOn(cluster) {
      const hasWritten = () => {
        if (child.exitCode !== null) throw new Error(`The application has ended: ${log}`);
        return acknowledged.at(-1)?.cluster === cluster;
      };
      await waitUntil(`the application writes to ${cluster}`, hasWritten, 120_000);
    },
    async stop() {
      child.stdin.end('\n');
      await closed;
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await closed;
    },
  };
  try {
    await application.waitForWriteOn('old');
    return application;
  } catch (error) {
    await application[Symbol.asyncDispose]();
    throw error;
  }
}
