import { FAILOVER_EPOCH } from '../../../../workflows/contract/migration/failover.ts';
import { toIso } from '../../../../workflows/contract/quantities.ts';
import { formatMove, readMove } from '../../../facts/moved-table.ts';
import { readStateMs } from '../../../facts/table-lineage.ts';
import { waitUntilFenced } from '../../../fences/fence-one-table.ts';
import { inParallel } from '../../../in-parallel.ts';
import { readFailover } from '../../../migration/failover/failover-record.ts';
import { keepFencedFiles } from '../../../migration/moved/late-files.ts';
import { MOVED_ATTRIBUTE } from '../../../names/own-names.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/**
 * Makes the old source's tables READONLY after a failover. A client that has missed the switch must get an error, since
 * no peer ships its writes any more (H9).
 */
export const fenceOldSource = defineActivity({
  name: 'fenceOldSource',
  on: ({ run }) => run.source,
  run: async ({ run }, world) => {
    const { cluster, record } = await openSide(run, world);
    const { tables, confirmed } = await readFailover(run, world);
    const move = { runId: run.runId, to: run.target, at: confirmed?.at ?? toIso(world.ctx.nowMs()) };
    const fenced = await inParallel({ items: tables, limit: 8 }, async ({ table }) => {
      const found = await cluster.readTable(table);
      if (!found) return false;
      await record.note('fence', table, { table, epoch: FAILOVER_EPOCH, fence: 'readonly', readOnlyBefore: false });
      // A disabled table is fenced too, since someone may enable it.
      const isFenced = found.readOnly && readMove(found)?.runId === run.runId;
      if (!isFenced)
        await cluster.alterTable(table, {
          readOnly: true,
          attributes: { [MOVED_ATTRIBUTE]: formatMove({ ...move, table, stateMs: await readStateMs(cluster, table) }) },
        });
      if (found.enabled) await waitUntilFenced({ ctx: world.ctx, cluster, table, fence: 'readonly' });
      return !isFenced;
    });
    await keepFencedFiles(
      { cluster, record },
      tables.map(({ table }) => table),
    );
    return { changed: fenced.includes(true) };
  },
});
