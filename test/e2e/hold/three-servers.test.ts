import { test } from 'vitest';
import { expectUnnoticedMoves } from './move-stock-clients.ts';

test('stock clients notice no cutover and no rollback: three servers', { timeout: 1_200_000 }, () =>
  expectUnnoticedMoves({ regionServers: 3 }),
);
