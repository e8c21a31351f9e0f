/** A whole migration of one large table, by us and by the recipe that operators follow by hand. */
import type { Client } from '@temporalio/client';
import { type SandboxDescription, startSandbox } from '../../../sandbox/index.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import { readSteps } from '../backup/read-steps.ts';
import { moveGatewaysAway } from '../far-gateways.ts';
import { startMigrator } from '../migration.ts';
import { createFilledTable, toRows } from '../proof/copied-table.ts';
import { followRecipe } from './recipe.ts';
import { type Timed, toWholeBenchResult, type WholeBenchResult } from './whole-figures.ts';

const MEGABYTES = 5_000;
const SHAPE = '1kb';

interface WholeOptions {
  /** Of 5 GB. @default 100 */
  percent?: number | undefined;
  note(text: string): void;
}

/** Each cluster has a YARN of its own. */
export async function runWholeBench(options: WholeOptions): Promise<WholeBenchResult> {
  await using started = await startSandbox({ yarn: true, defaultTimings: true, onProgress: options.note });
  await using _gateways = await moveGatewaysAway(started);
  return await measureBoth(started.description, options);
}

/** We go first, so that cold servers are ours to pay. */
async function measureBoth(
  sandbox: SandboxDescription,
  { percent = 100, note }: WholeOptions,
): Promise<WholeBenchResult> {
  const megabytes = (MEGABYTES * percent) / 100;
  const rows = toRows(SHAPE, megabytes);

  async function measure(table: string, move: (table: string) => Promise<Timed>): Promise<Timed> {
    note(`${table}: loading ${megabytes} MB`);
    await createFilledTable(sandbox.clusters.old, { table, shape: SHAPE, rows });
    note(`${table}: migrating`);
    const moved = await move(table);
    note(`${table}: ${(moved.wholeMs / 1_000).toFixed(1)} s`);
    await countAndDrop(sandbox, { table, rows });
    return moved;
  }

  const ours = await measure('by_us', (table) => migrate(sandbox, { table, note }));
  const byHand = await measure('by_hand', (table) => followRecipe(sandbox, { table, rows }));
  return toWholeBenchResult({ megabytes, ours, byHand }, sandbox.pair);
}

/** The worker ends with it, so that its agents take nothing from the recipe. */
async function migrate(
  sandbox: SandboxDescription,
  { table, note }: { table: string; note(text: string): void },
): Promise<Timed> {
  await using migrator = await startMigrator(sandbox);
  const { report, durationMs } = await migrator.migrate('bench-whole', [table]);
  for (const workflowId of await listWithChildren(migrator.temporal, report.workflowId))
    note(`steps of ${workflowId}, in s: ${await readSteps(migrator.temporal, workflowId)}`);
  note(`compare: ${JSON.stringify(report.tables[0]?.verification)}`);
  return { wholeMs: durationMs, phasesMs: report.durationsMs };
}

async function listWithChildren(client: Client, workflowId: string): Promise<string[]> {
  const { events } = await client.workflow.getHandle(workflowId).fetchHistory();
  const children = (events ?? []).flatMap(
    (event) => event.childWorkflowExecutionStartedEventAttributes?.workflowExecution?.workflowId ?? [],
  );
  return [workflowId, ...children];
}

/** A quick migration counts only if the target has the rows. */
async function countAndDrop({ clusters }: SandboxDescription, what: { table: string; rows: number }): Promise<void> {
  const { table, rows } = what;
  await using source = openPlainClient(clusters.old);
  await using target = openPlainClient(clusters.new);
  const found = Number(await target.run(`count '${table}', CACHE => 5_000, INTERVAL => ${rows + 1}`));
  if (found !== rows) throw new Error(`${table} has ${found} of ${rows} rows on the target.`);
  const drop = `disable '${table}' if plain_admin.isTableEnabled(table_name('${table}')); drop '${table}'`;
  await Promise.all([source.run(drop), target.run(drop)]);
}
