import { Failure } from '../../workflows/contract/failure.ts';
import { type FailureCode, FAILURES } from '../../workflows/contract/failures.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { formatStatus, formatStatusLine } from '../render/migration/migration-status.ts';
import { toCommands } from '../render/migration/to-commands.ts';
import { createPainter } from '../render/painter.ts';
import { ENDED, pollUntilFound, type WatchedRun } from '../runs/watch-run.ts';
import { isAttended } from './read-unattended.ts';
import { readAnyView, requireFollowable, requireSuccess } from './watch-migration.ts';

interface FollowedMove extends WatchedRun {
  isThere: (status: MigrationStatus) => boolean;
  /** Paints the status meanwhile. */
  isShown: boolean;
  /** The first words of the notice by which the run refuses the message. */
  refusal?: string;
}

/**
 * A run checks the settings of a move after it has answered the message. So a script learns here whether they were refused.
 *
 * @throws Failure with which the run has refused the move, or has ended.
 */
export async function followMove(
  move: FollowedMove,
  send: (before?: MigrationStatus) => Promise<string>,
): Promise<MigrationStatus> {
  const { workflowId, isThere, isShown, refusal, context, output } = move;
  const first = await readAnyView(move);
  const before = isAttended(first) ? first.status : undefined;
  const known = new Set(before?.notices.map(({ at, message }) => at + message));
  output.note(toCommands(await send(before), { workflowId }));
  const painter = createPainter(context, output);
  const look = async (): Promise<MigrationStatus | undefined> => {
    const view = await readAnyView(move);
    requireFollowable(view, workflowId);
    if (!isAttended(view)) return undefined;
    const { status } = view;
    const refused = status.notices.find(
      ({ at, message }) => !known.has(at + message) && message.startsWith(`${refusal}: `),
    );
    if (refused !== undefined) throw toRefusal(refused.message);
    if (isShown) painter.paint({ full: formatStatus(view), line: formatStatusLine(view) });
    return ENDED.has(status.phase) || isThere(status) ? status : undefined;
  };
  const comeBack = `temporal-hbase status ${toShellWord(workflowId)} --watch`;
  const status = await pollUntilFound(move, { look, comeBack }).finally(() => painter.finish());
  requireSuccess(status);
  return status;
}

function toRefusal(notice: string): Failure {
  const [, code = '', message = notice] = /^[^:]+: ([\w.-]+): (.*)$/s.exec(notice) ?? [];
  return new Failure(code in FAILURES ? (code as FailureCode) : 'message.refused', message);
}
