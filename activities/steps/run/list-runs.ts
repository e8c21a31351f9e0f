import type { OperationPlan } from '../../../workflows/contract/operation.ts';
import type { NoteValues } from '../../run-record/note-values.ts';
import { runOfSnapshot } from '../../../workflows/contract/kept.ts';
import { toHoldId } from '../../../workflows/contract/migration/hold.ts';
import type { ClusterName, RunId, SnapshotName } from '../../../workflows/contract/names.ts';
import type { RunOverview, WorkflowState } from '../../../workflows/contract/both/run-overview.ts';
import type { RunRef, Side } from '../../../workflows/contract/run.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { listKept } from '../../kept/find-kept.ts';
import { readOrder, toHold } from '../../migration/hold/orders.ts';
import { defineActivity, openSide, type StepInput, type StepWorld } from '../../step/define-step.ts';
import { digestUse } from '../../inventory/digest.ts';
import { hasKept } from '../../run-record/record-files.ts';
import type { RunSummary } from '../../run-record/run-record.ts';
import { isKeptFailsafe } from '../../names/own-names.ts';
import { inParallel } from '../../in-parallel.ts';

/** The maximum number of concurrent describe calls. All users of a Temporal namespace share its rate limit. */
const ASKED_AT_ONCE = 8;
/**
 * Enough attempts to get past a brief fault. After them a cluster is reported as unreadable, and the others are listed.
 */
const ATTEMPTS = 3;
/**
 * From this attempt on, the step stops waiting for the unreachable target of a run that has not cut over. The step has
 * twelve attempts in about a minute.
 */
const LAST_ATTEMPTS = 10;

interface ClusterRuns {
  cluster: ClusterName;
  /** The cluster's snapshots, except those that belong to a set. */
  snapshots: SnapshotName[];
  found: RunSummary[];
  failure?: Failure;
}

/** Reads the run records of every cluster, groups them by run, and adds whether each workflow is still running. */
export const listRuns = defineActivity({
  name: 'listRuns',
  run: async (input, world) => {
    const runs = await list(input, world);
    return input.kept ? [...runs, ...(await listKeepers(runs, { runId: input.runId, world }))] : runs;
  },
});

async function list({ runId, lost }: StepInput<'listRuns'>, world: StepWorld): Promise<RunOverview[]> {
  const { deps, ctx } = world;
  const names = [...deps.inventory.clusters.keys()];
  const perCluster = await Promise.all(names.map((name) => readCluster(name, world)));
  const unread = perCluster.filter(({ cluster, failure }) => failure !== undefined && cluster !== lost);
  const recorded = perCluster.flatMap(({ found }) => found);
  const orphans = perCluster.flatMap((one) => findOrphans(one, new Set(recorded.map((summary) => summary.runId))));
  const all = [...recorded, ...orphans];
  const summaries = all.filter((summary) => runId === undefined || summary.runId === runId);
  if (lost !== undefined) requireLost(summaries, { lost, perCluster });
  else if (runId !== undefined) requireKnown(summaries, names);
  if (runId !== undefined) requireClustersOf(summaries, unread, world.ctx.attempt);
  const ids = [...new Set(summaries.map((summary) => summary.runId))].toSorted();
  // A run without a record has ended, but only if all clusters were read: an unread one may have the record.
  const closed = new Set(unread.length === 0 && lost === undefined ? orphans.map((orphan) => orphan.runId) : []);
  const runs = await inParallel({ items: ids, limit: ASKED_AT_ONCE }, async (id) => {
    const own = summaries.filter((summary) => summary.runId === id);
    // Use the digest of the current clusters file. With the digest from the run's plan, `clean` would refuse to work if
    // the file has changed since the plan.
    const clusters = own.map(({ cluster }) => cluster);
    const run = toRunRef(own, await digestUse(deps, { clusters }));
    const workflow = closed.has(id)
      ? 'ended'
      : await readWorkflow(run, { ctx, firstRunId: (own.find(({ plan }) => plan)?.plan ?? own[0]?.hold)?.firstRunId });
    const overview = toOverview(own, { run, workflow });
    const holds = runId === undefined ? [] : await readHolds(overview, recorded, world);
    return holds.length === 0 ? overview : { ...overview, holds };
  });
  if (runId === undefined) return [...runs, ...unread.map(toUnreadable)];
  return runs.map((one) => {
    const away = unread.find(({ cluster }) => cluster === one.run.target)?.failure;
    return away === undefined ? one : { ...one, targetAway: away.message };
  });
}

