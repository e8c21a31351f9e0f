import type { Blocker } from '../../../contract/findings.ts';
import type { Approval } from '../../../contract/migration/messages.ts';
import type { MigrationStatus } from '../../../contract/migration/status.ts';
import { waveTables } from './readiness.ts';

/** While one of these blockers exists, an approval is refused although the gate is open. */
const HOLDS_APPROVALS: ReadonlySet<string> = new Set(['rejected', 'paused', 'quiet-hours']);

/** The only blockers whose advice still applies after a cancel. */
const OUTLASTS_CANCEL: ReadonlySet<string> = new Set(['cancelling', 'held']);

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
  return { ...shown, blockers: status.blockers.map((blocker) => toShownBlocker(blocker, context)) };
}

interface BlockerContext {
  shown: MigrationStatus;
  approval: Approval | undefined;
  isLastTable: boolean;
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
    return { ...blocker, fix: fix.replace(/, or cutOverWithout|cutOverWithout, or /, '') };
  return blocker;
}
