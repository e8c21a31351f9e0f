import { defineStep, observeOpen } from '../../step/define-step.ts';
import { findUnquiet } from '../../restoring/quiet-table.ts';
import { ensureScratchTable } from '../../restoring/scratch-table.ts';

/**
 * Creates a scratch table by cloning a snapshot into the run's own namespace. The clone is altered at once to be
 * unreplicated and writable (H50). Its TTL and compactions are turned off, so that reads return exactly what the files
 * hold (H46).
 */
export const publishScratch = defineStep({
  name: 'publishScratch',
  on: ({ run }) => run.source,
  plan: ({ table: { table, snapshot }, namespace }) => ({
    command: `clone_snapshot '${snapshot}', '${table}'; alter '${table}', …TTL => FOREVER, COMPACTION_ENABLED => false`,
    undo: `drop everything in ${namespace}`,
    doneWhen: 'the table is enabled, every region is open, nothing in it expires',
  }),
  observe: async ({ table: { table }, keepTtl }, { cluster }) => {
    const found = await cluster.readTable(table);
    if (!found?.enabled) return { done: false, why: `${table} is not there` };
    if (findUnquiet(found, keepTtl) !== undefined) return { done: false, why: `${table} is not quiet yet` };
    return observeOpen(cluster, table);
  },
  apply: ({ namespace, table: { table, snapshot }, keepTtl }, side) =>
    ensureScratchTable(side, { namespace, table, snapshot, keepTtl }),
});
