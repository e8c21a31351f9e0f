/** What becomes of a table that its clients have left (H101, H102). */
import { expect, test } from 'vitest';
import { digestOf } from '../../activities/digest.ts';
import { findChange, readLineage } from '../../activities/facts/table-lineage.ts';
import type { CompareReport } from '../../workflows/contract/comparing/compare-tables.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { CleanReport } from '../../workflows/contract/notes.ts';
import { FENCE_COMMAND } from '../model/model-deps.ts';
import { withTableLock } from '../model/table-lock.ts';
import {
  bringSourceBack,
  CUTOVER,
  cutOver,
  failOver,
  findBlocker,
  hasRow,
  isMismatch,
  isOfferedFrom,
  loseSource,
  replicate,
  rollBack,
  startAgain,
} from './harness/moves.ts';
import { approveRedirect } from './harness/redirected-run.ts';
import { isBlockedBy, put, startSteeredRun, type SteeredRun, TABLES } from './harness/steered-run.ts';
import { ALERT_TARGET } from './harness/workers.ts';

const [ORDERS = '', ITEMS = ''] = TABLES;
const NO_WINDOW = { rollbackWindow: undefined };
const CLOSED = ['disabled READONLY', 'disabled READONLY'];
const FENCED = ['enabled READONLY', 'enabled READONLY'];

const readStates = ({ state }: SteeredRun['old']): string[] =>
  TABLES.map((name) => state.tables.get(name)!).map(
    ({ enabled, readOnly }) => `${enabled ? 'enabled' : 'disabled'}${readOnly ? ' READONLY' : ''}`,
  );

/** A client that nobody has switched. It reads each time that the counters are read. */
function startReader({ state }: SteeredRun['old'], table = ORDERS) {
  const [region] = state.tables.get(table)!.regions;
  let [reads, isReading] = [0, true];
  Object.defineProperty(region!, 'reads', { get: () => (reads += isReading ? 1 : 0), enumerable: true });
  return { stop: () => void (isReading = false) };
}

async function cutOverBesideReader(steering: Parameters<typeof startSteeredRun>[0] = {}) {
  const run = await startSteeredRun(steering);
  const reader = startReader(run.old);
  await run.approve();
  return { run, reader, status: await run.until(isBlockedBy('readers')) };
}

const operate = <T>(run: SteeredRun, type: string, input: object): Promise<T> =>
  run.settle(run.simulator.start(type, { workflowId: `${type}-${run.clock.nowMs()}`, input }).result()) as Promise<T>;

/** Does what the printed command does. */
async function loadKept(run: SteeredRun, { lateWrites = [] }: Pick<CleanReport, 'lateWrites'>): Promise<void> {
  for (const { table, kept = '' } of lateWrites)
    await run.settle(run.new.cluster.loadFiles(table, kept.split(' ')[0]!));
}

test("a person's `switched` disables the tables at once, whoever reads them", async () => {
  const run = await startSteeredRun({ input: { cutover: { ...NO_WINDOW, switchClients: undefined } } });
  startReader(run.old);
  await run.approve();
  await run.until(isBlockedBy('clients'));
  await run.clock.runFor(7_200_000);
  expect(readStates(run.old)).toEqual(FENCED);
  await run.send('clientsSwitched');
  const { residues, lateWrites } = await run.end();
  expect([readStates(run.old), run.countSteps('waitForReaders'), lateWrites]).toEqual([CLOSED, 0, undefined]);
  expect(residues.filter(({ cluster }) => cluster === 'old').map(({ what }) => what)).toEqual(
    TABLES.map(() => expect.stringContaining('it stays disabled and READONLY')),
  );
});

test('after a switch command the run names the tables that are read, and disables all when that ends', async () => {
  const { run, reader, status } = await cutOverBesideReader();
  expect(findBlocker(status, 'readers')!.message).toContain(`on old: ${ORDERS}. The tables are disabled when`);
  await run.clock.runFor(1_200_000);
  expect([readStates(run.old), run.old.state.peers.size]).toEqual([FENCED, 0]);
  reader.stop();
  const { blockers } = await run.until(isOfferedFrom('new'), 40_000);
  expect([readStates(run.old), blockers]).toEqual([CLOSED, []]);
});

