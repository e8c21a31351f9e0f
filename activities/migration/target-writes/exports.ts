/**
 * The export of the target's writes that a run cannot explain. Replication may have overwritten their rows, and their
 * WALs will be deleted, so the export is the only record of them, and all counts come from the names of its files. It is
 * beside the target's run records, and outlives them.
 */
import type { RunId, TableName } from '../../../workflows/contract/names.ts';
import { digestOf } from '../../digest.ts';
import type { WritesExport, WritesQuestion } from '../../hbase/target-write-verbs.ts';
import { encodePathName, toLastingFolder } from '../../run-record/record-paths.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import type { RunSide } from '../../step/define-step.ts';

/** WARNING: stored on clusters. */
const FILE_NAME = /^(\w+)-(\d+)-(\d+)-(\d+)\.jsonl$/;

/** The cells of one table in one WAL. The times are those of the writes, by the target's clock. */
export interface ExportedPart {
  name: string;
  part: string;
  cells: number;
  firstMs: number;
  lastMs: number;
}

export function toExportFolder(record: RunRecord, { runId, table }: { runId: RunId; table?: TableName }): string {
  const folder = toLastingFolder(record, 'target-writes', runId);
  return table === undefined ? folder : `${folder}/${encodePathName(table)}`;
}

/** A WAL keeps its name when it moves to another folder. */
export function toPartName({ uri, seconds }: Pick<WritesExport, 'uri' | 'seconds'>): string {
  return digestOf({ wal: uri.split('/').at(-1), seconds }).slice(0, 16);
}

/** Exports a part, and removes its earlier exports, which have fewer cells. */
export async function exportWrites(
  target: RunSide,
  question: WritesQuestion & Omit<WritesExport, 'path'>,
  runId: RunId,
): Promise<void> {
  const { cluster, record } = target;
  const folder = toExportFolder(record, { runId, table: question.table });
  const part = toPartName(question);
  await cluster.exportWrites({ ...question, path: `${folder}/${part}` });
  const own = parseNames(await cluster.files.list(folder)).filter((one) => one.part === part);
  for (const { name } of own.slice(0, -1)) await cluster.files.remove(`${folder}/${name}`);
}

/** The parts of each table that has any. */
export async function listExports(
  { cluster: { files }, record }: RunSide,
  { runId, tables }: { runId: RunId; tables: readonly TableName[] },
): Promise<Map<TableName, ExportedPart[]>> {
  const folders = new Set((await files.list(toExportFolder(record, { runId }))).map(({ name }) => name));
  const listParts = async (table: TableName): Promise<[TableName, ExportedPart[]]> => {
    const parts = parseNames(await files.list(toExportFolder(record, { runId, table })));
    return [table, [...new Map(parts.map((one) => [one.part, one])).values()]];
  };
  const listed = await Promise.all(tables.filter((table) => folders.has(encodePathName(table))).map(listParts));
  return new Map(listed.filter(([, parts]) => parts.length > 0));
}

/** The largest come last. */
function parseNames(files: readonly { name: string }[]): ExportedPart[] {
  const parts = files.flatMap(({ name }) => {
    const [, part, cells, firstMs, lastMs] = FILE_NAME.exec(name) ?? [];
    return part === undefined
      ? []
      : { name, part, cells: Number(cells), firstMs: Number(firstMs), lastMs: Number(lastMs) };
  });
  return parts.toSorted((a, b) => a.cells - b.cells);
}

/** Notes that nothing more of this table is exported, since an operator has accepted what a coprocessor writes. */
export async function noteAcceptedForGood({ record }: RunSide, table: TableName): Promise<void> {
  await record.keepFirst(toAcceptedName(table), () => Promise.resolve(true));
}

export async function isAcceptedForGood({ record }: RunSide, table: TableName): Promise<boolean> {
  return (await record.readKept(toAcceptedName(table))) !== undefined;
}

function toAcceptedName(table: TableName): string {
  return `accepted-writes-${table}`;
}
