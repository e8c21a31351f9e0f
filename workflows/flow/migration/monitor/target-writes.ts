/** Writes on the target that replication has not made block the gate, until an operator accepts them (H17). */
import type { SeenEvent } from '../../../contract/migration/run-watch.ts';
import type { MigrationStatus } from '../../../contract/migration/status.ts';
import { type KnownTargetWrites, TARGET_WRITES } from '../../../contract/migration/target-writes.ts';
import type { Run } from '../run.ts';
import { waveTables } from '../status/readiness.ts';
import { getAdvice } from './open-events.ts';

/** Records the newest count of a table, which replaces the earlier ones. */
export function takeTargetWrites({ tracker, state: { watched } }: Run, event: SeenEvent): void {
  const { table = '', targetWrites } = event;
  watched.seen = watched.seen.filter((seen) => seen === event || seen.kind !== TARGET_WRITES || seen.table !== table);
  if (targetWrites === undefined) return;
  tracker.setTable(table, { targetWrites: { ...tracker.getTable(table)?.targetWrites, ...targetWrites } });
}

/** Call this after each answer of the watch, since `retryTable` lifts all blockers of a table, but accepts nothing. */
export function showTargetWrites(run: Run): void {
  for (const { table, targetWrites } of waveTables(run.tracker.status)) {
    if (targetWrites === undefined) continue;
    const { cells, acceptedCells = 0, isAcceptedForGood, coprocessor } = targetWrites;
    const event = run.state.watched.seen.find((seen) => seen.kind === TARGET_WRITES && seen.table === table);
    if (event === undefined || isAcceptedForGood || cells <= acceptedCells) continue;
    const before = acceptedCells === 0 ? '' : ` ${acceptedCells} of them were accepted before.`;
    const forGood =
      coprocessor && `. That accepts later writes too, since the coprocessor ${coprocessor} may make them`;
    const fix = `${getAdvice(run, TARGET_WRITES)}${forGood ?? ''}`;
    run.tracker.block({ code: TARGET_WRITES, table, message: `${event.message}${before}`, fix });
  }
}

export function listTargetWrites({ tables }: MigrationStatus): KnownTargetWrites {
  const known = tables.flatMap(({ table, targetWrites }): [string, KnownTargetWrites[string]][] => {
    if (targetWrites === undefined) return [];
    const { folder: _folder, coprocessor: _coprocessor, ...counts } = targetWrites;
    return [[table, counts]];
  });
  return Object.fromEntries(known);
}
