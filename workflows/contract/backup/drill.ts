import type { SnapshotName, TableName } from '../names.ts';
import type { RunRef } from '../run.ts';
import type { RootRef } from '../operation.ts';
import type { DrillPlan, PlannedDrillTable } from './plans.ts';
import type { BackupId, DrillResult } from './record.ts';
import type { ContentDigest } from '../comparing/compare-tables.ts';

export interface DigestExportInput {
  run: RunRef;
  table: TableName;
  snapshot: SnapshotName;
  root: RootRef;
  /** If the plan sets this, only every n-th region is digested. */
  everyNthRegion?: number | undefined;
}

export interface CompareScratchInput {
  run: RunRef;
  root: RootRef;
  backupId: BackupId;
  table: PlannedDrillTable;
  /** What the table must contain, as it was read from the exported files. */
  content: ContentDigest;
  /** The copy has already checked every file. Absent before the patch `one-copier`. */
  areFilesRead?: true | undefined;
}

export interface DrilledTable {
  rows: number;
  cells: number;
  /** If set, `rows` and `cells` count only every n-th region. All files were still compared by digest. */
  everyNthRegion?: number;
  /** One sentence for each difference; empty if the table is equal. */
  differences: string[];
}

export interface RecordProofInput {
  run: RunRef;
  plan: DrillPlan;
  drill: Omit<DrillResult, 'cluster'>;
}

/** The result of `testRestore`. */
export interface DrillReport extends DrillResult {
  backupId: BackupId;
  set: string;
  root: string;
  bytesPerSecond: number;
  tables: (DrilledTable & { table: TableName })[];
}
