/**
 * After a cutover with the fence `hold`, the source redirects clients to the target. This module runs that redirect,
 * until an operator confirms that no client is configured for the source any more.
 */
import { condition, sleep } from '@temporalio/workflow';
import { wantsRedirect } from '../../../contract/migration/hold.ts';
import { toReadOnlyCommand } from '../../../contract/migration/redirect-troubles.ts';
import type { PlannedStep } from '../../../contract/planned-step.ts';
import { toIso } from '../../../contract/quantities.ts';
import { toShellWord } from '../../../contract/shell-words.ts';
import { isDryRun, noteWait } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { isStopped, toCause } from '../../workflow-failure.ts';
import { disableRedirected } from '../cutover/close-moved-tables.ts';
import { MUST_FINISH, retryOnResume } from '../retry-on-resume.ts';
import { type Ending, getLiveWave, type Run } from '../run.ts';
import { removeCoprocessors, toHoldRef } from './coprocessors.ts';
import {
  readTroublesNow,
  showClients,
  startRedirectWatch,
  stopRedirectWatch,
  watchesRedirect,
} from './watch-redirect.ts';

/**
 * The shortest and the longest interval between two polls of the redirected clients, in runs without the patch
 * `watches-redirect`. Between these limits, the interval is the redirect's age divided by `PAUSES_PER_AGE`.
 */
const MIN_PAUSE_MS = 3_000;
const MAX_PAUSE_MS = 300_000;
const PAUSES_PER_AGE = 10;

/**
 * Updates the redirect in the status. Call this after each mark. A rollback with a fence other than `hold` ends the
 * redirect, unless the rollback leaves out a table whose clients still need it.
 */
export function showRedirect(run: Run): void {
  const { tracker, ref, plan } = run;
  if (!wantsRedirect(plan.request.cutover)) {
    const { redirect, tables } = tracker.status;
    if (redirect && tables.every(({ leftOutBy }) => leftOutBy === undefined)) tracker.update({ redirect: undefined });
    return;
  }
  const now = toIso(Date.now());
  // Keep the problems that were found with the previous redirect. That redirect stays active for any table that a
  // rollback has left out.
  const { troubles } = tracker.status.redirect ?? {};
  tracker.update({
    redirect: {
      from: ref.source,
      to: ref.target,
      since: now,
      asOf: now,
      clients: [],
      isUnread: true,
      ...(troubles && { troubles }),
    },
    holds: [...new Set([...(tracker.status.holds ?? []), ref.source])],
  });
  startRedirectWatch(run);
}

/**
 * Waits until the source answers region look-ups with the target's servers, which ends the write pause. The step also
 * returns the redirected clients. That list is ignored, because no client has had time to make a look-up yet.
 */
export async function waitForRedirect(run: Run): Promise<void> {
  const input = { run: toHoldRef(run, run.ref.source), awaited: getLiveWave(run).map(({ table }) => table) };
  const summary = `until ${run.ref.source} sends its clients to ${run.ref.target}`;
  await retryOnResume(run.tracker, { what: summary, policy: MUST_FINISH }, () =>
    step('readRedirect', input, { summary, kind: 'urgent' }),
  );
}

/**
 * Polls the redirected clients, for a run that began on release 0.5.0. Once a newer worker executes that run, the loop
 * ends and starts the redirect's watch instead.
 */
export function followRedirect(run: Run): void {
  if (run.lasting.has('redirect')) return;
  run.background.start('redirect', async () => {
    for (let redirect; (redirect = run.tracker.status.redirect) !== undefined;) {
      if (watchesRedirect()) return startRedirectWatch(run);
      try {
        const summary = `who still comes by ${redirect.from}?`;
        const { clients, problem } = await step('readRedirect', { run: toHoldRef(run, redirect.from) }, { summary });
        showClients(run, clients);
        showProblem(run, problem);
      } catch (error) {
        if (isStopped(error)) throw error;
        showProblem(run, `the clients could not be read: ${toCause(error).message}`);
      }
      const pauseMs = Math.round((Date.now() - Date.parse(redirect.since)) / PAUSES_PER_AGE);
      const timer = { summary: 'until the clients of the redirect are read again' };
      await sleep(Math.min(Math.max(pauseMs, MIN_PAUSE_MS), MAX_PAUSE_MS), timer);
    }
  });
}

function showProblem({ tracker }: Run, problem: string | undefined): void {
  const { redirect } = tracker.status;
  if (redirect !== undefined) tracker.update({ redirect: { ...redirect, problem } });
}

export function isRedirectEnded({ tracker }: Run): boolean {
  return tracker.status.redirect?.endedBy !== undefined;
}

export async function removeRedirect(run: Run): Promise<void> {
  const { tracker } = run;
  await run.background.stop('redirect');
  if (watchesRedirect()) {
    await stopRedirectWatch(run);
    await reportWritableCopies(run);
  }
  await disableRedirected(run);
  await removeCoprocessors(run, MUST_FINISH);
  const { from, to, endedBy } = tracker.status.redirect ?? {};
  tracker.notice(`${endedBy} ended the redirect from ${from} to ${to}`);
  tracker.update({ redirect: undefined });
}

/**
 * Reports the tables that clients have left, but that still accept writes. Removing the redirect does not make all of
 * them READONLY. It skips a table without our coprocessor, because the user may have created that table after the
 * cutover.
 */
async function reportWritableCopies(run: Run): Promise<void> {
  const { tracker } = run;
  const what = 'check the moved tables';
  const troubles = await retryOnResume(tracker, { what, policy: MUST_FINISH }, () => readTroublesNow(run));
  for (const { code, cluster, table } of troubles) {
    if (table === undefined || (code !== 'copy-takes-writes' && code !== 'copy-dropped')) continue;
    // The clean-up has listed this table in `residues` as still fenced. That is no longer true, so remove the entry.
    const fence = `fence ${table}:`;
    const others = tracker.status.residues.filter((one) => one.cluster !== cluster || !one.what.startsWith(fence));
    tracker.update({ residues: others });
    if (code === 'copy-dropped') continue;
    const why = `it is not READONLY, so ${cluster} acknowledges the writes of a forgotten client, and they are lost`;
    tracker.update({ residues: [...others, { cluster, what: `${fence} ${why}`, command: toReadOnlyCommand(table) }] });
    tracker.notice(`${table}: ${why}`);
  }
}

/**
 * Ends a run that redirects clients: waits for `clientsSwitched`, and removes the redirect. Everything else is already
 * cleaned up, so a redirect retains no WALs and no claims, however long it lasts.
 */
export async function endAfterRedirect(run: Run): Promise<Ending> {
  const { tracker, history } = run;
  const { from, to } = tracker.status.redirect!;
  tracker.enter('redirecting');
  if (isDryRun()) noteWait(toPlannedWait(run));
  else {
    const message = `${from} sends its clients to ${to}, and has to run until all are configured for ${to}`;
    tracker.block({ code: 'redirect', message, fix: 'when they are, send clientsSwitched' });
    tracker.recordMilestone('wait');
    // Stop the task before starting it again. The end of the rollback window cancels it but leaves it registered, and a
    // task that is registered cannot be started.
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
