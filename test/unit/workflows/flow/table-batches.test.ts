import { expect, test } from 'vitest';
import { divideIntoBatches } from '../../../../workflows/flow/table-batches.ts';

const divide = (sizes: number[]) => {
  const rows = sizes.map((sizeBytes, index) => ({ table: `t${index}`, sizeBytes }));
  const batches = divideIntoBatches(rows, { rows, atOnce: 4 });
  expect(batches.flatMap(({ tables }) => tables)).toEqual(rows);
  return batches.map(({ tables }) => tables.length);
};

test('small tables fill batches of twenty', () => {
  expect(divide(Array(45).fill(0))).toEqual([20, 20, 5]);
});

test('large tables that follow each other get a batch each, so that they are copied side by side', () => {
  expect(divide([1, 1, 1e12, 1e12, 1e12, ...Array(25).fill(1)])).toEqual([2, 1, 1, 1, 20, 5]);
});
