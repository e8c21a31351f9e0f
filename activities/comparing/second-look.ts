import { type Comparison, emptyTally, isSameRow, MOST_SUSPECTS, type Tally } from './comparison.ts';
import { lookAtRows } from './recheck-rows.ts';

const LOOK_EVERY_ROWS = 10_000;
/** Replication that keeps up has shipped a row by then. */
const ARRIVAL_MS = 2_000;

export interface SecondLook {
  /** Takes the rows that differed, and answers the tally without them. */
  take(tally: Tally): Promise<Tally>;
  /** The rows that are left. */
  end(): Tally;
}

/**
 * Under a busy writer more rows are on their way during one compare than can be kept until its end. So the rows that differed are
 * read again whenever some thousand have come together, and the compare waits for that.
 */
export function createSecondLook(comparison: Comparison): SecondLook {
  const suspects = new Set<string>();
  let moreSuspects = 0;
  let dueAtRows = LOOK_EVERY_ROWS;
  let looking = Promise.resolve();

  async function lookAgain(rows: readonly string[]): Promise<void> {
    keep(rows);
    if (suspects.size < dueAtRows) return;
    await comparison.ctx.sleep(ARRIVAL_MS);
    for (const look of await lookAtRows(comparison, [...suspects]))
      if (isSameRow(look, comparison.level)) suspects.delete(look.row);
    dueAtRows = suspects.size + LOOK_EVERY_ROWS;
  }

  function keep(rows: readonly string[]): void {
    for (const row of rows) {
      if (suspects.size < MOST_SUSPECTS) suspects.add(row);
      else moreSuspects += 1;
    }
  }

  return {
    take: async (tally) => {
      await (looking = looking.then(() => lookAgain(tally.suspects)));
      return { ...tally, suspects: [] };
    },
    end: () => ({ ...emptyTally(), suspects: [...suspects], moreSuspects }),
  };
}
