/** What the target lacks of the permissions, quotas and labels that the source has after the mark (H107). All functions are pure. */
import type { Finding } from '../../../workflows/contract/findings.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { judgeAgain } from '../preflight/judge-again.ts';
import { describeGrants } from '../preflight/judge-grants.ts';
import { judgeRenameLosses } from '../preflight/judge-renames.ts';
import { type Carrying, withCarried } from './plan-carrying.ts';
import type { CurrentPlan } from './read-current.ts';

type Residues = CleanReport['residues'];

const MAX_NAMED = 5;
const CODES =
  /^(acl\.(not-carried|global)|quota\.(not-carried|global)|cells\.(labels-differ|visibility-labels)|returning-grants)$/;

/** @param carrying of it, only `toGrant` was applied. */
export function judgeLateChanges(current: CurrentPlan, carrying: Carrying | undefined): Residues {
  const { facts, plan } = current;
  const [source, target] = [facts.source.name, facts.target.name];
  const { toRevoke = [] } = carrying ?? {};
  const differences = judgeAgain(withCarried(facts, carrying && { ...carrying, toRevoke: [] }), plan, CODES);
  const throttled = carrying ? listOtherQuotas(current, carrying) : [];
  const left = [...differences, ...listRenameLosses(current)].map(({ message, fix = '' }) => ({
    what: `since the plan: ${message}`,
    command: fix.replace('Before the cutover, run', 'Run'),
  }));
  if (toRevoke.length > 0)
    left.push({
      what: `it keeps permissions that were revoked on ${source} after the approval: ${describeGrants(toRevoke)}`,
      command: `revoke them on ${target} too, unless that was only to lock ${source}`,
    });
  if (throttled.length > 0)
    left.push({
      what: `it gets the quotas of the approval, but those for ${formatSome(throttled, MAX_NAMED)} have changed on ${source} since`,
      command: `compare \`list_quotas\` of both clusters, and use \`set_quota\` on ${target}`,
    });
  return left.map((one) => ({ cluster: target, ...one }));
}

/** The check needs the old names, which `current` has replaced. */
function listRenameLosses({ plan, facts }: CurrentPlan): Finding[] {
  const oldNames = new Map(Object.entries(plan.request.as ?? {}).map(([table, as]) => [as, table]));
  const tables = facts.tables.map((one) => ({ ...one, table: oldNames.get(one.table) ?? one.table }));
  return judgeRenameLosses({ ...facts, tables }).filter(
    ({ message }) => !plan.findings.some((one) => one.message.endsWith(message)),
  );
}

/** A quota that another wave has brought to the target meanwhile is no longer carried, but it has not changed. */
function listOtherQuotas({ plan, facts }: CurrentPlan, { newQuotas, before }: Carrying): string[] {
  const isOnSource = ({ request }: { request: string }): boolean =>
    facts.surroundings.source.quotas.some((one) => one.request === request);
  const recorded = new Map(Object.entries(before.quotas));
  return Object.entries(newQuotas)
    .filter(([table, now]) => {
      const approved = recorded.get(table) ?? plan.tables.find((one) => one.table === table)?.quotas ?? [];
      return !approved.every(isOnSource) || now.some(({ request }) => !approved.some((one) => one.request === request));
    })
    .map(([table]) => table);
}
