import { watchUntilChange } from '../../../../activities/migration/run-watch/watch-loop.ts';
import { PEER_ID, type StepsFixture } from './steps-fixture.ts';

/** What `watchClusters` makes of the plan, for the fixture's table and peer. */
export function toWatchInput({ run, table, plan, clock }: StepsFixture) {
  const newTables = { patterns: [table.table], known: [table.table], clusterKey: plan.target.clusterKey };
  const lists = { accepted: [], seen: [], links: [] };
  return { run, peerIds: [PEER_ID], tables: [table], sinceMs: clock.nowMs(), newTables, ...lists };
}

export function watchRun(fixture: StepsFixture, more = {}, world = fixture.stepWorld) {
  return watchUntilChange({ ...toWatchInput(fixture), ...more }, world);
}
