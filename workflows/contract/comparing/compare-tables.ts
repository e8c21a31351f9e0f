import type { Failsafe } from '../failsafe.ts';
import type { Blocker } from '../findings.ts';
import type { ClusterName, FamilyName, RunId, TableName } from '../names.ts';
import { formatBytes, plural } from '../quantities.ts';
import type { CompareRequest } from '../requests/compare-tables.ts';
import type { RunRef, Side } from '../run.ts';

/** A rough size of a cell, used only to estimate from a table's size whether agents or jobs should compare it. */
const BYTES_PER_CELL = 100;

/** `agents`: the gateways' agents read the tables. `jobs`: a MapReduce job on each cluster reads its table. */
export type CompareMethod = 'agents' | 'jobs';

export function chooseCompareMethod(
  { level, agentCompareCells }: { level: CompareRequest['level']; agentCompareCells: number },
  { sizeBytes }: { sizeBytes: number },
): CompareMethod {
  return level !== 'cells' || sizeBytes / BYTES_PER_CELL <= agentCompareCells ? 'agents' : 'jobs';
}

/**
 * Returns one job's share of the mappers that a run may use on a cluster, at least one. Returns undefined, meaning no
 * limit, if the request is of an older release and has no `mappers`.
 */
export function shareMappers(
  mappers: number | undefined,
  { tables, atOnce }: { tables: readonly { method: CompareMethod }[]; atOnce: number },
): number | undefined {
  const jobs = tables.filter(({ method }) => method === 'jobs').length;
  return mappers && Math.max(1, Math.floor(mappers / Math.max(1, Math.min(jobs, atOnce))));
}

/** What a compare must know of a table. */
export interface ComparedTable {
  table: TableName;
  families: readonly { name: FamilyName; ttlSeconds: number }[];
  /** The source's families that are not compared. */
  leftOut?: readonly FamilyName[];
  scope?: CompareScope;
}

/** Which part of a table is compared. If no field is set, the whole table is compared. */
export interface CompareScope {
  /**
   * `names` maps each family to its name on the target. `leftOut` has the target's families that are not compared.
   *
   * @default as on the source
   */
  target?: { names: Record<FamilyName, FamilyName>; leftOut: readonly FamilyName[] };
  /** The first row that is compared, in hex. */
  startRow?: string;
  /** The row before which the compare stops, in hex. */
  stopRow?: string;
  /** Compares only cells with this timestamp or a newer one. */
  fromMs?: number;
  /** Compares only cells with a timestamp before this one. */
  toMs?: number;
  /** Compares only this many of the newest versions of each column. */
  versions?: number;
  /** Compares only rows that the source has, for a target that also gets other writes. @default rows of both sides */
  rows?: 'of-source';
  /** Compares the ACL, the label and the TTL of each cell too, as a compare without a scope does. */
  withTags?: true;
}

/** A table of the source, and the table of the target that it is compared with. */
export interface PlannedPair extends ComparedTable {
  /** The table's name on the target. */
  targetTable: TableName;
  /** Size of the larger of the two tables. */
  sizeBytes: number;
  method: CompareMethod;
  /** If set, the table is compared by its store files where that is possible, and otherwise by `method`. */
  byFiles?: { agentCompareCells: number };
  /** The sides on which the table is disabled because it has moved. A clone of it is read there. */
  movedOn?: Side[];
  /** The families that are not compared, with details. `leftOut` lists only their names. */
  skippedFamilies?: SkippedFamily[];
}

/** A family whose cells do not count when rows are compared. */
export interface SkippedFamily {
  family: FamilyName;
  /** The only side that has the family. Absent if both sides have it. */
  onlyOn?: Side;
  /**
   * Names the run (by its workflow ID) or the peer that moves the table without this family. The missing family then
   * does not count as a difference.
   */
  leftOutBy?: string;
  /**
   * Whether the family has cells, which makes the table count as different. Present only in the result of a compare,
   * and only if `leftOutBy` is absent.
   */
  hasCells?: boolean;
}

/** The plan that `compareTables` makes before it starts to compare. */
export interface ComparePlan {
  formatVersion: 1;
  runId: RunId;
  workflowId: string;
  createdAt: string;
  /** Only a compare's plan has this field, so code that reads a run record can recognise the plan by it. */
  compare: { source: ClusterName; target: ClusterName };
  request: CompareRequest;
  tables: PlannedPair[];
  /** Tables that cannot be read on both sides. */
  unread: UnreadTable[];
  inventoryDigest: string;
  /** sha256 over everything above. */
  digest: string;
}

export interface ComparePairInput extends Pick<CompareRequest, 'level' | 'showKeys' | 'repair'> {
  run: RunRef;
  table: PlannedPair;
  /** How many mappers of the table's compare job may run at the same time, on each cluster. */
  mappers?: number | undefined;
}

export interface UnreadTable {
  table: TableName;
  why: string;
}

/** How a row differs: only one side has it, or both have it with other cells. */
export type DifferenceKind = 'onlyOnSource' | 'onlyOnTarget' | 'otherCells';

export interface DifferentRow {
  /** The row key, in hex. */
  row: string;
  kind: DifferenceKind;
}

export interface ExampleRow extends DifferentRow {
  /** The key as HBase's shell prints it, and as requests take it. Absent in results of releases before 0.6.0. */
  key?: string;
}

