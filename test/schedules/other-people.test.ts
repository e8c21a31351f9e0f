/** Other people change the clusters of a run. The operator does only what the run tells. */
import { expect, test } from 'vitest';
import { readMove } from '../../activities/facts/moved-table.ts';
import { formatStatus } from '../../client/render/migration/migration-status.ts';
import { toSections } from '../../client/render/report/run-sections.ts';
import { parseShellCommands } from '../../workflows/contract/shell-advice.ts';
import { isOfferedFrom } from './harness/moves.ts';
import { judgeLedger } from './harness/properties.ts';
import { isBlockedBy, startSteeredRun } from './harness/steered-run.ts';

const MINUTE_MS = 60_000;
const ORDERS = 'shop:orders';

async function replicate() {
  const run = await startSteeredRun({ isStanding: true });
  await run.until(({ phase, backlog }) => phase === 'replicating' && backlog);
  run.clients.slowDown();
  return run;
}

const findBlocker = ({ blockers }, code) => blockers.find((one) => one.code === code);
const isWell = ({ blockers, tables }) => blockers.length === 0 && tables.every(({ phase }) => phase === 'verified');

async function expectWholeStandby(run) {
  await run.settle(Promise.resolve(run.clients.stop()));
  await run.clock.runFor(MINUTE_MS);
  expect(judgeLedger(run.clients, () => run.new)).toEqual([]);
}

/** Waits for the whole compare, and repairs the tables that differ, as their blockers say. */
async function repair(run) {
  const compared = run.countSteps('compareTable');
  await run.send('resume');
  await run.until(() => run.countSteps('compareTable') > compared);
  await run.clock.runFor(2 * MINUTE_MS);
  const { tables } = await run.until(({ phase }) => phase === 'replicating');
  for (const { table } of tables.filter(({ phase }) => phase === 'mismatch'))
    await run.send('retryTable', { table, repair: true });
  await run.until(isWell);
}

/** The disk is so small that the WALs of the run are worth giving up. */
function fillDisk({ old: { state } }, percent) {
  state.traits.capacityBytes = 100_000;
  state.fileSystem.usedBytes = percent * 1_000;
}

test.each([
  ['READONLY', (cluster) => cluster.alterTable(ORDERS, { readOnly: true }), `alter '${ORDERS}', READONLY => 'false'`],
  ['disabled', (cluster) => cluster.disableTable(ORDERS), `enable '${ORDERS}'`],
])(
  'a standby that someone has made %s is named within three minutes, with the command',
  async (state, close, command) => {
    const run = await replicate();
    const { cluster } = run.new;
    await run.settle(close(cluster));
    const status = await run.until(isBlockedBy('stalled'), 3.5 * MINUTE_MS);
    const { message, fix } = findBlocker(status, 'stalled');
    expect(message).toContain(`On new, ${ORDERS} is ${state}.`);
    expect(parseShellCommands(fix)).toEqual([{ cluster: 'new', command }]);
    expect(status.tables.map(({ phase }) => phase)).toEqual(['stalled', 'stalled']);
    await expect(run.send('retryTable', { table: 'shop:items' })).rejects.toThrow(command);
    await run.settle(
      state === 'disabled' ? cluster.enableTable(ORDERS) : cluster.alterTable(ORDERS, { readOnly: false }),
    );
    await run.until(isWell, 20 * MINUTE_MS);
    await expectWholeStandby(run);
  },
);

test('a stall without a known cause is a blocker too, and closes the gate until replication moves', async () => {
  const run = await startSteeredRun();
  await run.until(({ canCutOver }) => canCutOver);
  run.clients.slowDown();
  run.new.state.traits.largestCellBytes = 0;
  const status = await run.until(isBlockedBy('stalled'), 4 * MINUTE_MS);
  expect(findBlocker(status, 'stalled').message).toContain('No known cause fits');
  await run.until(({ canCutOver }) => !canCutOver, MINUTE_MS);
  run.new.state.traits.largestCellBytes = Infinity;
  await run.until(({ canCutOver }) => canCutOver);
});

test('a standby whose WALs someone has deleted says so, and resume makes it whole', async () => {
  const run = await replicate();
  const { cluster, state } = run.old;
  const peer = [...state.peers.values()].find(({ enabled }) => enabled).id;
  await run.settle(cluster.disablePeer(peer));
  await run.clock.runFor(20_000);
  await run.settle(cluster.rollWals());
  await run.clock.runFor(5_000);
  for (const wal of state.wals.filter(({ closed }) => closed)) wal.isDeleted = true;
  await run.settle(cluster.enablePeer(peer));
  const status = await run.until(isBlockedBy('peer-changed'), 3.5 * MINUTE_MS);
  expect(findBlocker(status, 'peer-changed').message).toContain('someone has deleted WALs on old');
  expect(status.tables.map(({ phase }) => phase)).toEqual(['stalled', 'stalled']);
  await run.until(isBlockedBy('held'));
  await repair(run);
  await expectWholeStandby(run);
});

