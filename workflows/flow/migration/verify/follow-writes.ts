/** Keeps the proofs current for a busy wave, which is one with a high write rate. */
import { BUSY_WRITES_PER_SECOND, type RenewedProofs } from '../../../contract/migration/proof-window.ts';
import { formatBytes, formatDuration } from '../../../contract/quantities.ts';
import { step } from '../../step-proxies.ts';
import { isCancelled, toCause } from '../../workflow-failure.ts';
import { isQuiet } from '../monitor/quiet-hours.ts';
import type { Run } from '../run.ts';
import { provenTables } from '../status/readiness.ts';
import { getOldestNeededHolder, toProofEnd } from './proof-windows.ts';
import { markPatch } from '../../retired-patches.ts';

export const BEHIND = 'proof-behind';

/**
 * Whether the wave has a high write rate. If so, the run asks for an approval only when the proofs cover all but the
 * latest writes, and the compare after the approval reuses the work of the running `followWrites` step.
 */
export function keepsProofCurrent(run: Run): boolean {
  const isBusy = run.proofs.wasSummed === true || wasBusyWhenCompared(run);
  return isBusy && markPatch('current-proofs');
}

/**
 * While `wait` runs, keeps comparing the new writes of a wave with a high write rate. For other waves, the hourly
 * renewal of the proofs is enough. After an approval, the comparing continues until the next renewal begins.
 */
export async function followWritesDuring(run: Run, wait: () => Promise<unknown>): Promise<void> {
  markPatch('busy-proofs');
  if (!keepsProofCurrent(run) || isQuiet(run)) {
    await wait();
    return;
  }
  run.background.start('follow-writes', () => followWrites(run));
  try {
    await wait();
  } finally {
    if (run.requests.approval === undefined || !keepsProofCurrent(run)) await run.background.stop('follow-writes');
  }
}

/** Shows or lifts the blocker `proof-behind`. It is only informative: the forecast decides whether a cutover fits. */
export function showWhetherBehind({ tracker }: Run, { behind, lookMs }: RenewedProofs): void {
  if (behind === undefined) {
    tracker.unblock(BEHIND);
    return;
  }
  markPatch('busy-proofs');
  const [written, proven] = [behind.writtenPerSecond, behind.provenPerSecond].map((bytes) => formatBytes(bytes));
  const { shippingMs, recheckMs } = behind;
  const waited = `; the last round waited ${formatDuration(shippingMs)} for replication and ${formatDuration(recheckMs)} for rows in flight`;
  const cure =
    shippingMs + recheckMs > lookMs
      ? 'find out why replication lags'
      : 'raise compareRowsPerSecond with changeCopyLimits';
  tracker.block({
    code: BEHIND,
    message: `the proof falls behind: the clusters write ${written} of WALs a second, and ${proven} a second are proven${shippingMs + recheckMs > 0 ? waited : ''}`,
    fix: `${cure}, or cut over when less is written`,
  });
}

function wasBusyWhenCompared({ tracker }: Run): boolean {
  const perSecond = tracker.status.tables.reduce((sum, row) => sum + (row.verification?.writesPerSecond ?? 0), 0);
  return perSecond >= BUSY_WRITES_PER_SECOND;
}

/** Proves new writes as they arrive. If this fails, the next renewal of the proofs covers them. */
async function followWrites(run: Run): Promise<void> {
  const { ref, tracker, proofs, requests } = run;
  const proven = provenTables(tracker.status).filter((table) => !proofs.isOutdated(table));
  if (proven.length === 0) return;
  const input = {
    run: ref,
    window: { held: getOldestNeededHolder(run), next: proofs.nextHolder },
    tables: proven.map((table) => toProofEnd(run, table)),
    rowsPerSecond: requests.copyLimits.compareRowsPerSecond,
  };
  try {
    await step('followWrites', input, { summary: 'prove the writes as they come' });
  } catch (error) {
    if (isCancelled(error)) throw error;
    const { code, message } = toCause(error);
    tracker.notice(`writes are not followed until the next compare, so a cutover may start later: ${code}: ${message}`);
  }
}