/** @param listed the runs that have a record or a leak, and the clusters that could not be read. */
async function listKeepers(
  listed: readonly RunOverview[],
  { runId: only, world: { deps } }: { runId: RunId | undefined; world: StepWorld },
): Promise<RunOverview[]> {
  if (only !== undefined && listed.length > 0) return [];
  const unread = new Set(listed.flatMap(({ run, unreadable }) => (unreadable === undefined ? [] : run.source)));
  const names = [...deps.inventory.clusters.keys()].filter((name) => !unread.has(name));
  const found = await Promise.all(
    names.map(async (name) => listKept({ cluster: await deps.cluster(name), records: await deps.runs(name) })),
  );
  const ended = found
    .flat()
    .filter(({ runId }) => (only === undefined || runId === only) && !listed.some(({ run }) => run.runId === runId));
  return [...Map.groupBy(ended, ({ runId }) => runId)].map(([runId, things]) => {
    const source = things[0]?.cluster ?? '';
    const run = { runId, workflowId: '', source, target: source, inventoryDigest: '' };
    const kept = things.map(({ cluster, kind, name }) => ({ cluster, kind, name }));
    return { run, workflow: 'ended', notes: [], claims: [], marks: [], kept };
  });
}

function readHolds(
  { run, plan }: RunOverview,
  recorded: RunSummary[],
  world: StepWorld,
): Promise<NonNullable<RunOverview['holds']>> {
  const runId = plan === undefined ? run.runId : toHoldId(plan);
  const found = recorded.filter((one) => one.runId === runId && one.hold !== undefined);
  return inParallel({ items: found, limit: 2 }, async ({ cluster }) => {
    const ofHold = { ...run, runId, source: cluster, target: cluster };
    const { target, moved, mark } = await readOrder(toHold(await openSide(ofHold, world)));
    return { run: ofHold, isNeeded: mark !== undefined || (target !== undefined && moved.length > 0) };
  });
}

async function readCluster(cluster: ClusterName, { deps, ctx }: StepWorld): Promise<ClusterRuns> {
  try {
    // List snapshots before records. A run creates its record before its snapshots, so the snapshot of a run that
    // starts between the two listings is not mistaken for an orphan.
    const snapshots = (await (await deps.cluster(cluster)).listSnapshots()).map((snapshot) => snapshot.name);
    const records = await deps.runs(cluster);
    const found = await records.list();
    const kept = await records.listKeptSnapshots();
    ctx.progress({ phase: `read ${cluster}` });
    return { cluster, snapshots: snapshots.filter((name) => !kept.some((one) => hasKept(one, name))), found };
  } catch (error) {
    if (!(error instanceof Failure) || (error.retryable && ctx.attempt < ATTEMPTS)) throw error;
    return { cluster, snapshots: [], found: [], failure: error };
  }
}

/**
 * Requires that all clusters of the run were read, since `clean` must not take an unreadable mark for a missing one.
 * Before a cutover, the target may stay unread: the marks are on the source, and the source must not keep WALs forever
 * for a target that is lost.
 */
function requireClustersOf(summaries: RunSummary[], unread: ClusterRuns[], attempt: number): void {
  const isKnown = summaries.some(({ plan, operation, compare, hold }) => plan ?? operation ?? compare ?? hold);
  const { source, target } = toRunRef(summaries, '');
  const isCutOver = summaries.some(({ marks }) => marks.some(({ decision }) => decision === 'cut-over'));
  const isSourceKnown = summaries.some(({ cluster, plan }) => plan !== undefined && cluster === source);
  // Give up on the target only in the last attempts, since a restarting gateway is back within a minute.
  if (!isCutOver && isSourceKnown && attempt >= LAST_ATTEMPTS) return;
  const missing = unread.find(({ cluster }) => !isKnown || cluster === source || cluster === target);
  if (missing?.failure === undefined) return;
  const { code, message, place } = missing.failure;
  const advice =
    isKnown && source !== target
      ? ` If ${missing.cluster} is lost for good, clean the run with --lost ${toShellWord(missing.cluster)}.`
      : '';
  throw new Failure(code, `${message}${advice}`, place, { cause: missing.failure });
}

function requireKnown(summaries: RunSummary[], known: readonly ClusterName[]): void {
  const { runId, source, target } = toRunRef(summaries, '');
  const unknown = [source, target].find((name) => !known.includes(name));
  if (summaries.length === 0 || unknown === undefined || source === target) return;
  const message = `${unknown} of run ${runId} is not in the clusters file. If it is lost for good, clean the run with --lost ${toShellWord(unknown)}.`;
  throw new Failure('cluster.unknown', message);
}

