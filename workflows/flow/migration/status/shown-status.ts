import type { Blocker } from '../../../contract/findings.ts';
import { CHANGING_CUTOVER } from '../../../contract/migration/cutover-change.ts';
import type { Approval } from '../../../contract/migration/messages.ts';
import type { MigrationStatus } from '../../../contract/migration/status.ts';
import { waveTables } from './readiness.ts';

/** While one of these blockers exists, an approval is refused although the gate is open. */
const HOLDS_APPROVALS: ReadonlySet<string> = new Set(['rejected', 'paused', 'quiet-hours', CHANGING_CUTOVER]);

/** The only blockers whose advice still applies after a cancel. */
const OUTLASTS_CANCEL: ReadonlySet<string> = new Set(['cancelling', 'held']);

/** What ends the offer of a way back, for one table or for all. A way back copies nothing, so it has its own advice. */
export const WAY_BACK_FIXES: Readonly<Record<string, string>> = {
  'schema-changed': 'this table cannot go back: change the schema back, which lifts this; or cutOverWithout',
  'table-dropped': 'this table cannot go back: cutOverWithout lets the others go back',
  'bulk-load': 'a rollback carries these files only while they exist; after their next compaction: cutOverWithout',
  'peer-changed':
    'set the peer back, which lifts this; if it was removed, there is no way back: send completeMigration',
  disk: 'free space, which lifts this; or send completeMigration to release the WALs',
};

/**
 * Returns the status as people see it, which offers no message that would be refused.
 *
 * It is derived and never stored, since the flow decides by its own `canCutOver`.
 *
 * @param approval is the approval that was accepted and is not used yet.
 */
export function toShownStatus(status: MigrationStatus, approval?: Approval): MigrationStatus {
  const isHeld = status.blockers.some(({ code }) => HOLDS_APPROVALS.has(code));
  const shown = { ...status, canCutOver: status.canCutOver && approval === undefined && !isHeld };
  const context = { shown, approval, isLastTable: waveTables(status).length === 1 };
  return {
    ...shown,
    ...(approval !== undefined && isCutoverAhead(status) && { approvedBy: approval.by }),
    blockers: status.blockers.map((blocker) => toShownBlocker(withWayBackFix(blocker, status), context)),
  };
}

/** A failover abandons the cutover, and does not clear its approval. */
function isCutoverAhead({ phase, cutovers, failover }: MigrationStatus): boolean {
  const isEnding = ['cancelling', 'undoing', 'cancelled', 'failed', 'completing', 'done'].includes(phase);
  return !isEnding && failover?.confirmed === undefined && cutovers.at(-1)?.outcome !== 'cut-over';
}

interface BlockerContext {
  shown: MigrationStatus;
  approval: Approval | undefined;
  isLastTable: boolean;
}

function withWayBackFix(blocker: Blocker, { wayBack, source, target, tables }: MigrationStatus): Blocker {
  if (wayBack === undefined) return blocker;
  const isConflict = tables.some(({ table, phase }) => table === blocker.table && phase === 'mismatch');
  if (blocker.code !== 'verification' || !isConflict)
    return { ...blocker, fix: WAY_BACK_FIXES[blocker.code] ?? blocker.fix };
  return {
    ...blocker,
    message: `conflict: ${blocker.message}; someone has written them on ${target} too, or changed them on ${source} without WAL, as by restore_snapshot`,
    fix: `to keep what ${target} has, write it to ${source}, then retryTable; to discard it, retryTable with "repair"; or cutOverWithout`,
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
