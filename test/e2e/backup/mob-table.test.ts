import { expect, test } from 'vitest';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, runWorkflow, sharedSandbox } from '../support.ts';
import { makeOwnRoots } from './own-roots.ts';

test('a restored MOB table in the default namespace is backed up at once, with stock cleaners (HB277)', async () => {
  const set = newNamespace();
  await using shell = openPlainClient(sharedSandbox().clusters.new);
  await using bench = await openBench((await makeOwnRoots(sharedSandbox(), set)).sandbox, set);
  const tables = [set, `${set}_back`, `${set}_back_back`];
  await shell.run(
    `create '${set}', { NAME => 'd', IS_MOB => true, MOB_THRESHOLD => 100 }`,
    `fill '${set}', 'd', 1..5, 'a' * 5_000`,
  );
  const cells = await shell.run(`digest_cells '${set}'`);
  for (const table of tables.slice(0, 2)) {
    const request = { cluster: 'new', root: 'own', set, tables: [table] };
    await runWorkflow(bench, 'backUpTables', request);
    await runWorkflow(bench, 'restoreTables', { ...request, as: { suffix: '_back' } });
    expect(await shell.run(`digest_cells '${table}_back'`)).toBe(cells);
  }
  await shell.run(...tables.map((table) => `disable '${table}'; drop '${table}'`));
});
