import { expect, test } from 'vitest';
import { describeWork, hasOwnWords } from '../../../../client/render/progress.ts';

test.each([
  [{ step: 'importFromRoot', table: 'shop:a', phase: 'import' }, 'shop:a: importing'],
  [{ step: 'settleNotes', phase: 'settling root-lease' }, 'cleaning up'],
  [{ step: 'moveToTrash', phase: 'moving files to the trash: 2 of 9' }, 'moving files to the trash: 2 of 9'],
])('describeWork: %j has no name of a step', (progress, words) => {
  expect(describeWork(progress)).toBe(words);
});

test('hasOwnWords: not while a step only repeats its name', () => {
  const step = 'importFromRoot';
  expect(hasOwnWords({ step, phase: 'import from root' })).toBe(false);
  expect(hasOwnWords({ step, phase: 'import from root; old has not answered' })).toBe(true);
});
