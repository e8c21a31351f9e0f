import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toPlainLine } from '../../../../workflows/contract/plain-text.ts';
import { toShellWord } from '../../../../workflows/contract/shell-words.ts';
import { hostileText } from '../../../support/hostile-text.ts';

test.each([
  ['migrate-dc-exit-1/shop:orders', 'migrate-dc-exit-1/shop:orders'],
  ["ann's move", String.raw`'ann'\''s move'`],
  ['a\nb', String.raw`$'a\x0Ab'`],
])('toShellWord: %j is typed as %s', (text, word) => {
  expect(toShellWord(text)).toBe(word);
});

test('toShellWord: bash reads the printed word as exactly the text', async () => {
  const texts = (await fc.sample(hostileText, { numRuns: 300 })).filter((text) => !text.includes('\0'));
  const printed = toPlainLine(texts.map(toShellWord).join(' '));
  const read = execFileSync('bash', ['-c', String.raw`printf '%s\0' ${printed}`], { encoding: 'utf8' });
  expect(read.split('\0').slice(0, -1)).toEqual(texts);
});
