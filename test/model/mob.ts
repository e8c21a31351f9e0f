import type { HBaseCluster } from '../../activities/hbase/cluster.ts';
import type { RegionFamily } from '../../activities/hbase/table-verbs.ts';
import { type ClusterState, hbaseFailed, type RegionState, requireTable } from './state.ts';

/** A region borrows MOB files until a major compaction, which only a table that compacts carries out (HB134, HB149). */
export function createMobVerbs(
  state: ClusterState,
): Pick<HBaseCluster, 'findBorrowedMobCell' | 'compactFamily' | 'removeMobLinks'> {
  function requireOpen({ table, region }: RegionFamily): RegionState {
    const found = requireTable(state, table).regions.find(({ encodedName }) => encodedName === region);
    if (found?.server === undefined) throw hbaseFailed(state, `NotServingRegionException: ${region}`);
    return found;
  }
  return {
    findBorrowedMobCell: async (page) =>
      requireOpen(page).borrowsMob === true && !page.seeksMarker
        ? { isBorrowed: true, nextRow: page.startRow }
        : { isBorrowed: false },
    removeMobLinks: async () => true,
    compactFamily: async (store) => {
      const region = requireOpen(store);
      const { readOnly, attributes } = requireTable(state, store.table);
      if (readOnly || attributes['COMPACTION_ENABLED'] === 'false' || state.areCompactionsOff) return false;
      region.storeFiles = [`compacted-${state.clock.nowMs()}`];
      region.clonedReferences = [];
      region.borrowsMob &&= attributes['hbase.mob.compaction.type'] === 'optimized';
      return false;
    },
  };
}
