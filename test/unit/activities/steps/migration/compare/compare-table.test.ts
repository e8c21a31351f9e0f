import { describe, expect, test } from 'vitest';
import { compareInsideFence } from '../../../../../../activities/steps/migration/compare/compare-inside-fence.ts';
import { compareTable } from '../../../../../../activities/steps/migration/compare/compare-table.ts';
import { openProofWindow } from '../../../../../../activities/steps/migration/compare/open-proof-window.ts';

import type { Mutation } from '../../../../../model/writes.ts';
import { createStepsFixture, PEER_ID, replaceVerbs, type StepsFixture, TABLE, toRow } from '../../steps-fixture.ts';
import type { CompareTableInput } from '../../../../../../workflows/contract/migration/compare.ts';

function compareInput({ run, table }: StepsFixture, change: Partial<CompareTableInput> = {}): CompareTableInput {
  return {
    run,
    table,
    level: 'cells',
    method: 'agents',
    peerId: PEER_ID,
    showKeys: true,
    ...change,
  };
}

async function replicatedFixture(rows = 20): Promise<StepsFixture> {
  const fixture = await createStepsFixture();
  await fixture.replicate(rows);
  return fixture;
}

/** Changes one side only, as no replication ever would. */
function mutateTarget(fixture: StepsFixture, mutation: Partial<Mutation> & { row: string }): void {
  fixture.new.mutate(TABLE, { family: 'd', qualifier: '61', type: 'put', value: 'ee', ...mutation });
}

async function provenFixture(): Promise<StepsFixture> {
  const fixture = await replicatedFixture();
  await fixture.call(openProofWindow, { run: fixture.run, window: { next: 1 } });
  return fixture;
}

const RUN_FOLDER = '/user/hbase/.temporal-hbase/runs/run0001';
const byJob = (fixture: StepsFixture) => compareInput(fixture, { method: 'jobs' });

function watchReads(fixture: StepsFixture) {
  const read = { rows: [], ranges: [] };
  const { cluster } = fixture.old;
  replaceVerbs(fixture, {
    digestRange: (range) => (read.ranges.push(range), cluster.digestRange(range)),
    digestRows: (asked) => (
      asked.rows ? read.rows.push(...asked.rows) : read.ranges.push(asked),
      cluster.digestRows(asked)
    ),
  });
  return read;
}

/** Makes the model's mappers report 4 MB for each cell. */
function enlargeChunks({ old, new: target }: StepsFixture): void {
  for (const { cluster } of [old, target]) {
    const create = cluster.files.create.bind(cluster.files);
    cluster.files.create = (path, text, options) => create(path, text.replaceAll(' rows:', '00000 rows:'), options);
  }
}

const inside = (fixture: StepsFixture, cells: number) => ({
  run: fixture.run,
  epoch: 1,
  window: { held: 1 },
  loadedUntilMs: {},
  tables: [{ table: fixture.table, sinceMs: fixture.clock.nowMs(), cells }],
  level: 'cells' as const,
  fullInsideFenceCells: 1_000,
  showKeys: false,
});

