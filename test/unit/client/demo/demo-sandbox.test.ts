import { expect, test } from 'vitest';
import { withoutRepeats } from '../../../../client/demo/demo-sandbox.ts';

test('the start of a demo: prints a line again only if more than its seconds have changed', () => {
  const printed: string[] = [];
  const lines = ['old: starting (1 s)', 'old: 90 MB left (2 s)', 'old: starting (6 s)', 'old: 40 MB left (7 s)'];
  lines.forEach(withoutRepeats((line) => printed.push(line)));
  expect(printed).toEqual(['old: starting (1 s)', 'old: 90 MB left (2 s)', 'old: 40 MB left (7 s)']);
});
