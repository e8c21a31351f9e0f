import type { Finding } from '../../../workflows/contract/findings.ts';
import { preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import type { RootRef } from '../../../workflows/contract/operation.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import {
  adviseSecondSet,
  findCoveringSet,
  type ScheduledSet,
  takesTable,
} from '../../../workflows/contract/scheduled-sets.ts';
import type { PreflightFacts } from '../../facts/facts.ts';
import { isInside } from '../../inventory/storage-uri.ts';
import type { StepWorld } from '../../step/define-step.ts';

/**
 * Reports the scheduled backup sets that include tables of the wave. They stop protecting those tables at the cutover
 * (H69).
 */
export async function findBackupSets(facts: PreflightFacts, { deps, ctx }: StepWorld): Promise<Finding[]> {
  const cluster = facts.request.source;
  try {
    const sets = (await deps.listScheduledSets?.()) ?? [];
    const roots = [...deps.inventory.storageRoots.values()];
    return sets.filter((set) => set.cluster === cluster).flatMap((set) => judgeSet(set, { sets, roots }, facts));
  } catch (error) {
    ctx.signal.throwIfAborted();
    const why = error instanceof Error ? error.message : String(error);
    return [
      preflightFinding('backup.set', { cluster, message: `Temporal did not list its schedules of backups: ${why}` }),
    ];
  }
}

/**
 * Advises keeping the source's backup set and adding a second set for the target. That holds even if all tables of the
 * set are in the wave, since some may still be left out of the cutover, or be rolled back.
 */
function judgeSet(like: ScheduledSet, { sets, roots }: BackupPlaces, facts: PreflightFacts): Finding[] {
  const { request, tables } = facts;
  const { source: cluster, target } = request;
  const moving = tables.map(({ table }) => table).filter((table) => takesTable(like, table));
  if (moving.length === 0) return [];
  const arriving = moving.map((table) => request.as?.[table] ?? table);
  const covering = Map.groupBy(arriving, (table) => findCoveringSet(sets, { cluster: target, table })?.set);
  const uncovered = covering.get(undefined);
  const backsUp = `The set ${like.set} backs up ${formatSome(moving)} on ${cluster}, and skips what has moved.`;
  const said =
    uncovered === undefined
      ? {
          message: `${backsUp} The set ${[...covering.keys()].join(', ')} continues on ${target}.`,
          fix: 'Nothing to do.',
        }
      : {
          message: `${backsUp} No set has ${formatSome(uncovered)} on ${target}.${proposeRoot(like, roots, facts)}`,
          fix: `Keep the set, and add one when the clients use ${target}. ${adviseSecondSet(sets, { like, cluster: target, tables: uncovered })}`,
        };
  return [preflightFinding('backup.set', { cluster, ...said })];
}

interface BackupPlaces {
  sets: readonly ScheduledSet[];
  roots: readonly RootRef[];
}

/** A root on the source's HDFS would keep the source from being switched off. */
function proposeRoot(like: ScheduledSet, roots: readonly RootRef[], { source, request }: PreflightFacts): string {
  const { defaultFs } = source.facts;
  const isOnSource = ({ uri }: RootRef): boolean => /^(hdfs|viewfs):/.test(defaultFs) && isInside(uri, defaultFs);
  if (!roots.some((root) => root.name === like.root && isOnSource(root))) return '';
  const staging = request.copy.staging ?? 'staging';
  const other = roots.find((root) => !isOnSource(root) && !root.isReadOnly && root.name !== staging);
  const example = other ? `such as ${other.name}` : 'which you add to the clusters file';
  return ` The root ${like.root} is on the HDFS of ${source.name}, so give the new set another one, ${example}.`;
}
