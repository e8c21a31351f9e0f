import { expect, test } from 'vitest';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { runWorkflow, sharedSandbox, waitForStatus } from '../support.ts';
import { openSteeredBench, SLOWLY } from './steering.ts';

const KEEPS_FILES = "CONFIGURATION => { 'hbase.hstore.compaction.min' => '20' }";
const SMALL_BLOCKS = "{ NAME => 'd', BLOCKSIZE => 1024 }";
const PLAIN = `create T, ${SMALL_BLOCKS}, ${KEEPS_FILES}; fill T, 'd', 1..99, 'v', 1000; mutate T, to_put('r011', 'marked', 1000); flush_regions T`;

interface Planted {
  /** On the source, before the run. `T` is the table. */
  create: string;
  /** Between the copy and the whole compare. */
  onSource?: string[];
  onTarget?: string[];
  differentRows: number;
}

const TABLES: Record<string, Planted> = {
  rows: {
    create: `create T, ${SMALL_BLOCKS}, SPLITS => %w[r100 r200 r300], ${KEEPS_FILES}; fill T, 'd', 1..399, 'v', 1000; mutate T, to_put('r311', 'marked', 1000); flush_regions T; mutate T, to_put('r211', 'second-file', 2000); flush_regions T`,
    onSource: [
      "unlogged T, to_put('r011', 'new')",
      "unlogged T, to_put('r012x', 'old', 5)",
      "unlogged T, to_delete('r013')",
      "unlogged T, to_delete('r111'); compact_region T, 'r111'",
      "unshipped T, to_put('r014', 'passed-over')",
      "unshipped T, to_delete('r018', java.lang.System.currentTimeMillis + 3_600_000)",
      "unshipped T, to_put('r019', 'tagged', 3000).setTTL(10**15)",
    ],
    onTarget: [
      "mutate T, to_put('r015', 'foreign')",
      "mutate T, to_delete('r016')",
      "mutate T, to_put('r017', 'other', 1000)",
      "mutate T, to_put('r019', 'tagged', 3000)",
      "drop_link T, 'r211', 'second-file'",
      "rewrite_file T, 'r311', 'marked', :flip => true",
    ],
    differentRows: 12,
  },
  // Both sides compact the files around a bulk load. Only the target has got the older value again, which wins there.
  tie: {
    create: `create T, 'd'; mutate T, to_put('r011', 'a', 5); flush_regions T; load_excluded T, (1..99).map { |at| [format('r%03d', at), 5, 'b'] }; mutate T, to_put('r001', 'v', 9); flush_regions T`,
    onSource: ["mutate T, to_put('r002', 'v', 9); compact_to T, 2"],
    onTarget: ["mutate T, to_put('r011', 'a', 5); compact_to T, 2"],
    differentRows: 1,
  },
  // A common marker hides the version 20, so the source shows the version 10.
  aged: {
    create: `create T, { NAME => 'd', BLOCKSIZE => 1024, TTL => 86400, MIN_VERSIONS => 1 }, ${KEEPS_FILES}; fill T, 'd', (1..99).to_a - [11], 'v', 1000; mutate T, to_delete_version('r011', 20); flush_regions T`,
    onSource: ["unshipped T, to_put('r011', 'hidden', 20); flush_regions T; unshipped T, to_put('r011', 'shown', 10)"],
    onTarget: ["mutate T, to_put('r011', 'hidden', 20)"],
    differentRows: 1,
  },
  split: {
    create: PLAIN,
    onSource: ["unshipped T, to_put('r012x', 'old', 5)"],
    onTarget: ["split_at T, 'r050'"],
    differentRows: 1,
  },
  chunks: { create: PLAIN, onTarget: ["rewrite_file T, 'r011', 'marked', :chunk => 1024"], differentRows: 0 },
  unchecked: {
    create: PLAIN,
    onSource: ["rewrite_file T, 'r011', 'marked', :checksum => 'NULL'"],
    onTarget: ["rewrite_file T, 'r011', 'marked', :checksum => 'NULL', :flip => true"],
    differentRows: 1,
  },
  loaded: { create: PLAIN, onSource: ["load_rows T, 11..11, 'loaded'"], differentRows: 1 },
};

