import {
  checkLedger,
  type LedgerCheck,
  loadTables,
  startWorkerProcess,
  startWriter,
  type SandboxDescription,
  type StartedWriter,
  type WritePause,
} from '../../../sandbox/index.ts';
import type { ConnectedClient } from '../../temporal/connect.ts';
import { connectClient, resolveTarget } from '../../temporal/connect-client.ts';
import { ClusterClient } from '../../runs/cluster-client.ts';
import { DEMO_TABLES, DEMO_WAVES, withWayBack } from './demo-tables.ts';
import { formatDemoResult, type JudgedWriter, toDemoResult, toReportPage } from './demo-result.ts';
import {
  createWorkerSlot,
  type DemoOptions,
  type DemoSandbox,
  type FinishedDemo,
  withDemoSandbox,
} from '../demo-sandbox.ts';
import { type ReportedWave, runWave } from './run-wave.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { countExpiredTickets } from '../../../sandbox/kerberos/start-realm.ts';

/** Two waves of tables from one real cluster to another, under a live writer, with a worker killed in the middle. */
export function runDemo(options: DemoOptions): Promise<FinishedDemo> {
  return withDemoSandbox(options, (sandbox) => runWaves(options, sandbox));
}

async function runWaves(
  options: DemoOptions,
  { description, startedMs, sandboxMs }: DemoSandbox,
): Promise<FinishedDemo> {
  const { output, context } = options;
  const { old } = description.clusters;
  output.note('loading three tables and starting a writer for each wave');
  const [, connected, firstWorker] = await Promise.all([
    loadTables(old, [...DEMO_TABLES]),
    connectClient(resolveTarget({}, { ...context.env, ...description.environment })),
    startWorkerProcess(description),
  ]);
  await using _connected = connected;
  const writers = await startWriters(description);
  const workers = createWorkerSlot(description, firstWorker);
  const reports: ReportedWave[] = [];
  for (const planned of DEMO_WAVES) {
    const wave = options.rollback && planned === DEMO_WAVES.at(-1) ? withWayBack(planned) : planned;
    if (options.kerberos && reports.length > 0) await waitForExpiredTicket(options, description);
    reports.push(await runWave({ ...options, wave, connected, replaceWorker: workers.replace }));
  }
  output.note('stopping the writers and comparing their ledgers with the target');
  const judged = await Promise.all(writers.map((writer) => judgeWriter(writer, description.clusters)));
  const leftRuns = await listLeftRuns(connected);
  if (!options.keep) await workers.stop();
  const evidence = {
    reports,
    writers: judged,
    leftRuns,
    workerKills: workers.kills(),
    sandboxMs,
    wantsRollback: options.rollback,
  };
  const ticketsExpired = options.kerberos ? await countExpiredTickets(description.stateDir) : undefined;
  const result = toDemoResult({ ...evidence, ticketsExpired, totalMs: Date.now() - startedMs });
  return { name: 'demo', result, reports, lines: formatDemoResult(result), page: toReportPage(result, reports) };
}

/** After a rollback the new cluster has to be as it was when each table left it, and the old one has to have everything. */
async function judgeWriter(writer: StartedWriter, clusters: SandboxDescription['clusters']): Promise<JudgedWriter> {
  await writer.stop();
  const pauses = await writer.readPauses();
  const returns = pauses.filter(({ to }) => to === clusters.old.name);
  if (returns.length === 0) return { pauses, onNew: [await writer.check(clusters.new)] };
  const checkAtReturn = ({ table, firstMs }: WritePause): Promise<LedgerCheck> =>
    checkLedger({ ledger: writer.ledgerFile, cluster: clusters.new, tables: [table], asOfMs: firstMs - 1 });
  const [onOld, onNew] = await Promise.all([writer.check(clusters.old), Promise.all(returns.map(checkAtReturn))]);
  return { pauses, onNew, onOld };
}

/** A real migration takes days, and outlives many tickets. */
async function waitForExpiredTicket({ output, context }: DemoOptions, { stateDir }: SandboxDescription): Promise<void> {
  output.note('waiting until the first Kerberos ticket has ended, three minutes after the start');
  const isOver = async () => context.interrupted.aborted || (await countExpiredTickets(stateDir)) || undefined;
  await waitUntil(isOver, { what: 'a ticket to end', timeoutMs: 300_000, pollMs: 500 });
  context.interrupted.throwIfAborted();
}

/** One writer per wave: the client switch moves the writers of the tables it is given. */
function startWriters({ stateDir, clusters }: SandboxDescription): Promise<StartedWriter[]> {
  return Promise.all(
    DEMO_WAVES.map(({ tables, request }) =>
      startWriter({
        stateDir,
        name: request.name ?? 'writer',
        cluster: clusters.old,
        other: clusters.new,
        tables: tables.map((name) => ({
          name,
          preloadedRows: DEMO_TABLES.find((spec) => spec.name === name)?.rows ?? 0,
        })),
        rate: 100,
      }),
    ),
  );
}

async function listLeftRuns({ client, target }: ConnectedClient): Promise<string[]> {
  const runs = await new ClusterClient({ client, taskQueue: target.taskQueue }).findLeaks();
  return runs.map(({ run }) => run.runId);
}
