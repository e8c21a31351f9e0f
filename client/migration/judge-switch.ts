import { Failure } from '../../workflows/contract/failure.ts';
import { isSwitchedByPerson } from '../../workflows/contract/migration/describe-switch.ts';
import type { CutoverAttempt, MigrationPhase, MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toCommands } from '../../workflows/contract/migration/to-commands.ts';

const PAST_SWITCH: ReadonlySet<MigrationPhase> = new Set(['completing', 'redirecting', 'failed-over', 'done']);
/** In these phases the run is ending, and reports its own failure. */
const ENDING: ReadonlySet<MigrationPhase> = new Set(['cancelling', 'undoing', 'cancelled', 'failed']);

/**
 * Determines the outcome of an approval.
 *
 * @param before is the status right before the approval was sent.
 * @throws Failure if the clients must stay on the source, or if the run cannot move them by itself.
 */
export function judgeSwitch(
  status: MigrationStatus,
  before: MigrationStatus,
): 'wait' | 'switch-now' | 'switched' | 'rehearsed' {
  const { phase, cutovers, moves = [] } = status;
  const attempt = cutovers.at(-1);
  // A finished cutover may already be in `moves`, with `cutovers` emptied for a possible rollback.
  if (moves.length > (before.moves?.length ?? 0)) return 'switched';
  const ended = listFailed(cutovers).slice(listFailed(before.cutovers).length).at(-1);
  if (ended?.isRehearsal && ended.failure === undefined) return 'rehearsed';
  if (isSwitchedByPerson(status)) return 'switch-now';
  if (attempt?.steps.some(({ name, outcome }) => name === 'switch' && outcome === 'ok')) return 'switched';
  if (attempt?.outcome === 'cut-over' || status.failover?.confirmed !== undefined) {
    if (PAST_SWITCH.has(phase)) return 'switched';
    requireNotHeld(status);
  } else if (!ENDING.has(phase)) requireApproved(status, before);
  return 'wait';
}

/**
 * Fails if a step after the cutover's point of no return keeps failing (the blocker `held`). No client can write until
 * the switch has finished, so a script must learn of the failure instead of waiting.
 */
function requireNotHeld({ workflowId, source, target, blockers }: MigrationStatus): void {
  const held = blockers.find(({ code }) => code === 'held');
  if (held === undefined) return;
  const clients = blockers.find(({ code }) => code === 'clients');
  const outage = clients?.message ?? `${source} is fenced for good, and ${target} is not open yet`;
  const fixes = [held.fix, clients?.fix].filter((fix) => fix !== undefined).join('; or ');
  const message = toCommands(`${outage}. ${held.message} → ${fixes}`, { workflowId });
  throw new Failure(clients === undefined ? 'cutover.past-no-return' : 'switch.failed', message);
}

function requireApproved(status: MigrationStatus, before: MigrationStatus): void {
  const { source, cutovers, notices, blockers } = status;
  const stay = `Do not switch: the clients stay on ${source}.`;
  const { failure } = listFailed(cutovers).slice(listFailed(before.cutovers).length).at(-1) ?? {};
  if (failure !== undefined) {
    // Do not report the code `cancelled`: its hint says that the whole run was undone, but after a cancelled rollback
    // the run continues.
    throw new Failure(failure.code === 'cancelled' ? 'cutover.failed' : failure.code, `${stay} ${failure.message}`);
  }
  const isNew = ({ at }: { at: string }): boolean => at > (before.notices.at(-1)?.at ?? '');
  const lapse = notices.filter(isNew).findLast(({ message }) => /is no longer valid|cancelled the/.test(message));
  const rejected = blockers.find(({ code }) => code === 'rejected');
  const isDropped = status.approvedBy === undefined;
  if (!isDropped && !status.canCutOver && lapse === undefined && rejected === undefined) return;
  const why = (rejected ?? lapse)?.message ?? 'the approval is no longer valid';
  throw new Failure('cutover.failed', `${stay} Nothing was fenced: ${why}.`);
}

function listFailed(cutovers: readonly CutoverAttempt[]): CutoverAttempt[] {
  return cutovers.filter(({ outcome }) => outcome === 'unfenced');
}
