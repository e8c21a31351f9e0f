import { expect, test } from 'vitest';
import type { HeldWal } from '../../../activities/hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../../activities/hbase/cluster.ts';
import { shipsNowhere } from '../../../activities/hbase/peer-match.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { putRows, waitForHolder, withBackupRoot } from './backup-roots.ts';

/** What the archive of WALs stands on. */
export function defineWalHolderTest(open: () => HBaseCluster): void {
  test('a holder keeps closed WALs, which are copied once and summarised', async () => {
    const cluster = open();
    await withBackupRoot(cluster, async ({ namespace, table, rootUri }) => {
      const id = `hold_${namespace}`;
      await cluster.addHolder(id);
      try {
        const peer = (await cluster.listPeers()).find((candidate) => candidate.id === id);
        expect(peer).toMatchObject({ clusterKey: '', enabled: false, tables: [] });
        expect(shipsNowhere(peer!)).toBe(true);
        await waitForHolder(cluster, id);
        const fromMs = Date.now() - 600_000;
        await putRows(cluster, table);
        await cluster.rollWals();
        const seen = { id, table, edits: 41, folder: `${rootUri}/seen` };
        const wals = await waitUntil(() => listClosed(cluster, seen), {
          what: 'closed WALs with all edits',
          timeoutMs: 60_000,
          describe: async () => JSON.stringify(await cluster.listHeldWals(id)),
        });
        let edits = 0;
        for (const wal of wals) edits += await archive(cluster, { wal, folder: `${rootUri}/wals`, table, fromMs });
        // Those written before stand in the WAL that the holder begins with.
        expect([0, 1, 2, 3, 4].map((before) => edits - before)).toContain(41);
        const [wal] = wals;
        const wrong = {
          from: wal!.path!,
          toUri: `${rootUri}/wals/wrong`,
          draftsUri: `${rootUri}/drafts`,
          bytes: wal!.bytes + 1,
          tables: [table],
        };
        await expect(cluster.copyWal(wrong)).rejects.toMatchObject({ code: 'hdfs.failed' });
        const inside = { ...wrong, toUri: `${(await cluster.readFacts()).rootDir}/wals/x` };
        await expect(cluster.copyWal(inside)).rejects.toMatchObject({ code: 'internal' });
        for (const folder of ['drafts', 'wals/drafts'])
          expect(await cluster.files.list(`${rootUri}/${folder}`)).toEqual([]);
      } finally {
        await cluster.removePeer(id);
      }
    });
  });
}

/** Once those that hold so many edits of the table are closed: a roll comes after its call. */
async function listClosed(
  cluster: HBaseCluster,
  { id, table, edits, folder }: { id: string; table: string; edits: number; folder: string },
): Promise<HeldWal[] | undefined> {
  const wals = (await cluster.listHeldWals(id)).flatMap((queue) => queue.wals).filter(({ closed }) => closed);
  const ranges = await Promise.all(
    wals.map(({ name, path }) =>
      cluster.copyWal({ from: path!, toUri: `${folder}/${name}`, draftsUri: `${folder}/drafts`, tables: [table] }),
    ),
  );
  const mine = ranges.flatMap(({ tables }) => tables).filter((entry) => entry.table === table);
  return mine.reduce((sum, entry) => sum + entry.edits, 0) >= edits ? wals : undefined;
}

/** Edits of the table in the copy of one WAL. */
async function archive(
  cluster: HBaseCluster,
  { wal, folder, table, fromMs }: { wal: HeldWal; folder: string; table: string; fromMs: number },
): Promise<number> {
  const draftsUri = `${folder}/drafts`;
  const copy = { from: wal.path!, toUri: `${folder}/${wal.name}`, draftsUri, bytes: wal.bytes, tables: [table] };
  const copied = await cluster.copyWal(copy);
  expect(copied).toMatchObject({ created: true, sha256: expect.stringMatching(/^[0-9a-f]{64}$/) });
  expect(await cluster.copyWal(copy)).toEqual({ ...copied, created: false });
  const { bytes, sha256 } = copied;
  expect(await cluster.copyFile({ ...copy, bytes })).toEqual({ bytes, sha256, created: false });
  const toGzip = { ...copy, toUri: `${copy.toUri}.gz` };
  const { gzip, ...plain } = await cluster.copyWal(toGzip);
  expect(plain).toEqual(copied);
  expect(await cluster.copyWal(toGzip)).toEqual({ ...copied, gzip, created: false });
  expect(await cluster.copyFile({ from: toGzip.toUri, toUri: toGzip.toUri })).toEqual({ ...gzip, created: false });
  const mine = copied.tables.find((entry) => entry.table === table);
  if (mine === undefined) return 0;
  expect(mine).toMatchObject({ bulkLoadFiles: 0 });
  expect(mine.firstMs).toBeGreaterThan(fromMs);
  expect(copied.lastMs).toBeGreaterThanOrEqual(mine.lastMs);
  return mine.edits;
}
