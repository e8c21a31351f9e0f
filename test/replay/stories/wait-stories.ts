import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { startWebhook } from '../../unit/activities/alerts/alert-fixture.ts';
import { holdAt, write } from '../../workflows/backup/backup-site.ts';
import { requestFor } from '../../workflows/model-environment.ts';
import { approve, type Handle, readStatus, until } from '../../workflows/workflow-environment.ts';
import { copyOf, inStep, inTheWay, isBlockedBy } from './migration-stories.ts';
import { ended, type Stage, type Stories, type Story, untilIdle } from './story.ts';

/**
 * An upgrade meets most runs in a wait, so these stories go through the waits of migrations and replications. Their timers
 * run on the real clock: the longest story takes eleven minutes.
 */

const TABLE = 'shop:a';
const MINUTE_MS = 60_000;

async function migrating(stage: Stage, more: object = {}): Promise<Handle> {
  await stage.addTables([TABLE]);
  return stage.start({ ...requestFor([TABLE]), ...more });
}

async function approved(handle: Handle): Promise<WorkflowHandle> {
  await approve(handle);
  return ended(handle);
}

/** For what takes minutes. The time limit of the story ends it. */
async function eventually(isSo: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isSo())) await sleep(1_000);
}

function untilStatus(handle: Handle, isSo: (status: MigrationStatus) => boolean): Promise<void> {
  return eventually(async () => isSo(await readStatus(handle)));
}

async function countScheduled(handle: Handle, step: string): Promise<number> {
  const { events } = await handle.fetchHistory();
  return events!.filter((event) => event.activityTaskScheduledEventAttributes?.activityType?.name === `hbase.${step}`)
    .length;
}

/** A renewal of the proofs ends with `closeProofWindow`. */
async function untilRenewed(handle: Handle): Promise<void> {
  const before = await countScheduled(handle, 'closeProofWindow');
  await eventually(async () => (await countScheduled(handle, 'closeProofWindow')) > before);
}

/** A refused login is not tried again by the step, so its workflow hears of it at once. Returns what ends the refusals. */
function refuseLogin({ faults }: Stage, wanted?: string): () => void {
  faults.decide = ({ cluster, verb }) => {
    if (cluster === 'old' && verb === (wanted ?? verb)) throw new Failure('ssh.auth', 'old: the login was refused');
    return { kind: 'none' };
  };
  return () => (faults.decide = () => ({ kind: 'none' }));
}

/** The target hears of the gate at once, of a pause after a minute, of the end of both, and of the end of the run. */
async function withAlerts(stage: Stage): Promise<WorkflowHandle> {
  await using webhook = await startWebhook();
  const target = { url: webhook.url, headers: {}, headersEnv: {}, timeoutMs: 10_000 };
  stage.alerts.set('on-call', { name: 'on-call', webhook: target });
  const handle = await migrating(stage, { alerts: { to: ['on-call'], blockerAfter: '1m' } });
  await until(handle, ({ canCutOver }) => canCutOver);
  await handle.executeUpdate('pause', { args: [{ by: 'ann' }] });
  await eventually(() => webhook.received.some(({ body }) => body.code === 'blocked'));
  await handle.executeUpdate('resume', { args: [{ by: 'ann' }] });
  return await approved(handle);
}

/** The table takes some hundred writes a second during its compare, so its writes are followed while the gate is open. */
async function whileBusy(stage: Stage): Promise<WorkflowHandle> {
  let written = 0;
  const handle = await migrating(stage);
  stage.faults.decide = ({ cluster, verb }) => {
    if (cluster === 'old' && verb === 'digestRange' && written === 0)
      for (; written < 2_000; written += 1) write(stage.source, TABLE, [written.toString(16).padStart(4, '0'), 'cd']);
    return { kind: 'none' };
  };
  await eventually(async () => (await countScheduled(handle, 'followWrites')) > 0);
  return approved(handle);
}

/** One quiet minute begins while the table is copied, and stops the copy. */
async function afterQuietHours(stage: Stage): Promise<WorkflowHandle> {
  const beginMs = Math.ceil((Date.now() + 45_000) / MINUTE_MS) * MINUTE_MS;
  const window = [beginMs, beginMs + MINUTE_MS].map((ms) => new Date(ms).toISOString().slice(11, 16)).join('-');
  const held = holdAt(stage, { cluster: 'old', verb: 'jobs.ensure' });
  const handle = await migrating(stage, { quietHours: { timezone: 'UTC', windows: [window], stop: true } });
  await untilStatus(handle, isBlockedBy('quiet-hours'));
  held.release();
  await untilStatus(handle, ({ canCutOver }) => canCutOver);
  return approved(handle);
}

/** First a refused login stops the watch until `resume`; then an outage uses up its attempts, and it starts again by itself. */
async function afterBlindWatch(stage: Stage): Promise<WorkflowHandle> {
  const handle = await migrating(stage);
  const isStopped = isBlockedBy('watch');
  await until(handle, ({ canCutOver }) => canCutOver);
  const allowLogin = refuseLogin(stage);
  await untilStatus(handle, isStopped);
  allowLogin();
  await handle.executeUpdate('resume', { args: [{ by: 'ann' }] });
  await untilStatus(handle, ({ canCutOver }) => canCutOver);
  stage.faults.decide = ({ cluster }) => ({ kind: cluster === 'old' ? 'refused' : 'none' });
  await untilStatus(handle, isStopped);
  stage.faults.decide = () => ({ kind: 'none' });
  await untilStatus(handle, (status) => status.canCutOver && !isStopped(status));
  return approved(handle);
}

