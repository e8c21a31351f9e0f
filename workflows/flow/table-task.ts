import type { TableName } from '../contract/names.ts';
import type { OperationTable } from '../contract/operation-status.ts';
import type { RunRef } from '../contract/run.ts';
import { mapBounded } from './bounded.ts';
import { isDryRun, noteWait } from './dry-run.ts';
import type { LiveOperation } from './live-operation.ts';
import { divideIntoBatches, runBatch, TABLES_IN_BATCH } from './table-batches.ts';
import { markPatch } from './retired-patches.ts';

/** What a run does with each of its tables in one phase. `workflows/work-on-tables.ts` lists all tasks. */
export interface TableTask<Settings, Table extends { table: TableName }, Result> {
  /** WARNING: this name is in recorded histories; never rename it. */
  name: string;
  /** What the run shows for the tables that a child is working on. */
  phase: OperationTable['phase'];
  work(run: TableRun<Settings>, table: Table): Promise<Result>;
}

export interface TableRun<Settings> {
  ref: RunRef;
  live: LiveOperation;
  /** Each child gets a copy, so the settings must not grow with the number of tables. */
  settings: Settings;
}

interface TaskOptions<Settings, Table, Result> {
  tables: readonly Table[];
  atOnce: number;
  settings: Settings;
  /** For a caller that needs the results so far if the task fails or is cancelled. */
  onResult?(result: Result): void;
}

/** A table adds up to 50 events to a history, and Temporal terminates a run at 51,200. */
const MAX_TABLES_IN_RUN = 200;

/**
 * Does a task for every table, at most `atOnce` at a time, and returns the results in the order of the tables. A run
 * with many tables hands them to child workflows. A failure stops the other tables, and is thrown when they have all
 * ended.
 */
export async function forEachTable<Settings, Table extends { table: TableName }, Result>(
  { ref, live }: Pick<TableRun<Settings>, 'ref' | 'live'>,
  task: TableTask<Settings, Table, Result>,
  { tables, atOnce, settings, onResult }: TaskOptions<Settings, Table, Result>,
): Promise<Result[]> {
  const run = { ref, live, settings };
  const report = (result: Result): Result => {
    onResult?.(result);
    return result;
  };
  const work = (table: Table): Promise<Result> =>
    onResult ? task.work(run, table).then(report) : task.work(run, table);
  if (tables.length <= MAX_TABLES_IN_RUN) return mapBounded(tables, atOnce, work);
  if (isDryRun()) {
    const results = await mapBounded(tables.slice(0, TABLES_IN_BATCH), atOnce, work);
    noteOthers(ref, tables.length - TABLES_IN_BATCH);
    return results;
  }
  markPatch('tables-in-batches');
  const batches = divideIntoBatches(tables, { rows: live.status.tables, atOnce });
  const results = await mapBounded(batches, atOnce, async (batch) => {
    // The child has run the same task, so its results are of the task's type.
    return ((await runBatch(run, task, batch)) as Result[]).map(report);
  });
  return results.flat();
}

/** Adds one line to a plan for the remaining tables, since the steps of all tables would make the plan too large. */
function noteOthers({ source }: RunRef, count: number): void {
  noteWait({
    cluster: source,
    summary: `the same steps for ${count} more tables`,
    command: `child workflows, each for at most ${TABLES_IN_BATCH} tables`,
    undo: 'as for the tables above',
    doneWhen: 'every child has ended',
  });
}
