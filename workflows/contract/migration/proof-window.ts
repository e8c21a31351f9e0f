import type { FailureCode } from '../failures.ts';
import type { PeerId, TableName } from '../names.ts';
import type { PlannedTable } from './plan.ts';
import type { VerificationVerdict } from './status.ts';
import type { RunRef, Side } from '../run.ts';

/** Below this rate, the writes of an hour are proven in seconds. */
export const BUSY_WRITES_PER_SECOND = 100;

/** Numbers of the run's holders of WALs: what the older one holds beyond the next is the window to prove. */
export interface ProofWindow {
  /** Number of the older holder; absent for the first window. */
  held?: number;
  next: number;
}

export interface ReadPace {
  /** The limit that `tune` has set. @default `verify.rowsPerSecond` */
  rowsPerSecond?: number | undefined;
  /** A cutover waits for the compare, so rows are read without a limit. */
  isAwaited?: true | undefined;
}

export interface CompareTouchedInput extends ReadPace {
  run: RunRef;
  /** `heldFromMs`: server's clock at which the next window begins on the first server. */
  window: { held: number; next: number; heldFromMs: number };
  tables: { table: PlannedTable; sinceMs: number; peerId: PeerId; proof?: string | undefined }[];
  level: 'cells' | 'rows';
  showKeys: boolean;
}

export interface TouchedVerdicts {
  verdicts: VerificationVerdict[];
  failures: { table: TableName; code: FailureCode; message: string }[];
  /** WALs of both clusters that were read, and how long reading and the first compare took. */
  walBytes: number;
  lookMs: number;
  /** Bytes of WALs a millisecond, compares included, of a side that read enough to tell. */
  rates?: Partial<Record<Side, number>>;
  /** Sums over the WALs have cleared the order-independent writes. */
  isSummed?: true | undefined;
  /** The tables whose touched rows are all read, however many they are. */
  notSummed?: { why: string; tables: TableName[] }[];
  /** Present if the window took longer to prove than to write. */
  behind?: ProofBehind;
}

/** The rates are bytes of WALs, of both clusters. A worker of 0.4.0 reports no waits. */
export interface ProofBehind {
  writtenPerSecond: number;
  provenPerSecond: number;
  /** The wait until the slowest server had shipped its WALs. */
  shippingMs?: number;
  /** The wait for the rows that were in flight when they were read. */
  recheckMs?: number;
}

/** The input of `renewProofs`, which reads the tables' schemas and the settings from the plan in the run record. */
export interface RenewProofsInput extends Pick<CompareTouchedInput, 'run' | 'window'>, ReadPace {
  tables: (Omit<CompareTouchedInput['tables'][number], 'table'> & { table: TableName })[];
}

export interface FollowWritesInput extends Pick<RenewProofsInput, 'run' | 'tables' | 'rowsPerSecond'> {
  /** Holder `next` does not exist yet. Its start ends the step. */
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