/** Checks the operator's claim that a cluster is lost, as far as that is possible. */
function requireLost(
  summaries: RunSummary[],
  { lost, perCluster }: { lost: ClusterName; perCluster: ClusterRuns[] },
): void {
  const { runId, source, target } = toRunRef(summaries, '');
  if (perCluster.some(({ cluster, failure }) => cluster === lost && failure === undefined))
    throw new Failure('request.invalid', `lost: "${lost}" answers, so clean the run without it.`, { cluster: lost });
  if (summaries.length > 0 && (source === target || ![source, target].includes(lost)))
    throw new Failure(
      'request.invalid',
      `lost: "${lost}" must be one of the two clusters of run ${runId}, ${source} and ${target}.`,
    );
}

function toUnreadable({ cluster, failure }: ClusterRuns): RunOverview {
  const run = { runId: '', workflowId: '', source: cluster, target: cluster, inventoryDigest: '' };
  return { run, workflow: 'unknown', notes: [], claims: [], marks: [], unreadable: failure?.message ?? '' };
}

/**
 * A workflow ID can be reused, so the newest workflow with it may belong to another run. `firstRunId` identifies ours.
 */
async function readWorkflow(
  { workflowId }: RunRef,
  { ctx, firstRunId }: { ctx: StepWorld['ctx']; firstRunId: string | undefined },
): Promise<WorkflowState> {
  const ended = workflowId === '' ? undefined : await ctx.hasEnded?.(workflowId, firstRunId);
  if (ended === undefined) return 'unknown';
  return ended ? 'ended' : 'running';
}

/** Finds snapshots that completed after their run and its record were gone. A restore's failsafe is not an orphan. */
function findOrphans(
  { cluster, snapshots }: { cluster: ClusterName; snapshots: SnapshotName[] },
  recorded: ReadonlySet<RunId>,
): RunSummary[] {
  return snapshots.flatMap((subject) => {
    const runId = runOfSnapshot(subject);
    if (runId === undefined || recorded.has(runId) || isKeptFailsafe(subject)) return [];
    const note = { kind: 'snapshot' as const, subject, at: '', value: { snapshot: subject, table: '' } };
    return [{ runId, workflowId: '', cluster, notes: [note], claims: [], marks: [], jobs: [] }];
  });
}

function toOverview(summaries: RunSummary[], { run, workflow }: Pick<RunOverview, 'run' | 'workflow'>): RunOverview {
  const plan = summaries.find((summary) => summary.plan)?.plan;
  const operation = summaries.find((summary) => summary.operation)?.operation;
  // A run on one cluster has that cluster as its source and as its target.
  const sideOf = ({ cluster }: RunSummary): Side =>
    cluster === run.target && cluster !== run.source ? 'target' : 'source';
  return {
    run,
    workflow,
    ...(plan ? { plan } : {}),
    ...(operation ? { operation: withPresentRoot(operation, summaries) } : {}),
    notes: summaries.flatMap((summary) => [...toNotes(summary, sideOf(summary)), ...toJobs(summary, sideOf(summary))]),
    claims: summaries.flatMap((summary) => summary.claims.map((table) => ({ side: sideOf(summary), table }))),
    marks: summaries.flatMap(({ marks }) => marks),
  };
}

/** An archive that continues in a copy of its root keeps its first plan. Its newest holder names the root that it has now. */
function withPresentRoot(operation: OperationPlan, summaries: RunSummary[]): OperationPlan {
  const holders = summaries.flatMap(({ notes }) => notes).filter(({ kind }) => kind === 'wal-holder');
  const newest = holders.toSorted((a, b) => a.at.localeCompare(b.at)).at(-1);
  const { root: name, rootUri: uri } = (newest?.value ?? {}) as Partial<NoteValues['wal-holder']>;
  return name === undefined || uri === undefined ? operation : { ...operation, root: { name, uri } };
}

function toRunRef(summaries: RunSummary[], inventoryDigest: string): RunRef {
  const plan = summaries.find((summary) => summary.plan)?.plan;
  const compare = summaries.find((summary) => summary.compare)?.compare;
  const operation = summaries.find((summary) => summary.operation)?.operation;
  const first = summaries[0]?.cluster ?? '';
  const source = plan?.source.name ?? compare?.source ?? operation?.cluster.name ?? first;
  const target = plan?.target.name ?? compare?.target ?? operation?.target ?? summaries.at(-1)?.cluster ?? first;
  return {
    runId: summaries[0]?.runId ?? '',
    workflowId: summaries.find(({ workflowId }) => workflowId !== '')?.workflowId ?? '',
    source,
    target,
    inventoryDigest,
  };
}

function toNotes({ notes }: RunSummary, side: Side): RunOverview['notes'] {
  return notes.map(({ kind, subject, at }) => ({ side, kind, subject, at }));
}

function toJobs({ jobs }: RunSummary, side: Side): RunOverview['notes'] {
  return jobs.map((subject) => ({ side, kind: 'job' as const, subject, at: '' }));
}
