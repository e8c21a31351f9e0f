import { describe, expect, test } from 'vitest';
import { CHANGE_REFUSED } from '../../workflows/contract/migration/cutover-change.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { FENCE_COMMAND, SWITCH_COMMAND } from '../model/model-deps.ts';
import { clean } from './harness/ending.ts';
import { judgeMoves } from './harness/journey.ts';
import { isBlockedBy, isFenced, startSteeredRun, type SteeredRun } from './harness/steered-run.ts';

type Steering = NonNullable<Parameters<typeof startSteeredRun>[0]>;

const isOpen = ({ canCutOver }: MigrationStatus) => canCutOver;
const isChecked = (status: MigrationStatus) => !isBlockedBy('cutover-change')(status);
const start = (cutover: object = {}, steering: Steering = {}) =>
  startSteeredRun({ ...steering, input: { cutover: { rollbackWindow: undefined, ...cutover } } });

async function change(run: SteeredRun, body: object): Promise<MigrationStatus> {
  await run.send('changeCutover', body);
  return run.until(isChecked);
}

async function expectNothingLost(run: SteeredRun) {
  await run.clock.runFor(10_000);
  run.clients.stop();
  await run.clock.runFor(10_000);
  expect([...run.broken, ...run.marks.flatMap(({ broken }) => broken), ...judgeMoves(run)]).toEqual([]);
}

/** The step never answers while `isHeld` is true. */
function holdStep(name: string) {
  const held = { isHeld: true, isReached: false, release: Promise.withResolvers<void>() };
  const sabotage = {
    [name]: async (input, real) => {
      held.isReached = true;
      if (held.isHeld) await held.release.promise;
      return real(input);
    },
  };
  return { held, sabotage };
}

