import { watchUntilChange } from '../../../migration/run-watch/watch-loop.ts';
import { requireOpen } from '../../../run-record/require-open.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** The watch of the runs that follow the flow of 0.2.0. */
export const watchRun = defineActivity({
  name: 'watchRun',
  run: async (input, world) => {
    await requireOpen(await world.deps.runs(input.run.source), input.run);
    return watchUntilChange(input, world);
  },
});
