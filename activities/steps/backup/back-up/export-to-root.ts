import { copyOneTable, outwaitJobs } from '../../../backup/copier/table-by-table.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** The old side of the patch `one-copier`: `copyToRoot` for one table. */
export const exportToRoot = defineActivity({
  name: 'exportToRoot',
  on: ({ run }) => run.source,
  run: async ({ run, table, snapshot, knownBy, toRoot, backupId, copyOf, mappers, bandwidthMb }, world) => {
    if (await outwaitJobs(run, `exportToRoot/${snapshot}`, world)) {
      const { files } = await world.deps.cluster(run.source);
      await files.remove(`${toRoot}/.hbase-snapshot/.tmp/${snapshot}`, { recursive: true });
    }
    const root = { name: copyOf?.into ?? toRoot, uri: toRoot };
    const tables = [{ table, snapshot, knownBy }];
    return (await copyOneTable({ run, root, backupId, tables, mappers, bandwidthMb, copyOf }, world)).copied;
  },
});
