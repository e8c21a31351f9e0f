import { CancellationScope, defineQuery, setCurrentDetails, setHandler, workflowInfo } from '@temporalio/workflow';
import {
  type ComparePlan,
  type CompareReport,
  type CompareStatus,
  type PlannedPair,
  shareMappers,
  type TableComparison,
  type UnreadTable,
} from './contract/comparing/compare-tables.ts';
import { METRICS } from './contract/metrics.ts';
import { toIso } from './contract/quantities.ts';
import type { RunRef } from './contract/run.ts';
import { STATUS_QUERY } from './contract/workflow-types.ts';
import { forEachBounded } from './flow/bounded.ts';
import { toCompareDetails } from './flow/compare-details.ts';
import { showHeldSteps } from './flow/held-steps.ts';
import { LiveStatus, toFirstStatus, toName } from './flow/live-status.ts';
import { recordMetric } from './flow/metrics.ts';
import { closeReading } from './flow/settle.ts';
import { step } from './flow/step-proxies.ts';
import { isStopped, toCause } from './flow/workflow-failure.ts';

interface Compare {
  readonly plan: ComparePlan;
  readonly run: RunRef;
  readonly live: LiveStatus<CompareStatus>;
}

/**
 * Compares tables on two clusters, or within one, while clients write and replication ships. It changes no data unless
 * `repair` is set. Tables that differ are a result, not a failure.
 * Input: one JSON object, e.g. `{"source": "old", "target": "new", "tables": ["shop:*"]}`. Without input, it fails at
 * once and shows an example. The query `status` returns `CompareStatus`.
 *
 * @throws ApplicationFailure with a code of the failure table; `details[1]` is the status.
 */
export async function compareTables(input?: unknown): Promise<CompareReport> {
  const live = startLiveStatus(input);
  let mayHaveRepaired = false;
  try {
    const { workflowId } = workflowInfo();
    const plan = await step('planCompare', { request: input, workflowId }, { summary: 'look at the tables' });
    mayHaveRepaired = plan.request.repair === true;
    const report = await compareAll(start(plan, live));
    live.enter('done');
    return report;
  } catch (error) {
    const left = mayHaveRepaired ? 'rows that it has repaired on the target stay repaired' : 'nothing was changed';
    throw live.end(error, `It was cancelled; ${left}.`);
  }
}

function startLiveStatus(input: unknown): Compare['live'] {
  const { source, target } = (input ?? {}) as { source?: unknown; target?: unknown };
  const { formatVersion, phase, since, asOf, notices, durationsMs } = toFirstStatus();
  const { workflowId } = workflowInfo();
  const about = { workflowId, source: toName(source), target: toName(target), tables: [], unread: [], blockers: [] };
  const live = new LiveStatus<CompareStatus>(
    { formatVersion, phase, since, asOf, notices, durationsMs, ...about },
    (status) => setCurrentDetails(toCompareDetails(status)),
  );
  showHeldSteps((blockers) => live.setBlockers('held', blockers));
  setHandler(defineQuery<CompareStatus>(STATUS_QUERY), () => live.status, {
    description: 'Where this compare is, as JSON.',
  });
  return live;
}

function start(plan: ComparePlan, live: Compare['live']): Compare {
  const { runId, workflowId, inventoryDigest, compare, request, tables, unread } = plan;
  const since = toIso(Date.now());
  const waiting = tables.map(({ table, sizeBytes }) => ({ table, sizeBytes, phase: 'waiting' as const, since }));
  live.update({ runId, ...compare, level: request.level, tables: waiting, unread });
  return { plan, live, run: { runId, workflowId, ...compare, inventoryDigest } };
}

async function compareAll({ plan, run, live }: Compare): Promise<CompareReport> {
  const { request, tables } = plan;
  const found = new Map<string, TableComparison>();
  // A compare needs a run record only if it has jobs or snapshots to clean up, or if it repairs. A repair reserves the
  // tables that it writes, which needs a run record too.
  const hasClones = tables.some(({ movedOn }) => movedOn !== undefined);
  const hasSnapshots = request.by === 'files' || hasClones;
  const isRecorded = request.repair === true || hasSnapshots || tables.some(({ method }) => method === 'jobs');
  live.enter('comparing');
  try {
    if (isRecorded) await step('openCompare', { plan }, { summary: `open the record of run ${run.runId}` });
    await forEachBounded(tables, request.parallelTables, async (table) => {
      const comparison = await compareOne({ plan, run, live }, table);
      if (comparison !== undefined) found.set(table.table, comparison);
    });
  } finally {
    if (isRecorded) {
      live.enter('completing');
      await CancellationScope.nonCancellable(() => closeReading(run, { hasSnapshots, hasClones }));
    }
  }
  const { unread } = live.status;
  const compared = tables.flatMap(({ table }) => found.get(table) ?? []);
  return {
    runId: run.runId,
    ...plan.compare,
    level: request.level,
    result: judgeResult(compared, unread),
    tables: compared,
    unread,
  };
}

function judgeResult(tables: readonly TableComparison[], unread: readonly UnreadTable[]): CompareReport['result'] {
  if (tables.some(({ result }) => result === 'different')) return 'different';
  return unread.length === 0 && tables.every(({ result }) => result === 'equal') ? 'equal' : 'incomplete';
}

/** If the table cannot be compared, it is listed as unread, and the other tables continue. */
async function compareOne({ plan, run, live }: Compare, table: PlannedPair): Promise<TableComparison | undefined> {
  const { level, showKeys, repair, parallelTables } = plan.request;
  const mappers = shareMappers(plan.request.mappers, { tables: plan.tables, atOnce: parallelTables });
  live.setTable(table.table, { phase: 'comparing' });
  try {
    const summary = `compare ${level} of ${table.table} with ${table.targetTable} on ${run.target}`;
    const found = await step('comparePair', { run, table, level, mappers, showKeys, repair }, { summary });
    const { result, differentRows } = found;
    live.setTable(table.table, { phase: result, differentRows });
    // The metrics would say that the table was found equal just now.
    if (result === 'incomplete') return found;
    const labels = { ...plan.compare, table: table.table };
    // If one side lacks a column family, the table can differ while `differentRows` is 0. Report at least 1, so that an
    // alert on this metric still fires.
    recordMetric(METRICS.unlikeRows, Math.max(differentRows, result === 'different' ? 1 : 0), labels);
    recordMetric(METRICS.unlikeRowsAt, Date.now() / 1_000, labels);
    return found;
  } catch (error) {
    if (isStopped(error)) throw error;
    const { code, message } = toCause(error);
    live.setTable(table.table, { phase: 'unread' });
    live.update({ unread: [...live.status.unread, { table: table.table, why: `${code}: ${message}` }] });
    return undefined;
  }
}
