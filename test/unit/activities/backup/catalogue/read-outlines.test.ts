import { expect, test } from 'vitest';
import { createCatalogue } from '../../../../../activities/backup/catalogue/create-catalogue.ts';
import { chooseForTables } from '../../../../../activities/backup/catalogue/choose-for-tables.ts';
import { readChosen } from '../../../../../activities/backup/catalogue/read-chosen.ts';
import { createMemoryFiles } from '../../../../support/memory-files.ts';
import { toId, writeBackup } from './catalogue-fixture.ts';

const ROOT = 'hdfs://nn/backups';
const toRecordPath = (number) => `${ROOT}/.temporal-hbase/backups/${toId(number)}/record.json`;

async function open(count) {
  const plain = createMemoryFiles();
  const [reads, hashes] = [[], []];
  const files = {
    ...plain,
    read: (path) => (reads.push(path), plain.read(path)),
    hash: (path) => (hashes.push(path), plain.hash(path)),
  };
  // Each step opens the catalogue again.
  const catalogue = () => createCatalogue({ files, rootUri: ROOT, nowMs: () => 0 });
  for (let number = 1; number <= count; number += 1) await writeBackup(catalogue(), toId(number));
  await catalogue().readOutlines();
  reads.length = 0;
  return { catalogue, reads, hashes, contents: plain.contents };
}

test('a read checks only 32 cached records, whether there are 50 or 200 backups, and fetches none again', async () => {
  for (const count of [50, 200]) {
    const { catalogue, reads, hashes } = await open(count);
    expect([(await catalogue().readOutlines()).backups.length, hashes.length]).toEqual([count, 32]);
    await catalogue().readOutlines('all');
    expect([hashes.length, reads]).toEqual([32 + count, []]);
  }
});

test('a new backup and a new event show at once', async () => {
  const { catalogue } = await open(100);
  await writeBackup(catalogue(), toId(101));
  await catalogue().appendEvent(toId(90), { kind: 'audit', at: '2026-12-01T00:00:00.000Z', by: 'v', damaged: ['f'] });
  const { backups } = await catalogue().readOutlines();
  expect(backups).toHaveLength(101);
  expect(backups.filter(({ damaged }) => damaged.length > 0).map(({ record }) => record.id)).toEqual([toId(90)]);
});

test('a damaged record is noticed at once if requested, else within a few reads, until it is repaired', async () => {
  const { catalogue, contents } = await open(100);
  const listDamaged = async (current) => (await catalogue().readOutlines(current)).damaged.map(({ id }) => id);
  const undamaged = contents.get(toRecordPath(99));
  for (const number of [98, 99]) contents.set(toRecordPath(number), '{');
  expect(await listDamaged([toId(98)])).toEqual([toId(98)]);
  for (let call = 0; call < 3; call += 1) await listDamaged();
  expect(await listDamaged()).toEqual([toId(98), toId(99)]);
  contents.set(toRecordPath(99), undamaged);
  expect(await listDamaged()).toEqual([toId(98)]);
});

test('a cached record is discarded if one character of its file changes, or if the file is deleted', async () => {
  const { catalogue, contents } = await open(3);
  contents.set(toRecordPath(1), contents.get(toRecordPath(1)).replace(/"set":"./, '"set":"_'));
  contents.delete(toRecordPath(2));
  const { backups, damaged } = await catalogue().readOutlines();
  expect([backups.map(({ record }) => record.id), damaged.map(({ id }) => id)]).toEqual([[toId(3)], [toId(1)]]);
});

test('a restore reads only the chosen record in full, and skips one that was damaged after caching', async () => {
  const { catalogue, reads, contents } = await open(200);
  const choose = async (wish = {}) => (await readChosen(catalogue(), (all) => chooseForTables(all, wish))).records[0];
  expect(await choose()).toEqual(JSON.parse(contents.get(toRecordPath(200))));
  expect(reads).toEqual([toRecordPath(200)]);
  contents.set(toRecordPath(200), '{');
  expect((await choose()).id).toBe(toId(199));
  contents.set(toRecordPath(198), '{');
  await expect(choose({ backup: toId(198) })).rejects.toMatchObject({ code: 'backup.damaged' });
});

test('a backup that expires between the reads of its events and of its record does not count as lost', async () => {
  const { catalogue, contents } = await open(1);
  const event = { at: '2026-12-01T00:00:00.000Z', by: 'v' };
  await catalogue().appendEvent(toId(1), { ...event, kind: 'expire', reason: 'old' });
  const plain = createMemoryFiles(contents);
  const eventsRead = Promise.withResolvers();
  const read = async (path) => {
    if (path !== toRecordPath(1)) return plain.read(path).finally(eventsRead.resolve);
    await eventsRead.promise;
    await catalogue().appendEvent(toId(1), { ...event, kind: 'expired' });
    return undefined;
  };
  const late = createCatalogue({ files: { ...plain, read }, rootUri: ROOT, nowMs: () => 0 });
  expect(await late.readOutlines()).toEqual({ backups: [], damaged: [] });
});
