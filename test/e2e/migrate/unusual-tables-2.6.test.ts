import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { openBench } from '../support.ts';
import { moveUnusualTables } from './move-unusual-tables.ts';

const timeout = 2_400_000;

test('unusual tables: one migration from 2.6.1 to 2.6.1 moves what plan does not refuse', { timeout }, async () => {
  await using sandbox = await startSandbox({ pair: '2.6.1:2.6.1', pinnedTemporal: true });
  await using bench = await openBench(sandbox.description, 'odd');
  expect(await moveUnusualTables(bench)).toBeGreaterThan(60);
});
