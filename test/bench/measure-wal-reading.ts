import { setTimeout } from 'node:timers/promises';
import type { HeldWal } from '../../activities/hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../activities/hbase/cluster.ts';
import { loadInventory } from '../../activities/inventory/load-inventory.ts';
import { waitUntilHeld } from '../../activities/replication/hold-wals.ts';
import { createPlainContext } from '../support/plain-context.ts';
import { createDeps } from '../../worker/deps.ts';
import { fillTable } from './backup/by-hand.ts';
import type { Bench } from './bench.ts';

const TABLE = 'walread:rows';
/** None that exists: all entries are read, and no row is taken. */
const OTHER_TABLE = 'walread:none';
const COPIES = '/walread-copies';
const HOLDER = 'bench_walread';
const FILLING = { regions: 4, first: 0, rows: 240_000, bytesPerRow: 1_000, logged: true } as const;
const PAGE_ROWS = 20_000;
const ROUNDS = 3;

interface Reading {
  cluster: HBaseCluster;
  wals: HeldWal[];
}

/**
 * 240 MB of WALs of each line, every entry a row of its own: the most that there can be to tell. All readings go through
 * the same agent, one WAL after the other; the best of some rounds counts, since other programs share the machine.
 */
export async function measureWalReading({ sandbox, note }: Bench): Promise<number> {
  const deps = createDeps(loadInventory(sandbox.clustersFile));
  try {
    let worst = 0;
    for (const name of ['old', 'new'] as const) {
      const cluster = await deps.cluster(name);
      await cluster.addHolder(HOLDER);
      try {
        await waitUntilHeld({ cluster, ctx: createPlainContext() }, HOLDER);
        await fillTable(sandbox.clusters[name], { tables: [TABLE], ...FILLING });
        const ratio = await measure({ cluster, wals: await closeWritten(cluster) }, note);
        worst = Math.max(worst, ratio);
      } finally {
        await cluster.removePeer(HOLDER);
      }
    }
    return worst;
  } finally {
    await deps.close();
  }
}

async function measure({ cluster, wals }: Reading, note: Bench['note']): Promise<number> {
  const bytes = wals.reduce((sum, wal) => sum + wal.bytes, 0);
  let [rowsMs, entriesMs, copyMs, gzipMs] = [Infinity, Infinity, Infinity, Infinity];
  let storedBytes = 0;
  for (let round = 0; round < ROUNDS; round += 1) {
    entriesMs = Math.min(entriesMs, await timed(() => readRows({ cluster, wals }, OTHER_TABLE)));
    rowsMs = Math.min(rowsMs, await timed(() => readRows({ cluster, wals }, TABLE)));
    copyMs = Math.min(copyMs, await timed(() => copyAll({ cluster, wals })));
    await cluster.files.remove(COPIES, { recursive: true });
    gzipMs = Math.min(gzipMs, await timed(() => copyAll({ cluster, wals }, '.gz')));
    storedBytes = (await cluster.files.measure(COPIES)).bytes;
    await cluster.files.remove(COPIES, { recursive: true });
  }
  const rate = (ms: number): string => `${(bytes / 1_000 / ms).toFixed(0)} MB/s`;
  note(
    `${cluster.name}: ${wals.length} WALs of ${bytes} bytes: entries ${rate(entriesMs)}, rows ${rate(rowsMs)}, copied with what is in them ${rate(copyMs)}, by gzip ${rate(gzipMs)} to ${(storedBytes / bytes).toFixed(2)} of the size`,
  );
  return rowsMs / entriesMs;
}

/** What an archive of WALs does. */
async function copyAll({ cluster, wals }: Reading, suffix = ''): Promise<void> {
  for (const { name, path = '', bytes } of wals)
    await cluster.copyWal({
      from: path,
      toUri: `${COPIES}/${name}${suffix}`,
      draftsUri: COPIES,
      bytes,
      tables: [TABLE],
    });
}

async function readRows({ cluster, wals }: Reading, table: string): Promise<void> {
  for (const { path: uri = '', bytes } of wals) {
    for (let fromEntry: number | undefined = 0; fromEntry !== undefined;) {
      const page = { uri, bytes, tables: [table], sinceMs: 0, limit: PAGE_ROWS, fromEntry };
      ({ nextEntry: fromEntry } = await cluster.readWalRows(page));
    }
  }
}

/** Rolls, and waits until what was written is in closed WALs. */
async function closeWritten(cluster: HBaseCluster): Promise<HeldWal[]> {
  const list = async (): Promise<HeldWal[]> => (await cluster.listHeldWals(HOLDER)).flatMap(({ wals }) => wals);
  const written = new Set((await list()).map(({ name }) => name));
  await cluster.rollWals();
  for (;;) {
    const closed = (await list()).filter((wal) => wal.closed && written.has(wal.name));
    if (closed.length === written.size) return closed;
    await setTimeout(200);
  }
}

async function timed(work: () => Promise<void>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}
