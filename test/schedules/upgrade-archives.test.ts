import { expect, test } from 'vitest';
import { createRandom } from '../model/random.ts';
import { CONTINUED_RELEASES } from '../support/releases.ts';
import { createBackupStory, PLACE, TABLES } from './harness/backup-story.ts';
import { describeRows } from './harness/upgrade/describe-rows.ts';
import { getBuilds } from './harness/upgrade/upgrade.ts';

const SET = { ...PLACE, tables: ['shop:*'], set: 'shop' };
const TICK_MS = 20 * 60_000;
const TICKS = 24;

test.each(CONTINUED_RELEASES)(
  '%s and the current code can alternate on one WAL archive, and both list and restore it in the same way',
  async (release) => {
    const { from, to } = await getBuilds(release);
    const random = createRandom(1);
    const story = await createBackupStory(1, from);
    const { old, clock, run, workers } = story;
    const runOn = async (build, type, input) => {
      workers.upgrade(build, 100);
      return run(type, input);
    };
    const rowsAt = new Map();
    let expiredWals = 0;
    for (let number = 0; number < TICKS; number += 1) {
      for (const table of TABLES)
        old.mutate(table, { row: `${10 + number}`, family: 'd', qualifier: '61', type: 'put', value: 'ff' });
      await clock.runFor(TICK_MS / 2);
      rowsAt.set(clock.nowMs(), describeRows(old, TABLES));
      await clock.runFor(TICK_MS / 2);
      const build = random.pick([from, to]);
      expiredWals += (await runOn(build, 'archiveWals', { ...SET, window: '2h' })).expired.wals;
      await clock.runFor(60_000);
      if (number % 4 === 0) await run('backUpTables', SET);
      const question = { ...PLACE, set: 'shop' };
      const [before, today] = [await runOn(from, 'listInstants', question), await runOn(to, 'listInstants', question)];
      expect(today).toMatchObject(before);
    }
    expect(expiredWals).toBeGreaterThan(0);
    const [instantMs, rows] = [...rowsAt].at(-5);
    for (const [at, build] of [from, to].entries()) {
      const suffix = `_${at}`;
      await runOn(build, 'restoreTables', {
        ...PLACE,
        set: 'shop',
        to: new Date(instantMs).toISOString(),
        as: { suffix },
      });
      expect(describeRows(old, TABLES, suffix)).toBe(rows);
    }
    expect([...workers.broken]).toEqual([]);
    clock.stop();
  },
);

test.each(CONTINUED_RELEASES)(
  'an upgrade from %s during a replay stops its WALPlayer before the new job begins',
  async (release) => {
    const { from, to } = await getBuilds(release);
    const { old, clock, run, workers, backUp } = await createBackupStory(1, from);
    await run('archiveWals', SET);
    await backUp();
    old.mutate(TABLES[0], { row: '20', family: 'd', qualifier: '61', type: 'put', value: 'ff' });
    await clock.runFor(TICK_MS);
    const instant = new Date(clock.nowMs()).toISOString();
    await clock.runFor(TICK_MS);
    await run('archiveWals', SET);
    const calls = [];
    workers.onCall = ({ verb, args: [job] }) => {
      const subject = /\/replayWals\/(.*)/.exec(job?.key ?? job)?.[1];
      if (subject !== undefined && /ensure|stop/.test(verb)) calls.push(`${verb} ${subject}`);
    };
    const restored = run('restoreTables', { ...PLACE, set: 'shop', to: instant, as: { suffix: '_then' } });
    const upgradeInReplay = () =>
      old.jobs.running().some((key) => key.includes('/replayWals/'))
        ? workers.upgrade(to, 100)
        : clock.after(2, upgradeInReplay);
    upgradeInReplay();
    await restored;
    expect(calls).toEqual(['jobs.ensure parts/1', 'jobs.stop parts/1', expect.stringMatching(/^jobs.ensure in-order/)]);
    expect(describeRows(old, TABLES, '_then')).toBe(describeRows(old, TABLES));
    clock.stop();
  },
);
