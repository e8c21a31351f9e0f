import type { HBaseCluster } from '../../activities/hbase/cluster.ts';
import type { Cell } from './rows.ts';
import type { ClusterState } from './state.ts';
import { bulkLoad } from './writes.ts';

/** A test deletes the file of a load to stand for a compaction and the cleaner. */
export function createLoadedFileVerbs(
  state: ClusterState,
): Pick<HBaseCluster, 'listLoadedFiles' | 'listTableFiles' | 'loadFiles'> {
  const { nodes, uri } = state.fileSystem;
  return {
    listLoadedFiles: async (name, sinceMs) =>
      state.wals
        .flatMap(({ entries }) => entries)
        .flatMap(({ table, atMs, loaded }) => {
          if (table !== name || atMs < sinceMs || loaded === undefined) return [];
          const { path, ...file } = loaded;
          return [{ ...file, atMs, ...(nodes.has(path) && { uri: uri + path }) }];
        }),
    // Only loaded files have content in the model.
    listTableFiles: async (name) =>
      state.tables.get(name)?.regions.flatMap(({ encodedName: region, storeFiles = [] }) =>
        storeFiles.flatMap((file) => {
          const path = `/hbase/archive/loaded/${file}`;
          const node = nodes.get(path);
          const [cell] = (node?.payload ?? []) as Cell[];
          return node && cell
            ? [{ region, family: cell.family, name: file, atMs: node.modifiedMs, uri: uri + path }]
            : [];
        }),
      ),
    loadFiles: async (table, folder) => {
      for (const [path, { payload }] of [...nodes].filter(([one]) => one.startsWith(`${folder}/`))) {
        bulkLoad(state, table, payload as Cell[]);
        nodes.delete(path);
      }
    },
  };
}
