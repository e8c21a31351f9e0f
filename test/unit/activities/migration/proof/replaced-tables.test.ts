import { expect, test } from 'vitest';
import { compareInsideFence } from '../../../../../activities/steps/migration/compare/compare-inside-fence.ts';
import { compareTable } from '../../../../../activities/steps/migration/compare/compare-table.ts';
import { compareWindow } from '../../../../../activities/migration/proof/compare-window.ts';
import { openProofWindow } from '../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { fenceTables } from '../../../../../activities/steps/migration/cutover/fence-tables.ts';
import { stopFenceGuard } from '../../../../../activities/steps/migration/cutover/stop-fence-guard.ts';
import { unfenceTables } from '../../../../../activities/steps/migration/cutover/unfence-tables.ts';
import { tableSpec } from '../../../../model/model-fixture.ts';
import { createStepsFixture, PEER_ID, type StepsFixture, TABLE } from '../../steps/steps-fixture.ts';
import { bulkLoad } from '../../../../model/writes.ts';

const RULES = { level: 'cells', showKeys: false } as const;

/** What has become of the proof of a whole table: at the next renewal, and inside the fence. */
async function proveAgain(fixture: StepsFixture, change: (fixture: StepsFixture) => Promise<void>) {
  const { run, table, clock } = fixture;
  await fixture.settle(snapshotBothSides(fixture));
  await fixture.replicate(20);
  await fixture.call(openProofWindow, { run, window: { next: 1 } });
  const compare = { run, table, ...RULES, method: 'agents', peerId: PEER_ID } as const;
  const { result, proof, provenUntilMs } = await fixture.call(compareTable, compare);
  expect(result).toBe('equal');
  await fixture.settle(change(fixture));
  await clock.runFor(60_000);
  const proven = { table, sinceMs: provenUntilMs, proof };
  const { heldFromMs } = await fixture.call(openProofWindow, { run, window: { held: 1, next: 2 } });
  const window = { held: 1, next: 2, heldFromMs };
  const tables = [{ ...proven, peerId: PEER_ID }];
  const { failures, verdicts } = await fixture.settle(
    compareWindow({ run, window, tables, ...RULES }, fixture.stepWorld),
  );
  const fenced = {
    run,
    epoch: 2,
    window: { held: 1 },
    loadedUntilMs: { [TABLE]: heldFromMs },
    fullInsideFenceCells: 0,
    ...RULES,
  };
  await fixture.call(fenceTables, toFence(fixture, 2));
  const inside = fixture.call(compareInsideFence, { ...fenced, tables: [{ ...proven, cells: 20 }] });
  const refused = await inside.then(
    ([verdict]) => (verdict?.result === 'equal' ? 'proven' : 'different'),
    (error: unknown) => (error as { code: string }).code,
  );
  const different = verdicts.flatMap((verdict) => (verdict.result === 'equal' ? [] : [verdict.result]));
  return { renewal: [...failures.map(({ code, message }) => `${code}: ${message}`), ...different], inside: refused };
}

async function snapshotBothSides({ old, new: target }: StepsFixture): Promise<void> {
  for (const { cluster } of [old, target]) {
    await cluster.takeSnapshot('yesterday', TABLE);
    await cluster.alterTable(TABLE, { attributes: { since: 'yesterday' } });
  }
}

function toFence({ run }: StepsFixture, epoch: number) {
  return { run, epoch, fence: 'readonly' as const, tables: [{ table: TABLE, readOnlyBefore: false }] };
}

/** An attempt to cut over that has failed; a guard has lifted its fence as well. */
async function failToCutOver(fixture: StepsFixture): Promise<void> {
  const { stepWorld, run } = fixture;
  const fence = toFence(fixture, 1);
  await fenceTables.run(fence, stepWorld);
  await unfenceTables.run(fence, stepWorld);
  await fixture.old.cluster.alterTable(TABLE, { readOnly: false });
  await stopFenceGuard.run({ run, epoch: 1 }, stepWorld);
}

