import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatRowKey, parseRowKey } from '../../../../../workflows/contract/requests/row-key.ts';

describe('row keys', () => {
  test.each([
    ['user-1', '757365722d31'],
    [String.raw`a\x00\xFFb`, '6100ff62'],
    ['ä', 'c3a4'],
    [String.raw`a\b`, undefined],
    [String.raw`a\x0`, undefined],
  ])('%s is parsed as %s', (text, hex) => {
    expect(parseRowKey(text)).toBe(hex);
  });

  test('every key is the same after it was formatted and parsed', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1 }), (bytes) => {
        const hex = Buffer.from(bytes).toString('hex');
        const text = formatRowKey(hex);
        expect(text).toMatch(/^[\x21-\x7e]+$/);
        expect(parseRowKey(text)).toBe(hex);
      }),
    );
  });
});
