import { type CodedFinding, createFindingMaker, type FindingRow, row, untriedRow } from '../finding-codes.ts';

/** The findings of copies by CopyTable, in addition to those of every run that brings tables to a cluster. */
export const TABLE_COPY_CODES = {
  'copy.too-old': untriedRow(
    'error',
    'A cluster has HBase before 1.2',
    'Upgrade it to the newest 1.x or 2.x release first',
  ),
  'cells.hidden': row(
    'error',
    'The user of a gateway does not see all cells that have a visibility label, so the copy or its compare would miss them',
    'Make that user a superuser of HBase, or give it the label `system` with `set_auths`',
  ),
  'copy.no-snapshots': row(
    'error',
    'Snapshots are off on the source (`hbase.snapshot.enabled=false`), and each copy reads one',
    'Set it to true and restart the master',
  ),
  'copy.name': row(
    'error',
    'HBase cannot clone a snapshot of a table with this name',
    'Use a chain of exports for it: `temporal-hbase backup export`',
  ),
  'copy.unreachable': row(
    'warn',
    'The gateway of the source cannot reach ZooKeeper or a server of the target',
    'Each server that runs mappers must reach them. Accept the warning if only the gateway is blocked',
  ),
  'copy.disk': row(
    'warn',
    'The target has less free space than the whole tables need, with all replicas in HDFS',
    'Free space, copy fewer tables, or accept it if only a part of each is copied',
  ),
  'copy.same-table': row(
    'error',
    'Source and target are the same table',
    'Give another name with "as" (--suffix or --into-namespace)',
  ),
  'copy.not-in-use': row(
    'info; warn if such a table is copied into one that has rows',
    'The source table or the target table is not the one that clients use: it has moved, or is a stale or unfinished copy',
    'Name the cluster on which clients use the table',
  ),
  'copy.has-data': row(
    'error',
    'The target table has rows already',
    'Give another name with "as" (--suffix or --into-namespace), or set "intoExisting": true (--into-existing). Then the copied cells stay, even if the run fails',
  ),
  'copy.not-writable': row(
    'error',
    'The target table is READONLY or disabled',
    'Make it writable, or give another name with "as" (--suffix or --into-namespace)',
  ),
  'copy.family': row(
    'error',
    'The target table lacks a family that is copied',
    'Add it, or give another name with "as" (--suffix or --into-namespace)',
  ),
  'copy.exists': row(
    'info',
    'Newer cells and delete markers in the target table hide what is copied',
    'If it should have exactly what is copied, give another name with "as" (--suffix or --into-namespace)',
  ),
  'copy.attributes': row(
    'info',
    'The target table is created without some settings of the source',
    'Set them yourself afterwards if you need them',
  ),
  'copy.replicated': row(
    'warn',
    'A peer of the target replicates the table, and ships what is copied',
    'Take the table out of the peer, or accept it',
  ),
  'copy.local-jobs': row(
    'info',
    'MapReduce is local on the source: one mapper at a time, on the gateway, and `copy.mappers` has no effect',
    'Configure YARN there for large tables',
  ),
  'copy.increment': row(
    'info',
    'A copy with `from` lacks what was written with older timestamps, and deletes: with `allCells` only those that a compaction has removed',
    'Now and then copy the whole tables under new names',
  ),
  'copy.no-rows': row(
    'info',
    'The source table has no row in the range',
    'Check the keys: write them as the HBase shell prints them, with `\\x00` for a byte, and not in hex',
  ),
  'copy.no-base': row(
    'warn',
    'With `from` and `intoExisting`, the target table does not exist: it would have only the newest cells',
    'Copy the whole table first. Accept it if you want no more than these cells',
  ),
} as const satisfies Record<string, FindingRow>;

export type TableCopyFinding = CodedFinding<typeof TABLE_COPY_CODES>;

export const copyFinding = createFindingMaker(TABLE_COPY_CODES);
