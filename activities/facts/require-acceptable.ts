import { type Finding, findBlocking, formatFinding } from '../../workflows/contract/findings.ts';
import { Failure } from '../../workflows/contract/failure.ts';

export interface Acceptance {
  /** What is refused, as a sentence without its end: `old cannot be backed up into backups as it is`. */
  refusal: string;
  /** The one cluster it is about, if it is one. */
  cluster?: string;
  acceptWarnings: string[];
  /** What to do about warnings, if no request can accept them any more. */
  insteadOfAccepting?: string;
}

/**
 * The one way from findings to a failure.
 *
 * @throws Failure with every error, and every warning that was not accepted: `root.unusable` when only the root is to
 * blame, else `preflight.failed`.
 */
export function requireAcceptable(findings: Finding[], acceptance: Acceptance): void {
  const { refusal, cluster, acceptWarnings, insteadOfAccepting } = acceptance;
  const blocking = findBlocking(findings, acceptWarnings);
  if (blocking.length === 0) return;
  // Each message names its table.
  const lines = blocking.map((one) => `- ${formatFinding({ ...one, table: undefined })}`);
  const warnings = blocking.filter(({ level }) => level === 'warn').map(({ code }) => code);
  // The advice replaces the user's list, so it repeats what was accepted already.
  const codes = [...new Set([...acceptWarnings, ...warnings])];
  const advice = insteadOfAccepting ?? `To accept the warnings: "acceptWarnings": ${JSON.stringify(codes)}`;
  const accept = warnings.length > 0 ? [advice] : [];
  const problems = blocking.map(({ code, table, cluster: on, message, fix }) => ({
    // Where one cluster is meant, its name tells nothing.
    field: [code, table ?? (cluster === undefined ? on : undefined) ?? ''].join(' ').trim(),
    message,
    fix,
  }));
  const isOfRoot = blocking.every(({ code }) => code.startsWith('root.'));
  throw new Failure(
    isOfRoot ? 'root.unusable' : 'preflight.failed',
    [`${refusal}:`, ...lines, ...accept].join('\n'),
    { cluster },
    { problems },
  );
}
