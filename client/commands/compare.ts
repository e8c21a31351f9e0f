import { requireWorker } from '../temporal/require-worker.ts';
import { type CommandCall, defineCommand } from '../terminal/define-command.ts';
import { confirm } from '../terminal/confirm.ts';
import { count, flag, splitList, text } from '../terminal/flags.ts';
import { DIFFERENT } from '../render/compare.ts';
import { readRequest } from '../terminal/read-request.ts';
import type { CompareTablesInput } from '../../workflows/contract/requests/compare-tables.ts';
import { ClusterClient, toClientOptions } from '../runs/cluster-client.ts';

interface CompareFlags {
  input?: string;
  source?: string;
  target?: string;
  tables?: string;
  targetTable?: string;
  level?: 'cells' | 'rows' | 'sample';
  by?: 'cells' | 'files';
  showKeys?: boolean;
  repair?: boolean;
  parallelTables?: number;
  mappers?: number;
  yes?: boolean;
}

export const compareCommand = defineCommand<CompareFlags>({
  brief: 'Compare tables of two clusters, or of one, while clients write; changes nothing without --repair',
  examples: [
    "temporal-hbase compare --source old --target new --tables 'shop:*'",
    'temporal-hbase compare --source old --target old --tables orders --target-table orders_restored --show-keys',
    "temporal-hbase compare --source old --target replica --tables 'shop:*' --repair",
  ],
  flags: {
    input: text('JSON file with the request, - for standard input; flags win (default: flags only)', 'file'),
    source: text('Cluster that is right (default: that of --input)', 'cluster'),
    target: text('Cluster that should have the same (default: that of --input)', 'cluster'),
    tables: text('Names and patterns on the source, comma-separated (default: those of --input)', 'orders,shop:*'),
    targetTable: text('Name of the one table on the target (default: the same)', 'table'),
    level: {
      kind: 'enum',
      values: ['cells', 'rows', 'sample'],
      brief: 'Every cell, only the number of rows, or some rows of each region (default: cells)',
      optional: true,
    },
    by: {
      kind: 'enum',
      values: ['cells', 'files'],
      brief: 'Read every cell, or take snapshots and compare common store files by checksums (default: cells)',
      optional: true,
    },
    showKeys: flag('Also show the first row keys that differ; they stay in Temporal'),
    repair: flag('Make up to 1,000 different rows of each table on the target as they are on the source'),
    yes: flag('Do not ask before a repair'),
    parallelTables: count('Tables compared at the same time (default: 2)'),
    mappers: count('Mappers that read each cluster at the same time, where tables are large (default: 32)'),
  },
  exits: { 1: 'nothing was started: the answer was no', [DIFFERENT]: 'a table differs, or could not be compared' },
  run: compare,
});

async function compare(call: CommandCall<CompareFlags>): Promise<number> {
  const { flags, context, output } = call;
  const request = await toRequest(flags);
  const question = `Write into tables of ${flags.target ?? 'the target'} where they differ from the source?`;
  if (request.repair === true && !(await confirm(context, { question, isAgreed: flags.yes === true }))) {
    output.note('nothing was started');
    return 1;
  }
  await using connected = await context.connect(flags);
  await requireWorker(connected);
  const client = new ClusterClient(toClientOptions(connected, output));
  const workflowId = await client.startCompare(request);
  output.note(`started ${workflowId}`);
  const { watchCompare } = await import('../runs/show-run.ts');
  return await watchCompare({ connected, workflowId, context, output });
}

async function toRequest(flags: CompareFlags): Promise<CompareTablesInput> {
  const { input: file, tables, source, target, ...more } = flags;
  const { targetTable, level, by, showKeys, repair, parallelTables, mappers } = more;
  const how = { targetTable, level, by, showKeys, repair, parallelTables, mappers };
  const options = { source, target, tables: splitList(tables), ...how };
  return (await readRequest('compareTables', { file, options })) as CompareTablesInput;
}
