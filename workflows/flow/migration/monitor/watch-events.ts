import { CancellationScope, condition, patched } from '@temporalio/workflow';
import { getDiskLimitPercent } from '../../../contract/migration/plan.ts';
import type { SeenEvent, WatchEvent } from '../../../contract/migration/run-watch.ts';
import { toEventName, type WatchedEventName } from '../../../contract/migration/watched-events.ts';
import { formatDuration } from '../../../contract/quantities.ts';
import { waitForOtherCommands } from '../../other-commands.ts';
import { step } from '../../step-proxies.ts';
import { failWith, toCause } from '../../workflow-failure.ts';
import { kindOf } from '../run-kind.ts';
import { getWave, type Run } from '../run.ts';
import { STANDING_WHOLE_EVERY_MS } from '../verify/proofs.ts';
import { getAdvice } from './open-events.ts';
import { explainLag } from './lag-blocker.ts';
import { showMissingTwins } from './other-peers.ts';
import { showOutdatedPlan } from './outdated-plan.ts';
import { showTargetWrites, takeTargetWrites } from './target-writes.ts';

/**
 * HBase keeps shipped WALs for ten minutes by default. If the watch could not check for longer than this limit, a bulk
 * load may have been missed.
 */
const MAY_BE_MISSED_MS = 5 * 60_000;

/** Turns the problems that the watch reports into blockers and notices, and lifts the blockers of resolved problems. */
export function applyWatchAnswer(run: Run, answer: WatchEvent): void {
  const { watched } = run.state;
  watched.unlogged = answer.unlogged ?? watched.unlogged;
  if (answer.heldWals) run.tracker.update({ heldWals: answer.heldWals });
  if (answer.locality) run.tracker.update({ locality: answer.locality });
  for (const { key, kind, table, message, fix, gone, targetWrites } of answer.events ?? [answer]) {
    const known = watched.seen.find((seen) => seen.key === key);
    if (gone === true && known) {
      watched.seen = watched.seen.filter((seen) => seen !== known);
      resolveProblem(run, known);
    } else if (gone !== true && !known) {
      const problem = {
        key,
        kind,
        table,
        message,
        ...(fix !== undefined && { fix }),
        ...(targetWrites && { targetWrites }),
        atMs: Date.now(),
      };
      watched.seen = [...watched.seen, problem];
      raiseProblem(run, problem);
    }
  }
  showTargetWrites(run);
  explainLag(run);
  run.tracker.recordMilestone('watch');
}

function raiseProblem(run: Run, problem: SeenEvent): void {
  const { tracker, plan } = run;
  const { kind, table, message } = problem;
  switch (kind) {
    case 'disk-warning':
    case 'peer-lags':
      return tracker.notice(message);
    case 'disk-hold':
      return blockForDisk(run, message);
    case 'disk-limit':
      return void answerDiskLimit(run, problem);
    case 'unlogged-writes':
      if (!plan.request.acceptWarnings.includes('writes.unlogged')) return outdateAllProofs(run, message);
      return tracker.notice(
        `${message} "acceptWarnings" says that they are for other tables, so no table is compared whole for them.`,
      );
    case 'metrics-unreadable':
      return outdateAllProofs(run, message);
    case 'table-rewritten':
      return compareWholeSoon(run, problem);
    case 'bulk-load':
      return tracker.block({ code: kind, table, message, fix: getAdvice(run, kind) });
    case 'target-writes':
      return takeTargetWrites(run, problem);
    case 'table-dropped':
    case 'hfile-refs':
    case 'stalled':
    case 'schema-changed':
    case 'peer-changed':
    case 'marker-taken':
    case 'tables-taken':
    case 'link':
    case 'watch-blind':
      return showOpenProblems(run, problem);
    case 'not-replicated':
      // If `retryTable` was refused for this table, the watch reports the table again. Keep the existing blocker, which
      // says why the retry was refused.
      return table !== undefined && tracker.isBlockedAt(kind, table) ? undefined : showOpenProblems(run, problem);
    case 'no-twin':
      return showMissingTwins(run);
    case 'plan-outdated':
      return showOutdatedPlan(run);
    case 'plan-notice':
      return tracker.notice(`since the plan: ${message} ${problem.fix}`);
    case 'ships-in':
    case 'looked':
      return undefined;
  }
}

function resolveProblem(run: Run, problem: SeenEvent): void {
  const { tracker, proofs } = run;
  const { kind, table } = problem;
  if (kind === 'ships-in' || kind === 'plan-notice') return;
  // Update these two blockers only if they still exist. One that an operator has lifted must not come back.
  if (kind === 'no-twin') return tracker.isBlockedBy(kind) ? showMissingTwins(run) : undefined;
  if (kind === 'plan-outdated') return tracker.isBlockedBy(kind) ? showOutdatedPlan(run) : undefined;
  const others = listOpenLike(run, problem);
  if (others.length === 0) tracker.unblock(kind === 'disk-hold' ? 'disk' : kind, table);
  else if (kind === 'disk-warning' || kind === 'peer-lags' || kind === 'table-rewritten') return;
  else if (kind !== 'disk-hold') showOpenProblems(run, problem);
  // The other cluster's disk is still full. Update the blocker, unless an operator has lifted it.
  else if (tracker.isBlockedBy('disk')) blockForDisk(run, others.at(-1)?.message ?? '');
  // A stall whose cause has changed is still a stall.
  if (kind === 'disk-warning' || kind === 'table-rewritten' || (kind === 'stalled' && others.length > 0)) return;
  tracker.notice(`no longer so: ${problem.message}`);
  const when = kindOf(tracker.status).isStanding ? 'at the next compare' : 'before the cutover';
  if (mayHaveMissedWrites(problem)) {
    if (kindOf(tracker.status).isStanding) proofs.outdate(getWave(run).map((planned) => planned.table));
    else proofs.outdateAll();
    tracker.notice(`whole tables are compared again ${when}: something may have been missed in the meantime`);
  }
  if (kind === 'schema-changed' && table !== undefined) {
    proofs.outdate([table]);
    tracker.notice(
      `${table} is compared whole again ${when}: cells may have been lost while its schema was another one`,
    );
  }
}

