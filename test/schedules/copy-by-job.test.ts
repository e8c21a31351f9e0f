import { afterAll, beforeAll, expect, test } from 'vitest';
import { collectUnhandled, takeUnhandled } from './harness/unhandled.ts';
import { createBackupStory, findBroken, findLeft } from './harness/backup-story.ts';

beforeAll(collectUnhandled);
afterAll(() => expect(takeUnhandled()).toEqual([]));

test('a backup starts one job, once, whichever call its worker dies at', async () => {
  let isReached = true;
  for (let at = 1; isReached; at += 3) {
    const story = await createBackupStory(at);
    const { state, jobs } = story.old;
    // Each file is one mapper's.
    state.traits.cellBytes = 5 * 1024 ** 3;
    const listCopies = () => [...jobs.starts].filter(([key]) => key.includes('/copyToRoot/'));
    let calls = 0;
    story.workers.onCall = () => {
      if (listCopies().length > 0 && (calls += 1) === at) story.workers.kill(20_000);
    };
    await story.backUp();
    isReached = calls >= at;
    expect(listCopies()).toHaveLength(1);
    expect([at, ...listCopies().filter(([, starts]) => starts > 1)]).toEqual([at]);
    expect([at, ...(await findBroken(story)), ...(await findLeft(story))]).toEqual([at]);
    story.clock.stop();
  }
});
