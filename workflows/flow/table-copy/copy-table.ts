import {
  chooseCompareMethod,
  type CompareScope,
  describeChangingRows,
  type TableComparison,
} from '../../contract/comparing/compare-tables.ts';
import type { CopiedTable, PlannedTableCopy, TableCopyPlan } from '../../contract/table-copy/copy-tables.ts';
import type { Operation } from '../operation.ts';
import { step } from '../step-proxies.ts';
import { markPatch } from '../retired-patches.ts';

/** Above this many cells, a table is compared by a job on each cluster. `compareTables` has the same default. */
const AGENT_CELLS = 5_000_000;

/**
 * Snapshots, clones, copies and compares a table. The clone never changes, so the compare sees exactly what CopyTable
 * read.
 */
export async function copyTable(operation: Operation<TableCopyPlan>, planned: PlannedTableCopy): Promise<CopiedTable> {
  const { plan, ref, live } = operation;
  const { table, targetTable, before } = planned;
  await cloneSource(operation, planned);
  markPatch('copy-keeps-snapshot');
  const { peerAddress, request } = plan;
  const input = { run: ref, table: planned, families: request.families };
  const about = before === 'absent' ? `create ${targetTable} like ${table}` : `note that ${targetTable} is written`;
  await step('createTableCopy', input, { summary: about });
  live.setTable(table, { phase: 'copying' });
  const { rows } = await step(
    'copyCells',
    { ...input, request: toCopied(request), peerAddress, mappers: request.copy.mappers },
    { summary: `copy ${table} to ${targetTable} on ${ref.target}` },
  );
  live.setTable(table, { phase: 'comparing', copiedBytes: planned.sizeBytes });
  const compared = await compare(operation, planned);
  await step('dropTableClone', input, { summary: `drop the clone of ${table}` });
  // The snapshot goes last. After a recent region split, the clone refers to files that only the snapshot protects from
  // deletion (HB128).
  await deleteSnapshot(operation, planned);
  live.setTable(table, { phase: 'done' });
  return { table, targetTable, rows, created: before === 'absent', ...compared };
}

async function cloneSource(
  { plan, ref, live }: Operation<TableCopyPlan>,
  { table, snapshot, clone }: PlannedTableCopy,
): Promise<void> {
  live.setTable(table, { phase: 'snapshot' });
  await step('takeSnapshot', { run: ref, table, snapshot }, { summary: `snapshot ${table}` });
  await step(
    'publishScratch',
    { run: ref, namespace: plan.namespace, table: { table: clone, snapshot }, keepTtl: true },
    { summary: `clone ${table} as ${clone}` },
  );
}

async function deleteSnapshot({ ref }: Operation<TableCopyPlan>, { table, snapshot }: PlannedTableCopy): Promise<void> {
  const settled = { run: ref, side: 'source', kind: 'snapshot', outcome: 'completed', only: snapshot } as const;
  await step('settleNotes', settled, { summary: `delete the snapshot of ${table}` });
}

function toCopied({ startRow, stopRow, fromMs, toMs, versions, allCells }: TableCopyPlan['request']) {
  return { startRow, stopRow, fromMs, toMs, versions, allCells };
}

type CompareOutcome = Pick<CopiedTable, 'compared' | 'why' | 'cells' | 'differentRows' | 'hiddenRows' | 'examplesFile'>;

async function compare(
  { plan: { request }, ref }: Operation<TableCopyPlan>,
  planned: PlannedTableCopy,
): Promise<CompareOutcome> {
  const { clone, targetTable, families, leftOut, sizeBytes } = planned;
  const { compare: level, allCells, toMs, copy } = request;
  if (level === 'none') return { compared: 'not-compared', why: 'the request says so' };
  if (allCells && toMs !== undefined) return { compared: 'not-compared', why: LATER_DELETES };
  const isRenamed = request.families.some(({ name, as }) => name !== as);
  const method = isRenamed ? 'agents' : chooseCompareMethod({ level, agentCompareCells: AGENT_CELLS }, { sizeBytes });
  const found = await step(
    'comparePair',
    {
      run: ref,
      table: {
        table: clone,
        targetTable,
        families,
        leftOut: leftOut.source,
        sizeBytes,
        method,
        scope: toScope(request, planned),
      },
      level,
      mappers: copy.mappers,
      showKeys: false,
    },
    { summary: `compare ${level} of ${targetTable} with what was copied` },
  );
  return judge(found);
}

const LATER_DELETES = 'a delete after the end of the time range hides cells of the source, but not their copies';

function judge(found: TableComparison): CompareOutcome {
  const { result, cells, differentRows, changingRows = 0, hiddenRows, examplesFile } = found;
  if (result === 'equal') return { compared: 'equal', cells };
  if (result === 'incomplete') return { compared: 'not-compared', why: describeChangingRows(changingRows) };
  return {
    compared: 'different',
    cells,
    differentRows,
    ...(hiddenRows !== undefined && { hiddenRows }),
    ...(examplesFile !== undefined && { examplesFile }),
  };
}

function toScope(request: TableCopyPlan['request'], { leftOut, before, withTags }: PlannedTableCopy): CompareScope {
  const { families, startRow, stopRow, fromMs, toMs, versions, allCells } = request;
  const names = Object.fromEntries(families.map(({ name, as }) => [name, as]));
  return {
    target: { names, leftOut: leftOut.target },
    ...(startRow !== undefined && { startRow }),
    ...(stopRow !== undefined && { stopRow }),
    ...(fromMs !== undefined && { fromMs }),
    ...(toMs !== undefined && { toMs }),
    ...(allCells ? {} : { versions }),
    ...(withTags && { withTags }),
    // If the target table already had rows, compare only the rows that the source has. Rows that exist only on the
    // target say nothing about the copy.
    ...(before === 'rows' && { rows: 'of-source' as const }),
  };
}
