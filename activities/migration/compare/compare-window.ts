import type { CompareTouchedInput, TouchedVerdicts } from '../../../workflows/contract/migration/proof-window.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { VerificationVerdict } from '../../../workflows/contract/migration/status.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { NO_ACCESS_OR_RIGHT } from '../../../workflows/contract/failures.ts';
import { compareTouched, type TouchedLook } from './compare-touched.ts';
import { compareChangedRegions, listAfterWindow, type WindowFiles } from './changed-files.ts';
import { sumTallies } from '../../comparing/comparison.ts';
import { withPresentTtl } from '../../comparing/present-ttl.ts';
import { HELD_UP_MS } from '../../facts/read-clocks.ts';
import { inParallel } from '../../in-parallel.ts';
import { judgeTable } from './judge-table.ts';
import { readPlan } from './read-plan.ts';
import { findReplaced } from './replaced-tables.ts';
import { toRates } from '../proof-window/predict-window.ts';
import { openSides } from '../proof-window/window-holders.ts';
import { listWindowWals } from '../proof-window/window-wals.ts';
import { isLive, type MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import { startProof } from './start-proof.ts';

/** Most of a table's time goes into round trips to the gateways. */
const TABLES_AT_ONCE = 12;

/**
 * Compares every row that the closed WALs of the window touch on either cluster. The time of the write chooses those rows, not
 * the timestamps of their cells (H3). Regions whose store files have changed without a marker in these WALs are compared
 * too (H53).
 */
export async function compareWindow(input: CompareTouchedInput, world: StepWorld): Promise<TouchedVerdicts> {
  const { run, window } = input;
  const sides = await readWindow(input, world);
  const { request, markerTable } = await readPlan(run, world.deps);
  const live = input.tables.map(({ table }) => table).filter(isLive);
  const listing = { tables: live.map(({ table }) => table), next: window.next, world };
  const files = await Promise.all(sides.map(({ side }) => listAfterWindow(side, listing)));
  const startedMs = world.ctx.nowMs();
  const tables = await inParallel(
    { items: input.tables, limit: TABLES_AT_ONCE },
    async ({ table: planned, sinceMs }) => {
      const table = request.standing ? await withPresentTtl(planned, { run, world }) : planned;
      const comparison = await startProof({ run, table, level: input.level }, world);
      const provenUntilMs = Math.min(comparison.provenUntilMs, window.heldFromMs);
      return {
        comparison: { ...comparison, provenUntilMs },
        sinceMs: sinceMs - HELD_UP_MS,
        isDisabled: table.disabled,
      };
    },
  );
  const [{ looks, readMs }, replaced] = await Promise.all([
    compareTouched({ ctx: world.ctx, sides, tables }),
    findReplaced({ run, tables: input.tables.map(({ table, proof }) => ({ table: table.table, proof })) }, world),
  ]);
  const lookMs = world.ctx.nowMs() - startedMs;
  const judged = await inParallel({ items: looks, limit: TABLES_AT_ONCE }, (look) =>
    judge({ ...input, markerTable }, { look: withChange(look, replaced), files, world }),
  );
  const walBytes = sides.flatMap(({ wals }) => wals).reduce((sum, { bytes }) => sum + bytes, 0);
  return {
    verdicts: judged.flatMap((one) => ('verdict' in one ? [{ ...one.verdict, lookMs }] : [])),
    failures: judged.flatMap((one) => ('failure' in one ? [one.failure] : [])),
    walBytes,
    lookMs,
    rates: toRates(sides, readMs),
  };
}

function withChange(look: TouchedLook, replaced: ReadonlyMap<TableName, string>): TouchedLook {
  const why = replaced.get(look.comparison.table.table);
  return why === undefined ? look : { ...look, outcome: { error: new Failure('verify.outdated', `${why}.`) } };
}

async function readWindow({ run, window }: CompareTouchedInput, world: StepWorld) {
  const sides = await openSides(run, world);
  return Promise.all(sides.map(async (side) => ({ side, wals: await listWindowWals(side, { window, world }) })));
}

type TableOutcome = { verdict: VerificationVerdict } | { failure: TouchedVerdicts['failures'][number] };

/** One table that cannot be compared does not keep the others from their proof. */
async function judge(
  { run, level, showKeys, tables, markerTable }: CompareTouchedInput & Pick<MigrationPlan, 'markerTable'>,
  { look, files, world }: { look: TouchedLook; files: WindowFiles[]; world: StepWorld },
): Promise<TableOutcome> {
  const { comparison, outcome, fileEvents } = look;
  const { table } = comparison.table;
  const { peerId = '', sinceMs = 0 } = tables.find((one) => one.table.table === table) ?? {};
  try {
    if ('error' in outcome) throw outcome.error;
    const method = level === 'rows' ? 'counts' : 'agents';
    const live = { peerId, markerTable };
    const tally = sumTallies([outcome.tally, await compareChangedRegions({ comparison, sinceMs, fileEvents }, files)]);
    return {
      verdict: await judgeTable({ run, scope: 'window', showKeys, comparison, tally, method, live }, world.deps),
    };
  } catch (error) {
    world.ctx.signal.throwIfAborted();
    // What heals, or says nothing of this table, must not cost its proof.
    if (!(error instanceof Failure) || error.retryable || NO_ACCESS_OR_RIGHT.test(error.code)) throw error;
    return { failure: { table, code: error.code, message: error.message } };
  }
}