describe('changeCutover', () => {
  test('a bound that nothing can meet is raised, and the wave cuts over without another copy', async () => {
    const run = await start({ maxWritePause: '1s' });
    await run.approve();
    const refused = await run.until((status) => status.cutovers.length === 1 && isOpen(status));
    expect(refused.cutovers[0]!.failure!.code).toBe('cutover.too-slow');
    await change(run, { maxWritePause: '90s' });
    const { evidenceDigest } = await run.until(isOpen);
    expect(evidenceDigest).not.toBe(refused.evidenceDigest);
    await expect(run.send('approveCutover', { digest: refused.evidenceDigest })).rejects.toThrow('out of date');
    await run.approve();
    const report = await run.end();
    const changedCutover = { by: 'ann', maxWritePauseMs: 90_000, fence: 'readonly', switchClients: SWITCH_COMMAND };
    expect(report).toMatchObject({ changedCutover, cutovers: [{}, { outcome: 'cut-over', changedCutover }] });
    expect(run.countSteps('takeSnapshot')).toBe(2);
    await expectNothingLost(run);
  });

  test('a fence and a switch command that are set during the copy are used, even after continue-as-new', async () => {
    const run = await start({ switchClients: undefined, approvalExpires: '30d' });
    await run.until(({ phase }) => phase === 'copying');
    await change(run, { fence: 'command', fenceCommand: FENCE_COMMAND, switchClients: SWITCH_COMMAND });
    const { evidenceDigest } = await run.until(isOpen);
    run.clients.slowDown();
    const first = run.handle();
    while (first.outcome() === undefined) await run.send('pause').then(() => run.send('resume'));
    expect(await run.until(isOpen)).toMatchObject({ evidenceDigest, changedCutover: { fence: 'command' } });
    run.scenario.input.cutover!.fence = 'command';
    await run.approve();
    await run.end();
    expect([isFenced(run.old, 'shop:orders'), run.clients.isFenced('shop:orders')]).toEqual([true, true]);
    expect(run.clients.homeOf('shop:orders')).toBe('new');
    await expectNothingLost(run);
  });

  test("a change from an application's fence to HBase's fence drops the settings of the old fence", async () => {
    const run = await start({ fence: 'command', fenceCommand: FENCE_COMMAND, readOnlyAfterMark: true });
    await run.until(isOpen);
    await change(run, { fence: 'readonly' });
    await run.approve();
    await run.end();
    expect([isFenced(run.old, 'shop:orders'), run.clients.isFenced('shop:orders')]).toEqual([true, false]);
    expect(run.countSteps('setReadOnlyAfterMark')).toBe(0);
    await expectNothingLost(run);
  });

  test.each([
    [{ maxWritePause: '2h', fence: 'wall', rollbackWindow: '0s' }, [/maxWritePause.*2h/, /fence.*wall/, /rollbackW/]],
    [{ fence: 'command', switchClients: 'dns' }, [/fenceCommand.*is missing/, /switchClients.*"dns" is not in/]],
    [{ fenceCommand: FENCE_COMMAND }, [/fenceCommand.*has no effect/]],
    [{ fence: 'command', fenceCommand: SWITCH_COMMAND }, [/fenceCommand.*runs on new; it must run on old/]],
  ])('%j is refused with every problem, and changes nothing', async (body, problems) => {
    const run = await start();
    const { evidenceDigest } = await run.until(isOpen);
    const { notices, changedCutover } = await change(run, body);
    const refusal = notices.find(({ message }) => message.startsWith(CHANGE_REFUSED))!;
    expect(refusal.failure!.code).toBe('request.invalid');
    for (const problem of problems) expect(refusal.message).toMatch(problem);
    expect([changedCutover, (await run.until(isOpen)).evidenceDigest]).toEqual([undefined, evidenceDigest]);
  });

  test('voids an approval whose fence has not begun', async () => {
    const { held, sabotage } = holdStep('checkClientSwitch');
    const run = await start({}, { sabotage });
    await run.approve();
    await run.until(() => held.isReached);
    await change(run, { fence: 'disable' });
    held.release.resolve();
    await run.until(isOpen);
    expect(run.countSteps('startFenceGuard')).toBe(0);
    await run.approve();
    await run.end();
    expect(run.old.state.tables.get('shop:orders')!.enabled).toBe(false);
  });

  test('no approval, not even an automatic one, is accepted while the new settings are checked', async () => {
    const { held, sabotage } = holdStep('planCutoverChange');
    const run = await start({ approval: 'automatic' }, { sabotage });
    await run.until(({ phase }) => phase === 'copying');
    await run.send('changeCutover', { fence: 'disable' });
    await expect(run.send('changeCutover', { maxWritePause: '1m' })).rejects.toThrow('is being checked');
    const { evidenceDigest: digest, canCutOver } = await run.until(isBlockedBy('approval'));
    await expect(run.send('approveCutover', { digest })).rejects.toThrow('are being checked');
    expect([canCutOver, run.countSteps('startFenceGuard')]).toEqual([false, 0]);
    held.release.resolve();
    await run.end();
    expect(run.old.state.tables.get('shop:orders')!.enabled).toBe(false);
  });

  test('it is refused inside the fence, and after the mark', async () => {
    const { held, sabotage } = holdStep('waitForClocks');
    const run = await start({ switchClients: undefined }, { sabotage });
    await run.approve();
    await run.until(() => held.isReached);
    await expect(run.send('changeCutover', { maxWritePause: '5m' })).rejects.toThrow('the cutover is running');
    held.release.resolve();
    await run.until(isBlockedBy('clients'));
    await expect(run.send('changeCutover', { switchClients: SWITCH_COMMAND })).rejects.toThrow('the mark is set');
  });

  test('a run that is reset from after its mark to before the change reads the settings from its record', async () => {
    const { held, sabotage } = holdStep('openTarget');
    const run = await start({ switchClients: undefined }, { sabotage });
    await run.until(isOpen);
    const tasks = run.handle().tasks();
    await change(run, { switchClients: SWITCH_COMMAND });
    await run.approve();
    await run.until(() => held.isReached);
    held.isHeld = false;
    run.handle().reset(tasks - 1);
    const { blockers, changedCutover } = await run.until((status) => {
      if (isOpen(status)) run.handle().signal('approveCutover', { by: 'ann', digest: status.evidenceDigest });
      return status.phase === 'done';
    });
    expect([blockers, changedCutover?.switchClients]).toEqual([[], SWITCH_COMMAND]);
    expect(run.clients.homeOf('shop:orders')).toBe('new');
  });

  test('the way back uses the new settings, and a rollback that exceeds its bound can get others', async () => {
    const run = await start({ rollbackWindow: '1h', switchClients: undefined });
    await run.until(isOpen);
    await change(run, { switchClients: SWITCH_COMMAND });
    await run.approve();
    await run.until(({ phase }) => phase === 'way-back');
    await change(run, { maxWritePause: '1s' });
    await run.send('rollBack');
    await run.approve();
    await run.until(({ cutovers }) => cutovers[0]?.failure?.code === 'cutover.too-slow');
    await change(run, { maxWritePause: '1m' });
    await run.approve();
    await run.until(({ phase, source }) => phase === 'way-back' && source === 'old');
    expect(run.clients.homeOf('shop:orders')).toBe('old');
    await expectNothingLost(run);
  });

  test('in a replication, it changes only the requested cutover, and is dropped if that is cancelled', async () => {
    const run = await startSteeredRun({ isStanding: true });
    await run.until(({ phase }) => phase === 'replicating');
    await expect(run.send('changeCutover', { maxWritePause: '1m' })).rejects.toThrow('send startCutover first');
    const cutover = { maxWritePause: '1s', switchClients: SWITCH_COMMAND };
    await run.send('startCutover', { cutover });
    await change(run, { maxWritePause: '5m' });
    await run.send('cancelMigration');
    expect((await run.until(({ requested }) => !requested)).changedCutover).toBeUndefined();
    await run.send('startCutover', { cutover });
    await change(run, { maxWritePause: '1m' });
    await run.approve();
    expect(await run.end()).toMatchObject({ cutovers: [{ changedCutover: { maxWritePauseMs: 60_000 } }] });
    await expectNothingLost(run);
  });
});

