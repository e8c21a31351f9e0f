import { describe, expect, test } from 'vitest';
import { MAX_SUSPECTS } from '../../../../../activities/comparing/comparison.ts';
import { comparePair } from '../../../../../activities/steps/compare/compare-pair.ts';
import { planCompare } from '../../../../../activities/steps/compare/plan-compare.ts';
import type { ComparePairInput } from '../../../../../workflows/contract/comparing/compare-tables.ts';
import { tableSpec } from '../../../../model/model-fixture.ts';
import { MAX_TIMESTAMP } from '../../../../model/row-verbs.ts';
import type { Mutation } from '../../../../model/writes.ts';
import { createStepsFixture, PEER_ID, type StepsFixture, TABLE, toRow } from '../steps-fixture.ts';

const COPY = 'shop:copy';

async function replicatedFixture(rows = 20): Promise<StepsFixture> {
  const fixture = await createStepsFixture();
  await fixture.replicate(rows);
  return fixture;
}

function pair({ run }: StepsFixture, change: Partial<ComparePairInput> = {}): ComparePairInput {
  const families = [{ name: 'd', ttlSeconds: 2_147_483_647 }];
  const table = { table: TABLE, targetTable: TABLE, families, sizeBytes: 1_000, method: 'agents' as const };
  return { run, table, level: 'cells', showKeys: true, ...change };
}

/** Changes the target only, as no replication ever would. */
function mutateTarget(fixture: StepsFixture, mutation: Partial<Mutation> & { row: string }): void {
  fixture.new.mutate(TABLE, { family: 'd', qualifier: '61', type: 'put', value: 'ee', ...mutation });
}

function spoil(fixture: StepsFixture): void {
  mutateTarget(fixture, { row: toRow(3) });
  mutateTarget(fixture, { row: toRow(5), type: 'delete-column' });
  mutateTarget(fixture, { row: 'fe' });
}

describe('comparePair', () => {
  test('reports how many rows and cells were read for equal tables', async () => {
    const fixture = await replicatedFixture();
    const found = await fixture.call(comparePair, pair(fixture));
    expect(found).toMatchObject({ result: 'equal', rowsSource: 20, rowsTarget: 20, cells: 20, differentRows: 0 });
    expect(found).not.toHaveProperty('examplesFile');
  });

  test.each(['agents', 'jobs'] as const)('with %s, counts the differences by kind', async (method) => {
    const fixture = await replicatedFixture();
    spoil(fixture);
    const input = pair(fixture);
    const found = await fixture.call(comparePair, { ...input, table: { ...input.table, method } });
    expect(found).toMatchObject({
      result: 'different',
      method,
      differentRows: 3,
      differences: { onlyOnSource: 1, onlyOnTarget: 1, otherCells: 1 },
      exampleRows: [
        { row: toRow(3), kind: 'otherCells' },
        { row: toRow(5), kind: 'onlyOnSource' },
        { row: 'fe', kind: 'onlyOnTarget', key: String.raw`\xFE` },
      ],
    });
  });

  test.each([
    ['agents', {}],
    ['jobs', { method: 'jobs' }],
    ['files', { byFiles: { agentCompareCells: 1_000_000 } }],
  ])('with %s, reads the named target table, although one with the source’s name is equal', async (method, how) => {
    const fixture = await replicatedFixture(1);
    await fixture.settle(fixture.new.cluster.createTable(tableSpec(COPY, 0)));
    const input = pair(fixture);
    const found = await fixture.call(comparePair, { ...input, table: { ...input.table, targetTable: COPY, ...how } });
    expect(found).toMatchObject({ result: 'different', method, differences: { onlyOnSource: 1 } });
  });

  test.each([
    ['jobs', { method: 'jobs' }],
    ['files', { byFiles: { agentCompareCells: 1_000_000 } }],
  ])(
    'with %s, ends after a lag in which more new rows differed than can be remembered',
    async (method, how) => {
      const fixture = await replicatedFixture();
      const { old, new: target, clock } = fixture;
      const cell = { family: 'd', qualifier: '61', type: 'put', value: 'ee', skipWal: true };
      const timestampMs = clock.nowMs() + 60_000;
      const writeAll = (side) => {
        for (let at = 0; at <= MAX_SUSPECTS; at += 1)
          side.mutate(TABLE, { ...cell, timestampMs, row: at.toString(16).padStart(6, '0') });
      };
      writeAll(old);
      const input = pair(fixture);
      const compare = () => fixture.call(comparePair, { ...input, table: { ...input.table, ...how } });
      expect(await compare()).toMatchObject({ result: 'different' });
      writeAll(target);
      // The same activity again, so it finds what the first attempt has stored.
      expect(await compare()).toMatchObject({ result: 'equal', method });
    },
    120_000,
  );

  test('returns only the name of the file with the row keys, unless showKeys is set', async () => {
    const fixture = await replicatedFixture();
    spoil(fixture);
    const found = await fixture.call(comparePair, pair(fixture, { showKeys: false }));
    expect(found.examplesFile).toContain('differences-run0001-shop.orders');
    expect(found).not.toHaveProperty('exampleRows');
  });

  test('at the level "rows", ignores differences in cells', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3) });
    mutateTarget(fixture, { row: 'fe' });
    const found = await fixture.call(comparePair, pair(fixture, { level: 'rows' }));
    expect(found).toMatchObject({ differentRows: 1, differences: { onlyOnTarget: 1, otherCells: 0 } });
  });

  test('at the level "sample", reads some rows of each region and finds their differences', async () => {
    const fixture = await replicatedFixture();
    for (let row = 0; row < 20; row += 1) mutateTarget(fixture, { row: toRow(row) });
    const found = await fixture.call(comparePair, pair(fixture, { level: 'sample' }));
    expect(found.result).toBe('different');
    expect(found.rowsSource).toBeGreaterThan(0);
  });

  test('compares two tables of the same cluster, each by its own name', async () => {
    const fixture = await replicatedFixture();
    const { cluster } = fixture.old;
    const families = [{ name: 'd', maxVersions: 3 }];
    await fixture.settle(cluster.createTable({ table: COPY, families, splitKeys: [] }));
    const input = pair(fixture, { run: { ...fixture.run, target: 'old' } });
    for (const method of ['agents', 'jobs'] as const) {
      const table = { ...input.table, method, targetTable: COPY };
      const found = await fixture.call(comparePair, { ...input, table });
      expect(found).toMatchObject({ rowsTarget: 0, differentRows: 20, differences: { onlyOnSource: 20 } });
    }
  });

  test('counts a row that is still being replicated separately, not as a difference', async () => {
    const fixture = await replicatedFixture();
    const { cluster } = fixture.old;
    const peers = await fixture.settle(cluster.listPeers());
    const enable = async (): Promise<void> => {
      await fixture.clock.sleep(3_000);
      for (const { id } of peers) await cluster.enablePeer(id);
    };
    for (const { id } of peers) await fixture.settle(cluster.disablePeer(id));
    fixture.write(toRow(3), 'ab');
    const [found] = await Promise.all([fixture.call(comparePair, pair(fixture)), enable()]);
    expect(found).toMatchObject({ result: 'equal', recomparedRows: 1 });
  });
});

