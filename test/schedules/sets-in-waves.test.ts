import { expect, test } from 'vitest';
import { STALE_ATTRIBUTE } from '../../activities/names/own-names.ts';
import type { BackupReport } from '../../workflows/contract/backup/back-up.ts';
import { PLACE } from './harness/backup-story.ts';
import { openEstate, toFile } from './harness/sets-in-waves.ts';

type Estate = Awaited<ReturnType<typeof openEstate>>;

const { root } = PLACE;
const SETS = { old: 'nightly', new: 'nightly-new' } as const;
const saying = (code: string, words: string) => ({ code, message: expect.stringContaining(words) });
let restores = 0;

async function move(estate: Estate, tables: string[]) {
  const wave = await estate.migrate(tables);
  await wave.approve();
  await wave.end();
  return wave;
}

/** Each set holds just the tables that are in use on its cluster, is healthy, and restores every cell of them. */
async function expectProtected(estate: Estate, homes: { old?: string[]; new?: string[] }) {
  for (const [cluster, tables] of Object.entries(homes) as ['old' | 'new', string[]][]) {
    for (const table of tables) estate.write(cluster, table);
    expect((await estate.fire(SETS[cluster])).tables).toEqual(tables);
    expect(await estate.readProblems(SETS[cluster])).toEqual([]);
    const namespace = `restored${(restores += 1)}`;
    for (const table of tables) {
      await estate.run('restoreTables', { cluster, root, tables: [table], as: { namespace, suffix: table[0] } });
      const restored = `${namespace}:${table.split(':')[1]}${table[0]}`;
      expect(estate.read(cluster, restored)).toEqual(estate.read(cluster, table));
      await estate.settle(estate[cluster].cluster.disableTable(restored));
      await estate.settle(estate[cluster].cluster.deleteTable(restored));
    }
  }
}

test.each(["'*:*'", "'ads:*', 'logs:t', 'shop:*'"])('a set for %s follows waves and a rollback', async (tables) => {
  const estate = await openEstate(tables);
  const first = await move(estate, ['ads:*']);
  expect(first.finding.message).toContain('on the HDFS of old, so give the new set another one, such as cold.');
  const [problem] = await estate.readProblems('nightly');
  expect(problem).toMatchObject({ ...saying('table-moved', 'ads:t were moved to new'), level: 'error' });
  expect(problem?.message).toContain(first.finding?.fix?.replace(/^.*?In the/, ''));
  estate.follow(problem?.message);
  await expectProtected(estate, { new: ['ads:t'], old: ['logs:t', 'shop:a', 'shop:b'] });

  const second = await estate.migrate(['logs:*'], { rollbackWindow: '1d' });
  expect(second.finding).toMatchObject({ ...saying('backup.set', 'nightly-new continues'), fix: 'Nothing to do.' });
  await expectProtected(estate, { new: ['ads:t'], old: ['logs:t', 'shop:a', 'shop:b'] });
  await second.approve();
  await second.untilWayBack('new');
  await expectProtected(estate, { new: ['ads:t', 'logs:t'], old: ['shop:a', 'shop:b'] });
  await second.send('rollBack');
  await second.approve();
  await second.untilWayBack('old');
  await expectProtected(estate, { new: ['ads:t'], old: ['logs:t', 'shop:a', 'shop:b'] });
  const beforeRollback = { cluster: 'new', root, tables: ['logs:t'], as: { suffix: '_r' } };
  await expect(estate.run('restoreTables', beforeRollback)).rejects.toThrow(
    /warn restore.newer-backup.*nightly of old/,
  );
  await second.send('completeMigration');
  await second.end();
  await move(estate, ['logs:*']);

  const third = await estate.migrate(['shop:*']);
  await third.send('cutOverWithout', { tables: ['shop:b'] });
  await third.approve();
  await third.end();
  await expectProtected(estate, { new: ['ads:t', 'logs:t', 'shop:a'], old: ['shop:b'] });

  await move(estate, ['shop:b']);
  await expectProtected(estate, { new: ['ads:t', 'logs:t', 'shop:a', 'shop:b'] });
  await expect(estate.fire('nightly')).rejects.toThrow('Clients use no table of the set on old');
  expect(await estate.readProblems('nightly')).toMatchObject([saying('set-empty', 'backup schedule delete nightly`')]);
});

test('a set that changes its cluster names the tables left behind, until another set covers them', async () => {
  const estate = await openEstate();
  const wave = await estate.migrate(['shop:*']);
  await wave.send('cutOverWithout', { tables: ['shop:b'] });
  await wave.approve();
  await wave.end();
  estate.apply(toFile("'*:*', '!logs:t'", 'new'));
  expect((await estate.fire('nightly')).tables).toEqual(['shop:a']);
  const problems = await estate.readProblems('nightly');
  expect(problems).toMatchObject([{ ...saying('table-lost', 'had ads:t, shop:b on old'), level: 'error' }]);
  estate.follow(problems[0]?.message);
  expect((await estate.fire('nightly-old')).tables).toEqual(['ads:t', 'shop:b']);
  expect([await estate.readProblems('nightly'), await estate.readProblems('nightly-old')]).toEqual([[], []]);
});

