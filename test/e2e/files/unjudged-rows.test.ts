/** In each of these tables, a plain client sees a difference where a compare is tempted not to look. */
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { type Bench, openSharedBench, readFailure, runWorkflow } from '../support.ts';

const LONG_MAX = '9223372036854775807';
const KEEPS_FILES = "CONFIGURATION => { 'hbase.hstore.compaction.min' => '20' }";
const SMALL_BLOCKS = `{ NAME => 'd', BLOCKSIZE => 1024 }, ${KEEPS_FILES}`;
const name = newNamespace();
const stack = new AsyncDisposableStack();
let bench: Bench;
let source: PlainClient;
let target: PlainClient;

beforeAll(async () => {
  bench = stack.use(await openSharedBench());
  [source, target] = [bench.sandbox.clusters.old, bench.sandbox.clusters.new].map((one) =>
    stack.use(openPlainClient(one)),
  );
  const loads = ['plant-faults.rb', 'unjudged-rows.rb'].map((file) => `load '${path.join(import.meta.dirname, file)}'`);
  await Promise.all([source, target].map((shell) => shell.run(...loads, `create_namespace '${name}'`)));
});

afterAll(() => stack.disposeAsync());

const toTable = (qualifier: string): string => `${name}:${qualifier}`;
/** `T` is the table, and `C` its clone or copy on the same cluster. */
const toLine = (qualifier: string, line: string): string =>
  line.replaceAll(/\bT\b/g, `'${toTable(qualifier)}'`).replaceAll(/\bC\b/g, `'${toTable(qualifier)}_2'`);
const onBoth = (qualifier: string, line: string) =>
  Promise.all([source, target].map((shell) => shell.run(toLine(qualifier, line))));

async function compare(qualifiers: string[], fields: object = {}) {
  const request = { source: 'old', target: 'new', tables: qualifiers.map(toTable), parallelTables: 8, ...fields };
  const { tables, unread } = await runWorkflow<CompareReport>(bench, 'compareTables', request);
  expect(unread).toEqual([]);
  return Object.fromEntries(tables.map((one) => [one.table.split(':')[1], one]));
}

test('busy rows are judged by their columns, and those that cannot be judged give the exit code 16', async () => {
  await Promise.all([
    ...['lacking', 'apart'].map((one) => onBoth(one, "create T, { NAME => 'd', REPLICATION_SCOPE => 1 }")),
    source.run(toLine('healthy', "[T, C].each { |table| create table, 'd'; fill table, 'd', 1..20, 'v', 1000 }")),
  ]);
  const [healthy, lacking, apart] = ['healthy', 'lacking', 'apart'].map(toTable);
  // Someone adds a peer, and forgets the cells that are there already.
  await source.run(`fill '${lacking}', 'd', 1..20, 'v', 1000`, 'roll_wals');
  const { clusterKey } = bench.sandbox.clusters.new;
  await source.run(`add_peer '${name}', CLUSTER_KEY => '${clusterKey}', TABLE_CFS => { '${lacking}' => [] }`);
  await using running = new AsyncDisposableStack();
  running.defer(async () => void (await source.run(`remove_peer '${name}'`, 'stop_writer')));
  running.defer(async () => void (await target.run('stop_writer')));
  await source.run(`start_writer %w[${healthy} ${lacking} ${apart}], '${healthy}_2'`);
  await target.run(`start_writer %w[${apart}]`);
  const countCells = async () => [
    ...(await onBoth('lacking', 'count_cells T')),
    await source.run(`count_cells '${healthy}_2'`),
  ];
  await expect.poll(countCells, { timeout: 60_000 }).toEqual(['60', '40', '60']);

  const [ofHealthy, ofLacking, ofApart] = await Promise.all([
    compare(['healthy'], { target: 'old', targetTable: `${healthy}_2` }),
    compare(['lacking']),
    runCli(bench, ['compare', '--source', 'old', '--target', 'new', '--tables', apart]),
  ]);
  expect.soft(ofLacking['lacking']).toMatchObject({ result: 'different', differences: { otherCells: 20 } });
  const { result, recomparedRows, changingRows } = ofHealthy['healthy'];
  expect.soft([result, recomparedRows, changingRows]).toEqual(['equal', 20, undefined]);
  expect.soft(ofApart).toMatchObject({ exitCode: 16, stdout: expect.stringContaining('20 rows changed too often') });
  await source.run('stop_writer');
  expect(await source.run(toLine('healthy', 'cells(T) == cells(C)'))).toBe('true');
}, 400_000);

