/** From the mark until an operator says that no client is configured for the source any more. */
import { condition, sleep } from '@temporalio/workflow';
import { mergeClients, type SeenRedirect, wantsRedirect } from '../../../contract/migration/hold.ts';
import type { PlannedStep } from '../../../contract/planned-step.ts';
import { toIso } from '../../../contract/quantities.ts';
import { toShellWord } from '../../../contract/shell-words.ts';
import { isDryRun, noteWait } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { isStopped, toCause } from '../../workflow-failure.ts';
import { MUST_FINISH, retryOnResume } from '../retry-on-resume.ts';
import { type Ending, getLiveWave, type Run } from '../run.ts';
import { removeCoprocessors, toHoldRef } from './coprocessors.ts';

/** The list of clients is read often at first, when an operator watches it, and rarely after days. */
const LEAST_PAUSE_MS = 3_000;
const MOST_PAUSE_MS = 300_000;
const PAUSES_PER_AGE = 10;

/** Call it after each mark. A rollback by another fence ends the redirect, unless it leaves a table behind that needs it. */
export function showRedirect({ tracker, ref, plan }: Run): void {
  if (!wantsRedirect(plan.request.cutover)) {
    const { redirect, tables } = tracker.status;
    if (redirect && tables.every(({ leftOutBy }) => leftOutBy === undefined)) tracker.update({ redirect: undefined });
    return;
  }
  const now = toIso(Date.now());
  tracker.update({
    redirect: { from: ref.source, to: ref.target, since: now, asOf: now, clients: [] },
    holds: [...new Set([...(tracker.status.holds ?? []), ref.source])],
  });
}

/** Resolves when look-ups lead to the target, which ends the write pause. */
export async function waitForRedirect(run: Run): Promise<void> {
  const input = { run: toHoldRef(run, run.ref.source), awaited: getLiveWave(run).map(({ table }) => table) };
  const summary = `until ${run.ref.source} sends its clients to ${run.ref.target}`;
  const seen = await retryOnResume(run.tracker, { what: summary, policy: MUST_FINISH }, () =>
    step('readRedirect', input, { summary, kind: 'urgent' }),
  );
  showSeen(run, seen);
}

/** Keeps the clients of the status current. A server forgets them when `hbase:meta` moves, and the status does not. */
export function followRedirect(run: Run): void {
  run.background.start('redirect', async () => {
    for (let redirect; (redirect = run.tracker.status.redirect) !== undefined;) {
      try {
        const summary = `who still comes by ${redirect.from}?`;
        showSeen(run, await step('readRedirect', { run: toHoldRef(run, redirect.from) }, { summary }));
      } catch (error) {
        if (isStopped(error)) throw error;
        showSeen(run, { clients: [], problem: `the clients could not be read: ${toCause(error).message}` });
      }
      const pauseMs = Math.round((Date.now() - Date.parse(redirect.since)) / PAUSES_PER_AGE);
      const timer = { summary: 'until the clients of the redirect are read again' };
      await sleep(Math.min(Math.max(pauseMs, LEAST_PAUSE_MS), MOST_PAUSE_MS), timer);
    }
  });
}

function showSeen({ tracker }: Run, { clients, problem }: SeenRedirect): void {
  const { redirect } = tracker.status;
  if (redirect === undefined) return;
  const seen = { clients: mergeClients(redirect.clients, clients), problem, asOf: toIso(Date.now()) };
  tracker.update({ redirect: { ...redirect, ...seen } });
}

export function isRedirectEnded({ tracker }: Run): boolean {
  return tracker.status.redirect?.endedBy !== undefined;
}

export async function removeRedirect(run: Run): Promise<void> {
  const { tracker } = run;
  await run.background.stop('redirect');
  await removeCoprocessors(run, MUST_FINISH);
  const { from, to, endedBy } = tracker.status.redirect ?? {};
  tracker.notice(`${endedBy} ended the redirect from ${from} to ${to}`);
  tracker.update({ redirect: undefined });
}

/** The last line of a recipe. All else is cleaned up by now, so a redirect holds no WAL and no claim, however long it lasts. */
export async function endAfterRedirect(run: Run): Promise<Ending> {
  const { tracker, history } = run;
  const { from, to } = tracker.status.redirect!;
  tracker.enter('redirecting');
  if (isDryRun()) noteWait(toPlannedWait(run));
  else {
    const message = `${from} sends its clients to ${to}, and has to run until all are configured for ${to}`;
    tracker.block({ code: 'redirect', message, fix: 'when they are, send clientsSwitched' });
    tracker.recordMilestone('wait');
    // A way back has cancelled its tasks, and a task starts only if its name is free.
    await run.background.stop('redirect');
    followRedirect(run);
    await condition(() => isRedirectEnded(run) || history.isLong);
    await run.background.stop('redirect');
    if (!isRedirectEnded(run)) return { next: run };
    tracker.unblock('redirect');
  }
  await removeRedirect(run);
  tracker.enter('done');
  return { report: tracker.toReport() };
}

function toPlannedWait({ ref }: Run): Omit<PlannedStep, 'step'> {
  return {
    cluster: ref.source,
    summary: `redirect the clients until all are configured for ${ref.target}`,
    command: `temporal-hbase switched ${toShellWord(ref.workflowId)}`,
    undo: 'none: the mark is set',
    doneWhen: 'a person says so',
  };
}
