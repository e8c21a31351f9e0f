import type { RunRef } from '../../../workflows/contract/run.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { Mark } from '../../../workflows/contract/migration/fencing.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';

/** What an attempt at the mark is about. */
export interface Epoch {
  run: RunRef;
  epoch: number;
}

/**
 * A fence that comes late (from an attempt Temporal has given up, or after the guard has won) must not be set: no one would
 * lift it (H4 and H27).
 *
 * @throws Failure `cutover.unfenced-by-guard` or `cutover.past-no-return` when the epoch is decided.
 */
export async function requireUnmarked(record: RunRecord, { run, epoch }: Epoch): Promise<void> {
  const mark = await record.readMark(epoch);
  if (mark) throw toDecided({ run, epoch }, mark);
}

/**
 * Unfencing competes for the mark like the guard does, so that a fence on its way sees it and stays off. A run that was reset may ask
 * for an old attempt, when a later one has cut over.
 *
 * @throws Failure `cutover.past-no-return` when the cutover has won.
 */
export async function requireUnfenceMark(record: RunRecord, { run, epoch }: Epoch): Promise<void> {
  await requireNotCutOver(record, run);
  const mark = await record.setMark(epoch, 'unfence', run.workflowId);
  if (mark.decision !== 'unfence') throw toDecided({ run, epoch }, mark);
}

/**
 * Past the mark clients write to the target: nothing that was made there may be undone or overwritten, no matter who asks
 * for it, and what a workflow that was reset remembers.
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
 * After a reset past the mark, a compare can fail because of the run's own cutover: the source is disabled, or no peer ships
 * rows any more. No retry heals such a failure.
 *
 * @throws Failure `cutover.past-no-return` in place of the failure of the work, if an attempt has cut over.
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

/** Call it before a step changes rows of the target. A failover has its mark there, and a cutover on the source. */
export async function requireClientsOnSource(run: RunRef, world: Pick<StepWorld, 'deps'>): Promise<void> {
  for (const side of ['target', 'source'] as const)
    await requireNotCutOver((await openSide(run, world, side)).record, run);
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