test('a compare by files finds each planted fault, and no faulty table is cut over', async () => {
  const name = newNamespace();
  await using steered = await openSteeredBench(sharedSandbox(), name);
  const { bench, source, target } = steered;
  void steered.runWorker();
  const planted = Object.entries(TABLES).map(([qualifier, one]) => ({ ...one, table: `${name}:${qualifier}` }));
  const toLines = (table: string, lines: string[] = []) => lines.map((line) => line.replaceAll(/\bT\b/g, `'${table}'`));
  await source.run(`create_namespace '${name}'`);
  await Promise.all(planted.map(({ table, create }) => source.run(...toLines(table, [create]))));
  await source.run('roll_wals');
  const tables = planted.map(({ table }) => table);
  const verify = { by: 'files', showKeys: true };
  const { workflowId, findings } = await steered.startMigration({ tables, verify, copy: { parallelTables: 8 } });
  expect(findings.map(({ code }) => code)).toContain('compare.by-files');

  await steered.waitForCompare(workflowId);
  const plantings = planted.map(async ({ table, onSource, onTarget }) => {
    await source.run(...toLines(table, onSource));
    await target.run(...toLines(table, onTarget));
  });
  expect.soft((await Promise.allSettled(plantings)).filter(({ status }) => status === 'rejected')).toEqual([]);
  await steered.releaseCompares();
  const status = await waitForStatus(bench, workflowId, {
    ...SLOWLY,
    what: 'a verdict on each table',
    is: (now) => now.tables.every(({ verification, failure }) => verification ?? failure),
  });

  const verdicts = Object.fromEntries(
    status.tables.map(({ table, verification }) => [table.split(':')[1], verification]),
  );
  console.log(
    JSON.stringify(status.tables.map(({ table, verification, failure }) => [table, verification ?? failure])),
  );
  for (const [qualifier, { differentRows }] of Object.entries(TABLES))
    expect.soft({ qualifier, ...verdicts[qualifier] }).toMatchObject({ qualifier, method: 'files', differentRows });
  expect.soft(status).toMatchObject({ canCutOver: false, cutovers: [] });
  for (const qualifier of ['rows', 'tie', 'aged'])
    expect
      .soft(verdicts[qualifier]?.files)
      .toMatchObject({ hashedBytes: 0, checksummedBytes: expect.toSatisfy((bytes) => bytes > 0) });
  expect.soft(verdicts['rows']?.files?.rowsRead).toBeLessThan(150);
  expect.soft(verdicts['chunks']?.files?.hashedBytes).toBeGreaterThan(0);

  // HBase's own client sees the same rows, but not the one that differs in a tag.
  const [here, there] = await Promise.all(
    [source, target].map(async (shell) => new Set(await shell.readCells(tables[0]))),
  );
  expect.soft(new Set([...here.symmetricDifference(there)].map((cell) => cell.split('/')[0])).size).toBe(11);
  const asked = { source: 'old', target: 'new', tables: [`${name}:split`], by: 'files' };
  const compared = await runWorkflow<CompareReport>(bench, 'compareTables', asked);
  expect.soft(compared.tables).toMatchObject([{ method: 'files', differentRows: 1 }]);

  await bench.hbase.cancelMigration(workflowId, { by: 'test', dropTargetTables: true });
  await expect(bench.hbase.waitForMigration(workflowId)).rejects.toMatchObject({ cause: { type: 'cancelled' } });
  expect(await bench.findNewLeaks()).toEqual([]);
  for (const shell of [source, target]) expect(await shell.run(`count_snapshots '${name}'`)).toBe('0');
}, 900_000);
