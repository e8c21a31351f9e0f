import type { ScheduledSet } from '../../../workflows/contract/scheduled-sets.ts';
import type { DesiredSchedule, ScheduleShape } from './desired-schedules.ts';
import type { LiveSchedule } from './live-schedules.ts';

/**
 * Warns if a set changes both its cluster and its root, since tables that stay on the old cluster then get no more
 * backups. If only the cluster changes, no warning is needed: `backup status` finds those tables in the root's older
 * backups, and reports them (H69). A new root has no older backups, so `apply` is the last chance to warn.
 */
export function warnOfLeftClusters(desired: readonly DesiredSchedule[], live: readonly LiveSchedule[]): string[] {
  const sets = desired.flatMap(({ set, part, shape }) => (part === 'backup' ? toSet(set, shape) : []));
  const before = listLiveSets(live);
  return before.flatMap(({ set, cluster, root, tables }) => {
    const now = sets.find((one) => one.set === set);
    if (now === undefined || now.cluster === cluster || now.root === root) return [];
    if (sets.some((one) => one.cluster === cluster && one.tables.join() === tables.join())) return [];
    return (
      `set ${set}: it no longer backs up ${tables.join(', ')} on ${cluster}, and in another root no alert names the tables that stay there. ` +
      `If some have not moved to ${now.cluster}, keep this set as it was, and add a second one for ${now.cluster}`
    );
  });
}

/** The IDs of the backup schedules that begin to take tables which a set of another cluster has had. Such tables have moved. */
export function listFollowing(desired: readonly DesiredSchedule[], live: readonly LiveSchedule[]): string[] {
  const before = listLiveSets(live);
  const isFollowing = ({ cluster, tables }: ScheduledSet): boolean =>
    tables.some((pattern) => {
      const had = before.filter((one) => one.tables.includes(pattern));
      return had.length > 0 && had.every((one) => one.cluster !== cluster);
    });
  return desired
    .filter(({ id, paused = live.find((one) => one.id === id)?.paused }) => paused !== true)
    .filter(({ set, part, shape }) => part === 'backup' && toSet(set, shape).some(isFollowing))
    .map(({ id }) => id);
}

function listLiveSets(live: readonly LiveSchedule[]): ScheduledSet[] {
  return live.flatMap(({ mark, shape }) => (mark?.part === 'backup' ? toSet(mark.set, shape) : []));
}

/** Returns nothing if the input lacks the cluster or the tables, which can happen after an edit in the Web UI. */
function toSet(set: string, { input }: ScheduleShape): ScheduledSet[] {
  const { cluster, root, tables } = input as Partial<ScheduledSet>;
  return cluster !== undefined && Array.isArray(tables) ? [{ set, cluster, root, tables }] : [];
}