describe('compareTable', () => {
  test('reports equal tables with their row and cell counts, proven up to the start of the compare', async () => {
    const fixture = await replicatedFixture();
    const startedMs = fixture.clock.nowMs();
    const verdict = await fixture.call(compareTable, compareInput(fixture));
    expect(verdict).toMatchObject({ result: 'equal', rowsSource: 20, rowsTarget: 20, cells: 20, differentRows: 0 });
    expect(verdict.provenUntilMs).toBeLessThanOrEqual(startedMs + 5_000);
    expect(verdict.provenUntilMs).toBeLessThan(fixture.clock.nowMs() + 1);
    expect(verdict).not.toHaveProperty('examplesFile');
  });

  test('reports a row with a different cell, and writes its key to a file', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3) });
    const verdict = await fixture.call(compareTable, compareInput(fixture));
    expect(verdict).toMatchObject({ result: 'different', differentRows: 1, exampleKeys: [toRow(3)] });
    expect(verdict.examplesFile).toContain('differences-run0001-shop.orders');
  });

  test('a repair makes the row equal to the source, and the verdict comes from a second compare', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3) });
    const verdict = await fixture.call(compareTable, compareInput(fixture, { repair: true }));
    expect(verdict).toMatchObject({ result: 'equal', differentRows: 0, repairedRows: 1 });
    expect(verdict).not.toHaveProperty('examplesFile');
  });

  test.each([7_000, 500, 50])(
    'repairs a differing row within 30 s, although clients write to it every %i ms',
    async (everyMs) => {
      const fixture = await replicatedFixture();
      mutateTarget(fixture, { row: toRow(3), qualifier: '7a' });
      for (let atMs = 0; atMs < 700_000; atMs += everyMs)
        fixture.clock.after(atMs, () => fixture.write(toRow(3), 'ab'));
      const startedMs = fixture.clock.nowMs();
      const verdict = await fixture.call(compareTable, compareInput(fixture, { repair: true }));
      expect(verdict).toMatchObject({ result: 'equal', repairedRows: 1 });
      expect(fixture.clock.nowMs() - startedMs).toBeLessThan(30_000);
    },
  );

  test('a repair writes nothing for a row that differs only because it is constantly written', async () => {
    const fixture = await replicatedFixture();
    for (let atMs = 0; atMs < 60_000; atMs += 50) fixture.clock.after(atMs, () => fixture.write(toRow(3), 'ab'));
    await fixture.clock.runFor(1_000);
    const verdict = await fixture.call(compareTable, compareInput(fixture, { repair: true }));
    expect(verdict).toMatchObject({ result: 'equal', recomparedRows: 1, repairedRows: 0 });
    expect(verdict).not.toHaveProperty('failsafe');
  });

  test('refuses a repair after the mark, since clients write to the target', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: 'fe' });
    await fixture.withRecord('old', (record) => record.setMark(1, 'cut-over', 'workflow'));
    const repairing = fixture.call(compareTable, compareInput(fixture, { repair: true }));
    await expect(repairing).rejects.toMatchObject({ code: 'cutover.past-no-return' });
    expect(await fixture.settle(fixture.new.cluster.readRow(TABLE, 'fe'))).toHaveLength(1);
  });

  test('returns no row keys without showKeys', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3) });
    const verdict = await fixture.call(compareTable, compareInput(fixture, { showKeys: false }));
    expect(verdict).not.toHaveProperty('exampleKeys');
    expect(JSON.stringify(verdict)).not.toContain(`"${toRow(3)}"`);
  });

  test('treats the same value with another timestamp as a difference', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3), value: `ab${toRow(3)}`, timestampMs: 12_345 });
    expect(await fixture.call(compareTable, compareInput(fixture))).toMatchObject({ result: 'different' });
  });

  test('finds extra target rows in a region that is empty on the source', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate(0);
    fixture.write('01', 'ab');
    await fixture.clock.runFor(5_000);
    for (const row of ['f1', 'f2', 'f3']) mutateTarget(fixture, { row });
    const verdict = await fixture.call(compareTable, compareInput(fixture));
    expect(verdict).toMatchObject({ result: 'different', differentRows: 3, rowsSource: 1, rowsTarget: 4 });
  });

  test('counts every row of the target if the source is empty', async () => {
    const fixture = await createStepsFixture();
    await fixture.replicate(0);
    for (let i = 0; i < 12; i += 1) mutateTarget(fixture, { row: toRow(i) });
    const verdict = await fixture.call(compareTable, compareInput(fixture));
    expect(verdict).toMatchObject({ differentRows: 12, rowsSource: 0, rowsTarget: 12 });
  });

  test('compares rows that are still being replicated again, and finds them equal', async () => {
    const fixture = await replicatedFixture();
    for (let i = 0; i < 100; i += 1) fixture.write(toRow(i), `cd${toRow(i)}`);
    const verdict = await fixture.call(compareTable, compareInput(fixture));
    expect(verdict).toMatchObject({ result: 'equal', differentRows: 0 });
    expect(verdict.recomparedRows).toBeGreaterThan(0);
  });

  // Thousands of writes: some five seconds on a quiet machine.
  test('does not report a constantly written row as different', { timeout: 120_000 }, async () => {
    const fixture = await replicatedFixture();
    let writes = 0;
    const writeOn = (): void => {
      writes += 1;
      fixture.write(toRow(1), writes.toString(16).padStart(8, '0'));
      fixture.clock.after(50, writeOn);
    };
    writeOn();
    const verdict = await fixture.call(compareTable, compareInput(fixture));
    expect(verdict).toMatchObject({ result: 'equal', differentRows: 0, recomparedRows: 1 });
  });

  test('gives no verdict on differing rows while replication is stalled, and can be retried', async () => {
    const fixture = await replicatedFixture();
    await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
    fixture.write(toRow(1), 'ee');
    await expect(fixture.call(compareTable, compareInput(fixture))).rejects.toMatchObject({
      code: 'step.not-converged',
    });
  });

  test('keeps saying what it waits for while replication is stalled', async () => {
    const fixture = await replicatedFixture();
    await fixture.settle(fixture.old.cluster.disablePeer(PEER_ID));
    fixture.write(toRow(1), 'ee');
    await expect(fixture.call(compareTable, compareInput(fixture))).rejects.toThrow('did not catch up');
    const phases = fixture.progress.map(({ phase }) => phase);
    const waiting = phases.slice(phases.findIndex((phase) => phase.includes('on their way')));
    expect(waiting.length).toBeGreaterThan(10);
    expect(waiting.filter((phase) => !phase.includes('on their way'))).toEqual([]);
  });

  test('at the level "rows", finds extra rows but ignores values', async () => {
    const fixture = await replicatedFixture();
    mutateTarget(fixture, { row: toRow(3) });
    const counted = await fixture.call(compareTable, compareInput(fixture, { level: 'rows' }));
    expect(counted).toMatchObject({ result: 'equal', method: 'counts' });
    mutateTarget(fixture, { row: 'fe01' });
    const more = await fixture.call(compareTable, compareInput(fixture, { level: 'rows' }));
    expect(more).toMatchObject({ result: 'different', differentRows: 1 });
  });

  test('the digest of the verdict stays the same until its result changes', async () => {
    const fixture = await replicatedFixture();
    const first = await fixture.call(compareTable, compareInput(fixture));
    fixture.write(toRow(200), 'ab');
    await fixture.clock.runFor(5_000);
    const second = await fixture.call(compareTable, compareInput(fixture));
    expect(second.digest).toBe(first.digest);
    mutateTarget(fixture, { row: toRow(200) });
    const third = await fixture.call(compareTable, compareInput(fixture));
    expect(third).toMatchObject({ result: 'different' });
    expect(third.digest).not.toBe(first.digest);
  });
});

