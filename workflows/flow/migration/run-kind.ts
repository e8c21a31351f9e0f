/** One workflow can go through several kinds of run. Each phase that treats them differently asks here. */
import type { MigrationStatus } from '../../contract/migration/status.ts';

export interface RunKind {
  /** What messages call it. */
  noun: 'migration' | 'replication';
  /** It keeps the target in step for years, and cuts over only when an operator asks for that. */
  isStanding: boolean;
  /** It leads back to the tables that clients have left, which are fenced. */
  leadsBack: boolean;
  /** It is only an offer, and copies a table only where no repair helps. */
  isWayBack: boolean;
}

const KINDS = {
  migration: { noun: 'migration', isStanding: false, leadsBack: false, isWayBack: false },
  replication: { noun: 'replication', isStanding: true, leadsBack: false, isWayBack: false },
  /** The run after a cutover with `rollbackWindow`. */
  wayBack: { noun: 'migration', isStanding: false, leadsBack: true, isWayBack: true },
  /** The run after a failover. */
  failback: { noun: 'replication', isStanding: true, leadsBack: true, isWayBack: false },
} as const satisfies Record<string, RunKind>;

/** The status says it, since messages arrive before there is a plan. */
export function kindOf({ standing, moves = [] }: Pick<MigrationStatus, 'standing' | 'moves'>): RunKind {
  if (moves.length === 0) return standing ? KINDS.replication : KINDS.migration;
  return standing ? KINDS.failback : KINDS.wayBack;
}
