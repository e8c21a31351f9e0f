/**
 * The part of the preflight that is repeated before the gate opens, and after an approval (H85). All functions are
 * pure.
 */
import type { Finding } from '../../../workflows/contract/findings.ts';
import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { digestOf } from '../../digest.ts';
import type { Check, PreflightFacts } from '../../facts/facts.ts';
import { GROUP_ATTRIBUTE } from '../../hbase/schema-digest.ts';
import { judgeBugs } from './judge-bugs.ts';
import { judgeCells } from './judge-cells.ts';
import { judgeClusters } from './judge-clusters.ts';
import { judgeDrift } from './judge-drift.ts';
import { judgeFamilies } from './judge-families.ts';
import { judgeLimits } from './judge-limits.ts';
import { judgeMob } from './judge-mob.ts';
import { judgeParity } from './judge-parity.ts';
import { judgePhoenix } from './judge-phoenix.ts';
import { judgeRenameLosses } from './judge-renames.ts';
import { judgeRoom } from './judge-room.ts';
import { judgeMigratedSchemas } from './judge-schemas.ts';
import { judgeSurroundings } from './judge-surroundings.ts';
import { judgeTables } from './judge-tables.ts';

const MAX_NAMED = 5;

const CHECKS: Check[] = [
  judgeClusters,
  judgeTables,
  judgeRenameLosses,
  judgeFamilies,
  judgeMob,
  judgeCells,
  judgeMigratedSchemas,
  judgePhoenix,
  judgeSurroundings,
  judgeParity,
  judgeLimits,
  judgeBugs,
];

/**
 * The codes that are checked again, since these findings can harm the clients after the cutover. All other findings
 * concern only the copy, or are reported by the watch.
 */
const REPEATED = [
  /^(acl|bug|coprocessor)\./,
  /^cells\.(too-large|hidden|labels-differ|visibility-labels|tags-lost)$/,
  /^family\.(codec|mob|mob-splits|other-key|storage)$/,
  /^phoenix\.(other-line|unready-target)$/,
  /^quota\.(off|on-target|not-carried|global)$/,
  /^table\.(coprocessor|split-policy|class|skip-wal)$/,
  /^(namespace\.properties|rename\.not-carried|replication\.off|surroundings\.unreadable|version\.untested)$/,
];

/**
 * These findings have only the level `info`, but are repeated, since they name something that the target does not get.
 */
const LOSSES = new Set(['quota.not-carried', 'quota.global']);

/**
 * These findings are matched with the plan by their code alone, since their messages contain figures or causes that
 * change over time.
 */
const VOLATILE = new Set(['family.storage', 'quota.on-target', 'surroundings.unreadable']);

/** A finding that was not in the plan. */
export interface PlanDifference {
  /** The ID is stable for as long as the difference lasts. */
  id: string;
  message: string;
  fix: string;
  /** False if the finding is only reported, because the request has accepted its code or it is not a warning. */
  isBlocking: boolean;
}

type JudgedPlan = Pick<MigrationPlan, 'tables' | 'findings' | 'wayBack'>;

/**
 * @param facts the current facts, in which the target's tables are the run's copies.
 * @param codes limits the findings that count.
 */
export function judgeAgain(facts: PreflightFacts, plan: JudgedPlan, codes = /./): PlanDifference[] {
  // The codes of the plan's own warnings count as accepted. This matters for a way back (the reverse replication after
  // a cutover), whose warnings no one is asked to accept.
  const warned = plan.findings.filter(({ level }) => level === 'warn').map(({ code }) => code);
  const accepted = new Set([...facts.request.acceptWarnings, ...warned]);
  const isBlocking = ({ level, code }: Finding): boolean =>
    level === 'error' || (level === 'warn' && !accepted.has(code));
  const isPlanned = ({ code, message }: Finding): boolean =>
    plan.findings.some((one) => one.code === code && (VOLATILE.has(code) || one.message.endsWith(message)));
  // A rollback copies no files, so it does not matter which MOB files its target could take.
  const repeated = repeatChecks(facts).filter(({ code }) => !plan.wayBack || !code.startsWith('family.mob'));
  const found = [...repeated, ...judgeDrift(facts, plan)].filter(
    (finding) => codes.test(finding.code) && (isBlocking(finding) || !isPlanned(finding)),
  );
  const kinds = Map.groupBy(found, ({ code, level, cluster }) => `${code} ${level} ${cluster}`);
  return [...kinds.values()]
    .map((findings) => ({ ...summarize(findings), isBlocking: findings.some(isBlocking) }))
    .filter(({ id }) => plan.wayBack?.knownDifferences?.includes(id) !== true);
}

