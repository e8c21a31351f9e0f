import {
  compareWithDeleted,
  checkLedger,
  deleteRows,
  type DeletedRows,
  loadTables,
  startWorkerProcess,
  startWriter,
  type SandboxDescription,
  type StartedWriter,
} from '../../../sandbox/index.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import type { ArchiveOverview, ArchiveReport, StopArchiveReport } from '../../../workflows/contract/backup/archive.ts';
import type { BackupSummary } from '../../../workflows/contract/backup/record.ts';
import type { DrillReport } from '../../../workflows/contract/backup/drill.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { confirm } from '../../terminal/confirm.ts';
import { toUiLink } from '../../../workflows/contract/alerts.ts';
import { connectClient, resolveTarget } from '../../temporal/connect-client.ts';
import { ClusterClient } from '../../runs/cluster-client.ts';
import { followStatus } from '../../runs/follow-status.ts';
import { drawOperation } from '../../render/operation-status.ts';
import { type DemoOptions, type DemoSandbox, type FinishedDemo, withDemoSandbox } from '../demo-sandbox.ts';
import { type BackupEvidence, formatBackupResult, toBackupPage, toBackupResult } from './backup-result.ts';
import { createStory, pauseSchedules, type Story, type StoryOptions } from './backup-story.ts';
import { toStopArchiveId } from '../../backup/schedules/end-archive.ts';
import { DEMO_ROOT, DEMO_SET, DEMO_TABLES, HIT_TABLE, MISTAKEN_PREFIX, writeBackupsFile } from './demo-backups.ts';
import { formatBytes, formatDuration, toIso } from '../../../workflows/contract/quantities.ts';

const WAIT_MS = 240_000;
/** The demo runs the WAL archive up to this many times until it covers the wanted time. Two runs should be enough. */
const MAX_TICKS = 5;

/**
 * Backs up tables on a schedule under live writes, deletes rows by mistake, and restores the table to the second
 * before.
 */
export function runBackupDemo(options: DemoOptions): Promise<FinishedDemo> {
  return withDemoSandbox(options, (sandbox) => runStory(options, sandbox));
}

async function runStory(options: DemoOptions, sandbox: DemoSandbox): Promise<FinishedDemo> {
  const { context, output } = options;
  const { description } = sandbox;
  output.note('loading three tables, starting a worker and two writers');
  const [, connected, worker] = await Promise.all([
    loadTables(description.clusters.old, DEMO_TABLES),
    connectClient(resolveTarget({}, { ...context.env, ...description.environment })),
    startWorkerProcess(description),
  ]);
  await using _connected = connected;
  const storyOptions: StoryOptions = { ...options, description, connected };
  const story = createStory(storyOptions);
  const [hit, other] = await Promise.all([startDemoWriter(description, 'hit'), startDemoWriter(description, 'other')]);
  const file = await writeBackupsFile(description.stateDir);
  await story.measure('backups', () => backUp(story, { file, hit }));
  const deleted = await story.measure('mistake', () => makeMistake(story, { description, hit }));
  const toMs = (Math.floor(deleted.firstMs / 1_000) - 1) * 1_000;
  await story.measure('archive', () => archiveUpTo(storyOptions, story, toMs));
  const restored = await story.measure('restore', () => undo(storyOptions, story, { hit, toMs }));
  const drill = await story.measure('drill', () => story.fire<DrillReport>('drill'));
  story.report(
    `a drill restored ${drill.backupId} on ${drill.cluster} in ${formatDuration(drill.restoreMs)}: ${drill.result}`,
  );
  const checks = await story.measure('compare', () => compare({ description, hit, other, deleted, toMs }));
  await story.type(['backup', 'schedule', 'resume', DEMO_SET]);
  await story.type(['backup', 'list', '--cluster', DEMO_ROOT.cluster, '--root', DEMO_ROOT.root]);
  const status = await story.type(['backup', 'status', file]);
  await pauseSchedules(connected.client, 'the demo ends');
  const backups = await listBackups(story);
  const leftRuns = await cleanUp(storyOptions, story);
  if (!options.keep) await worker.stop();
  const { sandboxMs, startedMs } = sandbox;
  const durationsMs = { sandbox: sandboxMs, ...story.durationsMs, total: Date.now() - startedMs };
  const evidence: BackupEvidence = { ...checks, backups, deleted, toMs, restored, drill, leftRuns, durationsMs };
  const result = toBackupResult(evidence);
  return {
    name: 'backup-demo',
    result,
    reports: [restored, drill],
    lines: formatBackupResult(result),
    page: toBackupPage(result, { lines: story.lines, backups, status }),
  };
}

/**
 * Starts one of two writers. `hit` writes to the table in which rows are deleted by mistake, and is stopped for the
 * restore. `other` writes to another table throughout the demo.
 */
function startDemoWriter({ stateDir, clusters }: SandboxDescription, name: 'hit' | 'other'): Promise<StartedWriter> {
  // Without `preloadedRows`, `hit` does not write to the rows that were loaded before, some of which the demo will
  // delete by mistake.
  const tables = name === 'hit' ? [{ name: HIT_TABLE }] : [{ name: 'shop:items', preloadedRows: 4_000 }];
  return startWriter({ stateDir, name, cluster: clusters.old, tables, rate: 50 });
}

