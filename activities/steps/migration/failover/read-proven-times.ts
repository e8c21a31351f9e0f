import { Failure } from '../../../../workflows/contract/failure.ts';
import type { FailoverTable } from '../../../../workflows/contract/migration/failover.ts';
import { toIso } from '../../../../workflows/contract/quantities.ts';
import { digestOf } from '../../../digest.ts';
import { findChangedSinceProof } from '../../../migration/proof/outside-wals/replaced-tables.ts';
import { readArrivals } from '../../../run-record/arrivals.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';
import { formatKnownNames } from '../../../inventory/known-names.ts';

/**
 * Returns, for each table, the time up to which the target is proven to have all writes. That is the time of the
 * table's last compare or of the last proof that its peer's queues were shipped, whichever is later (H66).
 */
export const readProvenTimes = defineActivity({
  name: 'readProvenTimes',
  on: ({ run }) => run.target,
  evenEnded: true,
  run: async ({ run, tables: asked, switchClients }, world) => {
    const { commands, file } = world.deps.inventory;
    if (switchClients !== undefined && !commands.has(switchClients)) {
      const known = formatKnownNames(world.deps.inventory, 'commands');
      throw new Failure(
        'request.invalid',
        `switchClients: "${switchClients}" is not in ${file}; known names: ${known}`,
      );
    }
    const target = await openSide(run, world, 'target');
    const [arrivals, existing, changed, plan] = await Promise.all([
      readArrivals(target),
      target.cluster.listTables(),
      findChangedSinceProof(target, asked),
      target.record.findMigrationPlan(),
    ]);
    const tables = asked.map(({ table, comparedUntilMs, peerId = '', isMissing, doubts: seen }): FailoverTable => {
      if (isMissing || !existing.includes(table)) return { table, isMissing: true };
      const change = changed.get(table);
      const found = change && [`its copy has changed since it was compared: ${change.why}`];
      if (change?.mayBeEmptied) return { table, doubts: found };
      // Prefer the doubts that the run's watch has reported about this table. If there are none, the table may have
      // changed after the watch last checked it, so use what this step has just found.
      const doubts = seen ?? found;
      if (comparedUntilMs === undefined) return { table, ...(doubts && { doubts }) };
      const provenUntil = toIso(Math.max(comparedUntilMs, arrivals.get(peerId) ?? 0));
      const families = plan?.request.families?.[table];
      return { table, provenUntil, ...(families && { families }), ...(doubts && { doubts }) };
    });
    return { tables, switchClients, digest: digestOf({ runId: run.runId, tables, switchClients }) };
  },
});
