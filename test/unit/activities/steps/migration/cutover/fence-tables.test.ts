import { describe, expect, test } from 'vitest';
import { disableTables } from '../../../../../../activities/steps/migration/cutover/disable-tables.ts';
import { openProofWindow } from '../../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { fenceTables } from '../../../../../../activities/steps/migration/cutover/fence-tables.ts';
import { proveQuiet } from '../../../../../../activities/steps/migration/cutover/prove-quiet.ts';
import { setMark } from '../../../../../../activities/steps/migration/cutover/set-mark.ts';
import { unfenceTables } from '../../../../../../activities/steps/migration/cutover/unfence-tables.ts';
import { settleNotes } from '../../../../../../activities/steps/run/settle-notes.ts';
import { startFenceGuard } from '../../../../../../activities/steps/migration/cutover/start-fence-guard.ts';
import { holdLock } from '../../../../../model/tables.ts';
import type { Mutation } from '../../../../../model/writes.ts';
import type { FenceInput } from '../../../../../../workflows/contract/migration/fencing.ts';
import { createStepsFixture, type StepsFixture, TABLE } from '../../steps-fixture.ts';

function fenceInput({ run }: StepsFixture, change: Partial<FenceInput> = {}): FenceInput {
  return { run, epoch: 1, fence: 'readonly', tables: [{ table: TABLE, readOnlyBefore: false }], ...change };
}
function mutateSource({ old }: StepsFixture, change: Partial<Mutation>): void {
  old.mutate(TABLE, { row: '00', family: 'd', qualifier: '61', type: 'put', value: '61', ...change });
}
const readSource = ({ old }: StepsFixture) => old.cluster.readTable(TABLE);

async function fenceAndProveQuiet(fixture: StepsFixture) {
  const input = fenceInput(fixture, { fence: 'command', command: 'fence-application', mostMs: 10_000 });
  const { quietSinceMs } = await fixture.call(fenceTables, input);
  return fixture.call(proveQuiet, { run: fixture.run, tables: [TABLE], sinceMs: quietSinceMs! });
}

