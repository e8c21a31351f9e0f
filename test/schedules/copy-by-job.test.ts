import { afterAll, beforeAll, expect, test } from 'vitest';
import { createBackupStory, findBroken, findLeft, PLACE } from './harness/backup-story.ts';
import { collectUnhandled, takeUnhandled } from './harness/unhandled.ts';

beforeAll(collectUnhandled);
afterAll(() => expect(takeUnhandled()).toEqual([]));

const KILLS = {
  worker: ({ workers }) => workers.kill(20_000),
  job: ({ old: { jobs } }) => jobs.running().forEach((key) => jobs.kill(key)),
};

test.each(Object.keys(KILLS))('a backup is right, whichever call of its copier its %s dies at', async (what) => {
  let isReached = true;
  for (let at = 1; isReached; at += 3) {
    const story = await createBackupStory(at);
    const { state, jobs } = story.old;
    // Each file is one mapper's.
    state.traits.cellBytes = 5 * 1024 ** 3;
    const listStarts = () => [...jobs.starts].filter(([key]) => key.includes('/copyToRoot/')).map(([, count]) => count);
    let calls = 0;
    story.workers.onCall = () => {
      if (listStarts().length > 0 && (calls += 1) === at) KILLS[what](story);
    };
    const backup = await story.backUp();
    isReached = calls >= at && (what === 'worker' || listStarts().length > 1);
    story.workers.onCall = undefined;
    // A job that was killed starts again under another key.
    expect(listStarts(), `at call ${at}`).toEqual(what === 'job' && isReached ? [1, 1] : [1]);
    const { damaged } = await story.run('verifyBackup', { ...PLACE, backup });
    expect([at, ...damaged, ...(await findBroken(story)), ...(await findLeft(story))]).toEqual([at]);
    expect(isReached || at > 1, 'the first kill has hit').toBe(true);
    story.clock.stop();
  }
});
