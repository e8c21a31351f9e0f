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
  REHEARSAL_PREFIX,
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
  /** What every other method takes, e.g. `migrate-dc-exit-1`. */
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
 * Everything that the command line does with migrations, for programs. One method per message or workflow. Each throws the
 * error of Temporal's SDK; `toReportedFailure` turns it into a code of docs/troubleshooting.md, a message and a hint.
 */
export class MigrationClient extends ClusterClient {
  /** Starts a migration and returns at once. @throws Failure `run.active` when one of its name is running already. */
  startMigration(input: MigrateTablesInput): Promise<StartedMigration> {
    return this.#start('migrateTables', { workflowId: toMigrationId(input), input, noun: 'migration' });
  }

  /**
   * Starts a standing replication and returns at once. The other methods take its ID too; `cancelMigration` ends it.
   *
   * @throws Failure `run.active` when one of its name is running already.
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
      // Under a name it may be one of other tables, between other clusters.
      const [what, other] =
        input.name === undefined
          ? [`a ${noun} of these tables from ${input.source} to ${input.target} is already running as`, '']
          : [`the name "${input.name}" is in use by`, `; for another ${noun} choose another name`];
      const message = `${what} ${workflowId}: \`temporal-hbase status ${toShellWord(workflowId)}\` shows it${other}`;
      throw new Failure('run.active', message, {}, { cause: error });
    }
  }

  /** Resolves with the report when every table was cut over and a rollback window has ended, which can take days. Rejects when it failed or was cancelled. */
  waitForMigration(workflowId: string): Promise<MigrationReport> {
    return this.handle(workflowId).result() as Promise<MigrationReport>;
  }

  /** The status as of now, also of a migration that has ended. Needs a worker. */
  readStatus(workflowId: string): Promise<MigrationStatus> {
    return this.queryStatus(workflowId);
  }

  /**
   * Approves the cutover that has the digest `evidenceDigest` of the status. Answers at once, before the cutover.
   *
   * @throws `message.refused` when it is too early, or when the digest is out of date.
   */
  approveCutover(workflowId: string, approval: Approval): Promise<string> {
    const digest = approval.rehearse === true ? `${REHEARSAL_PREFIX}${approval.digest}` : approval.digest;
    return this.#update(workflowId, MESSAGES.approveCutover, { ...approval, digest });
  }

  /** Forbids the cutover until `resume` with the code `rejected`. */
  rejectCutover(workflowId: string, rejection: Rejection): Promise<string> {
    return this.#update(workflowId, MESSAGES.rejectCutover, rejection);
  }

  /** No new step starts until `resume`; running steps finish. */
  pause(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MESSAGES.pause, { by });
  }

  /** Lifts every blocker that waits for a person, or only the one with `code`. A rejection needs its code. Answers what was lifted. */
  resume(workflowId: string, resume: Resume): Promise<string> {
    return this.#update(workflowId, MESSAGES.resume, resume);
  }

  /**
   * Copies a table again that is quarantined, blocked or different. `table` as in the status, e.g. `shop:items`. With
   * `repair` only the rows that differ are repaired.
   */
  retryTable(workflowId: string, table: string, { repair }: { repair?: boolean } = {}): Promise<string> {
    return this.#update(workflowId, MESSAGES.retryTable, repair === true ? { table, repair } : { table });
  }

  /** Leaves tables on the source. @throws `message.refused` for a table that is being copied, or for all of them. */
  cutOverWithout(workflowId: string, without: CutOverWithout): Promise<string> {
    return this.#update(workflowId, MESSAGES.cutOverWithout, without);
  }

  /** Running copies continue with the new limits; files that exist are not copied again. */
  changeCopyLimits(workflowId: string, change: ChangeCopyLimits): Promise<string> {
    return this.#update(workflowId, MESSAGES.changeCopyLimits, change);
  }

  /**
   * Gives the cutover another bound, fence or switch command, and voids an approval. It answers before the settings are checked:
   * then the blocker `cutover-change` goes, and `changedCutover` of the status has them, or a notice has the failure.
   */
  changeCutover(workflowId: string, change: ChangeCutover): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.changeCutover, change);
  }

  /** Confirms that the clients write to the target, when no command switches them. */
  clientsSwitched(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MESSAGES.clientsSwitched, { by });
  }

  /**
   * Undoes everything that the run has created. @throws `cutover.past-no-return` once the mark is set: then the
   * migration completes.
   */
  cancelMigration(workflowId: string, cancel: CancelMigration = {}): Promise<string> {
    return this.#update(workflowId, MESSAGES.cancelMigration, cancel);
  }

  /** Prepares the cutover of a standing replication, or another one after a rollback. It then waits for `approveCutover`. */
  startCutover(workflowId: string, cutover: StartCutover): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.startCutover, cutover);
  }

  /** Prepares a rollback, which then waits for `approveCutover`. @throws `message.refused` when there is no way back. */
  rollBack(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.rollBack, { by });
  }

  /**
   * Without `digest` it makes `failover` of the status show up to when the target has all writes. With the digest shown
   * there, it moves the clients of a standing replication without the source.
   */
  failOver(workflowId: string, failover: FailOver): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.failOver, failover);
  }

  /** Replicates to the former source, and then waits for `approveCutover`. @throws `message.refused` until that source is fenced. */
  failBack(workflowId: string, failback: FailBack): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.failBack, failback);
  }

  /** Closes the way back before its time, or ends a run that has failed over. The clients stay where they are. */
  completeMigration(workflowId: string, by: string): Promise<string> {
    return this.#update(workflowId, MOVE_MESSAGES.completeMigration, { by });
  }

  /** The ordered steps with their remote commands. Writes nothing. @throws `preflight.failed` with every finding that stops it. */
  planMigration(request: MigrateTablesInput): Promise<PlanReport> {
    return this.execute('planMigration', 'plan', request);
  }

  /** The same for a standing replication. */
  planReplication(request: ReplicateTablesInput): Promise<PlanReport> {
    return this.execute('planReplication', 'plan', request);
  }

  /** Where each table of the request's source is, and what still depends on that cluster. Writes nothing. */
  surveyEstate(request: MigrateTablesInput): Promise<Estate> {
    return this.execute('surveyEstate', 'survey', request);
  }

  /** For each cluster that tables have left: how many have moved, are in a run, and remain. */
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

/** One workflow id per migration, so that the same one cannot be started twice. */
export function toMigrationId(input: MigrateTablesInput): string {
  return `migrate-${input.name ?? toUnnamed(input)}`;
}

export function toReplicationId(input: ReplicateTablesInput): string {
  return `replicate-${input.name ?? toUnnamed(input)}`;
}

/** The same for the same tables, in whatever order and spelling they are named. */
function toUnnamed({ source, target, tables }: WaveInput): string {
  const named = [...new Set(tables.map(toPattern).map(toCanonicalName))].toSorted();
  const digest = createHash('sha256')
    .update(JSON.stringify([source, target, named]))
    .digest('hex');
  return `${toTablesName(named, `${source}-${target}-`)}-${digest.slice(0, 8)}`;
}
