import { groupByBackup } from '../../../../workflows/contract/backup/by-backup.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';

/** The number of the commit mark. A restore has only one, which is set when every table is published. */
const EPOCH = 1;

/** COMMIT POINT of a restore. After the mark, `clean` completes an interrupted run instead of undoing its tables. */
export const recordRestore = defineActivity({
  name: 'recordRestore',
  on: ({ run }) => run.source,
  plan: ({ plan }) => ({
    command: `append an event to .temporal-hbase/events/${plan.backupId}`,
    undo: 'none: the tables are published',
    doneWhen: 'the event and the mark of the run are there',
  }),
  run: async ({ run, plan, at }, world) => {
    const { deps } = world;
    await (await openSide(run, world)).record.setMark(EPOCH, 'cut-over', run.workflowId);
    if (plan.root.isReadOnly) return { changed: true };
    const catalogue = await openCatalogue(deps, { cluster: run.source, rootUri: plan.root.uri });
    const { workflowId } = run;
    const to = plan.instant && new Date(plan.instant.toMs).toISOString();
    const { by = workflowId, overwrite, compare, acceptWarnings } = plan.request;
    const unusual = compare === 'before' ? [] : [`compare ${compare}`];
    const accepted = [
      ...(plan.rows ? ['some rows'] : []),
      ...(overwrite ? ['overwrite'] : []),
      ...unusual,
      ...acceptWarnings,
    ];
    const consent = accepted.length === 0 ? {} : { accepted };
    for (const [backupId, own] of groupByBackup(plan, plan.tables)) {
      const about = { at, by, workflowId, cluster: run.source, tables: own.map(({ table }) => table), to, ...consent };
      await catalogue.appendEvent(backupId, { kind: 'restore', ...about });
    }
    return { changed: true };
  },
});
