import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import pLimit from 'p-limit';
import { expect } from 'vitest';
import type { HBaseCluster, TableDescription } from '../../../activities/hbase/cluster.ts';
import { JRUBY } from '../../../activities/hbase/jruby.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { splitTableName } from '../../../workflows/contract/names.ts';
import type { Finding } from '../../../workflows/contract/findings.ts';
import {
  type MadeTable,
  PLAIN_CELLS,
  PLAIN_FAMILY,
  toLastingSchema,
  type UnusualCell,
  type UnusualTable,
} from '../../support/unusual-table.ts';
import { openClusters } from '../hbase/open-clusters.ts';
import { ACCEPTED, approveWhenReady, type Bench, readFailure, waitForGateWithoutBlockedTable } from '../support.ts';

const SCRIPT = path.join(import.meta.dirname, 'unusual-cells.rb');
const LATE_CELL: UnusualCell = { row: '55', value: '77' };
const atOnce = pLimit(6);

interface Case extends UnusualTable {
  table: string;
}

function toCase(one: UnusualTable): Case {
  return { ...one, table: one.table ?? `shop:${one.name.replaceAll(/[^A-Za-z0-9]+/g, '-')}` };
}

/** Creates the tables, and moves those that `plan` does not refuse in one migration. Returns how many were moved. */
export async function moveUnusualTables(bench: Bench, runName: string, tables: UnusualTable[]): Promise<number> {
  const cases = tables.filter(({ only }) => only !== 'model').map(toCase);
  const { clusters, clustersFile } = bench.sandbox;
  await using opened = openClusters(clustersFile);
  const [source, target] = [opened.cluster('old'), opened.cluster('new')];
  await makeTables(
    source,
    clusters.old,
    cases.map(({ table, make }) => ({ table, make })),
  );
  const existing = cases.flatMap(({ table, onTarget }) => (onTarget ? [{ table, make: onTarget }] : []));
  await makeTables(target, clusters.new, existing);

  const isRefused = ({ targetHolds }: Case): boolean => targetHolds === 'untouched';
  const [refused, moved] = [cases.filter(isRefused), cases.filter((one) => !isRefused(one))];
  const findings = await plan(bench, refused, moved);
  expect(cases.map((one) => sayOf(one, findings))).toEqual(
    cases.map(({ name, planSays }) => [name, planSays.toSorted()]),
  );

  // The cutover labels the tables that it leaves, so their schemas are read before it.
  const schemas = await Promise.all(moved.map(({ table }) => atOnce(() => source.readTable(table))));
  await migrate(bench, runName, moved);
  // The run has disabled the tables that it has moved, so each of these calls fails if it has not.
  const live = moved.filter(({ make }) => !make.disabled);
  await Promise.all(live.map(({ table }) => atOnce(() => source.enableTable(table))));
  const held = { old: await readCells(clusters.old, moved), new: await readCells(clusters.new, moved) };
  // A run takes minutes, so the test reports every table that is wrong.
  for (const [at, one] of moved.entries()) {
    const cells = held.new.get(one.table) ?? [];
    expect.soft([one.name, cells]).toEqual([one.name, held.old.get(one.table) ?? []]);
    expect.soft([one.name, cells.length]).toEqual([one.name, Number(one.targetHolds) + 1]);
    expectSameSchema(one, schemas[at], await target.readTable(one.table));
  }
  const onTarget = await target.listTables();
  for (const { table, onTarget: before } of refused)
    expect.soft([table, onTarget.includes(table)]).toEqual([table, before !== undefined]);
  return moved.length;
}

type Member = Bench['sandbox']['clusters']['old'];

async function makeTables(
  cluster: HBaseCluster,
  member: Member,
  made: { table: string; make: MadeTable }[],
): Promise<void> {
  const existing = await cluster.listNamespaces();
  const wanted = new Set(made.map(({ table }) => splitTableName(table).namespace));
  for (const namespace of wanted) if (!existing.includes(namespace)) await cluster.createNamespace(namespace);
  const created = await Promise.allSettled(
    made.map(({ table, make }) => atOnce(() => createTable(cluster, table, make))),
  );
  expect(created.flatMap((one) => (one.status === 'rejected' ? [String(one.reason)] : []))).toEqual([]);
  const cells = made.flatMap(({ table, make }) =>
    [...(make.cells ?? PLAIN_CELLS), ...(make.finish ? [{ row: '44', type: make.finish }] : [])].map((cell) =>
      formatCell(table, make, cell),
    ),
  );
  if (cells.length > 0) await runCells(member, 'write', cells);
  await Promise.all(
    made.map(({ table, make: { disabled, attributes } }) =>
      atOnce(async () => {
        if (attributes?.['READONLY'] === 'true') await cluster.alterTable(table, { readOnly: true });
        if (disabled) await cluster.disableTable(table);
      }),
    ),
  );
}

