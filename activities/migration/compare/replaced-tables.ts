import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { type RunRef, type Side, sidesOf } from '../../../workflows/contract/run.ts';
import { findChange, readLineage, type TableLineage } from '../../facts/table-lineage.ts';
import { followOwnChanges } from '../../run-record/own-descriptors.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { isOnlyFenced, readFencedDescriptors } from '../fencing/fenced-descriptors.ts';
import { toActivityId } from '../../step/context.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';
import { readPlan } from './read-plan.ts';

/** A table that was compared whole. */
export interface ProvenTable {
  table: TableName;
  /** Name of that compare. */
  proof?: string | undefined;
}

interface KeptTable {
  lineage?: TableLineage | undefined;
}

/**
 * Notes what the table is now, on both sides, so that `findReplaced` can find out whether it is still the same one. A further
 * attempt may go on with what the first one has read, so the first note counts.
 *
 * @returns the name of the proof
 */
export async function keepLineage(
  { run, table }: { run: RunRef; table: TableName },
  world: StepWorld,
  proof = `proof-${table}-${toActivityId(world.ctx)}`,
): Promise<string> {
  const plan = await readPlan(run, world.deps);
  const keep = async (side: Side): Promise<KeptTable> => {
    const { cluster, record } = await openSide(run, world, side);
    return record.keepFirst(proof, async () => {
      const [lineage] = await readLineage(cluster, { tables: [table], rootDir: plan[side].rootDir });
      return { lineage };
    });
  };
  await Promise.all(sidesOf(run).map(keep));
  return proof;
}

/**
 * H53: tables that were truncated, created again or restored since they were compared, with the reason. No WAL has the rows that
 * went or came that way, so a compare of touched rows does not see them. Nothing tells a restore from another change of the
 * descriptor, so whatever this run has not changed counts.
 *
 * @param epoch of the attempt whose fence is set
 */
export async function findReplaced(
  { run, tables, epoch }: { run: RunRef; tables: readonly ProvenTable[]; epoch?: number },
  world: StepWorld,
): Promise<Map<TableName, string>> {
  const plan = await readPlan(run, world.deps);
  const found = await Promise.all(sidesOf(run).map((side) => findOnSide({ plan, run, side, tables, epoch }, world)));
  return new Map(found.flat());
}

interface ProvenSide {
  plan: MigrationPlan;
  run: RunRef;
  side: Side;
  tables: readonly ProvenTable[];
  epoch: number | undefined;
}

async function findOnSide(proven: ProvenSide, world: StepWorld): Promise<[TableName, string][]> {
  const { plan, run, side, tables, epoch } = proven;
  const { cluster, record } = await openSide(run, world, side);
  const names = tables.map(({ table }) => table);
  const [lineages, fences] = await Promise.all([
    readLineage(cluster, { tables: names, rootDir: plan[side].rootDir }),
    readFencedDescriptors(record, epoch),
  ]);
  const changes = tables.map(async ({ table, proof }): Promise<[TableName, string][]> => {
    const kept = proof === undefined ? undefined : await readKeptLineage(record, proof);
    const [before, after] = [kept, lineages.find((one) => one.table === table)];
    const why = before && after && judgeChange(await withOwnChanges(record, before, after), { after, fences });
    return why === undefined ? [] : [[table, `${cluster.name}: ${table} was replaced since it was compared: ${why}`]];
  });
  return (await Promise.all(changes)).flat();
}

export async function readKeptLineage(record: RunRecord, proof: string): Promise<TableLineage | undefined> {
  return ((await record.readKept(proof))?.value as KeptTable | undefined)?.lineage;
}

async function withOwnChanges(record: RunRecord, before: TableLineage, after: TableLineage): Promise<TableLineage> {
  const { table, descriptorFile: file } = before;
  if (file === undefined || file === after.descriptorFile) return before;
  return { ...before, descriptorFile: await followOwnChanges(record, table, file) };
}

function judgeChange(
  before: TableLineage,
  { after, fences }: { after: TableLineage; fences: Parameters<typeof isOnlyFenced>[0] },
): string | undefined {
  const hasChangedState = after.enabled || after.stateMs !== before.stateMs || after.stored !== before.stored;
  if (before.enabled === false && hasChangedState) return 'it was enabled';
  const [was, now] = [before.descriptorFile, after.descriptorFile];
  const isSeen = was !== undefined && now !== undefined;
  if (isSeen && isOnlyFenced(fences, { table: before.table, was, now })) return undefined;
  const change = findChange(before, after);
  if (change?.kind === 're-created') return change.why;
  return isSeen ? 'its descriptor was written again, as by restore_snapshot or alter' : undefined;
}
