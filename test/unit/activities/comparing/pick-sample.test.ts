import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toPlace } from '../../../../activities/comparing/pick-sample.ts';

const key = fc.uint8Array({ maxLength: 6 }).map((bytes) => Buffer.from(bytes).toString('hex'));
const part = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });

test('toPlace returns a key inside the range, nearer to its start for a smaller fraction', async () => {
  await fc.assert(
    fc.property(key, key, part, (one, other, at) => {
      const [startRow = '', last = ''] = [one, other].toSorted();
      const stopRow = last === startRow ? '' : last;
      const place = toPlace({ startRow, stopRow }, at);
      expect(place >= startRow && (stopRow === '' || place <= stopRow.padEnd(place.length, '0'))).toBe(true);
      expect(toPlace({ startRow, stopRow }, at / 4) <= place).toBe(true);
    }),
  );
});
