import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { BackupClient, MigrationClient } from '../../client/index.ts';
import { PLACE } from './backup/backup-site.ts';
import { requestFor } from './model-environment.ts';
import { createReleaseSite, startAtGate, TABLE } from './release-site.ts';
import {
  approve,
  readError,
  readFailure,
  startWorkflowEnvironment,
  until,
  type WorkflowEnvironment,
} from './workflow-environment.ts';

/** What today's commands show of runs that have ended on the workers of a release. */

const RAW = /delete_snapshot|drop '|truncate '|dfs -rm/;

let env: WorkflowEnvironment;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
});
afterAll(() => env.stop());

/** Shows the run in every form, none of which may have a raw command. Returns the status, and the exit code of --watch. */
async function show({ cli }, id: string) {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'ended-'));
  const page = join(folder.path, 'report.html');
  const forms = ['status --json', 'report --json', 'status', 'report', `report --html ${page}`];
  const shown = await Promise.all(
    [...forms, 'status --watch --json', 'status --watch'].map((form) => cli(form.split(' ').toSpliced(1, 0, id))),
  );
  expect(shown.slice(0, forms.length).map(({ exitCode }) => exitCode)).toEqual(forms.map(() => 0));
  expect(shown.map(({ stdout, stderr }) => stdout + stderr).join('') + (await readFile(page, 'utf8'))).not.toMatch(RAW);
  const [status, report] = shown.slice(0, 2).map(({ document }) => document());
  const { phase, workflow, residues } = status;
  expect(report).toMatchObject({ phase, workflow, residues });
  return { ...status, text: shown[2].stdout, watchExit: shown.at(-1).exitCode };
}

/** Shows the run without a worker, and then beside today's, which must not change the answer. */
async function expectShown(site, id: string, expected: object) {
  expect(await show(site, id)).toMatchObject(expected);
  expect(await site.withWorker('today', () => show(site, id))).toMatchObject(expected);
}

const toKept = (what: string) =>
  expect.arrayContaining([
    expect.objectContaining({ command: expect.stringMatching(`^temporal-hbase clean .* --kept ${what}`) }),
  ]);

test('a migration of 0.5.0 that has kept a snapshot is shown from its result, with a checked command', async (context) => {
  const site = await createReleaseSite(env, context);
  const { handle, id } = await startAtGate(site, '0.5.0');
  const stored = await site.withWorker('0.5.0', async () => {
    site.target.mutate(TABLE, { row: '77', family: 'd', qualifier: '61', type: 'put', value: 'ee' });
    await approve(handle);
    await until(handle, ({ blockers }) => blockers.some(({ code }) => code === 'verification'));
    await handle.executeUpdate('retryTable', { args: [{ table: TABLE }] });
    await approve(handle);
    return handle.result();
  });
  expect(JSON.stringify(stored.residues)).toContain('delete_snapshot');
  const expected = { phase: 'done', residues: toKept('new/snapshot/'), durationsMs: stored.durationsMs };
  const client = new MigrationClient({ client: env.temporal.client });
  expect([await client.readStatus(id), await client.waitForMigration(id)]).toMatchObject([expected, expected]);
  await expectShown(site, id, { ...expected, watchExit: 0 });
});

test('a completed and a refused migration of 0.2.0 are shown from what they have stored', async (context) => {
  const site = await createReleaseSite(env, context);
  const { handle, id, runId } = await startAtGate(site, '0.2.0');
  const refused = await site.withWorker('0.2.0', async () => {
    await approve(handle);
    await handle.result();
    const second = await site.start('migrateTables', requestFor(['shop:missing']));
    return { id: second.workflowId, code: (await readFailure(second)).type };
  });
  expect(await show(site, refused.id)).toMatchObject({ phase: 'failed', failure: { code: refused.code } });
  await site.withWorker('today', async () => {
    expect(await show(site, id)).toMatchObject({ phase: 'done', runId, tables: [{ table: TABLE }], watchExit: 0 });
  });
});

test.for(['0.1.0', '0.2.0'] as const)(
  'a migration of %s that was cancelled by the message is shown from its failure',
  async (release, context) => {
    const site = await createReleaseSite(env, context);
    const { handle, id } = await startAtGate(site, release);
    const { details } = await site.withWorker(release, async () => {
      await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
      return readFailure(handle);
    });
    expect(JSON.stringify(details)).toMatch(RAW);
    const expected = { phase: 'cancelled', residues: toKept(`new/table/${TABLE}`), tables: [{ table: TABLE }] };
    await expectShown(site, id, expected);
    const waiting = new MigrationClient({ client: env.temporal.client }).waitForMigration(id);
    await expect(waiting).rejects.toMatchObject({ cause: { details: [{}, expected] } });
  },
);

test('migrations of 0.3.0 that were cancelled and terminated through Temporal are shown from their histories', async (context) => {
  const site = await createReleaseSite(env, context);
  const { handle, id, runId } = await startAtGate(site, '0.3.0');
  await site.withWorker('0.3.0', () => handle.cancel().then(() => readError(handle)));
  await expectShown(site, id, { phase: 'cancelled', runId, residues: toKept(`new/table/${TABLE}`) });

  const other = await createReleaseSite(env, context);
  const second = await startAtGate(other, '0.3.0');
  await second.handle.terminate();
  await expectShown(other, second.id, {
    workflow: 'TERMINATED',
    isRebuilt: true,
    text: expect.stringContaining(`its last phase was awaiting-approval: old → new, run ${second.runId}`),
    watchExit: 9,
  });
});

test.for(['0.1.0', '0.5.0'] as const)(
  'a restore of %s names the snapshot that it has kept',
  async (release, context) => {
    const site = await createReleaseSite(env, context);
    const { id, backupId } = await site.withWorker(release, async () => {
      const backup = await (await site.start('backUpTables', { ...PLACE, tables: [TABLE], set: 'shop' })).result();
      const restore = await site.start('restoreTables', { ...PLACE, backup: backup.backupId, overwrite: true });
      await restore.result();
      expect(JSON.stringify(await restore.query('status'))).toContain('delete_snapshot');
      return { id: restore.workflowId, backupId: backup.backupId };
    });
    const expected = { phase: 'done', operation: 'restore', backupId, residues: toKept('old/snapshot/') };
    expect(await new BackupClient({ client: env.temporal.client }).readOperation(id)).toMatchObject(expected);
    await expectShown(site, id, { ...expected, tables: [{ table: TABLE, phase: 'done' }], watchExit: 0 });
  },
);
