import type { CopyPlace } from '../../../../workflows/contract/backup/copies.ts';
import type { BackupId, BackupOutline } from '../../../../workflows/contract/backup/record.ts';
import { auditBackup } from '../../../backup/audit/audit-backup.ts';
import type { RootCatalogue } from '../../../backup/catalogue/create-catalogue.ts';
import { findKept, isWhole, readCopiesThere, rulesOf } from '../../../backup/copies/choose-copies.ts';
import { decideRetention } from '../../../backup/retention/retention.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { readLocks } from '../../../backup/roots/root-lock.ts';
import { readNeededBases } from '../../../backup/wals/read-chain.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';

/**
 * The retention rule for originals that have been copied: only the newest backup of each table stays. As under any rule, so
 * do the last proven backup, those marked with `backup keep`, and those that point-in-time restores need.
 */
const NEWEST = { last: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0, withinMs: 0, timezone: 'UTC' };

/** Only marks the originals for expiry. The next expiry deletes their files, while it holds the root exclusively. */
export const expireCopied = defineActivity({
  name: 'expireCopied',
  on: ({ run }) => run.source,
  plan: ({ root }) => ({
    command: `create the event "expire" for each original that has a complete copy in ${root.name}`,
    undo: 'none; but `backup keep` can still save a backup until its files are deleted',
    doneWhen: 'each of them has the event',
  }),
  run: expire,
});

interface Moving {
  place: CopyPlace;
  backups: BackupOutline[];
  neededBases: ReadonlySet<BackupId>;
  nowMs: number;
  /** For each original backup, the time until which its root's storage refuses to delete it. */
  locks: ReadonlyMap<BackupId, string>;
  open(this: void, root: { uri: string }): Promise<RootCatalogue>;
}

async function expire(place: CopyPlace, world: StepWorld): Promise<{ moved: BackupId[] }> {
  const { run, plan, root } = place;
  const { ctx, deps } = world;
  ctx.progress({ phase: `deciding what of ${plan.root.name} expires` });
  const open = ({ uri }: { uri: string }) => openCatalogue(deps, { cluster: run.source, rootUri: uri });
  const [cluster, original, copy] = await Promise.all([deps.cluster(run.source), open(plan.root), open(root)]);
  await original.leases.requireHeld(run.runId, 'export');
  const nowMs = deps.nowMs();
  const { backups, damaged } = await original.readOutlines('all');
  // Expire nothing if the catalogue is damaged: an unreadable event may be a `keep`.
  if (damaged.length > 0) return { moved: [] };
  const neededBases = await readNeededBases({ files: cluster.files, rootUri: plan.root.uri, backups, nowMs });
  const { request } = plan;
  const about = { at: new Date(nowMs).toISOString(), by: request.by ?? run.workflowId, workflowId: run.workflowId };
  const locks = await readLocks({ files: cluster.files, rootUri: plan.root.uri, backups }, deps);
  const moved: BackupId[] = [];
  // The request's rules were written for its own cluster. Another one may have a set of the same name (H112).
  const own = backups.filter(({ record }) => record.cluster.clusterId === plan.cluster.clusterId);
  for (const { record } of await findMovable({ place, backups: own, neededBases, nowMs, locks, open })) {
    // Check the copy's files again before its original expires: the copy may have lost files since it was made.
    const copied = { record, root: { rootUri: root.uri, catalogue: copy }, cluster };
    if ((await auditBackup(copied, world)).damaged.length > 0) continue;
    const { id, set } = record;
    await original.appendEvent(id, { ...about, kind: 'expire', reason: `moved to ${root.name}`, set });
    moved.push(id);
  }
  return { moved };
}

function isSafe(copy: BackupOutline): boolean {
  return isWhole(copy) && copy.record.copyOf !== undefined;
}

/**
 * Finds the copies whose originals may expire: no rule of the source root needs the original, the destination root will
 * keep the copy, and no other destination still lacks it.
 */
async function findMovable({ place, backups, neededBases, nowMs, locks, open }: Moving): Promise<BackupOutline[]> {
  const { plan, root } = place;
  const { request, intoRoots } = plan;
  const decisions = decideRetention(backups, { policy: NEWEST, nowMs, neededBases, locks });
  const unneeded = new Set(decisions.flatMap(({ id, action }) => (action === 'expire' ? [id] : [])));
  const originals = new Map(backups.map((state) => [state.record.id, state]));
  const waited = new Set<BackupId>();
  let copies: BackupOutline[] = [];
  for (const into of intoRoots) {
    const there = await readCopiesThere(await open(into), 'all');
    const rules = rulesOf({ request, into });
    const kept = findKept(backups.filter(isWhole), { rules, there, neededBases, nowMs });
    if (into.name === root.name) {
      copies = there.standing.filter((copy) => isSafe(copy) && (rules.keep === undefined || kept.has(copy.record.id)));
    } else for (const id of kept) if (!there.known.has(id)) waited.add(id);
  }
  const { afterMs } = rulesOf({ request, into: root });
  return copies.filter(({ record: { id, set, finishedAt } }) => {
    const isAsked = (request.set ?? set) === set && (request.backup ?? id) === id;
    const isBegun = originals.get(id)?.expiringSince !== undefined;
    return isAsked && !isBegun && unneeded.has(id) && !waited.has(id) && nowMs - Date.parse(finishedAt) >= afterMs;
  });
}