/** A snapshot from before the run, which had other scopes and no hold on deletes. */
async function restore(side: 'old' | 'new', { [side]: { cluster } }: StepsFixture): Promise<void> {
  await cluster.disableTable(TABLE);
  await cluster.restoreSnapshot('yesterday');
  await cluster.enableTable(TABLE);
}

async function truncate(side: 'old' | 'new', { [side]: { cluster } }: StepsFixture): Promise<void> {
  await cluster.disableTable(TABLE);
  await cluster.deleteTable(TABLE);
  await cluster.createTable(tableSpec(TABLE, side === 'old' ? 1 : 0));
}

test('an idle table that was dropped on the target is not proven inside the fence', async () => {
  const found = await proveAgain(await createStepsFixture(), async ({ new: { cluster } }) => {
    await cluster.disableTable(TABLE);
    await cluster.deleteTable(TABLE);
  });
  expect(found.inside).toMatch(/^(cutover\.failed|hbase\.not-found)$/);
});

async function alter({ old }: StepsFixture, ...changes) {
  for (const change of changes) await old.cluster.alterTable(TABLE, change);
}

const LARGER_REGIONS = { attributes: { MAX_FILESIZE: '21474836480' } };

test.each([
  ['a TTL was lowered', 'old: ', (fixture) => alter(fixture, { ttlSeconds: { d: 86_400 } })],
  [
    'a TTL was lowered and raised again',
    'old: ',
    (fixture) => alter(fixture, { ttlSeconds: { d: 86_400 } }, { ttlSeconds: { d: 2_147_483_647 } }),
  ],
  ['an unknown attribute was set', 'old: ', (fixture) => alter(fixture, { attributes: { 'some.policy': 'fifo' } })],
  [
    'the source was altered while it was disabled, which looks like a restore',
    'old: ',
    async (fixture) => {
      await fixture.old.cluster.disableTable(TABLE);
      await alter(fixture, LARGER_REGIONS);
      await fixture.old.cluster.enableTable(TABLE);
    },
  ],
  ['the source was truncated', 'old: ', (fixture: StepsFixture) => truncate('old', fixture)],
  ['the target was truncated', 'new: ', (fixture: StepsFixture) => truncate('new', fixture)],
  [
    'a snapshot from before the run was restored on the source',
    'old: ',
    (fixture: StepsFixture) => restore('old', fixture),
  ],
  [
    'a snapshot from before the run was restored on the target',
    'new: ',
    (fixture: StepsFixture) => restore('new', fixture),
  ],
  [
    'the source was restored before an attempt that failed',
    'old: ',
    async (fixture: StepsFixture) => {
      await restore('old', fixture);
      await failToCutOver(fixture);
    },
  ],
  [
    'the source was restored after an attempt that failed',
    'old: ',
    async (fixture: StepsFixture) => {
      await failToCutOver(fixture);
      await restore('old', fixture);
    },
  ],
])('the proof of a whole table becomes outdated if %s', async (_what, where, change) => {
  const found = await proveAgain(await createStepsFixture(), change);
  expect(found).toEqual({
    renewal: [expect.stringContaining(`verify.outdated: ${where}`)],
    inside: 'verify.outdated',
  });
});

test.each([
  ['rows were written', async ({ write }: StepsFixture) => write('05', 'ff')],
  ['an attempt to cut over has fenced the source', failToCutOver],
  ['the size of regions was changed', (fixture) => alter(fixture, LARGER_REGIONS)],
])('the proof of a whole table stays valid if %s', async (_what, change) => {
  const found = await proveAgain(await createStepsFixture(), change);
  expect(found).toEqual({ renewal: [], inside: 'proven' });
});

test.each([
  [['old'], { renewal: ['different'], inside: 'different' }],
  [['new'], { renewal: ['different'], inside: 'different' }],
  [['old', 'new'], { renewal: [], inside: 'proven' }],
] as const)('after a bulk load into %j, its region is compared', async (sides, expected) => {
  const cell = { row: '05', family: 'd', qualifier: '6c', value: 'ff', timestampMs: 1, type: 'put' } as const;
  const found = await proveAgain(await createStepsFixture(), async (fixture) => {
    for (const side of sides) bulkLoad(fixture[side].state, TABLE, [cell]);
  });
  expect(found).toEqual(expected);
});
