import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatCommands } from '../../../../client/render/omissions.ts';
import { wrapLine } from '../../../../client/terminal/wrap-line.ts';
import { toShellWord } from '../../../../workflows/contract/shell-words.ts';

test('a line is broken before its advice, and what follows is indented', () => {
  expect(wrapLine('  the disk is full, and stays so → free space, or resume', 45)).toEqual([
    '  the disk is full, and stays so',
    '    → free space, or resume',
  ]);
});

test.each([
  "    alter 'shop:orders', READONLY => 'true', METADATA => 'x'",
  "      set_quota TYPE => THROTTLE, TABLE => 'shop:orders', LIMIT => '9000req/sec'",
])('a command of the HBase shell is never broken: %s', (line) => {
  expect(wrapLine(line, 20)).toEqual([line]);
});

test("a finding's commands are indented further than the rest of its wrapped text", () => {
  const lines = ['  left out: the quotas, the group → set them', ...formatCommands({ commands: ["grant 'app', 'R'"] })];
  expect(lines.flatMap((line) => wrapLine(line, 25))).toEqual([
    '  left out: the quotas,',
    '    the group → set them',
    "      grant 'app', 'R'",
  ]);
});

test('a command stays on one line whatever its arguments are, and no word is lost', async () => {
  const id = fc.string({
    unit: fc.constantFrom('a', ' ', ';', ',', '.', ':', '(', ')', "'", '"', '`', '→'),
    minLength: 1,
  });
  await fc.assert(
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
