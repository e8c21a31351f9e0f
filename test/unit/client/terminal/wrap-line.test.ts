import fc from 'fast-check';
import { expect, test } from 'vitest';
import { wrapLine } from '../../../../client/terminal/wrap-line.ts';
import { toShellWord } from '../../../../workflows/contract/shell-words.ts';

test('a line is broken before its advice, and what follows is indented', () => {
  expect(wrapLine('  the disk is full, and stays so → free space, or resume', 45)).toEqual([
    '  the disk is full, and stays so',
    '    → free space, or resume',
  ]);
});

test('a command of the HBase shell is never broken', () => {
  const line = "    alter 'shop:orders', READONLY => 'true', METADATA => 'x'";
  expect(wrapLine(line, 20)).toEqual([line]);
});

test('a command stays on one line whatever its arguments are, and no word is lost', () => {
  const id = fc.string({
    unit: fc.constantFrom('a', ' ', ';', ',', '.', ':', '(', ')', "'", '"', '`', '→'),
    minLength: 1,
  });
  fc.assert(
    fc.property(id, fc.integer({ min: 10, max: 120 }), (workflowId, maxLength) => {
      const command = `temporal-hbase resume ${toShellWord(`w${workflowId}`)} --what disk`;
      const line = `the table's disk is full (91 %), so it waits → free space; or ${command}`;
      const lines = wrapLine(line, maxLength);
      expect(lines.some((one) => one.includes(command))).toBe(true);
      expect(lines.map((one, at) => (at === 0 ? one : one.slice(2))).join(' ')).toBe(line);
    }),
    { numRuns: 1_000 },
  );
});
