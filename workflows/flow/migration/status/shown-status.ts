import type { Blocker } from '../../../contract/findings.ts';
import { CHANGING_CUTOVER } from '../../../contract/migration/cutover-change.ts';
import type { Approval } from '../../../contract/migration/messages.ts';
import { listRedirectBlockers } from '../../../contract/migration/redirect-troubles.ts';
import type { MigrationStatus, TableStatus } from '../../../contract/migration/status.ts';
import { findStop, waveTables } from './readiness.ts';

/** While one of these blockers exists, an approval is refused although the gate is open. */
const HOLDS_APPROVALS: ReadonlySet<string> = new Set(['rejected', 'paused', 'quiet-hours', CHANGING_CUTOVER]);

/** The only blockers whose advice still applies after a cancel. */
const OUTLASTS_CANCEL: ReadonlySet<string> = new Set(['cancelling', 'held']);

/**
 * Returns the status that users see. Its `canCutOver` and its advice never suggest a message that the run would refuse.
 *
 * The result is never stored, because the workflow's decisions use the original `canCutOver`.
 *
 * @param approval is an approval that was accepted and has not been used yet.
 */
export function toShownStatus(status: MigrationStatus, approval?: Approval): MigrationStatus {
  const isHeld = status.blockers.some(({ code }) => HOLDS_APPROVALS.has(code));
  const shown = { ...status, canCutOver: status.canCutOver && approval === undefined && !isHeld };
  const context = { shown, approval, isLastTable: waveTables(status).length === 1 };
  return {
    ...shown,
    ...(findStop(status) && { tables: status.tables.map(toStalled) }),
    ...(approval !== undefined && isCutoverAhead(status) && { approvedBy: approval.by }),
    blockers: [
      ...listRedirectBlockers(status),
      ...status.blockers.map((blocker) => toShownBlocker(withWayBackFix(blocker, status), context)),
    ],
  };
}

function toStalled(row: TableStatus): TableStatus {
  return row.phase === 'verified' ? { ...row, phase: 'stalled' } : row;
}

/** A failover abandons the cutover without clearing its approval, so this also checks for a failover. */
function isCutoverAhead({ phase, cutovers, failover }: MigrationStatus): boolean {
  const isEnding = ['cancelling', 'undoing', 'cancelled', 'failed', 'completing', 'done'].includes(phase);
  return !isEnding && failover?.confirmed === undefined && cutovers.at(-1)?.outcome !== 'cut-over';
}

interface BlockerContext {
  shown: MigrationStatus;
  approval: Approval | undefined;
  isLastTable: boolean;
}

/**
 * Adapts a blocker's advice to a way back. A way back refuses `retryTable` while it waits, and cannot be closed while
 * its rollback runs.
 */
function withWayBackFix(blocker: Blocker, { wayBack, requested, source, target, tables }: MigrationStatus): Blocker {
  const { code, message, fix } = blocker;
  if (wayBack === undefined || fix === undefined) return blocker;
  const move = wayBack.isRolledBack ? 'send startCutover' : 'send rollBack';
  if (requested === undefined)
    return fix.includes('retryTable')
      ? { ...blocker, fix: `the clients can still go back. After ${move}: ${fix}` }
      : blocker;
  const verdict = tables.find(({ table, phase }) => table === blocker.table && phase === 'mismatch')?.verification;
  if (code !== 'verification' || verdict === undefined || verdict.needsCopy)
    return { ...blocker, fix: fix.replace('send completeMigration', 'cancelMigration, then $&') };
  return {
    ...blocker,
    message: `conflict: ${message}; someone has written them on ${target} too, or changed them on ${source} without WAL, as by restore_snapshot`,
    fix: `to keep what ${target} has, write it to ${source}, then retryTable; to discard it after a snapshot, retryTable with "repair"; or cutOverWithout`,
  };
}

function toShownBlocker(blocker: Blocker, { shown, approval, isLastTable }: BlockerContext): Blocker {
  const { fix, ...withoutFix } = blocker;
  if (shown.phase === 'cancelling' && !OUTLASTS_CANCEL.has(blocker.code)) return withoutFix;
  if (blocker.code === 'approval' && approval !== undefined)
    return {
      ...withoutFix,
      message: `approved by ${approval.by} already; the cutover begins when nothing else is pending`,
    };
  if (blocker.code === 'approval' && !shown.canCutOver) return withoutFix;
  // The last table of a wave cannot be left out.
  if (isLastTable && fix?.includes('cutOverWithout') === true)
    return { ...blocker, fix: fix.replace(/[,;] or cutOverWithout|cutOverWithout, or /, '') };
  return blocker;
}
