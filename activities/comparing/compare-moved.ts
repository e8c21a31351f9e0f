import type { TableComparison } from '../../workflows/contract/comparing/compare-tables.ts';
import { readEvenIfMoved } from '../restoring/readable-clone.ts';
import type { StepInput, StepWorld } from '../step/define-step.ts';

type Input = StepInput<'comparePair'>;

/**
 * Calls `compare` with a clone in place of each table that is disabled because it has moved. Such a pair is never
 * repaired: a moved source would overwrite newer rows, and a moved target would not get the repair.
 */
export async function compareMoved(
  input: Input,
  world: StepWorld,
  compare: (readable: Input, world: StepWorld) => Promise<TableComparison>,
): Promise<TableComparison> {
  const { run, table: pair } = input;
  const [side, ...movedOn] = pair.movedOn ?? [];
  if (side === undefined) return compare(input, world);
  const field = side === 'source' ? 'table' : 'targetTable';
  const found = await readEvenIfMoved({ run, side, table: pair[field] }, world, (clone) =>
    compareMoved({ ...input, repair: false, table: { ...pair, [field]: clone, movedOn } }, world, compare),
  );
  const isRefused = input.repair === true && found.differentRows > 0;
  const whyNotRepaired = `${pair[field]} has moved away from ${run[side]}, so the table in use is right`;
  return { ...found, table: pair.table, targetTable: pair.targetTable, ...(isRefused && { whyNotRepaired }) };
}
