import type { TableCopyReport } from '../../../workflows/contract/table-copy/copy-tables.ts';
import type { CopyTablesInput } from '../../../workflows/contract/table-copy/requests/copy-tables.ts';
import { formatCopyReport } from '../../render/table-copy.ts';
import { startOperation } from '../../runs/start-operation.ts';
import { type CommandCall, defineCommand } from '../../terminal/define-command.ts';
import { count, flag, splitList, text, WAIT } from '../../terminal/flags.ts';
import { readRequest } from '../../terminal/read-request.ts';

interface CopyFlags {
  input?: string;
  source?: string;
  target?: string;
  tables?: string;
  targetTable?: string;
  intoNamespace?: string;
  suffix?: string;
  families?: string;
  startRow?: string;
  stopRow?: string;
  from?: string;
  to?: string;
  versions?: number;
  allCells?: boolean;
  intoExisting?: boolean;
  compare?: 'cells' | 'rows' | 'none';
  mappers?: number;
  parallelTables?: number;
  acceptWarnings?: string;
  wait?: boolean;
  plan?: boolean;
}

export const copyCommand = defineCommand<CopyFlags>({
  brief: "Copy tables with HBase's CopyTable while clients write, to another name or another cluster",
  examples: [
    "temporal-hbase copy --source old --target new --tables 'shop:*' --wait",
    'temporal-hbase copy --source old --target old --tables orders --target-table orders_test --plan',
    'temporal-hbase copy --source old --target new --tables orders --families d,old:new --from 2026-11-21T00:00:00Z',
  ],
  flags: {
    input: text('JSON file with the request, - for standard input; flags win (default: flags only)', 'file'),
    source: text('Cluster to copy from (default: that of --input)', 'cluster'),
    target: text('Cluster to copy to, which may be the same (default: that of --input)', 'cluster'),
    tables: text('Names and patterns on the source, comma-separated (default: those of --input)', 'orders,shop:*'),
    targetTable: text('New name of the one table (default: the same)', 'table'),
    intoNamespace: text('Copy the tables into this namespace (default: their own)', 'namespace'),
    suffix: text('Add this to the end of each table name (default: nothing)', 'suffix'),
    families: text('Only these column families, comma-separated; old:new renames one (default: all)', 'd,old:new'),
    startRow: text('First row to copy, as the HBase shell writes it (default: the first one)', String.raw`a\x00`),
    stopRow: text('Copy only rows before this one (default: all)', 'row'),
    from: text('Copy only cells from this time on, with its zone (default: all)', '2026-11-21T07:15:00Z'),
    to: text('Copy only cells before this time, with its zone (default: all)', '2026-11-21T07:15:00Z'),
    versions: count('Newest versions of each cell (default: all)'),
    allCells: flag('Also copy delete markers and deleted cells'),
    intoExisting: flag('Also copy into tables that have rows'),
    compare: {
      kind: 'enum',
      values: ['cells', 'rows', 'none'],
      brief: 'What is compared afterwards: every copied cell, the number of rows, or nothing (default: cells)',
      optional: true,
    },
    mappers: count('Mappers of each table at the same time, on YARN (default: 4)'),
    parallelTables: count('Tables copied at the same time (default: 4)'),
    acceptWarnings: text('Codes of warnings to accept, comma-separated (default: none)', 'codes'),
    wait: WAIT,
    plan: flag('Only show the ordered steps with their remote commands; writes nothing'),
  },
  run: copy,
});

async function copy(call: CommandCall<CopyFlags>): Promise<void> {
  const report = await startOperation('copyTables', call, await toRequest(call.flags));
  if (report !== undefined) for (const line of formatCopyReport(report as TableCopyReport)) call.output.line(line);
}

async function toRequest(flags: CopyFlags): Promise<CopyTablesInput> {
  const { input: file, tables, families, intoNamespace, suffix, mappers, parallelTables, acceptWarnings } = flags;
  const { source, target, targetTable, startRow, stopRow, from, to } = flags;
  const { versions, allCells, intoExisting, compare } = flags;
  const plain = { source, target, targetTable, startRow, stopRow, from, to, versions, allCells, intoExisting, compare };
  const options = {
    ...plain,
    tables: splitList(tables),
    families: splitList(families),
    as: { namespace: intoNamespace, suffix },
    copy: { mappers, parallelTables },
    acceptWarnings: splitList(acceptWarnings),
  };
  return (await readRequest('copyTables', { file, options })) as CopyTablesInput;
}
