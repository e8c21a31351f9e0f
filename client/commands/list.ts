import { RUN_KINDS } from '../../workflows/contract/run-labels.ts';
import { formatColumns } from '../render/columns.ts';
import type { RunFilter } from '../runs/list-runs.ts';
import { describeStandstill } from '../temporal/silence.ts';
import { defineCommand } from '../terminal/define-command.ts';
import { flag, text } from '../terminal/flags.ts';

export const listCommand = defineCommand<RunFilter>({
  brief: 'List migrations, standing replications and running compares, or the runs that match a filter, newest first',
  examples: [
    'temporal-hbase list',
    'temporal-hbase list --waiting',
    'temporal-hbase list --kind drill --set nightly --json',
  ],
  flags: {
    kind: {
      kind: 'enum',
      values: RUN_KINDS,
      brief:
        'Only runs of this kind (default: migrations, replications and running compares; with another filter, all that have a status)',
      optional: true,
    },
    cluster: text('Only runs on this cluster; needs the search attributes (default: every cluster)', 'name'),
    set: text('Only runs of this set; needs the search attributes (default: every set)', 'set'),
    waiting: flag('Only runs that wait for a person'),
  },
  async run({ flags, context, output }) {
    await using connected = await context.connect(flags);
    const { listRuns } = await import('../runs/list-runs.ts');
    const { runs, silent } = await listRuns(connected, flags, context.nowMs());
    output.document(runs);
    const rows = runs.map((run) => [
      run.workflowId,
      run.status,
      run.startTime.toISOString(),
      [...(run.noWorker ? ['no-worker'] : []), run.phase ?? '', ...(run.waitsFor ?? [])].join(' ').trim(),
      run.detailsLink,
    ]);
    for (const line of formatColumns(rows)) output.line(line);
    const isFiltered = [flags.kind, flags.cluster, flags.set, flags.waiting].some((given) => given !== undefined);
    for (const queue of silent) {
      for (const line of describeStandstill(queue, isFiltered ? 'its runs' : 'its migrations')) output.note(line);
    }
    if (runs.length === 0)
      output.line(isFiltered ? 'no run matches' : 'no migration yet: temporal-hbase migrate --help');
  },
});
