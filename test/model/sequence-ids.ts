import type { LoggedIds, SequenceVerbs } from '../../activities/hbase/sequence-verbs.ts';
import type { ClusterState, WalEntry } from './state.ts';

/** The sequence IDs of regions: what `SequenceIds.java` finds in a WAL, and what sequence_ids.rb finds in regions. */

export function addLoggedId(ids: Record<string, LoggedIds>, { region, id, mark, cells }: WalEntry): void {
  const logged = (ids[region] ??= { runs: [], marks: [], lastEdit: 0 });
  const last = logged.runs.at(-1);
  if (last?.[1] === id - 1) last[1] = id;
  else logged.runs.push([id, id]);
  if (mark) logged.marks.push([id, mark]);
  if (mark === 'flush') logged.marks.push([id, 'flushed', `${region}-${id}`]);
  if (cells.length > 0) logged.lastEdit = id;
}

export function createSequenceVerbs({ tables }: ClusterState): SequenceVerbs {
  return {
    readLastIds: async (names) =>
      names.flatMap((table) => {
        const found = tables.get(table);
        if (!found?.enabled) return [];
        const { open = [], closed = [] } = Object.groupBy(found.regions, ({ server }) => (server ? 'open' : 'closed'));
        const ids = Object.fromEntries(open.map(({ encodedName, lastId = 1 }) => [encodedName, lastId]));
        return { table, ids, closed: closed.map(({ encodedName }) => encodedName) };
      }),
    listRowsByIds: async (regions, limit) =>
      regions.map(({ table, region, ranges, flushed }) => {
        // The model keeps only the files that a region has now.
        if (flushed?.files.length) return { whyNot: `HBase has deleted its flushed file ${flushed.files[0]}` };
        if (flushed && flushed.untilId === undefined) return { rows: [], hasMatch: false };
        const found = tables.get(table)?.regions.find(({ encodedName }) => encodedName === region);
        if (found?.server === undefined) return { whyNot: 'it could not be flushed' };
        found.unlogged = 0;
        if ((found.compactedId ?? 0) >= ranges[0]![0]) return { whyNot: 'a compaction may have removed a delete' };
        const wanted = found.written?.filter(([id]) => ranges.some(([first, last]) => id >= first && id <= last));
        const rows = [...new Set(wanted?.map(([, row]) => row))];
        return rows.length > limit ? { whyNot: 'too many rows have such cells' } : { rows, hasMatch: rows.length > 0 };
      }),
  };
}
