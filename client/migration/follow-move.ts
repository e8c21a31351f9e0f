import { Failure } from '../../workflows/contract/failure.ts';
import { type FailureCode, FAILURES } from '../../workflows/contract/failures.ts';
import { CUTOVER_REFUSED } from '../../workflows/contract/migration/moves.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { formatStatus, formatStatusLine } from '../render/migration/migration-status.ts';
import { createPainter } from '../render/painter.ts';
import { pollUntilFound, type WatchedRun } from '../runs/watch-run.ts';
import { isAttended } from './read-unattended.ts';
import { readAnyView } from './watch-migration.ts';

/**
 * Waits until the settings of a cutover are checked, or with `untilGate` until the move waits for a person or has ended.
 *
 * @throws Failure with which the run has refused the cutover.
 */
export async function waitForMove(watch: WatchedRun & { untilGate: boolean }): Promise<MigrationStatus> {
  const { workflowId, untilGate, context, output } = watch;
  const painter = createPainter(context, output);
  const look = async (): Promise<MigrationStatus | undefined> => {
    const view = await readAnyView(watch);
    if (!isAttended(view)) return undefined;
    const { requested, phase } = view.status;
    if (untilGate) painter.paint({ full: formatStatus(view), line: formatStatusLine(view) });
    const isChecked = phase !== 'replicating' && phase !== 'planning';
    const isAsking = phase === 'awaiting-approval';
    return requested === undefined || (untilGate ? isAsking : isChecked) ? view.status : undefined;
  };
  const comeBack = `temporal-hbase status ${toShellWord(workflowId)} --watch`;
  const status = await pollUntilFound(watch, { look, comeBack });
  painter.finish();
  const [, code, message = ''] = REFUSAL.exec(status.notices.at(-1)?.message ?? '') ?? [];
  if (code === undefined) return status;
  throw new Failure(code in FAILURES ? (code as FailureCode) : 'message.refused', message);
}

const REFUSAL = new RegExp(`^${CUTOVER_REFUSED}: ([\\w.-]+): (.*)$`, 's');