/** What a compare by files has done. */
export interface FilesEvidence {
  /** The size of the store files that have the same checksum on both sides. Only a sample of them was decoded. */
  checksummedBytes: number;
  /**
   * The part of `checksummedBytes` that had to be read to compute a SHA-256, because the checksums that the two file
   * systems report did not prove the files equal.
   */
  hashedBytes: number;
  /** Bytes of the other store files, which were decoded without region servers. */
  decodedBytesSource: number;
  decodedBytesTarget: number;
  /**
   * The number of rows that were read through the source's servers: a sample, the rows that differed in the files, and
   * the rows that were written during the compare.
   */
  rowsRead: number;
  /**
   * The number of cells in the source's files, including delete markers and old versions. A scan returns at most this
   * many.
   */
  storedCells: number;
}

/** Describes how much was compared, for the text of a compare's result. */
export function describeCompared({
  rowsSource,
  cells,
  files,
}: Pick<ComparedRows, 'rowsSource' | 'cells' | 'files'>): string {
  if (files === undefined) return `${plural(rowsSource, 'row')}, ${plural(cells, 'cell')}`;
  const { checksummedBytes, decodedBytesSource, rowsRead } = files;
  return `${formatBytes(checksummedBytes)} by checksums, ${formatBytes(decodedBytesSource)} decoded, ${plural(rowsRead, 'row')} read`;
}

export function describeChangingRows(count: number): string {
  return `${plural(count, 'row')} changed too often to be compared`;
}

export function describeDifferentRows(count: number): string {
  return count === 1 ? '1 row differs' : `${count} rows differ`;
}

/** How many cells a scan of the whole table would read, at most. */
export function countTableCells({ cells, files }: Pick<ComparedRows, 'cells' | 'files'>): number {
  return Math.max(cells, files?.storedCells ?? 0);
}

/** What every compare of two tables counts. */
export interface ComparedRows {
  /**
   * `equal` means that every visible cell and version was the same on both sides in the end. At the level `rows`, only
   * the rows were compared, without their cells.
   */
  result: 'equal' | 'different';
  startedAt: string;
  finishedAt: string;
  /** The rows and cells that were read through the servers. If `files` is set, they are only a part of the table. */
  rowsSource: number;
  rowsTarget: number;
  cells: number;
  /** Set if the table was compared by its files. */
  files?: FilesEvidence;
  /** Why the table was compared cell by cell, although a compare by files was planned. */
  whyNotByFiles?: string;
  /** Rows that differed at first and were equal when read again, because their writes were in flight. */
  recomparedRows: number;
  /**
   * Rows that stayed different when they were read again. If a compare by MapReduce jobs finds more than 50,000, this
   * is only a lower bound.
   */
  differentRows: number;
  /**
   * Rows with a column that kept changing, and was neither seen equal nor found different. `compareTables` is then
   * `incomplete`. A migration reads them again in each round, and cuts over only after it has seen them equal.
   */
  changingRows?: number;
  /** Rows that a repair has made equal, and that are proven equal now. */
  repairedRows?: number;
  /** Why no row was repaired. */
  whyNotRepaired?: string;
  /** The snapshot that has the target's table as it was before the repair. */
  failsafe?: Failsafe;
  /** The file on the source's gateway with the keys of the first differing rows. Row keys are customer data. */
  examplesFile?: string;
}

/** What was found out about one table and its counterpart. */
export interface TableComparison extends Omit<ComparedRows, 'result'> {
  /** `incomplete` means that no row differs, but there are `changingRows`. */
  result: ComparedRows['result'] | 'incomplete';
  table: TableName;
  targetTable: TableName;
  method: CompareMethod | 'files';
  /** The differing rows by kind. Beyond 50,000 rows, they are counted but not classified. */
  differences: Record<DifferenceKind, number>;
  /**
   * Only set by `copyTables`: the number of differing rows in which a delete marker on the target hides a copied cell.
   * Only the first differing rows are checked for this.
   */
  hiddenRows?: number;
  /** The first different rows, if they were asked for. */
  exampleRows?: ExampleRow[];
  skippedFamilies?: SkippedFamily[];
}

export interface CompareReport {
  runId: RunId;
  source: ClusterName;
  target: ClusterName;
  level: CompareRequest['level'];
  /** `incomplete` means that not everything could be compared, and the rest is equal. */
  result: 'equal' | 'different' | 'incomplete';
  tables: TableComparison[];
  unread: UnreadTable[];
}

export type ComparePhase = 'planning' | 'comparing' | 'completing' | 'done' | 'failed' | 'cancelled';

/** What the query `status` of `compareTables` answers; also kept in its failure's details. */
export interface CompareStatus {
  formatVersion: 1;
  workflowId: string;
  runId?: RunId;
  source: ClusterName;
  target: ClusterName;
  level?: CompareRequest['level'];
  phase: ComparePhase;
  /** ISO; when this phase began. */
  since: string;
  /** ISO time of the last change of this status. */
  asOf: string;
  tables: ComparingTable[];
  unread: UnreadTable[];
  /** Steps that keep failing and are being retried automatically. */
  blockers: Blocker[];
  notices: { at: string; message: string }[];
  failure?: { code: string; message: string };
  /** Duration of each phase that has ended, in ms. */
  durationsMs: Partial<Record<ComparePhase, number>>;
}

export interface ComparingTable {
  table: TableName;
  phase: 'waiting' | 'comparing' | 'equal' | 'different' | 'incomplete' | 'unread';
  since: string;
  sizeBytes: number;
  differentRows?: number;
}

/** A digest of every cell in the regions that were read, in order, as a reader without TTL would see them. */
export interface ContentDigest {
  rows: number;
  cells: number;
  digest: string;
}
