import { expect, test } from 'vitest';
import { formatHeadlines } from '../../../../scripts/docs/headlines.ts';

const WAVE = '**Nine tables of 7 regions** with one family cut over.';

test('README follows the figures of the page, however its lines break', () => {
  const text = formatHeadlines(`${WAVE} In all, 1,000 to\n  2,000 writes a second were proven.`);
  expect(text).toContain('nine tables of 7 regions under a writer');
  expect(text).toContain('[1,000 to 2,000 a second]');
});

test('a figure that the page has lost is an error', () => {
  expect(() => formatHeadlines(WAVE)).toThrow('docs/sizing.md does not have');
});
