import type { RunRef } from '../../../workflows/contract/run.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { Mark } from '../../../workflows/contract/migration/fencing.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';

/** Identifies one attempt at a cutover. */
export interface Epoch {
  run: RunRef;
  epoch: number;
}

/**
 * Refuses a late fence, which no one would ever lift (H4 and H27). A fence is late if the attempt's mark, the file that
 * records its decision, already exists. That happens if Temporal has given up on the activity, or the guard has acted
 * first.
 *
 * @throws Failure `cutover.unfenced-by-guard` or `cutover.past-no-return` when the epoch already has a mark.
 */
export async function requireUnmarked(record: RunRecord, { run, epoch }: Epoch): Promise<void> {
  const mark = await record.readMark(epoch);
  if (mark) throw toDecided({ run, epoch }, mark);
}

/**
 * Sets the attempt's mark to `unfence`, unless it is already set. A delayed fence request then sees the mark and does
 * nothing. The marks of all attempts are checked first, since a run that was reset may unfence an old attempt after a
 * later one has cut over.
 *
 * @throws Failure `cutover.past-no-return` when an attempt has already cut over.
 */
export async function requireUnfenceMark(record: RunRecord, { run, epoch }: Epoch): Promise<void> {
  await requireNotCutOver(record, run);
  const mark = await record.setMark(epoch, 'unfence', run.workflowId);
  if (mark.decision !== 'unfence') throw toDecided({ run, epoch }, mark);
}

/**
 * Refuses to continue once the run has cut over. Clients then write to the target, so nothing there may be undone or
 * overwritten. This reads the marks in the run record, since a workflow that was reset may not know of its cutover.
 *
 * @throws Failure `cutover.past-no-return` when an attempt of the run has cut over.
 */
export async function requireNotCutOver(record: RunRecord, run: RunRef): Promise<void> {
  const pastNoReturn = await findCutOver(record, run);
  if (pastNoReturn) throw pastNoReturn;
}

async function findCutOver(record: RunRecord, run: RunRef): Promise<Failure | undefined> {
  const mark = (await record.readMarks()).find(({ decision }) => decision === 'cut-over');
  return mark && toDecided({ run, epoch: mark.epoch }, mark);
}

/**
 * Awaits `work`, and checks whether its failure is due to the run's own cutover. If a workflow is reset to a point
 * before its cutover, it repeats a compare, which can fail because the source is disabled or no peer ships rows any
 * more. Retrying cannot fix that.
 *
 * @throws Failure `cutover.past-no-return` in place of a retryable failure of `work`, if an attempt has cut over.
 */
export async function explainByMark<T>(run: RunRef, world: StepWorld, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Failure && error.retryable)) throw error;
    // If the marks cannot be read either, the failure of the work is the one to report.
    const [read] = await Promise.allSettled([openSide(run, world).then(({ record }) => findCutOver(record, run))]);
    throw (read.status === 'fulfilled' ? read.value : undefined) ?? error;
  }
}

/**
 * Call it before a step changes rows of the target. It checks both clusters, since a failover sets its mark on the
 * target, and a cutover on the source.
 */
export async function requireClientsOnSource(run: RunRef, world: Pick<StepWorld, 'deps'>): Promise<void> {
  for (const side of ['target', 'source'] as const)
    await requireNotCutOver((await openSide(run, world, side)).record, run);
}

/** Whether a cutover or a failover has moved the clients. */
export async function hasCutOver(run: RunRef, world: Pick<StepWorld, 'deps'>): Promise<boolean> {
  for (const side of ['target', 'source'] as const)
    if ((await findCutOver((await openSide(run, world, side)).record, run)) !== undefined) return true;
  return false;
}

function toDecided({ run, epoch }: Epoch, { decision, by, at }: Mark): Failure {
  const place = { cluster: run.source };
  return decision === 'unfence'
    ? new Failure(
        'cutover.unfenced-by-guard',
        `Attempt ${epoch} was ended by ${by} at ${at}: writes are back on the source.`,
        place,
      )
    : new Failure('cutover.past-no-return', `Attempt ${epoch} was cut over by ${by} at ${at}.`, place);
}
