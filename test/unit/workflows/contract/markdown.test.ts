import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toMarkdownCode, toMarkdownSummary, toMarkdownText } from '../../../../workflows/contract/markdown.ts';
import { shorten } from '../../../../workflows/contract/plain-text.ts';
import { hostileText } from '../../../support/hostile-text.ts';
import { readMarkdown } from '../../../support/read-markdown.ts';

const visibleText = hostileText.filter((text) => shorten(text) !== '');
const isText = (kind: string) => kind === 'text' || kind === 'inlineCode';

test.each([
  ['at the start of a paragraph', '', ['root', 'paragraph']],
  ['at the start of an item', '- ', ['root', 'list', 'listItem', 'paragraph']],
])('toMarkdownText: %s a reader sees the text, and no markup', async (_, before, frame) => {
  await fc.assert(
    fc.property(visibleText, async (given) => {
      const { kinds, text } = await readMarkdown(`${before}${toMarkdownText(given)}`);
      expect(kinds.filter((kind) => !isText(kind))).toEqual(frame);
      expect(text).toBe(shorten(given));
    }),
  );
});

test('toMarkdownText: ordinary words and names are left alone, since some views show the source', () => {
  const text = 'restore shop:order_items from 20261121T071500Z-k3x9 (try 2), 1.5 s';
  expect(toMarkdownText(text)).toBe(text);
});

test('toMarkdownText: options and JSON survive the typography of the Web UI, so they can be pasted', () => {
  expect(toMarkdownText('send resume with {"code": "rejected"}, or add --force')).toBe(
    'send resume with `{"code": "rejected"}`, or add \\--force',
  );
});

test('toMarkdownCode: no text can break out of the code span', async () => {
  await fc.assert(
    fc.property(visibleText, async (given) => {
      expect(await readMarkdown(`a ${toMarkdownCode(given)} b`)).toEqual({
        kinds: ['root', 'paragraph', 'text', 'inlineCode', 'text'],
        text: `a ${shorten(given)} b`,
      });
    }),
  );
});

test('toMarkdownSummary: fits 200 bytes, and the cut leaves no markup open', async () => {
  expect(toMarkdownSummary('ä'.repeat(150))).toBe(`${'ä'.repeat(98)}…`);
  await fc.assert(
    fc.property(visibleText, async (given) => {
      const summary = toMarkdownSummary(given.repeat(30));
      expect(Buffer.byteLength(summary)).toBeLessThanOrEqual(200);
      const { kinds } = await readMarkdown(summary);
      expect(kinds.filter((kind) => !isText(kind))).toEqual(['root', 'paragraph']);
    }),
    { numRuns: 30 },
  );
});
