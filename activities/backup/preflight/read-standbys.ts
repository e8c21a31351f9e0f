import type { BackupRecord } from '../../../workflows/contract/backup/record.ts';
import type { ClusterName, TableName } from '../../../workflows/contract/names.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import type { Whereabouts } from '../../../workflows/contract/whereabouts.ts';
import { ALL_PEERS, readArrivals } from '../../run-record/arrivals.ts';
import type { StepDeps } from '../../step/deps.ts';

/**
 * A backup of a standby is as old as the writes that have arrived there (H112). Call this before the snapshots are
 * taken, so that they have all of those writes.
 */
export async function readStandbys(
  whereabouts: ReadonlyMap<TableName, Whereabouts>,
  { deps, cluster: name }: { deps: StepDeps; cluster: ClusterName },
): Promise<NonNullable<BackupRecord['standbys']>> {
  const standing = [...whereabouts].flatMap(([table, found]) =>
    found.state === 'standby' ? { table, ...found.run } : [],
  );
  const standbys: NonNullable<BackupRecord['standbys']> = [];
  for (const [runId, tables] of Map.groupBy(standing, (one) => one.runId)) {
    const side = { cluster: await deps.cluster(name), record: (await deps.runs(name)).of(runId) };
    const [arrivals, plan] = await Promise.all([readArrivals(side), side.record.findMigrationPlan()]);
    const untilMs = arrivals.get(ALL_PEERS);
    // Before the first proof of an arrival, a table has at least what was written before its run began.
    const arrivedUntil = untilMs === undefined ? plan?.createdAt : toIso(untilMs);
    if (arrivedUntil !== undefined)
      standbys.push(...tables.map(({ table, source }) => ({ table, source, arrivedUntil })));
  }
  return standbys;
}
