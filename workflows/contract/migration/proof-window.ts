import type { FailureCode } from '../failures.ts';
import type { PeerId, TableName } from '../names.ts';
import type { PlannedTable } from './plan.ts';
import type { VerificationVerdict } from './status.ts';
import type { RunRef, Side } from '../run.ts';

/** Tables count as busy from this total write rate on. Below it, an hour's writes are compared within seconds. */
export const BUSY_WRITES_PER_SECOND = 100;

/**
 * A window is the span of WALs whose writes are compared next. Two holders delimit it. A holder is a numbered, disabled
 * peer that makes HBase retain all WALs from the peer's creation on. The window consists of the WALs that the older
 * holder (`held`) retains, but the newer one (`next`) does not.
 */
export interface ProofWindow {
  /** The number of the older holder. Absent for the first window. */
  held?: number;
  next: number;
}

export interface ReadPace {
  /** The limit on rows read per second that the command `tune` has set. @default `verify.rowsPerSecond` */
  rowsPerSecond?: number | undefined;
  /** True if a cutover is waiting for the compare. Rows are then read without a rate limit. */
  isAwaited?: true | undefined;
}

export interface CompareTouchedInput extends ReadPace {
  run: RunRef;
  /** `heldFromMs` is the earliest time at which the next window begins on any server, by that server's clock. */
  window: { held: number; next: number; heldFromMs: number };
  tables: { table: PlannedTable; sinceMs: number; peerId: PeerId; proof?: string | undefined }[];
  level: 'cells' | 'rows';
  showKeys: boolean;
}

export interface TouchedVerdicts {
  verdicts: VerificationVerdict[];
  failures: { table: TableName; code: FailureCode; message: string }[];
  /**
   * The size of the WALs that were read on both clusters. `lookMs` is the time to read them and to compare their rows,
   * without the rereading of rows that differed.
   */
  walBytes: number;
  lookMs: number;
  /**
   * The speed in WAL bytes per millisecond, including compares. Only set for a cluster with enough WALs to measure it.
   */
  rates?: Partial<Record<Side, number>>;
  /**
   * True if the writes whose order does not matter were checked by comparing sums of cell hashes from both clusters'
   * WALs, instead of by reading their rows.
   */
  isSummed?: true | undefined;
  /** The tables that cannot be checked by sums of cell hashes, with the reason. All their written rows are read. */
  notSummed?: { why: string; tables: TableName[] }[];
  /** Present if comparing the window's writes took longer than clients took to make them. */
  behind?: ProofBehind;
}

/** How fast clients wrote, and how fast their writes were compared, in WAL bytes of both clusters together. */
export interface ProofBehind {
  writtenPerSecond: number;
  provenPerSecond: number;
  /** The time spent waiting until the slowest server had shipped its WALs. */
  shippingMs: number;
  /** The time spent waiting for rows that were still being replicated when they were read. */
  recheckMs: number;
}

/** The input of `renewProofs`, which reads the tables' schemas and the settings from the plan in the run record. */
export interface RenewProofsInput extends Pick<CompareTouchedInput, 'run' | 'window'>, ReadPace {
  tables: (Omit<CompareTouchedInput['tables'][number], 'table'> & { table: TableName })[];
}

export interface FollowWritesInput extends Pick<RenewProofsInput, 'run' | 'tables' | 'rowsPerSecond'> {
  /** `next` is the number that the next holder will get. The step ends when that holder is created. */
  window: { held: number; next?: number | undefined };
}

export interface RenewedProofs extends Omit<TouchedVerdicts, 'verdicts'> {
  /** The tables that are still equal, grouped by the time up to which they are proven now. */
  equal: { provenUntilMs: number; tables: TableName[] }[];
  different: VerificationVerdict[];
  finishedAt: string;
}

export interface WindowCost extends Partial<Pick<TouchedVerdicts, 'walBytes' | 'lookMs' | 'rates' | 'isSummed'>> {
  held: number;
}
