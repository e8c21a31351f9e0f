/** A check that cannot run finds nothing, which looks like a pass. So the plan lists such checks. */
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { findingIf, type PreflightFacts } from '../../facts/facts.ts';
import { isBefore } from '../../hbase/versions.ts';

interface VersionedCheck {
  side: Side;
  /** The first release of HBase on which the check works (HB212). */
  since: string;
  question: string;
  matters?: (facts: PreflightFacts) => boolean;
}

/** The checks that old versions of HBase do not support. docs/blind-spots.md has a row for each. */
const VERSIONED_CHECKS: VersionedCheck[] = [
  { side: 'source', since: '2.3.0', question: 'whether a cluster outside the clusters file replicates into it' },
  { side: 'source', since: '2.0.0', question: 'whether a new peer has met the roll of a WAL' },
  { side: 'target', since: '2.2.1', question: 'whether its master accepts each schema' },
  ...(['source', 'target'] as const).map((side): VersionedCheck => ({
    side,
    since: '2.2.0',
    question: 'whether the user of its gateway may read every column',
    matters: ({ surroundings }) => surroundings[side].hasGrants,
  })),
  {
    side: 'target',
    since: '2.2.0',
    question: 'how much of a space quota is used already',
    matters: ({ surroundings }) => surroundings.target.spaceQuotas.length > 0,
  },
  { side: 'target', since: '2.4.12', question: 'whether it refuses replicated batches' },
];

export function judgeUnchecked(facts: PreflightFacts): PreflightFinding[] {
  return (['source', 'target'] as const).flatMap((side) => [...judgeVersion(facts, side), ...judgeGroups(facts, side)]);
}

function judgeVersion(facts: PreflightFacts, side: Side): PreflightFinding[] {
  const { name } = facts[side];
  const { version } = facts[side].facts;
  const unchecked = VERSIONED_CHECKS.filter(
    (check) => check.side === side && isBefore(version, check.since) && (check.matters?.(facts) ?? true),
  );
  return findingIf(unchecked.length > 0, () =>
    preflightFinding('check.unavailable', {
      cluster: name,
      message: `${name} has HBase ${version}, where the run cannot see ${unchecked.map(({ question }) => question).join('; ')}.`,
    }),
  );
}

/**
 * Reports a gateway that cannot see its cluster's region server groups. A cluster with groups has at least the default
 * group, so an empty list shows this. A read that has failed is reported by another finding.
 */
function judgeGroups(facts: PreflightFacts, side: Side): PreflightFinding[] {
  const { name } = facts[side];
  const { hasGroups, groups, unread } = facts.surroundings[side];
  const hasFailed = unread.some(({ what }) => what === 'region server groups');
  return findingIf(hasGroups && groups.length === 0 && !hasFailed, () =>
    preflightFinding('check.unavailable', {
      cluster: name,
      message: `${name} has region server groups, but its gateway lacks the jar hbase-rsgroup. The run cannot see the group of any table.`,
      fix: `Put that jar on the class path of the gateway of ${name}, and plan again.`,
    }),
  );
}
