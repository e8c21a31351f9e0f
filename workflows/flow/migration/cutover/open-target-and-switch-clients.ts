import { CancellationScope, condition } from '@temporalio/workflow';
import { describeOpenTarget } from '../../../contract/migration/describe-switch.ts';
import { wantsRedirect } from '../../../contract/migration/hold.ts';
import type { TableName } from '../../../contract/names.ts';
import type { PlannedStep } from '../../../contract/planned-step.ts';
import { plural, toIso } from '../../../contract/quantities.ts';
import { toShellWord } from '../../../contract/shell-words.ts';
import { noteWait } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { setUrgentTaskQueue } from '../../urgent-queue.ts';
import { isCancelled } from '../../workflow-failure.ts';
import { waitForRedirect } from '../hold/redirect.ts';
import { MUST_FINISH as policy, retryOnResume } from '../retry-on-resume.ts';
import { getWave, type Run, getLiveWave } from '../run.ts';
import { disablesMovedTables } from './close-moved-tables.ts';
import { reopenAttempt } from './cutover-attempt.ts';
import { hasRemovedPeers } from '../reset/recover.ts';
import { isRenamed, toUnfence } from '../../../contract/migration/plan.ts';
import { markPatch } from '../../retired-patches.ts';

/** After the mark: opens the target for writes, switches the clients, and stops the fence guard. */
export async function openTargetAndSwitchClients(run: Run): Promise<void> {
  if (hasRemovedPeers(run)) return;
  const { tracker, plan, ref } = run;
  const { epoch } = run.state;
  const attempt = reopenAttempt(run);
  const tables = getWave(run).map(({ table }) => table);
  const live = getLiveWave(run);
  const renamed = live.filter(isRenamed);
  const input = {
    run: ref,
    markerTable: plan.markerTable,
    tables: live.map(({ table }) => table),
    ...(renamed.length > 0 && { renamed }),
    ...toUnfence(plan),
    ...(tracker.status.holds?.includes(ref.target) && { endsRedirect: true as const }),
  };
  await retryOnResume(tracker, { what: 'open the target', policy }, () =>
    attempt.time('open', () => step('openTarget', input, { summary: `open ${ref.target} for writes` })),
  );
  for (const table of tables) tracker.setTable(table, { phase: 'cut-over' });
  const { cutover } = plan.request;
  const clients = { tables, command: cutover.switchClients };
  await attempt.time('switch', () => (wantsRedirect(cutover) ? waitForRedirect(run) : switchClients(run, clients)));
  attempt.endPause();
  attempt.reportPause();
  setUrgentTaskQueue(undefined);
  const { silent = [] } = await retryOnResume(tracker, { what: 'stop the fence guard', policy }, () =>
    step('stopFenceGuard', { run: ref, epoch }, { summary: 'stop the fence guard' }),
  );
  for (const why of silent) tracker.notice(`a fence guard of attempt ${epoch} may still run: ${why}; it does no harm`);
  const isSealed = cutover.readOnlyAfterMark ?? (cutover.fence === 'command' && disablesMovedTables(run));
  if (isSealed || cutover.fence === 'hold') await setReadOnly(run, input.tables);
}

/**
 * Makes the source's tables READONLY after the mark. Until then, a client that bypasses the application's fence can
 * still write to them. The final drain comes after this step, and ships those writes.
 */
async function setReadOnly({ tracker, ref, state, plan }: Run, tables: TableName[]): Promise<void> {
  const summary = `make ${plural(tables.length, 'table')} of ${ref.source} READONLY`;
  await retryOnResume(tracker, { what: summary, policy }, () =>
    step(
      'setReadOnlyAfterMark',
      { run: ref, epoch: state.epoch, tables, ...(plan.request.cutover.fence === 'hold' && { isHeld: true }) },
      { summary },
    ),
  );
}

/**
 * With a switch command, the alert that the clients are not switched yet is delayed by this time. A working command
 * finishes sooner, and should not page anyone.
 */
const COMMAND_ALERT_MS = 10_000;

/**
 * Runs the switch command, or waits until an operator has switched the clients. If an operator confirms the switch, the
 * command is cancelled and not retried.
 */
export async function switchClients(
  run: Run,
  { tables, command }: { tables: TableName[]; command: string | undefined },
): Promise<void> {
  const { tracker, requests, plan } = run;
  const isHeldByApplication = plan.request.cutover.fence === 'command';
  const alertAt = toIso(Date.now() + (command === undefined ? 0 : COMMAND_ALERT_MS));
  markPatch('clients-alert');
  tracker.block({
    code: 'clients',
    message: describeOpenTarget(tracker.status, { command, isHeldByApplication }),
    fix: 'switch the clients, then send clientsSwitched',
    alertAt,
  });
  tracker.recordMilestone('wait');
  const isConfirmed = (): boolean => requests.clientsSwitchedBy !== undefined;
  if (command === undefined) {
    noteWait(toPlannedSwitch(run), () => (requests.clientsSwitchedBy = ''));
    await condition(isConfirmed);
  } else {
    const scope = new CancellationScope();
    const switched = scope.run(() => runSwitchCommand(run, { command, tables }));
    await Promise.race([switched, condition(isConfirmed).then(() => scope.cancel())]);
    await switched;
  }
  tracker.unblock('clients');
}

async function runSwitchCommand({ tracker, ref }: Run, input: { command: string; tables: TableName[] }): Promise<void> {
  const summary = `switch the clients by ${input.command}`;
  try {
    await retryOnResume(tracker, { what: summary, policy }, () =>
      step('switchClients', { run: ref, ...input }, { summary }),
    );
  } catch (error) {
    // Only an operator's confirmation cancels the command.
    if (!isCancelled(error)) throw error;
    tracker.unblock('held');
  }
}

function toPlannedSwitch({ ref }: Run): Omit<PlannedStep, 'step'> {
  return {
    cluster: ref.target,
    summary: 'wait until someone has switched the clients',
    command: `temporal-hbase switched ${toShellWord(ref.workflowId)}`,
    undo: 'none: the mark is set',
    doneWhen: 'a person says so',
  };
}
