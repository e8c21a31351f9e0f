import type { ClusterName, TableName } from './names.ts';

/**
 * The severity in preflights, statuses and alerts. `info` is only shown. `warn` needs attention, or acceptance by its
 * code. `error` stops the request, or means that a guarantee is broken.
 */
export type Level = 'info' | 'warn' | 'error';
/** The worst level of several findings, or `ok` if there are none. */
export type Health = 'ok' | Level;

/** The word that a person sees for each state, from good to bad. */
export const HEALTH_WORDS = { ok: 'OK', info: 'INFO', warn: 'WARNING', error: 'ERROR' } as const;
const ORDER = Object.keys(HEALTH_WORDS);

/** Worst first. */
export function compareLevels(a: { level: Health }, b: { level: Health }): number {
  return ORDER.indexOf(b.level) - ORDER.indexOf(a.level);
}

export function worstLevel(found: readonly { level: Health }[]): Health {
  return found.toSorted(compareLevels)[0]?.level ?? 'ok';
}

/** Something that is wrong. */
export interface Finding {
  /** WARNING: programs read these codes; never rename one. */
  code: string;
  level: Level;
  message: string;
  /** What to do. */
  fix?: string;
  /** Commands of the HBase shell of `cluster` that carry out the fix, in their order. */
  commands?: string[];
  cluster?: ClusterName;
  table?: TableName;
  /** Distinguishes findings with the same code, for example by a file or a part of a schedule. */
  subject?: string;
}

/** Appended to advice that changes a table or a cluster, and is not covered by any test. */
export const NOT_TRIED = 'This is untested.';

/** A finding in one line. */
export function formatFinding({ level, code, table, message, fix }: Finding): string {
  const todo = fix === undefined ? '' : ` → ${fix}`;
  return `${level} ${code}${table === undefined ? '' : ` (${table})`}: ${message}${todo}`;
}

/** Returns the findings that stop a run: every error, and every warning that was not accepted by its code. */
export function findBlocking(findings: Finding[], acceptWarnings: string[]): Finding[] {
  return findings.filter(
    ({ level, code }) => level === 'error' || (level === 'warn' && !acceptWarnings.includes(code)),
  );
}

/** The reason why a run waits. It always has a start time, so that a run never appears stuck without an explanation. */
export interface Blocker extends Pick<Finding, 'code' | 'message' | 'table' | 'fix'> {
  /** ISO time since when the run has been waiting. */
  since: string;
  /**
   * The ISO time at which to send an alert about this blocker, regardless of `alerts.blockerAfter`. Set only if clients
   * may be failing while the run waits.
   */
  alertAt?: string;
}

/** These blockers end by themselves. */
const PASSING_BLOCKERS: ReadonlySet<string> = new Set(['lag', 'cancelling', 'quiet-hours', 'grace', 'cutover-change']);

export const needsPerson = (blockerCode: string): boolean => !PASSING_BLOCKERS.has(blockerCode);

export interface ClusterFact {
  /** e.g. `version`, `dead servers`. */
  fact: string;
  value: string;
}

/** The result of `check` for one cluster. */
export interface ClusterReport {
  cluster: ClusterName;
  /** The facts in display order. Empty if the cluster does not answer. */
  facts: ClusterFact[];
  /** Worst first. */
  findings: Finding[];
}
