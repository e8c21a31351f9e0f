import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { Notice } from '../../workflows/contract/notice.ts';
import { toCommands } from '../render/migration/to-commands.ts';
import type { WatchedRun } from '../runs/follow-run.ts';
import { followMigration, isAttended, readAnyView } from './watch-migration.ts';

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
  const { workflowId, isThere, isShown, refusal, output } = move;
  const first = await readAnyView(move);
  const before = isAttended(first) ? first.status : undefined;
  const known = new Set(before?.notices.map(({ at, message }) => at + message));
  // The clocks of this host and of the server may differ, so the time decides only if no worker has answered.
  const isNew = ({ at, message }: Notice): boolean =>
    before === undefined ? Date.parse(at) >= first.nowMs : !known.has(at + message);
  output.note(toCommands(await send(before), { workflowId }));
  const until = (status: MigrationStatus): boolean => {
    const refused = status.notices.find((notice) => isNew(notice) && notice.message.startsWith(`${refusal}: `));
    if (refused === undefined) return isThere(status);
    // Workers before 0.4.0 give the words only.
    const { code, message } = refused.failure ?? { code: 'message.refused', message: refused.message };
    throw new Failure(code, toCommands(message, { workflowId }));
  };
  return (await followMigration(move, { until, isQuiet: !isShown })).status;
}
