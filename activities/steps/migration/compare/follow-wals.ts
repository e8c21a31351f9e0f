import type { TableName } from '../../../../workflows/contract/names.ts';
import { isComparedByWals, prepareCompare, toError } from '../../../migration/compare/compare-fenced-rows.ts';
import { compareTouched, type FollowedWals, nameOf } from '../../../migration/compare/compare-touched.ts';
import { digestOf } from '../../../digest.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/** With row keys of 100 bytes, more rows would be a file of several MB, which is read while writers wait. */
const MOST_SUSPECTS = 20_000;

/**
 * Does the work of `compareInsideFence` on the WALs that can be closed now, while rows may still be written and on their way. It
 * proves nothing by itself. A row that was equal after its WAL was closed can only change by an entry in a later WAL, on either
 * cluster. So the compare inside the fence needs only those WALs, and the rows that differed here (H3).
 */
export const followWals = defineActivity({
  name: 'followWals',
  on: ({ run }) => run.target,
  plan: () => ({
    command: 'Admin.rollWALWriter on both; read the closed WALs, then those rows on both',
    undo: 'none needed: it only looks',
    doneWhen: 'the run record names the WALs that were read, and the rows that still differed',
  }),
  run: async (input, world) => {
    const tables = input.tables.filter((fenced) => isComparedByWals(fenced, input.fullInsideFenceCells));
    if (tables.length === 0) return {};
    const prepared = await prepareCompare({ ...input, tables }, { world, rolled: ['source', 'target'] });
    const sides = prepared.sides.map(({ side, wals }) => ({ side, wals: wals.filter(({ closed }) => closed) }));
    const { looks } = await compareTouched({ ...prepared, sides });
    const suspects: Record<TableName, string[]> = {};
    let count = 0;
    for (const { comparison, outcome } of looks) {
      if ('error' in outcome) throw toError(outcome.error);
      suspects[comparison.table.table] = outcome.tally.suspects;
      count += outcome.tally.suspects.length + outcome.tally.moreSuspects;
    }
    if (count > MOST_SUSPECTS) return {};
    const seen: FollowedWals = {
      wals: sides.flatMap(({ side, wals }) => wals.map((wal) => nameOf(side, wal))),
      suspects,
    };
    // Row keys must not be in a payload (H33).
    const followed = `followed-${digestOf(world.ctx.operation).slice(0, 16)}`;
    await (await openSide(input.run, world)).record.keepFirst(followed, () => Promise.resolve(seen));
    return { followed };
  },
});
