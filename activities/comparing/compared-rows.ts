import type { ComparedRows } from '../../workflows/contract/comparing/compare-tables.ts';
import type { Comparison, Tally } from './comparison.ts';
import type { Recheck } from './recheck-rows.ts';
import type { RepairedRows } from './repair-rows.ts';

/** One comparison of two tables, with the verdict on the rows that differed in it. */
export interface JudgedRows {
  comparison: Comparison;
  tally: Tally;
  recheck: Recheck & Partial<RepairedRows>;
}

export function toComparedRows({ comparison, tally, recheck }: JudgedRows): ComparedRows {
  const { different, healed, unjudged = 0, repairedRows, whyNotRepaired, failsafe } = recheck;
  const differentRows = different.length + tally.moreSuspects;
  return {
    result: differentRows === 0 ? 'equal' : 'different',
    startedAt: new Date(comparison.startedMs).toISOString(),
    finishedAt: new Date(comparison.ctx.nowMs()).toISOString(),
    rowsSource: tally.rowsSource,
    rowsTarget: tally.rowsTarget,
    cells: tally.cells,
    recomparedRows: healed,
    differentRows,
    ...(unjudged > 0 && { changingRows: unjudged }),
    ...(repairedRows === undefined ? {} : { repairedRows }),
    ...(whyNotRepaired === undefined ? {} : { whyNotRepaired }),
    ...(failsafe && { failsafe }),
  };
}