describe('a healthy table that is left out', () => {
  const getLabel = (run: SteeredRun, table: string) => run.new.state.tables.get(table)!.attributes['thb_stale'];

  test.each(['preparing', 'verifying', 'awaiting-approval'])('in the phase %s stays on the source', async (wanted) => {
    const run = await start();
    const before = await run.until(({ phase }) => phase === wanted);
    await run.send('cutOverWithout', { tables: ['shop:items'] });
    expect((await run.until(isOpen)).evidenceDigest).not.toBe(before.evidenceDigest);
    await run.approve();
    await run.end();
    const written = run.clients.acknowledged.length;
    await expectNothingLost(run);
    const homes = run.clients.acknowledged.slice(written).map(({ table, cluster }) => `${table} ${cluster}`);
    expect([...new Set(homes)].toSorted()).toEqual(['shop:items old', 'shop:orders new']);
    expect(run.new.state.tables.has('shop:items')).toBe(wanted !== 'preparing');
  });

  test('has a copy that is labelled as stale, and named in the report', async () => {
    const run = await start();
    await run.until(isOpen);
    await run.send('cutOverWithout', { tables: ['shop:items'] });
    await run.approve();
    const { runId, residues, leaks } = await run.end();
    expect([getLabel(run, 'shop:items'), getLabel(run, 'shop:orders'), leaks]).toEqual([runId, undefined, []]);
    expect(residues.map(({ what }) => what)).toContainEqual(expect.stringMatching(/^target-table shop:items: .*stale/));
  });

  test('gets the stale label from clean too, which never drops the copy', async () => {
    const run = await start({ switchClients: undefined });
    await run.until(isOpen);
    await run.send('cutOverWithout', { tables: ['shop:items'] });
    await run.approve();
    const { runId } = await run.until(isBlockedBy('clients'));
    run.handle().terminate();
    expect((await clean(run)).broken).toEqual([]);
    expect([getLabel(run, 'shop:items'), getLabel(run, 'shop:orders')]).toEqual([runId, undefined]);
  });

  test('voids a pending approval', async () => {
    const run = await start();
    const { evidenceDigest: digest } = await run.until(isOpen);
    await Promise.all([run.send('approveCutover', { digest }), run.send('pause')]);
    await run.send('cutOverWithout', { tables: ['shop:items'] });
    await run.send('resume');
    expect((await run.until(isOpen)).evidenceDigest).not.toBe(digest);
    expect(run.countSteps('startFenceGuard')).toBe(0);
  });
});