describe('compareTable, by jobs', () => {
  test('reads each side of equal tables once, even if the step is repeated', async () => {
    const fixture = await replicatedFixture();
    const startedMs = fixture.clock.nowMs();
    const verdict = await fixture.call(compareTable, byJob(fixture));
    expect(verdict).toMatchObject({ result: 'equal', method: 'jobs', rowsSource: 20, rowsTarget: 20, cells: 20 });
    expect(verdict.provenUntilMs).toBeLessThanOrEqual(startedMs + 5_000);
    expect(await fixture.call(compareTable, byJob(fixture))).toMatchObject({ provenUntilMs: verdict.provenUntilMs });
    for (const { jobs } of [fixture.old, fixture.new]) expect([...jobs.starts.values()]).toEqual([1]);
  });

  test('reads a new copy of the table again, and removes what the previous compare has left', async () => {
    const fixture = await replicatedFixture();
    await fixture.call(compareTable, byJob(fixture));
    const table = { ...fixture.table, snapshot: 'thb_run0001_second' };
    await fixture.call(compareTable, { ...byJob(fixture), table });
    for (const { jobs, cluster } of [fixture.old, fixture.new]) {
      expect(jobs.starts.size).toBe(2);
      expect(await fixture.settle(jobs.list('run0001'))).toHaveLength(1);
      expect(await fixture.settle(cluster.files.list(`${RUN_FOLDER}/digests/shop~3aorders`))).toHaveLength(1);
    }
    const seen = await fixture.settle(fixture.old.cluster.files.list(`${RUN_FOLDER}/seen`));
    expect(seen.filter(({ name }) => !name.startsWith('proof-'))).toHaveLength(1);
  });

  test('finds exactly the changed, the missing and the extra row', async () => {
    const fixture = await replicatedFixture(60);
    mutateTarget(fixture, { row: toRow(3) });
    mutateTarget(fixture, { row: toRow(30), type: 'delete-family' });
    mutateTarget(fixture, { row: 'fe01' });
    const verdict = await fixture.call(compareTable, byJob(fixture));
    expect(verdict).toMatchObject({ result: 'different', method: 'jobs', differentRows: 3 });
    expect(verdict.exampleKeys).toEqual([toRow(3), toRow(30), 'fe01'].toSorted());
  });

  test('for rows deleted between the two jobs, the agents read only those rows and no range', async () => {
    const fixture = await replicatedFixture(200);
    const read = watchReads(fixture);
    fixture.new.state.traits.yarnIsFull = true;
    const comparing = compareTable.run(byJob(fixture), fixture.stepWorld);
    await fixture.clock.runFor(120_000);
    const deleted = [3, 50, 120, 199].map(toRow);
    for (const row of deleted) fixture.old.mutate(TABLE, { row, family: 'd', qualifier: '', type: 'delete-family' });
    await fixture.clock.runFor(10_000);
    Object.assign(read, { rows: [], ranges: [] });
    fixture.new.state.traits.yarnIsFull = false;
    expect(await fixture.settle(comparing)).toMatchObject({ result: 'equal', rowsSource: 200, recomparedRows: 4 });
    expect([new Set(read.rows), read.ranges]).toEqual([new Set(deleted), []]);
  });

  test('finds all differing rows by their ranges if they are too many for a sketch', async () => {
    const fixture = await replicatedFixture(250);
    for (let at = 0; at < 250; at += 1)
      mutateTarget(fixture, { row: toRow(at), type: 'delete-family', timestampMs: fixture.clock.nowMs() });
    await fixture.clock.runFor(10_000);
    expect(await fixture.call(compareTable, byJob(fixture))).toMatchObject({ result: 'different', differentRows: 250 });
  });

  test('keeps one range per mapper for a job that 0.5.0 planned without tasksPerMapper', async () => {
    const fixture = await replicatedFixture();
    const input = { ...byJob(fixture), table: { ...fixture.table, sizeBytes: 3 * 1024 ** 3 } };
    fixture.link.decide = ({ verb }) => ({ kind: verb === 'jobs.ensure' ? 'refused' : 'none' });
    await expect(fixture.call(compareTable, input)).rejects.toMatchObject({ code: 'ssh.failed' });
    fixture.link.decide = () => ({ kind: 'none' });
    const { files } = fixture.old.cluster;
    const seen = await fixture.settle(files.list(`${RUN_FOLDER}/seen`));
    const path = `${RUN_FOLDER}/seen/${seen.find(({ name }) => name.startsWith('digests-'))?.name}`;
    const plan = (await fixture.settle(files.read(path))) ?? '';
    await fixture.settle(files.remove(path));
    await fixture.settle(files.create(path, plan.replace(/"tasksPerMapper": ?2,/, '')));
    const shares: unknown[] = [];
    fixture.link.onCall = ({ verb, args }) => void (verb === 'jobs.ensure' && shares.push(args[0]));
    await fixture.call(compareTable, input);
    expect(shares).toMatchObject([{ work: { tasksPerMapper: 1 } }, { work: { tasksPerMapper: 1 } }]);
  });

  test('the mappers reread a large range in which too many rows for its sketch differed temporarily', async () => {
    const fixture = await replicatedFixture(250);
    mutateTarget(fixture, { row: toRow(249) });
    await fixture.clock.runFor(10_000);
    enlargeChunks(fixture);
    const read = watchReads(fixture);
    fixture.new.state.traits.yarnIsFull = true;
    const comparing = compareTable.run(byJob(fixture), fixture.stepWorld);
    await fixture.clock.runFor(120_000);
    for (let at = 0; at < 150; at += 1)
      fixture.old.mutate(TABLE, { row: toRow(at), family: 'd', qualifier: '', type: 'delete-family' });
    // Only a reading up to the present sees this cell.
    fixture.write('fe01', 'ab');
    await fixture.clock.runFor(10_000);
    Object.assign(read, { rows: [], ranges: [] });
    fixture.new.state.traits.yarnIsFull = false;
    const expected = { result: 'different', exampleKeys: [toRow(249)], rowsSource: 101, rowsTarget: 101 };
    expect(await fixture.settle(comparing)).toMatchObject(expected);
    expect([new Set(read.rows), read.ranges]).toEqual([new Set([toRow(249)]), []]);

    // A second attempt finds the jobs of both passes, and the next compare removes them.
    expect(await fixture.call(compareTable, byJob(fixture))).toMatchObject(expected);
    expect([...fixture.old.jobs.starts.values()]).toEqual([1, 1]);
    await fixture.call(compareTable, {
      ...byJob(fixture),
      table: { ...fixture.table, snapshot: 'thb_run0001_second' },
    });
    expect(await fixture.settle(fixture.old.jobs.list('run0001'))).toHaveLength(1);
    const seen = await fixture.settle(fixture.old.cluster.files.list(`${RUN_FOLDER}/seen`));
    expect(seen.filter(({ name }) => !name.startsWith('proof-'))).toHaveLength(1);
  });

  test('the mappers read large ranges that stay different only twice, and every row is counted', async () => {
    const fixture = await replicatedFixture(250);
    for (let at = 0; at < 250; at += 1) mutateTarget(fixture, { row: toRow(at) });
    await fixture.clock.runFor(10_000);
    enlargeChunks(fixture);
    const verdict = await fixture.call(compareTable, byJob(fixture));
    expect(verdict).toMatchObject({ result: 'different', differentRows: 250, rowsSource: 250, rowsTarget: 250 });
    expect(fixture.old.jobs.starts.size).toBe(2);
  });

  test('in a second attempt, the agents do not scan what was written since the first', async () => {
    const fixture = await replicatedFixture();
    await fixture.call(compareTable, byJob(fixture));
    const read = watchReads(fixture);
    expect(await fixture.call(compareTable, byJob(fixture))).toMatchObject({ result: 'equal' });
    expect(read).toEqual({ rows: [], ranges: [] });
  });

  test('finds a cell with a future timestamp', async () => {
    const fixture = await replicatedFixture();
    for (const aheadMs of [60_000, 40 * 24 * 3_600_000])
      mutateTarget(fixture, { row: `fe${aheadMs}`, timestampMs: fixture.clock.nowMs() + aheadMs });
    expect(await fixture.call(compareTable, byJob(fixture))).toMatchObject({ result: 'different', differentRows: 2 });
  });

  test('does not report rows that are written while the jobs read as different', async () => {
    const fixture = await replicatedFixture();
    let writes = 0;
    const writeOn = (): void => {
      writes += 1;
      fixture.write(toRow(writes % 25), writes.toString(16).padStart(8, '0'));
      fixture.clock.after(50, writeOn);
    };
    writeOn();
    expect(await fixture.call(compareTable, byJob(fixture))).toMatchObject({ result: 'equal', differentRows: 0 });
  });

  test('if the driver is killed, the next driver reads the remaining ranges', async () => {
    const fixture = await replicatedFixture();
    const comparing = compareTable.run(byJob(fixture), fixture.stepWorld);
    const killFirst = (): void => {
      const [key] = fixture.new.jobs.running();
      if (key === undefined) fixture.clock.after(10, killFirst);
      else fixture.new.jobs.kill(key);
    };
    killFirst();
    expect(await fixture.settle(comparing)).toMatchObject({ result: 'equal', method: 'jobs' });
    expect([...fixture.new.jobs.starts.values()]).toEqual([1, 1]);
  });

  test('fails if a job keeps dying, and stops the job on the other cluster', async () => {
    const fixture = await replicatedFixture();
    const killAll = (): void => {
      for (const key of fixture.new.jobs.running()) fixture.new.jobs.kill(key);
      fixture.clock.after(10, killAll);
    };
    killAll();
    await expect(fixture.call(compareTable, byJob(fixture))).rejects.toMatchObject({ code: 'job.failed' });
    expect([...fixture.new.jobs.starts.values()]).toEqual([1, 1, 1, 1]);
    expect(fixture.old.jobs.running()).toEqual([]);
  });
});

