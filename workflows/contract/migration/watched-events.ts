/** The events that the watch detects on both clusters, and how each kind of run reacts. The manual shows this table. */

import type { RunRef } from '../run.ts';
import type { SeenEvent } from './run-watch.ts';

/** A failback counts as a `replication`. */
export type WatchingRun = 'migration' | 'replication' | 'wayBack';

/**
 * A failover reports the time up to which the target is known to have a table's writes. This type says how an event
 * affects that time:
 * - `continues` and `doubt`: the time keeps advancing.
 * - `waits` and `stops`: the time stays at the last compare.
 * - `no time`: the time is unknown.
 *
 * With `doubt`, `stops` and `no time`, the failover also warns that the table may differ, and that the export of
 * unshipped writes may be incomplete.
 */
export type FailoverEffect = 'continues' | 'waits' | 'doubt' | 'stops' | 'no time';

interface WatchedEvent extends Record<WatchingRun, string> {
  what: string;
  /**
   * The code of the blocker that the event causes. If it is set, the fields `migration`, `replication` and `wayBack`
   * have the blocker's advice. If it is absent, the run continues by itself, and those fields say what the run does.
   */
  blocker?: string;
  failover: FailoverEffect;
  /** True if the target refuses the table's writes. That stops replication for all tables of the same peer (HB16). */
  stopsQueue?: true;
}

function forAll(text: string): Record<WatchingRun, string> {
  return { migration: text, replication: text, wayBack: text };
}

/** Appends the signal that ends the run: `cancelMigration`, or `completeMigration` during the rollback window. */
function orEnd(text: string): Record<WatchingRun, string> {
  return { ...forAll(`${text}cancelMigration`), wayBack: `${text}send completeMigration` };
}

const EQUAL_SCHEMAS =
  "give both clusters the same schema, which lifts this; if a family has come or gone, then retryTable. With different schemas that replaces the target's table, after a snapshot; or cutOverWithout";
const WHOLE_COMPARE = 'whole tables are compared again';

const ROWS = {
  'new-table': {
    what: 'a new table matches the request',
    blocker: 'not-replicated',
    ...forAll('retryTable adds it; cutOverWithout leaves it where it is'),
    failover: 'continues',
  },
  'source-dropped': {
    what: 'a table of the source is dropped',
    blocker: 'table-dropped',
    ...orEnd('cutOverWithout, or '),
    failover: 'stops',
  },
  'source-truncated': {
    what: 'a table of the source is truncated or created again',
    blocker: 'table-dropped',
    ...forAll('retryTable deletes the former rows on the target too, after a snapshot; or cutOverWithout'),
    wayBack: 'retryTable counts the former rows on the target, and asks before it deletes them; or cutOverWithout',
    failover: 'stops',
  },
  'target-dropped': {
    what: 'a table of the target is dropped',
    blocker: 'table-dropped',
    ...forAll('retryTable copies it again; or cutOverWithout'),
    failover: 'no time',
    stopsQueue: true,
  },
  'target-truncated': {
    what: 'a table of the target is truncated or created again',
    blocker: 'table-dropped',
    ...forAll('retryTable brings its rows again; or cutOverWithout'),
    failover: 'no time',
  },
  rewritten: {
    what: 'a snapshot is restored or a table is altered, on either cluster',
    migration: 'the next compare reads the whole table',
    replication: 'the whole table is compared within ten minutes',
    wayBack: 'a rollback compares the whole table',
    failover: 'stops',
  },
  'schemas-differ': {
    what: 'the schemas differ, or a family has come or gone',
    blocker: 'schema-changed',
    ...forAll(EQUAL_SCHEMAS),
    failover: 'stops',
  },
  'target-lacks-family': {
    what: 'a family of the target is deleted',
    blocker: 'schema-changed',
    ...forAll(EQUAL_SCHEMAS),
    failover: 'no time',
    stopsQueue: true,
  },
  'scope-removed': {
    what: '`REPLICATION_SCOPE` is set to 0',
    blocker: 'schema-changed',
    ...forAll('set it to 1 again, which lifts this; or retryTable, or cutOverWithout'),
    failover: 'stops',
  },
  'phoenix-table': {
    what: "Phoenix's catalogue names a new table",
    blocker: 'schema-changed',
    ...orEnd('if no one needs that table, take a snapshot of it and drop it by SQL, which lifts this; or '),
    failover: 'doubt',
  },
  'bulk-load': {
    what: 'files are bulk-loaded on the source',
    blocker: 'bulk-load',
    ...forAll('wait: the run loads them on the target too, which lifts this; or retryTable, or cutOverWithout'),
    wayBack: 'the files are loaded on the target too; if they were compacted by then, retryTable brings their rows',
    failover: 'stops',
  },
  'bulk-load-lost': {
    what: 'such files cannot be loaded on the target',
    blocker: 'bulk-load',
    ...forAll('retryTable copies it again, or cutOverWithout'),
    wayBack: 'retryTable repairs the table, or copies it if that is too much; or cutOverWithout',
    failover: 'stops',
  },
  'unlogged-writes': {
    what: 'clients write without WAL, or that cannot be checked',
    migration: `${WHOLE_COMPARE} before the cutover`,
    replication: `${WHOLE_COMPARE} within a week`,
    wayBack: `${WHOLE_COMPARE} before the rollback`,
    failover: 'doubt',
  },
  'target-writes': {
    what: '[someone writes to the target](cutover.md#writes-on-the-target)',
    blocker: 'target-writes',
    ...forAll(
      'stop that writer, and repeat on the source what it has written. Then send resume with {"code": "target-writes"}',
    ),
    failover: 'continues',
  },
  'peer-disabled': {
    what: 'the peer is disabled',
    blocker: 'peer-changed',
    ...orEnd('enable it again, which lifts this; or '),
    failover: 'waits',
  },
  'peer-changed': {
    what: 'the peer gets other tables or another address',
    blocker: 'peer-changed',
    ...orEnd('set it back, which lifts this; or '),
    failover: 'stops',
  },
  'peer-removed': {
    what: 'the peer is removed, or WALs that it still needs are deleted',
    blocker: 'peer-changed',
    migration: 'cancelMigration and start again: the WALs that the peer kept are lost',
    replication: 'send resume to add it again; or cancelMigration',
    wayBack: 'there is no way back any more: send completeMigration',
    failover: 'stops',
  },
  stalled: {
    what: 'replication stands still for two minutes, as for a READONLY or disabled table on the target',
    blocker: 'stalled',
    ...forAll('do what the blocker says; this is lifted as soon as replication moves'),
    failover: 'continues',
  },
  'hfile-refs': {
    what: 'bulk-loaded files wait in the queue of the peer',
    blocker: 'hfile-refs',
    ...orEnd('let the target fetch them, which lifts this; or '),
    failover: 'stops',
  },
  'marker-taken': {
    what: "another peer ships the run's marker table",
    blocker: 'marker-taken',
    ...forAll('exclude the table from that peer, which lifts this; the cutover does not wait for it'),
    failover: 'continues',
  },
  'tables-taken': {
    what: 'another peer ships tables of the run',
    blocker: 'tables-taken',
    ...forAll('exclude the tables from that peer until the migration has ended, which lifts this'),
    failover: 'continues',
  },
  'no-twin': {
    what: 'a cutover is near, and [another peer](waves.md#other-replication) has no twin',
    blocker: 'no-twin',
    ...forAll('send resume with {"code": "no-twin"} to accept the gap'),
    failover: 'continues',
  },
  'plan-outdated': {
    what: 'a cutover is near, and [something that the plan has judged](#what-is-read-again-before-the-fence) has changed',
    blocker: 'plan-outdated',
    ...forAll('send resume with {"code": "plan-outdated"} to accept it'),
    failover: 'continues',
  },
  disk: {
    what: 'a disk is nearly full',
    blocker: 'disk',
    ...forAll(
      'free space, which lifts this; or send resume to copy anyway; or send cancelMigration to release the WALs',
    ),
    wayBack: 'free space, which lifts this; or send completeMigration to release the WALs',
    failover: 'continues',
  },
  link: {
    what: 'a gateway or a cluster cannot be reached, or has no region server',
    blocker: 'link',
    ...forAll('repair the network, or start what is down; the run continues by itself'),
    failover: 'continues',
  },
  blind: {
    what: 'the watch cannot read something',
    blocker: 'watch-blind',
    ...forAll('fix the cause; this is lifted as soon as the watch can read everything again'),
    failover: 'continues',
  },
} satisfies Record<string, WatchedEvent>;