test('a reader that never stops is waited for an hour, in a few steps', async () => {
  const { run } = await cutOverBesideReader({ input: { cutover: NO_WINDOW } });
  await run.clock.runFor(3_500_000);
  expect(readStates(run.old)).toEqual(FENCED);
  await run.clock.runFor(150_000);
  expect([readStates(run.old), run.countSteps('waitForReaders')]).toEqual([CLOSED, 2]);
  expect((await run.end()).notices.at(-1)!.message).toContain(`clients still read ${ORDERS} on old`);
});

test('`switched` ends the wait for readers', async () => {
  const { run } = await cutOverBesideReader();
  await run.send('clientsSwitched');
  await run.until(isOfferedFrom('new'), 20_000);
  expect(readStates(run.old)).toEqual(CLOSED);
});

test('a rollback waits for no reader, compares no table whole, and disables the other side', async () => {
  const { run } = await cutOverBesideReader();
  await run.send('rollBack');
  const asked = await run.until(({ requested }) => requested, 20_000);
  expect([asked.source, asked.notices.at(-1)!.message]).toEqual(['new', 'ann asked for the rollback from new to old']);
  await run.approve();
  await run.until(isOfferedFrom('old'));
  expect([readStates(run.old), readStates(run.new)]).toEqual([['enabled', 'enabled'], CLOSED]);
  expect(run.countSteps('compareTable')).toBe(2);
});

test('a cancelled rollback disables the tables again', async () => {
  const run = await cutOver();
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  await run.send('cancelMigration');
  await run.until(isOfferedFrom('new'));
  expect(readStates(run.old)).toEqual(CLOSED);
});

test('no table is disabled while its snapshot is taken', async () => {
  const { run, reader } = await cutOverBesideReader();
  const snapshot = Promise.withResolvers<void>();
  const table = run.old.state.tables.get(ITEMS)!;
  void withTableLock(table, { what: 'snapshot', isChange: false }, () => snapshot.promise);
  reader.stop();
  await run.clock.runFor(300_000);
  expect([readStates(run.old), table.queued.map(({ what }) => what)]).toEqual([FENCED, ['snapshot']]);
  snapshot.resolve();
  await run.until(isOfferedFrom('new'), 20_000);
  expect(readStates(run.old)).toEqual(CLOSED);
});

test('a table whose families stay behind stays readable', async () => {
  const run = await cutOver({
    prepare: async (world) => {
      const { families } = world.member('old').state.tables.get(ORDERS)!;
      families.set('p', { ...families.get('d')!, name: 'p' });
    },
    adjust: ({ input, ...rest }) => ({
      ...rest,
      input: {
        ...input,
        tables: [{ table: ORDERS, families: ['d', 't'] }, ITEMS],
        acceptWarnings: [...input.acceptWarnings, 'family.left-out'],
      },
    }),
  });
  const { notices } = await run.until(isOfferedFrom('new'));
  expect(readStates(run.old)).toEqual(['enabled READONLY', 'disabled READONLY']);
  expect(notices.map(({ message }) => message)).toContainEqual(expect.stringContaining(`old still serves ${ORDERS}`));
});

test('a run whose plan is of an earlier release disables nothing, also in its rollback', async () => {
  const planMigration = async (input, real) => {
    const { disablesMoved: _disablesMoved, digest: _digest, ...plan } = await real(input);
    return { ...plan, digest: digestOf(plan) };
  };
  const run = await cutOver({ sabotage: { planMigration } });
  expect(readStates(run.old)).toEqual(FENCED);
  await rollBack(run);
  expect(readStates(run.new)).toEqual(FENCED);
});

test('a redirect keeps its tables enabled until `switched`', async () => {
  const run = await approveRedirect();
  await run.until(({ phase }) => phase === 'redirecting');
  await run.clock.runFor(7_200_000);
  expect(readStates(run.old)).toEqual(FENCED);
  await run.send('clientsSwitched');
  const { residues } = await run.end();
  expect([readStates(run.old), run.old.state.tables.get(ORDERS)!.holds ?? []]).toEqual([CLOSED, []]);
  expect(residues.filter(({ what }) => what.includes('stays disabled'))).toHaveLength(2);
});

test('after a failover the old tables are disabled, and a failback need not wait for their readers', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  startReader(run.old);
  run.setReachable('old', true);
  await run.until(isBlockedBy('readers'));
  run.old.state.isCutOff = false;
  run.old.bulkLoad(ITEMS, [put('7701')]);
  await run.send('failBack', { cutover: CUTOVER });
  const { lateWrites } = await run.until(({ source }) => source === 'new', 60_000);
  expect(lateWrites).toMatchObject([{ kind: 'bulk-load', cluster: 'old', table: ITEMS }]);
  await run.until(isMismatch);
  await run.send('retryTable', { table: ITEMS, repair: true });
  await run.approve();
  await run.end();
  expect([readStates(run.old), readStates(run.new)]).toEqual([['enabled', 'enabled'], CLOSED]);
});

