import { CancellationScope } from '@temporalio/workflow';
import { HOW_TO_GIVE_UP_WRITES, toUnshippedResidues } from '../../../contract/migration/failover.ts';
import { step } from '../../step-proxies.ts';
import { MUST_FINISH, retryOnResume } from '../retry-on-resume.ts';
import { isRunOld } from '../run-age.ts';
import type { Run } from '../run.ts';
import { unless } from '../unless.ts';
import { getFailover, insist } from './open-after-failover.ts';
import { markPatch } from '../../retired-patches.ts';

const WAITING = 'old-source';

/**
 * `given-up`: an operator has given up on the source. `still-away`: the source has not answered yet, and the wait must
 * continue in a new run of the workflow because the current run has reached its maximum age.
 */
type OldSource = 'secured' | 'given-up' | 'still-away';

/**
 * Waits until the source answers again, for weeks if necessary. Then disables the peers, fences the tables, and exports
 * the writes that never reached the target.
 *
 * @param abandoned resolves or rejects when the work that the failover interrupted has ended. The source is fenced only
 * after that, because that work could still lift the fence.
 */
export async function secureOldSource(run: Run, abandoned: Promise<unknown>): Promise<OldSource> {
  const { tracker, requests, ref } = run;
  tracker.block({
    code: WAITING,
    message: `${ref.source} still has its peers, and would ship its last writes into the tables that clients use now`,
    fix: `close the network from ${ref.source} to ${ref.target} before its region servers run again, and keep it closed while this is shown; if ${ref.source} is lost for good, send completeMigration`,
  });
  tracker.recordMilestone('wait');
  const isGivenUp = (): boolean => requests.moves.completedBy !== undefined;
  // Do not continue as new while the abandoned work is still running, because the new run would not know about it.
  let isAlone = false;
  const noteEnd = (): void => void (isAlone = true);
  abandoned.then(noteEnd, noteEnd);
  const returned = await unless(
    () => isGivenUp() || (isRunOld() && isAlone),
    () =>
      insist(run, `disable the peers of ${ref.source}`, (summary) => step('stopOldPeers', { run: ref }, { summary })),
  );
  if (returned === undefined && !isGivenUp()) return 'still-away';
  tracker.unblock(WAITING);
  if (returned === undefined) return 'given-up';
  tracker.update({ failover: { ...getFailover(run), returned } });
  tracker.notice(
    returned.wasCutOff
      ? `the peers of ${ref.source} are disabled: the network to ${ref.target} may be opened`
      : `the network to ${ref.target} was open when ${ref.source} answered: its last writes may have reached the tables in use before its peers were disabled`,
  );
  const fenced = await unless(
    () => isCompletedWhileHeld(run),
    async () => {
      await Promise.race([abandoned, CancellationScope.current().cancelRequested]);
      return insist(run, `fence ${ref.source}`, (summary) => step('fenceOldSource', { run: ref }, { summary }));
    },
  );
  if (fenced === undefined) return 'given-up';
  await exportOrGiveUp(run);
  return 'secured';
}

async function exportOrGiveUp(run: Run): Promise<void> {
  const { tracker, requests, ref } = run;
  const isGivenUp = (): boolean => requests.moves.failback?.giveUpUnshipped === true;
  const summary = `export the writes that never reached ${ref.target}`;
  const policy = { fix: `fix the cause, then send resume; or ${HOW_TO_GIVE_UP_WRITES}; or send completeMigration` };
  const unshipped = await unless(
    () => (isGivenUp() && tracker.isBlockedBy('held')) || isCompletedWhileHeld(run),
    () => retryOnResume(tracker, { what: summary, policy }, () => step('exportUnshipped', { run: ref }, { summary })),
  );
  if (unshipped === undefined)
    return tracker.notice(
      `the writes that never arrived were not exported; they are in the fenced tables of ${ref.source}`,
    );
  const residues = [...tracker.status.residues, ...toUnshippedResidues(ref, unshipped)];
  tracker.update({ failover: { ...getFailover(run), unshipped }, residues });
}

/**
 * Whether an operator has sent `completeMigration` while a failed step shows the blocker `held`. The caller then stops
 * waiting for the step, which may never succeed: the source may be lost again, or a WAL may be damaged.
 */
export function isCompletedWhileHeld({ requests, tracker }: Run): boolean {
  return requests.moves.completedBy !== undefined && tracker.isBlockedBy('held') && markPatch('safe-recovery');
}

/** The kinds of notes to settle on the target. The migrated tables stay. */
const ON_TARGET = [
  'job',
  'snapshot',
  'imported-snapshot',
  'staging',
  'purge-hold',
  'target-table',
  'marker-table',
] as const;

/**
 * Cleans up only the target. The source keeps its run record, so that `clean` can remove the peers if it ever returns.
 */
export async function cleanUpWithoutSource({ tracker, ref }: Run): Promise<void> {
  const { runId, source, target } = ref;
  tracker.enter('completing');
  await retryOnResume(tracker, { what: `clean up ${target}`, policy: MUST_FINISH }, async () => {
    for (const kind of ON_TARGET) {
      const input = { run: ref, side: 'target', kind, outcome: 'completed', isSourceLost: true } as const;
      await step('settleNotes', input, { summary: `complete ${kind} on ${target}` });
    }
    await step(
      'closeRun',
      { run: ref, outcome: 'completed', only: 'target' },
      { summary: `close the record on ${target}` },
    );
  });
  const what = `its peers to ${target}: if ${source} ever runs again, keep the network to ${target} closed until they are removed`;
  tracker.update({
    residues: [...tracker.status.residues, { cluster: source, what, command: `temporal-hbase clean ${runId}` }],
  });
}
