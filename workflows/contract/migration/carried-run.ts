import type { Alarm } from '../alerts.ts';
import type { PeerId, TableName } from '../names.ts';
import type { CancelMigration, ChangeCopyLimits } from './messages.ts';
import type { PendingMoves } from './moves.ts';
import type { MigrationPlan } from './plan.ts';
import type { SeenEvent } from './run-watch.ts';
import type { MigrationStatus } from './status.ts';

/**
 * What a migration or a replication of release 0.2.0 hands to its next run. Today's runs hand over a `ContinuedRun`, and read
 * both.
 */
export interface CarriedRun {
  formatVersion: 1;
  plan: MigrationPlan;
  /** It lacks the findings, which are in the plan. */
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
  /** What persons have said, and no one has acted on yet. */
  said: {
    retries: string[];
    repairs: string[];
    copyLimits: Omit<ChangeCopyLimits, 'by'>;
    cancel?: CancelMigration;
    /** It was cancelled by Temporal's own cancel. */
    isCancelledFromOutside?: boolean;
  };
  /** The cutover, its change or the failover for which the run has handed over. */
  asked?: { moves: PendingMoves; requested: MigrationStatus['requested'] } | undefined;
  /** What each alert target has heard. */
  told: [target: string, alarms: Alarm[]][];
}

/** `held`: never enabled yet. `halted`: disabled for a change; it must be enabled again before the cutover. */
export type PeerState = 'held' | 'shipping' | 'halted';

/** What the watch has told, and has not taken back, with the counters of writes without WAL. */
export interface WatchMemory {
  seen: SeenEvent[];
  /** Counter of writes without WAL on each server, at the last complete look. */
  unlogged?: Record<string, number>;
  /** The counters at the last compare of whole tables. Only later writes need another one. */
  unloggedFrom?: Record<string, number>;
}
