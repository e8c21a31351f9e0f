import { expect, test } from 'vitest';
import { UNUSUAL_CONTENTS } from '../../support/unusual-tables.ts';
import { openBench, sharedSandbox } from '../support.ts';
import { moveUnusualTables } from './move-unusual-tables.ts';

const timeout = 1_200_000;

test(
  'unusual names, cells and states of tables: one migration from 2.4.17 to 2.6.1 moves what plan does not refuse',
  { timeout },
  async () => {
    await using bench = await openBench(sharedSandbox(), 'odd');
    expect(await moveUnusualTables(bench, 'contents', UNUSUAL_CONTENTS)).toBeGreaterThan(40);
  },
);