describe('fenceTables', () => {
  test('readonly: every region rejects writes when it returns, and the old value is noted', async () => {
    const fixture = await createStepsFixture();
    const result = await fixture.call(fenceTables, fenceInput(fixture));
    expect(result).toMatchObject({ changed: true, regions: 2 });
    expect(() => fixture.write('00', '61')).toThrow('is read only');
    expect(await fixture.withRecord('old', (record) => record.readNotes())).toMatchObject([
      { kind: 'fence', subject: TABLE, value: { readOnlyBefore: false, epoch: 1, fence: 'readonly' } },
    ]);
  });

  test('readonly: fencing again changes nothing, and checks the regions again', async () => {
    const fixture = await createStepsFixture();
    await fixture.call(fenceTables, fenceInput(fixture));
    expect(await fixture.call(fenceTables, fenceInput(fixture))).toMatchObject({ changed: false, regions: 2 });
  });

  test('the next attempt continues the fence while regions still reopen for a killed worker', async () => {
    const fixture = await createStepsFixture({ traits: { crashMs: 10_000 } });
    fixture.link.onCall = ({ verb }) => {
      if (verb === 'alterTable') fixture.old.killServer();
    };
    void fenceTables.run(fenceInput(fixture), fixture.stepWorld);
    await fixture.clock.runFor(1_000);
    fixture.link.onCall = () => {};
    expect(await fixture.call(fenceTables, fenceInput(fixture))).toMatchObject({ regions: 2 });
    expect(await readSource(fixture)).toMatchObject({ readOnly: true });
  });

  test('disable: the table is first READONLY, then disabled, and the unfence restores both', async () => {
    const fixture = await createStepsFixture();
    const input = fenceInput(fixture, { fence: 'disable' });
    await fixture.call(fenceTables, input);
    expect(await readSource(fixture)).toMatchObject({ enabled: true, readOnly: true });
    expect(await fixture.call(disableTables, { ...input, loadedUntilMs: {} })).toMatchObject({
      changed: true,
      regions: 2,
    });
    expect(await readSource(fixture)).toMatchObject({ enabled: false });
    expect(await fixture.call(disableTables, { ...input, loadedUntilMs: {} })).toMatchObject({
      changed: false,
      regions: 2,
    });
    await fixture.call(setMark, { run: fixture.run, epoch: 1, decision: 'unfence', by: 'workflow' });
    await fixture.call(unfenceTables, input);
    expect(await readSource(fixture)).toMatchObject({ enabled: true, readOnly: false });
    fixture.write('00', '61');
  });

  test('disable: detects a bulk load that happened while the table was READONLY', async () => {
    const fixture = await createStepsFixture();
    const input = fenceInput(fixture, { fence: 'disable' });
    await fixture.call(fenceTables, input);
    fixture.old.bulkLoad(TABLE, [{ row: '10', family: 'd', qualifier: '61', value: 'ff' }]);
    await expect(fixture.call(disableTables, { ...input, loadedUntilMs: {} })).rejects.toMatchObject({
      code: 'cutover.failed',
    });
  });

  test('disable: leaves the table enabled if the epoch already has an unfence mark', async () => {
    const fixture = await createStepsFixture();
    const input = fenceInput(fixture, { fence: 'disable' });
    await fixture.call(fenceTables, input);
    await fixture.call(setMark, { run: fixture.run, epoch: 1, decision: 'unfence', by: 'guard' });
    await expect(fixture.call(disableTables, { ...input, loadedUntilMs: {} })).rejects.toMatchObject({
      code: 'cutover.unfenced-by-guard',
    });
    expect(await readSource(fixture)).toMatchObject({ enabled: true });
  });

  test('sets no fence if the epoch already has an unfence mark', async () => {
    const fixture = await createStepsFixture();
    const { run } = fixture;
    await fixture.call(setMark, { run, epoch: 1, decision: 'unfence', by: 'guard' });
    await expect(fixture.call(fenceTables, fenceInput(fixture))).rejects.toMatchObject({
      code: 'cutover.unfenced-by-guard',
    });
    expect(await readSource(fixture)).toMatchObject({ readOnly: false });
  });

  test('fails if the guard sets an unfence mark while the fence is being checked', async () => {
    const fixture = await createStepsFixture();
    const record = await fixture.record('old');
    let marking: Promise<unknown> | undefined;
    fixture.link.onCall = ({ verb }) => {
      if (verb === 'probeFence') marking ??= record.setMark(1, 'unfence', 'guard');
    };
    await expect(fixture.call(fenceTables, fenceInput(fixture))).rejects.toMatchObject({
      code: 'cutover.unfenced-by-guard',
    });
  });

  test.each<[string, (fixture: StepsFixture) => void]>([
    ['new cells', (fixture) => fixture.write('00', '61')],
    ['cells with an old timestamp that the client has set', (fixture) => mutateSource(fixture, { timestampMs: 1 })],
    ['cells that skip the WAL', (fixture) => mutateSource(fixture, { skipWal: true })],
  ])('command: runs the command, and the proof waits until no one writes %s', async (_what, write) => {
    const fixture = await createStepsFixture();
    await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
    let writes = 0;
    const writeOn = (): void => {
      writes += 1;
      write(fixture);
      if (writes < 5) fixture.clock.after(400, writeOn);
    };
    fixture.clock.after(100, writeOn);
    expect(await fenceAndProveQuiet(fixture)).toEqual({ hasSeenWrites: true });
    expect(writes).toBe(5);
    expect(fixture.commands).toEqual(['fence-application fence']);
  });

  test('command: does not take old cells with future timestamps for new writes', async () => {
    const fixture = await createStepsFixture();
    await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
    const aheadMs = fixture.clock.nowMs() + 3_600_000;
    for (const timestampMs of [aheadMs, 9_007_199_254_740_000]) mutateSource(fixture, { timestampMs });
    await fixture.clock.runFor(10_000);
    expect(await fenceAndProveQuiet(fixture)).toEqual({ hasSeenWrites: false });
  });

  test('command: a non-zero exit is a failure', async () => {
    const fixture = await createStepsFixture({ runCommand: async () => ({ exitCode: 3, outputTail: 'no' }) });
    const input = fenceInput(fixture, { fence: 'command', command: 'fence-application', mostMs: 10_000 });
    await expect(fixture.call(fenceTables, input)).rejects.toMatchObject({ code: 'cutover.failed' });
  });
});

