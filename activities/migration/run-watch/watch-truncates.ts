import type { WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { findChange, parseDescriptorFile, readLineage, type TableLineage } from '../../facts/table-lineage.ts';
import { inParallel } from '../../in-parallel.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';
import { readKeptLineage } from '../compare/replaced-tables.ts';
import { toCutoverProof } from '../way-back/cutover-proof.ts';

interface TruncatesWatch {
  input: WatchRunInput;
  world: StepWorld;
  lineages: Partial<Record<Side, TableLineage[]>>;
}

/** Replication carries no truncate (H53), so a way back would bring the deleted rows back, or lack the older ones. */
export async function watchTruncates({ input, world, lineages }: TruncatesWatch, side: Side): Promise<WatchEvent[]> {
  if (input.isWayBack !== true) return [];
  const { cluster, record } = await openSide(input.run, world, side);
  const tables = input.tables.map(({ table }) => table);
  const read = async (table: TableName) => (await readKeptLineage(record, toCutoverProof(table))) ?? [];
  const before = (lineages[side] ??= (await inParallel({ items: tables, limit: 8 }, read)).flat());
  const now = await readLineage(cluster, { tables, rootDir: (await cluster.readFacts()).rootDir });
  const truncated: TableLineage[] = [];
  for (const is of now) {
    const was = before.find(({ table }) => table === is.table);
    if (was && findChange(was, is)?.kind === 're-created' && !hasLaterDescriptor(was, is)) truncated.push(is);
  }
  // Over days every region may split, so the next look starts from this one. A truncate is reported until the run knows it.
  lineages[side] = before.map((was) => now.find((is) => is.table === was.table && !truncated.includes(is)) ?? was);
  return truncated.map(({ table }) => ({
    key: `table-dropped:${cluster.name}:${table}`,
    kind: 'table-dropped',
    table,
    message: `${cluster.name}: table ${table} was truncated, or dropped and created again.`,
  }));
}

/** Fences and rollbacks alter a table, after which splits alone look like a truncate. But a truncate begins at 1 again (HB99). */
function hasLaterDescriptor(
  { descriptorFile: was = '' }: TableLineage,
  { descriptorFile: is = '' }: TableLineage,
): boolean {
  return parseDescriptorFile(is).number > parseDescriptorFile(was).number;
}
