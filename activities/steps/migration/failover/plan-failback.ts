import { Failure } from '../../../../workflows/contract/failure.ts';
import { inParallel } from '../../../in-parallel.ts';
import { toUnshippedFolder } from '../../../migration/failover/unshipped-files.ts';
import { withCutover } from '../../../migration/planning/check-request.ts';
import { planByFacts, readRequestFacts } from '../../../migration/planning/plan-request.ts';
import { STALE_ATTRIBUTE } from '../../../names/own-names.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/**
 * Plans a failback as a replication that continues from the old tables, which it labels as stale copies, and repairs
 * the rows that differ (H63).
 */
export const planFailback = defineActivity({
  name: 'planFailback',
  evenEnded: true,
  run: async ({ run, firstRunId, request: before, settings, tables, ...ofFirstRun }, world) => {
    const { source: target, target: source } = run;
    // Drop the options that were meant for the first target. The old source still has its original settings.
    const { carry: _carry, coprocessors: _coprocessors, storage: _storage, adopt: _adopt, ...kept } = before;
    // A failback is meant to make the old tables equal to the new ones, so this warning is accepted.
    const acceptWarnings = [...kept.acceptWarnings, 'target.earlier-copy'];
    const request = withCutover({ ...kept, source, target, tables, acceptWarnings }, settings, world.deps.inventory);
    const old = await world.deps.cluster(target);
    const found = (await inParallel({ items: tables, limit: 8 }, (table) => old.readTable(table))).flatMap(
      (one) => one ?? [],
    );
    const open = found.filter(({ enabled, readOnly }) => enabled && !readOnly).map(({ table }) => table);
    if (open.length > 0) {
      const message =
        `Someone has lifted the fence of ${open.join(', ')} on ${target}, so it may have writes that no export has. ` +
        `Save them by a snapshot of the table. Then set READONLY again, or drop the table there.`;
      throw new Failure('target.has-data', message, { cluster: target });
    }
    for (const { table, attributes } of found)
      if (attributes[STALE_ATTRIBUTE] === undefined)
        await old.alterTable(table, { attributes: { [STALE_ATTRIBUTE]: run.runId } });
    const unshippedFolder = toUnshippedFolder((await openSide(run, world)).record, run.runId);
    const facts = await readRequestFacts(request, world);
    return planByFacts({ facts, workflowId: run.workflowId, firstRunId, unshippedFolder, ...ofFirstRun }, world);
  },
});
