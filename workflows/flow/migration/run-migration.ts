import { CancellationScope, setCurrentDetails, workflowInfo } from '@temporalio/workflow';
import type { CarriedRun } from '../../contract/migration/carried-run.ts';
import { createMigrationGauges } from '../../contract/migration/migration-gauges.ts';
import type { MigrationPlan } from '../../contract/migration/plan.ts';
import type { ContinuedRun, RunData } from '../../contract/migration/run-state.ts';
import type { MigrationReport, MigrationStatus } from '../../contract/migration/status.ts';
import type { WaitAttributeFact } from '../../contract/run-labels.ts';
import { setHeldStepBoard } from '../held-steps.ts';
import { toName } from '../live-status.ts';
import { recordMetric } from '../metrics.ts';
import { addWaitAttribute, endPersonWait, showPersonWait } from '../person-wait.ts';
import { setAfterStep } from '../step-proxies.ts';
import { waitForOtherCommands } from '../other-commands.ts';
import { continueInNewRun, readContinued } from './continue-in-new-run.ts';
import { endAfterRedirect } from './hold/redirect.ts';
import { startRedirectWatch } from './hold/watch-redirect.ts';
import { wasReset } from './reset/was-reset.ts';
import { HistoryIsLong } from './history-limit.ts';
import { Alerts, readAlertTargets } from './monitor/alerts.ts';
import { RequestRecorder } from './monitor/request-recorder.ts';
import { planRun } from './prepare/plan-run.ts';
import { listenToOperators } from './requests/listen-to-operators.ts';
import { OperatorRequests } from './requests/operator-requests.ts';
import { createHeldStepBoard } from './retry-on-resume.ts';
import { toEnding } from './undo/undo.ts';
import { startAgeTimer } from './run-age.ts';
import { createRun, type Ending, type Run } from './run.ts';
import { toCurrentDetails } from './status/current-details.ts';
import { writeLastKnown } from './status/last-known.ts';
import { toShownStatus } from './status/shown-status.ts';
import { MigrationStatusTracker } from './status/status-tracker.ts';

interface WorkflowStart {
  /** The request as the user gave it. The step `planMigration` checks it. */
  input: unknown;
  handedOver: ContinuedRun | CarriedRun | undefined;
  isStanding?: true;
}

/**
 * Plans the run, and executes its phases by calling `recipe`. Meanwhile it publishes the status, handles messages and
 * sends alerts. When the history is long or the run is old, the workflow continues as new.
 *
 * @throws ApplicationFailure with a code from the failure table; `details[1]` is the report.
 */
export function runMigration(start: WorkflowStart, recipe: (run: Run) => Promise<Ending>): Promise<MigrationReport> {
  const { input, isStanding } = start;
  // Use the state from continue-as-new only if this workflow has had an earlier run. The Web UI can start a new
  // workflow with the arguments of another one, and those arguments include the other workflow's state.
  const continued = start.handedOver && wasReset() ? readContinued(start.handedOver) : undefined;
  const { tracker, requests } = createStatus(start, continued);
  // After each step, let all other code of the workflow task run first. A step's result and a message can arrive in the
  // same task, and a user's interceptor may delay only the result, which would change the order of commands.
  setAfterStep(() => CancellationScope.nonCancellable(waitForOtherCommands));
  const outside = CancellationScope.current();
  // After the mark, the work must continue in spite of a cancel through Temporal. So everything runs in a
  // non-cancellable scope, and `cancelFromOutside` handles that cancel like an operator's message.
  return CancellationScope.nonCancellable(async () => {
    startAgeTimer();
    const undoableWork = new CancellationScope();
    requests.stopWork = () => undoableWork.cancel();
    if (continued) requests.restore(continued.requests);
    // Messages that arrived before the first workflow task are handled inside this call.
    listenToOperators(requests);
    outside.cancelRequested.catch(() => requests.cancelFromOutside());

    const alerts = new Alerts(requests, continued?.alerted);
    const recorder = new RequestRecorder(tracker, continued?.requestCurves);
    recorder.answerQuery();
    let run: Run | undefined;
    let continues = false;
    try {
      if (!continued) alerts.addTargets(readAlertTargets(input));
      const { hasWaitAttribute, ...plan }: MigrationPlan & WaitAttributeFact =
        continued?.plan ?? (await planRun({ input, isStanding, requests, undoableWork }));
      addWaitAttribute({ hasWaitAttribute });
      run = createRun({ plan, tracker, requests, undoableWork, recorder, continued });
      alerts.addTargets(plan.request.alerts);
      startRedirectWatch(run);
      const ending = await (tracker.status.phase === 'redirecting' ? endAfterRedirect(run) : recipe(run));
      if ('report' in ending) return ending.report;
      [run, continues] = [ending.next, true];
    } catch (error) {
      continues = error instanceof HistoryIsLong;
      // If the run has ended, `withUndo` has already undone the work and reported the failure.
      if (!continues || run === undefined) throw requests.hasEnded ? error : toEnding(requests, error);
    } finally {
      if (run?.lasting.has('redirect')) await run.lasting.stop('redirect');
      await recorder.stop();
      await alerts.close({ continues });
    }
    endPersonWait();
    return continueInNewRun(input, { run, alerts });
  });
}

function createStatus(
  { input, isStanding }: WorkflowStart,
  continued: RunData | undefined,
): { tracker: MigrationStatusTracker; requests: OperatorRequests } {
  const { source, target } = (input ?? {}) as { source?: unknown; target?: unknown };
  const first = continued?.status ?? {
    workflowId: workflowInfo().workflowId,
    source: toName(source),
    target: toName(target),
    ...(isStanding && { standing: isStanding }),
  };
  const gauges = createMigrationGauges(recordMetric);
  const publish = coalesce(() => {
    const shown = toShownStatus(tracker.status, requests.approval);
    setCurrentDetails(toCurrentDetails(shown));
    gauges.take(shown);
  });
  const tracker = new MigrationStatusTracker(first, { publish, writeMemo: recordMilestone });
  // `wasReset` is also true after continue-as-new, which a standing replication does regularly. So only a migration
  // assumes that a reset may have made it forget its mark.
  const requests = new OperatorRequests(tracker, { onApproval: publish, mayHaveMark: !first.standing && wasReset() });
  setHeldStepBoard(createHeldStepBoard(tracker));
  tracker.recordMilestone('start');
  return { tracker, requests };
}

function recordMilestone(status: MigrationStatus): void {
  writeLastKnown(status);
  showPersonWait(status);
}

/**
 * Merges many calls into one, because one step result can change the status once for each table. Showing the status
 * issues no command, so it is safe to delay.
 */
function coalesce(show: () => void): () => void {
  let isDue = false;
  const showOnce = (): void => {
    isDue = false;
    show();
  };
  return () => {
    if (!isDue) void Promise.resolve().then(showOnce);
    isDue = true;
  };
}
