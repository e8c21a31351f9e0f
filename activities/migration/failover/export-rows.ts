/** Exports rows that the cluster in use lacks, as `docs/examples/apply-unshipped.rb` reads them. */
import type { FamilyName, TableName } from '../../../workflows/contract/names.ts';
import { toPrintedKey } from '../../../workflows/contract/printed-key.ts';
import type { HBaseCluster, StoredCell } from '../../hbase/cluster.ts';
import { WHOLE_FAMILY } from '../../hbase/row-verbs.ts';
import type { StepContext } from '../../step/context.ts';
import { toUnshippedPrefix } from './unshipped-files.ts';

const ROWS_AT_ONCE = 1_000;

export interface RowExport {
  source: HBaseCluster;
  target: HBaseCluster;
  ctx: StepContext;
  folder: string;
  suffix: string;
  leftOut: readonly FamilyName[];
  /** The table's name on the target. @default the same */
  renamedTo?: TableName | undefined;
}

/** @returns the number of rows that differ. */
export async function exportRows(pair: RowExport, table: TableName, rows: string[]): Promise<number> {
  const { source, ctx, folder, suffix } = pair;
  let [exported, files] = [0, 0];
  for (let done = 0; done < rows.length; done += ROWS_AT_ONCE) {
    const batch = rows.slice(done, done + ROWS_AT_ONCE);
    for (let left = await findDifferent(pair, table, batch); left.length > 0;) {
      const { lines, read } = await readLines(pair, table, left);
      const path = `${folder}/${toUnshippedPrefix(table)}${files}${suffix}`;
      if (lines.length > 0) await source.files.create(path, lines.join(''), { isPrivate: true });
      files += 1;
      exported += lines.length;
      left = left.slice(read);
    }
    ctx.progress({ phase: 'exporting rows', table, done: done + batch.length, total: rows.length, unit: 'rows' });
  }
  return exported;
}

/** Compares digests first: most of the rows have arrived, and their cells need not leave the clusters. */
async function findDifferent(pair: RowExport, table: TableName, rows: string[]): Promise<string[]> {
  const { source, target, leftOut, renamedTo = table } = pair;
  const ignoreBeforeMs = Object.fromEntries(leftOut.map((family) => [family, WHOLE_FAMILY]));
  const question = { rows, withTags: true, ignoreBeforeMs } as const;
  const digest = async (cluster: HBaseCluster, name: TableName): Promise<Map<string, string>> =>
    new Map((await cluster.digestRows({ ...question, table: name })).map((one) => [one.row, one.digest]));
  const [here, there] = await Promise.all([digest(source, table), digest(target, renamedTo)]);
  return rows.filter((row) => here.get(row) !== there.get(row));
}

/**
 * Returns the lines for the first rows, as many as fit into one reply. `read` is the number of rows that were covered.
 */
async function readLines(
  pair: RowExport,
  table: TableName,
  rows: string[],
): Promise<{ lines: string[]; read: number }> {
  const { source, target, leftOut, renamedTo = table } = pair;
  const readCells = async (cluster: HBaseCluster, name: TableName): Promise<StoredCell[][]> =>
    (await cluster.readVersionsOfRows(name, rows)).map((cells) =>
      cells.filter(({ family }) => !leftOut.includes(family)),
    );
  const [here, there] = await Promise.all([readCells(source, table), readCells(target, renamedTo)]);
  const read = Math.min(here.length, there.length);
  const lines = rows.slice(0, read).flatMap((row, at) => {
    const isEqual = JSON.stringify(here[at]) === JSON.stringify(there[at]);
    const line = { table: renamedTo, row, key: toPrintedKey(row), source: here[at], target: there[at] };
    return isEqual ? [] : [`${JSON.stringify(line)}\n`];
  });
  return { lines, read };
}
