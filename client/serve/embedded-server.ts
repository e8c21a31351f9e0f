import { existsSync } from 'node:fs';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { msToTs } from '@temporalio/common';
import { isAlive, type ProcessRecord, signal } from '../../sandbox/host/processes.ts';
import { readLogTail } from '../../sandbox/host/read-log-tail.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { waitUntil } from '../../sandbox/host/wait-until.ts';
import { launchServer, stopServer, WITHOUT_PROXY } from '../../sandbox/temporal/start-temporal.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { RETENTION_DAYS } from '../temporal/retention.ts';
import { ensureSearchAttributes, hasSearchAttributes } from '../temporal/search-attributes.ts';

export const LOOPBACK = '127.0.0.1';
export const NAMESPACE = 'default';

const DATABASE = 'database';
const LOOK_MS = 1_000;
/** The command line has this option from 1.8.0 on, where the Web UI fetches news from its makers. */
const NO_NEWS = '--ui-disable-news-fetch';

export interface ServerPorts {
  port: number;
  uiPort: number;
}

interface ServerSettings extends ServerPorts {
  folder: string;
  program: string;
}

export interface EmbeddedServer extends AsyncDisposable {
  /** Rejects if the server ends by itself. */
  failed: Promise<void>;
}

export function hasDatabase(folder: string): boolean {
  return existsSync(path.join(folder, DATABASE));
}

/** Returns when the namespace has its retention and its search attributes. */
export async function startEmbeddedServer(settings: ServerSettings): Promise<EmbeddedServer> {
  const { folder } = settings;
  if (!hasDatabase(folder)) await createDatabase(settings);
  const dbFile = path.join(folder, DATABASE, 'temporal.db');
  // The server would begin an empty one, while peers of the forgotten runs keep their WALs.
  if (!existsSync(dbFile))
    throw new Failure(
      'serve.failed',
      `${dbFile} is missing. Put it back, or use a new --state-dir and run \`temporal-hbase leaks\`.`,
    );
  const server = await launch(settings, dbFile);
  const stopping = new AbortController();
  const stop = (): Promise<void> => {
    stopping.abort();
    return stopServer(folder, server);
  };
  try {
    await prepareNamespace(`${LOOPBACK}:${settings.port}`);
  } catch (error) {
    await stop();
    throw error;
  }
  const failed = watchServer(server, stopping.signal);
  // The caller waits for it only after its worker has started.
  void Promise.allSettled([failed]);
  return { failed, [Symbol.asyncDispose]: stop };
}

/** A server that is killed in its first start leaves a file without tables, on which none starts again. */
async function createDatabase(settings: ServerSettings): Promise<void> {
  const { folder } = settings;
  const draft = path.join(folder, `${DATABASE}.new`);
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft);
  const server = await launch(settings, path.join(draft, 'temporal.db'));
  // All that it has written is on the disk, and an orderly end right after a start takes ten seconds.
  signal(server, 'SIGKILL');
  await stopServer(folder, server);
  await rename(draft, path.join(folder, DATABASE));
  await using parent = await open(folder);
  await parent.sync();
}

async function launch({ folder, program, port, uiPort }: ServerSettings, dbFile: string): Promise<ProcessRecord> {
  try {
    const help = await runProgramOrFail([program, 'server', 'start-dev', '--help'], { timeoutMs: 60_000 });
    const options = [
      // With less, a power loss can drop the last commits, and Temporal would forget steps that HBase has done.
      ['--sqlite-pragma', 'synchronous=2'],
      ['--dynamic-config-value', `frontend.httpAllowedHosts=["${LOOPBACK}:*","localhost:*"]`],
      help.includes(NO_NEWS) ? [NO_NEWS] : [],
    ];
    // The server runs in the folder. It puts this path into a URI, where a `#` or `?` of the folder's name would end it.
    const inFolder = path.relative(folder, dbFile);
    return await launchServer({ program, stateDir: folder, dbFile: inFolder, port, uiPort, options: options.flat() });
  } catch (cause) {
    throw cause instanceof Failure ? new Failure('serve.failed', cause.message, {}, { cause }) : cause;
  }
}

/** The options of the server act only on a new namespace, so this is done at each start. A longer retention stays. */
async function prepareNamespace(address: string): Promise<void> {
  const connection = await Connection.connect({ address, channelArgs: WITHOUT_PROXY });
  try {
    const { config } = await connection.workflowService.describeNamespace({ namespace: NAMESPACE });
    const retentionMs = RETENTION_DAYS * 86_400_000;
    if (Number(config?.workflowExecutionRetentionTtl?.seconds ?? 0) * 1_000 < retentionMs)
      await connection.workflowService.updateNamespace({
        namespace: NAMESPACE,
        config: { workflowExecutionRetentionTtl: msToTs(retentionMs) },
      });
    await ensureSearchAttributes(connection, NAMESPACE);
    const client = new Client({ connection, namespace: NAMESPACE });
    await waitUntil(async () => (await hasSearchAttributes(client)) || undefined, {
      what: 'the search attributes',
      timeoutMs: 60_000,
      pollMs: 200,
    });
  } finally {
    await connection.close();
  }
}

async function watchServer(server: ProcessRecord, stopping: AbortSignal): Promise<void> {
  while (isAlive(server)) await sleep(LOOK_MS, undefined, { ref: false });
  if (stopping.aborted) return;
  throw new Failure(
    'serve.failed',
    `Temporal has ended. The end of ${server.logFile}:\n${await readLogTail(server.logFile ?? '')}`,
  );
}
