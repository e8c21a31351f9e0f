/**
 * The work while writers wait: from the fence to the mark, which commits the cutover. Independent steps run in
 * parallel.
 */
import { countTableCells } from '../../../contract/comparing/compare-tables.ts';
import type { CompareInsideFenceInput } from '../../../contract/migration/compare.ts';
import type { Decisions } from '../../../contract/migration/cutover-change.ts';
import type { TableName } from '../../../contract/names.ts';
import { plural, toIso } from '../../../contract/quantities.ts';
import { runSideBySide } from '../../bounded.ts';
import { step } from '../../step-proxies.ts';
import { failWith, isStopped, toCause } from '../../workflow-failure.ts';
import { listTargetWrites } from '../monitor/target-writes.ts';
import { getPeerIds } from '../peers/peers.ts';
import { getLiveWave, getWave, type Run } from '../run.ts';
import { watchBlockers } from '../status/readiness.ts';
import { getOldestNeededHolder } from '../verify/proof-windows.ts';
import { recordVerdict } from '../verify/verdicts.ts';
import { wantsWayBack } from '../way-back/prepare-way-back.ts';
import type { Attempt } from './cutover-attempt.ts';

export interface Pause {
  attempt: Attempt;
  /** Returns the time left until the mark must be set. Each step may use all of it. */
  leftMs: () => number;
  /** The longest time that fencing may take, so that the fence can still be lifted within `maxWritePause`. */
  maxFenceMs: number;
}

/** Stops writes, and proves that the target has all of them. */
export async function fenceAndProve(run: Run, pause: Pause): Promise<void> {
  const { attempt, leftMs } = pause;
  const quietSinceMs = await fence(run, pause);
  // HBase ships the last writes up to a second late. Use that time to compare the rows that were written earlier.
  await runSideBySide(
    () => (quietSinceMs === undefined ? drain(run, pause) : drainUntilQuiet(run, pause, quietSinceMs)),
    () => attempt.time('follow', () => followWals(run, { withinMs: leftMs() })),
  );
  await runSideBySide(
    () => attempt.time('clocks', () => waitForClocks(run, leftMs())),
    () => attempt.time('compare', () => compareFenced(run, leftMs())),
    ...(attempt.fence.fence === 'hold' ? [() => attempt.time('confirm', () => confirmHold(pause))] : []),
  );
  // Fail if the watch has found a problem meanwhile, such as a bulk load, which a READONLY table still accepts.
  const seen = watchBlockers(run.tracker.status);
  if (seen.length > 0) throw failWith('cutover.failed', `This happened while writes were fenced: ${seen.join('; ')}.`);
  if (attempt.fence.fence === 'disable') await attempt.time('disable', () => disable(run, pause));
}

/**
 * Fences the wave's tables.
 *
 * @returns a time only with the fence `command`, where the application stops its own writes. The caller must then prove
 * that no write came after that time.
 */
async function fence(run: Run, { attempt, leftMs, maxFenceMs: mostMs }: Pause): Promise<number | undefined> {
  const summary = `fence ${listLive(run).join(', ')}`;
  const input = { ...attempt.fence, decisions: findDecisions(run), mostMs };
  const { provenAtMs, quietSinceMs, ...firstFence } = await attempt.time('fence', () =>
    step('fenceTables', input, { summary, withinMs: leftMs() }),
  );
  attempt.beganPause(firstFence);
  run.tracker.setCutover(attempt.epoch, { fencedAt: toIso(provenAtMs) });
  return quietSinceMs;
}

function findDecisions({ tracker }: Run): Decisions | undefined {
  const { changedCutover, tables } = tracker.status;
  const leftOut = tables.filter(({ leftOutBy }) => leftOutBy !== undefined).map(({ table }) => table);
  return changedCutover === undefined && leftOut.length === 0 ? undefined : { changedCutover, leftOut };
}

async function drain(run: Run, { attempt, leftMs }: Pause, suffix = ''): Promise<void> {
  const { ref, plan } = run;
  const input = {
    run: ref,
    peerIds: getPeerIds(run),
    markerTable: plan.markerTable,
    sentinel: `${ref.runId}-${attempt.epoch}${suffix}`,
    timeLimitMs: leftMs(),
  };
  await attempt.time('drain', () =>
    step('proveDrained', input, { summary: 'prove that every write has arrived', withinMs: leftMs() }),
  );
}

