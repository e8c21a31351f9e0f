import { plural } from '../../../../workflows/contract/quantities.ts';
import { copyIntoRoot } from '../../../backup/copier/copy-into-root.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** Makes a full backup at incremental cost: the files of earlier backups are not copied again. */
export const copyToRoot = defineActivity({
  name: 'copyToRoot',
  on: ({ run }) => run.source,
  plan: ({ root, tables, mappers }) => ({
    command: `copy the new files of ${plural(tables.length, 'table')} to ${root.uri}, at most ${mappers} at a time, and then the manifests`,
    undo: 'delete the manifests there; the next expiry deletes files that nothing else needs',
    doneWhen: 'each file is there, with sound blocks and a digest',
  }),
  run: copyIntoRoot,
});
