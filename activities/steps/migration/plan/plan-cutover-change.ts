import { withCommands } from '../../../inventory/digest.ts';
import { requireNotCutOver } from '../../../migration/fencing/marks.ts';
import { withCutoverChange } from '../../../migration/planning/change-cutover.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/** Answers with all reasons at once, or with the parts of the plan that change. Writes nothing. */
export const planCutoverChange = defineActivity({
  name: 'planCutoverChange',
  on: ({ run }) => run.source,
  run: async ({ run, request, settings, wayBack }, world) => {
    const { inventory } = world.deps;
    const cutover = withCutoverChange(request, settings, inventory);
    // A reset can make a workflow forget its mark.
    await requireNotCutOver((await openSide(run, world)).record, run);
    const commands = [cutover.switchClients, cutover.fenceCommand, wayBack?.fenceCommand];
    return { cutover, inventoryDigest: withCommands(inventory, run.inventoryDigest, commands) };
  },
});
