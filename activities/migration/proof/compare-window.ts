import { Failure } from '../../../workflows/contract/failure.ts';
import { NO_ACCESS_OR_RIGHT } from '../../../workflows/contract/failures.ts';
import { isLive, type MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { CompareTouchedInput, TouchedVerdicts } from '../../../workflows/contract/migration/proof-window.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { formatDuration } from '../../../workflows/contract/quantities.ts';
import { sumTallies } from '../../comparing/comparison.ts';
import { requireAllCellsVisible } from '../../comparing/hidden-cells.ts';
import { withPresentTtl } from '../../comparing/present-ttl.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { readPlan } from '../planning/read-plan.ts';
import type { CarriedRows } from './checkpoint/next-checkpoint.ts';
import { type JudgedTable, judgeTable } from './judge/judge-table.ts';
import { compareChangedRegions, listAfterWindow, type WindowFiles } from './outside-wals/changed-files.ts';
import { findReplaced } from './outside-wals/replaced-tables.ts';
import { startProof, startRoundTables, TABLES_AT_ONCE } from './round.ts';
import { type CheckedTable, runRound } from './run-round.ts';
import { openSides } from './wals/retaining-peers.ts';

/**
 * Proves the rows that were written on either cluster during the window, the time since the last proof. Rows are
 * selected from the closed WALs by the time of the write, not by the timestamps of their cells (H3). Regions are
 * compared too if their store files have changed without a marker in these WALs (H53).
 */
export async function compareWindow(input: CompareTouchedInput, world: StepWorld): Promise<TouchedVerdicts> {
  const { run, window, level, rowsPerSecond, isAwaited } = input;
  const [sides, plan] = await Promise.all([openSides(run, world), readPlan(run, world.deps)]);
  const live = input.tables.map(({ table }) => table).filter(isLive);
  const listing = { tables: live.map(({ table }) => table), next: window.next, world };
  const files = await Promise.all(sides.map((side) => listAfterWindow(side, listing)));
  const tables = await startRoundTables(input.tables, { run, world }, async (planned, clocks) => {
    const table = await withPresentTtl(planned, { run, world });
    const begun = await startProof({ run, table, level, clocks }, world);
    return { ...begun, provenUntilMs: Math.min(begun.provenUntilMs, window.heldFromMs) };
  });
  await requireAllCellsVisible([...tables.values()].flatMap((one) => (one.isDisabled ? [] : one.comparison)));
  const purpose = { kind: 'renewal', next: window.next, heldFromMs: window.heldFromMs } as const;
  const peerIds = [...new Set(input.tables.map(({ peerId }) => peerId))];
  const [{ checks, keep, isSummed, walBytes, lookMs, rates, shippingMs }, replaced] = await Promise.all([
    runRound({ run, plan, held: window.held, purpose, tables, peerIds, rowsPerSecond, isAwaited }, world),
    findReplaced({ run, tables: input.tables.map(({ table, proof }) => ({ table: table.table, proof })) }, world),
  ]);
  const readAtMs = world.ctx.nowMs();
  const judged = await inParallel({ items: checks, limit: TABLES_AT_ONCE }, (check) =>
    judge({ ...input, markerTable: plan.markerTable }, { check: withChange(check, replaced), files, world }),
  );
  const recheckMs = world.ctx.nowMs() - readAtMs;
  world.ctx.log(`round of proof (renewal): judged after a wait of ${formatDuration(recheckMs)} for rows in flight`);
  const verdicts = judged.filter((one) => 'verdict' in one);
  // Store the checkpoint. Leave out a table with so many differing rows that not all their keys are known: without an
  // entry, the next round reads all its touched rows.
  await keep(
    new Map(verdicts.filter(({ verdict, carried }) => carried.length >= verdict.differentRows).map(toCarried)),
  );
  return {
    verdicts: verdicts.map(({ verdict }) => verdict),
    failures: judged.flatMap((one) => ('failure' in one ? [one.failure] : [])),
    walBytes,
    lookMs,
    rates,
    ...findNotSummed(checks),
    ...(isSummed && { isSummed }),
    ...findBehind(input, { walBytes, lookMs, shippingMs, recheckMs }),
  };
}

function findNotSummed(checks: readonly CheckedTable[]): Pick<TouchedVerdicts, 'notSummed'> {
  const notSummed = [...Map.groupBy(checks, ({ whyNotSummed }) => whyNotSummed)].flatMap(([why, alike]) =>
    why === undefined ? [] : { why, tables: alike.map(({ comparison }) => comparison.table.table) },
  );
  return notSummed.length === 0 ? {} : { notSummed };
}

/** A round shorter than this is never reported as falling behind: its time is mostly round trips, and gives no rate. */
const MIN_BEHIND_MS = 60_000;

function findBehind(
  { window, tables }: CompareTouchedInput,
  { walBytes, lookMs, ...waits }: Record<'walBytes' | 'lookMs' | 'shippingMs' | 'recheckMs', number>,
): Pick<TouchedVerdicts, 'behind'> {
  const windowMs = Math.max(1, window.heldFromMs - Math.min(...tables.map(({ sinceMs }) => sinceMs)));
  const roundMs = waits.shippingMs + lookMs + waits.recheckMs;
  if (roundMs < Math.max(MIN_BEHIND_MS, windowMs)) return {};
  const toRate = (ms: number): number => Math.round((1_000 * walBytes) / ms);
  return { behind: { writtenPerSecond: toRate(windowMs), provenPerSecond: toRate(roundMs), ...waits } };
}

function withChange(check: CheckedTable, replaced: ReadonlyMap<TableName, string>): CheckedTable {
  const why = replaced.get(check.comparison.table.table);
  return why === undefined ? check : { ...check, outcome: { error: new Failure('verify.outdated', `${why}.`) } };
}

/**
 * Returns what the checkpoint stores for the table. The end of the proof advances only if the table was found equal, so
 * that a retry of this step finds the differing rows again.
 */
function toCarried({ verdict: { table, result, provenUntilMs }, carried }: JudgedTable): [TableName, CarriedRows] {
  return [table, { carried, ...(result === 'equal' && { provenUntilMs }) }];
}

type TableOutcome = JudgedTable | { failure: TouchedVerdicts['failures'][number] };

/** Returns a table's failure instead of throwing it, so that the other tables still get their proofs. */
async function judge(
  { run, showKeys, tables, markerTable, isAwaited }: CompareTouchedInput & Pick<MigrationPlan, 'markerTable'>,
  { check, files, world }: { check: CheckedTable; files: WindowFiles[]; world: StepWorld },
): Promise<TableOutcome> {
  const { comparison, outcome, fileEvents, unlogged } = check;
  const { table } = comparison.table;
  const { peerId = '', sinceMs = 0 } = tables.find((one) => one.table.table === table) ?? {};
  try {
    if ('error' in outcome) throw outcome.error;
    const live = { peerId, markerTable };
    const tally = sumTallies([outcome.tally, await compareChangedRegions({ comparison, sinceMs, fileEvents }, files)]);
    return await judgeTable(
      { run, scope: 'window', showKeys, comparison, tally, live, isAwaited, unlogged },
      world.deps,
    );
  } catch (error) {
    world.ctx.signal.throwIfAborted();
    // Rethrow a failure that is retryable or not specific to this table. Returning it as the table's failure would
    // invalidate the table's proof.
    if (!(error instanceof Failure) || error.retryable || NO_ACCESS_OR_RIGHT.test(error.code)) throw error;
    return { failure: { table, code: error.code, message: error.message } };
  }
}
