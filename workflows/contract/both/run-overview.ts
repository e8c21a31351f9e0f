import type { Side, RunRef } from '../run.ts';
import type { KeptThing } from '../kept.ts';
import type { NoteKind } from '../notes.ts';
import type { AttemptMark } from '../migration/fencing.ts';
import type { OperationPlan } from '../operation.ts';
import type { TableName } from '../names.ts';
import type { MigrationPlan } from '../migration/plan.ts';

/** `unknown`: Temporal has no workflow of this id (any more), or did not answer. */
export type WorkflowState = 'running' | 'ended' | 'unknown';

export interface RunOverview {
  run: RunRef;
  workflow: WorkflowState;
  /** Missing when the record is damaged. */
  plan?: MigrationPlan;
  /** Set instead of `plan` for a run that is not a migration, such as a backup or a restore. */
  operation?: OperationPlan;
  notes: { side: Side; kind: NoteKind; subject: string; at: string }[];
  claims: { side: Side; table: TableName }[];
  marks: AttemptMark[];
  /**
   * The run records of the migration's fence `hold`, which has a separate record on each cluster that runs its
   * coprocessors. If `run` is itself the record of a hold, that record is listed. Present only if the run was requested
   * by its ID.
   */
  holds?: {
    run: RunRef;
    /** True if the hold is in use: it redirects clients, or is the fence of a cutover attempt. */
    isNeeded: boolean;
  }[];
  /** What a run that has ended keeps on purpose. Such a run is listed only if the request has `kept`. */
  kept?: KeptThing[];
  /** Why the target could not be read. Set only if `clean` can still start on the source. */
  targetAway?: string;
  /**
   * Set if the cluster `run.source` could not be read, and says why. This entry is then a placeholder for all runs on
   * that cluster, and `run` has no ID.
   */
  unreadable?: string;
  /**
   * Set only for a run that keeps WALs for an archive. The command `leaks` adds this field; the workflow `findLeaks`
   * does not.
   */
  archive?: ArchiveUse;
}

/** Whether a WAL archive still needs its holder, the disabled peer that keeps WALs for it. */
export interface ArchiveUse {
  set: string;
  /**
   * `scheduled` and `paused`: the archive has a schedule. `unscheduled`: it has no schedule, but ran within the last
   * two days. `abandoned`: it has no schedule, and has not run for longer.
   */
  state: 'scheduled' | 'paused' | 'unscheduled' | 'abandoned';
  /** ISO 8601; absent while the archive has no holder. */
  lastTickAt?: string;
}
