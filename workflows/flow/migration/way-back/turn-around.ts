import { condition } from '@temporalio/workflow';
import type { HandedOverProofs } from '../../../contract/migration/moves.ts';
import type { RunState } from '../../../contract/migration/run-state.ts';
import type { MigrationStatus, TableStatus, WayBackStatus } from '../../../contract/migration/status.ts';
import type { PlannedStep } from '../../../contract/planned-step.ts';
import { formatDuration, toIso } from '../../../contract/quantities.ts';
import { toShellWord } from '../../../contract/shell-words.ts';
import { isDryRun, noteWait } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { toCause } from '../../workflow-failure.ts';
import { waitForOtherCommands } from '../../other-commands.ts';
import { MUST_FINISH, retryOnResume } from '../retry-on-resume.ts';
import { createRun, getLiveWave, getWave, type Run, toFirstState } from '../run.ts';
import { startNextMove } from '../start-next-move.ts';
import { Proofs } from '../verify/proofs.ts';
import { dropWayBack, getRollbackWindowMs, wantsWayBack } from './prepare-way-back.ts';

/**
 * Tracks the rollback window while the cutover's clean-up runs. The window may end first, because the clean-up waits
 * for the clients and for both clusters.
 */

interface Offer {
  /**
   * Call this when the clean-up has finished. Stops the window's timer, and returns whether the window is still open.
   * If the window has ended, this first waits until the way back is removed.
   */
  isStillOpen(): Promise<boolean>;
}

/**
 * Opens the rollback window, and closes it on time. The target must not retain WALs beyond the window, however long the
 * clean-up waits for a source that is switched off.
 */
export function offerWayBack(run: Run): Offer {
  const { tracker, requests, ref } = run;
  const rollbackWindowMs = getRollbackWindowMs(run);
  const { wayBack: before, residues } = tracker.status;
  if (before !== undefined) tracker.update({ residues: residues.filter((one) => !isLiftedFence(run, one)) });
  if (tracker.status.requested !== undefined) requests.endMove();
  if (rollbackWindowMs === undefined) return { isStillOpen: () => Promise.resolve(false) };
  const untilMs = Date.now() + rollbackWindowMs;
  tracker.update({ wayBack: { to: ref.source, until: toIso(untilMs), isRolledBack: before?.isRolledBack === false } });
  let isCleanedUp = false;
  const closing = async (): Promise<boolean> => {
    if (isDryRun()) return false;
    await waitForOtherCommands();
    const isOver = (): boolean => isCleanedUp || requests.moves.completedBy !== undefined;
    await condition(isOver, rollbackWindowMs, { summary: 'closes the way back' });
    if (isCleanedUp) return true;
    endOffer(run);
    await dropWayBack(run, MUST_FINISH);
    return false;
  };
  const isOpen = closing();
  // Avoid an unhandled rejection. The caller of `isStillOpen` gets the failure.
  isOpen.catch(() => undefined);
  return {
    isStillOpen: () => {
      isCleanedUp = true;
      if (isDryRun()) noteWait(toPlannedWait(run, rollbackWindowMs));
      return isOpen;
    },
  };
}

function isLiftedFence(run: Run, { cluster, what }: MigrationStatus['residues'][number]): boolean {
  return cluster === run.ref.target && getWave(run).some(({ table }) => what.startsWith(`fence ${table}:`));
}

/** Records in the status why there is no way back any more. */
export function endOffer({ tracker, requests }: Run): void {
  const { wayBack } = tracker.status;
  if (wayBack === undefined || wayBack.ended !== undefined) return;
  const { completedBy } = requests.moves;
  const ended: WayBackStatus['ended'] = requests.givenUp
    ? { by: 'disk-limit', message: toCause(requests.givenUp).message }
    : completedBy === undefined
      ? { by: 'time', message: `Its time was over at ${wayBack.until}.` }
      : { by: 'operator', message: `${completedBy} closed it.` };
  tracker.update({ wayBack: { ...wayBack, ended } });
  tracker.notice(`there is no way back to ${wayBack.to} any more. ${ended.message}`);
}

export async function takeOverProofs(run: Run): Promise<HandedOverProofs | undefined> {
  const { tracker, ref, state } = run;
  if (!wantsWayBack(run)) return undefined;
  const tables = getLiveWave(run).map(({ table }) => ({ table, proof: tracker.getTable(table)?.verification?.proof }));
  const summary = 'note what the tables are, for the compare of a rollback';
  const answer = await retryOnResume(tracker, { what: summary, policy: MUST_FINISH }, async () => {
    if (tracker.status.wayBack?.ended !== undefined) return {};
    return step('handOverProofs', { run: ref, epoch: state.epoch, tables }, { summary });
  });
  return answer.plan === undefined ? undefined : answer;
}

/**
 * Creates the `Run` of the way back. It takes over the status tracker and the operators' requests from the run that has
 * cut over. The way back's peer and replication scopes were already set up before the cutover.
 */
export function turnAround(run: Run, { plan, sinceMs, proofs: names, outdated }: HandedOverProofs): Run {
  const { tracker, requests } = run;
  const tables = tracker.status.tables.flatMap((row): TableStatus[] => {
    const proof = names[row.table];
    const verification = row.verification && { ...row.verification, provenUntilMs: sinceMs, proof };
    return proof === undefined ? [] : [{ ...row, attempts: Math.max(1, row.attempts), verification }];
  });
  startNextMove(run);
  tracker.update({ tables });
  const state: RunState = {
    ...toFirstState(plan),
    finishedPhases: ['add-peer', 'scopes'],
    loadedUntilMs: Object.fromEntries(tables.map(({ table }) => [table, sinceMs])),
    hasNotes: true,
  };
  const proofs = new Proofs();
  proofs.outdate(outdated);
  const next = createRun({ ...run, plan, continued: { state, proofs: proofs.toState() } });
  tracker.enter('way-back');
  const { nextMove } = requests.moves;
  requests.moves.nextMove = undefined;
  if (nextMove !== undefined) requests.requestMove(nextMove.move, nextMove.by);
  return next;
}

function toPlannedWait({ ref }: Run, windowMs: number): Omit<PlannedStep, 'step'> {
  const id = toShellWord(ref.workflowId);
  return {
    cluster: ref.target,
    summary: `keep the way back for ${formatDuration(windowMs)}; then remove its peer, and set the scopes back`,
    command: `temporal-hbase complete ${id}`,
    undo: `temporal-hbase rollback ${id}`,
    doneWhen: 'the time is over, or a person closes it',
  };
}
