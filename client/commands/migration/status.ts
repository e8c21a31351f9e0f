import { defineCommand } from '../../terminal/define-command.ts';
import { FAILURES } from '../../../workflows/contract/failures.ts';
import { WORKFLOW_TYPES } from '../../../workflows/contract/workflow-types.ts';
import { DIFFERENT } from '../../render/compare.ts';
import { findFamily } from '../../runs/run-family.ts';
import { flag } from '../../terminal/flags.ts';

export const statusCommand = defineCommand<{ watch?: boolean }>({
  brief: 'Show the phase of a run of any kind, what it waits for, and since when',
  description:
    'Show the phase of a run of any kind, what it waits for, and since when. The exit code is 0 whenever it can be shown, also ' +
    'if the run has failed. A script uses --watch, which waits for the end and exits with the code of the failure, ' +
    'or reads `phase` of --json.',
  examples: [
    'temporal-hbase status migrate-dc-exit-1',
    'temporal-hbase status migrate-dc-exit-1 --watch',
    'temporal-hbase status backup-3f2a9c01 --watch',
  ],
  flags: {
    watch: flag('Follow it until it ends, and exit with the code of its failure if it fails'),
  },
  arguments: [{ placeholder: 'workflow-id', brief: 'As it was printed at the start, or the name of the request' }],
  exits: {
    [DIFFERENT]: 'with --watch: a compare has found a table that differs, or could not compare one',
    [FAILURES['cutover.late-writes'].exit]:
      'with --watch: the clients have moved and stay, but late writes stayed behind',
    [FAILURES['temporal.no-worker'].exit]: 'no worker carries it on; what Temporal itself knows is shown',
  },
  async run({ flags, arguments: [workflowId = ''], context, output }) {
    await using connected = await context.connect(flags);
    const { type, family } = await findFamily(connected.client, workflowId);
    if (family === undefined && Object.hasOwn(WORKFLOW_TYPES, type)) {
      const { showPlainRun } = await import('../../runs/show-run.ts');
      return await showPlainRun({ connected, workflowId, context, output }, { type, isWatched: flags.watch === true });
    }
    if (family !== undefined && family !== 'migration') {
      const { showRun } = await import('../../runs/show-run.ts');
      return await showRun({ connected, workflowId, context, output }, { family, isWatched: flags.watch === true });
    }
    const { formatView, isAttended, readAnyView, toDocument, watchMigration } =
      await import('../../migration/watch-migration.ts');
    if (flags.watch === true) return await watchMigration({ connected, workflowId, context, output });
    const view = await readAnyView({ connected, workflowId, context });
    // With --json, do not call `formatView`, so that an error in it cannot break the JSON output.
    if (output.isJson) output.document(toDocument(view));
    else for (const line of formatView(view)) output.line(line);
    return isAttended(view) ? 0 : FAILURES['temporal.no-worker'].exit;
  },
});
