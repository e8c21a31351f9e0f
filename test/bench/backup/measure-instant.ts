import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { untilLater } from '../../e2e/backup/until-later.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import type { BackupBench } from './backup-bench.ts';
import { deleteSnapshots, fillTable, hbase, restoreByHand, timed } from './by-hand.ts';
import { takeTurns } from './take-turns.ts';

const TABLE = 'instant:t';
const ROWS = { tables: [TABLE], regions: 4, bytesPerRow: 10_000 };
const BASE_ROWS = 20_000;
/** 1 GB. */
const LOGGED_ROWS = 100_000;
const WAL_PLAYER = 'org.apache.hadoop.hbase.mapreduce.WALPlayer';

/** Both restore on the other cluster. */
export async function measureInstant(bench: BackupBench): Promise<number> {
  const { sandbox, root, execute } = bench;
  const { old: source, new: target } = sandbox.clusters;
  const place = { cluster: 'old', root, set: 'instant' };
  const set = { ...place, tables: [TABLE] };
  await fillTable(source, { ...ROWS, first: 0, rows: BASE_ROWS });
  await untilLater((await execute<{ coveredToMs: number }>('archiveWals', set)).coveredToMs + 10_000);
  const { backupId } = await execute<{ backupId: string }>('backUpTables', set);
  const { record } = await execute<{ record }>('showBackup', { cluster: 'old', root, backup: backupId });
  await fillTable(source, { ...ROWS, first: BASE_ROWS, rows: LOGGED_ROWS, logged: true });
  const toMs = await untilLater(Math.max(Date.now(), record.endMs + record.skewMs));
  await untilLater(toMs + 3_000);
  await execute('archiveWals', set);
  await execute('stopArchive', place);
  await using original = openPlainClient(source);
  await using shell = openPlainClient(target);
  const cells = await original.run(`digest_cells '${TABLE}'`);
  const requireEqualAndDrop = async (table: string): Promise<void> => {
    if ((await shell.run(`digest_cells '${table}'`)) !== cells) throw new Error(`${table} differs from the original.`);
    await shell.run(`disable '${table}'; drop '${table}'`, `remove_archived_files '${TABLE}'`);
  };

  const from = loadInventory(sandbox.clustersFile).storageRoots.get(root).uri;
  const snapshots = [{ name: record.tables[0].snapshot, table: TABLE }];
  const play = [WAL_PLAYER, `-Dwal.end.time=${toMs}`, `${from}/.temporal-hbase/wals/instant`, TABLE, `${TABLE}_back`];
  return await takeTurns(bench, {
    what: 'restore to an instant',
    ours: async () => {
      const ms = await timed(() =>
        execute('restoreTables', { ...place, cluster: 'new', to: new Date(toMs).toISOString() }),
      );
      await requireEqualAndDrop(TABLE);
      return ms;
    },
    script: async () => {
      const ms = (await restoreByHand(target, { snapshots, from })) + (await timed(() => hbase(target, play)));
      await deleteSnapshots(target, snapshots);
      await requireEqualAndDrop(`${TABLE}_back`);
      return ms;
    },
  });
}
