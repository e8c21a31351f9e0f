import type { RenamedTable } from '../../../../workflows/contract/migration/plan.ts';
import { type SnapshotName, splitTableName, type TableName } from '../../../../workflows/contract/names.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { digestOf } from '../../../digest.ts';
import { unlessGone } from '../../../hbase/unless-gone.ts';
import { inParallel } from '../../../in-parallel.ts';
import { judgeCloneName } from '../../../names/clone-limits.ts';
import { mintSnapshotName } from '../../../names/mint-names.ts';
import { ownName } from '../../../names/own-names.ts';
import { retireEarlierWals } from '../../../restoring/earlier-wals.ts';
import { dropTable } from '../../../settling/settle-tables.ts';
import type { StepContext } from '../../../step/context.ts';
import { defineActivity, openSide, type RunSide } from '../../../step/define-step.ts';
import { inSnapshotTurn } from '../../../step/snapshot-turns.ts';

/**
 * Tries out the renames before the fence, by making each snapshot and clone under a temporary name. The real renames
 * happen after the mark, and if one fails then, neither cluster accepts writes (H62). All clones exist at the same
 * time, as they will in the cutover, since a namespace's quota counts both the old and the new tables.
 */
export const rehearseRenames = defineActivity({
  name: 'rehearseRenames',
  on: ({ run }) => run.target,
  plan: ({ run, renamed }) => ({
    command: renamed
      .map((planned) => ({ ...planned, ...toRehearsal(run, planned) }))
      .map(
        ({ table, snapshot, clone }) => `snapshot '${table}', '${snapshot}'; clone_snapshot '${snapshot}', '${clone}'`,
      )
      .join('; '),
    undo: 'the step drops its clones and deletes its snapshots',
    doneWhen: 'HBase has made every clone',
  }),
  run: async ({ run, renamed }, world) => {
    const target = await openSide(run, world, 'target');
    const facts = await target.cluster.readFacts();
    const rehearsals = renamed
      .map((planned) => ({ table: planned.table, ...toRehearsal(run, planned) }))
      .filter(({ table, clone }) => judgeCloneName({ table, as: clone }, facts) !== 'too-long');
    const forEach = (work: (target: RunSide, rehearsal: Rehearsal) => Promise<void>): Promise<unknown> =>
      inParallel({ items: rehearsals, limit: 1 }, (rehearsal) => {
        world.ctx.progress({ table: rehearsal.table, phase: 'rehearsing its new name' });
        return work(target, rehearsal);
      });
    try {
      await forEach((side, rehearsal) => makeClone(side, rehearsal, world.ctx));
    } finally {
      await forEach(removeClone);
    }
    // The real clones are made while writers wait, so what an earlier table of a new name has left must go now.
    const newNames = renamed.map((planned) => planned.renamed.as);
    await retireEarlierWals({ ...target, ctx: world.ctx }, newNames);
    return { changed: false };
  },
});

interface Rehearsal {
  table: TableName;
  snapshot: SnapshotName;
  clone: TableName;
}

function toRehearsal({ runId }: RunRef, { table, renamed }: RenamedTable): Omit<Rehearsal, 'table'> {
  const { namespace } = splitTableName(renamed.as);
  const name = `${ownName(runId)}_${digestOf(table).slice(0, 8)}`;
  const clone = namespace === 'default' ? name : `${namespace}:${name}`;
  return { snapshot: mintSnapshotName(runId, { table, round: 'rehearsal_' }), clone };
}

async function makeClone(
  { cluster, record }: RunSide,
  { table, snapshot, clone }: Rehearsal,
  ctx: StepContext,
): Promise<void> {
  await record.note('snapshot', snapshot, { snapshot, table });
  await record.note('marker-table', clone, { table: clone });
  if (await cluster.readTable(clone)) return;
  if (!(await cluster.findSnapshots(snapshot)).includes(snapshot))
    await inSnapshotTurn(cluster, ctx, () => cluster.takeSnapshot(snapshot, table, { skipFlush: true }));
  await cluster.cloneSnapshot(snapshot, clone);
}

/**
 * Removes the clone and its snapshot, but keeps their notes in the run record. An earlier request whose reply was lost
 * may still create either of them.
 */
async function removeClone({ cluster }: RunSide, { snapshot, clone }: Rehearsal): Promise<void> {
  if (await cluster.readTable(clone)) await dropTable(cluster, clone);
  await unlessGone(cluster.deleteSnapshot(snapshot));
}
