import type { CutoverChangeInput, JudgedWindow } from '../../../../workflows/contract/migration/cutover-change.ts';
import type { MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';
import type { TableFacts } from '../../../facts/facts.ts';
import { readSide, readTables } from '../../../facts/read-facts.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { withCommands } from '../../../inventory/digest.ts';
import { requireHoldable } from '../../../migration/hold/require-holdable.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { requireNotCutOver } from '../../../migration/fencing/marks.ts';
import { withCutoverChange } from '../../../migration/planning/change-cutover.ts';
import { foreseeWayBack, withoutPreparedPeers } from '../../../migration/way-back/way-back-facts.ts';
import { defineActivity, openSide, type StepWorld } from '../../../step/define-step.ts';

/** Returns the parts of the plan that change, or fails with all reasons at once. It writes nothing. */
export const planCutoverChange = defineActivity({
  name: 'planCutoverChange',
  on: ({ run }) => run.source,
  run: async (input, world) => {
    const { run, request, settings, wayBack } = input;
    const { inventory } = world.deps;
    const cutover = withCutoverChange(input, inventory);
    // A workflow that was reset may not know that it has already cut over.
    await requireNotCutOver((await openSide(run, world)).record, run);
    if (settings.fence === 'hold' || settings.rollbackWindow !== undefined) {
      // If the run already uses a hold, its warnings were accepted before.
      const ofHold = request.cutover.fence === 'hold' ? ['hold.clients'] : [];
      const acceptWarnings = [...request.acceptWarnings, ...ofHold, ...(settings.acceptWarnings ?? [])];
      await requireHoldable({ ...request, cutover, acceptWarnings }, input.tables ?? [], world);
    }
    const commands = [cutover.switchClients, cutover.fenceCommand, wayBack?.fenceCommand];
    const changed = { cutover, inventoryDigest: withCommands(inventory, run.inventoryDigest, commands) };
    const { rollbackWindowMs } = cutover;
    if (settings.rollbackWindow === undefined || rollbackWindowMs === undefined) return changed;
    const judged = await judgeWindow({ ...input, request: { ...request, cutover } }, world);
    return { ...changed, window: { rollbackWindowMs, ...judged } };
  },
});

/**
 * Checks whether a rollback will be possible. The tables may not be on the target yet, so their state there is
 * predicted from the source, as in the first preflight.
 */
async function judgeWindow(
  { run, request, settings, tables: wave }: CutoverChangeInput,
  world: StepWorld,
): Promise<Omit<JudgedWindow, 'rollbackWindowMs'>> {
  const [source, target, plan] = await Promise.all([
    readSide(run.source, world),
    readSide(run.target, world),
    readPlan(run, world.deps),
  ]);
  // Skip a table that was dropped from the source. The run's watch reports that separately.
  const existing = wave.filter((table) => source.tableNames.includes(table));
  const found = await readTables({ tables: existing, source, target, families: request.families }, world);
  const tables = found.map((table) => withScopesBefore(table, plan));
  const findings = await foreseeWayBack({ request, source, target: withoutPreparedPeers(target, run), tables }, world);
  requireAcceptable(findings, {
    refusal: `There is no way back from ${run.target} to ${run.source}`,
    acceptWarnings: [...request.acceptWarnings, ...(settings.acceptWarnings ?? [])],
  });
  // Accept only the warnings that this check has found, and not every code that the operator has listed. The list may
  // have unrelated codes, and accepting some of those would change what the run proves.
  const warnings = findings.filter(({ level }) => level === 'warn').map(({ code }) => code);
  return { findings, acceptWarnings: [...new Set(warnings)] };
}

/**
 * Gives the table the replication scopes that it had before the run, which are those of its copy on the target. They
 * decide what a peer of the target would ship (H10).
 */
function withScopesBefore(facts: TableFacts, plan: MigrationPlan): TableFacts {
  const planned = plan.tables.find(({ table }) => table === facts.table)?.families ?? [];
  const families = facts.source.families.map((family) => ({
    ...family,
    scope: planned.find(({ name }) => name === family.name)?.scopeBefore ?? family.scope,
  }));
  return { ...facts, source: { ...facts.source, families } };
}