/** True if the peer pointed to another cluster for a while, or if the watch could not check the writes for minutes. */
function mayHaveMissedWrites({ kind, key, atMs }: SeenEvent): boolean {
  if (kind === 'peer-changed') return key.endsWith(':moved');
  return key === 'watch-blind:writes' && Date.now() - atMs > MAY_BE_MISSED_MS;
}

function outdateAllProofs({ tracker, proofs }: Run, message: string): void {
  proofs.outdateAll();
  const when = kindOf(tracker.status).isStanding
    ? `within ${formatDuration(STANDING_WHOLE_EVERY_MS)}`
    : 'before the cutover';
  tracker.notice(`${message}: whole tables are compared again ${when}`);
}

/**
 * Schedules a whole compare of the table. Until it has run, a failover treats the writes since the table's last proof
 * as unproven.
 */
function compareWholeSoon({ tracker, proofs, state }: Run, { table, message }: SeenEvent): void {
  if (table === undefined) return;
  proofs.outdate([table]);
  state.comparedAtMs &&= 0;
  tracker.notice(`${message} The table is compared whole again.`);
}

function blockForDisk(run: Run, message: string): void {
  run.tracker.block({ code: 'disk', message, fix: getAdvice(run, 'disk') });
}

/**
 * Releases the retained WALs before the disk of a production cluster fills up (H13). A running cutover may finish first,
 * because it ends soon and also frees the disk.
 */
function answerDiskLimit(run: Run, { message }: SeenEvent): Promise<void> {
  const { requests, tracker, plan, state } = run;
  // The watch that reported the limit may be restarted meanwhile, which must not cancel this wait.
  return CancellationScope.nonCancellable(async () => {
    if (tracker.status.phase === 'cutting-over') await condition(() => tracker.status.phase !== 'cutting-over');
    if (requests.isPastNoReturn || requests.isEndingOrEnded || requests.isStopping) return;
    const { isWayBack, isStanding } = kindOf(tracker.status);
    const reached = `${message} The limit of ${requests.copyLimits.diskLimitPercent ?? getDiskLimitPercent(plan)} % is reached`;
    const hasStandby = isStanding && !isWayBack && state.comparedAtMs !== undefined;
    if (hasStandby && patched('limit-drops-peers')) return dropPeers(run, reached);
    const given = isWayBack ? 'the way back' : 'its replication peer, and undid what it had made';
    requests.giveUp(failWith('disk.limit', `${reached}: the run gave up ${given}.`));
  });
}

/** The standby stays, and `resume` adds the peers again. If the removal fails, the disk guard does it ten minutes later. */
async function dropPeers(run: Run, reached: string): Promise<void> {
  try {
    for (const kind of ['peer', 'wal-holder'] as const) {
      await waitForOtherCommands();
      const input = { run: run.ref, side: 'source', kind, outcome: 'undone' } as const;
      await step('settleNotes', input, { summary: `remove each ${kind}, to free the disk` });
    }
  } catch (error) {
    return run.tracker.notice(`${reached}, but the peers could not be removed: ${toCause(error).message}`);
  }
  for (const { id } of run.state.peers) {
    const message = `${reached}, so the run has removed its peer ${id}.`;
    applyWatchAnswer(run, { key: `peer-changed:${id}:removed`, kind: 'peer-changed', message });
  }
}

function listOpenLike({ state }: Run, { kind, table }: SeenEvent): SeenEvent[] {
  return state.watched.seen.filter((seen) => seen.kind === kind && seen.table === table);
}

/**
 * One blocker can cover several problems, but shows the advice for only one. A problem that is listed here takes
 * precedence, because its advice also fixes the other problems.
 */
const GRAVEST: readonly WatchedEventName[] = ['schemas-differ', 'peer-removed'];

/** All open problems of one kind and table share a blocker. */
function showOpenProblems(run: Run, problem: SeenEvent): void {
  const open = listOpenLike(run, problem);
  const names = open.flatMap((one) => toEventName(one, run.ref) ?? []);
  const name = GRAVEST.find((one) => names.includes(one)) ?? names.at(-1);
  const message = open.map((one) => one.message).join(' ');
  const fix = open.at(-1)?.fix ?? (name && getAdvice(run, name));
  run.tracker.block({ code: problem.kind, table: problem.table, message, fix });
}