describe('comparePair while clients write', () => {
  test.each([
    [['new'], { result: 'different', differentRows: 1 }],
    [['old'], { result: 'different', differentRows: 1 }],
    [['old', 'new'], { result: 'incomplete', changingRows: 1 }],
  ] as const)('judges a row that is constantly written on %j within two minutes', async (sides, verdict) => {
    const fixture = await replicatedFixture();
    const { clock } = fixture;
    const write = (): void => {
      for (const side of sides) {
        const value = side === 'old' ? 'aa' : 'bb';
        fixture[side].mutate(TABLE, { row: toRow(3), family: 'd', qualifier: '61', type: 'put', value, skipWal: true });
      }
      clock.after(200, write);
    };
    write();
    const startedMs = clock.nowMs();
    expect(await fixture.call(comparePair, pair(fixture))).toMatchObject(verdict);
    expect(clock.nowMs() - startedMs).toBeLessThan(120_000);
  });

  const ROW = toRow(3);
  const farAhead = { qualifier: '62', timestampMs: 2 ** 50 };
  test.each([
    ['is healthy', {}, undefined, 'equal'],
    ['has a further column on the target', {}, { qualifier: '63' }, 'different'],
    ['has a cell from the future on the target, in the busy column', {}, farAhead, 'different'],
    ['is overwritten under one timestamp', { timestampMs: 5 }, undefined, 'incomplete'],
  ])('judges a row that changes faster than replication ships, and %s', async (_what, write, onTarget, result) => {
    const fixture = await replicatedFixture();
    const { clock, old, new: target } = fixture;
    old.state.tables.get(TABLE).families.get('d').maxVersions = 1;
    target.state.tables.get(TABLE).families.get('d').maxVersions = 1;
    if (onTarget) mutateTarget(fixture, { row: ROW, ...onTarget });
    const keepWriting = (count: number): void => {
      const value = count.toString(16).padStart(8, '0');
      const cell = { row: ROW, family: 'd', qualifier: '62', type: 'put', value, timestampMs: clock.nowMs(), ...write };
      old.mutate(TABLE, { ...cell, skipWal: true });
      clock.after(3_000, () => target.mutate(TABLE, { ...cell, skipWal: true }));
      clock.after(100, () => keepWriting(count + 1));
    };
    keepWriting(0);
    await clock.runFor(5_000);
    expect(await fixture.call(comparePair, pair(fixture))).toMatchObject({ result });
  });
});

