/** The worker's own work, on a store in memory that answers at once. Its WALs have three tables, or a million would not fit. */

import { createCatalogue } from '../../../activities/backup/catalogue/create-catalogue.ts';
import { createWalArchive } from '../../../activities/backup/catalogue/wal-archive.ts';
import { readChain, readIndexed } from '../../../activities/backup/wals/read-chain.ts';
import { readOverview } from '../../../activities/backup/wals/read-overview.ts';
import { hasWrites } from '../../../activities/backup/wals/wal-chain.ts';
import { deriveListings, hashContent } from '../../support/derived-listings.ts';
import { tickOf } from '../../unit/activities/backup/catalogue/archive-fixture.ts';
import { filesOf, recordOf, tableOf, toId } from '../../unit/activities/backup/catalogue/catalogue-fixture.ts';
import { timed } from '../backup/by-hand.ts';
import type { Times } from './estate-figures.ts';
import { listTables, writeHistory, writeRecords } from './synthetic-archive.ts';

const NOW_MS = Date.parse('2026-11-21T08:00:00Z');
const DAY_MS = 86_400_000;
const FILES_OF_LARGEST = 25_000;

export async function measureOnModel(share: number): Promise<Times> {
  const place = { files: createFolders(), rootUri: 'hdfs://nn/backups', nowMs: () => NOW_MS };
  const { files, rootUri } = place;
  const tables = listTables(3);
  const tick = tickOf({ coveredFromMs: NOW_MS, windowMs: 8 * DAY_MS });
  const list = filesOf(toId(1), tables[0], Math.ceil(FILES_OF_LARGEST * share));
  const newest = recordOf(toId(1), { startMs: NOW_MS, tables: [tableOf(list)] });
  const wals = await writeHistory(files, { rootUri, tick, share, tables });
  await writeRecords(files, { rootUri, newest, share, tables });
  const [archive, catalogue] = [createWalArchive({ ...place, set: tick.set }), createCatalogue(place)];
  const readBackups = async (current?: 'all') => (await catalogue.readOutlines(current)).backups;
  const read = async () =>
    readChain(archive, { clusterId: tick.clusterId, backups: await readBackups(), isStored: true });
  await read();
  const day = { fromMs: NOW_MS - 2 * DAY_MS, toMs: NOW_MS - DAY_MS };
  return {
    tick: await timed(read),
    healthCheck: await timed(async () => {
      const overview = await readOverview({
        ...place,
        nowMs: NOW_MS,
        set: tick.set,
        backups: await readBackups(),
        isGlance: true,
      });
      if (overview.wals !== wals) throw new Error(`The archive has ${overview.wals} of ${wals} WALs.`);
    }),
    list: await timed(() => readBackups('all')),
    planOfInstant: await timed(async () => {
      let found = 0;
      for await (const group of readIndexed(archive, await read(), (one) => hasWrites(one, day)))
        found += group.wals.length;
      if (found < wals / 7) throw new Error(`A day has ${found} of ${wals} WALs.`);
    }),
    fileList: await timed(async () => {
      await catalogue.writeFiles(list);
      await catalogue.readFiles(newest, newest.tables[0]);
    }),
  };
}

/** The model of the tests looks at all files for each listing. */
function createFolders() {
  const folders = new Map<string, Map<string, string | undefined>>();
  const split = (path: string) => [path.slice(0, path.lastIndexOf('/')), path.slice(path.lastIndexOf('/') + 1)];
  const add = (path: string, content?: string): void => {
    const [parent, name] = split(path);
    if (!folders.has(parent) && parent.includes('/')) add(parent);
    folders.set(parent, (folders.get(parent) ?? new Map()).set(name, content));
  };
  const read = async (path: string) => folders.get(split(path)[0])?.get(split(path)[1]);
  const list = (path: string) =>
    [...(folders.get(path) ?? [])].map(([name, content]) => ({
      name,
      directory: content === undefined,
      bytes: content?.length ?? 0,
      modifiedMs: 0,
    }));
  return {
    create: async (path: string, content: string) => (await read(path)) === undefined && (add(path, content), true),
    read,
    hash: async (path) => hashContent(await read(path)),
    list: async (path: string) => list(path),
    ...deriveListings(list),
  };
}
