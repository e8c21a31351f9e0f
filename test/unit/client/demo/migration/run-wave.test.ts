import { expect, test } from 'vitest';
import { isApprovalDue } from '../../../../../client/demo/migration/run-wave.ts';

const after = (length: number) =>
  ({ phase: 'awaiting-approval', canCutOver: true, cutovers: Array.from({ length }) }) as const;

test('the demo: approves each attempt once, also after one that was undone, and gives up after three', () => {
  expect([isApprovalDue(after(0), 0), isApprovalDue(after(0), 1), isApprovalDue(after(1), 1)]).toEqual([
    true,
    false,
    true,
  ]);
  expect(isApprovalDue({ ...after(1), phase: 'cutting-over' }, 1)).toBe(false);
  expect(() => isApprovalDue(after(3), 3)).toThrow('3 cutovers were undone');
});