function createTable(cluster: HBaseCluster, table: string, made: MadeTable): Promise<void> {
  const { families = [PLAIN_FAMILY], splitKeys = ['80'], attributes = {} } = made;
  const { READONLY: _late, ...others } = attributes;
  return cluster.createTable({ table, families, splitKeys, attributes: others });
}

function formatCell(
  table: string,
  { families = [PLAIN_FAMILY] }: MadeTable,
  cell: Omit<UnusualCell, 'type'> & { type?: string },
): string {
  const { row, type = 'put', family = families[0]?.name, qualifier = '61', timestampMs = '-', value = '01' } = cell;
  return [table, type, row, family, qualifier, timestampMs, value].join('\t');
}

async function runCells({ binDir }: Member, action: 'write' | 'read', lines: string[]): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'unusual-cells-'));
  try {
    const file = path.join(folder, 'lines');
    await writeFile(file, `${lines.join('\n')}\n`);
    return await runProgramOrFail([path.join(binDir, 'hbase'), ...JRUBY, SCRIPT, action, file], { timeoutMs: 300_000 });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function readCells(member: Member, cases: Case[]): Promise<Map<string, string[]>> {
  const printed = await runCells(
    member,
    'read',
    cases.map(({ table }) => table),
  );
  const lines = printed.split('\n').filter((line) => line.includes('\tput\t'));
  return Map.groupBy(lines, (line) => line.split('\t')[0] ?? '');
}

/** Findings of tables: of those that are refused by the failure, of the others by the plan. */
async function plan(
  bench: Bench,
  refused: Case[],
  moved: Case[],
): Promise<Pick<Finding, 'level' | 'code' | 'table'>[]> {
  const request = (cases: Case[]) => ({ source: 'old', target: 'new', tables: cases.map(({ table }) => table) });
  const failure = await readFailure(bench.hbase.planMigration(request(refused)));
  const [{ problems }] = failure.details as [{ problems: { field: Finding['code'] }[] }];
  const stopping = problems.map(({ field }) => {
    const [code, table = ''] = field.split(' ') as [Finding['code'], string?];
    return { level: 'error' as const, code, table };
  });
  const { plan: planned } = await bench.hbase.planMigration(request(moved));
  return [...stopping, ...planned.findings];
}

function sayOf({ name, table }: Case, findings: Pick<Finding, 'level' | 'code' | 'table'>[]): [string, string[]] {
  const own = findings.filter((finding) => finding.table === table);
  return [name, own.map(({ level, code }) => `${level} ${code}`).toSorted()];
}

async function migrate(bench: Bench, runName: string, moved: Case[]): Promise<void> {
  const warnings = moved.flatMap(({ planSays }) => planSays.filter((said) => said.startsWith('warn ')));
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: moved.map(({ table }) => table),
    name: runName,
    // Over 40 tables, some with cells of megabytes, are compared whole inside the fence: more than the default bound is meant for.
    cutover: { maxWritePause: '10m', switchClients: 'switch-writers' },
    acceptWarnings: [...ACCEPTED, ...new Set(warnings.map((said) => said.slice('warn '.length)))],
  });
  await waitForGateWithoutBlockedTable(bench, workflowId, 780_000);
  const late = moved.map(({ table, make }) => formatCell(table, make, LATE_CELL));
  await runCells(bench.sandbox.clusters.old, 'write', late);
  await approveWhenReady(bench, workflowId);
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
}

function expectSameSchema({ name, make }: Case, before?: TableDescription, after?: TableDescription): void {
  // A newer line gives a family more attributes, with their defaults.
  expect.soft([name, toLastingSchema(after)]).toMatchObject([name, toLastingSchema(before)]);
  expect.soft([name, after?.attributes]).toMatchObject([name, make.attributes ?? {}]);
  expect.soft(Object.keys(after?.attributes ?? {}), name).not.toContain('temporal-hbase.moved');
}
