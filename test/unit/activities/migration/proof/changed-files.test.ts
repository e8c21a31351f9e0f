import { expect, test } from 'vitest';
import { closeProofWindow } from '../../../../../activities/steps/migration/compare/close-proof-window.ts';
import { compareTable } from '../../../../../activities/steps/migration/compare/compare-table.ts';
import { compareWindow } from '../../../../../activities/migration/proof/compare-window.ts';
import { openProofWindow } from '../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { listAfterWindow } from '../../../../../activities/migration/proof/outside-wals/changed-files.ts';
import { openWindowSide } from '../../../../../activities/migration/proof/wals/retaining-peers.ts';
import { findRegion, flushToFile } from '../../../../model/writes.ts';
import { createStepsFixture, PEER_ID, TABLE } from '../../steps/steps-fixture.ts';

const HOW = { level: 'cells', showKeys: true } as const;

/** A table that is proven whole, with the store file `first` in the region of the row `fe` on both clusters. */
async function proveTable() {
  const fixture = await createStepsFixture();
  await fixture.replicate(20);
  const { run, table } = fixture;
  for (const { state } of [fixture.old, fixture.new]) flushToFile(state, TABLE, { row: 'fe', file: 'first' });
  await fixture.clock.runFor(3_600_000);
  await fixture.call(openProofWindow, { run, window: { next: 1 } });
  const compareWhole = () => fixture.call(compareTable, { run, table, method: 'agents', peerId: PEER_ID, ...HOW });
  let { provenUntilMs: sinceMs } = await compareWhole();
  let held = 1;
  async function renew({ afterClosing = () => {}, attempts = 1 } = {}) {
    await fixture.clock.runFor(60_000);
    const next = held + 1;
    const window = { held, next, ...(await fixture.call(openProofWindow, { run, window: { held, next } })) };
    afterClosing();
    const input = { run, window, tables: [{ table, sinceMs, peerId: PEER_ID }], ...HOW };
    for (let lost = 1; lost < attempts; lost += 1) await fixture.settle(compareWindow(input, fixture.stepWorld));
    const answer = await fixture.settle(compareWindow(input, fixture.stepWorld));
    sinceMs = answer.verdicts[0]?.provenUntilMs ?? sinceMs;
    held = next;
    await fixture.call(closeProofWindow, { run, keep: next });
    return answer;
  }
  const getRegion = (side) => findRegion(fixture[side].state.tables.get(TABLE), 'fe');
  /** No WAL has this row, so only a compare of its region finds it. */
  const addUnseenRow = (side) =>
    fixture[side].mutate(TABLE, { row: 'fe', family: 'd', qualifier: '61', type: 'put', value: 'ee', skipWal: true });
  return { fixture, compareWhole, renew, getRegion, addUnseenRow };
}

test.each(['old', 'new'])('every attempt compares the region of a file that was added by hand on %s', async (side) => {
  const { renew, getRegion, addUnseenRow } = await proveTable();
  await renew();
  addUnseenRow(side);
  getRegion(side).storeFiles.push('foreign');
  expect((await renew({ attempts: 2 })).verdicts).toMatchObject([{ result: 'different', exampleKeys: ['fe'] }]);
});

test('a flush causes no compare of its region, even between the end of a window and its listing', async () => {
  const { fixture, renew, addUnseenRow } = await proveTable();
  addUnseenRow('new');
  const flush = (file) => flushToFile(fixture.new.state, TABLE, { row: 'fe', file });
  flush('second');
  expect((await renew({ afterClosing: () => flush('third') })).verdicts).toMatchObject([{ result: 'equal' }]);
  expect((await renew()).verdicts).toMatchObject([{ result: 'equal' }]);
});

test('after a flush just before the listing, only its marker is read from the WALs, and nothing later', async () => {
  const { fixture } = await proveTable();
  const { run, stepWorld: world, old } = fixture;
  const side = await fixture.settle(openWindowSide(run, world, 'source'));
  const pages = [];
  const readWalRows = async (page) => {
    const read = await side.cluster.readWalRows(page);
    pages.push(read);
    return read;
  };
  const writeAndFlush = (file, rows) => {
    for (let row = 0; row < rows; row += 1) fixture.write(row.toString(16).padStart(4, '0'), 'aa');
    flushToFile(old.state, TABLE, { row: 'fe', file });
  };
  const countRead = async (files) => {
    const events = await fixture.settle(files.readLaterEvents(TABLE));
    const rows = pages.flatMap(({ tables }) => tables).flatMap((touched) => touched.rows);
    return { files: events.flatMap((event) => event.files), rows: rows.length, wals: pages.length };
  };
  writeAndFlush('before', 100);
  const watched = { ...side, cluster: { ...side.cluster, readWalRows } };
  const files = await fixture.settle(listAfterWindow(watched, { tables: [TABLE], next: 1, world }));
  const held = await fixture.settle(old.cluster.listHeldWals(side.retainingPeers[0].id));
  for (let minute = 0; minute < 3; minute += 1) {
    await fixture.clock.runFor(60_000);
    writeAndFlush('after', 1_000);
    await fixture.settle(old.cluster.rollWals());
  }
  await fixture.clock.runFor(60_000);
  expect(await countRead(files)).toEqual({
    files: ['before'],
    rows: 0,
    wals: held.flatMap(({ wals }) => wals).length,
  });
  expect(pages.reduce((sum, { entries }) => sum + entries, 0)).toBeLessThan(200);
});

test('if a file that a region reads is deleted, both kinds of compare fail without a verdict', async () => {
  const { compareWhole, renew, getRegion } = await proveTable();
  getRegion('new').missingFiles = ['hdfs://new/hbase/first'];
  const failure = { code: 'verify.file-missing', message: expect.stringContaining('hdfs://new/hbase/first') };
  expect(await renew()).toMatchObject({ verdicts: [], failures: [failure] });
  await expect(compareWhole()).rejects.toMatchObject(failure);
});

test('the run record keeps only two store file listings of a table, however many windows pass', async () => {
  const { fixture, renew } = await proveTable();
  for (let window = 0; window < 5; window += 1) await renew();
  const { files } = fixture.new.cluster;
  const folder = `/user/hbase/.temporal-hbase/runs/${fixture.run.runId}/store-files`;
  const [table] = await fixture.settle(files.list(folder));
  expect(await fixture.settle(files.list(`${folder}/${table.name}`))).toHaveLength(2);
});
