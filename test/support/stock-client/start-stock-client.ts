import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { installClusterJdk } from '../../../sandbox/hbase/cluster-jdk.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';
import { waitUntil } from '../wait-until.ts';

type Cluster = 'old' | 'new';

export interface ClientReport {
  errors: string[];
  /** Answers and cells that differ from what was acknowledged. */
  wrong: string[];
  rounds: number[];
  longestCallMs: number;
  /** Where each thread is, in the order of `rounds`. Only the question `stacks` gets them. */
  stacks?: string[];
}

/** A call that took at least 250 ms. */
export interface SlowCall {
  what: string;
  startedMs: number;
  durationMs: number;
}

interface ClientOptions {
  /** One table, or several with commas between them. */
  table: string;
  /** The cluster whose jars it uses. */
  jarsOf?: Cluster;
  /** Each client of a table needs its own. @default `jarsOf` */
  name?: string;
  pauseMs?: number;
  /** Keys of HBase's client that differ from their defaults. */
  settings?: Record<string, number>;
}

export const UNHARMED = { errors: [], wrong: [] };

/** A server that dies loses answers, and HBase's client then repeats a write that was applied. That loses nothing. */
export function withoutRepeats({ errors, wrong }: ClientReport): Pick<ClientReport, 'errors' | 'wrong'> {
  return { errors, wrong: wrong.filter((line) => !/its check: 0|the cells of its rows/.test(line)) };
}

/** A line for HBase's shell. With several versions, a write that was applied twice shows. */
export function toCreate(table: string, regions: number, versions = 3): string {
  return `create '${table}', {NAME => 'a', VERSIONS => ${versions}}, {NUMREGIONS => ${regions}, SPLITALGO => 'HexStringSplit'}`;
}

/** Runs StockClient.java, which knows only `old`, and resolves when each kind of call has succeeded. */
export async function startStockClient(sandbox: SandboxDescription, options: ClientOptions) {
  const { table, jarsOf = 'old', name = jarsOf, pauseMs = 400, settings = {} } = options;
  const { clusters } = sandbox;
  const pairs = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  const args = ['StockClient', clusters.old.clusterKey, table, name, String(pauseMs), ...pairs];
  const env = { ...process.env, HBASE_CLASSPATH: await compileClients(sandbox) };
  const child = spawn(path.join(clusters[jarsOf].binDir, 'hbase'), args, { env });
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log = `${log}${chunk.toString()}`.slice(-3_000)));
  child.stdin.on('error', (error) => (log += `\n${error.message}`));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  let longestCallMs = 0;
  const slowCalls: SlowCall[] = [];

  async function ask(question: string): Promise<ClientReport> {
    child.stdin.write(`${question}\n`);
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      if (!line.value.startsWith('REPORT ')) continue;
      const answer = JSON.parse(line.value.slice('REPORT '.length)) as ClientReport & { slowCalls: SlowCall[] };
      const { slowCalls: latest, ...report } = answer;
      slowCalls.push(...latest);
      longestCallMs = Math.max(longestCallMs, report.longestCallMs);
      return { ...report, longestCallMs };
    }
    throw new Error(`The client has ended: ${log}`);
  }

  /** Resolves when each kind of call has begun and ended once more. `longestCallMs` is that since the last such wait. */
  async function waitForProgress(): Promise<ClientReport> {
    const before = await ask('report');
    let last = before;
    const isBehind = (_: unknown, at: number) => last.rounds[at]! < before.rounds[at]! + 2;
    const hasAdvanced = async () => {
      last = await ask('report');
      if (last.errors.length > 0) throw new Error(last.errors.join('\n'));
      return !last.rounds.some(isBehind);
    };
    try {
      await waitUntil(`the client of ${table} has made further calls`, hasAdvanced, 180_000);
    } catch (error) {
      const { stacks = [] } = await ask('stacks');
      console.error(['These threads are behind:', ...stacks.filter(isBehind), 'Its log ends with:', log].join('\n'));
      throw error;
    }
    longestCallMs = 0;
    return last;
  }

  await waitForProgress();
  return {
    waitForProgress,
    /** Those that had ended at the last `waitForProgress`. */
    slowCalls,
    /** Stops it, and reads all that it has written directly from this cluster. */
    check: (cluster: Cluster) => ask(`check ${clusters[cluster].clusterKey}`),
    async [Symbol.asyncDispose]() {
      child.kill();
      await closed;
    },
  };
}

export async function compileClients({ stateDir, clusters }: SandboxDescription): Promise<string> {
  const folder = path.join(stateDir, `stock-client-${process.pid}`);
  if (existsSync(folder)) return folder;
  await mkdir(folder);
  const classPath = await runProgramOrFail([path.join(clusters.old.binDir, 'hbase'), 'classpath'], {
    timeoutMs: 30_000,
  });
  const sources = ['StockClient.java', 'WriteRates.java'].map((name) => path.join(import.meta.dirname, name));
  const flags = ['-proc:none', '-cp', classPath.trim(), '-d', folder];
  const { javac } = await installClusterJdk();
  await runProgramOrFail([javac, ...flags, ...sources], { timeoutMs: 120_000 });
  return folder;
}
