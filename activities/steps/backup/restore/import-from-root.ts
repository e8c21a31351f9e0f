import { copyIntoCluster } from '../../../backup/copier/copy-into-cluster.ts';
import { outwaitJobs } from '../../../backup/copier/table-by-table.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** The old side of the patch `one-copier`: `copyFromRoot` for one table. */
export const importFromRoot = defineActivity({
  name: 'importFromRoot',
  on: ({ run }) => run.source,
  run: async ({ run, fromRoot, isRootReadOnly, mappers, bandwidthMb, ...table }, world) => {
    const startedMs = world.ctx.nowMs();
    await outwaitJobs(run, `importFromRoot/${table.snapshot}`, world);
    const root = { name: fromRoot, uri: fromRoot, isReadOnly: isRootReadOnly };
    const { tables } = await copyIntoCluster(
      { run, root, tables: [table], checks: 'length', mappers, bandwidthMb },
      world,
    );
    const durationMs = world.ctx.nowMs() - startedMs;
    return {
      changed: true,
      copiedBytes: tables[0]?.copiedBytes ?? 0,
      skippedFiles: 0,
      checksum: 'file-checksum',
      durationMs,
    };
  },
});
