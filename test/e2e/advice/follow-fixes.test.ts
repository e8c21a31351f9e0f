import { WorkflowFailedError } from '@temporalio/client';
import type { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import type { FailureDetails } from '../../../workflows/contract/failures.ts';
import type { Finding } from '../../../workflows/contract/findings.ts';
import { makeOwnRoots } from '../backup/own-roots.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { type Bench, openBench, openSharedBench, runWorkflow, sharedSandbox } from '../support.ts';
import { TRIED_FIXES } from './tried-fixes.ts';

type Said = Pick<Finding, 'code' | 'message' | 'fix'>;

/** The findings of a plan, or of the failure that has stopped it. */
async function readFindings(bench: Bench, type: string, request: object): Promise<Said[]> {
  try {
    return (await runWorkflow<{ plan: { findings: Finding[] } }>(bench, type, request)).plan.findings;
  } catch (error) {
    const failure = error instanceof WorkflowFailedError ? (error.cause as ApplicationFailure) : undefined;
    if (failure?.type !== 'preflight.failed') throw error;
    const [{ problems = [] }] = failure.details as [FailureDetails];
    return problems.map(({ field, ...problem }) => ({ ...problem, code: field.split(' ')[0] ?? '' }));
  }
}

/** A command in backticks, or else what follows the colon. */
function toCommand({ fix = '' }: Said): string {
  return /`(alter [^`]+)`/.exec(fix)?.[1] ?? fix.slice(fix.indexOf(': ') + 2);
}

// Only HBase 2.6 has file trackers, so it is the source.
const PAIR = { source: 'new', target: 'old' } as const;

const PLANS = {
  migration: (tables: string[]) => ['planMigration', { ...PAIR, tables }] as const,
  copy: (tables: string[]) => ['planOperation', { type: 'copyTables', request: { ...PAIR, tables } }] as const,
  import: (tables: string[], chain: string) =>
    ['planOperation', { type: 'importTables', request: { cluster: 'old', root: 'own', chain, tables } }] as const,
};

test('the fix of each finding about a table: ends the finding, and changes no cell', async () => {
  const namespace = newNamespace();
  await using bench = await openBench((await makeOwnRoots(sharedSandbox(), namespace)).sandbox, namespace);
  await using source = openPlainClient(bench.sandbox.clusters.new);
  await using target = openPlainClient(bench.sandbox.clusters.old);
  const cases = TRIED_FIXES.map((fix) => ({ ...fix, table: `${namespace}:${fix.code}` }));
  const toLine = (line: string, table: string) =>
    line.replaceAll('$T', `'${table}'`).replaceAll('$N', `'${namespace}'`);
  const readAll = () => Promise.all(cases.map(({ table }) => source.readCells(table)));
  await Promise.all([source, target].map((shell) => shell.run(`create_namespace '${namespace}'`)));
  await Promise.all(cases.map(({ table }) => source.run(toLine("create $T, 'd'; fill $T, 'd', 1..20", table))));
  const before = await readAll();
  const tablesOf = (command: string) => cases.filter(({ of }) => of === command).map(({ table }) => table);
  await Promise.all(
    cases.flatMap(({ table, onSource = '', onTarget = '' }) => [
      source.run(toLine(onSource, table)),
      target.run(toLine(onTarget, table)),
    ]),
  );
  await runWorkflow(bench, 'exportTables', {
    cluster: 'new',
    root: 'own',
    chain: namespace,
    tables: tablesOf('import'),
  });
  const planAll = async () => {
    const plans = Object.entries(PLANS).map(([command, toPlan]) =>
      readFindings(bench, ...toPlan(tablesOf(command), namespace)),
    );
    const findings = (await Promise.all(plans)).flat();
    const isAbout = ({ code, message }: Said, table: string) =>
      message.includes(code.startsWith('namespace.') ? namespace : table);
    return cases.map(({ code, table }) => findings.find((one) => one.code === code && isAbout(one, table)));
  };

  const found = await planAll();
  expect(found.map((one) => one?.code)).toEqual(cases.map(({ code }) => code));
  await Promise.all(
    cases.map(({ at, means, table }, index) =>
      ({ source, target })[at].run(means ? toLine(means, table) : toCommand(found[index]!)),
    ),
  );

  expect((await planAll()).filter((one) => one !== undefined)).toEqual([]);
  expect(await readAll()).toEqual(before);
});

test('family.mob: `copy` moves the values themselves, and the source keeps them', async () => {
  await using bench = await openSharedBench();
  await using source = openPlainClient(bench.sandbox.clusters.new);
  await using target = openPlainClient(bench.sandbox.clusters.old);
  const table = `${newNamespace()}:documents`;
  await source.run(
    `create_namespace '${table.split(':')[0]}'`,
    `create '${table}', { NAME => 'd', IS_MOB => true, MOB_THRESHOLD => 1000 }; fill '${table}', 'd', 1..5, 'x' * 5000; flush '${table}'`,
  );
  const before = await source.readCells(table);
  const findings = await readFindings(bench, ...PLANS.migration([table]));
  expect(findings.find(({ code }) => code === 'family.mob')?.fix).toContain('move it with `temporal-hbase copy`');

  await runWorkflow(bench, 'copyTables', { ...PAIR, tables: [table] });
  expect([await source.readCells(table), await target.readCells(table)]).toEqual([before, before]);
});

test('restore.needs-snapshot: after its commands the table has no references left', async () => {
  await using bench = await openSharedBench();
  await using shell = openPlainClient(bench.sandbox.clusters.new);
  const set = newNamespace();
  const [table, clone] = [`${set}:t`, `${set}:t_copy`];
  await shell.run(
    `create_namespace '${set}'`,
    `create '${table}', 'd', { COMPACTION_ENABLED => 'false' }; fill '${table}', 'd', 1..90; flush '${table}'`,
    `plain_admin.splitRegionAsync(regions('${table}').first.getRegionName, 'r040'.to_java_bytes).get`,
  );
  await runWorkflow(bench, 'snapshotTables', { cluster: 'new', set, tables: [table] });
  const request = { cluster: 'new', set, as: { suffix: '_copy' } };
  const findings = await readFindings(bench, 'planOperation', { type: 'restoreSnapshot', request });
  const finding = findings.find(({ code }) => code === 'restore.needs-snapshot')!;
  await runWorkflow(bench, 'restoreSnapshot', { ...request, acceptWarnings: [finding.code] });
  expect(await shell.run(`count_references '${clone}'`)).toBe('2');

  await shell.run(toCommand(finding));
  // A region keeps its compacted files in its folder until it closes, or for two minutes.
  const countAfterReopening = () =>
    shell.run(
      `sleep 0.2 until plain_admin.getCompactionState(table_name('${clone}')).to_s == 'NONE'`,
      `disable '${clone}'; enable '${clone}'; count_references '${clone}'`,
    );
  await expect.poll(countAfterReopening, { timeout: 60_000 }).toBe('0');
  expect(await shell.readCells(clone)).toEqual(await shell.readCells(table));
});
