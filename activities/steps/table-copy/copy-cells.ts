import type { CopyCellsInput } from '../../../workflows/contract/table-copy/copy-tables.ts';
import { readRecords, toTransferFailure, toTransferJob } from '../../copying/transfer-job.ts';
import { defineActivity, type StepWorld } from '../../step/define-step.ts';
import { runJob } from '../../step/run-job.ts';
import { toCopyTableArgs } from '../../table-copy/copy-args.ts';

/**
 * Runs HBase's CopyTable, with one mapper for each region of the clone. Cells keep their timestamps, so an interrupted
 * copy is safely repeated from the start.
 */
export const copyCells = defineActivity({
  name: 'copyCells',
  on: ({ run }) => run.source,
  plan: (input) => ({
    command: `hbase CopyTable ${toCopyTableArgs(input).join(' ')}`,
    undo: 'drop the copy if the run made it; otherwise the cells stay',
    doneWhen: 'the job has ended with exit code 0; the compare proves it',
  }),
  run: copy,
});

async function copy(input: CopyCellsInput, world: StepWorld): Promise<{ rows: number }> {
  const { run, table: planned, mappers } = input;
  const { table, sizeBytes: bytes } = planned;
  const settings = {
    // Local MapReduce runs one mapper at a time, regardless of this limit.
    'mapreduce.job.running.map.limit': String(mappers),
    // The timeout is one hour, since with a time range a mapper may scan a whole region without finding a row, and so
    // without reporting progress.
    'mapreduce.task.timeout': '3600000',
    // A client reads and writes tags only with this codec (HB153).
    ...(planned.withTags && { 'hbase.client.rpc.codec': 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags' }),
  };
  const about = {
    run,
    step: 'copyCells',
    table,
    generation: 1,
    bytes,
    args: toCopyTableArgs(input),
    settings,
  } as const;
  const job = await toTransferJob(about, await world.deps.cluster(run.source));
  const finished = await runJob({ world, cluster: run.source, job, phase: 'copying', table, totalBytes: bytes });
  const rows = readRecords(finished, 'input');
  if (finished.exitCode === 0 && rows !== undefined) return { rows };
  const what = finished.exitCode === 0 ? 'did not say what it has read' : `ended with exit code ${finished.exitCode}`;
  const message = `CopyTable of ${table} from ${run.source} to ${run.target} ${what}`;
  throw toTransferFailure(message, { cluster: run.source, table, finished });
}
