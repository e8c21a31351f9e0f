import { sidesOf } from '../../../workflows/contract/run.ts';
import { defineActivity, openSide } from '../../step/define-step.ts';

/** Claims go last: until here no other run may touch these tables. */
export const closeRun = defineActivity({
  name: 'closeRun',
  on: ({ run }) => run.source,
  unstoppable: true,
  evenEnded: true,
  plan: () => ({
    command: 'remove the record files on HDFS',
    undo: 'none',
    doneWhen: 'neither cluster has a record or a claim of this run',
  }),
  run: async ({ run, outcome, only }, world) => {
    // The source last: the marks stand there, and they decide how a half-closed run is cleaned.
    for (const side of only === undefined ? sidesOf(run).toReversed() : [only]) {
      await (await openSide(run, world, side)).record.close(outcome);
    }
    return { changed: true };
  },
});
