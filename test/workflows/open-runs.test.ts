import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeRun } from '../../client/temporal/read-pending.ts';
import { replayRun } from '../../client/temporal/replay-run.ts';
import { startReplayer } from '../../worker/start-replayer.ts';
import { formatShortTime } from '../../workflows/contract/quantities.ts';
import { waitUntil } from '../support/wait-until.ts';
import { ACCEPTED, requestFor } from './model-environment.ts';
import { createReleaseSite, startAtGate, TABLE } from './release-site.ts';
import {
  approve,
  readFailure,
  startWorkflowEnvironment,
  until,
  type WorkflowEnvironment,
} from './workflow-environment.ts';

/** What today's `check` says about runs that the workers of the releases have left open. */

let env: WorkflowEnvironment;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
});
afterAll(() => env.stop());

async function check({ cli }) {
  const { exitCode, document } = await cli(['check', '--json']);
  const reports = document();
  expect(reports.map(({ cluster }) => cluster)).toEqual(['old', 'new', '(open runs)']);
  const { facts, findings } = reports.at(-1);
  return { exitCode, count: facts[0].value, findings };
}

const ONE_CONTINUES = { exitCode: 0, count: '1 of 1 run', findings: [] };

function toNamed(id: string, why: string, fix: string) {
  const [message, todo] = [why, fix].map((text) => expect.stringContaining(text));
  return {
    exitCode: 5,
    findings: [{ code: 'run.will-not-continue', level: 'error', subject: id, message, fix: todo }],
  };
}

function startReplication(site, version) {
  return site.withWorker(version, async () => {
    const request = { source: 'old', target: 'new', tables: [TABLE], acceptWarnings: ACCEPTED };
    const handle = await site.start('replicateTables', request);
    await until(handle, ({ phase }) => phase === 'replicating');
    return handle;
  });
}

test('a migration of 0.2.0 is named, is stuck for the same reason, and ends on the new code after that step', async (context) => {
  const site = await createReleaseSite(env, context);
  const { handle, id } = await startAtGate(site, '0.2.0');
  await site.untilListed(1);
  const before = await site.withWorker('0.2.0', () => check(site));
  const tune = ['tune', id, '--max-write-pause', '60s'];
  expect(before).toMatchObject(toNamed(id, 'It began on release 0.2.0', `\`temporal-hbase ${tune.join(' ')}\``));

  const [{ fix }] = before.findings;
  await site.withWorker('today', async () => {
    // Its watch is a step that today's workers lack, and the signal gives them a workflow task.
    const hasFailed = async () =>
      (await describeRun(env.temporal.client, id)).pending.some(
        ({ lastFailure }) => lastFailure?.code === 'NotFoundError',
      );
    await waitUntil("today's worker has refused the watch", hasFailed, 60_000);
    const shown = await site.cli(['status', id]);
    expect(shown).toMatchObject({ exitCode: 17, stdout: expect.stringContaining(`do: ${fix}`) });
    await handle.signal('resume', { by: 'ann' });
    const followed = await site.cli(['status', id, '--watch', '--json']);
    expect(followed.document()).toMatchObject({ error: { code: 'workflow.stuck', hint: fix } });
  });

  await site.withWorker('0.6.0', async () => {
    await waitUntil('it runs again', async () => !(await handle.describe()).raw.pendingWorkflowTask, 60_000);
    expect(await site.cli(tune)).toMatchObject({ exitCode: 0 });
    await site.untilListed(1);
    expect(await check(site)).toEqual(ONE_CONTINUES);
  });
  await site.withWorker('today', async () => {
    await approve(handle);
    expect(await handle.result()).toMatchObject({ phase: 'done', tables: [{ attempts: 1 }], leaks: [] });
  });
}, 240_000);

test('a replication of 0.2.0 is told to wait, and one of 0.3.0 gets the date', async (context) => {
  const site = await createReleaseSite(env, context);
  const { workflowId } = await startReplication(site, '0.2.0');
  await site.untilListed(1);
  expect(await site.withWorker('0.2.0', () => check(site))).toMatchObject(toNamed(workflowId, '0.2.0', 'ten minutes'));

  const later = await createReleaseSite(env, context);
  const handle = await startReplication(later, '0.3.0');
  await later.untilListed(1);
  const due = formatShortTime((await handle.describe()).startTime.getTime() + 7 * 86_400_000);
  const found = await later.withWorker('0.3.0', () => check(later));
  expect(found).toMatchObject(toNamed(handle.workflowId, 'It began on release 0.3.0', `by itself after ${due}`));
}, 240_000);

