import {
  type ReplicatedCells,
  type TargetWriteVerbs,
  toLeftOutFamily,
} from '../../activities/hbase/target-write-verbs.ts';
import type { FileStore } from '../../activities/hbase/cluster.ts';
import type { ClusterState, WalEntry } from './state.ts';
import { toCellKey, toSecond } from './wal-sums.ts';

/** What `ReplicatedCells.java` and `TargetWrites.java` do. */

export function seemsReplicated({ sourceId }: ReplicatedCells, { consumedBy }: WalEntry): boolean {
  return sourceId === undefined || consumedBy.includes(sourceId);
}

export function listMigratedCells({ leftOut }: ReplicatedCells, { table, cells }: WalEntry): WalEntry['cells'] {
  return cells.filter(({ family }) => !leftOut.includes(toLeftOutFamily(table, family)));
}

export function createTargetWriteVerbs(state: ClusterState, files: FileStore): TargetWriteVerbs {
  const listWrites = ({ entries }, { table, sinceMs, replicated, ownId, seconds, digests }) =>
    entries
      .filter((entry) => entry.table === table && entry.atMs >= sinceMs && !entry.consumedBy.includes(ownId))
      .filter((entry) => seemsReplicated(replicated, entry) === (seconds !== undefined))
      .flatMap((entry) => listMigratedCells(replicated, entry).map((cell) => ({ writtenMs: entry.atMs, ...cell })))
      .filter((cell) => (seconds?.includes(toSecond(cell)) ?? true) && (digests?.includes(toCellKey(cell)) ?? true));
  return {
    findLocalWrites: async ({ tables, walsSinceMs, ...question }) =>
      state.wals
        .filter(({ closedMs = Infinity }) => closedMs >= walsSinceMs)
        .flatMap((wal) => {
          const named = new Set(
            wal.entries.flatMap((entry) => (seemsReplicated(question.replicated, entry) ? [] : entry.table)),
          );
          return tables
            .filter((table) => named.has(table))
            .map((table) => ({ table, uri: `/${wal.name}`, cells: listWrites(wal, { ...question, table }).length }));
        })
        .filter(({ cells }) => cells > 0),
    exportWrites: async ({ uri, path, ...question }) => {
      const wal = state.wals.find(({ name }) => uri.endsWith(`/${name}`));
      const writes = listWrites(wal, question);
      if (writes.length === 0) return;
      const lines = writes.map((write) => `${JSON.stringify({ table: question.table, ...write })}\n`);
      await files.create(
        `${path}-${writes.length}-${writes[0].writtenMs}-${writes.at(-1).writtenMs}.jsonl`,
        lines.join(''),
      );
    },
  };
}
