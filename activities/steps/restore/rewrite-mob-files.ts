import type { RewriteMobInput } from '../../../workflows/contract/operation.ts';
import type { StepResult } from '../../../workflows/contract/run.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import { compactUntilOwn } from '../../restoring/compact-mob-files.ts';
import { toMobRewritten } from '../../restoring/mob-files.ts';
import { openMobMarkers } from '../../restoring/mob-markers.ts';
import { defineActivity, openSide, type StepWorld } from '../../step/define-step.ts';
import { whileCompacting } from '../../restoring/while-compacting.ts';

/**
 * Major-compacts the MOB families, so that each region writes its own MOB files. A table made from a snapshot only
 * references the snapshot's MOB files, and would lose them when the snapshot is deleted (H60). HBase does not report
 * when a compaction ends, so the step checks which files the cells refer to.
 */
export const rewriteMobFiles = defineActivity({
  name: 'rewriteMobFiles',
  on: ({ run }) => run.target,
  plan: ({ table }) => ({
    command: `major_compact the MOB families of '${table}'`,
    undo: 'none needed: no cell changes',
    doneWhen: 'each MOB cell names a file that its own region has written',
  }),
  run: rewrite,
});

async function rewrite({ run, table, snapshot }: RewriteMobInput, world: StepWorld): Promise<StepResult> {
  const target = await openSide(run, world, 'target');
  const markers = openMobMarkers(target, { run, table, snapshot });
  const compact = (found: TableDescription): Promise<boolean> => {
    const families = found.families.filter(({ mob }) => mob).map(({ name }) => name);
    return compactUntilOwn({ cluster: target.cluster, table, families, markers }, world.ctx);
  };
  let changed: boolean;
  try {
    changed = await whileCompacting(target, { table, name: snapshot }, compact);
  } finally {
    // `hbase.hstore.time.to.purge.deletes` may have been set to 0 for the compaction. Put the old value back even after
    // a failure, since that value also identifies the snapshot that the table was restored from.
    await markers.holdAgain();
  }
  if (!(await target.cluster.removeMobLinks(table)))
    world.ctx.log(
      `The gateway's user may not remove the MOB links of ${table}. Its snapshots can fail until HBase's daily MOB cleaner has run.`,
    );
  await target.record.keepFirst(toMobRewritten(snapshot), async () => true);
  return { changed };
}
