import type { FailureCode } from '../failures.ts';
import type { PeerId, TableName } from '../names.ts';
import type { PlannedTable } from './plan.ts';
import type { VerificationVerdict } from './status.ts';
import type { RunRef, Side } from '../run.ts';

/** Numbers of the run's holders of WALs: what the older one holds beyond the next is the window to prove. */
export interface ProofWindow {
  /** Number of the older holder; absent for the first window. */
  held?: number;
  next: number;
}

export interface CompareTouchedInput {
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
}

/** The input of `renewProofs`, which reads the tables' schemas and the settings from the plan in the run record. */
export interface RenewProofsInput extends Pick<CompareTouchedInput, 'run' | 'window'> {
  tables: (Omit<CompareTouchedInput['tables'][number], 'table'> & { table: TableName })[];
}

export interface RenewedProofs extends Omit<TouchedVerdicts, 'verdicts'> {
  /** The tables that are still equal, grouped by the time up to which they are proven now. */
  equal: { provenUntilMs: number; tables: TableName[] }[];
  different: VerificationVerdict[];
  finishedAt: string;
}

export interface WindowCost extends Partial<Pick<TouchedVerdicts, 'walBytes' | 'lookMs' | 'rates'>> {
  held: number;
}