describe('compareInsideFence', () => {
  test('compares small tables in full, and only the touched rows of larger tables', async () => {
    const fixture = await provenFixture();
    expect(await fixture.call(compareInsideFence, inside(fixture, 20))).toMatchObject([{ scope: 'table' }]);
    expect(await fixture.call(compareInsideFence, inside(fixture, 5_000))).toMatchObject([{ scope: 'window' }]);
  });

  test('reports a difference within seconds, since no writes are in transit', async () => {
    const fixture = await provenFixture();
    mutateTarget(fixture, { row: toRow(3) });
    const startedMs = fixture.clock.nowMs();
    expect(await fixture.call(compareInsideFence, inside(fixture, 20))).toMatchObject([{ result: 'different' }]);
    expect(fixture.clock.nowMs() - startedMs).toBeLessThan(5_000);
  });

  test('fails the cutover after a bulk load inside the fence, although the cells look equal', async () => {
    const fixture = await provenFixture();
    const comparing = compareInsideFence.run(inside(fixture, 5_000), fixture.stepWorld);
    fixture.old.bulkLoad(TABLE, [{ row: 'aa', family: 'd', qualifier: '61', value: '61' }]);
    await expect(fixture.settle(comparing)).rejects.toMatchObject({ code: 'cutover.failed' });
  });

  test('ignores a bulk load that a newer copy contains, but fails on a later bulk load', async () => {
    const fixture = await provenFixture();
    const load = (): void => fixture.old.bulkLoad(TABLE, [{ row: 'aa', family: 'd', qualifier: '61', value: '61' }]);
    load();
    await fixture.clock.runFor(10);
    const copied = { ...inside(fixture, 5_000), loadedUntilMs: { [TABLE]: fixture.clock.nowMs() } };
    expect(await fixture.call(compareInsideFence, copied)).toMatchObject([{ scope: 'window' }]);
    load();
    await expect(fixture.call(compareInsideFence, copied)).rejects.toMatchObject({ code: 'cutover.failed' });
  });

  test('fails the cutover for a disabled table', async () => {
    const fixture = await provenFixture();
    await fixture.settle(fixture.old.cluster.disableTable(TABLE));
    await expect(fixture.call(compareInsideFence, inside(fixture, 20))).rejects.toMatchObject({
      code: 'cutover.failed',
    });
  });
});
