import { WorkflowUpdateFailedError } from '@temporalio/client';
import { afterAll, beforeAll, expect, test as inOrder } from 'vitest';
import {
  isWritable,
  listOurs,
  requestFor,
  startModelEnvironment,
  type ModelEnvironment,
} from '../model-environment.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { createStubSteps } from '../stub-steps.ts';
import { approve, readFailure, readStatus, until, type Handle } from '../workflow-environment.ts';

const test = inOrder.concurrent;

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const sendApproval = (handle: Handle, digest: string | undefined, by = 'ann'): Promise<unknown> =>
  handle.executeUpdate('approveCutover', { args: [{ by, digest }] });

test('gate: an approved wave cuts over, shows its proof, and leaves nothing behind but the fence', async () => {
  await env.withWorld(async ({ addTables, start, source, target, switched }) => {
    await addTables(['shop:a', 'audit']);
    const handle = await start(requestFor(['shop:*', 'audit']));
    await approve(handle);
    const report = await handle.result();
    expect(report).toMatchObject({ phase: 'done', canCutOver: false, blockers: [] });
    expect(report.verifiedCells).toBe(6);
    expect(report.residues.map(({ what }) => what).join()).toContain('shop:a');
    expect([isWritable(source, 'shop:a'), isWritable(target, 'shop:a')]).toEqual([false, true]);
    expect(switched.length).toBeGreaterThan(0);
    expect([...listOurs(source), ...listOurs(target)]).toEqual([]);
  });
});

test('gate: the guards run as soon as a digest is shown, and end if the run is cancelled there', async () => {
  await env.withWorld(async ({ addTables, start, source, target }) => {
    await addTables(['shop:a']);
    const handle = await start(requestFor(['shop:a']));
    await until(handle, ({ canCutOver }) => canCutOver);
    const isWarm = (): boolean => source.jobs.running().filter((key) => key.includes('/fence-guard/')).length === 2;
    await waitUntil('two guards are warm', async () => isWarm(), 30_000);
    await handle.signal('cancelMigration', {});
    expect((await readFailure(handle)).type).toBe('cancelled');
    expect(source.jobs.running()).toEqual([]);
    expect([...listOurs(source), ...listOurs(target)]).toEqual([]);
  });
});

test('gate: an early, stale or anonymous approval fails as an update, and leaves a notice as a signal', async () => {
  await env.withWorld(async ({ addTables, start }) => {
    await addTables(['shop:a']);
    const handle = await start(requestFor(['shop:a']));
    await expect(sendApproval(handle, 'x')).rejects.toThrow(WorkflowUpdateFailedError);
    await until(handle, ({ canCutOver }) => canCutOver);
    await expect(sendApproval(handle, 'stale')).rejects.toThrow(WorkflowUpdateFailedError);
    await handle.signal('approveCutover', { by: 'ann', digest: 'stale' });
    const { notices, phase } = await until(handle, (status) => status.notices.length > 0);
    expect(notices.at(-1)?.message).toContain('approveCutover was refused');
    expect(phase).toBe('awaiting-approval');
    await handle.signal('cancelMigration', {});
    expect((await readFailure(handle)).type).toBe('cancelled');
  });
});

test('scopes: one table changes at a time, since each change reopens regions', async () => {
  await env.withWorld(async ({ addTables, start }) => {
    await addTables(['shop:a', 'shop:b', 'shop:c']);
    const handle = await start(requestFor(['shop:*']));
    await until(handle, ({ canCutOver }) => canCutOver);
    const events = (await handle.fetchHistory()).events ?? [];
    const scopes = events.filter(
      (event) => event.activityTaskScheduledEventAttributes?.activityType?.name === 'hbase.setReplicationScope',
    );
    const startedBy = scopes.map((event) =>
      String(event.activityTaskScheduledEventAttributes?.workflowTaskCompletedEventId),
    );
    expect([...Map.groupBy(startedBy, (task) => task).values()].map(({ length }) => length)).toEqual([1, 1, 1]);
    await handle.signal('cancelMigration', {});
    expect((await readFailure(handle)).type).toBe('cancelled');
  });
});

