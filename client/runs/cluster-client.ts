import type { Client, WorkflowHandle } from '@temporalio/client';
import type { CompareReport, CompareStatus } from '../../workflows/contract/comparing/compare-tables.ts';
import type { CompareTablesInput } from '../../workflows/contract/requests/compare-tables.ts';
import { DEFAULT_TASK_QUEUE } from '../../workflows/contract/workflow-types.ts';
import type { CleanReport } from '../../workflows/contract/notes.ts';
import type { CleanRunInput } from '../../workflows/contract/requests/short-requests.ts';
import type { ClusterReport } from '../../workflows/contract/findings.ts';
import type { RunOverview } from '../../workflows/contract/both/run-overview.ts';
import type { StartedType } from '../../workflows/contract/run-labels.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { newId } from '../temporal/new-id.ts';
import { startRun } from '../temporal/start-run.ts';
import type { Output } from '../terminal/output.ts';

/**
 * A callback that runs while the client waits for a short workflow. It must end soon after `result` settles, and must
 * not fail.
 */
export type Beside = (started: { workflowId: string; result: Promise<unknown> }) => Promise<void>;

/** Options of `MigrationClient` and `BackupClient`. */
export interface ClientOptions {
  /** A connected client of Temporal's SDK. It stays open. */
  client: Client;
  /** Task queue of the workers. @default hbase */
  taskQueue?: string;
  /** Runs while a method waits for a short workflow, e.g. to warn that no worker takes it. @default nothing */
  beside?: Beside;
}

/**
 * The base class of the clients for migrations, backups and snapshots. It checks clusters, and finds and cleans up what
 * runs have left on them.
 */
export class ClusterClient {
  protected readonly client: Client;
  protected readonly taskQueue: string;
  readonly #beside: Beside | undefined;

  constructor({ client, taskQueue, beside }: ClientOptions) {
    this.client = client;
    this.taskQueue = taskQueue ?? DEFAULT_TASK_QUEUE;
    this.#beside = beside;
  }

  /**
   * Returns the facts and findings that `temporal-hbase check` prints.
   *
   * @param clusters names of clusters in the clusters file; all of them by default.
   */
  checkClusters(clusters?: string[]): Promise<ClusterReport[]> {
    return this.execute('checkClusters', 'check', { clusters });
  }

  /**
   * Checks whether HBase can start on a storage root, or on `name/folder`, from the gateways of the given clusters
   * (default: all).
   */
  checkRoot(root: string, clusters?: string[]): Promise<ClusterReport[]> {
    return this.execute('checkClusters', 'check', { clusters, root });
  }

  /**
   * Lists what runs have created on the clusters, and whether each run is still running.
   *
   * @param runId restricts the list to this run.
   * @param kept also lists what runs that have ended keep on purpose.
   */
  findLeaks(runId?: string, { kept }: { kept?: boolean } = {}): Promise<RunOverview[]> {
    return this.execute('findLeaks', 'leaks', { runId, ...(kept && { kept }) });
  }

  /**
   * Cleans up after a run whose workflow has ended. If its cutover has passed the point of no return (the mark), the
   * run is completed. Otherwise it is undone.
   *
   * @throws `run.active` while the workflow is running.
   */
  cleanRun(input: CleanRunInput): Promise<CleanReport> {
    return this.execute('cleanRun', 'clean', input);
  }

  /**
   * Compares tables while clients write, and returns the ID of the workflow at once. Wait for it with `waitForCompare`.
   */
  async startCompare(input: CompareTablesInput): Promise<string> {
    const workflowId = `compare-${newId()}`;
    await startRun(this.client, 'compareTables', { taskQueue: this.taskQueue, workflowId, input });
    return workflowId;
  }

  /** Resolves with the report, which lists the tables that differ. Rejects only if nothing could be compared. */
  waitForCompare(workflowId: string): Promise<CompareReport> {
    return this.readResult(this.handle(workflowId));
  }

  /** Returns the progress of a compare. Needs a worker while the compare runs. */
  readCompare(workflowId: string): Promise<CompareStatus> {
    return this.queryStatus(workflowId);
  }

  protected handle(workflowId: string): WorkflowHandle {
    return this.client.workflow.getHandle(workflowId);
  }

  // These two import on demand, since `--help` loads this file and must not load the SDK.
  protected async queryStatus<Status>(workflowId: string): Promise<Status> {
    const { readStatusAlone } = await import('../temporal/read-status.ts');
    return readStatusAlone(this.client, workflowId);
  }

  protected async readResult<Result>(handle: Pick<WorkflowHandle, 'result'>): Promise<Result> {
    const { readResult } = await import('../temporal/read-result.ts');
    return readResult(handle);
  }

  /** Runs a short workflow, and resolves with its result. */
  protected async execute<Result>(type: StartedType, prefix: string, input: unknown): Promise<Result> {
    const workflowId = `${prefix}-${newId()}`;
    const handle = await startRun(this.client, type, { taskQueue: this.taskQueue, workflowId, input });
    const result = this.readResult<Result>(handle);
    // Wait for both before throwing, since the caller closes the connection after an error.
    const [answer, beside] = await Promise.allSettled([result, this.#beside?.({ workflowId, result })]);
    if (answer.status === 'rejected') throw answer.reason;
    if (beside.status === 'rejected') throw beside.reason;
    return answer.value;
  }
}

/** The client options of the commands. They print a warning if no worker makes progress on the awaited workflow. */
export function toClientOptions(connected: ConnectedClient, output: Output): ClientOptions {
  const beside: Beside = async ({ workflowId, result }) => {
    const { reportPickup } = await import('./report-pickup.ts');
    await reportPickup({ connected, workflowId, output, result });
    const { reportTroubles } = await import('./report-troubles.ts');
    await reportTroubles({ connected, workflowId, output, result });
  };
  return { client: connected.client, taskQueue: connected.target.taskQueue, beside };
}
