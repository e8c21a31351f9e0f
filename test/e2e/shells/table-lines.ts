import type { HBaseCluster } from '../../../activities/hbase/cluster.ts';
import { formatReplicate } from '../../../activities/replication/scope-command.ts';
import { PURGE_HOLD } from '../../../activities/restoring/purge-hold.ts';
import { formatGrant } from '../../../activities/restoring/table-limits.ts';

export interface TableLine {
  line: string;
  /** The first line of HBase for which it is printed. */
  since?: string;
  /** What shows that it has worked, beside the lack of an error. */
  read?: (cluster: HBaseCluster) => Promise<unknown>;
  expected?: unknown;
}

export const TABLE = 'shop:t';

const readTable = (cluster: HBaseCluster) => cluster.readTable(TABLE);
const hasAttributes = (attributes: Record<string, string>) => ({ read: readTable, expected: { attributes } });

/** One line of each form that advice has, except those for peers. They run in this order. */
export const TABLE_LINES: readonly TableLine[] = [
  { line: `alter '${TABLE}', READONLY => 'true'`, read: readTable, expected: { readOnly: true } },
  {
    line: `alter '${TABLE}', COMPACTION_ENABLED => 'true', READONLY => 'false'`,
    ...hasAttributes({ COMPACTION_ENABLED: 'true', READONLY: 'false' }),
  },
  { line: `alter '${TABLE}', MAX_FILESIZE => '21474836480'`, ...hasAttributes({ MAX_FILESIZE: '21474836480' }) },
  { line: `alter '${TABLE}', DURABILITY => 'USE_DEFAULT'`, ...hasAttributes({ DURABILITY: 'USE_DEFAULT' }) },
  {
    line: `alter '${TABLE}', CONFIGURATION => {'${PURGE_HOLD}' => '0'}`,
    ...hasAttributes({ [PURGE_HOLD]: '0' }),
  },
  { line: `alter '${TABLE}', METHOD => 'table_att_unset', NAME => '${PURGE_HOLD}'`, since: '2.0.0' },
  { line: formatReplicate(TABLE, ['d', 'e']), read: readTable, expected: { families: [{ scope: 1 }, { scope: 1 }] } },
  {
    line: `alter '${TABLE}', {NAME => 'd', REPLICATION_SCOPE => '0'}`,
    read: readTable,
    expected: { families: [{ scope: 0 }, { scope: 1 }] },
  },
  { line: `alter '${TABLE}', {NAME => 'd', KEEP_DELETED_CELLS => false}` },
  { line: "alter_namespace 'shop', {METHOD => 'set', 'hbase.namespace.quota.maxregions' => '100'}" },
  {
    line: "grant 'bob', 'RW'",
    read: (cluster) => cluster.readSurroundings([]),
    expected: { globalGrants: [{ user: 'bob', actions: 'RW' }] },
  },
  { line: `set_quota TYPE => SPACE, TABLE => '${TABLE}', LIMIT => '5G', POLICY => NO_WRITES`, since: '2.0.0' },
  { line: "set_quota TYPE => SPACE, NAMESPACE => 'shop', LIMIT => '5G', POLICY => NO_INSERTS", since: '2.0.0' },
  {
    line: `set_quota TYPE => THROTTLE, THROTTLE_TYPE => READ, USER => 'bob', TABLE => '${TABLE}', LIMIT => '1536B/sec'`,
  },
  { line: formatGrant({ subject: `table ${TABLE}`, user: 'bob', actions: 'R', family: 'd', qualifier: 'q' }) },
  { line: formatGrant({ subject: 'namespace shop', user: '@staff', actions: 'RW' }) },
  {
    line: `alter '${TABLE}', {NAME => 'f', VERSIONS => 3, TTL => 2147483647}`,
    read: readTable,
    expected: { families: [{ name: 'd' }, { name: 'e' }, { name: 'f', maxVersions: 3 }] },
  },
  { line: `flush '${TABLE}'` },
  { line: `major_compact '${TABLE}'` },
  { line: `snapshot '${TABLE}', 'kept'` },
  { line: "create_namespace 'copies'" },
  {
    line: "clone_snapshot 'kept', 'copies:t'",
    read: (cluster) => cluster.readTable('copies:t'),
    expected: { enabled: true },
  },
  { line: "disable 'copies:t'", read: (cluster) => cluster.readTable('copies:t'), expected: { enabled: false } },
  { line: "enable 'copies:t'", read: (cluster) => cluster.readTable('copies:t'), expected: { enabled: true } },

  { line: "delete_snapshot 'kept'" },
  { line: `split '${TABLE}', "\\x80"` },
];
