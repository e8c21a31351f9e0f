import { expect, test } from 'vitest';
import { openBench, sharedSandbox } from '../support.ts';
import { moveUnusualTables } from './move-unusual-tables.ts';

const timeout = 2_400_000;

test('unusual tables: one migration from 2.4.17 to 2.6.1 moves what plan does not refuse', { timeout }, async () => {
  await using bench = await openBench(sharedSandbox(), 'odd');
  expect(await moveUnusualTables(bench)).toBeGreaterThan(60);
});
