import { createHash } from 'node:crypto';
import { WorkflowExecutionAlreadyStartedError, WorkflowIdConflictPolicy } from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import type { ChangeCutover } from '../../workflows/contract/migration/cutover-change.ts';
import {
  type Approval,
  type CancelMigration,
  type ChangeCopyLimits,
  type CutOverWithout,
  MESSAGES,
  type Rejection,
  type Resume,
} from '../../workflows/contract/migration/messages.ts';
import {
  type FailBack,
  type FailOver,
  MOVE_MESSAGES,
  type StartCutover,
} from '../../workflows/contract/migration/moves.ts';
import type { MigrationReport, MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { MigrateTablesInput } from '../../workflows/contract/migration/requests/migrate-tables.ts';
import type { ReplicateTablesInput } from '../../workflows/contract/migration/requests/replicate-tables.ts';
import type { Estate, MoveCounts } from '../../workflows/contract/migration/estate.ts';
import type { PlanReport } from '../../workflows/contract/migration/plan.ts';
import { toCanonicalName, toPattern, toTablesName } from '../../workflows/contract/names.ts';
import type { StepResult } from '../../workflows/contract/run.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { ClusterClient } from '../runs/cluster-client.ts';
import { sendUpdate } from '../temporal/send-update.ts';
import { startRun } from '../temporal/start-run.ts';

/** The IDs of a migration that was started. */
export interface StartedMigration {
  /** The ID that the other methods take, e.g. `migrate-dc-exit-1`. */
  workflowId: string;
  /** ID of the workflow run in Temporal, not of the run record on the clusters. */
  runId: string;
}

/** What a migration and a standing replication have in common. */
type WaveInput = Pick<MigrateTablesInput, 'source' | 'target' | 'tables' | 'name'>;

interface Start {
  workflowId: string;
  input: WaveInput;
  noun: string;
}

/**
 * The programmatic API for migrations, with the features of the command line. There is one method for each message or
 * workflow. The methods throw errors of Temporal's SDK, which `toReportedFailure` converts to a code of
 * docs/troubleshooting.md, a message and a hint.
 */
export class MigrationClient extends ClusterClient {
  /**
   * Starts a migration and returns at once.
   *
   * @throws Failure `run.active` if a migration with the same name is already running.
   */
  startMigration(input: MigrateTablesInput): Promise<StartedMigration> {
    return this.#start('migrateTables', { workflowId: toMigrationId(input), input, noun: 'migration' });
  }

  /**
   * Starts a standing replication and returns at once. The other methods also accept its ID, and `cancelMigration` ends
   * it.
   *
   * @throws Failure `run.active` if a replication with the same name is already running.
   */
  startReplication(input: ReplicateTablesInput): Promise<StartedMigration> {
    return this.#start('replicateTables', { workflowId: toReplicationId(input), input, noun: 'replication' });
  }

  async #start(
    type: 'migrateTables' | 'replicateTables',
    { workflowId, input, noun }: Start,
  ): Promise<StartedMigration> {
    try {
      const handle = await startRun(this.client, type, {
        taskQueue: this.taskQueue,
        workflowId,
        input,
        workflowIdConflictPolicy: WorkflowIdConflictPolicy.FAIL,
      });
      return { workflowId, runId: handle.firstExecutionRunId };
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      // If the request has a name, the run that uses this name may involve other tables or clusters.
      const [what, other] =
        input.name === undefined
          ? [`a ${noun} of these tables from ${input.source} to ${input.target} is already running as`, '']
          : [`the name "${input.name}" is in use by`, `; for another ${noun} choose another name`];
      const message = `${what} ${workflowId}: \`temporal-hbase status ${toShellWord(workflowId)}\` shows it${other}`;
      throw new Failure('run.active', message, {}, { cause: error });
    }
  }

  /**
   * Resolves with the report once every table is cut over and any rollback window has ended, which can take days.
   * Rejects if the migration fails or is cancelled.
   */
  waitForMigration(workflowId: string): Promise<MigrationReport> {
    return this.readResult(this.handle(workflowId));
  }

  /** Returns the current status. It needs a worker only while the migration is open. */
  readStatus(workflowId: string): Promise<MigrationStatus> {
    return this.queryStatus(workflowId);
  }

  /**
   * Approves the cutover. The approval's digest is the `evidenceDigest` of the status. Returns without waiting for the
   * cutover.
   *
   * @throws `message.refused` when it is too early, or when the digest is out of date.
   */
  approveCutover(workflowId: string, approval: Approval): Promise<string> {
    return this.#update(workflowId, MESSAGES.approveCutover, approval);
  }

  /** Forbids the cutover until `resume` with the code `rejected`. */
  rejectCutover(workflowId: string, rejection: Rejection): Promise<string> {
    return this.#update(workflowId, MESSAGES.rejectCutover, rejection);
  }

  /** No new step starts until `resume`; running steps finish. */
  pause(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MESSAGES.pause, { by });
  }

  /**
   * Lifts every blocker that waits for a person, or only the one with `code`. A rejection is lifted only by its code.
   * Returns a description of what was lifted.
   */
  resume(workflowId: string, resume: Resume): Promise<string> {
    return this.#update(workflowId, MESSAGES.resume, resume);
  }

  /**
   * Copies a quarantined, blocked or differing table again. `table` is spelled as in the status, e.g. `shop:items`.
   * With `repair`, only the rows that differ are repaired.
   */
  retryTable(workflowId: string, table: string, { repair }: { repair?: boolean } = {}): Promise<string> {
    return this.#update(workflowId, MESSAGES.retryTable, repair === true ? { table, repair } : { table });
  }

  /**
   * Excludes tables from the cutover, so that they stay on the source.
   *
   * @throws `message.refused` if one of them is being copied, or if no table would remain.
   */
  cutOverWithout(workflowId: string, without: CutOverWithout): Promise<string> {
    return this.#update(workflowId, MESSAGES.cutOverWithout, without);
  }

  /**
   * Changes the limits of the copy. Running copies continue with the new limits, and skip the files that are already
   * copied.
   */
  changeCopyLimits(workflowId: string, change: ChangeCopyLimits): Promise<string> {
    return this.#update(workflowId, MESSAGES.changeCopyLimits, change);
  }

  /**
   * Changes the cutover's maximum write pause, fence or switch command, and voids any approval. It returns before the
   * settings are validated. After the validation the blocker `cutover-change` disappears, and the status has either the
   * settings in `changedCutover` or a notice with the failure.
   */
  changeCutover(workflowId: string, change: ChangeCutover): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.changeCutover, change);
  }

  /** Confirms that the clients write to the target, when no command switches them. */
  clientsSwitched(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MESSAGES.clientsSwitched, { by });
  }

  /**
   * Undoes everything that the run has created.
   *
   * @throws `cutover.past-no-return` after the cutover's point of no return. The migration then completes.
   */
  cancelMigration(workflowId: string, cancel: CancelMigration = {}): Promise<string> {
    return this.#update(workflowId, MESSAGES.cancelMigration, cancel);
  }

  /**
   * Prepares the cutover of a standing replication, or a new cutover after a rollback. The run then waits for
   * `approveCutover`.
   */
  startCutover(workflowId: string, cutover: StartCutover): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.startCutover, cutover);
  }

  /**
   * Prepares a rollback, which then waits for `approveCutover`. @throws `message.refused` if no rollback is possible.
   */
  rollBack(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.rollBack, { by });
  }

  /**
   * Without `digest`, asks the run to report in the status's `failover` up to which time the target has all writes.
   * With the digest from that report, switches the clients of a standing replication to the target, without contacting
   * the source.
   */
  failOver(workflowId: string, failover: FailOver): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.failOver, failover);
  }

  /** Replicates to the former source, and then waits for `approveCutover`. @throws `message.refused` until that source is fenced. */
  failBack(workflowId: string, failback: FailBack): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.failBack, failback);
  }

  /** Ends the rollback window early, or ends a run that has failed over. The clients stay where they are. */
  completeMigration(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.completeMigration, { by });
  }

  /**
   * Returns the steps of a migration in order, with their remote commands. Writes nothing.
   *
   * @throws `preflight.failed` with every finding that would stop the migration.
   */
  planMigration(request: MigrateTablesInput): Promise<PlanReport> {
    return this.execute('planMigration', 'plan', request);
  }

  /** Like `planMigration`, for a standing replication. */
  planReplication(request: ReplicateTablesInput): Promise<PlanReport> {
    return this.execute('planReplication', 'plan', request);
  }

  /**
   * Reports where each table of the request's source now lives, and what still depends on that cluster. Writes nothing.
   */
  surveyEstate(request: MigrateTablesInput): Promise<Estate> {
    return this.execute('surveyEstate', 'survey', request);
  }

  /** Counts the moved, moving and remaining tables of each cluster from which tables have been migrated. */
  countMoves(): Promise<MoveCounts> {
    return this.execute('countMoves', 'count', {});
  }

  /** Lifts the fence that a finished migration has left on a source table. */
  liftFence(input: { cluster: string; table: string }): Promise<StepResult> {
    return this.execute('liftFence', 'unfence', input);
  }

  #update(workflowId: string, name: string, body: object): Promise<string> {
    return sendUpdate(this.client, { workflowId, name, body });
  }
}

/** Returns the workflow ID of a migration. The same request always gets the same ID, so it cannot run twice at once. */
export function toMigrationId(input: MigrateTablesInput): string {
  return `migrate-${input.name ?? toUnnamed(input)}`;
}

export function toReplicationId(input: ReplicateTablesInput): string {
  return `replicate-${input.name ?? toUnnamed(input)}`;
}

/** The ID of a request without a name. It does not depend on the order or the spelling of the tables. */
function toUnnamed({ source, target, tables }: WaveInput): string {
  const named = [...new Set(tables.map(toPattern).map(toCanonicalName))].toSorted();
  const digest = createHash('sha256')
    .update(JSON.stringify([source, target, named]))
    .digest('hex');
  return `${toTablesName(named, `${source}-${target}-`)}-${digest.slice(0, 8)}`;
}
