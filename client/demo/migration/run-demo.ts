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
import { listHeldWrites } from '../../../sandbox/writer/write-pauses.ts';
import type { MigrationReport } from '../../../workflows/contract/migration/status.ts';
import type { ConnectedClient } from '../../temporal/connect.ts';
import { connectClient, resolveTarget } from '../../temporal/connect-client.ts';
import { ClusterClient } from '../../runs/cluster-client.ts';
import { DEMO_TABLES, toDemoRequest, WRITES_PER_SECOND } from './demo-tables.ts';
import { formatDemoResult, type JudgedWriter, toDemoResult, toReportPage } from './demo-result.ts';
import {
  createWorkerSlot,
  type DemoOptions,
  type DemoSandbox,
  type FinishedDemo,
  withDemoSandbox,
  withoutRepeats,
} from '../demo-sandbox.ts';
import { runWave } from './run-wave.ts';
import { countExpiredTickets } from '../../../sandbox/kerberos/start-realm.ts';

/** Migrates three tables between two real clusters under live writes, and kills a worker midway. */
export function runDemo(options: DemoOptions): Promise<FinishedDemo> {
  return withDemoSandbox(options, (sandbox) => migrate(options, sandbox));
}

async function migrate(
  options: DemoOptions,
  { description, startedMs, sandboxMs }: DemoSandbox,
): Promise<FinishedDemo> {
  const { output, context } = options;
  output.note('loading three tables, and starting a worker and a writer, which knows only the source');
  const [writer, connected, firstWorker] = await Promise.all([
    loadAndWrite(description),
    connectClient(resolveTarget({}, { ...context.env, ...description.environment })),
    startWorkerProcess(description),
  ]);
  await using _connected = connected;
  const workers = createWorkerSlot(description, firstWorker);
  const request = toDemoRequest({ hasWayBack: options.rollback === true });
  const mayCutOver = options.kerberos ? createTicketCheck(options, description) : undefined;
  const hooks = { replaceWorker: workers.replace, mayCutOver, stopWriter: () => writer.stop() };
  const report = await runWave({ ...options, ...hooks, request, connected });
  const reports = [report];
  output.note("comparing the writer's ledger with the target");
  const [judged, leftRuns] = await Promise.all([
    judgeWriter(writer, report, description.clusters),
    listLeftRuns(connected),
  ]);
  if (!options.keep) await workers.stop();
  const evidence = {
    reports,
    writers: [judged],
    leftRuns,
    workerKills: workers.kills(),
    sandboxMs,
    wantsRollback: options.rollback,
  };
  const ticketsExpired = options.kerberos ? await countExpiredTickets(description.stateDir) : undefined;
  const result = toDemoResult({ ...evidence, ticketsExpired, totalMs: Date.now() - startedMs });
  return { name: 'demo', result, reports, lines: formatDemoResult(result), page: toReportPage(result, reports) };
}

/**
 * Checks the writer's ledger against the clusters. After a rollback, the new cluster must have each table's writes up
 * to that rollback, and the old cluster must have all writes.
 */
async function judgeWriter(
  writer: StartedWriter,
  report: MigrationReport,
  clusters: SandboxDescription['clusters'],
): Promise<JudgedWriter> {
  const ledger = await writer.readLedger();
  const errors = ledger.ops.filter(({ outcome }) => outcome !== 'ACK').length;
  const pauses = [...(report.moves ?? []), report].flatMap(({ source: from, target: to, cutovers }) => {
    const { pausedAt = '', writePauseMs: pauseMs = 0 } = cutovers.at(-1) ?? {};
    return listHeldWrites(ledger, { from, to, startedMs: Date.parse(pausedAt), pauseMs });
  });
  const returns = pauses.filter(({ to }) => to === clusters.old.name);
  if (returns.length === 0) return { pauses, errors, onNew: [await writer.check(clusters.new)] };
  const checkAtReturn = ({ table, firstMs }: WritePause): Promise<LedgerCheck> =>
    checkLedger({
      ledger: writer.ledgerFile,
      cluster: clusters.new,
      tables: [table],
      asOfMs: firstMs - 1,
      hasMoved: true,
    });
  const [onOld, onNew] = await Promise.all([writer.check(clusters.old), Promise.all(returns.map(checkAtReturn))]);
  return { pauses, errors, onNew, onOld };
}

/**
 * A real migration takes days and outlives many Kerberos tickets, so the demo delays the cutover until a ticket has
 * expired.
 */
function createTicketCheck({ output }: DemoOptions, { stateDir }: SandboxDescription): () => Promise<boolean> {
  const note = withoutRepeats((line) => output.note(line));
  return async () => {
    if ((await countExpiredTickets(stateDir)) > 0) return true;
    note('  waiting until the first Kerberos ticket has ended, three minutes after the start');
    return false;
  };
}

async function loadAndWrite({ stateDir, clusters }: SandboxDescription): Promise<StartedWriter> {
  await loadTables(clusters.old, [...DEMO_TABLES]);
  const tables = DEMO_TABLES.map(({ name, rows }) => ({ name, preloadedRows: rows }));
  return startWriter({ stateDir, cluster: clusters.old, hasStockRetries: true, tables, rate: WRITES_PER_SECOND });
}

async function listLeftRuns({ client, target }: ConnectedClient): Promise<string[]> {
  const runs = await new ClusterClient({ client, taskQueue: target.taskQueue }).findLeaks();
  return runs.map(({ run }) => run.runId);
}