test('a set whose tables have all moved at once follows them', async () => {
  const estate = await openEstate("'ads:*'");
  await move(estate, ['ads:*']);
  expect(await estate.readProblems('nightly')).toMatchObject([saying('table-moved', 'Give it "cluster: new"')]);
  estate.apply(toFile("'ads:*'", 'new'));
  await estate.fire('nightly');
  expect(await estate.readProblems('nightly')).toEqual([]);
});

test("a second set's archive starts a base backup for a moved table, and the first set stays healthy", async () => {
  const estate = await openEstate();
  await estate.tick('nightly');
  await estate.fire('nightly');
  estate.follow((await move(estate, ['ads:*'])).finding?.fix);
  await estate.tick('nightly-new');
  await estate.fire('nightly-new');
  const wave = await estate.migrate(['logs:*']);
  await estate.tick('nightly-new');
  expect(await estate.readProblems('nightly-new')).toEqual([]);
  await wave.approve();
  await wave.end();
  await estate.tick('nightly-new');
  estate.write('new', 'logs:t');
  const [cells, to] = [estate.read('new', 'logs:t'), new Date(estate.clock.nowMs() + 5_000).toISOString()];
  await estate.clock.runFor(60_000);
  estate.write('new', 'logs:t');
  for (const set of Object.values(SETS)) await estate.tick(set);
  expect([await estate.readProblems('nightly'), await estate.readProblems('nightly-new')]).toEqual([[], []]);
  const request = { cluster: 'new', root, tables: ['logs:t'], to, as: { suffix: '_then' } };
  await expect(estate.run('restoreTables', { ...request, cluster: 'old', set: 'nightly' })).rejects.toThrow(
    'moved to new',
  );
  await estate.run('restoreTables', { ...request, set: 'nightly-new' });
  expect(estate.read('new', 'logs:t_then')).toEqual(cells);
});

test('an unused copy can be backed up on request, and no restore reads or overwrites one without warning', async () => {
  const estate = await openEstate();
  const wave = await estate.migrate(['shop:*']);
  await wave.send('cutOverWithout', { tables: ['shop:b'] });
  await wave.approve();
  await wave.end();
  const place = { cluster: 'new', root };
  expect(await estate.operate('backUpTables', { ...place, tables: ['shop:*'] })).toMatch(
    /Skipped.*shop:b \(stale copy\)/,
  );
  const stale = { tables: ['shop:b'] };
  const isSaid = expect.stringMatching(/Clients do not use.*shop:b \(stale copy\)/);
  expect(await estate.operate('snapshotTables', { cluster: 'new', ...stale, set: 'local' })).toEqual(isSaid);
  expect(await estate.operate('restoreSnapshot', { cluster: 'new', set: 'local', overwrite: true })).toEqual(isSaid);
  expect(await estate.operate('exportTables', { ...place, ...stale, chain: 'rows' })).toEqual(isSaid);
  expect(await estate.operate('importTables', { ...place, chain: 'rows', as: { suffix: '_i' } })).toContain(
    'stale copy',
  );

  const { backupId: backup, tables } = await estate.run<BackupReport>('backUpTables', {
    ...place,
    tables: ['shop:a', 'shop:b'],
  });
  expect(tables).toEqual(['shop:a', 'shop:b']);
  const restore = { ...place, backup, as: { suffix: '_r' } };
  await expect(estate.run('restoreTables', restore)).rejects.toThrow(
    /warn restore.outdated-copy.*shop:b \(stale copy\)/,
  );
  await estate.run('restoreTables', { ...restore, acceptWarnings: ['restore.outdated-copy'] });
  expect(estate.new.state.tables.get('shop:b_r')?.attributes).not.toHaveProperty(STALE_ATTRIBUTE);

  const overwrite = { ...PLACE, set: 'nightly', tables: ['shop:a'], overwrite: true };
  await expect(estate.run('restoreTables', overwrite)).rejects.toThrow(/warn restore.unused-table.*Restore on new/);
  await estate.fire('nightly');
  const rest = { ...PLACE, set: 'nightly', as: { suffix: '_r' } };
  expect(await estate.operate('restoreTables', rest)).toMatch(/not restored: shop:a \(moved to new\)/);
});

test('a stale copy that clients write to is backed up and restored like any table', async () => {
  const estate = await openEstate();
  const wave = await estate.migrate(['shop:*']);
  await wave.send('cutOverWithout', { tables: ['shop:b'] });
  await wave.approve();
  await wave.end();
  estate.follow(wave.finding?.fix);
  await estate.clock.runFor(60_000);
  await expectProtected(estate, { new: ['shop:a', 'shop:b'] });
});

test('a restore takes a table that a newer backup has failed for from an older one', async () => {
  const estate = await openEstate("'shop:a', 'shop:b'");
  await estate.settle(estate.old.cluster.disableTable('shop:b'));
  await estate.settle(estate.old.cluster.deleteTable('shop:b'));
  estate.write('old', 'shop:a');
  await expect(estate.fire('nightly')).rejects.toThrow('lacks');
  await estate.run('restoreTables', { cluster: 'new', root, set: 'nightly' });
  expect(estate.read('new', 'shop:a')).toEqual(estate.read('old', 'shop:a'));
  expect(estate.read('new', 'shop:b')).toHaveLength(1);
});
