/**
 * The export of the writes that never reached the target. It is stored beside the former source's run records, and
 * outlives them.
 */

import type { RunId, TableName } from '../../../workflows/contract/names.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { encodePathName, toLastingFolder } from '../../run-record/record-paths.ts';
import type { RunRecord } from '../../run-record/run-record.ts';

export function toUnshippedFolder(record: RunRecord, runId: RunId): string {
  return toLastingFolder(record, 'unshipped', runId);
}

/** The first part of the names of a table's files. */
export function toUnshippedPrefix(table: TableName): string {
  return `${encodePathName(table)}-`;
}

export async function readExportedRows(
  { files }: HBaseCluster,
  { folder, table }: { folder: string; table: TableName },
): Promise<Set<string>> {
  const rows = new Set<string>();
  for (const { name } of await files.list(folder)) {
    if (!name.startsWith(toUnshippedPrefix(table))) continue;
    // Another table's name may begin with this one's, so check the table that each line names.
    const text = (await files.read(`${folder}/${name}`)) ?? '';
    for (const [, of, row = ''] of text.matchAll(/^\{"table":"([^"]+)","row":"(\w*)"/gm))
      if (of === table) rows.add(row);
  }
  return rows;
}