describe('what a compare is tempted to leave out', () => {
  async function planAndCompare(fixture: StepsFixture, request: object = {}) {
    const asked = { source: 'old', target: 'new', tables: [TABLE], ...request };
    const { tables } = await fixture.call(planCompare, { request: asked, workflowId: 'wf' });
    return fixture.call(comparePair, pair(fixture, { table: tables[0] }));
  }
  const setTtl = (fixture: StepsFixture, side: 'old' | 'new', ttlSeconds: number) =>
    Object.assign(fixture[side].state.tables.get(TABLE).families.get('d'), { ttlSeconds });

  test.each([{}, { agentCompareCells: 0 }])(
    'finds the largest timestamp in a family with a TTL, with %j',
    async (how) => {
      const fixture = await replicatedFixture();
      for (const side of ['old', 'new'] as const) setTtl(fixture, side, 86_400);
      mutateTarget(fixture, { row: toRow(3), qualifier: '62', timestampMs: MAX_TIMESTAMP });
      expect(await planAndCompare(fixture, how)).toMatchObject({ differentRows: 1 });
    },
  );

  test('finds a cell that only the side with the longer TTL still shows', async () => {
    const fixture = await replicatedFixture();
    setTtl(fixture, 'old', 3_600);
    mutateTarget(fixture, { row: 'fe', timestampMs: fixture.clock.nowMs() - 7_200_000 });
    expect(await planAndCompare(fixture)).toMatchObject({ differentRows: 1 });
  });

  test.each([
    [{ labeled: true, families: [] }, 'visibility label'],
    [{ labeled: false, families: [`${TABLE}/d`] }, `may not read all of ${TABLE}/d`],
  ])('refuses a user from whom HBase hides %j', async (hidden, message) => {
    const fixture = await replicatedFixture();
    fixture.old.state.hiddenCells = hidden;
    await expect(planAndCompare(fixture)).rejects.toThrow(message);
  });
});

describe('a family that one side lacks', () => {
  async function compareWithFamily(side: 'old' | 'new', { hasCells = true, isNamed = false } = {}) {
    const fixture = await replicatedFixture();
    const { families } = fixture[side].state.tables.get(TABLE)!;
    families.set('p', { ...families.get('d')!, name: 'p', scope: 0 });
    if (hasCells)
      fixture[side].mutate(TABLE, { row: toRow(3), family: 'p', qualifier: '61', type: 'put', value: '01' });
    // Without its claim, the run's peer is like one of the operator.
    for (const path of fixture.old.state.fileSystem.nodes.keys())
      if (path.includes('/claims/')) fixture.old.state.fileSystem.nodes.delete(path);
    const tables = [{ table: TABLE, families: isNamed ? ['d'] : [] }];
    await fixture.settle(fixture.old.cluster.setPeerTables(PEER_ID, tables));
    mutateTarget(fixture, { row: toRow(3) });
    const asked = { source: 'old', target: 'new', tables: [TABLE] };
    const plan = await fixture.call(planCompare, { request: asked, workflowId: 'wf' });
    const found = await fixture.call(comparePair, pair(fixture, { table: plan.tables[0]!, repair: true }));
    return { fixture, found };
  }

  test.each([
    ['old', 'source'],
    ['new', 'target'],
  ] as const)('with cells on %s is left alone by a repair, and remains a difference', async (side, onlyOn) => {
    const { fixture, found } = await compareWithFamily(side);
    const skippedFamilies = [{ family: 'p', onlyOn, hasCells: true }];
    expect(found).toMatchObject({ result: 'different', differentRows: 0, repairedRows: 1, skippedFamilies });
    const cells = await fixture.settle(fixture[side].cluster.readVersions(TABLE, toRow(3)));
    expect(cells.map(({ family }) => family)).toContain('p');
  });

  test.each([
    ['without cells', { hasCells: false }, { hasCells: false }],
    ['that the peer leaves out', { isNamed: true }, { leftOutBy: `peer ${PEER_ID}` }],
  ])('%s is reported as skipped, not as a difference', async (_, options, skipped) => {
    const { found } = await compareWithFamily('old', options);
    expect(found).toMatchObject({ result: 'equal', skippedFamilies: [{ family: 'p', ...skipped }] });
  });
});

