import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { untilLater } from '../../e2e/backup/until-later.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import type { BackupBench } from '../backup/backup-bench.ts';
import { fillTable, hbase, restoreByHand, timed } from '../backup/by-hand.ts';

const TABLE = 'instant:t';
const ROWS = { tables: [TABLE], regions: 4, bytesPerRow: 10_000 };
const BASE_ROWS = 20_000;
/** 2 GB. */
const LOGGED_ROWS = 200_000;
const WAL_PLAYER = 'org.apache.hadoop.hbase.mapreduce.WALPlayer';

/** By hand ÷ ours. Both restore on the other cluster, and we go first. */
export async function measureInstant({ sandbox, root, note, execute }: BackupBench, share: number): Promise<number> {
  const { old: source, new: target } = sandbox.clusters;
  const place = { cluster: 'old', root, set: 'instant' };
  const set = { ...place, tables: [TABLE] };
  await fillTable(source, { ...ROWS, first: 0, rows: Math.ceil(BASE_ROWS * share) });
  await untilLater((await execute<{ coveredToMs: number }>('archiveWals', set)).coveredToMs + 10_000);
  const { backupId } = await execute<{ backupId: string }>('backUpTables', set);
  const { record } = await execute<{ record }>('showBackup', { cluster: 'old', root, backup: backupId });
  await fillTable(source, { ...ROWS, first: BASE_ROWS, rows: Math.ceil(LOGGED_ROWS * share), logged: true });
  const toMs = await untilLater(Math.max(Date.now(), record.endMs + record.skewMs));
  await untilLater(toMs + 3_000);
  await execute('archiveWals', set);
  await using original = openPlainClient(source);
  await using shell = openPlainClient(target);
  const cells = await original.run(`digest_cells '${TABLE}'`);
  const requireEqualAndDrop = async (table: string): Promise<void> => {
    if ((await shell.run(`digest_cells '${table}'`)) !== cells) throw new Error(`${table} differs from the original.`);
    await shell.run(`disable '${table}'; drop '${table}'`, 'plain_admin.runCleanerChore');
  };

  const oursMs = await timed(() =>
    execute('restoreTables', { ...place, cluster: 'new', to: new Date(toMs).toISOString() }),
  );
  await requireEqualAndDrop(TABLE);
  await shell.run(`remove_archived_files '${TABLE}'`);
  const from = loadInventory(sandbox.clustersFile).storageRoots.get(root).uri;
  const snapshots = [{ name: record.tables[0].snapshot, table: TABLE }];
  const play = [WAL_PLAYER, `-Dwal.end.time=${toMs}`, `${from}/.temporal-hbase/wals/instant`, TABLE, `${TABLE}_back`];
  const byHandMs = (await restoreByHand(target, { snapshots, from })) + (await timed(() => hbase(target, play)));
  await requireEqualAndDrop(`${TABLE}_back`);
  note(`instant: ours ${Math.round(oursMs)} ms, by hand ${Math.round(byHandMs)} ms`);
  return byHandMs / oursMs;
}
