import { expect, test } from 'vitest';
import { addLogged, openLedger, settleLedger } from '../../../activities/facts/id-ledger.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { type BackupVerbSubject, openTable, runScript, waitForHolder, withBackupRoot } from './backup-roots.ts';

const HELPERS = [
  "k = proc { |hex| [hex].pack('H*').to_java_bytes }",
  "put = proc { |hex| c::Put.new(k[hex]).addColumn(b['a'], b['q'], b['v']) }",
  'skip = proc { |mutation| mutation.setDurability(c::Durability::SKIP_WAL) }',
  'region = proc { |hex| connection.getRegionLocator(t.getName).getRegionLocation(k[hex]).getRegionInfo.getRegionName }',
  'flush = proc { |hex| connection.getAdmin.flushRegion(region[hex]) }',
];

/** The regions begin at 00, 40, 80 and c0. */
const WRITES = [
  // Only logged writes, with all that takes an ID besides.
  "2.times { flush['01'] }",
  "t.put(put['01'])",
  "t.put(put['02'].setDurability(c::Durability::ASYNC_WAL))",
  "t.incrementColumnValue(k['03'], b['a'], b['n'], 1)",
  "t.checkAndPut(k['04'], b['a'], b['q'], b['other'], put['04'])",
  "flush['01']",
  "t.put(put['05'])",
  // No entry follows these, and they are only in memory.
  "t.put(put['41'])",
  "t.put(skip[put['42']])",
  "t.delete(skip[c::Delete.new(k['41'])])",
  // A flush has reset the server's counter.
  "t.put(skip[put['81']])",
  "flush['81']",
  "t.put(put['82'])",
  "t.put(java.util.ArrayList.new([put['c1'], skip[put['c2']]]))",
  'connection.close',
];

/** HB264 to HB266, on a real cluster of any line. */
export function defineSequenceIdTest(open: () => BackupVerbSubject): void {
  test('the sequence IDs that no WAL has lead to the rows that were written without WAL, and to no others', async () => {
    const { cluster, gateway } = open();
    await withBackupRoot(cluster, async ({ namespace, table }) => {
      const holder = `ids_${namespace}`;
      await cluster.addHolder(holder);
      try {
        await waitForHolder(cluster, holder);
        const ledger = openLedger(await readIds(cluster, table));
        await runScript(gateway, [...openTable(table), ...HELPERS, ...WRITES]);
        const reading = await readIds(cluster, table);
        await addWals(cluster, { holder, table, ledger });
        const distrusting = settleLedger(structuredClone(ledger), reading, false);
        expect(await listRows(cluster, table, settleLedger(ledger, reading, true))).toEqual(['41', '42', '81']);
        expect(await listRows(cluster, table, distrusting)).toEqual(
          expect.arrayContaining(['41', '42', '81', 'c1', 'c2']),
        );

        // Neither those flushes nor the reopening by a fence leave anything to explain.
        await cluster.putRow(table, { row: '06', family: 'a', qualifier: 'q', value: '01' });
        await cluster.alterTable(table, { readOnly: true });
        await waitUntil(async () => (await cluster.probeFence(table)).rejected === 4 || undefined, {
          what: 'the fence',
          timeoutMs: 60_000,
        });
        const fenced = await readIds(cluster, table);
        await addWals(cluster, { holder, table, ledger });
        const suspects = settleLedger(ledger, fenced, true);
        expect(suspects, JSON.stringify(fenced)).toEqual({ byIds: [], whole: [] });
        expect(await cluster.readLastIds([`${namespace}:absent`])).toEqual([]);
      } finally {
        await cluster.removePeer(holder);
      }
    });
  });
}

async function readIds(cluster, table) {
  const [reading] = await cluster.readLastIds([table]);
  expect(reading.closed).toEqual([]);
  return { ...reading, atMs: Date.now() };
}

/** Reads all WALs again, but leaves out what the ledger has settled, as a round does by counting each WAL once. */
async function addWals(cluster, { holder, table, ledger }) {
  const wals = (await cluster.listHeldWals(holder)).flatMap((queue) => queue.wals);
  const page = { tables: [table], sinceMs: 0, fromEntry: 0, limit: 1_000, withIds: true };
  const pages = await Promise.all(wals.map(({ path, bytes }) => cluster.readWalRows({ ...page, uri: path, bytes })));
  for (const { ids } of pages.flatMap(({ tables }) => tables)) {
    for (const [region, logged] of Object.entries(ids))
      logged.marks = logged.marks.filter(([id]) => id > ledger.regions[region].until);
    addLogged(ledger, ids);
  }
}

async function listRows(cluster, table, { byIds, whole }) {
  expect(whole).toEqual([]);
  const answers = await cluster.listRowsByIds(
    byIds.map(({ region, ranges }) => ({ table, region, ranges })),
    1_000,
  );
  return answers.flatMap((answer) => answer.rows ?? answer.whyNot).toSorted();
}
