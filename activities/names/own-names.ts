import { OWN_PREFIX, type RunId } from '../../workflows/contract/names.ts';

/** HBase's name of the copy it keeps while it restores a snapshot: `hbase-failsafe-<snapshot>-<time>`. */
const FAILSAFE_PREFIX = 'hbase-failsafe-';

/** What every peer, snapshot and marker table of a run starts with. */
export function ownName(runId: RunId): string {
  return `${OWN_PREFIX}${runId}`;
}

/** The namespace in which a run, such as a restore or a copy, creates its temporary tables. */
export function scratchNamespace(runId: RunId): string {
  return `${OWN_PREFIX}drill_${runId}`;
}

/** Whether the name belongs to this run, and not to one whose ID only begins with the same letters. */
export function isOwnName(name: string, runId: RunId): boolean {
  const bare = name.startsWith(FAILSAFE_PREFIX) ? name.slice(FAILSAFE_PREFIX.length) : name;
  return bare === ownName(runId) || bare.startsWith(`${ownName(runId)}_`);
}

/**
 * Whether a snapshot is a failsafe, which a run takes of a table before it overwrites or repairs the table. Failsafes
 * stay after the run has ended.
 */
export function isKeptFailsafe(name: string): boolean {
  return new RegExp(`^${OWN_PREFIX}[a-z0-9]+_failsafe_`).test(name);
}

/**
 * Names the snapshot that keeps what clients wrote to a restored table before the restore was undone. It cannot clash
 * with a table's failsafe, since a namespace has no hyphen.
 */
export function toUndoneName(failsafe: string): string {
  return failsafe.replace('_failsafe_', '_failsafe_undone-');
}

/** Names the snapshot that keeps what clients wrote after the failsafe, if someone enabled the table before its restore. */
export function toSecondFailsafeName(failsafe: string): string {
  return failsafe.replace('_failsafe_', '_failsafe_second-');
}

export function isFailsafeOf(name: string, snapshot: string): boolean {
  return name.startsWith(`${FAILSAFE_PREFIX}${snapshot}-`);
}

/** Table attribute on a copy that replication no longer keeps current. Its value is the run ID. */
export const STALE_ATTRIBUTE = 'thb_stale';

/**
 * Table attribute on a table whose clients a run has moved to another cluster; see `formatMove`.
 * WARNING: descriptors keep this name for years; never rename it.
 */
export const MOVED_ATTRIBUTE = 'temporal-hbase.moved';

/**
 * Table attribute on a table whose compactions are normally off, but were turned on for a while. Its value names a
 * snapshot. Compactions stay on only until the table no longer needs that snapshot's files.
 */
export const COMPACTS_FOR_ATTRIBUTE = 'thb_compacts_for';

export function isOwnAttribute(name: string): boolean {
  return name.startsWith(OWN_PREFIX) || name === MOVED_ATTRIBUTE;
}
