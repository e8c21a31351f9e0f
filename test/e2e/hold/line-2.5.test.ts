import { test } from 'vitest';
import { expectUnnoticedMoves } from './move-stock-clients.ts';

test('stock clients notice no cutover and no rollback: 2.5 and 2.6.4', { timeout: 1_200_000 }, () =>
  expectUnnoticedMoves({ pair: '2.5.13:2.6.4' }),
);
