import { splitTableName } from '../../../workflows/contract/names.ts';
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import { isLabelledCopy, type StaleCopy } from '../../facts/stale-copy.ts';
import type { FamilyDescription } from '../../hbase/cluster.ts';
import { findingIf, type PreflightFacts, type TableFacts } from '../../facts/facts.ts';
import { isEarlierCopy } from '../planning/target-schema.ts';

/** What stands on the target already is never overwritten. */
export function judgeTarget(facts: PreflightFacts): PreflightFinding[] {
  const cluster = facts.target.name;
  const existing = facts.tables.flatMap((table) =>
    isEarlierCopy(table, facts) ? [toEarlierCopy(table, cluster)] : judgeExisting(table, cluster),
  );
  return [...judgeNamespaces(facts), ...existing];
}

function judgeNamespaces({ tables, source, target }: PreflightFacts): PreflightFinding[] {
  const wanted = new Set(tables.map(({ table }) => splitTableName(table).namespace));
  const missing = [...wanted].filter((namespace) => !target.namespaces.includes(namespace));
  return missing.map((namespace) =>
    preflightFinding('namespace.created', {
      cluster: target.name,
      message: `Namespace ${namespace} does not exist on ${target.name} and will be created, with its properties on ${source.name}.`,
    }),
  );
}

function toEarlierCopy({ table, staleCopy }: TableFacts, cluster: string): PreflightFinding {
  const loss = staleCopy
    ? 'No cell of it is newer than its label; what clients have written to it with an older timestamp is lost.'
    : 'What clients have written to the copy is lost.';
  const message = `${table} on ${cluster} is the copy of an earlier run, so nothing is copied. It is compared, and each row that differs is made equal to the source. ${loss}`;
  return preflightFinding('target.earlier-copy', { table, cluster, message });
}

const UNLIKE = 'its schema or its state is not that of the source any more';
const MAKE_ALIKE =
  "Drop it there, which deletes its rows; or give it the source's schema and state, so that the run continues from it.";

/** A standing replication takes a copy that was written to, so it does not look for writes. */
function describeStale(copy: StaleCopy | undefined): string {
  if (copy === undefined || copy.isUnwritten) return UNLIKE;
  return copy.sinceMs === undefined
    ? 'the file of its descriptor, which says since when, cannot be listed'
    : `someone has written to it since ${toIso(copy.sinceMs)}`;
}

function judgeExisting({ table, source, target, staleCopy }: TableFacts, cluster: string): PreflightFinding[] {
  if (!target) return [];
  const place = { table, cluster };
  if (target.hasRows) {
    const why = isLabelledCopy(target) ? describeStale(staleCopy) : undefined;
    const stale = why === undefined ? '' : ` It is labelled as a stale copy, but ${why}.`;
    return [
      preflightFinding('target.has-data', {
        message: `${table} exists on ${cluster} and ${target.enabled ? 'has rows' : 'is disabled with stored files'}; it is never overwritten.${stale}`,
        ...(why === UNLIKE && { fix: MAKE_ALIKE }),
        ...place,
      }),
    ];
  }
  const differences = findDifferences(source.families, target.families);
  return differences.length > 0
    ? [
        preflightFinding('target.schema-differs', {
          message: `${table} exists on ${cluster}, empty, with a different schema: ${differences.join('; ')}.`,
          ...place,
        }),
      ]
    : findingIf(true, () =>
        preflightFinding('target.empty-table', {
          message: `${table} exists on ${cluster} and is empty; the copy is restored into it.`,
          ...place,
        }),
      );
}

const COMPARED = [
  'maxVersions',
  'minVersions',
  'ttlSeconds',
  'keepDeletedCells',
  'compression',
  'dataBlockEncoding',
  'bloomFilter',
  'mob',
] as const satisfies (keyof FamilyDescription)[];

/** Describes them in words, source first. The restore would replace these without a trace. */
export function findDifferences(source: FamilyDescription[], target: FamilyDescription[]): string[] {
  const onTarget = new Map(target.map((family) => [family.name, family]));
  const known = new Set(source.map(({ name }) => name));
  const extra = target.filter(({ name }) => !known.has(name)).map(({ name }) => `family ${name} only on the target`);
  return [...source.flatMap((family) => compareFamily(family, onTarget.get(family.name))), ...extra];
}

function compareFamily(source: FamilyDescription, target: FamilyDescription | undefined): string[] {
  if (!target) return [`family ${source.name} only on the source`];
  return COMPARED.filter((key) => source[key] !== target[key]).map(
    (key) => `${source.name}.${key} is ${String(source[key])} and ${String(target[key])}`,
  );
}
