import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { shorten, toChatText, toJsonText, toPlainLine } from '../../../../workflows/contract/plain-text.ts';
import { ACTIVE_CHARACTER, hostileText } from '../../../support/hostile-text.ts';

describe('toPlainLine', () => {
  test.each([
    ['a line break with its indentation', 'no\r\n  approved', 'no approved'],
    ['the line breaks of Unicode', 'a\u2028b\u2029c\x85d', 'a b c d'],
    ['an escape', 'ann\x1b[31m', String.raw`ann\x1B[31m`],
    ['a C1 control', '\x9b2J', String.raw`\x9B2J`],
    ['a change of text direction', 'ann\u202essob', String.raw`ann\u202Essob`],
    ['a zero-width character', 'b\u200boss', String.raw`b\u200Boss`],
  ])('makes %s harmless', (_, text, shown) => {
    expect(toPlainLine(text)).toBe(shown);
  });

  test.each(['  two  columns', 'Jörg 用户 שלום', '👩\u200d💻 می\u200cخواهم', String.raw`a\x00`])('keeps %s', (text) => {
    expect(toPlainLine(text)).toBe(text);
  });

  test('leaves no terminal control character, and is idempotent', async () => {
    await fc.assert(
      fc.property(hostileText, (text) => {
        const line = toPlainLine(text);
        expect(line).not.toMatch(ACTIVE_CHARACTER);
        expect(toPlainLine(line)).toBe(line);
      }),
    );
  });
});

test('shorten: returns one plain line within the limit, and never cuts a character in two', async () => {
  expect(shorten('  a   b\nc ', 5)).toBe('a b c');
  expect(shorten('abc🙂def', 5)).toBe('abc…');
  await fc.assert(
    fc.property(hostileText, fc.integer({ min: 1, max: 30 }), (text, most) => {
      const line = shorten(text, most);
      expect(line.length).toBeLessThanOrEqual(most);
      expect(line).not.toMatch(ACTIVE_CHARACTER);
      expect(line).not.toMatch(/\p{Cs}/u);
    }),
  );
});

test('toJsonText: keeps the exact text, and escapes terminal control characters', async () => {
  await fc.assert(
    fc.property(hostileText, (text) => {
      const json = toJsonText({ [text]: text });
      expect(JSON.parse(json)).toEqual({ [text]: text });
      expect(json).not.toMatch(ACTIVE_CHARACTER);
    }),
  );
});

test.each([
  ['<!channel> <@U1> @here', '< !channel> < @U1> @ here'],
  ['<http://127.0.0.1/x|approve> <img src=x>', '< http://127.0.0.1/x|approve> < img src=x>'],
  ['![approve](http://127.0.0.1/x)', '![approve] (http://127.0.0.1/x)'],
  ['[OK] shop:a_b of ann@example.test:\n free <5 %', '[OK] shop:a_b of ann@example.test: free <5 %'],
])('toChatText: disarms the mentions and disguised links in %j', (text, shown) => {
  expect(toChatText(text)).toBe(shown);
});
