import type { Alarm } from '../alerts.ts';
import type { PeerId, TableName } from '../names.ts';
import type { CancelMigration, ChangeCopyLimits } from './messages.ts';
import type { PendingMoves } from './moves.ts';
import type { MigrationPlan } from './plan.ts';
import type { PeerState, WatchMemory } from './run-state.ts';
import type { MigrationStatus } from './status.ts';

/**
 * The stored input of a run that has left the flow of release 0.2.0. The run keeps this input until it next continues as
 * new, with a `ContinuedRun`.
 */
export interface CarriedRun {
  formatVersion: 1;
  plan: MigrationPlan;
  /** The status without the findings, which are in the plan. */
  status: MigrationStatus;
  peers: { id: PeerId; tables: TableName[]; state: PeerState; bandwidthMb?: number }[];
  idlePeers: PeerId[];
  loadedUntilMs: Record<TableName, number>;
  recompareWhole: boolean;
  recompareTables: TableName[];
  wholeAgainMs: number;
  comparedAtMs: number;
  window: { newest: number; lastUsed: number; needs: [TableName, number][] };
  watched: WatchMemory;
  /** The messages from operators that the run has received, but not acted on yet. */
  said: {
    retries: string[];
    repairs: string[];
    copyLimits: Omit<ChangeCopyLimits, 'by'>;
    cancel?: CancelMigration;
    /** True if the workflow was cancelled through Temporal. */
    isCancelledFromOutside?: boolean;
  };
  /** The request (a cutover, a change of the cutover, or a failover) that made the run continue as new. */
  asked?: { moves: PendingMoves; requested: MigrationStatus['requested'] } | undefined;
  /** The alarms that each alert target has received. */
  told: [target: string, alarms: Alarm[]][];
}
