import { inParallel } from '../../in-parallel.ts';
import type { MigrationPlan, PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { PeerId, TableName } from '../../../workflows/contract/names.ts';
import type { RunRef, Side } from '../../../workflows/contract/run.ts';
import { type Clocks, type Comparison, readBothClocks, startComparison, withTags } from '../../comparing/comparison.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { WindowSide } from './wals/retaining-peers.ts';
import { getCallsAtOnce } from '../../step/batching.ts';

/** Many tables are compared at once, since most of each table's time is spent waiting for the gateways. */
export const TABLES_AT_ONCE = 12;

/** The input of a round of proof. */
export interface Round {
  run: RunRef;
  plan: MigrationPlan;
  /** The sequence number of the retaining peer: the disabled peer that keeps the WALs since the last proof. */
  held: number;
  purpose: RoundPurpose;
  tables: ReadonlyMap<TableName, RoundTable>;
  /** The peers that ship these tables. A round inside the fence needs none. */
  peerIds: readonly PeerId[];
  /** The limit that `tune` has set. @default that of the plan */
  rowsPerSecond?: number | undefined;
  /** A cutover waits for this round, so rows are read without a limit. */
  isAwaited?: boolean;
}

export type RoundPurpose =
  /**
   * Proves the window that ends where retaining peer `next` begins. The WALs of that window are released afterwards.
   */
  | { kind: 'renewal'; next: number; heldFromMs: number }
  /** Proves nothing by itself, but reduces the work of the next round. */
  | { kind: 'follow' }
  /** Proves everything. Writes are stopped, and replication is drained. */
  | { kind: 'fence' };

export interface RoundTable {
  comparison: Comparison;
  /** The name of the table's whole compare. `sinceMs` is the end of its last proof. */
  proof?: string | undefined;
  sinceMs: number;
  isDisabled?: true | undefined;
}

/** The WAL bytes that a round has counted on both clusters, its duration, and each side's rate in bytes per ms. */
export interface RoundCost {
  walBytes: number;
  lookMs: number;
  rates: Partial<Record<Side, number>>;
}

export interface OpenRound extends Round {
  sides: Record<Side, WindowSide>;
  world: StepWorld;
  startedMs: number;
}

/**
 * Starts a comparison that includes cell tags. Snapshots and replication preserve tags, unlike CopyTable and Import.
 */
export async function startProof(...asked: Parameters<typeof startComparison>): Promise<Comparison> {
  return withTags(await startComparison(...asked));
}

export async function startFencedProof(...asked: Parameters<typeof startComparison>): Promise<Comparison> {
  return { ...(await startProof(...asked)), isFenced: true };
}

export async function startRoundTables(
  tables: readonly { table: PlannedTable; sinceMs: number; proof?: string | undefined }[],
  { run, world, ...given }: { run: RunRef; world: StepWorld; clocks?: Clocks | undefined },
  start: (table: PlannedTable, clocks: Clocks) => Promise<Comparison>,
): Promise<Round['tables']> {
  const clocks = given.clocks ?? (await readBothClocks(run, world));
  const limit = getCallsAtOnce(await world.deps.cluster(run.source), TABLES_AT_ONCE);
  const started = await inParallel({ items: tables, limit }, async ({ table, sinceMs, proof }) => {
    return [
      table.table,
      { comparison: await start(table, clocks), sinceMs, proof, isDisabled: table.disabled },
    ] as const;
  });
  return new Map(started);
}

/** Looks up the planned tables. Steps that repeat for months get only table names, which keeps the history small. */
export function withPlanned<T extends { table: TableName }>(
  plan: MigrationPlan,
  asked: readonly T[],
): (Omit<T, 'table'> & { table: PlannedTable })[] {
  return plan.tables.flatMap((table) =>
    asked.filter((one) => one.table === table.table).map((one) => ({ ...one, table })),
  );
}
