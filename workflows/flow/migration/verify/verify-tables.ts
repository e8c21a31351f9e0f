import { chooseCompareMethod, shareMappers } from '../../../contract/comparing/compare-tables.ts';
import { NO_ACCESS_OR_RIGHT as holdsOn } from '../../../contract/failures.ts';
import type { PlannedTable } from '../../../contract/migration/plan.ts';
import type { VerificationVerdict } from '../../../contract/migration/status.ts';
import type { TableName } from '../../../contract/names.ts';
import { forEachBounded } from '../../bounded.ts';
import { step } from '../../step-proxies.ts';
import { isStopped, toCause } from '../../workflow-failure.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { runOutsideQuietHours } from '../monitor/quiet-hours.ts';
import { getPeerIdOf } from '../peers/peers.ts';
import { getWave, type Run, waitWhilePaused } from '../run.ts';
import { openFirstWindow } from './proof-windows.ts';
import { blockAsUnproven, recordVerdict } from './verdicts.ts';
import { carryBulkLoads } from '../copy/carry-bulk-loads.ts';
import { markPatch } from '../../retired-patches.ts';

export const PARALLEL_COMPARES = 4;

/** Compares every table whole, while clients write. A table that differs blocks the cutover until an operator acts. */
export const verifyTables: Phase = definePhase({ name: 'verify', what: 'compare the tables' }, async (run) => {
  const { tracker } = run;
  await waitWhilePaused(run);
  tracker.enter('verifying');
  await carryBulkLoads(run);
  await openFirstWindow(run);
  const withoutVerdict = getWave(run).filter(({ table }) => tracker.getTable(table)?.verification === undefined);
  const unfinished = new Set(withoutVerdict.map(({ table }) => table));
  await forEachBounded(withoutVerdict, PARALLEL_COMPARES, (table) =>
    verifyTable(run, table, { repair: table.targetBefore === 'copy' && 'unasked', unfinished }),
  );
  run.proofs.recordRenewal();
});

interface WholeCompare {
  /**
   * Whether to repair rows that differ. `asked`: an operator requested it. `unasked`: the run repairs on its own, but
   * leaves the decision to an operator if the repair would lose rows.
   */
  repair?: 'asked' | 'unasked' | false;
  /**
   * The tables whose compares share the MapReduce mappers. A table is removed from the set when its compare ends, so
   * the last table gets all mappers.
   *
   * @default every table
   */
  unfinished?: Set<TableName>;
}

/** @returns false if the table could not be compared, which blocks it. */
export async function verifyTable(run: Run, table: PlannedTable, options: WholeCompare = {}): Promise<boolean> {
  // The next proof needs all WALs from the start of this compare on.
  run.proofs.advance([table.table]);
  try {
    const verdict = await runOutsideQuietHours(run, () => compareWhole(run, table, options));
    recordVerdict(run.tracker, verdict);
    // If only a new copy can fix the table, queue a retry. Do not queue one if the request adopted the target's table,
    // or if that table has families that the source lacks, because a new copy makes the table unavailable for a while.
    const mayCopy = verdict.needsCopy && !table.adopted && !table.keptOnTarget;
    if (mayCopy && !run.requests.retries.includes(table.table) && markPatch('safe-recovery'))
      run.requests.retry({ table: table.table });
    return true;
  } catch (error) {
    if (isStopped(error)) throw error;
    blockAsUnproven(run.tracker, [table.table], toCause(error));
    return false;
  } finally {
    options.unfinished?.delete(table.table);
  }
}

function compareWhole(
  run: Run,
  table: PlannedTable,
  { repair = false, unfinished }: WholeCompare,
): Promise<VerificationVerdict> {
  const { plan, ref, requests } = run;
  const { verify } = plan.request;
  const { showKeys } = verify;
  // Row counts are not enough for a stale copy: it can have all the source's rows, but with old values.
  const level = table.targetBefore === 'copy' || repair === 'unasked' ? 'cells' : verify.level;
  const method = chooseCompareMethod({ ...verify, level }, table);
  const mappers = shareMappers(requests.copyLimits.compareMappers ?? verify.mappers, {
    tables: plan.tables
      .filter((one) => unfinished?.has(one.table) ?? true)
      .map((one) => ({ method: chooseCompareMethod(verify, one) })),
    atOnce: PARALLEL_COMPARES,
  });
  const peerId = getPeerIdOf(run, table.table);
  return run.history.protect(() =>
    step(
      'compareTable',
      {
        run: ref,
        table,
        level,
        method,
        mappers,
        peerId,
        showKeys,
        ...(repair && { repair: true }),
        ...(repair === 'unasked' && { isUnasked: true }),
      },
      { summary: `compare all of ${table.table}${repair ? ', and repair rows that differ' : ''}`, holdsOn },
    ),
  );
}
