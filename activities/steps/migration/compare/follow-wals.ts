import { isComparedByWals, prepareRound } from '../../../migration/proof/compare-fenced-rows.ts';
import { type KeptCheckpoint, readCheckpoint } from '../../../migration/proof/checkpoint/checkpoint.ts';
import { followOnce } from '../../../migration/proof/run-round.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';
import { withBatching } from '../../../step/batching.ts';

/**
 * A round runs during the drain only if the last round read at least this many rows. With fewer rows, reading them
 * inside the fence is quicker than rolling and listing the WALs for an extra round.
 */
const MIN_ROWS_BESIDE_DRAIN = 2_000;

/**
 * Does part of the work of `compareInsideFence` in advance: it rolls the WALs, and compares the rows that the closed
 * WALs touch. Clients may still be writing and replication shipping, so this step proves nothing by itself.
 *
 * A row that was found equal after its WAL was closed can change only by an entry in a later WAL, on either cluster. So
 * the compare inside the fence needs only the later WALs, and the rows that differed here (H3).
 */
export const followWals = defineActivity({
  name: 'followWals',
  on: ({ run }) => run.target,
  plan: () => ({
    command: 'Admin.rollWALWriter on both; read the closed WALs, then those rows on both',
    undo: 'none needed: it only reads',
    doneWhen: 'the run record names the WALs that were read, and the rows that still differed',
  }),
  run: async (input, plain) => {
    const world = withBatching(plain);
    const tables = input.tables.filter((fenced) => isComparedByWals(fenced, input.fullInsideFenceCells));
    if (tables.length === 0) return;
    if (input.isBesideDrain && !isWorthARound(await readCheckpoint(await openSide(input.run, world)))) return;
    await followOnce(await prepareRound({ ...input, tables }, world), world);
  },
});

/**
 * Whether an extra round during the drain saves time. A round that compares sums over the WALs never does: it would
 * wait for the end of the drain, and then roll the target's WALs again while writers wait.
 */
function isWorthARound({ checkpoint }: KeptCheckpoint): boolean {
  return !checkpoint?.summing && (checkpoint?.readRows ?? MIN_ROWS_BESIDE_DRAIN) >= MIN_ROWS_BESIDE_DRAIN;
}
