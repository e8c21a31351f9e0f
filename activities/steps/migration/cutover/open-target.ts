import type { TableName } from '../../../../workflows/contract/names.ts';
import { callFenceCommand } from '../../../migration/fencing/fence-application.ts';
import { takeClientsBack } from '../../../migration/hold/hold-writes.ts';
import { defineActivity, openSide, type StepInput, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { StepContext } from '../../../step/context.ts';
import { inParallel } from '../../../in-parallel.ts';
import { TABLES_AT_ONCE } from '../../../fences/fence-one-table.ts';
import { listMissingSentinels, toHex } from '../../../migration/draining/sentinels.ts';
import { shortenHoldsAtFailover } from '../../../migration/failover/shorten-holds.ts';
import { waitUntil } from '../../../step/wait-until.ts';
import { renameTable } from '../../../migration/fencing/rename-table.ts';
import type { RenamedTable } from '../../../../workflows/contract/migration/plan.ts';

const POLL_MS = 75;
const OPEN_LIMIT_MS = 10 * 60_000;

/** Ensures that the target's tables are enabled, writable and open in every region, and checks that with a probe. */
export const openTarget = defineActivity({
  name: 'openTarget',
  on: ({ run }) => run.target,
  plan: ({ markerTable, renamed = [] }) => ({
    command: `${renamed.map(describeRename).join('')}Admin.enableTable and READONLY => false where needed; ${describeProbe(markerTable)}`,
    undo: 'none: after the mark it only goes forward',
    doneWhen: `every region is open, and ${markerTable === undefined ? 'takes a write that changes nothing' : 'the probe rows are read back'}`,
  }),
  run: async (input, world) => {
    const target = await world.deps.cluster(input.run.target);
    const { markerTable, renamed = [] } = input;
    await inParallel({ items: renamed, limit: TABLES_AT_ONCE }, async (table) =>
      renameTable(await openSide(input.run, world, 'target'), table),
    );
    const tables = input.tables.map((name) => renamed.find(({ table }) => table === name)?.renamed.as ?? name);
    const opening = { target, tables, ctx: world.ctx };
    if (input.fenceCommand !== undefined) await unfenceApplication(input, world);
    if (input.endsRedirect) await takeClientsBack(await openSide(input.run, world, 'target'), tables, world);
    const changed = await openAll({ ...opening, markerTable }).catch(async (error: unknown) => {
      // The marker table is gone if the run was reset to here after its clean-up had begun. In that case the tables are
      // opened without it. To save time while writers wait, this is checked only after a failure.
      const isMissing = error instanceof Failure && error.code === 'hbase.not-found' && markerTable !== undefined;
      if (!isMissing || (await target.readTable(markerTable))) throw error;
      return openAll(opening);
    });
    if (input.isFailover) await shortenHoldsAtFailover(await openSide(input.run, world, 'target'), tables, world.ctx);
    return { changed };
  },
});

/**
 * Lifts the application's fence on the cluster to which a rollback returns. An earlier run set that fence, but the
 * fence command is called with the way back's run ID. Calls with the same run ID wait for each other, so this call
 * cannot overlap the way back's other calls.
 */
function unfenceApplication({ run, tables, fenceCommand: command }: StepInput<'openTarget'>, world: StepWorld) {
  const fenced = tables.map((table) => ({ table, readOnlyBefore: false }));
  const turned = { ...run, source: run.target, target: run.source };
  return callFenceCommand({ run: turned, epoch: 1, fence: 'command', command, tables: fenced }, 'unfence', world);
}

interface Opening {
  target: HBaseCluster;
  tables: readonly TableName[];
  ctx: StepContext;
  markerTable?: TableName | undefined;
}

/** Returns whether any of the tables was disabled or READONLY. */
async function openAll({ target, tables, ctx, markerTable }: Opening): Promise<boolean> {
  const isProbed = markerTable === undefined;
  const [opened] = await Promise.all([
    inParallel({ items: tables, limit: TABLES_AT_ONCE }, (table) => openTable({ target, table, ctx, isProbed })),
    isProbed ? undefined : probeWrites({ target, table: markerTable, ctx }),
  ]);
  return opened.includes(true);
}

function describeRename({ table, renamed: { as, snapshot } }: RenamedTable): string {
  return `disable '${table}'; snapshot '${table}', '${snapshot}'; clone_snapshot '${snapshot}', '${as}'; `;
}

function describeProbe(markerTable: TableName | undefined): string {
  return markerTable === undefined
    ? 'a checkAndPut that can never write, in each of their regions'
    : `a put into each region of ${markerTable}`;
}

interface OneTable {
  target: HBaseCluster;
  table: TableName;
  ctx: StepContext;
}

async function openTable({ target, table, ctx, isProbed }: OneTable & { isProbed: boolean }): Promise<boolean> {
  const now = await target.readTable(table);
  if (!now) throw new Failure('hbase.not-found', `${target.name}: table ${table} does not exist any more.`, { table });
  if (!now.enabled) await target.enableTable(table);
  if (now.readOnly) await target.alterTable(table, { readOnly: false });
  await waitUntil({ ctx, everyMs: POLL_MS, limitMs: OPEN_LIMIT_MS }, async () =>
    (await isOpen({ target, table, isProbed }))
      ? { found: true }
      : { missing: `regions of ${table} are still closed, or take no writes`, cluster: target.name, table },
  );
  return !now.enabled || now.readOnly;
}

/** Without a marker table, each region gets a `checkAndPut` whose condition is never true, so nothing is written. */
async function isOpen({ target, table, isProbed }: Omit<OneTable, 'ctx'> & { isProbed: boolean }): Promise<boolean> {
  if (!(await target.isEveryRegionOpen(table))) return false;
  if (!isProbed) return true;
  const { regions, writable } = await target.probeFence(table);
  return regions > 0 && writable.length === regions;
}

async function probeWrites({ target, table: markerTable, ctx }: OneTable): Promise<void> {
  const value = toHex(`open.${ctx.nowMs()}`);
  const rows = await target.putSentinels(markerTable, value);
  const sentinels = new Map(rows.map((row) => [row, [value]]));
  const missing = await listMissingSentinels({ target, markerTable }, sentinels);
  if (rows.length > 0 && missing.length === 0) return;
  const message = `${target.name}: ${missing.length} of ${rows.length} probes written to ${markerTable} are not read back.`;
  throw new Failure('step.not-converged', message, { cluster: target.name, table: markerTable });
}