export type WatchedEventName = keyof typeof ROWS;
export const WATCHED_EVENTS: Record<WatchedEventName, WatchedEvent> = ROWS;

/** @returns undefined for an event that is only a notice, and for the disk limit, which ends the run. */
export function toEventName(
  { kind, key, table, isRefused }: SeenEvent,
  { source }: RunRef,
): WatchedEventName | undefined {
  const detail = table === undefined ? key.split(':').at(-1) : key.split(`:${table}:`).at(-1);
  if (kind === 'table-dropped')
    return `${key.startsWith(`${kind}:${source}:`) ? 'source' : 'target'}-${detail === 'truncated' ? detail : 'dropped'}`;
  if (kind === 'schema-changed') {
    if (table === undefined) return 'phoenix-table';
    return detail === 'scope' ? 'scope-removed' : detail === 'lacks' ? 'target-lacks-family' : 'schemas-differ';
  }
  if (kind === 'peer-changed' && isPeerLost(key)) return 'peer-removed';
  if (kind === 'peer-changed') return detail === 'disabled' ? 'peer-disabled' : kind;
  if (kind === 'bulk-load') return isRefused ? 'bulk-load-lost' : kind;
  return BY_KIND[kind];
}

/** Whether the event says that a peer will never ship the writes that it had kept. */
export function isPeerLost(key: string): boolean {
  return key.startsWith('peer-changed:') && (key.endsWith(':removed') || key.endsWith(':wals-lost'));
}

const BY_KIND: Partial<Record<SeenEvent['kind'], WatchedEventName>> = {
  'not-replicated': 'new-table',
  'table-rewritten': 'rewritten',
  'unlogged-writes': 'unlogged-writes',
  'metrics-unreadable': 'unlogged-writes',
  'target-writes': 'target-writes',
  stalled: 'stalled',
  'hfile-refs': 'hfile-refs',
  'marker-taken': 'marker-taken',
  'tables-taken': 'tables-taken',
  'no-twin': 'no-twin',
  'plan-outdated': 'plan-outdated',
  'disk-hold': 'disk',
  link: 'link',
  'watch-blind': 'blind',
};