test('a cancelled failback disables the old tables again', async () => {
  const run = await replicate();
  loseSource(run);
  await failOver(run);
  await bringSourceBack(run);
  expect(readStates(run.old)).toEqual(CLOSED);
  await run.send('failBack', { cutover: CUTOVER });
  await run.until(({ canCutOver }) => canCutOver);
  for (const _ of ['the cutover', 'the replication']) {
    await run.send('cancelMigration');
    await run.until(({ phase }) => ['replicating', 'cancelled'].includes(phase));
  }
  expect(readStates(run.old)).toEqual(CLOSED);
});

test.each([
  ['directly', {}],
  ['through a staging root', { copy: { via: 'staging', staging: 'staging' } }],
])('late bulk loads are kept %s, and the run keeps its window', async (_, input) => {
  const alerts: string[] = [];
  const sabotage = {
    sendAlert: (alert, real) => {
      alerts.push(`${alert.message.code} ${alert.message.subject}`);
      return real(alert);
    },
    openTarget: (opening, real) => {
      run.old.bulkLoad(ORDERS, [put('7701')]);
      return real(opening);
    },
  };
  const run = await startSteeredRun({ sabotage, input: { ...input, alerts: { to: [ALERT_TARGET] } } });
  const reader = startReader(run.old);
  await run.approve();
  await run.until(isBlockedBy('readers'));
  run.old.bulkLoad(ORDERS, [put('7702')]);
  run.old.bulkLoad(ITEMS, [put('7703')]);
  await run.clock.runFor(1_800_000);
  // Nothing keeps these WALs any more.
  for (const wal of run.old.state.wals) wal.entries = wal.entries.filter(({ loaded }) => loaded === undefined);
  reader.stop();

  const status = await run.until(isOfferedFrom('new'));
  expect(status).toMatchObject({ wayBack: { to: 'old' }, blockers: [] });
  expect(status.wayBack!.ended).toBeUndefined();
  expect(status.lateWrites!.map(({ table, what }) => `${table}: ${what}`).toSorted()).toEqual([
    `${ITEMS}: 1 file was bulk-loaded too late to reach new`,
    `${ORDERS}: 2 files were bulk-loaded too late to reach new`,
  ]);
  expect(() => run.old.bulkLoad(ORDERS, [put('7704')])).toThrow('TableNotEnabledException');
  const readLoaded = () => [hasRow(run.new, '7701'), hasRow(run.new, '7702'), hasRow(run.new, '7703', ITEMS)];
  expect(readLoaded()).toEqual([false, false, false]);
  await run.send('completeMigration');
  const report = await run.end();
  expect(report).toMatchObject({ phase: 'done', leaks: [], lateWrites: status.lateWrites });
  expect(alerts.filter((one) => one.startsWith('late-writes'))).toHaveLength(2);
  const kept = await operate<CleanReport>(run, 'cleanRun', { runId: report.runId, kept: ['all'] });
  expect(kept.residues).toMatchObject([{ cluster: 'new', what: expect.stringContaining('acknowledged writes') }]);
  await loadKept(run, report);
  expect(readLoaded()).toEqual([true, true, true]);
});

test('a rollback sees the rows of a late bulk load, although the disable has closed their region', async () => {
  const { run } = await cutOverBesideReader();
  run.old.bulkLoad(ORDERS, [put('77')]);
  await run.send('clientsSwitched');
  await run.until(isOfferedFrom('new'));
  await run.send('rollBack');
  const { blockers } = await run.until(isMismatch);
  expect(blockers).toMatchObject([{ table: ORDERS, message: expect.stringMatching(/^conflict: /) }]);
});

test('a table whose READONLY someone has lifted is named, and not disabled', async () => {
  const { run } = await cutOverBesideReader();
  await run.settle(run.old.cluster.alterTable(ITEMS, { readOnly: false }));
  await run.send('clientsSwitched');
  const { lateWrites } = await run.until(isOfferedFrom('new'));
  expect(readStates(run.old)).toEqual(['disabled READONLY', 'enabled']);
  expect(lateWrites).toMatchObject([{ kind: 'unknown', table: ITEMS }]);
});