test('each way of comparing finds cells near their TTL or beyond the shorter one, tags, and the largest timestamp', async () => {
  const nowMs = Date.now();
  const withTtl = (seconds: number): string =>
    `create T, { NAME => 'd', TTL => ${seconds} }; fill T, 'd', 1..9, 'v', ${nowMs}`;
  const loadLargest = (value: string): string =>
    `load_cells T, [to_cell('r001', 'a', ${nowMs}), to_cell('r005', 'q', ${LONG_MAX}, '${value}'), to_cell('r009', 'z', ${nowMs})]`;
  const plain = `create T, 'd'; fill T, 'd', 1..9, 'v', ${nowMs}`;
  const planted: Record<string, [onSource: string, onTarget: string]> = {
    largest: [`${plain}; ${loadLargest('one')}`, `${plain}; ${loadLargest('other')}`],
    largest_ttl: [`${withTtl(86_400)}; ${loadLargest('one')}`, `${withTtl(86_400)}; ${loadLargest('other')}`],
    tagged: [`${plain}; mutate T, to_put('r005', 'v5', ${nowMs}).setTTL(10**15)`, plain],
    shorter: [`${withTtl(86_400)}; fill T, 'd', 10..10, 'v', ${nowMs - 7_200_000}`, withTtl(3_600)],
  };
  const tables = Object.keys(planted);
  await Promise.all([
    onBoth('expiring', withTtl(3_600)),
    ...Object.entries(planted).flatMap(([qualifier, lines]) =>
      [source, target].map((shell, side) => shell.run(toLine(qualifier, `${lines[side]}; flush_regions T`))),
    ),
  ]);
  for (const qualifier of tables)
    expect(new Set(await onBoth(qualifier, qualifier === 'tagged' ? 'tags T' : 'cells T')).size).toBe(2);

  await source.run(toLine('expiring', `fill T, 'd', 10..10, 'v', ${Date.now() - 3_600_000 + 110_000}`));
  const byAgents = await compare([...tables, 'expiring']);
  for (const qualifier of [...tables, 'expiring'])
    expect.soft(byAgents[qualifier]).toMatchObject({ table: toTable(qualifier), method: 'agents', differentRows: 1 });
  const byFiles = await compare(['largest_ttl', 'tagged'], { by: 'files' });
  expect
    .soft(Object.values(byFiles))
    .toMatchObject([1, 1].map((differentRows) => ({ method: 'files', differentRows })));
  const byJobs = await compare(['largest', 'largest_ttl'], { agentCompareCells: 0 });
  expect.soft(Object.values(byJobs)).toMatchObject([1, 1].map((differentRows) => ({ method: 'jobs', differentRows })));
}, 400_000);

test('equal files do not pass for equal rows where a server reads them differently', async () => {
  const filled = `create T, ${SMALL_BLOCKS}; fill T, 'd', 1..100, 'v', 3; flush_regions T`;
  const planted = {
    // The server skips a marker, depending on the blocks of its file (HB248).
    decoded_marker: `${filled}; put_unnamed T, 1..100, 9; put_unnamed T, 1..100, 10; clone_table T, C; flush_deletes T, 1..100, 5; (1..100).each_slice(20) { |rows| flush_deletes C, rows, 5 }`,
    common_marker: `${filled}; flush_deletes T, 1..100, 5; clone_table T, C; put_unnamed T, 1..100, 20; put_unnamed T, 1..100, 21; put_unnamed C, 1..100, 20, false; put_unnamed C, 1..100, 21`,
    // The links of the clone all get the sequence ID 1, so the smaller file counts as the newer one (HB272).
    c_SeqId_1_a: `create T, ${SMALL_BLOCKS}; fill T, 'd', 20..29, 'old', 5; flush_regions T; fill T, 'd', 1..100, 'new', 5; flush_regions T; clone_table T, C`,
  };
  const compareClone = async (qualifier: string) =>
    (await compare([qualifier], { target: 'old', targetTable: `${toTable(qualifier)}_2`, by: 'files' }))[qualifier];
  const judged = Object.entries(planted).map(async ([qualifier, line]) => {
    await source.run(toLine(qualifier, line));
    const isEqual = await source.run(toLine(qualifier, 'cells(T) == cells(C)'));
    const found = await compareClone(qualifier);
    expect
      .soft({ isEqual, ...found })
      .toMatchObject({ table: toTable(qualifier), isEqual: 'false', method: 'files', result: 'different' });
  });
  await Promise.all(judged);

  await source.run(toLine('rotten', `${filled}; clone_table T, C; report_corrupt T`));
  expect.soft((await compareClone('rotten')).files?.hashedBytes).toBeGreaterThan(0);
  await source.run(toLine('rotten', 'disable C; drop C; disable T; drop T'));
}, 400_000);

test('a copy keeps the TTL of a cell, and compares the cells of families that it renames', async () => {
  const copy = (qualifier: string, fields: object = {}) => {
    const tables = { tables: [toTable(qualifier)], targetTable: `${toTable(qualifier)}_2` };
    return runWorkflow(bench, 'copyTables', { source: 'old', target: 'old', ...tables, ...fields });
  };
  const twoFamilies = "create T, 'd', 'e'; %w[d e].each { |family| fill T, family, 1..9, family, 1000 }";
  await Promise.all([
    source.run(toLine('own_ttl', "create T, 'd'; mutate T, to_put('r001', 'v', 1000).setTTL(10**15)")),
    source.run(toLine('renamed', twoFamilies)),
    source.run(toLine('covered', `${twoFamilies}; create C, 'a', 'z'; fill C, 'z', 5..5, 'newer', 2000`)),
  ]);
  const families = ['d:z', 'e:a'];
  const [kept, renamed, covered] = await Promise.allSettled([
    copy('own_ttl'),
    copy('renamed', { families }),
    readFailure(copy('covered', { families, intoExisting: true })),
  ]);
  expect
    .soft([kept, renamed])
    .toMatchObject([1, 18].map((cells) => ({ value: { tables: [{ compared: 'equal', cells }] } })));
  expect.soft(await source.run(toLine('own_ttl', '[tags(T).empty?, tags(T) == tags(C)]'))).toBe('[false, true]');
  expect.soft(covered).toMatchObject({ value: { message: expect.stringContaining('1 row differs') } });
}, 400_000);
