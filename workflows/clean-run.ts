import { ALL_KEPT } from './contract/kept.ts';
import { toShellWord } from './contract/shell-words.ts';
import type { Requests } from './contract/both/requests.ts';
import { FAILOVER_EPOCH, toUnshippedResidues } from './contract/migration/failover.ts';
import type { LateWrites } from './contract/migration/late-writes.ts';
import type { ClusterName, TableName } from './contract/names.ts';
import type { CleanReport, AuditResult, NoteKind } from './contract/notes.ts';
import type { Outcome, RunRef } from './contract/run.ts';
import type { RunOverview } from './contract/both/run-overview.ts';
import { toLateResidues } from './flow/late-loads.ts';
import { logLine } from './flow/log-line.ts';
import { closesMovedTables } from './flow/moved-tables.ts';
import { removeHold } from './flow/remove-hold.ts';
import { auditAndClose, settleAll, uniqueResidues } from './flow/settle.ts';
import { whyNotToClean } from './contract/both/living-run.ts';
import { runShortWorkflow } from './flow/check-input.ts';
import { requireFresh } from './flow/require-fresh.ts';
import { step } from './flow/step-proxies.ts';
import { failWith } from './flow/workflow-failure.ts';
import { isRenamed, toUnfence } from './contract/migration/plan.ts';
import { finishRenames } from './flow/finish-renames.ts';

const FINAL_DRAIN_LIMIT_MS = 3_600_000;

/**
 * Ends a run whose workflow is gone, using only its run record. If the run's mark (the commit marker of its cutover) is
 * `cut-over`, the run is completed; otherwise it is undone. Preview the result with `dryRun`. A run whose workflow is
 * still running is refused. So is a run that Temporal does not know, unless `force` is set.
 * With `kept`, this workflow only deletes what the run has kept on purpose, after checking that it is not needed. The
 * report's field `leaks` lists what this workflow refused to delete.
 *
 * @throws ApplicationFailure `run.unknown` if there is no record, `run.active` if the workflow is or may be running,
 * `run.leaks` if something could not be removed.
 */
export function cleanRun(input?: unknown): Promise<CleanReport> {
  return runShortWorkflow({ type: 'cleanRun', input }, (request) =>
    request.kept === undefined ? clean(request) : removeKept(request, request.kept),
  );
}

async function removeKept({ runId, dryRun, force }: Requests['cleanRun'], kept: string[]): Promise<CleanReport> {
  if (!dryRun) requireFresh(`delete what run ${runId} has kept`);
  const summary = `${dryRun ? 'check' : 'delete'} what run ${runId} has kept`;
  const found = await step('removeKept', { runId, kept, dryRun, force }, { summary });
  return { runId, workflowId: '', outcome: 'completed', dryRun, ...found, foreign: [] };
}

async function clean({ runId, dryRun, dropTargetTables, force, lost }: Requests['cleanRun']): Promise<CleanReport> {
  if (!dryRun) requireFresh(`clean run ${runId}`);
  const overview = await readRun(runId, lost);
  requireEnded(overview, { force: force || dryRun });
  const { operation, holds } = overview;
  if (holds?.[0]?.run.runId === runId) return cleanHold(overview, dryRun);
  const run = lost === undefined ? overview.run : withoutCluster(overview.run, lost);
  // A compare is no operation, but has clones too if it reads a moved table.
  const isOperation = operation !== undefined || overview.notes.some(({ kind }) => kind === 'scratch');
  // If the source is lost, the target's tables are never undone: they are the only copy, and clients may use them.
  const isSourceLost = lost === overview.run.source;
  const outcome = isSourceLost ? 'completed' : dryRun ? toOutcome(overview) : await decide({ ...overview, run });
  const isFinished = outcome === 'completed' && !dryRun && lost === undefined;
  const late = isFinished ? await finishForward(overview) : toLostResidues(overview.run, lost);
  const isTargetAway = overview.targetAway !== undefined;
  const how = { outcome, dropTargetTables, dryRun, isOperation, isTargetAway };
  const { settled, residues, failures } = await settleAll(run, how);
  if (isTargetAway) failures.push(toLeftOnTarget(overview));
  const lateWrites = isFinished && !isTargetAway ? await closeMovedTables(overview) : [];
  const audit = dryRun || isTargetAway ? NOTHING : await auditAndClose(run, outcome);
  const left = [...audit.leaks, ...(dryRun ? [] : failures)];
  if (!dryRun) logLine(run, `clean: ${outcome}, left: ${left.length === 0 ? 'nothing' : left.join('; ')}`);
  if (left.length > 0) throw failWith('run.leaks', `Run ${runId} left: ${left.join('; ')}.`, audit);
  const ofHold = holds ? await cleanUnneededHold(holds, { dryRun }) : { settled: [], residues: [] };
  return {
    runId,
    workflowId: run.workflowId,
    outcome,
    dryRun,
    settled: [...settled, ...ofHold.settled],
    residues: uniqueResidues([...late, ...audit.residues, ...withoutAudited(residues, audit), ...ofHold.residues]),
    ...(lateWrites.length > 0 && { lateWrites }),
    leaks: failures,
    foreign: isSourceLost ? [] : audit.foreign,
  };
}

