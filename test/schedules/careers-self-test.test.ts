import { expect, test } from 'vitest';
import { getReleasedBuild } from './harness/builds.ts';
import { playCareer } from './harness/career.ts';

/** A change in what a career draws needs other seeds here. */
test.each([
  ['a failback that deletes a row of no export', 210, /old> bulk load (\S+) 770004[^]*these rows are lost.*\1 770004/],
  ['a failover that vouches for an emptied copy', 248, /new> truncate (\S+)[^]*vouches for these rows.*\1 770000/],
  [
    'a failover that vouches for a time after a truncate',
    57,
    /old> truncate (\S+)[^]*vouches for these rows.*\1 770000/,
  ],
  ['a new table that is left behind', 10, /# cutOver[^]*old> create[^]*the clients find other rows/],
  ['a new family that forbids the rollback', 13, /# rollBack[^]*new> add family[^]*It hangs.*change the schema back/],
])('careers find in release 0.3.0 %s', async (_, seed, story) => {
  await expect(playCareer(seed, await getReleasedBuild('0.3.0'))).rejects.toThrow(story);
});
