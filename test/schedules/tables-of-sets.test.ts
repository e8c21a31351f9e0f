/** The unit of a backup set is a table of a cluster (H112). */
import { expect, test } from 'vitest';
import { judgeSet } from '../../workflows/contract/backup/judge-set.ts';
import { listFinalOmissions } from '../../workflows/contract/omissions.ts';
import { PLACE, ROOT } from './harness/backup-story.ts';
import { openEstate } from './harness/sets-in-waves.ts';

const SET = { ...PLACE, set: 'nightly' };
const BESIDE = { ...SET, as: { suffix: '_back' } };
const DAY_MS = 86_400_000;

const listRestored = ({ old }) => [...old.state.tables.keys()].filter((table) => table.endsWith('_back'));

test('a restore of a set takes each table from its newest backup, and says so', async () => {
  const estate = await openEstate("'shop:*'");
  estate.write('old', 'shop:a');
  await estate.run('backUpTables', { ...SET, tables: ['shop:a'], digests: true });
  expect(await estate.operate('restoreTables', BESIDE)).toMatch(/different times: shop:a from .*; shop:b from /);
  for (const table of ['shop:a', 'shop:b'])
    expect(estate.read('old', `${table}_back`)).toEqual(estate.read('old', table));
  const { entries } = await estate.run('auditBackups', PLACE);
  expect(entries.filter(({ action }) => action === 'restore')).toHaveLength(2);
});

test('a pattern replaces a table from an older backup of another set only after an acceptance', async () => {
  const estate = await openEstate("'shop:*'");
  await estate.run('backUpTables', { ...PLACE, set: 'other', tables: ['shop:a'] });
  const request = { ...PLACE, tables: ['shop:*'], overwrite: true };
  await expect(estate.run('restoreTables', request)).rejects.toThrow('warn restore.several-backups');
  const { tables } = await estate.run('restoreTables', { ...request, acceptWarnings: ['restore.several-backups'] });
  expect(tables.map(({ table }) => table)).toEqual(['shop:a', 'shop:b']);
});

test('a restore to an instant replays onto another backup for a table that the newest lacks', async () => {
  const estate = await openEstate("'shop:*'");
  await estate.tick('nightly');
  await estate.fire('nightly');
  estate.write('old', 'shop:b');
  await estate.clock.runFor(60_000);
  await estate.run('backUpTables', { ...SET, tables: ['shop:a'] });
  // Damage in one table leaves the other tables of that backup usable.
  const { backups } = await estate.settle(estate.catalogue.readOutlines('all'));
  const audit = { kind: 'audit', at: new Date(estate.clock.nowMs()).toISOString(), by: 'ann', damaged: ['shop:a: f'] };
  for (const { record } of backups.slice(0, -1)) await estate.settle(estate.catalogue.appendEvent(record.id, audit));
  await estate.clock.runFor(60_000);
  for (const table of ['shop:a', 'shop:b']) estate.write('old', table);
  const expected = ['shop:a', 'shop:b'].map((table) => estate.read('old', table));
  await estate.clock.runFor(1_000);
  const to = new Date(estate.clock.nowMs()).toISOString();
  await estate.clock.runFor(1_000);
  for (const table of ['shop:a', 'shop:b']) estate.write('old', table);
  await estate.tick('nightly');
  const report = await estate.run('restoreTables', { ...BESIDE, to });
  expect(['shop:a_back', 'shop:b_back'].map((table) => estate.read('old', table))).toEqual(expected);
  expect([report.to, report.tables.map(({ backupId }) => backupId)]).toEqual([
    to,
    [undefined, backups.at(-2).record.id],
  ]);
});