describe('comparePair with repair', () => {
  const repair = (fixture: StepsFixture, change: Partial<ComparePairInput> = {}) =>
    fixture.call(comparePair, pair(fixture, { repair: true, ...change }));
  const cellsOf = async (fixture: StepsFixture, side: 'old' | 'new', row: string) =>
    fixture.settle(fixture[side].cluster.readVersions(TABLE, row));

  test('makes differing rows equal to the source, including timestamps, and verifies them', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3) });
    mutateTarget(fixture, { row: 'fe' });
    // The same place with another value: a delete would hide what is put behind it.
    const [cell] = await cellsOf(fixture, 'old', toRow(7));
    mutateTarget(fixture, { row: toRow(7), value: '00', timestampMs: Number(cell?.time) });
    fixture.old.mutate(TABLE, { row: toRow(8), family: 'd', qualifier: '62', type: 'put', value: '01', skipWal: true });
    expect(await repair(fixture)).toMatchObject({ result: 'equal', differentRows: 0, repairedRows: 4 });
    for (const row of [toRow(3), toRow(7), toRow(8), 'fe'])
      expect(await cellsOf(fixture, 'new', row)).toEqual(await cellsOf(fixture, 'old', row));
  });

  test('repairs a column with many versions, although each deleted version uncovers an older one', async () => {
    const fixture = await replicatedFixture();
    for (let timestampMs = 1; timestampMs <= 40; timestampMs += 1)
      mutateTarget(fixture, { row: toRow(3), qualifier: '62', timestampMs });
    expect(await repair(fixture)).toMatchObject({ result: 'equal', differentRows: 0, repairedRows: 1 });
    expect(await cellsOf(fixture, 'new', toRow(3))).toEqual(await cellsOf(fixture, 'old', toRow(3)));
  });

  test('does not count a row as repaired while a newer delete marker hides it, until a compaction', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(5), type: 'delete-column' });
    expect(await repair(fixture)).toMatchObject({ repairedRows: 0, differences: { onlyOnSource: 1 } });
    fixture.new.compact(TABLE);
    expect(await repair(fixture)).toMatchObject({ repairedRows: 1, differentRows: 0 });
  });

  test('writes nothing if the source is fenced, as after a cutover', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: 'fe' });
    await fixture.settle(fixture.old.cluster.alterTable(TABLE, { readOnly: true }));
    const found = await repair(fixture);
    expect(found).toMatchObject({ repairedRows: 0, differentRows: 1 });
    expect(found.whyNotRepaired).toContain('READONLY on old');
    expect(await cellsOf(fixture, 'new', 'fe')).toHaveLength(1);
  });

  test('writes nothing if more than 1,000 rows differ', async () => {
    const fixture = await replicatedFixture();
    for (let row = 0; row <= 1_000; row += 1) mutateTarget(fixture, { row: `fe${row.toString(16).padStart(4, '0')}` });
    const found = await repair(fixture);
    expect(found).toMatchObject({ repairedRows: 0, differentRows: 1_001 });
    expect(found.whyNotRepaired).toContain('at most 1000 are repaired');
  });
});

describe('planCompare', () => {
  const REQUEST = { source: 'old', target: 'new', tables: ['shop:*'] };
  const plan = (fixture: StepsFixture, request: object) =>
    fixture.call(planCompare, { request: { ...REQUEST, ...request }, workflowId: 'wf' });

  test('a table that the target lacks, or that is disabled, is named, and the others are compared', async () => {
    const fixture = await createStepsFixture();
    const families = [{ name: 'd' }];
    await fixture.settle(fixture.old.cluster.createTable({ table: COPY, families, splitKeys: [] }));
    const found = await plan(fixture, {});
    expect(found.tables.map(({ table }) => table)).toEqual([TABLE]);
    expect(found.unread).toEqual([{ table: COPY, why: `${COPY} on new does not exist` }]);
    await fixture.settle(fixture.new.cluster.disableTable(TABLE));
    expect((await plan(fixture, {})).unread).toContainEqual({
      table: TABLE,
      why: `${TABLE} on new is disabled, so no one can read it`,
    });
  });

  test('refuses a repair on a protected cluster', async () => {
    const fixture = await createStepsFixture();
    const config = fixture.deps.inventory.clusters.get('new')!;
    fixture.deps.inventory.clusters.set('new', { ...config, protected: true });
    await expect(plan(fixture, { repair: true })).rejects.toThrow('"new" is protected');
    expect((await plan(fixture, {})).tables).toHaveLength(1);
  });

  test.each([
    [{ target: 'moon' }, '"moon" is not in'],
    [{ tables: ['shop:none'] }, '"shop:none" does not exist on old'],
    [{ targetTable: COPY }, '"tables" must name just one'],
    [{ target: 'old', tables: [TABLE] }, 'can only be compared with another one'],
  ])('refuses %j with the reason %s', async (request, why) => {
    await expect(plan(await createStepsFixture(), request)).rejects.toThrow(why);
  });
});