test('gate: with approvers, only one of them can approve', async () => {
  await env.withWorld(async ({ addTables, start }) => {
    await addTables(['shop:a']);
    const request = requestFor(['shop:a']);
    const handle = await start({ ...request, cutover: { ...request.cutover, approvers: ['bob', 'eve'] } });
    const { evidenceDigest: digest } = await until(handle, ({ canCutOver }) => canCutOver);
    const refused = {
      cause: { message: expect.stringContaining('ann may not approve; only bob or eve may') as string },
    };
    await expect(handle.executeUpdate('approveCutover', { args: [{ by: 'ann', digest }] })).rejects.toMatchObject(
      refused,
    );
    await handle.signal('approveCutover', { by: 'eve', digest });
    expect(await handle.result()).toMatchObject({ phase: 'done' });
  });
});

test("gate: a rejection blocks approvals until resume; a repeated approval passes, a second person's not", async () => {
  await env.withWorld(async ({ addTables, start, target }) => {
    await addTables(['shop:a']);
    const handle = await start(requestFor(['shop:a']));
    const { evidenceDigest } = await until(handle, ({ canCutOver }) => canCutOver);
    await handle.executeUpdate('rejectCutover', { args: [{ by: 'bob', reason: 'month end' }] });
    const rejected = await readStatus(handle);
    expect(rejected.blockers.map(({ code }) => code)).toContain('rejected');
    await expect(sendApproval(handle, evidenceDigest)).rejects.toThrow(WorkflowUpdateFailedError);
    await expect(handle.executeUpdate('resume', { args: [{ by: 'ann' }] })).rejects.toMatchObject({
      cause: { message: expect.stringContaining('only resume with {"code": "rejected"}') },
    });
    await handle.signal('resume', { code: 'rejected' });
    await until(handle, ({ blockers }) => !blockers.some(({ code }) => code === 'rejected'));
    await sendApproval(handle, evidenceDigest);
    expect(await sendApproval(handle, evidenceDigest)).toContain('approved by ann already');
    await expect(sendApproval(handle, evidenceDigest, 'cec')).rejects.toMatchObject({
      cause: { message: expect.stringContaining('approved already, by ann') },
    });
    expect(await handle.result()).toMatchObject({ phase: 'done', cutovers: [{ epoch: 1, approvedBy: 'ann' }] });
    expect(isWritable(target, 'shop:a')).toBe(true);
  });
});

test('gate: an approval by signal works like one by update', async () => {
  await env.withWorld(async ({ addTables, start }) => {
    await addTables(['shop:a']);
    const handle = await start(requestFor(['shop:a']));
    const { evidenceDigest } = await until(handle, ({ canCutOver }) => canCutOver);
    await handle.signal('approveCutover', { by: 'ann', digest: evidenceDigest });
    expect((await handle.result()).cutovers).toMatchObject([{ approvedBy: 'ann', outcome: 'cut-over' }]);
  });
});

test('gate: closes after the approval if WALs cannot be read, and reopens when they can be', async () => {
  await env.withWorld(async ({ addTables, start, faults, source }) => {
    await addTables(['shop:a']);
    const handle = await start(requestFor(['shop:a']));
    const { evidenceDigest } = await until(handle, ({ canCutOver }) => canCutOver);
    faults.decide = ({ verb }) => ({ kind: verb === 'findBulkLoads' ? 'refused' : 'none' });
    await sendApproval(handle, evidenceDigest);
    const { cutovers, blockers } = await until(handle, (status) =>
      status.blockers.some(({ code }) => code === 'watch-blind'),
    );
    expect([cutovers, isWritable(source, 'shop:a')]).toEqual([[], true]);
    expect(blockers[0]?.message).toMatch(/^Since .* it was not possible to read bulk loads/);
    faults.decide = () => ({ kind: 'none' });
    await approve(handle);
    expect((await handle.result()).phase).toBe('done');
  });
});

test('gate: a bulk load does not fail the cutover if its table was copied again afterwards', async () => {
  await env.withWorld(async ({ addTables, start, source, target }) => {
    await addTables(['shop:a', 'shop:b']);
    const handle = await start(requestFor(['shop:a', 'shop:b'], { fence: 'disable' }));
    await until(handle, ({ canCutOver }) => canCutOver);
    source.bulkLoad('shop:a', [{ row: '15', family: 'd', qualifier: '61', value: '0a' }]);
    await until(handle, ({ blockers }) => blockers.some(({ code }) => code === 'bulk-load'));
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:a' }] });
    await approve(handle);
    const report = await handle.result();
    expect(report).toMatchObject({ phase: 'done', cutovers: [{ epoch: 1, outcome: 'cut-over' }] });
    expect(report.residues.map(({ what }) => what).join()).not.toContain('bulk-loaded');
    expect(target.state.tables.get('shop:a')?.rows.keys()).toContain('15');
  });
});

