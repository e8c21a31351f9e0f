import { plural } from '../../../../workflows/contract/quantities.ts';
import { copyIntoCluster } from '../../../backup/copier/copy-into-cluster.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** Copies the snapshots of a backup to the cluster. Their names there have the run's ID, so they replace no other. */
export const copyFromRoot = defineActivity({
  name: 'copyFromRoot',
  on: ({ run }) => run.source,
  plan: ({ root, tables, mappers }) => ({
    command: `copy the manifests of ${plural(tables.length, 'table')} from ${root.uri}, and then the files that the cluster lacks, at most ${mappers} at a time`,
    undo: 'delete the imported snapshots, unless a table still reads their files',
    doneWhen: 'each file is where HBase will read it, and is what the backup has recorded',
  }),
  run: copyIntoCluster,
});
