import { expect, test } from 'vitest';
import { FILE_TRACKER, nameTracker } from '../../../../activities/restoring/fitted-schema.ts';

test.each([
  { version: '2.5.0', own: undefined, ofCluster: undefined, named: { [FILE_TRACKER]: 'DEFAULT' } },
  { version: '2.6.1', own: undefined, ofCluster: 'DEFAULT', named: { [FILE_TRACKER]: 'DEFAULT' } },
  { version: '2.4.17', own: undefined, ofCluster: undefined, named: undefined },
  { version: '2.6.1', own: 'FILE', ofCluster: undefined, named: undefined },
  { version: '2.6.1', own: undefined, ofCluster: 'FILE', named: undefined },
])('a copy with the tracker $own on $version, whose default is $ofCluster, gets $named', async (one) => {
  const toValues = (tracker) => (tracker === undefined ? {} : { [FILE_TRACKER]: tracker });
  const cluster = { readFacts: async () => ({ version: one.version, settings: toValues(one.ofCluster) }) };
  expect(await nameTracker({ attributes: toValues(one.own) }, cluster)).toEqual(one.named);
});