/**
 * Removes the coprocessors of the fence `hold`. After a cutover they redirect clients to the target, and removing them
 * ends that redirect. So call this only if no client needs the redirect, or if the operator gave `clean` the ID of the
 * hold's own run record.
 */
async function cleanHold(
  { run: { runId, workflowId }, holds = [] }: RunOverview,
  dryRun: boolean,
): Promise<CleanReport> {
  const settled: CleanReport['settled'] = [];
  for (const { run } of holds) settled.push(...(await removeHold(run, { dryRun })));
  return { runId, workflowId, outcome: 'completed', dryRun, settled, ...NOTHING };
}

/**
 * Removes the run's hold, unless clients may still depend on its redirect to the target. The hold's record is read
 * again, because the clean-up may just have ended the cutover attempt that used the hold as its fence.
 */
async function cleanUnneededHold(
  [hold]: NonNullable<RunOverview['holds']>,
  { dryRun }: { dryRun: boolean },
): Promise<Pick<CleanReport, 'settled' | 'residues'>> {
  const overview = await readRun(hold!.run.runId, undefined);
  const needed = overview.holds?.filter(({ isNeeded }) => isNeeded) ?? [];
  if (needed.length === 0) return cleanHold(overview, dryRun);
  const what = 'the coprocessors of the hold: clients that are configured for this cluster may depend on them';
  const command = `temporal-hbase clean ${toShellWord(overview.run.runId)}`;
  return { settled: [], residues: needed.map(({ run }) => ({ cluster: run.source, what, command })) };
}

function toLeftOnTarget({ run, targetAway = '' }: RunOverview): string {
  return `everything on ${run.target}, which does not answer (${targetAway}): clean the run again when it does, or with --lost ${run.target} if it never will`;
}

/** Turns the run into a single-cluster run, so that no step contacts the lost cluster. */
function withoutCluster(run: RunRef, lost: ClusterName): RunRef {
  const left = lost === run.source ? run.target : run.source;
  return { ...run, source: left, target: left };
}

function toLostResidues({ runId, source, target }: RunRef, lost: ClusterName | undefined): CleanReport['residues'] {
  if (lost === undefined) return [];
  const what =
    lost === source
      ? `its peers to ${target}, whose tables may be incomplete: if ${source} ever runs again, keep the network to ${target} closed until they are removed`
      : `what the run has made there, if ${target} ever runs again`;
  return [{ cluster: lost, what, command: `temporal-hbase clean ${toShellWord(runId)}` }];
}

/** An empty result of `auditLeaks`. A dry run skips that step, since everything that it would remove is still there. */
const NOTHING: AuditResult = { leaks: [], foreign: [], residues: [] };

async function readRun(runId: string, lost: ClusterName | undefined): Promise<RunOverview> {
  const runs = await step('listRuns', { runId, lost }, { summary: `record of run ${runId}` });
  const found = runs.find(({ run }) => run.runId === runId);
  if (found === undefined) {
    const command = `temporal-hbase clean ${toShellWord(runId)} --kept ${ALL_KEPT} --dry-run`;
    const advice = `If it has ended, \`${command}\` lists what it has kept.`;
    throw failWith('run.unknown', `No cluster has a record of run ${runId}. ${advice}`);
  }
  return found;
}

/**
 * Refuses a run whose workflow may be running. That workflow would not notice the clean-up, and would create things
 * that no record lists.
 */
function requireEnded(overview: RunOverview, { force }: { force: boolean }): void {
  const why = whyNotToClean(overview);
  if (why !== undefined && !(force && overview.workflow === 'unknown')) throw failWith('run.active', why);
}

function toOutcome({ marks }: RunOverview): Outcome {
  return marks.some(({ decision }) => decision === 'cut-over') ? 'completed' : 'undone';
}

/**
 * Decides the run's outcome. For each cutover attempt that has no mark yet, it tries to set the mark to `unfence`,
 * which gives up the attempt. A guard or a workflow may set the same mark at the same time. The first writer wins.
 */
async function decide(overview: RunOverview): Promise<Outcome> {
  const { run } = overview;
  for (const epoch of openEpochs(overview)) {
    const { decision } = await step(
      'setMark',
      { run, epoch, decision: 'unfence', by: 'clean' },
      { summary: `set the mark of attempt ${epoch}: unfence` },
    );
    if (decision === 'cut-over') return 'completed';
  }
  return toOutcome(overview);
}

