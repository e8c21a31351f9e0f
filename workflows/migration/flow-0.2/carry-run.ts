import type { CarriedRun } from '../../contract/migration/carried-run.ts';
import type { Inbox } from './inbox.ts';
import { createRun, type Run } from './run.ts';

/** Blockers of steps that the next run begins again, or does not know. */
const NOT_CARRIED = new Set(['held', 'lag', 'cancelling']);

/** All that the next run needs to go on. Call it last of all: a person may say something until then. */
export function toCarried(run: Run): CarriedRun {
  const { plan, live, inbox, window } = run;
  const { status } = live;
  return {
    formatVersion: 1,
    plan,
    status: { ...status, findings: [], blockers: status.blockers.filter(({ code }) => !NOT_CARRIED.has(code)) },
    peers: [...run.peers].map(([id, peer]) => ({ id, ...peer, tables: [...peer.tables] })),
    idlePeers: [...run.idlePeers],
    loadedUntilMs: run.loadedUntilMs,
    recompareWhole: run.recompareWhole,
    recompareTables: [...run.recompareTables],
    wholeAgainMs: run.wholeAgainMs,
    comparedAtMs: run.comparedAtMs,
    window: { newest: window.newest, lastUsed: window.lastUsed, needs: [...window.needs] },
    // The limit of a disk ends the run. If this one did not come to that, the next one sees it again.
    watched: { ...run.watched, seen: run.watched.seen.filter(({ kind }) => kind !== 'disk-limit') },
    said: {
      retries: inbox.retries,
      repairs: [...inbox.repairs],
      copyLimits: inbox.copyLimits,
      ...(inbox.cancel === undefined ? {} : { cancel: inbox.cancel }),
      isCancelledFromOutside: inbox.isCancelledFromOutside,
    },
    asked: inbox.handOver.asked,
    told: [...live.told].map(([target, alarms]) => [target, [...alarms.values()]]),
  };
}

/** The run as it was handed over. Its status is in `inbox.live` already. */
export function fromCarried(carried: CarriedRun, inbox: Inbox): Run {
  const { plan, peers, idlePeers, window, said, told } = carried;
  inbox.retries.push(...said.retries);
  for (const table of said.repairs) inbox.repairs.add(table);
  // What came while the runs changed is newer: it was answered before this.
  inbox.copyLimits = { ...said.copyLimits, ...inbox.copyLimits };
  for (const [target, alarms] of told) inbox.live.told.set(target, new Map(alarms.map((alarm) => [alarm.key, alarm])));
  const run = createRun(plan, inbox);
  inbox.isCancelledFromOutside ||= said.isCancelledFromOutside === true;
  if (said.cancel !== undefined) inbox.requestCancel(said.cancel);
  return {
    ...run,
    peers: new Map(peers.map(({ id, ...peer }) => [id, { ...peer, tables: new Set(peer.tables) }])),
    idlePeers: new Set(idlePeers),
    restored: new Set(plan.tables.map(({ table }) => table)),
    loadedUntilMs: carried.loadedUntilMs,
    recompareWhole: carried.recompareWhole,
    recompareTables: new Set(carried.recompareTables),
    wholeAgainMs: carried.wholeAgainMs,
    comparedAtMs: carried.comparedAtMs,
    window: { ...window, needs: new Map(window.needs) },
    watched: carried.watched,
    isClaimed: true,
    hasNotes: true,
    isCarried: true,
  };
}
