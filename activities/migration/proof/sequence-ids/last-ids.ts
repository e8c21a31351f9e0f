/** Reads how far the regions have counted their sequence IDs, and stores such readings in the run record. */
import type { TableName } from '../../../../workflows/contract/names.ts';
import { plural } from '../../../../workflows/contract/quantities.ts';
import type { RunRef, Side } from '../../../../workflows/contract/run.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import type { StepContext } from '../../../step/context.ts';
import { openSide, type RunSide, type StepWorld } from '../../../step/define-step.ts';
import { waitUntil } from '../../../step/wait-until.ts';
import { readPlan } from '../../planning/read-plan.ts';
import { type IdLedger, type IdReading, openLedger } from '../../../facts/id-ledger.ts';

/** A table that is disabled or dropped has none. */
export type IdReadings = Partial<Record<TableName, IdReading>>;

const POLL_MS = 200;

interface Reader {
  cluster: HBaseCluster;
  ctx: StepContext;
}

export async function readLastIds({ cluster, ctx }: Reader, tables: TableName[]): Promise<IdReadings> {
  const atMs = ctx.nowMs();
  const read = await cluster.readLastIds(tables);
  return Object.fromEntries(read.map(({ table, ...reading }) => [table, { ...reading, atMs }]));
}

/** Waits until every region answers, for as long as the step may take. */
export function waitForLastIds(reader: Reader, tables: TableName[]): Promise<IdReadings> {
  const { cluster, ctx } = reader;
  return waitUntil<IdReadings>({ ctx, everyMs: POLL_MS }, async () => {
    const found = await readLastIds(reader, tables);
    const table = tables.find((one) => (found[one]?.closed.length ?? 0) > 0);
    if (table === undefined) return { found };
    const regions = plural(found[table]?.closed.length ?? 0, 'region');
    return { missing: `waiting for ${regions} of ${table} to open`, cluster: cluster.name, table };
  });
}

/** The name in the run record of the reading that precedes the WALs of this retaining peer. */
export function toWindowIdsName(peerNumber: number): string {
  return `last-ids-${peerNumber}`;
}

/** Stores a reading of all tables of the run, unless one with this name exists. */
export async function keepLastIds(
  { cluster, record }: RunSide,
  { run, name, world }: { run: RunRef; name: string; world: StepWorld },
): Promise<void> {
  const tables = (await readPlan(run, world.deps)).tables.map(({ table }) => table);
  await record.keepFirst(name, () => readLastIds({ cluster, ctx: world.ctx }, tables));
}

/**
 * Opens a table's ledgers on both clusters, before its whole compare. A retry keeps the first attempt's, since it may
 * also reuse what that attempt has compared.
 */
export async function openLedgers(
  { run, table, proof }: { run: RunRef; table: TableName; proof: string },
  world: StepWorld,
): Promise<Partial<Record<Side, IdLedger>>> {
  const open = async (side: Side): Promise<IdLedger | undefined> => {
    const { cluster, record } = await openSide(run, world, side);
    const readings = await record.keepFirst(`${proof}-ids`, () => readLastIds({ cluster, ctx: world.ctx }, [table]));
    return readings[table] && openLedger(readings[table]);
  };
  const [source, target] = await Promise.all([open('source'), open('target')]);
  return { source, target };
}

/** @returns no readings if a worker of an older release has run the step that stores them. */
export async function readKeptIds({ record }: Pick<RunSide, 'record'>, name: string): Promise<IdReadings> {
  return ((await record.readKept(name))?.value as IdReadings | undefined) ?? {};
}
