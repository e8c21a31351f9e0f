import { OWN_PREFIX } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { REFUSED_BATCHES, STALLED, type WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';

/**
 * The checks of the watch. Each runs in its own loop, so that a slow or failing check does not delay the others. Above
 * all, the source must be checked while the target is unreachable, since WALs pile up there then.
 */
export const CHECK_KINDS = [
  'disk',
  'target-disk',
  'peers',
  'schemas',
  'target-schemas',
  'writes',
  'target-writes',
  'arrivals',
  'links',
  'twins',
  'plan',
] as const;
export type CheckKind = (typeof CHECK_KINDS)[number];

/** The state of one kind of check. */
export interface CheckState {
  kind: CheckKind;
  /** The time of the last successful check, or the start of the watch if there was none. */
  seenAtMs: number;
  /** The number of failed checks since then. */
  failures: number;
  why: string;
  /** What the last successful check found. */
  events: WatchEvent[];
}

interface CheckLimits {
  what: string;
  /** The longest time allowed without a successful check. It catches a check that hangs instead of failing. */
  overdueMs: number;
}

/**
 * A failing check is reported only after this time, since a master failover or a server restart takes about a minute.
 */
const BLIND_MS = 120_000;
const MAX_FAILURES = 3;

export const CHECK_LIMITS: Record<CheckKind, CheckLimits> = {
  disk: { what: 'the disk of the source and the WALs that are kept there', overdueMs: 300_000 },
  'target-disk': { what: 'the disk of the target and the WALs that are kept there', overdueMs: 300_000 },
  peers: { what: 'the replication peers of the source', overdueMs: 300_000 },
  schemas: { what: 'the tables of the source', overdueMs: 600_000 },
  'target-schemas': { what: 'the tables of the target', overdueMs: 600_000 },
  // The first check reads every WAL since the plan.
  writes: { what: 'bulk loads and unlogged writes', overdueMs: 1_200_000 },
  'target-writes': { what: 'the writes on the target', overdueMs: 1_200_000 },
  arrivals: { what: 'how far replication has come', overdueMs: 600_000 },
  links: { what: 'the state of the network', overdueMs: 300_000 },
  twins: { what: 'the peers of both clusters that feed other receivers', overdueMs: 300_000 },
  plan: { what: 'the permissions, quotas and settings of both clusters', overdueMs: 600_000 },
};

export function startCheckState(kind: CheckKind, nowMs: number): CheckState {
  return { kind, seenAtMs: nowMs, failures: 0, why: '', events: [] };
}

/** Reports a check that keeps failing or hangs, since such a check does not show that all is well. */
export function judgeCheckState(check: CheckState, nowMs: number): WatchEvent[] {
  const ageMs = nowMs - check.seenAtMs;
  const isFailing = check.failures >= MAX_FAILURES && ageMs >= BLIND_MS;
  return isFailing || ageMs >= CHECK_LIMITS[check.kind].overdueMs ? [toBlind(check)] : [];
}

export function toBlind({ kind, seenAtMs, why }: CheckState): WatchEvent {
  const since = new Date(seenAtMs).toISOString();
  const cause = why === '' ? 'reading them has not ended yet' : why;
  return {
    key: `watch-blind:${kind}`,
    kind: 'watch-blind',
    message: `Since ${since} it was not possible to read ${CHECK_LIMITS[kind].what}: ${cause}`,
  };
}

/**
 * The keys of the events that each kind of check withdraws when the problem is gone. Other events stay until an
 * operator acts: a removed peer has lost its WALs, a dropped table has lost its rows, and a bulk load is in no queue.
 */
const LIFTED: Record<CheckKind, RegExp> = {
  disk: new RegExp(
    `^(disk-(?!.*:target)|no-servers:source|hfile-refs:|${STALLED}:|peer-lags:${OWN_PREFIX}|${REFUSED_BATCHES})`,
  ),
  'target-disk': /^(disk-.*|no-servers):target/,
  peers: /^(peer-changed:.*:(widened|moved|disabled)|(marker|tables)-taken:.*|unguarded(:second)?)$/,
  schemas: /^(schema-changed|table-rewritten|not-replicated):/,
  'target-schemas': /^(schema-changed|table-rewritten):/,
  writes: /^$/,
  'target-writes': /^$/,
  arrivals: /^$/,
  links: /^link:/,
  twins: /^(no-twin|ships-in):/,
  plan: /^plan-(outdated|notice):/,
};

/** Returns a `gone` event for each reported key that this successful check no longer finds. */
export function findResolved(
  { kind, events }: CheckState,
  { seen, run }: { seen: readonly string[]; run: Pick<RunRef, 'source' | 'target'> },
): WatchEvent[] {
  const found = new Set(events.map(({ key }) => key));
  const other = kind === 'schemas' ? run.target : run.source;
  const isOfOther = (key: string): boolean =>
    ['schema-changed', 'table-rewritten'].some((one) => key.startsWith(`${one}:${other}:`));
  const mine = seen.filter((key) => key === `watch-blind:${kind}` || (LIFTED[kind].test(key) && !isOfOther(key)));
  return mine.filter((key) => !found.has(key)).map(toGone);
}

function toGone(key: string): WatchEvent {
  const [kind] = key.split(':') as [WatchEvent['kind']];
  return { key, kind, gone: true, message: 'resolved' };
}
