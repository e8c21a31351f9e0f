import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { waitUntil } from '../support/wait-until.ts';
import { PLACE } from './backup/backup-site.ts';
import { isWritable, listOurs } from './model-environment.ts';
import { createReleaseSite, startAtGate, TABLE } from './release-site.ts';
import { readFailure, startWorkflowEnvironment, until, type WorkflowEnvironment } from './workflow-environment.ts';

/** Runs that the workflows and steps of 0.1.0 have started, and that today's code cannot replay. */

const WAY_OUT = /temporal workflow terminate.*temporal-hbase clean/s;

let env: WorkflowEnvironment;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
});
afterAll(() => env.stop());

const createSite = (context) => createReleaseSite(env, context);

async function expectStuck({ cli }, commands: string[][]) {
  for (const args of commands) {
    const { exitCode, stdout, stderr } = await cli(args);
    expect([args, exitCode]).toEqual([args, 17]);
    expect(stdout + stderr).toContain('workflow.stuck');
    expect(stdout + stderr).toMatch(WAY_OUT);
  }
}

describe.concurrent('a run of 0.1.0', () => {
  test('is stuck at its gate; every command says how to end it, and that leaves nothing behind', async (context) => {
    const site = await createSite(context);
    const { cli, source, target } = site;
    const { handle, runId, id } = await startAtGate(site, '0.1.0');
    expect(source.state.peers.size).toBeGreaterThan(0);
    await site.withWorker('today', async () => {
      const commands = [
        ['status', id],
        ['status', id, '--watch'],
        ['approve', id],
        ['cancel', id, '--dry-run'],
        ['clean', runId, '--yes'],
      ];
      // While the run waits, only its replay for a query fails. After a message its workflow task fails too.
      await expectStuck(site, commands);
      await expectStuck(site, [['cancel', id]]);
      await handle.signal('pause', {});
      const isRefused = async () => ((await handle.describe()).raw.pendingWorkflowTask?.attempt ?? 0) > 2;
      await waitUntil('its workflow task has failed twice', isRefused, 60_000);
      await expectStuck(site, commands);
      expect((await cli(['status', id, '--json'])).document()).toMatchObject({
        workflow: 'RUNNING',
        stuck: { message: expect.stringContaining('Nondeterminism'), fix: expect.stringContaining('workers of 0.1.0') },
        error: { code: 'workflow.stuck' },
      });
      const leaks = await cli(['leaks']);
      expect(leaks.stdout).toContain(`terminate --workflow-id ${id}, then temporal-hbase clean ${runId}`);
      expect(leaks.stdout).not.toContain('cancel');
      expect((await cli(['leaks', '--json'])).document()).toMatchObject([{ workflow: 'running', stuck: true }]);

      await handle.terminate();
      const { stdout } = await cli(['status', id]);
      expect(stdout).toMatch(/has ended without a report; Temporal shows it as TERMINATED.*temporal-hbase clean/s);
      expect(stdout).not.toContain('worker');
      expect((await cli(['status', id, '--watch'])).stderr).toContain('error run.leaks');
      expect((await cli(['leaks'])).stdout).toContain(`clean it: temporal-hbase clean ${runId}`);
      expect(await cli(['clean', runId, '--yes'])).toMatchObject({
        exitCode: 0,
        stdout: expect.stringContaining('was undone'),
      });
      expect((await cli(['leaks'])).stdout).toContain('no run has left anything');
    });
    expect([listOurs(source), listOurs(target), isWritable(source, TABLE)]).toEqual([[], [], true]);
  });

  test('continues at its gate with a 0.1.0 worker, and its end is shown from its history', async (context) => {
    const site = await createSite(context);
    const { handle, id } = await startAtGate(site, '0.1.0');
    await site.withWorker('today', () => expectStuck(site, [['status', id]]));
    await site.withWorker('0.1.0', async () => {
      await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
      await readFailure(handle);
    });
    await site.withWorker('today', async () => {
      const shown = await site.cli(['status', id]);
      expect(shown).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(`${id}: cancelled`) });
    });
    expect(listOurs(site.source)).toEqual([]);
  });

  test('a backup that has ended is shown from its history, and one that has not is stuck', async (context) => {
    const site = await createSite(context);
    const request = { ...PLACE, tables: [TABLE], set: 'shop' };
    const { finished, backupId, open } = await site.withWorker('0.1.0', async () => {
      const first = await site.start('backUpTables', request);
      const report = await first.result();
      site.source.state.traits.yarnIsFull = true;
      const second = await site.start('backUpTables', request);
      const isExporting = async () =>
        (await second.describe()).raw.pendingActivities.some(({ activityType }) => /export/.test(activityType.name));
      await waitUntil('the second backup exports', isExporting, 60_000);
      return { finished: first.workflowId, backupId: report.backupId, open: second };
    });
    await site.withWorker('today', async () => {
      const shown = await site.cli(['status', finished, '--watch']);
      expect(shown).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(`${finished}: done`) });
      expect((await site.cli(['status', finished, '--watch', '--json'])).document()).toMatchObject({ backupId });
      await expectStuck(site, [['status', open.workflowId, '--watch']]);
      await open.terminate();
      expect((await site.cli(['status', open.workflowId, '--watch'])).stderr).toContain('error run.leaks');
      const [{ run }] = (await site.cli(['leaks', '--json'])).document();
      expect((await site.cli(['clean', run.runId, '--yes'])).exitCode).toBe(0);
      expect((await site.cli(['leaks', '--json'])).document()).toEqual([]);
    });
  });
});

test("a terminated run of today's version is not shown as waiting, and no command follows it for ever", async (context) => {
  const site = await createSite(context);
  const { cli } = site;
  const { handle, id, runId } = await startAtGate(site, 'today');
  await site.withWorker('today', async () => {
    expect((await cli(['leaks'])).stdout).toContain(`running: temporal-hbase cancel ${id}`);
    expect((await cli(['clean', runId, '--yes'])).stderr).toContain('error run.active');
    await handle.terminate();
    const { exitCode, stdout } = await cli(['status', id]);
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/TERMINATED.*last phase was awaiting-approval/s)]);
    expect(stdout).not.toContain('approve');
    expect((await cli(['status', id, '--json'])).document()).toMatchObject({ runId, workflow: 'TERMINATED' });
    expect((await cli(['status', id, '--watch'])).stderr).toContain('error run.leaks');

    site.source.state.traits.yarnIsFull = true;
    const backup = await site.start('backUpTables', { ...PLACE, tables: [TABLE], set: 'shop' });
    await until(backup, ({ phase }) => phase === 'working');
    await backup.terminate();
    expect((await cli(['status', backup.workflowId, '--watch'])).stderr).toContain('error run.leaks');
  });
});
