import type { SetSnapshot, SnapshotPlan, SnapshotReport } from '../contract/local-snapshots/plans.ts';
import type { FailedTable } from '../contract/operation.ts';
import { plural } from '../contract/quantities.ts';
import { readNominalTime } from '../flow/nominal-time.ts';
import { decideRun, type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import { step } from '../flow/step-proxies.ts';
import { reportUnused } from '../flow/report-unused.ts';
import { forEachTable, type TableRun, type TableTask } from '../flow/table-task.ts';
import { formatFailed, splitTried, type TriedTable, tryTable } from '../flow/try-each-table.ts';
import { failWith } from '../flow/workflow-failure.ts';

/** An HBase 2.4 master takes one snapshot at a time (HB40). Later versions take several in parallel. */
const TABLES_AT_ONCE = 8;
/**
 * The time limit for all attempts at one snapshot together. HBase aborts a snapshot after five minutes (HB93), so this
 * leaves time for a retry.
 */
const SNAPSHOT_TIMEOUT_MS = 15 * 60_000;

/**
 * Takes a snapshot of each table, which stays on the cluster as a rollback point. Nothing is copied, so it takes
 * seconds. Then the set's retention deletes older snapshots. A table that fails does not stop the others.
 * Input: one JSON object, e.g. `{"cluster": "old", "tables": ["shop:*"], "set": "before-release"}`. Without input, it
 * fails at once and shows an example. The query `status` returns `OperationStatus`.
 *
 * @throws ApplicationFailure `snapshot.partial` if a table got no snapshot, with the report as last detail.
 */
export function snapshotTables(input?: unknown): Promise<SnapshotReport> {
  return runOperation(SNAPSHOTS, input);
}

export const SNAPSHOTS: OperationSpec<SnapshotPlan, SnapshotReport> = {
  operation: 'snapshot',
  plan: (input) => step('planSnapshots', { ...input, ...readNominalTime() }, { summary: 'look at the cluster' }),
  work: takeAll,
  // Older snapshots expire only after the new ones are committed to the set.
  review: async (operation, report) => requireComplete(await expire(operation, report)),
};

async function takeAll(operation: Operation<SnapshotPlan>): Promise<SnapshotReport> {
  const { plan, live } = operation;
  const { set, cluster } = plan.request;
  const startedMs = Date.now();
  live.update({ set, findings: plan.findings });
  live.setTables(plan.tables.map(({ table }) => ({ table, sizeBytes: 0 })));
  reportUnused(live, plan.findings);
  live.enter('working');
  const { done: snapshots, failed } = splitTried(
    await forEachTable(operation, SNAPSHOT_TABLE, { tables: plan.tables, atOnce: TABLES_AT_ONCE, settings: undefined }),
  );
  if (snapshots.length === 0)
    throw failWith('snapshot.failed', `No snapshot was taken. ${formatFailed([...plan.missing, ...failed])}`);
  const gone = await keep(operation, snapshots);
  const kept = snapshots.filter(({ table }) => !gone.some((one) => one.table === table));
  const missing = [...plan.missing, ...failed, ...gone];
  return { cluster, set, snapshots: kept, failed: missing, expired: [], durationMs: Date.now() - startedMs };
}

/** Adds the snapshots to the set. Returns the tables whose snapshot someone has already deleted. */
async function keep(
  { plan, ref, live }: Operation<SnapshotPlan>,
  taken: readonly SetSnapshot[],
): Promise<FailedTable[]> {
  const { set, by } = plan.request;
  const snapshots = taken.map(({ table, snapshot }) => ({ table, snapshot }));
  const summary = `add ${plural(snapshots.length, 'snapshot')} to ${set}`;
  const missing: FailedTable[] = [];
  await decideRun(async () => {
    const kept = await step('keepSnapshots', { run: ref, set, by, snapshots }, { summary });
    missing.push(...(kept.missing ?? []));
  });
  for (const { table, code, message } of missing) live.setTable(table, { phase: 'failed', failure: { code, message } });
  return missing;
}

type PlannedSnapshot = SnapshotPlan['tables'][number];

export const SNAPSHOT_TABLE: TableTask<undefined, PlannedSnapshot, TriedTable<SetSnapshot>> = {
  name: 'snapshot',
  phase: 'snapshot',
  work: (run, planned) => tryTable(run.live, planned.table, () => takeOne(run, planned)),
};

async function takeOne({ ref, live }: TableRun<undefined>, { table, snapshot }: PlannedSnapshot): Promise<SetSnapshot> {
  live.setTable(table, { phase: 'snapshot' });
  const wanted = { run: ref, table, snapshot };
  // Limit the retries. The snapshots join the set only when all tables have finished, so one failing table would delay
  // all of them.
  const limits = { kind: 'attempt', withinMs: SNAPSHOT_TIMEOUT_MS } as const;
  const { bytes } = await step('takeSnapshot', wanted, { summary: `snapshot ${table}`, ...limits });
  live.setTable(table, { phase: 'done', sizeBytes: bytes });
  return { table, snapshot, bytes };
}

async function expire({ plan, ref, live }: Operation<SnapshotPlan>, report: SnapshotReport): Promise<SnapshotReport> {
  const { keep, set } = plan.request;
  if (keep === undefined) return report;
  const { removed, refused = [] } = await step(
    'expireSnapshots',
    { run: ref, set, keep },
    { summary: `retention of ${set}` },
  );
  for (const { snapshot, why } of refused) {
    const command = `temporal-hbase snapshot remove --cluster ${ref.source} --snapshots ${snapshot}`;
    live.notice(`${snapshot} has not expired: ${why}. \`${command}\` compacts that table first`);
  }
  return { ...report, expired: removed };
}

/**
 * Fails the run if a table got no snapshot, so that its schedule shows a failure. The snapshots that were taken stay.
 */
function requireComplete(report: SnapshotReport): SnapshotReport {
  if (report.failed.length === 0) return report;
  throw failWith('snapshot.partial', `Set ${report.set} lacks snapshots. ${formatFailed(report.failed)}`, report);
}