/** A table that differs keeps the gate shut. With this expiry the proof of the other table is renewed every five seconds. */
async function afterRenewalAtShutGate(stage: Stage): Promise<WorkflowHandle> {
  stage.faults.decide = ({ verb }) => {
    if (verb === 'enablePeer' && stage.target.state.tables.has('shop:b')) write(stage.target, 'shop:b', ['77', 'ee']);
    return { kind: 'none' };
  };
  await stage.addTables([TABLE, 'shop:b']);
  const handle = await stage.start(requestFor(['shop:*'], { approvalExpires: '2m' }));
  await untilStatus(handle, ({ phase }) => phase === 'awaiting-approval');
  write(stage.source, TABLE, ['30', 'aa']);
  await untilRenewed(handle);
  await handle.executeUpdate('cutOverWithout', { args: [{ by: 'ann', tables: ['shop:b'] }] });
  return approved(handle);
}

/** The limits change during the copy, and the bandwidth of the peer again at the gate. */
async function afterChangedLimits(stage: Stage): Promise<WorkflowHandle> {
  const held = holdAt(stage, { cluster: 'old', verb: 'jobs.ensure' });
  const handle = await migrating(stage);
  await held.seen();
  await handle.executeUpdate('changeCopyLimits', { args: [{ by: 'ann', mappers: 1, peerBandwidthMb: 10 }] });
  await eventually(async () => (await countScheduled(copyOf(stage, handle, TABLE), 'exportSnapshot')) > 1);
  held.release();
  await until(handle, ({ canCutOver }) => canCutOver);
  await handle.signal('changeCopyLimits', { by: 'ann', peerBandwidthMb: 20 });
  await eventually(async () => (await countScheduled(handle, 'setPeerBandwidth')) > 1);
  return approved(handle);
}

/** The export is held, tried again by its timer, and then at once by `resume`. */
async function afterHeldCopy(stage: Stage): Promise<WorkflowHandle> {
  const allowLogin = refuseLogin(stage, 'jobs.ensure');
  const handle = await migrating(stage);
  await until(handle, isBlockedBy('held'));
  await eventually(async () => (await countScheduled(copyOf(stage, handle, TABLE), 'exportSnapshot')) > 1);
  await untilIdle(copyOf(stage, handle, TABLE));
  allowLogin();
  await handle.executeUpdate('resume', { args: [{ by: 'ann' }] });
  return approved(handle);
}

const byStaging: Story = async (stage) => approved(await migrating(stage, { copy: { via: 'staging' } }));

/** The Web UI sends signals, where the command line sends updates. */
async function bySignals(stage: Stage): Promise<WorkflowHandle> {
  const handle = await inTheWay(stage, { switchClients: undefined });
  await handle.signal('retryTable', { table: 'shop:b' });
  await until(handle, ({ tables }) => tables.some(({ phase, attempts }) => phase === 'quarantined' && attempts > 1));
  await handle.signal('cutOverWithout', { by: 'ann', tables: ['shop:b'] });
  await until(handle, ({ canCutOver }) => canCutOver);
  await handle.signal('rejectCutover', { by: 'bob' });
  await handle.signal('resume', { code: 'rejected' });
  const { evidenceDigest } = await until(handle, ({ canCutOver }) => canCutOver);
  await handle.signal('approveCutover', { by: 'ann', digest: evidenceDigest });
  await until(handle, isBlockedBy('clients'));
  await handle.signal('clientsSwitched', { by: 'ann' });
  return ended(handle);
}

/** The second run of a replication, up to the end of its first periodic compare. */
async function afterPeriodicCompare(stage: Stage): Promise<WorkflowHandle> {
  const handle = await inStep(stage, { compareEvery: '10m' });
  const { runId } = await handle.describe();
  const run = stage.env.temporal.client.workflow.getHandle(handle.workflowId, runId);
  write(stage.source, TABLE, ['30', 'aa']);
  await untilRenewed(run);
  await eventually(async () => (await run.fetchHistory()).events!.at(-1)!.timerStartedEventAttributes != null);
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  await ended(handle);
  return run;
}

const copyIn =
  (migration: Story): Story =>
  async (stage) =>
    copyOf(stage, await migration(stage), TABLE);

export const WAIT_STORIES: Stories = {
  migrateTables: {
    'completed-after-blind-watch': afterBlindWatch,
    'completed-after-changed-limits': afterChangedLimits,
    'completed-after-held-copy': afterHeldCopy,
    'completed-after-quiet-hours': afterQuietHours,
    'completed-after-renewal-at-shut-gate': afterRenewalAtShutGate,
    'completed-by-signals': bySignals,
    'completed-by-staging': byStaging,
    'completed-while-busy': whileBusy,
    'completed-with-alerts': withAlerts,
  },
  bootstrapTable: {
    'completed-after-changed-limits': copyIn(afterChangedLimits),
    'completed-after-hold': copyIn(afterHeldCopy),
    'completed-after-quiet-hours': copyIn(afterQuietHours),
    'completed-by-staging': copyIn(byStaging),
  },
  replicateTables: {
    'failed-cancelled-after-compare': afterPeriodicCompare,
  },
};
