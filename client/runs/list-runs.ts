import type { WorkflowExecutionInfo } from '@temporalio/client';
import { inParallel } from '../../activities/in-parallel.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { type Blocker, needsPerson } from '../../workflows/contract/findings.ts';
import { isLastKnown, LAST_KNOWN, type LastKnown } from '../../workflows/contract/migration/last-known.ts';
import {
  getKind,
  listTypesOf,
  RUN_KINDS,
  type RunKind,
  SEARCH_ATTRIBUTES,
  type StartedType,
} from '../../workflows/contract/run-labels.ts';
import { STATUS_QUERY, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { type ConnectedClient, toDetailsLink } from '../temporal/connect.ts';
import { toUiLink } from '../../workflows/contract/alerts.ts';
import { retryRead } from '../temporal/retry-read.ts';
import { findSilentQueues } from '../temporal/read-last-poll.ts';
import { askBriefly, describeIfOpen, queryWorkflow } from '../temporal/read-workflow.ts';
import { isUnknownAttribute, toCreateCommand } from '../temporal/search-attributes.ts';

export interface RunFilter {
  kind?: RunKind;
  cluster?: string;
  set?: string;
  /** Only runs that wait for a person. */
  waiting?: boolean;
}

interface ListFilter extends RunFilter {
  /** Only open runs, of every kind that has a status. */
  isOpen?: true;
}

export interface ListedRun {
  workflowId: string;
  kind: RunKind;
  status: WorkflowExecutionInfo['status']['name'];
  startTime: Date;
  closeTime: Date | undefined;
  taskQueue: string;
  phase?: string;
  /** The codes of its blockers. */
  waitsFor?: string[];
  uiLink: string;
  /** Links to the Web UI tab that shows the state of the workflow's newest run. */
  detailsLink: string;
  noWorker?: true;
}

export interface RunList {
  runs: ListedRun[];
  /** The task queues of open runs that no worker polls, with the time of the last poll. */
  silent: Map<string, string | undefined>;
  /** The memos of migrations and replications, by `detailsLink`. */
  lastKnown: Map<string, LastKnown>;
}

const ASKED_AT_ONCE = 8;
/** Runs of these kinds take seconds, and have no status. */
const SHORT_KINDS: ReadonlySet<RunKind> = new Set(['lookup', 'maintenance', 'watch']);

/** Without a filter it lists migrations, replications and running compares, and needs no worker. */
export async function listRuns(connected: ConnectedClient, filter: ListFilter, nowMs: number): Promise<RunList> {
  const { runs: listed, lastKnown } = await retryRead({ what: 'the list of runs' }, () => readRuns(connected, filter));
  const found = withoutContinued(listed);
  const taskQueues = found.filter(({ closeTime }) => closeTime === undefined).map(({ taskQueue }) => taskQueue);
  const silent = await findSilentQueues(connected.client, { taskQueues, nowMs });
  const runs = found.map((run): ListedRun => {
    return run.closeTime === undefined && silent.has(run.taskQueue) ? { ...run, noWorker: true } : run;
  });
  if (filter.waiting !== true) return { runs, silent, lastKnown };
  const asked = await inParallel({ items: runs, limit: ASKED_AT_ONCE }, (run) => findWaiting(connected, run));
  return { runs: asked.filter((run) => run !== undefined), silent, lastKnown };
}

/**
 * Drops each open run whose workflow has a newer run. Temporal's list is eventually consistent, so it may still show a
 * run as open after it has continued as new.
 */
function withoutContinued(runs: ListedRun[]): ListedRun[] {
  const oldestFirst = runs.toSorted((a, b) => a.startTime.getTime() - b.startTime.getTime());
  const newest = new Map(oldestFirst.map((run) => [run.workflowId, run]));
  return runs.filter((run) => run.closeTime !== undefined || newest.get(run.workflowId) === run);
}

/** Returns undefined if the run does not need a person, or has ended since it was listed. */
async function findWaiting(connected: ConnectedClient, listed: ListedRun): Promise<ListedRun | undefined> {
  const run = await withBlockers(connected, listed);
  if (run.noWorker !== true && run.waitsFor?.some(needsPerson) !== true) return undefined;
  return (await describeIfOpen(connected.client, run.workflowId)) === undefined ? undefined : run;
}

async function readRuns({ client, target }: ConnectedClient, filter: ListFilter): Promise<Omit<RunList, 'silent'>> {
  const runs: ListedRun[] = [];
  const lastKnown = new Map<string, LastKnown>();
  try {
    for await (const run of client.workflow.list({ query: toQuery(filter) })) {
      const { workflowId, type, status, startTime, closeTime, taskQueue } = run;
      const about = { workflowId, kind: getKind(type as StartedType), status: status.name, startTime, closeTime };
      const links = { uiLink: toUiLink(target, workflowId), detailsLink: toDetailsLink(target, run) };
      runs.push({ ...about, taskQueue, ...readMemo(run), ...links });
      const memo = run.memo?.[LAST_KNOWN];
      if (isLastKnown(memo)) lastKnown.set(links.detailsLink, memo);
    }
  } catch (error) {
    if (!isUnknownAttribute(error)) throw error;
    const why = `--cluster and --set need search attributes that the namespace ${target.namespace} does not have`;
    throw new Failure(
      'request.invalid',
      `${why}. Runs get them from the time of: ${toCreateCommand(target)}`,
      {},
      { cause: error },
    );
  }
  return { runs, lastKnown };
}

/**
 * Builds the visibility query. It selects kinds by workflow type, so that it also finds runs without search attributes.
 */
function toQuery({ kind, cluster, set, waiting, isOpen }: ListFilter): string {
  const isFiltered = cluster !== undefined || set !== undefined || waiting === true || isOpen === true;
  const usual = isFiltered ? RUN_KINDS.filter((one) => !SHORT_KINDS.has(one)) : (['migration', 'replication'] as const);
  const types = listTypesOf(kind === undefined ? usual : [kind]);
  const ofTypes = `WorkflowType IN (${types.map(quote).join(', ')})`;
  // Finished compares are left out, since a schedule may start one every day.
  const runningCompare = `WorkflowType = ${quote(WORKFLOW_TYPES.compareTables)} AND ExecutionStatus = 'Running'`;
  return [
    isFiltered || kind !== undefined ? ofTypes : `(${ofTypes} OR (${runningCompare}))`,
    // Exclude runs that have continued as new, so that only the newest run of such a workflow is listed.
    waiting === true || isOpen === true ? "ExecutionStatus = 'Running'" : "ExecutionStatus != 'ContinuedAsNew'",
    ...(cluster === undefined ? [] : [`${SEARCH_ATTRIBUTES.clusters.name} = ${quote(cluster)}`]),
    ...(set === undefined ? [] : [`${SEARCH_ATTRIBUTES.set.name} = ${quote(set)}`]),
  ].join(' AND ');
}

const quote = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;

function readMemo({ memo }: WorkflowExecutionInfo): Pick<ListedRun, 'phase' | 'waitsFor'> {
  const known = memo?.[LAST_KNOWN];
  return isLastKnown(known) ? { phase: known.phase, waitsFor: toCodes(known.waitsFor) } : {};
}

const toCodes = (blockers: readonly Pick<Blocker, 'code'>[]): string[] => [
  ...new Set(blockers.map(({ code }) => code)),
];

/**
 * Queries the run for its blockers. A migration's memo has only the first few, and other kinds of run write no memo.
 */
async function withBlockers({ client }: ConnectedClient, run: ListedRun): Promise<ListedRun> {
  if (run.noWorker || SHORT_KINDS.has(run.kind)) return run;
  const ask = () => queryWorkflow<{ phase: string; blockers?: Blocker[] }>(client, run.workflowId, STATUS_QUERY);
  const [answer] = await Promise.allSettled([askBriefly(client, ask)]);
  // A run that its worker cannot continue needs a person too; `status` says why.
  if (answer.status === 'rejected') return { ...run, waitsFor: [...(run.waitsFor ?? []), 'no-answer'] };
  return { ...run, phase: answer.value.phase, waitsFor: toCodes(answer.value.blockers ?? []) };
}
