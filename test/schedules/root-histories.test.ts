/**
 * Seeded histories of one root that two clusters share, with sets of the same name. The judge keeps its own ledger of
 * what each backup has, and reads restored tables from the model. `RELEASE=0.6.0` plays them with the code of a release.
 */
import { expect, onTestFinished, test } from 'vitest';
import { createRandom } from '../model/random.ts';
import { readCells } from '../model/row-verbs.ts';
import { createBackupStory, findBroken, PLACE } from './harness/backup-story.ts';
import { getReleasedBuild } from './harness/builds.ts';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12];
const EVENTS = 22;
const NAMES = ['a', 'b', 'c'];
const ROW = '10';
const { root } = PLACE;
const DAY_MS = 86_400_000;

async function openHistory(seed) {
  const release = process.env['RELEASE'];
  const story = await createBackupStory(seed, release && (await getReleasedBuild(release)));
  onTestFinished(() => story.clock.stop());
  const sets = [];
  for (const [cluster, set] of [
    ['old', 'nightly'],
    ['old', 'weekly'],
    ['new', 'nightly'],
  ]) {
    const tables = NAMES.map((name) => `${set}:${name}`);
    story[cluster].state.namespaces.add(set);
    for (const table of tables)
      await story.settle(story[cluster].cluster.createTable({ table, families: [{ name: 'd' }], splitKeys: [] }));
    // `listed` is what the schedule asks for, and `members` what the set has by the manual.
    sets.push({ cluster, set, listed: new Set(tables), members: new Set(), backups: [] });
  }
  return { story, sets, random: createRandom(seed).fork('history'), writes: 0, restores: 0, told: new Set() };
}

const exists = ({ story }, { cluster }, table) => story[cluster].state.tables.has(table);

function readRow({ state }, table) {
  return readCells(state, state.tables.get(table), ROW).map(({ qualifier }) => qualifier);
}

async function listIds({ story }) {
  const { backups } = await story.settle(story.catalogue.readOutlines('all'));
  return backups.map(({ record }) => record.id);
}

/** A scheduled run that names a dropped table fails for it, and keeps the others. */
async function backUp(history, one, { tables, cause }) {
  const { story } = history;
  const { cluster, set } = one;
  const held = tables.filter((table) => exists(history, one, table));
  if (held.length === 0) return;
  for (const table of held) {
    const qualifier = (history.writes += 1).toString(16).padStart(4, '0');
    story[cluster].mutate(table, { row: ROW, family: 'd', qualifier, type: 'put', value: 'ff' });
  }
  const before = await listIds(history);
  const running = story.run('backUpTables', { cluster, root, set, tables, cause, allowOtherCluster: true });
  const ending = await running.then(
    () => 'done',
    (error) => String(error),
  );
  expect(ending).toMatch(held.length === tables.length ? 'done' : /backup\.partial|lacks/);
  const id = (await listIds(history)).find((other) => !before.includes(other));
  const rows = new Map(held.map((table) => [table, readRow(story[cluster], table)]));
  one.backups.push({ id, day: Math.floor(story.clock.nowMs() / DAY_MS), rows });
  const staying = [...one.members].filter((table) => cause === 'manual' && exists(history, one, table));
  one.members = new Set([...staying, ...tables]);
  if (held.length < tables.length) history.told.add('a partial backup');
}

/** What the manual promises for one table. */
function listPromised(one, table, keep) {
  const own = one.backups.filter(({ rows }) => rows.has(table)).toReversed();
  const days = [...Map.groupBy(own, ({ day }) => day).values()].map(([newest]) => newest);
  return [...own.slice(0, keep.last ?? 1), ...days.slice(0, keep.daily ?? 0)];
}

