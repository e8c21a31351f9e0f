/**
 * A mark is the commit marker of one cutover attempt: a file on the source that says `cut-over` or `unfence`. The marks decide,
 * never the workflow's memory, since a reset makes the workflow forget its cutover.
 */
import { FAILOVER_EPOCH } from '../../../contract/migration/failover.ts';
import type { RunMarks } from '../../../contract/migration/fencing.ts';
import { describeEnded } from '../../../contract/run.ts';
import { step } from '../../step-proxies.ts';
import { failWith } from '../../workflow-failure.ts';
import { listPossibleCopies } from '../copy/forgotten-copies.ts';
import { kindOf } from '../run-kind.ts';
import { getWave, isClaimed, type Run, getPlannedTable } from '../run.ts';
import { takeChangedCutover } from './change-cutover.ts';
import { toFenceInput } from './cutover-attempt.ts';

/** If an attempt has cut over, the run takes the state that it had at that mark. */
export async function hasCutOver(run: Run): Promise<boolean> {
  return (await readAndDecide(run)).hasCutOver;
}

/** Call it before an undo. @returns the child workflows that a reset has left running, unless an attempt has cut over. */
export async function findForgottenCopies(run: Run): Promise<'cut-over' | string[]> {
  const found = await readAndDecide(run, listPossibleCopies(run.plan));
  return found.hasCutOver ? 'cut-over' : (found.copying ?? []);
}

/**
 * Call it before a new attempt. It lifts the fences and stops the guards of attempts that a reset has made the run forget,
 * and makes sure that the new attempt gets a number that no mark has.
 */
export async function hasCutOverBefore(run: Run): Promise<boolean> {
  const found = await readAndDecide(run);
  if (found.hasCutOver) return true;
  for (const epoch of found.guarded) {
    await step('unfenceTables', toFenceInput(run, epoch), { summary: `give back what attempt ${epoch} has fenced` });
    await step('stopFenceGuard', { run: run.ref, epoch }, { summary: `stop the fence guard of attempt ${epoch}` });
  }
  run.state.epoch = Math.max(run.state.epoch, ...found.guarded, ...found.marks.map(({ epoch }) => epoch));
  return false;
}

/**
 * Call it before a table is copied again, and before an operator is asked for a repair. After a cutover the clients write to
 * the target.
 *
 * @throws ApplicationFailure `cutover.past-no-return`, which ends the work before the mark.
 */
export async function requireNotCutOver(run: Run): Promise<void> {
  if (!(await hasCutOver(run))) return;
  const { runId, source } = run.ref;
  const what = `Attempt ${run.state.epoch} of run ${runId} has set its mark on ${source}: its clients may write to the target`;
  throw failWith('cutover.past-no-return', `${what}, so no table is copied again; the run only goes forward.`);
}

/** True after the mark, if the run was reset when its clean-up had begun. Nothing is left to switch or to drain then. */
export function hasRemovedPeers({ state }: Run): boolean {
  return state.peers.length === 0;
}

async function readAndDecide(run: Run, more: { copies?: string[] } = {}): Promise<RunMarks & { hasCutOver: boolean }> {
  const { ref, state } = run;
  const input = {
    run: ref,
    ...more,
    ...(kindOf(run.tracker.status).isStanding && { mayHaveFailedOver: true as const }),
  };
  const found = await step('readMarks', input, { summary: `what the marks of run ${ref.runId} say` });
  if (found.isGone && isClaimed(run)) throw failWith('run.ended', describeEnded(ref));
  const marked = found.marks.find(({ decision }) => decision === 'cut-over')?.epoch;
  const epoch = marked ?? (await decideOpenAttempts(run, found));
  if (epoch === undefined) state.hasNotes ||= !found.isEmpty;
  else adoptCutover(run, found, epoch);
  return { ...found, hasCutOver: epoch !== undefined };
}

/**
 * Marks each open attempt as `unfence`, so that a late step of the run before a reset cannot cut over any more.
 *
 * @returns the attempt whose `cut-over` came first all the same.
 */
async function decideOpenAttempts({ ref }: Run, { marks, guarded }: RunMarks): Promise<number | undefined> {
  for (const epoch of guarded.filter((one) => !marks.some((mark) => mark.epoch === one))) {
    const mark = { run: ref, epoch, decision: 'unfence', by: 'workflow' } as const;
    const { decision } = await step('setMark', mark, { summary: `set the mark of attempt ${epoch}: unfence` });
    if (decision === 'cut-over') return epoch;
  }
  return undefined;
}

function adoptCutover(run: Run, { marks, fenced, peerIds, changedCutover }: RunMarks, epoch: number): void {
  const { tracker, state, requests } = run;
  // The record on the target has the tables and their times, and the failover reads them again.
  if (epoch === FAILOVER_EPOCH) return requests.confirmFailover({ tables: [], digest: '' }, 'an earlier decision');
  state.epoch = epoch;
  if (changedCutover !== undefined) takeChangedCutover(run, changedCutover);
  state.peers = peerIds.map(
    (id) => state.peers.find((peer) => peer.id === id) ?? { id, tables: [], state: 'shipping' },
  );
  // A disabled table has no fence, so only its proof says that it belongs to the wave.
  const leftOut = tracker.status.tables.filter(({ table, phase }) =>
    getPlannedTable(run, table).disabled ? phase !== 'verified' : fenced.length > 0 && !fenced.includes(table),
  );
  for (const { table, leftOutBy = 'an earlier decision' } of leftOut) tracker.setTable(table, { leftOutBy });
  if (hasRemovedPeers(run)) for (const { table } of getWave(run)) tracker.setTable(table, { phase: 'cut-over' });
  tracker.update({ blockers: [], canCutOver: false, paused: false });
  tracker.setCutover(epoch, { outcome: 'cut-over', ...(changedCutover && { changedCutover }) });
  tracker.enter('cutting-over');
  const at = marks.find((mark) => mark.epoch === epoch)?.at;
  tracker.notice(`attempt ${epoch} had set its mark${at === undefined ? '' : ` at ${at}`}: this run only goes forward`);
}
