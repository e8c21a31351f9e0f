import type { RemoveKeptInput } from '../kept.ts';
import type { Outcome, RunRef, Side, StepResult } from '../run.ts';
import type { ClusterReport } from '../findings.ts';
import type { SettleNotesInput, SettledNotes, AuditResult, CleanReport } from '../notes.ts';
import type { RequestType } from './requests.ts';
import type { RunOverview } from './run-overview.ts';
import type { MigrationSteps } from '../migration/steps.ts';
import type { ComparePairInput, ComparePlan, TableComparison } from '../comparing/compare-tables.ts';
import type { PlannedStep } from '../planned-step.ts';
import type { TakenSnapshot, TakeSnapshotInput } from '../copy.ts';
import type { OutgoingAlert } from '../alerts.ts';
import type { ClusterName, RunId } from '../names.ts';
import type { BackupSteps } from '../backup/steps.ts';
import type { SnapshotSteps } from '../local-snapshots/plans.ts';
import type { OperationSteps } from '../operation.ts';
import type { TableCopySteps } from '../table-copy/copy-tables.ts';
import type { RootCopySteps } from '../root-copy/copy-root.ts';

/**
 * The contract between workflows and activities: the name, input and result of every activity. Each input is one JSON
 * object, and new fields must be optional.
 *
 * WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one.
 */
export interface Steps
  extends MigrationSteps, OperationSteps, BackupSteps, SnapshotSteps, TableCopySteps, RootCopySteps {
  /**
   * Validates the input of a workflow that has no planning step, such as `listBackups`, and returns the parsed request.
   */
  checkInput(input: { type: RequestType; input: unknown }): Promise<object>;
  /** Describes each step of a dry run: its remote command, its undo, and how it detects that it is already done. */
  describePlan(input: { acts: PlannedAct[] }): Promise<PlannedStep[]>;
  checkClusters(input: { clusters?: ClusterName[]; root?: string }): Promise<ClusterReport[]>;
  /** Reads the run records on all clusters, of every run or of one. */
  listRuns(input: {
    runId?: RunId;
    lost?: ClusterName | undefined;
    kept?: boolean | undefined;
  }): Promise<RunOverview[]>;
  /**
   * Undoes or completes, in parallel, the run's changes of one kind on one cluster. The step learns of the changes only
   * from their notes in the run record. It removes each note once the result is verified, and is idempotent.
   */
  settleNotes(input: SettleNotesInput): Promise<SettledNotes>;
  /** Searches both clusters for leftovers of the run: what its record still lists, and what has our name prefix. */
  auditLeaks(input: { run: RunRef; outcome: Outcome }): Promise<AuditResult>;
  /** The last step of a run: releases the tables that the run has reserved, and removes the run record. */
  closeRun(input: { run: RunRef; outcome: Outcome; only?: Side }): Promise<StepResult>;
  /**
   * Deletes snapshots, tables or folders that a run has kept on purpose, even long after the run record is gone.
   * `residues` and `leaks` list what the step refuses to delete.
   */
  removeKept(input: RemoveKeptInput): Promise<Pick<CleanReport, 'settled' | 'residues' | 'leaks'>>;
  takeSnapshot(input: TakeSnapshotInput): Promise<TakenSnapshot>;
  /** Decides which tables are compared with which, and by what method. */
  planCompare(input: { request: unknown; workflowId: string }): Promise<ComparePlan>;
  /** Creates the run record of a compare on both clusters. */
  openCompare(input: { plan: ComparePlan }): Promise<StepResult>;
  comparePair(input: ComparePairInput): Promise<TableComparison>;
  /** Delivers an alert to one target of the clusters file, at least once. */
  sendAlert(input: OutgoingAlert): Promise<StepResult>;
}

export type StepName = keyof Steps;

/**
 * One entry of a dry run: a step call that `describePlan` still has to describe, or a line that is already complete,
 * such as a wait.
 */
export type PlannedAct = { step: StepName; input: unknown; summary: string } | PlannedStep;