function repeatChecks(facts: PreflightFacts): Finding[] {
  const judged = withoutNamespaceGroups(facts);
  return CHECKS.flatMap((check) => check(judged))
    .filter(({ code, level }) => isRepeated(code) && (level !== 'info' || LOSSES.has(code)))
    .filter(({ code }) => code !== 'quota.on-target' || hasOtherQuotas(facts))
    .map((finding) => ({ ...finding, fix: adviseAtGate(finding, facts) ?? finding.fix }));
}

export function isRepeated(code: string): boolean {
  return REPEATED.some((pattern) => pattern.test(code));
}

/**
 * Removes the region server group from the properties of the source's namespaces. A run creates a namespace on the
 * target without that property, so its absence there must not be reported as a difference.
 */
function withoutNamespaceGroups(facts: PreflightFacts): PreflightFacts {
  const { source, target } = facts.surroundings;
  const namespaces = source.namespaces.map((namespace) => {
    const { [GROUP_ATTRIBUTE]: _group, ...properties } = namespace.properties;
    return { ...namespace, properties };
  });
  return { ...facts, surroundings: { source: { ...source, namespaces }, target } };
}

/**
 * Whether the target has a quota that the source lacks, or one that is too small for the wave. Otherwise its quotas are
 * harmless: clients already live with them on the source, and an earlier wave or an operator may have set them.
 */
function hasOtherQuotas(facts: PreflightFacts): boolean {
  const { source, target } = facts.surroundings;
  const isOther = target.quotas.some(
    ({ request }) => request !== undefined && !source.quotas.some((one) => one.request === request),
  );
  return isOther || judgeRoom(facts).length > 0;
}

/** The request cannot change once the run has started, so advice to edit the request is replaced with other advice. */
function adviseAtGate({ code }: Finding, facts: PreflightFacts): string | undefined {
  const { name } = facts.target;
  if (code.startsWith('bug.')) return 'The data is compared before the cutover.';
  const ofClasses = `Install the class or its jar for every server of ${name}.`;
  const fixes: Record<string, string> = {
    'acl.off': `Switch permissions on for ${name}, and let the users of both gateways read hbase:acl.`,
    'acl.ranger': `Define policies for these tables on ${name}.`,
    'family.storage': `Give ${name} such storage again.`,
    'quota.off': `Set hbase.quota.enabled=true on ${name}, and restart its master and region servers.`,
    'quota.not-carried': `If ${name} is to have them, set them by \`set_quota\` there after the cutover.`,
    'table.coprocessor': ofClasses,
    'table.split-policy': ofClasses,
  };
  return fixes[code];
}

/** One missing jar can cause a finding for each table, so only the first is shown in full. */
function summarize(findings: Finding[]): Omit<PlanDifference, 'isBlocking'> {
  const shown = findings.filter(({ table }, at) => at === 0 || table === undefined);
  const others = [...new Set(findings.slice(1).flatMap(({ table }) => table ?? []))];
  const more = others.length === 0 ? [] : [`More of this kind: ${formatSome(others, MAX_NAMED)}.`];
  const identity = findings.map(({ code, cluster, message, fix }) =>
    VOLATILE.has(code) ? [code, cluster] : [code, cluster, message, fix],
  );
  return {
    id: digestOf(identity).slice(0, 16),
    message: [...shown.map(({ message }) => message), ...more].join(' '),
    fix: [...new Set(shown.flatMap(({ fix }) => fix ?? []))].join(' '),
  };
}
