import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { ScheduleHandle } from '@temporalio/client';
import { Worker } from '@temporalio/worker';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { applySchedules, planSchedules } from '../../../client/backup/schedules/apply-schedules.ts';
import { parseBackupsFile } from '../../../client/backup/schedules/backups-file.ts';
import { toDesiredSchedules } from '../../../client/backup/schedules/desired-schedules.ts';
import { loadStored } from '../../releases/load-stored.ts';
import { type Stored, STORED_FOLDER } from '../../releases/stored-data.ts';
import { type Release, RELEASES } from '../../support/releases.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { startWebhook } from '../../unit/activities/alerts/alert-fixture.ts';
import { IN_PROCESS } from '../in-process.ts';
import { type ModelEnvironment, startModelEnvironment } from '../model-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

/** Runs the schedule once, and returns when the server has its result for the next run. */
async function fire(handle: ScheduleHandle): Promise<void> {
  const { numActionsTaken: before } = (await handle.describe()).info;
  await handle.trigger('SKIP');
  const hasRun = async () => {
    const { numActionsTaken, runningActions } = (await handle.describe()).info;
    return numActionsTaken > before && runningActions.length === 0;
  };
  await waitUntil('the watch has run', hasRun, 120_000);
}

/** Makes the release's stored result the last one of the schedule: its steps answer what they answered then. */
async function fireAsReleased(handle: ScheduleHandle, { at, sets, state }: Stored['watchResult']): Promise<void> {
  const worker = await Worker.create({
    connection: env.temporal.nativeConnection,
    taskQueue: 'hbase',
    workflowBundle: { code: env.plain.bundledCode },
    activities: { 'hbase.judgeBackups': async () => ({ at, sets, state }), 'hbase.sendAlert': async () => ({}) },
    ...IN_PROCESS,
  });
  await worker.runUntil(() => fire(handle));
}

// One after the other: both releases give their schedules the same IDs.
describe.each(Object.keys(RELEASES) as Release[])('the schedules of %s', (version) => {
  test("are updated by today's apply, and the watch continues from the state that the release left", async () => {
    const { client } = env.temporal;
    await using hook = await startWebhook();
    await env.withWorld(async ({ source, alerts, taskQueue }) => {
      alerts.set('on-call', {
        name: 'on-call',
        webhook: { url: hook.url, headers: {}, headersEnv: {}, timeoutMs: 60_000 },
      });
      const { schedules, watchResult } = await loadStored(version, source.state);
      // Paused, so that none fires by its own time.
      const handles = await Promise.all(
        schedules.map((one) => client.schedule.create({ ...one, state: { paused: true } })),
      );
      const watch = client.schedule.getHandle('hbase-watch/shop');
      await fireAsReleased(watch, watchResult);

      const file = path.join(STORED_FOLDER, 'backups.yaml');
      const desired = toDesiredSchedules(parseBackupsFile(readFileSync(file, 'utf8'), { file, nowMs: 0 }), {
        taskQueue,
      });
      const difference = await planSchedules(client, { desired, prune: false });
      expect(difference).toMatchObject({ foreign: [], changes: schedules.map(() => ({ action: 'update' })) });
      await applySchedules(client, {
        difference,
        file,
        stopWait: { onWait: () => {}, interrupted: new AbortController().signal },
      });
      await fire(watch);
      await Promise.all(handles.map((handle) => handle.delete()));
    });
    const bodies = hook.received.map(({ body }) => body);
    const eventsOf = (code: string) => bodies.filter((body) => body.code === code).map(({ event }) => event);
    expect(eventsOf('no-backup')).toEqual(['recovered']);
    // By today's clock these two still exist, and their reminder is due.
    expect([eventsOf('unproven'), eventsOf('wal-behind')]).toEqual([['reminder'], ['reminder']]);
  });
});
