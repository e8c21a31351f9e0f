import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { UNUSUAL_CONTENTS } from '../../support/unusual-tables.ts';
import { openBench } from '../support.ts';
import { moveUnusualTables } from './move-unusual-tables.ts';

const timeout = 1_200_000;

test(
  'unusual names, cells and states of tables: one migration from 2.6.1 to 2.6.1 moves what plan does not refuse',
  { timeout },
  async () => {
    await using sandbox = await startSandbox({ pair: '2.6.1:2.6.1', pinnedTemporal: true });
    await using bench = await openBench(sandbox.description, 'odd');
    expect(await moveUnusualTables(bench, 'contents', UNUSUAL_CONTENTS)).toBeGreaterThan(40);
  },
);