/**
 * Drains the peers, and in parallel checks that the application has stopped writing. If that check sees a write, the
 * drain is repeated, because the write may have come after the drain rolled the WALs (H16).
 */
async function drainUntilQuiet(run: Run, pause: Pause, sinceMs: number): Promise<void> {
  const { attempt, leftMs } = pause;
  const input = { run: run.ref, tables: listLive(run), markerTable: run.plan.markerTable, sinceMs };
  const summary = 'prove that the application has stopped writing';
  let hasSeenWrites = false;
  await runSideBySide(
    async () =>
      ({ hasSeenWrites } = await attempt.time('quiet', () =>
        step('proveQuiet', input, { summary, withinMs: leftMs() }),
      )),
    () => drain(run, pause),
  );
  if (hasSeenWrites) await drain(run, pause, '-again');
}

/**
 * Compares the rows written so far, so that only the last writes remain for `compareInsideFence`. A failure here is
 * only reported as a notice, since `compareInsideFence` then compares these rows too.
 *
 * @param limit is set when this runs inside the fence.
 */
export async function followWals(run: Run, limit?: { withinMs: number }): Promise<void> {
  try {
    const summary = 'compare the rows that were written so far';
    await step('followWals', { ...toCompareInput(run), ...(limit && { isBesideDrain: true }) }, { summary, ...limit });
  } catch (error) {
    if (isStopped(error)) throw error;
    const { code, message } = toCause(error);
    run.tracker.notice(`more rows are left to compare inside the fence: ${code}: ${message}`);
  }
}

async function waitForClocks(run: Run, withinMs: number): Promise<void> {
  const input = { run: run.ref, markerTable: run.plan.markerTable, peerIds: getPeerIds(run) };
  await step('waitForClocks', input, { summary: 'until the target clocks have passed the source', withinMs });
}

/** Compares the tables while writes are fenced. A table for which no result comes back counts as different (I3). */
async function compareFenced(run: Run, withinMs: number): Promise<void> {
  const input = {
    ...toCompareInput(run),
    hasWayBack: wantsWayBack(run),
    targetWrites: listTargetWrites(run.tracker.status),
  };
  const summary = `compare ${plural(input.tables.length, 'table')} inside the fence`;
  const verdicts = await step('compareInsideFence', input, { summary, withinMs });
  for (const verdict of verdicts) recordVerdict(run.tracker, verdict);
  const equal = new Set(verdicts.filter(({ result }) => result === 'equal').map(({ table }) => table));
  const unproven = input.tables.map(({ table }) => table.table).filter((table) => !equal.has(table));
  if (unproven.length > 0)
    throw failWith('verify.mismatch', `These tables differ inside the fence: ${unproven.join(', ')}.`);
}

function toCompareInput(run: Run): CompareInsideFenceInput {
  const { level, fullInsideFenceCells, showKeys } = run.plan.request.verify;
  const { epoch, loadedUntilMs } = run.state;
  const tables = getWave(run).map((table) => {
    const proof = run.tracker.getTable(table.table)?.verification;
    return {
      table,
      sinceMs: proof?.provenUntilMs ?? 0,
      cells: proof ? countTableCells(proof) : Number.MAX_SAFE_INTEGER,
      proof: proof?.proof,
    };
  });
  const reading = { peerIds: getPeerIds(run), rowsPerSecond: run.requests.copyLimits.compareRowsPerSecond };
  const window = { held: getOldestNeededHolder(run) };
  return { run: run.ref, epoch, window, tables, level, fullInsideFenceCells, showKeys, loadedUntilMs, ...reading };
}

function confirmHold({ attempt, leftMs }: Pause): Promise<unknown> {
  return step('confirmHold', attempt.fence, { summary: 'every region still holds its writes', withinMs: leftMs() });
}

async function disable(run: Run, { attempt, leftMs }: Pause): Promise<void> {
  const summary = `disable ${listLive(run).join(', ')}, check for bulk loads a last time`;
  const input = { ...attempt.fence, loadedUntilMs: run.state.loadedUntilMs };
  await step('disableTables', input, { summary, withinMs: leftMs() });
}

function listLive(run: Run): TableName[] {
  return getLiveWave(run).map(({ table }) => table);
}
