import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { escapeHtml } from '../../../../client/render/html.ts';
import { toPlainLine } from '../../../../workflows/contract/plain-text.ts';
import { ACTIVE_CHARACTER, hostileText } from '../../../support/hostile-text.ts';

test('escapeHtml: any text appears as one plain line, in an element and in an attribute', async () => {
  await fc.assert(
    fc.property(hostileText, (text) => {
      const html = escapeHtml(text);
      expect(html).not.toMatch(/[<>"']|&(?!#\d+;)/);
      expect(html).not.toMatch(ACTIVE_CHARACTER);
      expect(html.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(Number(code)))).toBe(toPlainLine(text));
    }),
  );
});
