import { once } from 'node:events';
import { createServer } from 'node:net';
import path from 'node:path';
import { isatty } from 'node:tty';
import { loadInventory } from '../../activities/inventory/load-inventory.ts';
import { defaultServeDir } from '../../sandbox/host/folders.ts';
import { startWorker } from '../../worker/start-worker.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { Problem } from '../../workflows/contract/failures.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { DEFAULT_TASK_QUEUE } from '../../workflows/contract/workflow-types.ts';
import { startOverviewServer } from '../overview/overview-server.ts';
import { connectClient } from '../temporal/connect-client.ts';
import type { TemporalTarget } from '../temporal/connect.ts';
import type { CommandCall } from '../terminal/define-command.ts';
import { LOOPBACK, NAMESPACE, type ServerPorts, startEmbeddedServer } from './embedded-server.ts';
import { openServeFolder } from './serve-folder.ts';
import { ensureTemporalProgram } from './temporal-program.ts';

export interface ServeFlags {
  clusters?: string;
  stateDir?: string;
  trustLocalUsers?: boolean;
  port?: number;
  uiPort?: number;
  pagePort?: number;
  temporalArchive?: string;
}

type ServeCall = CommandCall<ServeFlags>;
type Ports = ServerPorts & { pagePort: number };

const DEFAULT_PORTS: Ports = { port: 7233, uiPort: 8233, pagePort: 8234 };
const OPTIONS = { port: '--port', uiPort: '--ui-port', pagePort: '--page-port' } as const;

export async function serve(call: ServeCall): Promise<void> {
  const { flags, context, output } = call;
  const { port = DEFAULT_PORTS.port, uiPort = DEFAULT_PORTS.uiPort, pagePort = DEFAULT_PORTS.pagePort } = flags;
  const ports = { port, uiPort, pagePort };
  requireValid(call, ports);
  const { file: clusters } = loadInventory(flags.clusters ?? context.env['TEMPORAL_HBASE_CLUSTERS'] ?? 'clusters.yaml');
  await using folder = await openServeFolder(path.resolve(flags.stateDir ?? defaultServeDir()), call);
  await requireFreePorts(ports);
  const source = { archive: flags.temporalArchive, named: context.env['TEMPORAL_CLI'] || undefined, note: output.note };
  const program = await ensureTemporalProgram(folder.path, source);
  // Reading `interrupted` installs the signal handlers, so that Ctrl-C cannot end this process before it has stopped
  // the server.
  const { interrupted } = context;
  handleHangUp();
  await using server = await startEmbeddedServer({ folder: folder.path, program, ...ports });
  const target = toTarget(ports, flags.taskQueue ?? context.env['TEMPORAL_HBASE_TASK_QUEUE'] ?? DEFAULT_TASK_QUEUE);
  await using page = await startOverviewServer({
    target,
    connect: () => connectClient(target),
    host: LOOPBACK,
    port: pagePort,
    toTyped: output.toTyped,
  });
  // The worker puts links into its alerts.
  context.env['TEMPORAL_UI_URL'] = target.uiUrl;
  const worker = await startWorker({
    clusters,
    connection: target.connectionOptions,
    namespace: NAMESPACE,
    taskQueue: target.taskQueue,
    logFormat: context.isTerminal ? 'text' : 'json',
    logLevel: 'WARN',
  });
  if (!interrupted.aborted) announce({ target, pageUrl: page.url, stateDir: folder.path }, call);
  try {
    await Promise.race([worker.stopped, server.failed, interrupted.aborted || once(interrupted, 'abort')]);
  } finally {
    worker.stop();
    await worker.stopped;
  }
}

/**
 * Stops the server when the terminal closes, since the server has no authentication. Under `nohup` it keeps running.
 * Node.js resets the SIGHUP handling that `nohup` has set, so `nohup` is detected by the absence of a terminal.
 */
function handleHangUp(): void {
  const hasTerminal = [0, 1, 2].some(isatty);
  // A closing terminal causes two SIGHUPs, from the shell and from the kernel. Turn only the first into a SIGTERM and
  // ignore the second, which would end this process before the server has stopped.
  process.on('SIGHUP', () => undefined);
  if (hasTerminal) process.once('SIGHUP', () => process.kill(process.pid, 'SIGTERM'));
}

function requireValid({ flags }: ServeCall, ports: Ports): void {
  const ofOtherServers = (['address', 'namespace', 'profile'] as const).filter((name) => flags[name] !== undefined);
  const problems: Problem[] = ofOtherServers.map((name) => ({
    field: `--${name} ${JSON.stringify(flags[name])}`,
    message: `cannot be used: serve runs its own server, on ${LOOPBACK} only. For another server run \`temporal-hbase worker\``,
  }));
  const numbers = Object.values(ports);
  if (new Set(numbers).size < numbers.length)
    problems.push({ field: Object.values(OPTIONS).join(', '), message: `must differ, and are ${numbers.join(', ')}` });
  if (problems.length === 0) return;
  throw new Failure(
    'request.invalid',
    problems.map(({ field, message }) => `${field} ${message}`).join('\n'),
    {},
    { problems },
  );
}

/**
 * Refuses ports that are in use. Otherwise another Temporal server on the same port would answer instead of ours, and
 * would receive our settings and our worker.
 */
async function requireFreePorts(ports: Ports): Promise<void> {
  const taken: string[] = [];
  for (const name of ['port', 'uiPort', 'pagePort'] as const) {
    const probe = createServer().listen(ports[name], LOOPBACK);
    try {
      await once(probe, 'listening');
      await once(probe.close(), 'close');
    } catch (error) {
      taken.push(
        `${OPTIONS[name]} ${ports[name]} cannot be used (${(error as NodeJS.ErrnoException).code}): stop what listens there, or choose another port`,
      );
    }
  }
  if (taken.length > 0) throw new Failure('serve.failed', taken.join('\n'));
}

/** Ignores the user's TEMPORAL_* variables and profile, since they describe another server. */
function toTarget({ port, uiPort }: Ports, taskQueue: string): TemporalTarget {
  const address = `${LOOPBACK}:${port}`;
  return {
    connectionOptions: { address },
    address,
    namespace: NAMESPACE,
    taskQueue,
    uiUrl: `http://${LOOPBACK}:${uiPort}`,
  };
}

function announce(
  { target, pageUrl, stateDir }: { target: TemporalTarget; pageUrl: string; stateDir: string },
  { context: { env }, output }: ServeCall,
): void {
  const { address, uiUrl, taskQueue } = target;
  const isDefault =
    address.endsWith(`:${DEFAULT_PORTS.port}`) &&
    uiUrl.endsWith(`:${DEFAULT_PORTS.uiPort}`) &&
    env['TEMPORAL_ADDRESS'] === undefined;
  const variables = [
    ...(isDefault ? [] : [`TEMPORAL_ADDRESS=${address}`, `TEMPORAL_UI_URL=${uiUrl}`]),
    ...(taskQueue === DEFAULT_TASK_QUEUE ? [] : [`TEMPORAL_HBASE_TASK_QUEUE=${toShellWord(taskQueue)}`]),
  ];
  output.document({ address, uiUrl, pageUrl, taskQueue, stateDir });
  output.line('serving, for trials and attended migrations; stop with Ctrl-C');
  output.line(`  overview:  ${pageUrl}`);
  output.line(`  Web UI:    ${uiUrl}`);
  output.line(`  state:     ${stateDir}`);
  if (variables.length > 0) output.line(`for other commands: export ${variables.join(' ')}`);
  output.line('next, in another terminal: temporal-hbase plan --help');
}
