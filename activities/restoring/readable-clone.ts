/**
 * No region server serves a table that was disabled because it has moved, and enabling it would serve old rows to a
 * forgotten client (H101). So a step that needs its cells reads a clone in the run's own namespace.
 */
import type { TableName } from '../../workflows/contract/names.ts';
import type { RunRef, Side } from '../../workflows/contract/run.ts';
import { isDisabledAsMoved } from '../facts/moved-table.ts';
import { unlessGone } from '../hbase/unless-gone.ts';
import { mintScratchName, mintSnapshotName } from '../names/mint-names.ts';
import { scratchNamespace } from '../names/own-names.ts';
import { dropTable } from '../settling/settle-tables.ts';
import { openSide, type StepWorld } from '../step/define-step.ts';
import { inSnapshotTurn } from '../step/snapshot-turns.ts';
import { ensureScratchTable } from './scratch-table.ts';

/**
 * Calls `read` with the table's name, or with that of a clone if the table is disabled because it has moved. After a
 * failure the clone stays for the next attempt, and the run record lists it.
 */
export async function readEvenIfMoved<T>(
  { run, side, table }: { run: RunRef; side: Side; table: TableName },
  world: StepWorld,
  read: (readable: TableName) => Promise<T>,
): Promise<T> {
  const { cluster, record } = await openSide(run, world, side);
  const found = await cluster.readTable(table);
  if (found === undefined || !isDisabledAsMoved(found)) return read(table);
  const namespace = scratchNamespace(run.runId);
  const clone = `${namespace}:${mintScratchName(table)}`;
  const snapshot = mintSnapshotName(run.runId, { table, round: 'moved_' });
  await record.note('snapshot', snapshot, { table, snapshot });
  await inSnapshotTurn(cluster, world.ctx, async () => {
    if (!(await cluster.findSnapshots(snapshot)).includes(snapshot)) await cluster.takeSnapshot(snapshot, table);
  });
  // An earlier attempt may have died between the disable and the drop.
  if ((await cluster.readTable(clone))?.enabled === false) await dropTable(cluster, clone);
  await ensureScratchTable({ cluster, record }, { namespace, table: clone, snapshot, keepTtl: true });
  const result = await read(clone);
  await dropTable(cluster, clone);
  await unlessGone(cluster.deleteSnapshot(snapshot));
  return result;
}