/**
 * The numbers of the cutover attempts that have a guard but no mark yet. The subject of a guard's note ends with the
 * number of its attempt.
 */
function openEpochs({ notes, marks }: RunOverview): number[] {
  const marked = new Set(marks.map(({ epoch }) => epoch));
  const guarded = notes.filter(({ kind }) => kind === 'guard').map(({ subject }) => Number(/\d+$/.exec(subject)?.[0]));
  return guarded.filter((epoch) => Number.isSafeInteger(epoch) && !marked.has(epoch));
}

/**
 * Completes a run that stopped after its mark: opens the target, and proves that every write has arrived. Only then may
 * the peer be removed.
 */
async function finishForward({ run, plan, notes, marks, holds }: RunOverview): Promise<CleanReport['residues']> {
  const onSource = (wanted: NoteKind): string[] =>
    notes.filter(({ side, kind }) => side === 'source' && kind === wanted).map(({ subject }) => subject);
  const peerIds = onSource('peer');
  if (plan === undefined) return [];
  if (marks.some(({ epoch }) => epoch === FAILOVER_EPOCH)) return peerIds.length === 0 ? [] : finishFailover(run);
  const { markerTable } = plan;
  const fenced = new Set(onSource('fence'));
  // Take the tables from the fence notes, because the stored plan lacks tables that were added to the run later.
  const tables = [...fenced];
  const renamed = plan.tables.filter(({ table }) => fenced.has(table)).filter(isRenamed);
  // The peers are removed only after the step `proveDrained` below has succeeded. So if no peer is left, every write
  // has already arrived.
  if (peerIds.length === 0) return finishRenames(run, renamed).then(() => []);
  const opening = { run, markerTable, tables, ...(renamed.length > 0 && { renamed }), ...toUnfence(plan) };
  const ofHold = holds?.some((hold) => hold.run.source === run.target) && { endsRedirect: true as const };
  await step('openTarget', { ...opening, ...ofHold }, { summary: `open ${run.target} for writes` });
  await sealApplicationFence({ run, plan, marks }, tables);
  const sentinel = `${run.runId}-clean`;
  const proof = await step(
    'proveDrained',
    { run, peerIds, markerTable, sentinel, timeLimitMs: FINAL_DRAIN_LIMIT_MS, lateLoadsInto: tables },
    { summary: 'prove that every write has arrived', kind: 'change' },
  );
  await finishRenames(run, renamed);
  return closesMovedTables() ? [] : toLateResidues(run, proof);
}

/** Behind an application's fence the source still takes writes, and no peer ships those that follow the last drain. */
async function sealApplicationFence(
  { run, plan, marks }: Pick<RunOverview, 'run' | 'plan' | 'marks'>,
  tables: TableName[],
): Promise<void> {
  const epoch = marks.find(({ decision }) => decision === 'cut-over')?.epoch;
  const isWanted = plan?.request.cutover.readOnlyAfterMark ?? plan?.disablesMoved;
  if (epoch === undefined || !isWanted || !closesMovedTables()) return;
  await step('setReadOnlyAfterMark', { run, epoch, tables }, { summary: `make the tables of ${run.source} READONLY` });
}

/** Disables the moved tables, unless their clients may not have been switched yet, and looks for late bulk loads. */
async function closeMovedTables({ run, plan }: RunOverview): Promise<LateWrites[]> {
  if (plan === undefined || !closesMovedTables()) return [];
  if (plan.disablesMoved)
    await step(
      'disableMovedTables',
      { run, onlyIfLeft: true },
      { summary: `disable the moved tables of ${run.source}` },
    );
  return step('keepLateLoads', { run }, { summary: 'look a last time for bulk loads' });
}

/** The audit has seen the fences after the disable, so its words for them count. */
function withoutAudited(residues: CleanReport['residues'], audit: AuditResult): CleanReport['residues'] {
  const isAudited = ({ cluster, command }: CleanReport['residues'][number]): boolean =>
    audit.residues.some((one) => one.cluster === cluster && one.command === command);
  return residues.filter((one) => !one.what.startsWith('fence ') || !isAudited(one));
}

/**
 * Completes a run that has failed over. Clients already write to the target, so the writes in the source's replication
 * queues are exported instead of shipped (H66).
 */
async function finishFailover(run: RunRef): Promise<CleanReport['residues']> {
  await step('stopOldPeers', { run }, { summary: `disable the peers of ${run.source}` });
  await step('fenceOldSource', { run }, { summary: `fence ${run.source}` });
  const summary = `export the writes that never reached ${run.target}`;
  return toUnshippedResidues(run, await step('exportUnshipped', { run }, { summary }));
}