test('clean finishes a run that was terminated while it waited for readers', async () => {
  const { run, status } = await cutOverBesideReader({ input: { cutover: NO_WINDOW } });
  run.handle().terminate();
  run.old.bulkLoad(ORDERS, [put('77')]);
  const report = await operate<CleanReport>(run, 'cleanRun', { runId: status.runId });
  expect(readStates(run.old)).toEqual(CLOSED);
  expect(report.residues.filter(({ what }) => what.startsWith('fence '))).toHaveLength(2);
  await loadKept(run, report);
  expect(hasRow(run.new, '77')).toBe(true);
});

test('clean disables nothing before the clients are switched', async () => {
  const cutover = { ...NO_WINDOW, switchClients: undefined, fence: 'command', fenceCommand: FENCE_COMMAND } as const;
  const run = await startSteeredRun({ input: { cutover } });
  await run.approve();
  const { runId } = await run.until(isBlockedBy('clients'));
  run.handle().terminate();
  await operate(run, 'cleanRun', { runId });
  expect(readStates(run.old)).toEqual(FENCED);
});

test("behind an application's fence, a write that ignores it is shipped, and a later one refused", async () => {
  const switchClients = async (input, real) => {
    const answer = await real(input);
    run.old.mutate(ORDERS, put('77'));
    return answer;
  };
  const input = { cutover: { fence: 'command', fenceCommand: FENCE_COMMAND } } as const;
  const run = await startSteeredRun({ input, sabotage: { switchClients } });
  startReader(run.old);
  await run.approve();
  await run.until(isBlockedBy('readers'));
  expect(() => run.old.mutate(ORDERS, put('7701'))).toThrow('read only');
  expect(hasRow(run.new, '77')).toBe(true);
});

async function migrate(): Promise<SteeredRun & { report: MigrationStatus }> {
  const run = await startSteeredRun({ input: { cutover: NO_WINDOW } });
  await run.approve();
  const report = await run.end();
  run.clients.stop();
  await run.clock.runFor(10_000);
  return { ...run, report };
}

test('compare reads a moved table without opening it, repairs nothing, and leaves nothing', async () => {
  const run = await migrate();
  run.new.mutate(ORDERS, put('77'));
  const listOwn = () =>
    [...run.old.state.namespaces, ...run.old.state.tables.keys(), ...run.old.state.fileSystem.nodes.keys()].filter(
      (name) => name.includes('thb_'),
    );
  const before = { own: listOwn(), stateMs: run.old.state.tables.get(ORDERS)!.stateMs };
  for (const sides of [
    { source: 'old', target: 'new' },
    { source: 'new', target: 'old' },
  ]) {
    const report = await operate<CompareReport>(run, 'compareTables', { ...sides, tables: [ORDERS], repair: true });
    const whyNotRepaired = expect.stringContaining(`${ORDERS} has moved away from old`);
    expect(report).toMatchObject({ unread: [], tables: [{ table: ORDERS, targetTable: ORDERS, whyNotRepaired }] });
  }
  expect(hasRow(run.new, '77')).toBe(true);
  expect({ own: listOwn(), stateMs: run.old.state.tables.get(ORDERS)!.stateMs }).toEqual(before);
});

test('a migration back continues from the disabled tables', async () => {
  const run = await migrate();
  run.new.mutate(ORDERS, put('77'));
  startAgain(run, { source: 'new', target: 'old', acceptWarnings: ['target.earlier-copy'] });
  await run.approve();
  await run.end();
  expect([readStates(run.old), readStates(run.new)]).toEqual([['enabled', 'enabled'], CLOSED]);
  expect([hasRow(run.old, '77'), run.countSteps('takeSnapshot')]).toEqual([true, 2]);
});

test('a backup chain does not take the disable for a restore, but sees a restore before it (H104)', async () => {
  const run = await startSteeredRun({ input: { cutover: NO_WINDOW } });
  const read = () => run.settle(readLineage(run.old.cluster, { tables: TABLES, rootDir: run.old.state.rootDir }));
  await run.until(({ canCutOver }) => canCutOver);
  const before = await read();
  const earlier = before.map((one) => ({ ...one, stateMs: one.stateMs! - 1 }));
  await run.approve();
  await run.end();
  const after = await read();
  expect(after.map((now, at) => findChange(before[at]!, now))).toEqual([undefined, undefined]);
  expect(after.map((now, at) => findChange(earlier[at]!, now)?.kind)).toEqual(['restored', 'restored']);
});
