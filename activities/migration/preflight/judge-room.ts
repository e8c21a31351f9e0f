/** Compares the quotas of the target with what the wave needs there. */
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { splitTableName, type TableName } from '../../../workflows/contract/names.ts';
import { formatBytes } from '../../../workflows/contract/quantities.ts';
import { toRubyString } from '../../../workflows/contract/shell-words.ts';
import type { PreflightFacts } from '../../facts/facts.ts';
import { formatSetQuota, isUnderQuota } from '../../facts/space-quotas.ts';

export const NAMESPACE_LIMIT = 'hbase.namespace.quota.';

/** One finding for each quota that is too small. */
export function judgeRoom(facts: PreflightFacts): PreflightFinding[] {
  if (!facts.surroundings.target.hasQuotas) return [];
  const namespaces = new Set(facts.tables.map(({ table }) => splitTableName(table).namespace));
  return [...[...namespaces].flatMap((namespace) => judgeCounts(namespace, facts)), ...judgeSpaceQuotas(facts)];
}

/** The master refuses a clone or a restore that would exceed a limit of its namespace. */
function judgeCounts(namespace: string, facts: PreflightFacts): PreflightFinding[] {
  const { source, target, surroundings } = facts;
  // A namespace that the run creates gets the properties that it has on the source.
  const exists = target.namespaces.includes(namespace);
  const { properties = {} } = surroundings[exists ? 'target' : 'source'].namespaces.find(isNamed(namespace)) ?? {};
  const regions = [...countRegionsAfter(namespace, facts).values()];
  const needs = { tables: regions.length, regions: regions.reduce((sum, count) => sum + count, 0) };
  return Object.entries(needs).flatMap(([unit, needed]) => {
    const key = `${NAMESPACE_LIMIT}max${unit}`;
    const limit = Number(properties[key] ?? Infinity);
    if (needed <= limit) return [];
    const origin = exists ? '' : `, which the run takes over from ${source.name}`;
    return preflightFinding('quota.too-small', {
      cluster: target.name,
      subject: `${namespace} ${key}`,
      message: `With this wave, namespace ${namespace} has ${needed} ${unit} on ${target.name}, and its limit is ${limit}${origin}. The run would wait after the copy until the limit is raised.`,
      fix: `On ${exists ? target.name : source.name}: alter_namespace ${toRubyString(namespace)}, {METHOD => 'set', '${key}' => '${needed}'}. Splits and later waves need more.`,
    });
  });
}

/**
 * Counts the regions of each table that the namespace will have: existing tables, those of other runs, and this wave's
 * under all their names.
 */
function countRegionsAfter(namespace: string, facts: PreflightFacts): Map<TableName, number> {
  const { target, tables, request, surroundings } = facts;
  const known = {
    ...surroundings.source.namespaces.find(isNamed(namespace))?.regions,
    ...surroundings.target.namespaces.find(isNamed(namespace))?.regions,
  };
  const others = [...target.tableNames, ...target.claims.map(({ table }) => table)];
  const counts = new Map(others.map((table) => [table, known[table] ?? 1]));
  for (const { table, source } of tables)
    for (const name of [table, request.as?.[table] ?? table]) counts.set(name, source.regions);
  return new Map([...counts].filter(([table]) => splitTableName(table).namespace === namespace));
}

function isNamed(namespace: string): (one: { name: string }) => boolean {
  return ({ name }) => name === namespace;
}

function judgeSpaceQuotas({ target, tables, surroundings }: PreflightFacts): PreflightFinding[] {
  return surroundings.target.spaceQuotas.flatMap((quota) => {
    const { subject, limitBytes, usedBytes = 0, policy } = quota;
    const [, name] = subject.split(' ');
    const inside = tables.filter(({ table }) => isUnderQuota(table, quota));
    const sum = (counted: typeof inside): number => counted.reduce((bytes, one) => bytes + one.source.sizeBytes, 0);
    // A table that already has rows on the target is included in the used bytes.
    const neededBytes = Math.max(sum(inside), usedBytes + sum(inside.filter((one) => one.target?.hasRows !== true)));
    if (neededBytes <= limitBytes) return [];
    // Advise a limit with room for the wave twice. Once a compaction has replaced the copy's files, the snapshot that
    // keeps the old files counts against the quota too (HB43).
    const command = formatSetQuota(quota, neededBytes + sum(inside));
    return preflightFinding('quota.too-small', {
      cluster: target.name,
      subject: `${name} space`,
      message: `With this wave, ${subject} has ${formatBytes(neededBytes)} on ${target.name}, and its space quota is ${formatBytes(limitBytes)}. Its policy ${policy} would stop replication and the clients.`,
      fix: `On ${target.name}: ${command}. Growth and later waves need more.`,
    });
  });
}
