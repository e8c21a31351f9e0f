import { expect, test } from 'vitest';
import { openProofWindow } from '../../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { fenceTables } from '../../../../../../activities/steps/migration/cutover/fence-tables.ts';
import { proveQuiet } from '../../../../../../activities/steps/migration/cutover/prove-quiet.ts';
import { setMark } from '../../../../../../activities/steps/migration/cutover/set-mark.ts';
import { setReadOnlyAfterMark } from '../../../../../../activities/steps/migration/cutover/set-read-only-after-mark.ts';
import { FENCE_COMMAND } from '../../../../../model/model-deps.ts';
import { createStepsFixture, TABLE } from '../../steps-fixture.ts';

async function fenceApplication() {
  const fixture = await createStepsFixture();
  const { run } = fixture;
  await fixture.call(openProofWindow, { run, window: { next: 1 } });
  const tables = [{ table: TABLE, readOnlyBefore: false }];
  const input = { run, epoch: 1, fence: 'command', command: FENCE_COMMAND, tables, mostMs: 10_000 } as const;
  const { quietSinceMs } = await fixture.call(fenceTables, input);
  return { ...fixture, question: { run, tables: [TABLE], sinceMs: quietSinceMs! } };
}

test('the fence is refused to a caller that would not prove it, and the command does not run', async () => {
  const { call, run, commands } = await createStepsFixture();
  const input = { run, epoch: 1, fence: 'command', command: FENCE_COMMAND, tables: [] } as const;
  await expect(call(fenceTables, input)).rejects.toThrow('began on release 0.2.0');
  expect(commands).toEqual([]);
});

test('proveQuiet reports no writes if none came after the fence', async () => {
  const { call, question } = await fenceApplication();
  expect(await call(proveQuiet, question)).toEqual({ hasSeenWrites: false });
});

test('a write between the fence and the start of its proof is seen', async () => {
  const { call, clock, write, question } = await fenceApplication();
  await clock.runFor(100);
  write('00', '61');
  await clock.runFor(5_000);
  expect(await call(proveQuiet, question)).toEqual({ hasSeenWrites: true });
});

test('READONLY after the mark refuses a forgotten client, and setting it again changes nothing', async () => {
  const { call, run, write } = await fenceApplication();
  await call(setMark, { run, epoch: 1, decision: 'cut-over', by: 'workflow' });
  expect(await call(setReadOnlyAfterMark, { run, epoch: 1, tables: [TABLE] })).toEqual({ changed: true });
  expect(() => write('00', '61')).toThrow('is read only');
  expect(await call(setReadOnlyAfterMark, { run, epoch: 1, tables: [TABLE] })).toEqual({ changed: false });
});

test('READONLY is refused after an unfence mark, and the table stays writable', async () => {
  const { call, run, old } = await fenceApplication();
  await call(setMark, { run, epoch: 1, decision: 'unfence', by: 'workflow' });
  await expect(call(setReadOnlyAfterMark, { run, epoch: 1, tables: [TABLE] })).rejects.toThrow('no mark');
  expect(await old.cluster.readTable(TABLE)).toMatchObject({ readOnly: false });
});