describe('unfenceTables', () => {
  test('lifts the fence, removes its note, and marks the epoch so that a late fence is refused', async () => {
    const fixture = await createStepsFixture();
    await fixture.call(fenceTables, fenceInput(fixture));
    const opened = { changed: true, regions: 2, fenced: true };
    expect(await fixture.call(unfenceTables, fenceInput(fixture))).toMatchObject(opened);
    // Repeated after a lost answer, when no note tells of it any more.
    expect(await fixture.call(unfenceTables, fenceInput(fixture))).toMatchObject({ changed: false, fenced: true });
    fixture.write('00', '61');
    expect(await fixture.withRecord('old', (record) => record.readNotes())).toEqual([]);
    expect(await fixture.withRecord('old', (record) => record.readMark(1))).toMatchObject({ decision: 'unfence' });
    await expect(fixture.call(fenceTables, fenceInput(fixture))).rejects.toMatchObject({
      code: 'cutover.unfenced-by-guard',
    });
  });

  test('leaves a table READONLY that was READONLY before the fence', async () => {
    const fixture = await createStepsFixture();
    await fixture.settle(fixture.old.cluster.alterTable(TABLE, { readOnly: true }));
    const input = fenceInput(fixture, { tables: [{ table: TABLE, readOnlyBefore: true }] });
    await fixture.call(fenceTables, input);
    expect(await fixture.call(unfenceTables, input)).toMatchObject({ changed: false });
    expect(await readSource(fixture)).toMatchObject({ readOnly: true });
  });

  test('calls no region server before it lifts the fence, since a server may hang', async () => {
    const fixture = await createStepsFixture();
    await fixture.call(fenceTables, fenceInput(fixture));
    const asked: string[] = [];
    fixture.link.onCall = ({ verb }) => asked.push(verb);
    await fixture.call(unfenceTables, fenceInput(fixture));
    const before = asked.slice(0, asked.indexOf('giveBack')).filter((verb) => !verb.startsWith('files.'));
    expect(before).toEqual(['readTable']);
  });

  test('is refused after the cutover mark', async () => {
    const fixture = await createStepsFixture();
    const { run } = fixture;
    await fixture.call(fenceTables, fenceInput(fixture));
    await fixture.call(setMark, { run, epoch: 1, decision: 'cut-over', by: 'workflow' });
    await expect(fixture.call(unfenceTables, fenceInput(fixture))).rejects.toMatchObject({
      code: 'cutover.past-no-return',
    });
    expect(await readSource(fixture)).toMatchObject({ readOnly: true });
  });
});

