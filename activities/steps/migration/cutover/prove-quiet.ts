import { waitUntilQuiet } from '../../../migration/fencing/fence-application.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** The proof of an application's fence, which takes a second. The drain runs beside it (H16). */
export const proveQuiet = defineActivity({
  name: 'proveQuiet',
  on: ({ run }) => run.source,
  plan: () => ({
    command: 'Admin.rollWALWriter, then look for new cells and WAL entries of the tables',
    undo: 'none needed: it only looks',
    doneWhen: 'a second has passed without a write',
  }),
  run: waitUntilQuiet,
});
