import { expect, test } from 'vitest';
import { typePeerCommands } from '../model/peer-shell.ts';
import { addOtherPeer } from '../model/replication.ts';
import { readCells } from '../model/row-verbs.ts';
import { failAs } from '../workflows/stub-steps.ts';
import { findBlocker, hasRow, isMismatch, readFromFailsafes, startAgain, truncate } from './harness/moves.ts';
import { judgeLedger } from './harness/properties.ts';
import { isBlockedBy, put, startSteeredRun, type SteeredRun, TABLES } from './harness/steered-run.ts';

const TABLE = 'shop:items';
const ADOPT = { adopt: TABLES, acceptWarnings: ['target.adopted'] };

/** The copies of a cancelled run become the operator's standby, which has missed some writes before its peer came. */
async function createStandby(steering: Parameters<typeof startSteeredRun>[0] = {}) {
  const run = await startSteeredRun({ input: { cutover: { rollbackWindow: undefined } }, ...steering });
  await run.until(({ canCutOver, phase }) => canCutOver || phase === 'replicating');
  await run.send('cancelMigration');
  await run.end().catch((error: Error) => expect(error.message).toContain('cancelled'));
  for (const table of TABLES) {
    await run.settle(
      run.new.cluster.alterTable(table, { attributes: { thb_stale: null, MAX_FILESIZE: '4000000000' } }),
    );
    await run.settle(run.old.cluster.alterTable(table, { scopes: { d: 1 } }));
  }
  const tables = TABLES.map((table) => ({ table, families: [] }));
  // The operator's peer knows the target by a name of its own.
  run.new.state.otherKeys = ['standby:2181:/hbase'];
  await run.settle(addOtherPeer(run.old.state, { id: 'dr', clusterKey: 'standby:2181:/hbase', tables }));
  await run.settle(run.old.cluster.enablePeer('dr'));
  return run;
}

async function handOver(run: SteeredRun) {
  const status = await run.until(({ tables }) => tables.every(({ phase }) => phase === 'verified'));
  const { message = '' } = findBlocker(status, 'tables-taken') ?? {};
  expect([status.canCutOver, message]).toEqual([false, expect.stringContaining("remove_peer_tableCFs 'dr'")]);
  await run.settle(typePeerCommands(run.world, message));
}

const describeTarget = (run: SteeredRun) =>
  run.settle(Promise.all(TABLES.map((table) => run.new.cluster.readTable(table))));

test('a standby is adopted only by name, is repaired, and cuts over once it has left its own peer', async () => {
  const run = await createStandby();
  run.old.mutate(TABLE, put('ee'));
  await run.clock.runFor(5_000);
  run.new.mutate(TABLE, { ...put('ee'), value: 'bb' });
  await run.clock.runFor(5_000);
  startAgain(run, { ...ADOPT, adopt: ['shop:orders'] });
  await expect(run.end()).rejects.toThrow(/target.has-data: shop:items .* --adopt shop:orders,shop:items/s);

  startAgain(run, ADOPT);
  await handOver(run);
  await run.approve();
  const report = await run.end();
  run.clients.stop();
  await run.clock.runFor(10_000);
  expect([...run.broken, ...judgeLedger(run.clients, () => run.new)]).toEqual([]);
  const table = run.new.state.tables.get(TABLE)!;
  expect(readCells(run.new.state, table, 'ee').map(({ value }) => value)).toEqual(['aa']);
  expect(await readFromFailsafes(run, report, 'ee')).toContain('bb');
  expect([run.countSteps('takeSnapshot'), table.attributes]).toEqual([2, { MAX_FILESIZE: '4000000000' }]);
});

test.each([false, true])(
  'a cancel leaves an adopted table as it was, even after the table was copied again; standing: %s',
  async (isStanding) => {
    const run = await createStandby({ isStanding });
    const before = await describeTarget(run);
    startAgain(run, { ...ADOPT, storage: { COMPRESSION: 'GZ' } });
    await handOver(run);
    await run.settle(truncate(run.new, TABLE));
    await run.until(({ blockers }) => blockers.some(({ table }) => table === TABLE), 2 * 3_600_000);
    await run.send('retryTable', { table: TABLE });
    await run.until(({ tables }) => tables.some(({ attempts, phase }) => attempts > 1 && phase === 'verified'));
    const tuned = {
      attributes: { MAX_FILESIZE: '4000000000' },
      families: [{ compression: 'GZ', scope: 1 }, { compression: 'GZ' }],
    };
    expect(await describeTarget(run)).toMatchObject([tuned, tuned]);

    await run.send('cancelMigration', { dropTargetTables: true });
    await run.end().catch((error: Error) => expect(error.message).toContain('cancelled'));
    expect(await describeTarget(run)).toEqual(before);
  },
);

test('a row that only the target has stays until a person decides', async () => {
  const run = await createStandby();
  run.new.mutate(TABLE, put('ef'));
  startAgain(run, ADOPT);
  const status = await run.until(isMismatch);
  expect(findBlocker(status, 'verification')!.message).toContain('would delete 1 row that only new has');
  expect(hasRow(run.new, 'ef', TABLE)).toBe(true);
  await run.send('retryTable', { table: TABLE, repair: true });
  await handOver(run);
  expect(hasRow(run.new, 'ef', TABLE)).toBe(false);
});

test('a table that clients write to on the target is not adopted', async () => {
  const run = await createStandby();
  await run.settle(run.old.cluster.removePeer('dr'));
  run.workers.onCall = () => void run.new.mutate(TABLE, put('ef'));
  startAgain(run, ADOPT);
  await expect(run.end()).rejects.toThrow(/target.in-use: shop:items on new .* no peer of old ships them/);
});

test('an adoption that has failed is tried again, and nothing is copied', async () => {
  let isDenied = true;
  const adoptCopy = (input, real) =>
    isDenied ? Promise.reject(failAs('target.has-data', 'refused for the test')) : real(input);
  const run = await createStandby({ sabotage: { adoptCopy } });
  startAgain(run, ADOPT);
  await run.until(({ tables }) => tables.every(({ phase }) => phase === 'quarantined'));
  isDenied = false;
  for (const table of TABLES) await run.send('retryTable', { table });
  await run.until((status) => !isBlockedBy('table-quarantined')(status));
  await handOver(run);
  expect(run.countSteps('takeSnapshot')).toBe(2);
});
