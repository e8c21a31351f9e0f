import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { LINES, runScript } from './run-script.ts';

const KINDS = ['plain', 'compressed', 'encrypted', 'both'];

test.each(LINES)("a copy of a WAL of HBase %s has only the set's tables, and stays encrypted", async (line) => {
  await using run = await runScript(line, 'filter-wals.rb');
  expect(run.told).toEqual(KINDS.map((kind) => ({ kind, told: 3_001, read: 3_001, isSame: true })));
  const read = (name) => readFile(path.join(run.path, name), 'latin1');
  for (const kind of KINDS) {
    const [original, copy] = await Promise.all([read(`${kind}.1`), read(`root/${kind}.1`)]);
    expect(copy, kind).not.toMatch(/salary-|hr:pay/);
    expect(copy.includes('order-0'), kind).toBe(original.includes('order-0'));
    expect(copy.length / original.length, kind).toBeCloseTo(0.5, 1);
  }
  expect(await read('encrypted.1')).not.toContain('order-0');
});
