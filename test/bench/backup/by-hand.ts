import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { inParallel } from '../../../activities/in-parallel.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxCluster } from '../../../sandbox/index.ts';

const FILL = fileURLToPath(new URL('./fill-table.rb', import.meta.url));
const EXPORT = 'org.apache.hadoop.hbase.snapshot.ExportSnapshot';
/** Without them it fails, or runs out of memory (HB107). */
const FOR_BUCKETS = ['-Dsnapshot.export.skip.tmp=true', '-Dsnapshot.export.buffer.size=4194304', '-no-checksum-verify'];
const TIMEOUT_MS = 10 * 60_000;

/** What an operator types, one process per line. */
export function hbase(
  { binDir }: SandboxCluster,
  args: string[],
  { input = '', timeoutMs = TIMEOUT_MS } = {},
): Promise<string> {
  return runProgramOrFail([path.join(binDir, 'hbase'), ...args], { timeoutMs, input });
}

export interface Filling {
  tables: string[];
  regions: number;
  /** Number of the first row. */
  first: number;
  rows: number;
  bytesPerRow: number;
  /** Divides the bytes among so many columns of text, which compresses to half. @default one column of random bytes */
  textColumns?: number;
  /** Into the WAL as well. */
  logged?: true;
  /** Of every cell. @default when it is written */
  timestampMs?: number;
}

/** Answers the bytes of all keys and values that were written. */
export async function fillTable(cluster: SandboxCluster, filling: Filling): Promise<number> {
  const { tables, regions, first, rows, bytesPerRow, textColumns, logged, timestampMs } = filling;
  const args = [
    tables.join(','),
    ...[regions, first, rows].map(String),
    textColumns === undefined ? String(bytesPerRow) : `${bytesPerRow}/${textColumns}`,
    logged ? 'ASYNC_WAL' : 'SKIP_WAL',
    ...(timestampMs === undefined ? [] : [String(timestampMs)]),
  ];
  const told = await hbase(cluster, ['org.jruby.Main', FILL, ...args]);
  return Number(/^bytes\t(\d+)$/m.exec(told)?.[1]);
}

export interface SnapshotByHand {
  table: string;
  name: string;
}

/** One shell for all of them. */
export async function shell(cluster: SandboxCluster, lines: string[]): Promise<void> {
  await hbase(cluster, ['shell', '-n'], { input: `${lines.join('\n')}\n` });
}

/** Answers how long they took with the start of their shell, in ms. */
export function takeSnapshots(cluster: SandboxCluster, snapshots: SnapshotByHand[]): Promise<number> {
  const lines = snapshots.map(({ table, name }) => `snapshot '${table}', '${name}'`);
  return timed(() => shell(cluster, lines));
}

export function deleteSnapshots(cluster: SandboxCluster, snapshots: SnapshotByHand[]): Promise<void> {
  return shell(
    cluster,
    snapshots.map(({ name }) => `delete_snapshot '${name}'`),
  );
}

/** ExportSnapshot alone, a process for each and four at once, without the snapshots before it. Answers how long it took, in ms. */
export function exportByHand(
  cluster: SandboxCluster,
  { snapshots, from, to }: { snapshots: SnapshotByHand[]; from: string; to: string },
): Promise<number> {
  const options = [from, to].every((uri) => uri.startsWith('hdfs:')) ? [] : FOR_BUCKETS;
  return timed(() =>
    inParallel({ items: snapshots, limit: 4 }, ({ name }) =>
      hbase(cluster, [EXPORT, ...options, '-snapshot', name, '-copy-from', from, '-copy-to', to, '-mappers', '4']),
    ),
  );
}

/** The copies back, and a clone of each. Answers how long both took, in ms. */
export function restoreByHand(
  cluster: SandboxCluster,
  { snapshots, from }: { snapshots: SnapshotByHand[]; from: string },
): Promise<number> {
  return timed(async () => {
    await exportByHand(cluster, { snapshots, from, to: cluster.rootDir });
    await shell(
      cluster,
      snapshots.map(({ table, name }) => `clone_snapshot '${name}', '${table}_back'`),
    );
  });
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}
