/** Backups and restores against the best script: one shell for the snapshots, and four ExportSnapshots at once. */
import path from 'node:path';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxCluster } from '../../../sandbox/index.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import type { BackupBench } from './backup-bench.ts';
import { deleteSnapshots, exportByHand, fillTable, restoreByHand, takeSnapshots, timed } from './by-hand.ts';
import { takeTurns } from './take-turns.ts';

const SHAPES = {
  twenty: { tables: 20, regions: 2, rows: 2_500 },
  large: { tables: 1, regions: 4, rows: 50_000 },
  medium: { tables: 1, regions: 4, rows: 12_000 },
  small: { tables: 1, regions: 1, rows: 10 },
};
const BYTES_PER_ROW = 100_000;
type Namespace = keyof typeof SHAPES;

interface Loaded {
  tables: string[];
  /** The files with the last seventh of the rows, as `namespace/table/region/family/file`. */
  newest: string[];
}

const loaded = new Map<Namespace, Promise<Loaded>>();
let exports = 0;

function load({ sandbox, note }: BackupBench, namespace: Namespace): Promise<Loaded> {
  return loaded.getOrInsertComputed(namespace, async () => {
    const { old } = sandbox.clusters;
    const { rows, regions, ...shape } = SHAPES[namespace];
    const tables = Array.from({ length: shape.tables }, (_, at) => `${namespace}:t${at}`);
    note(`loading ${tables.length} tables of ${(rows * BYTES_PER_ROW) / 1e6} MB`);
    const older = Math.round((rows * 6) / 7);
    const listFiles = async () =>
      (await hdfs(old, '-ls', '-R', `${old.rootDir}/data/${namespace}`)).match(
        new RegExp(`${namespace}/[^/]+/\\w+/a/\\w+$`, 'gm'),
      );
    await fillTable(old, { tables, regions, bytesPerRow: BYTES_PER_ROW, first: 0, rows: older });
    const before = new Set(await listFiles());
    await fillTable(old, { tables, regions, bytesPerRow: BYTES_PER_ROW, first: older, rows: rows - older });
    return { tables, newest: (await listFiles()).filter((file) => !before.has(file)) };
  });
}

const hdfs = ({ binDir }: SandboxCluster, ...args: string[]) =>
  runProgramOrFail([path.join(binDir, 'hadoop'), 'fs', ...args], { timeoutMs: 600_000 });

const toUri = ({ sandbox, root }: BackupBench): string =>
  loadInventory(sandbox.clustersFile).storageRoots.get(root).uri;

const backUp = ({ execute, root }: BackupBench, namespace: Namespace) =>
  execute<{ backupId: string }>('backUpTables', { cluster: 'old', root, set: namespace, tables: [`${namespace}:*`] });

/** @param lacking is what the root lacks before each turn. */
export async function measureBackups(
  bench: BackupBench,
  namespace: Namespace,
  lacking: 'all' | 'a seventh',
): Promise<number> {
  const { old } = bench.sandbox.clusters;
  const { tables, newest } = await load(bench, namespace);
  const uri = toUri(bench);
  if (lacking !== 'all') await backUp(bench, namespace);
  const removed = (lacking === 'all' ? [namespace] : newest).map((one) => `${uri}/archive/data/${one}`);
  const forget = () => hdfs(old, '-rm', '-r', '-f', '-skipTrash', ...removed);
  return takeTurns(bench, {
    what: `backup of ${namespace} to ${bench.root}`,
    ours: () => forget().then(() => timed(() => backUp(bench, namespace))),
    script: async () => {
      await forget();
      const snapshots = tables.map((table) => ({ table, name: `by_hand_${(exports += 1)}` }));
      const ms =
        (await takeSnapshots(old, snapshots)) + (await exportByHand(old, { snapshots, from: old.rootDir, to: uri }));
      await deleteSnapshots(old, snapshots);
      return ms;
    },
  });
}

/** On `old`, the live tables lose a seventh of their files first, so no other part can use them afterwards. */
export async function measureRestores(bench: BackupBench, namespace: Namespace, on: 'old' | 'new'): Promise<number> {
  const { sandbox, execute, root } = bench;
  const cluster = sandbox.clusters[on];
  const { tables, newest } = await load(bench, namespace);
  const { backupId: backup } = await backUp(bench, namespace);
  const { record } = await execute<{ record }>('showBackup', { cluster: 'old', root, backup });
  const snapshots = record.tables.map(({ table, snapshot }) => ({ table, name: snapshot }));
  await using shell = openPlainClient(cluster);
  if (on === 'old') {
    await shell.run(...tables.map((table) => `disable '${table}'`));
    await hdfs(cluster, '-rm', '-skipTrash', ...newest.map((file) => `${cluster.rootDir}/data/${file}`));
  } else await shell.run(`create_namespace '${namespace}'`);
  const judgeAndDrop = async (ms: number): Promise<number> => {
    for (const table of tables) {
      const rows = await shell.run(`count_rows '${table}_back'`);
      if (Number(rows) !== SHAPES[namespace].rows) throw new Error(`${table}_back has ${rows} rows.`);
      await shell.run(`disable '${table}_back'; drop '${table}_back'`);
    }
    await hdfs(cluster, '-rm', '-r', '-f', '-skipTrash', `${cluster.rootDir}/archive/data/${namespace}`);
    return ms;
  };
  return await takeTurns(bench, {
    what: `restore of ${namespace} on ${on}`,
    ours: () =>
      timed(() => execute('restoreTables', { cluster: on, root, backup, as: { suffix: '_back' } })).then(judgeAndDrop),
    script: async () => {
      const ms = await restoreByHand(cluster, { snapshots, from: toUri(bench) });
      await deleteSnapshots(cluster, snapshots);
      return judgeAndDrop(ms);
    },
  });
}
