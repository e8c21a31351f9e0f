import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import { toRubyString } from '../../workflows/contract/shell-words.ts';

/** A command of HBase's shell. `enable_table_replication` touches every peer and creates tables (`enableTableRep`). */
export function formatReplicate(table: TableName, families: readonly FamilyName[]): string {
  return `alter '${table}', ${families.map((name) => `{NAME => ${toRubyString(name)}, REPLICATION_SCOPE => 1}`).join(', ')}`;
}