test('a restore of a set brings the other tables if one has only a damaged backup, and then fails', async () => {
  const estate = await openEstate("'shop:*'");
  const { nodes } = estate.old.state.fileSystem;
  nodes.delete([...nodes.keys()].find((path) => path.startsWith(`${ROOT}/archive/data/shop/b/`)));
  await expect(estate.run('restoreTables', BESIDE)).rejects.toThrow(/is damaged: shop:b/);
  expect(listRestored(estate)).toEqual([]);
  const handle = estate.simulator.start('restoreTables', { workflowId: 'again', input: BESIDE });
  await expect(estate.settle(handle.result())).rejects.toThrow(/No backup can bring shop:b\./);
  expect(listRestored(estate)).toEqual(['shop:a_back']);
  const status = await estate.settle(handle.query('status'));
  expect([status.failure.code, status.leaks]).toEqual(['restore.incomplete', []]);
  expect(listFinalOmissions(status)).toContainEqual(
    expect.objectContaining({
      message: expect.stringMatching(/not restored: shop:b \(its newest backup, .*, is damaged/),
    }),
  );
});

test('a dropped table is named by a restore of its set, and comes back by its name', async () => {
  const estate = await openEstate("'shop:*'");
  const cells = estate.read('old', 'shop:b');
  await estate.settle(estate.old.cluster.disableTable('shop:b'));
  await estate.settle(estate.old.cluster.deleteTable('shop:b'));
  await estate.run('backUpTables', { ...SET, tables: ['shop:a'] });
  expect(await estate.operate('restoreTables', BESIDE)).toContain('which are not restored: shop:b.');
  await estate.run('restoreTables', { ...SET, tables: ['shop:b'] });
  expect(estate.read('old', 'shop:b')).toEqual(cells);
});

test('a drill takes the backup with the tables that have waited longest', async () => {
  const estate = await openEstate("'shop:*'");
  const drill = async () => (await estate.run('testRestore', SET)).tables.map(({ table }) => table);
  await drill();
  await estate.run('backUpTables', { ...SET, tables: ['shop:a'] });
  await estate.fire('nightly');
  expect([await drill(), await drill()]).toEqual([
    ['shop:a', 'shop:b'],
    ['shop:a', 'shop:b'],
  ]);
});

test('a moved table that takes writes again is backed up, and the status says how to end the doubt', async () => {
  const estate = await openEstate("'shop:*'");
  const wave = await estate.migrate(['shop:a']);
  await wave.approve();
  await wave.end();
  const { cluster } = estate.old;
  const listCodes = async () => (await estate.readProblems('nightly')).map(({ code }) => code);
  await estate.settle(cluster.enableTable('shop:a'));
  await estate.settle(cluster.alterTable('shop:a', { readOnly: false }));
  estate.write('old', 'shop:a');
  await estate.fire('nightly');
  expect(await listCodes()).toContain('table-unfenced');
  await estate.run('restoreTables', { ...BESIDE, acceptWarnings: ['restore.moved'] });
  expect(estate.read('old', 'shop:a_back')).toEqual(estate.read('old', 'shop:a'));
  await estate.settle(cluster.alterTable('shop:a', { readOnly: true }));
  expect(await listCodes()).not.toContain('table-unfenced');
});

test('a backup of a stalled standby is overdue, and its restore says what it lacks', async () => {
  const estate = await openEstate("'shop:*'");
  const { simulator, clock, settle, run } = estate;
  const acceptWarnings = ['bug.HBASE-29987', 'bug.HBASE-28850', 'cluster.no-backup-master', 'clock.skew'];
  const input = { source: 'old', target: 'new', tables: ['shop:a'], acceptWarnings };
  simulator.start('replicateTables', { workflowId: 'standby', input });
  await clock.runFor(1_200_000);
  const place = { ...PLACE, cluster: 'new', set: 'standby' };
  const judge = async () => {
    await run('backUpTables', { ...place, tables: ['shop:a'], allowOtherCluster: true });
    const catalogue = await run('listBackups', place);
    const { problems } = judgeSet({ ...place, catalogue, objective: { rpoMs: 300_000 }, nowMs: clock.nowMs() });
    return problems.map(({ code }) => code);
  };
  expect(await judge()).toEqual(['unproven']);
  const [{ id }] = await settle(estate.old.cluster.listPeers());
  await settle(estate.old.cluster.disablePeer(id));
  estate.write('old', 'shop:a');
  await clock.runFor(600_000);
  expect(await judge()).toEqual(['overdue', 'unproven']);
  expect(await estate.operate('restoreTables', { ...place, as: { suffix: '_back' } })).toMatch(
    /has shop:a from a standby, so it may lack the writes on old after /,
  );
});

test('the backups of a cluster that has left the clusters file expire only by its name, and then wholly', async () => {
  const estate = await openEstate("'shop:*'");
  const [{ record }] = (await estate.settle(estate.catalogue.readOutlines('all'))).backups;
  await estate.clock.runFor(3 * DAY_MS);
  const decide = async (more) =>
    (await estate.run('expireBackups', { ...PLACE, cluster: 'new', keep: { within: '2d' }, ...more })).decisions;
  expect(await decide({})).toEqual([
    {
      id: record.id,
      cluster: 'old',
      set: 'nightly',
      action: 'keep',
      reason: expect.stringContaining('--taken-of old'),
    },
  ]);
  expect(await decide({ takenOf: 'old' })).toMatchObject([{ action: 'keep', reason: 'within 2d, last complete' }]);
  estate.workers.inventory.clusters.delete('old');
  expect(await decide({ takenOf: 'old' })).toMatchObject([{ action: 'expire' }]);
});