test('by default a migration gives up before its WALs fill the disk, after an alarm', async () => {
  const run = await startSteeredRun();
  await run.until(({ canCutOver, heldWals }) => canCutOver && heldWals?.bytes > 0);
  run.clients.slowDown();
  fillDisk(run, 86);
  await run.until(isBlockedBy('disk'));
  fillDisk(run, 91);
  await expect(run.end()).rejects.toThrow('The limit of 90 % is reached');
  expect([...run.old.state.peers.keys()]).toEqual([]);
});

test.each(['a worker', 'the guard'])(
  'at the disk limit %s removes only the peers of a replication, and resume adds them again',
  async (who) => {
    const run = await replicate();
    run.old.state.isCutOff = true;
    await run.clock.runFor(MINUTE_MS);
    if (who === 'the guard') run.workers.kill(13 * MINUTE_MS);
    fillDisk(run, 91);
    await run.clock.runFor((who === 'the guard' ? 12 : 1) * MINUTE_MS);
    expect([...run.old.state.peers.keys()]).toEqual([]);
    await run.clock.runFor(3 * MINUTE_MS);
    await run.until(isBlockedBy('held'));
    Object.assign(run.old.state, { isCutOff: false });
    Object.assign(run.old.state.traits, { capacityBytes: 1e12 });
    await repair(run);
    await expectWholeStandby(run);
    expect(run.old.jobs.running().filter((key) => key.includes('/disk-guard/'))).toHaveLength(2);
  },
);

/** Plans a wave that also has this table. */
function startWith({ attributes = {}, prepare = async () => {}, ...input }) {
  const planMigration = async (given, real) => {
    const { cluster, state } = (await started).old;
    if (!state.tables.has('shop:odd')) {
      await cluster.createTable({ table: 'shop:odd', families: [{ name: 'd', attributes }], splitKeys: ['40', '80'] });
      await prepare((await started).old);
    }
    return real(given);
  };
  const started = startSteeredRun({ input: { tables: ['shop:*'], ...input }, sabotage: { planMigration } });
  return started;
}

test('a family that the target cannot store is refused, and moves with another policy', async () => {
  const attributes = { STORAGE_POLICY: 'COLD' };
  await expect((await startWith({ attributes })).end()).rejects.toThrow('shop:odd, family d, has STORAGE_POLICY COLD');
  const run = await startWith({ attributes, storage: { STORAGE_POLICY: 'HOT' } });
  await run.approve();
  await run.until(isOfferedFrom('new'));
  expect((await run.new.cluster.readTable('shop:odd')).families[0].attributes).toMatchObject({ STORAGE_POLICY: 'HOT' });
});

test.each([
  ['no region for the rows from "\\x40"', (regions) => regions.splice(1, 1)],
  ['the closed region', (regions) => delete regions[1].server],
])('a table that has %s is refused before anything is changed', async (flaw, damage) => {
  const run = await startWith({ prepare: ({ state }) => damage(state.tables.get('shop:odd').regions) });
  await expect(run.end()).rejects.toThrow(`shop:odd has ${flaw}`);
  expect(run.countSteps('addPeer')).toBe(0);
});

test('a table that was disabled all along counts as moved after the run, and the report keeps each warning', async () => {
  const prepare = ({ cluster }) => cluster.disableTable('shop:odd');
  const run = await startWith({
    prepare,
    attributes: { NEW_VERSION_BEHAVIOR: 'true' },
    acceptWarnings: ['family.new-version-behavior'],
  });
  const { findings } = await run.until(({ canCutOver }) => canCutOver);
  await run.approve();
  await run.until(isOfferedFrom('new'));
  await run.send('completeMigration');
  const ended = await run.end();
  const odd = await run.old.cluster.readTable('shop:odd');
  expect([readMove(odd)?.to, odd.enabled, odd.readOnly]).toEqual(['new', false, false]);
  const warned = findings.filter(({ level }) => level === 'warn').map(({ code, message }) => [code, message]);
  expect(warned).not.toEqual([]);
  expect(toSections(ended).find(({ title }) => title === 'Accepted warnings').rows).toEqual(
    expect.arrayContaining(warned),
  );
  expect(formatStatus({ status: ended, progress: [], pending: [], nowMs: 0 }).join()).not.toMatch(
    /held WALs|replication:/,
  );
});