/** Starts the WAL archive, waits for a scheduled backup as its base, and then triggers an incremental backup. */
async function backUp(story: Story, { file, hit }: { file: string; hit: StartedWriter }): Promise<void> {
  await story.type(['backup', 'schedule', 'apply', file, '--yes']);
  const tick = await story.fire<ArchiveReport>('archive');
  story.report(`WALs are kept since ${toIso(tick.coveredFromMs)}`);
  await waitUntil(
    async () => {
      const backups = await listBackups(story);
      return backups.some(({ startMs }) => startMs > tick.coveredFromMs) ? backups : undefined;
    },
    { what: 'the schedule to make a backup', timeoutMs: WAIT_MS, pollMs: 1_000 },
  );
  story.report('the schedule has made a backup; after some more writes it is started by hand');
  await hit.waitForAcknowledged(100);
  await story.fire('backup');
  for (const { id, bytes, newBytes } of await listBackups(story)) {
    story.report(`backup ${id}: ${formatBytes(bytes)}, ${formatBytes(newBytes)} of it new`);
  }
}

async function listBackups({ backups }: Story): Promise<BackupSummary[]> {
  return (await backups.listBackups({ ...DEMO_ROOT, set: DEMO_SET })).backups;
}

async function makeMistake(
  story: Story,
  { description, hit }: { description: SandboxDescription; hit: StartedWriter },
): Promise<DeletedRows> {
  await hit.waitForAcknowledged(100);
  const wanted = { table: HIT_TABLE, prefix: MISTAKEN_PREFIX };
  const deleted = await deleteRows(description.clusters.old, wanted);
  const { rows, firstMs } = deleted;
  story.report(
    `THE MISTAKE: ${rows.size} rows of ${HIT_TABLE} were deleted at ${toIso(firstMs)}; the writers continue`,
  );
  await hit.waitForAcknowledged(50);
  return deleted;
}

/** What an operator does before a repair: pauses the schedules, and archives the last writes. */
async function archiveUpTo({ connected }: StoryOptions, story: Story, toMs: number): Promise<void> {
  await pauseSchedules(connected.client, 'the demo restores a table');
  for (let ticks = 0; ticks < MAX_TICKS; ticks += 1) {
    const { archivedWals, coveredToMs } = await story.fire<ArchiveReport>('archive');
    story.report(`${archivedWals} WALs were archived: everything up to ${toIso(coveredToMs)}`);
    if (coveredToMs > toMs) return showInstants(story);
  }
  throw new Failure('sandbox.failed', `the archive does not reach ${toIso(toMs)}`);
}

async function showInstants(story: Story): Promise<void> {
  const { tables } = await story.execute<ArchiveOverview>('listInstants', { ...DEMO_ROOT, set: DEMO_SET });
  const intervals = tables.find(({ table }) => table === HIT_TABLE)?.intervals ?? [];
  for (const { fromMs, toMs } of intervals) {
    story.report(`${HIT_TABLE} can be restored to any second from ${toIso(fromMs)} to ${toIso(toMs)}`);
  }
}

async function undo(
  options: StoryOptions,
  story: Story,
  { hit, toMs }: { hit: StartedWriter; toMs: number },
): Promise<RestoreReport> {
  const { context, output, connected, yes } = options;
  const to = toIso(toMs);
  const question = `Restore ${HIT_TABLE} as it was at ${to}, one second before the mistake?`;
  if (!(await confirm(context, { question, isAgreed: yes }))) throw new Failure('cancelled', 'you did not agree');
  story.report(`the writer of ${HIT_TABLE} pauses, the other one continues; restoring ${HIT_TABLE} to ${to}`);
  await hit.stop();
  const request = { cluster: 'old', root: DEMO_ROOT.root, set: DEMO_SET, tables: [HIT_TABLE], to, overwrite: true };
  const started = await story.backups.startOperation('restoreTables', request);
  const { workflowId } = started;
  output.note(toUiLink(connected.target, workflowId));
  const watch = { connected, workflowId, context, output };
  await followStatus(watch, { draw: drawOperation, isQuiet: true });
  const restored = await story.backups.waitForOperation(started);
  const [table] = restored.tables;
  const { wals = 0, edits = 0 } = restored.replayed ?? {};
  story.report(
    `restored from ${restored.backupId} and ${wals} WALs with ${edits} edits; snapshot of the old table: ${table?.failsafe ?? '-'}`,
  );
  return restored;
}

interface WritersToCompare {
  description: SandboxDescription;
  hit: StartedWriter;
  other: StartedWriter;
  deleted: DeletedRows;
  toMs: number;
}

/** Checks the tables against the writers' ledgers: the restored table as of `toMs`, and the other table as of now. */
async function compare({ description, hit, other, deleted, toMs }: WritersToCompare) {
  const cluster = description.clusters.old;
  await other.stop();
  const [rows, atInstant, after] = await Promise.all([
    compareWithDeleted(cluster, deleted),
    checkLedger({ ledger: hit.ledgerFile, cluster, asOfMs: toMs }),
    other.check(cluster),
  ]);
  return { rows, atInstant, after };
}

/**
 * Deletes the schedules, which also stops the WAL archive, so that the cluster keeps no WALs for it. Returns the IDs of
 * the runs that still have a record on the clusters.
 */
async function cleanUp({ connected, output }: StoryOptions, story: Story): Promise<string[]> {
  await story.type(['backup', 'schedule', 'delete', DEMO_SET, '--yes']);
  const ending = connected.client.workflow.getHandle(
    toStopArchiveId({ cluster: 'old', root: DEMO_ROOT.root, set: DEMO_SET }),
  );
  const { removedHolders } = (await ending.result()) as StopArchiveReport;
  output.note(`removed the peer that kept the WALs: ${removedHolders.join(', ')}`);
  const runs = await new ClusterClient({ ...connected, taskQueue: connected.target.taskQueue }).findLeaks();
  return runs.map(({ run }) => run.runId);
}