async function expire(history, one) {
  const { story, sets, random, told } = history;
  const keep = random.pick([{ last: 1 }, { last: 2 }, { daily: 2 }]);
  const set = random.chance(0.7) ? one.set : undefined;
  await story.run('expireBackups', { cluster: one.cluster, root, set, keep, grace: '0s' });
  const ids = await listIds(history);
  for (const other of sets) {
    const isRuled = other.cluster === one.cluster && (set ?? other.set) === other.set;
    const promised = isRuled ? [...other.members].flatMap((table) => listPromised(other, table, keep)) : other.backups;
    const lost = promised.filter(({ id }) => !ids.includes(id)).map(({ id }) => id);
    expect(lost, `backups of ${other.set} of ${other.cluster}, after an expiry on ${one.cluster}`).toEqual([]);
    if (isRuled && keep.last !== undefined) {
      const recent = other.backups.slice(-keep.last);
      const surplus = other.backups.filter((backup) => ![...promised, ...recent].includes(backup));
      expect(
        surplus.filter(({ id }) => ids.includes(id)),
        'backups that no rule keeps',
      ).toEqual([]);
      if (surplus.some(({ rows }) => [...rows.keys()].some((table) => !other.members.has(table))))
        told.add('a table has aged out');
    }
    other.backups = other.backups.filter(({ id }) => ids.includes(id));
  }
}

async function restoreSet(history, one) {
  const { story, told } = history;
  const { cluster, set, members, backups } = one;
  const newest = new Map([...members].map((table) => [table, backups.findLast(({ rows }) => rows.has(table))]));
  if (![...newest.values()].some(Boolean)) return;
  const suffix = `_r${(history.restores += 1)}`;
  const request = { cluster, root, set, as: { suffix }, compare: 'none', acceptWarnings: ['restore.newer-backup'] };
  const ending = await story.run('restoreTables', request).then(
    () => 'done',
    (error) => String(error),
  );
  const restored = [...story[cluster].state.tables.keys()].filter((table) => table.endsWith(suffix));
  expect(Object.fromEntries(restored.map((table) => [table, readRow(story[cluster], table)])), ending).toEqual(
    Object.fromEntries(
      [...newest].flatMap(([table, backup]) => (backup ? [[table + suffix, backup.rows.get(table)]] : [])),
    ),
  );
  expect(ending === 'done', ending).toBe([...newest.values()].every(Boolean));
  if (new Set(newest.values().filter(Boolean)).size > 1) told.add('a restore from several backups');
}

async function drop({ story }, { cluster }, table) {
  await story.settle(story[cluster].cluster.disableTable(table));
  await story.settle(story[cluster].cluster.deleteTable(table));
}

async function playEvent(history) {
  const { story, random } = history;
  const one = random.pick(history.sets);
  const table = `${one.set}:${random.pick(NAMES)}`;
  const kind = random.pick(['schedule', 'schedule', 'schedule', 'by hand', 'by hand', 'expire', 'expire', 'change']);
  // An hour after midnight, so that no run reaches into the next day.
  if (random.chance(0.3)) await story.clock.runFor(DAY_MS - (story.clock.nowMs() % DAY_MS) + 3_600_000);
  // A set waits silently for a missing table that only another cluster has backed up, as it does during a migration.
  const isKnown = (name) => exists(history, one, name) || one.backups.some(({ rows }) => rows.has(name));
  if (kind === 'schedule') await backUp(history, one, { tables: [...one.listed].filter(isKnown), cause: 'schedule' });
  else if (kind === 'by hand') await backUp(history, one, { tables: [table], cause: 'manual' });
  else if (kind === 'expire') await expire(history, one);
  else if (random.chance(0.5)) one.listed.delete(table);
  else if (exists(history, one, table)) await drop(history, one, table);
}

test('each table keeps the backups that its rules promise, and its newest one restores', async () => {
  const told = new Set();
  for (const seed of process.env['SEED'] ? [Number(process.env['SEED'])] : SEEDS) {
    const history = { ...(await openHistory(seed)), told };
    for (let count = 0; count < EVENTS; count += 1) await playEvent(history);
    for (const one of history.sets) await restoreSet(history, one);
    expect(await findBroken(history.story), `seed ${seed}`).toEqual([]);
  }
  if (process.env['SEED']) return;
  expect(told).toEqual(new Set(['a partial backup', 'a restore from several backups', 'a table has aged out']));
});