test('gate: a table whose rows differ is repaired by `retry --repair`, and not copied again', async () => {
  await env.withWorld(async ({ addTables, start, faults, target }) => {
    await addTables(['shop:a', 'shop:b']);
    const asked: string[] = [];
    faults.decide = ({ cluster, verb }) => {
      // Somebody writes to the target just before the first compare.
      if (verb === 'digestRange' && !asked.includes(verb))
        target.mutate('shop:a', { row: '77', family: 'd', qualifier: '61', type: 'put', value: 'ee', skipWal: true });
      asked.push(cluster === 'new' ? verb : `${cluster} ${verb}`, verb);
      return { kind: 'none' };
    };
    const handle = await start(requestFor(['shop:a', 'shop:b']));
    await until(handle, ({ tables }) => tables.some(({ phase }) => phase === 'mismatch'));
    asked.length = 1;
    await handle.executeUpdate('retryTable', { args: [{ table: 'shop:a', repair: true }] });
    await approve(handle);
    const report = await handle.result();
    expect(report).toMatchObject({ phase: 'done', cutovers: [{ outcome: 'cut-over' }] });
    expect(report.notices.map(({ message }) => message)).toContain('repaired 1 row of shop:a on the target');
    expect(asked).toContain('writeVersions');
    for (const verb of ['old takeSnapshot', 'addPeer', 'restoreSnapshot']) expect(asked).not.toContain(verb);
    expect(await target.cluster.readRow('shop:a', '77')).toBeUndefined();
  });
});

test('an approval whose notAfter is unclear is refused with the cause', async () => {
  await env.plain.withMigration(createStubSteps(['shop:a']), async (handle) => {
    const { evidenceDigest: digest } = await until(handle, ({ canCutOver }) => canCutOver);
    const approve = (notAfter: unknown) =>
      handle
        .executeUpdate('approveCutover', { args: [{ by: 'ann', digest, notAfter }] })
        .catch((error) => error.cause.message);
    expect(await approve('2999-01-01T00:00:00')).toContain('has no time zone');
    expect(await approve('2999-02-31T00:00:00Z')).toContain('is not a time that exists');
    expect(await approve(Date.UTC(2200, 0))).toContain('must be written as "2200-01-01T00:00:00.000Z"');
    expect(await approve('2999-01-01 08:00:00 +0800')).toContain('approved by ann');
  });
});

test.each([
  ['a pause', 'pause', 'paused by bob'],
  ['the expiry of the approval', 'notAfter', 'it was valid until'],
])('while the write pause is predicted, %s prevents the fence', async (_what, how, why) => {
  let [isPredicting, release] = [false, (): void => undefined];
  const spoken = new Promise<void>((resolve) => (release = resolve));
  const predictCutover = async ({ isPreview }) => {
    isPredicting = !isPreview;
    if (isPredicting) await spoken;
    return { fits: true, predictedPauseMs: 1_000, predictedUnfenceMs: 500, guardDeadlineMs: 20_000, reason: 'fits' };
  };
  const stubs = createStubSteps(['shop:a'], { predictCutover });
  await env.plain.withMigration(stubs, async (handle) => {
    const { evidenceDigest: digest } = await until(handle, ({ canCutOver }) => canCutOver);
    const untilMs = Date.now() + 10_000;
    const limit = how === 'notAfter' ? { notAfter: new Date(untilMs).toISOString() } : {};
    await handle.executeUpdate('approveCutover', { args: [{ by: 'ann', digest, ...limit }] });
    await waitUntil('the pause is predicted', () => isPredicting);
    if (how === 'pause') await handle.executeUpdate(how, { args: [{ by: 'bob' }] });
    else await waitUntil('the approval has run out', () => Date.now() > untilMs);
    release();
    const { cutovers } = await until(handle, (status) => status.cutovers[0]?.outcome !== undefined);
    expect(cutovers[0]?.failure?.message).toContain(
      `Nothing was fenced: the approval by ann is no longer valid: ${why}`,
    );
    expect(stubs.names()).not.toContain('startFenceGuard');
  });
});
