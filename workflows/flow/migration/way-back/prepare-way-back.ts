import { isRenamed, type MigrationPlan, toMigrationRef } from '../../../contract/migration/plan.ts';
import type { MigrationStatus } from '../../../contract/migration/status.ts';
import type { Side } from '../../../contract/run.ts';
import { forEachBounded } from '../../bounded.ts';
import { auditAndClose, settleAll, toLeaksFailure, uniqueResidues } from '../../settle.ts';
import { step } from '../../step-proxies.ts';
import { toPeerRef } from '../peers/peers.ts';
import { BEFORE_MARK, type ResumePolicy, retryOnResume } from '../retry-on-resume.ts';
import { getLiveWave, getWave, type Run, toFirstState } from '../run.ts';
import { markPatch } from '../../retired-patches.ts';

/**
 * A way back keeps a rollback possible. It is a second run with source and target swapped. It has its own record, peer
 * and marks (H65).
 */

export function wantsWayBack(run: Run): boolean {
  return getRollbackWindowMs(run) !== undefined;
}

/**
 * Returns how long a rollback stays possible. It is undefined if no window was requested, or if the wave has only
 * disabled tables left, because a rollback would then have no writes to bring back.
 */
export function getRollbackWindowMs(run: Run): number | undefined {
  const { rollbackWindowMs } = run.plan.request.cutover;
  const isPointless = rollbackWindowMs !== undefined && getLiveWave(run).length === 0 && markPatch('follows-changes');
  return isPointless ? undefined : rollbackWindowMs;
}

/** Returns what the gate shows about the way back. */
export function foreseeRollback(run: Run): Pick<MigrationStatus, 'rollbackWindowMs' | 'canRollBack'> {
  const rollbackWindowMs = getRollbackWindowMs(run) ?? null;
  return { rollbackWindowMs, canRollBack: getLiveWave(run).length > 0 && !getWave(run).some(isRenamed) };
}

/**
 * Checks the run record's state as well as the plan. After a reset, the plan may lack a rollback window that an
 * operator set later, although the way back for it is already prepared.
 */
function mayHaveWayBack({ plan, state }: Run): boolean {
  return plan.request.cutover.rollbackWindowMs !== undefined || state.hasWayBackRecord === true;
}

/**
 * When this resolves, every server of the target retains its WALs for a disabled peer to the source. The source may be
 * fenced only after that, because a write that the target accepts before this peer exists could never be rolled back.
 */
export async function prepareWayBack(run: Run): Promise<void> {
  if (!mayHaveWayBack(run)) return;
  await dropUnusedWayBack(run);
  if (!wantsWayBack(run)) return;
  const what = `prepare the way back to ${run.ref.source}`;
  run.tracker.enter('preparing');
  await run.history.protect(() => retryOnResume(run.tracker, { what }, () => prepare(run, what)));
}

async function prepare(run: Run, summary: string): Promise<void> {
  const { diskLimitPercent } = run.requests.copyLimits;
  const request = { ...run.plan.request, ...(diskLimitPercent !== undefined && { diskLimitPercent }) };
  const input = { run: run.ref, request, tables: getLiveWave(run).map(({ table }) => table) };
  const { plan = toPreviewedPlan(run) } = await step('planWayBack', input, { summary });
  const { markerTable, markerSplitKeys: splitKeys, peerId } = plan;
  const ref = toMigrationRef(plan);
  if (markerTable !== undefined) {
    await forEachBounded<Side>(['source', 'target'], 2, async (side) => {
      const marker = { run: ref, side, table: markerTable, splitKeys, peerId };
      await step('createMarkerTable', marker, { summary: `marker table of the way back on ${ref[side]}` });
    });
  }
  const peer = toPeerRef({ plan, state: toFirstState(plan) }, peerId);
  await step('addPeer', { run: ref, peer }, { summary: `add peer ${peerId} on ${ref.source}, disabled` });
  await step('waitForPeerQueues', { run: ref, peerId }, { summary: `until every server keeps WALs for ${peerId}` });
  for (const { table, families } of plan.tables) {
    const scope = { run: ref, table, families: families.map(({ name }) => name), provenBy: run.ref.runId };
    await step('setReplicationScope', scope, { summary: `replication scope of ${table} on ${ref.source}` });
  }
  await step('watchWayBack', { run: ref }, { summary: 'keep the WALs that the compare of a rollback reads' });
}

/** Invents a plan for a dry run, which cannot plan the way back because the tables are not on the target yet. */
function toPreviewedPlan(run: Run): MigrationPlan {
  const { plan } = run;
  const runId = '<way back>';
  const rename = (name: string): string => name.replace(plan.runId, runId);
  const names = { runId, peerId: rename(plan.peerId), markerTable: plan.markerTable && rename(plan.markerTable) };
  return { ...plan, ...names, source: plan.target, target: plan.source, tables: getLiveWave(run) };
}

/**
 * Removes the way back that was prepared for an attempt which did not cut over. Otherwise the target would retain WALs
 * until the next approval.
 *
 * @throws `cutover.past-no-return` if the run cut over before a reset. The way back then stays, because its peer
 * retains the writes that clients have made on the target.
 */
export function dropUnusedWayBack(run: Run): Promise<void> {
  return dropWayBack(run, BEFORE_MARK, { isUnused: true });
}

/** Call this only when no attempt can cut over any more, or when the rollback window has ended. */
export async function dropWayBack(run: Run, policy: ResumePolicy, condition: { isUnused?: true } = {}): Promise<void> {
  if (!mayHaveWayBack(run)) return;
  const summary = 'is a way back prepared?';
  await retryOnResume(run.tracker, { what: 'remove the way back', policy }, async () => {
    const { wayBack } = await step('findWayBack', { run: run.ref, ...condition }, { summary });
    if (wayBack === undefined) return;
    const how = { outcome: 'undone', provenBy: run.ref.runId, isUnusedWayBack: condition.isUnused } as const;
    const { failures } = await settleAll(wayBack, how);
    const { leaks, residues } = await auditAndClose(wayBack, 'undone');
    if (leaks.length > 0) throw toLeaksFailure(wayBack.runId, { leaks, failures });
    run.tracker.update({ residues: uniqueResidues([...run.tracker.status.residues, ...residues]) });
  });
}