describe('a table lock of somebody else', () => {
  const LOCK_MS = 90_000;
  const limit = <T>(work: Promise<T>) => work.catch((error: unknown) => error);

  test('refuses the fence and names the lock, and nothing is fenced or queued', async () => {
    const fixture = await createStepsFixture();
    const held = holdLock(fixture.old.state, TABLE, LOCK_MS);
    await expect(fixture.call(fenceTables, fenceInput(fixture))).rejects.toMatchObject({
      code: 'cutover.failed',
      message: expect.stringContaining('a lock of somebody else holds its lock') as string,
    });
    expect(fixture.old.state.tables.get(TABLE)?.queued).toHaveLength(1);
    await fixture.settle(held);
    fixture.write('00', '61');
    expect(await fixture.call(unfenceTables, fenceInput(fixture))).toMatchObject({ fenced: false });
  });

  test('fails the arming of the guard, before the write pause begins', async () => {
    const fixture = await createStepsFixture();
    void holdLock(fixture.old.state, TABLE, LOCK_MS);
    const input = { ...fenceInput(fixture), deadlineMs: 20_000 };
    await expect(fixture.call(startFenceGuard, input)).rejects.toMatchObject({
      code: 'cutover.failed',
      message: expect.stringContaining('Nothing was fenced') as string,
    });
    const keys = fixture.old.jobs.running();
    const logs = await Promise.all(keys.map(async (key) => (await fixture.settle(fixture.old.jobs.poll(key, 0))).log));
    expect(logs).toEqual(['GUARD WARM\n', 'GUARD WARM\n']);
  });

  test('is waited for if it is released within a moment', async () => {
    const fixture = await createStepsFixture();
    void holdLock(fixture.old.state, TABLE, 1_000);
    expect(await fixture.call(fenceTables, fenceInput(fixture))).toMatchObject({ changed: true, regions: 2 });
  });

  test('queues the fence if taken just before it, and the unfence also lifts the queued fence', async () => {
    const fixture = await createStepsFixture();
    holdAtFence(fixture, LOCK_MS);
    const fencing = limit(fenceTables.run(fenceInput(fixture), fixture.stepWorld));
    await fixture.clock.runFor(30_000);
    fixture.write('00', '61');
    // The descriptor says writable, and so do the regions: nothing seems to be left to do.
    await fixture.call(unfenceTables, fenceInput(fixture));
    await fixture.settle(fencing);
    await fixture.clock.runFor(LOCK_MS);
    fixture.write('00', '62');
    expect(await readSource(fixture)).toMatchObject({ readOnly: false });
  });

  test('queues the fence if taken just before it, and the guard lifts it if the worker is gone', async () => {
    const fixture = await createStepsFixture();
    await fixture.call(startFenceGuard, { ...fenceInput(fixture), deadlineMs: 20_000 });
    holdAtFence(fixture, LOCK_MS);
    void limit(fenceTables.run(fenceInput(fixture), fixture.stepWorld));
    await fixture.clock.runFor(2 * LOCK_MS);
    fixture.write('00', '61');
    expect(await readSource(fixture)).toMatchObject({ readOnly: false });
  });

  test('queues only one fence, however many attempts are made', async () => {
    const fixture = await createStepsFixture();
    holdAtFence(fixture, LOCK_MS);
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      void limit(fenceTables.run(fenceInput(fixture), fixture.stepWorld));
      await fixture.clock.runFor(5_000);
    }
    expect(fixture.old.state.tables.get(TABLE)?.queued.filter(({ readOnly }) => readOnly)).toHaveLength(1);
  });

  test('leaves no queued fence in effect once the run is settled', async () => {
    const fixture = await createStepsFixture();
    holdAtFence(fixture, LOCK_MS);
    const fencing = limit(fenceTables.run(fenceInput(fixture), fixture.stepWorld));
    await fixture.clock.runFor(10_000);
    await fixture.call(settleNotes, { run: fixture.run, outcome: 'undone', kind: 'fence', side: 'source' });
    await fixture.settle(fencing);
    await fixture.clock.runFor(LOCK_MS);
    expect(() => fixture.write('00', '61')).not.toThrow();
  });
});

/** Between the look at the table's locks and the fence. */
function holdAtFence(fixture: StepsFixture, lastsMs: number): void {
  let isHeld = false;
  fixture.link.onCall = ({ verb }) => {
    if (verb !== 'alterTable' || isHeld) return;
    isHeld = true;
    void holdLock(fixture.old.state, TABLE, lastsMs);
  };
}

describe('setMark', () => {
  test('the first decision wins, and every caller gets it as the result', async () => {
    const fixture = await createStepsFixture();
    const { run } = fixture;
    const ask = (decision: 'cut-over' | 'unfence', by: string) =>
      fixture.call(setMark, { run, epoch: 1, decision, by });
    expect(await ask('cut-over', 'workflow')).toEqual({ decision: 'cut-over', by: 'workflow' });
    expect(await ask('unfence', 'guard')).toEqual({ decision: 'cut-over', by: 'workflow' });
  });
});
