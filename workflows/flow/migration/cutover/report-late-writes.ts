import { describeLateWrites, type LateWrites } from '../../../contract/migration/late-writes.ts';
import { toIso } from '../../../contract/quantities.ts';
import { logLine } from '../../log-line.ts';
import type { Run } from '../run.ts';

/**
 * Reports writes that stayed on the source, once the mark is set. The run goes on, and keeps its rollback window. Each
 * entry stays in the status for good, raises an alert, and makes a command that follows the run exit with
 * `cutover.late-writes`. Reporting the same entry again changes nothing.
 *
 * An alert is a command in the history. So pass only what a step of this release has found, or use `patched()`.
 */
export function reportLateWrites({ tracker }: Pick<Run, 'tracker'>, found: readonly LateWrites[]): void {
  const { lateWrites: known = [] } = tracker.status;
  const added = found.filter((late) => !known.some((one) => describeLateWrites(one) === describeLateWrites(late)));
  if (added.length === 0) return;
  const foundAt = toIso(Date.now());
  tracker.update({ lateWrites: [...known, ...added.map((late) => ({ ...late, foundAt }))] });
  for (const late of added) logLine(tracker.status, `late writes: ${describeLateWrites(late)}`);
}
