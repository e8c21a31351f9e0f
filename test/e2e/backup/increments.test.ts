import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { newNamespace, openClusters } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, runWorkflow, sharedSandbox } from '../support.ts';
import { dropNamespaces, makeOwnRoots, removeOwnRoots } from './own-roots.ts';

const SPREAD = join(import.meta.dirname, '../../bench/estate/spread-files.rb');
const FILES = 210;
const namespace = newNamespace();
const { clusters } = sharedSandbox();
let opened;
let roots;

beforeAll(async () => {
  opened = openClusters(sharedSandbox().clustersFile);
  roots = await makeOwnRoots(sharedSandbox(), namespace);
  const hbase = join(clusters.new.binDir, 'hbase');
  await runProgramOrFail([hbase, 'org.jruby.Main', SPREAD, namespace, `${FILES}`, `${FILES}`], { timeoutMs: 300_000 });
});
afterAll(async () => {
  await dropNamespaces(opened.cluster('new'), [namespace]);
  await removeOwnRoots(roots, opened.cluster('new'));
  await opened[Symbol.asyncDispose]();
});

test.each([
  ['own', `${namespace}:t0`],
  ['s3', `${namespace}:t1`],
])('a later backup into %s copies the new file, and replaces a deleted and a truncated copy', async (root, table) => {
  await using bench = await openBench(roots.sandbox, namespace);
  await using shell = openPlainClient(clusters.new);
  const cluster = opened.cluster('new');
  const rootUri = roots.uris[root];
  const request = { cluster: 'new', root, tables: [table], set: namespace };
  await runWorkflow(bench, 'backUpTables', request);
  expect(await runWorkflow(bench, 'backUpTables', request)).toMatchObject({ newBytes: 0, skippedFiles: FILES });

  const [deleted, shortened, ...kept] = (await cluster.listRoot(rootUri)).files;
  for (const { path } of [deleted, shortened]) await cluster.files.remove(`${rootUri}/${path}`);
  await cluster.files.create(`${rootUri}/${shortened.path}`, 'short');
  const cells = await shell.run(`enable '${table}'; put '${table}', 'z', 'a:a', 'new'`, `digest_cells '${table}'`);
  const third = await runWorkflow(bench, 'backUpTables', request);
  expect(third).toMatchObject({ files: FILES + 1, skippedFiles: FILES - 2 });
  expect(third.newBytes).toBe(kept.reduce((left, { bytes }) => left - bytes, third.bytes));
  expect((await cluster.listRoot(rootUri)).files).toEqual(expect.arrayContaining(kept));

  await shell.run(`disable '${table}'; drop '${table}'`, 'plain_admin.runCleanerChore');
  await runWorkflow(bench, 'restoreTables', request);
  expect(await shell.run(`digest_cells '${table}'`)).toBe(cells);
});