test.for(['0.5.0', '0.6.0'] as const)(
  'a migration of %s passes, and nothing is written to it',
  async (release, context) => {
    const site = await createReleaseSite(env, context);
    const { handle } = await startAtGate(site, release);
    await site.untilListed(1);
    const length = (await handle.describe()).historyLength;
    // The workers of this queue have only just gone, and Temporal still shows them. So the verdict is read as it comes.
    const printed = Promise.withResolvers<string>();
    const checking = site.cli(['check'], {
      onWrite: (text) => text.startsWith('(open runs)') && printed.resolve(text),
    });
    expect(await printed.promise).toMatch(/^\(open runs\) +continue on this version +1 of 1 run\n/);
    expect((await handle.describe()).historyLength).toBe(length);
    await site.withWorker(release, () => checking);
  },
);

test('a child is replayed, and is reported with its parent', async (context) => {
  const site = await createReleaseSite(env, context);
  // This interceptor starts a timer in each child, which the workflows alone do not.
  const workflowBundle = await bundleWorkflowCode({
    workflowsPath: fileURLToPath(new URL('../../workflows/index.ts', import.meta.url)),
    workflowInterceptorModules: [fileURLToPath(new URL('delaying-interceptor.ts', import.meta.url))],
    logger: new DefaultLogger('ERROR'),
  });
  const use = async () => {
    const { workflowId } = await site.start('migrateTables', requestFor([TABLE]));
    await site.untilListed(2);
    const child = env.temporal.client.workflow.getHandle(`${workflowId}/${TABLE}`);
    await waitUntil('the child works', async () => (await child.describe()).raw.pendingActivities.length > 0, 30_000);
    const found = await check(site);
    const why = `The replay of its child ${child.workflowId} fails: [TMPRL1100] Nondeterminism error: `;
    expect(found).toMatchObject({ count: '0 of 1 run, with 1 child', ...toNamed(workflowId, why, 'has had so far') });
    expect(JSON.stringify(found)).not.toMatch(/0\.6\.0|Failure \{/);
  };
  await site.withWorker('today', use, { workflowBundle, lacks: 'takeSnapshot' });
});

test('without a worker the verdict is shown, and the exit code says whether every run continues', async (context) => {
  const site = await createReleaseSite(env, context);
  await site.start('migrateTables', requestFor([TABLE]));
  await env.start('somebodyElses', { taskQueue: site.taskQueue, workflowId: 'theirs' });
  await env.start('migrateTables', { taskQueue: '0-another', workflowId: 'of-another-deployment' });
  await site.untilListed(2);
  const shown = await site.cli(['check']);
  expect(shown.exitCode).toBe(17);
  expect(shown.stdout).toMatch(/1 of 1 run\n.*not checked +those of other task queues: 0-another/);
  expect(shown.stderr).toContain('error temporal.no-worker: the clusters were not checked');

  const old = await createReleaseSite(env, context);
  const { id } = await startAtGate(old, '0.2.0');
  await old.untilListed(1);
  // Temporal still shows the worker that has just ended, so this waits until the task queue counts as silent.
  const found = await old.cli(['check', '--json']);
  expect(found.exitCode).toBe(5);
  expect(found.document()).toMatchObject({
    error: { code: 'temporal.no-worker', exitCode: 5 },
    openRuns: { findings: [{ code: 'run.will-not-continue', subject: id }] },
  });
  await old.untilListed(1);
}, 300_000);

test('an undo of 0.3.0 that is held gets no date, and passes once it has ended on 0.6.0', async (context) => {
  const site = await createReleaseSite(env, context);
  const { handle, id } = await startAtGate(site, '0.3.0');
  const whileHeld = async () => {
    await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
    await until(handle, ({ phase }) => phase === 'undoing');
    await site.untilListed(1);
    expect(await check(site)).toMatchObject(toNamed(id, '0.3.0', '(commit 2535565a) until it has ended.'));
  };
  await site.withWorker('0.3.0', whileHeld, { lacks: 'settleNotes' });
  expect((await site.withWorker('0.6.0', () => readFailure(handle))).type).toBe('cancelled');
  // Temporal's list may still have a run that has ended, or that it has deleted.
  using replayer = startReplayer();
  for (const gone of [id, 'deleted']) expect(await replayRun(env.temporal.client, replayer, gone)).toBeUndefined();
});
