import { expect, test } from 'vitest';
import { type BackupVerbSubject, openTable, runScript, waitForHolder, withBackupRoot } from './backup-roots.ts';

const [SOURCE_ID, OWN_ID, OTHER_ID] = [1, 2, 3].map((digit) => `${digit}0000000-0000-0000-0000-000000000000`);

const WRITES = [
  "put = proc { |row, family| c::Put.new(b[row]).addColumn(b[family], b['q'], 5000, b['v']) }",
  'from = proc { |id, one| one.setClusterIds(java.util.ArrayList.new([java.util.UUID.fromString(id)])) }',
  "t.put(put['local', 'a'])",
  "t.put(put['left-out', 'b'])",
  "t.delete(c::Delete.new(b['gone']).addFamily(b['a']))",
  `t.put(from['${OTHER_ID}', put['imported', 'a']])`,
  `t.put(from['${SOURCE_ID}', put['shipped', 'a']])`,
  `t.put(from['${SOURCE_ID}', put['copied', 'a']])`,
  'connection.close',
];

/** HB267, on a real cluster of any line. */
export function defineTargetWriteTest(open: () => BackupVerbSubject): void {
  test("the cluster IDs in a WAL tell local writes from the run's own and from shipped ones", async () => {
    const { cluster, gateway } = open();
    await withBackupRoot(cluster, async ({ namespace, rootUri }) => {
      const [table, holder] = [`${namespace}:written`, `writes_${namespace}`];
      await cluster.createTable({ table, families: [{ name: 'a' }, { name: 'b' }], splitKeys: [] });
      await cluster.addHolder(holder);
      try {
        await waitForHolder(cluster, holder);
        const replicated = { sourceId: SOURCE_ID, leftOut: [`${table} 62`] };
        const question = { sinceMs: Date.now(), replicated, ownId: OWN_ID };
        const find = () => cluster.findLocalWrites({ ...question, tables: [table], walsSinceMs: question.sinceMs });
        const cell = { family: 'a', qualifier: '71', time: '7', value: '01' };
        const change = { row: '01', puts: [cell], deletes: [{ ...cell, time: '6' }], clusterId: OWN_ID };
        await cluster.writeVersions(table, change);
        expect(await find()).toEqual([]);
        await runScript(gateway, [...openTable(table), ...WRITES]);
        const found = await find();
        expect(found).toMatchObject([{ table, cells: 3 }]);
        expect(await find()).toEqual(found);

        const exportAs = async (name, selected) => {
          await cluster.exportWrites({ ...question, ...found[0], path: `${rootUri}/${name}/part`, ...selected });
          const files = await cluster.files.list(`${rootUri}/${name}`);
          const texts = await Promise.all(files.map((file) => cluster.files.read(`${rootUri}/${name}/${file.name}`)));
          return { files, lines: texts.flatMap((text) => text.trim().split('\n')).map((line) => JSON.parse(line)) };
        };
        expect(await exportAs('local')).toMatchObject({
          files: [{ name: expect.stringMatching(/^part-3-\d+-\d+\.jsonl$/) }],
          lines: [
            { table, key: 'local', type: 'Put', family: 'a', qualifier: '71', time: '5000', value: '76' },
            { key: 'gone', type: 'DeleteFamily' },
            { key: 'imported' },
          ],
        });
        const sums = { salt: '', tables: [{ table, leftOut: [], seconds: ['5'] }], isByCell: true };
        const page = { uri: found[0].uri, bytes: 1, tables: [table], sinceMs: 0, fromEntry: 0, limit: 100 };
        const [arrived] = (await cluster.readWalRows({ ...page, sums, only: replicated, counted: replicated })).tables;
        expect(arrived.replicated).toEqual({ 5: 2 });
        const one = await exportAs('one', { seconds: ['5'], digests: [arrived.sums[0][0]] });
        expect(one.lines).toMatchObject([{ key: expect.stringMatching(/shipped|copied/) }]);
        expect((await exportAs('none', { seconds: ['6'] })).files).toEqual([]);
      } finally {
        await cluster.removePeer(holder);
      }
    });
  });
}
