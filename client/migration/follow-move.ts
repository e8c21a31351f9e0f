import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { Notice } from '../../workflows/contract/notice.ts';
import { toCommands } from '../../workflows/contract/migration/to-commands.ts';
import type { WatchedRun } from '../runs/follow-run.ts';
import { followMigration, isAttended, readAnyView } from './watch-migration.ts';

interface FollowedMove extends WatchedRun {
  isThere: (status: MigrationStatus) => boolean;
  /** Whether to display the status while waiting. */
  isShown: boolean;
  /** The first words of the notice by which the run refuses the message. */
  refusal?: string;
}

/**
 * Sends a message that asks for a move, such as a cutover or a rollback, and follows the run. The run validates the
 * settings only after it has replied, so a script learns of a refusal only by following the run.
 *
 * @throws Failure if the run refuses the move or fails.
 */
export async function followMove(
  move: FollowedMove,
  send: (before?: MigrationStatus) => Promise<string>,
): Promise<MigrationStatus> {
  const { workflowId, isThere, isShown, refusal, output } = move;
  const first = await readAnyView(move);
  const before = isAttended(first) ? first.status : undefined;
  const known = new Set(before?.notices.map(({ at, message }) => at + message));
  // A notice is new if the status from before the message did not have it. Only if that status could not be read is the
  // notice's timestamp compared with this host's clock, which may differ from the server's.
  const isNew = ({ at, message }: Notice): boolean =>
    before === undefined ? Date.parse(at) >= first.nowMs : !known.has(at + message);
  output.note(toCommands(await send(before), { workflowId }));
  const until = (status: MigrationStatus): boolean => {
    const refused = status.notices.find((notice) => isNew(notice) && notice.message.startsWith(`${refusal}: `));
    if (refused?.failure === undefined) return isThere(status);
    const { code, message } = refused.failure;
    throw new Failure(code, toCommands(message, { workflowId }));
  };
  return (await followMigration(move, { until, isQuiet: !isShown })).status;
}
