/**
 * Handles delete markers that stop the compaction of a MOB family. A major compaction of HBase 2.0 to 2.4 keeps these
 * markers, and tags them as MOB references. From 2.5 on, a requested major compaction fails on such a marker, unless it
 * may drop the marker (HB166).
 */

import { Failure } from '../../workflows/contract/failure.ts';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import type { RewriteMobInput } from '../../workflows/contract/operation.ts';
import type { HBaseCluster, RegionInfo } from '../hbase/cluster.ts';
import type { RunSide } from '../step/define-step.ts';
import { PURGE_HOLD } from './purge-hold.ts';
import { toRubyString } from '../../workflows/contract/shell-words.ts';

export interface MobMarkers {
  /**
   * If the store has such markers, lets compactions drop them, by setting `hbase.hstore.time.to.purge.deletes` to 0.
   * That is safe: nothing is replicated to the table yet, and later deletes arrive with their own markers.
   *
   * @throws Failure `hbase.refused` if the family's own settings keep them.
   */
  release(region: RegionInfo, family: FamilyName): Promise<void>;
  /** Sets `hbase.hstore.time.to.purge.deletes` back to its old value, also after an interrupted attempt. */
  holdAgain(): Promise<void>;
}

export function openMobMarkers({ cluster, record }: RunSide, input: RewriteMobInput): MobMarkers {
  const { table, snapshot } = input;
  const name = `purge hold of ${snapshot}`;
  const setHold = async (value: string): Promise<void> => {
    if ((await cluster.readTable(table))?.attributes[PURGE_HOLD] !== value)
      await cluster.alterTable(table, { attributes: { [PURGE_HOLD]: value } });
  };
  let releasing: Promise<void> | undefined;
  return {
    release: async (region, family) => {
      if (!(await hasTaggedMarker(cluster, { table, region, family }))) return;
      const found = await cluster.readTable(table);
      const keeps = found?.families.find((one) => one.name === family)?.keepDeletedCells ?? '';
      if (!/^(FALSE)?$/i.test(keeps)) throw toKeptMarkers(cluster, { ...input, family });
      const hold = found?.attributes[PURGE_HOLD];
      if (hold !== undefined) await (releasing ??= record.keepFirst(name, async () => hold).then(() => setHold('0')));
    },
    holdAgain: async () => {
      const kept = await record.readKept(name);
      if (kept !== undefined) await setHold(kept.value as string);
    },
  };
}

async function hasTaggedMarker(
  cluster: HBaseCluster,
  { table, region, family }: { table: TableName; region: RegionInfo; family: FamilyName },
): Promise<boolean> {
  const store = { table, region: region.encodedName, family, stopRow: region.endKey, seeksMarker: true } as const;
  for (let startRow: string | undefined = region.startKey; startRow !== undefined;) {
    const page = await cluster.findBorrowedMobCell({ ...store, startRow });
    if (page.isBorrowed) return true;
    startRow = page.nextRow;
  }
  return false;
}

function toKeptMarkers(
  { name }: HBaseCluster,
  { run, table, family }: RewriteMobInput & { family: FamilyName },
): Failure {
  const advice =
    run.source === run.target
      ? 'Restore it on HBase 2.4 or earlier.'
      : `Run \`alter '${table}', {NAME => ${toRubyString(family)}, KEEP_DELETED_CELLS => false}\` on both clusters. Its deleted cells are then lost; what a plain read returns stays the same.`;
  const message = `${table} on ${name} cannot get MOB files of its own: its family ${family} has KEEP_DELETED_CELLS, and delete markers of HBase 2.4 or earlier on which a major compaction fails. ${advice}`;
  return new Failure('hbase.refused', message, { cluster: name, table });
}
