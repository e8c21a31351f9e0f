import type { WithOmissions } from '../omissions.ts';
import type { TableComparison } from '../comparing/compare-tables.ts';
import type { Finding } from '../findings.ts';
import type { ClusterName, FamilyName, TableName } from '../names.ts';
import type { FailedTable, OperationPlan } from '../operation.ts';
import type { RunRef, Side, StepResult } from '../run.ts';
import type { CopyTablesRequest } from './requests/copy-tables.ts';

/**
 * The plan of a copy by HBase's CopyTable, which goes cell by cell through the region servers of both sides. It reads a
 * clone of a snapshot, so clients may write meanwhile, and the copy can be compared exactly with the clone.
 */
export interface TableCopyPlan extends OperationPlan {
  operation: 'copy';
  request: CopyTablesRequest;
  target: ClusterName;
  /** ZooKeeper `quorum:port:/znode` of the target; absent within one cluster. */
  peerAddress?: string;
  /** The namespace on the source that holds this run's clones. */
  namespace: string;
  tables: PlannedTableCopy[];
  /** Tables on the target. */
  claims: TableName[];
  /** The copies will contain every cell that was written before this ISO time. See `TableCopyReport.horizon`. */
  horizon: string;
  findings: Finding[];
}

export interface PlannedTableCopy {
  /** The table's name on the source. */
  table: TableName;
  snapshot: string;
  /** What is read: a clone of the snapshot. */
  clone: TableName;
  /** Name of the copy on the target. */
  targetTable: TableName;
  /** The state of the target table before the run. `rows` means that it already had data. */
  before: 'absent' | 'empty' | 'rows';
  /** The families that are copied. */
  families: { name: FamilyName; ttlSeconds: number }[];
  /** The families on each side that are not part of the copy. */
  leftOut: Record<Side, FamilyName[]>;
  /** Set if cells keep their own TTL. That is their only tag, since the source has neither permissions nor labels. */
  withTags?: true;
  /** The size of the source table's store files. */
  sizeBytes: number;
}

export interface TableCopyInput {
  run: RunRef;
  table: PlannedTableCopy;
  /** The families to copy. An empty list means all. */
  families: CopyTablesRequest['families'];
}

/** Which cells of each table are copied, and how. */
export interface CopyCellsInput extends TableCopyInput {
  request: Pick<CopyTablesRequest, 'startRow' | 'stopRow' | 'fromMs' | 'toMs' | 'versions' | 'allCells'>;
  peerAddress?: string | undefined;
  /** Mappers that run at the same time. */
  mappers: number;
}

/**
 * The activities that only table copies use.
 *
 * WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one.
 */
export interface TableCopySteps {
  /**
   * Parses the request, resolves patterns, checks both clusters, and generates all names. Reports all problems at once.
   * It writes nothing.
   */
  planTableCopy(input: { request: unknown; workflowId: string }): Promise<TableCopyPlan>;
  /** Creates an empty target table like the source's. A table that already exists is only noted in the run record. */
  createTableCopy(input: TableCopyInput): Promise<StepResult>;
  /** Runs CopyTable, and returns the number of rows that it read. */
  copyCells(input: CopyCellsInput): Promise<{ rows: number }>;
  /**
   * Drops the clone. This is done as soon as its table is copied, because HBase cannot delete any file of the snapshot
   * while the clone exists.
   */
  dropTableClone(input: TableCopyInput): Promise<StepResult>;
  /** Records that these copies are kept, even if the run later fails or is cancelled. */
  keepTableCopies(input: { run: RunRef; tables: TableName[] }): Promise<StepResult>;
}

/** The result of `copyTables`. If the run fails because a table is missing or different, the failure contains it. */
export interface TableCopyReport extends WithOmissions {
  source: ClusterName;
  target: ClusterName;
  /**
   * An ISO time. The copies in `tables` have all cells with older timestamps, so their next copy can start at this
   * time. That is not true of the tables in `failed`.
   */
  horizon: string;
  tables: CopiedTable[];
  failed: FailedTable[];
  durationMs: number;
}

export interface CopiedTable extends Partial<
  Pick<TableComparison, 'cells' | 'differentRows' | 'hiddenRows' | 'examplesFile'>
> {
  table: TableName;
  targetTable: TableName;
  /** Rows that CopyTable has read. */
  rows: number;
  created: boolean;
  /** Whether the copy has what was to be copied. */
  compared: 'equal' | 'different' | 'not-compared';
  /** Why the copy was not compared, or only its rows were counted. */
  why?: string;
}
