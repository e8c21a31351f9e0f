import { createCataloguePaths } from '../../../activities/backup/catalogue/catalogue-paths.ts';
import { createCatalogue } from '../../../activities/backup/catalogue/create-catalogue.ts';
import { createWalArchive } from '../../../activities/backup/catalogue/wal-archive.ts';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { createDeps } from '../../../worker/deps.ts';
import type { BackupBench } from '../backup/backup-bench.ts';
import { fillTable, timed } from '../backup/by-hand.ts';
import { median } from '../figures.ts';
import type { Times } from './estate-figures.ts';
import { openBucket, readCoreSite } from './put-objects.ts';
import { writeHistory, writeRecords } from './synthetic-archive.ts';

const CLUSTER = 'new';
const REPLAYED_MS = 20 * 3_600_000;
const ROUNDS = 3;

/** A real archive of one small table, with a week of earlier ticks and their backups. Only its one real backup stays in the root. */
export async function measureArchive(
  bench: BackupBench,
  { name, share }: { name: string; share: number },
): Promise<Times> {
  const { sandbox, note, execute, root } = bench;
  const place = { cluster: CLUSTER, root };
  const set = { ...place, set: name, tables: [`${name}:t`] };
  await fillTable(sandbox.clusters[CLUSTER], { tables: set.tables, regions: 1, first: 0, rows: 10, bytesPerRow: 10 });
  const tick = (window = '8d') => execute<{ expired: { wals: number } }>('archiveWals', { ...set, window });
  await tick();
  const { backupId } = await execute<{ backupId: string }>('backUpTables', set);
  note(`${name}: writing the past`);
  const { wals, records } = await writePast(bench, { set: name, backupId, share });
  note(`${name}: ${wals} WALs and ${records.length} backups`);
  const check = async () => {
    const { sets } = await execute<{ sets: { problems: string[] }[] }>('watchBackups', {
      sets: [{ ...place, set: name }],
    });
    if (sets.length !== 1) throw new Error('The health check could not read the root.');
  };
  const times: Times = {
    firstTick: await timed(tick),
    tick: await timeOften(tick),
    healthCheck: await timeOften(check),
  };
  times['list'] = await timed(() => execute('listBackups', { ...place, set: name }));
  const [base] = records;
  const request = { ...place, backup: base.id, to: new Date(base.endMs + REPLAYED_MS).toISOString() };
  times['planOfInstant'] = await timed(() => execute('planOperation', { type: 'restoreTables', request }));
  times['expiryOfWals'] = await timed(async () =>
    note(`${name}: ${(await tick('6d')).expired.wals} WALs have expired`),
  );
  await execute('stopArchive', { ...place, set: name, dropWals: true });
  times['expiry'] = await timed(async () => {
    const { expired } = await execute<{ expired: string[] }>('expireBackups', {
      ...place,
      set: name,
      keep: { last: 1 },
      grace: '0s',
    });
    if (expired.length !== records.length)
      throw new Error(`${expired.length} of ${records.length} backups have expired.`);
  });
  note(`${name}: ${JSON.stringify(times)}`);
  // The events of the expired backups would be most of what the next round reads.
  await withRootFiles(bench, (files, rootUri) =>
    files.remove(createCataloguePaths(rootUri).events, { recursive: true }),
  );
  return times;
}

async function timeOften(work: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push(await timed(work));
  return median(times);
}

function writePast(bench: BackupBench, { set, backupId, share }) {
  return withRootFiles(bench, async (files, rootUri) => {
    const place = { files, rootUri, nowMs: Date.now };
    const { tick } = await createWalArchive({ ...place, set }).readLastTick();
    const { record: newest } = await createCatalogue(place).readOne(backupId);
    const isBucket = rootUri.startsWith('s3a:');
    const writer = isBucket ? openBucket(await readCoreSite(bench.sandbox.clusters[CLUSTER])) : files;
    const wals = await writeHistory(writer, { rootUri, tick, share });
    return { wals, records: await writeRecords(files, { rootUri, newest, share }) };
  });
}

/** Through an agent of its own, so that the worker's memory has nothing of it. */
async function withRootFiles({ sandbox, root }: BackupBench, work) {
  const inventory = loadInventory(sandbox.clustersFile);
  const deps = createDeps(inventory);
  try {
    return await work((await deps.cluster(CLUSTER)).files, inventory.storageRoots.get(root).uri);
  } finally {
    await deps.close();
  }
}
