import { MAX_TABLES } from '../../../workflows/contract/migration/plan.ts';
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { findingIf, type PreflightFacts, type TableFacts, type SideFacts } from '../../facts/facts.ts';
import type { TableAttributes } from '../../facts/table-classes.ts';
import { fitTracker, toTracker } from '../../restoring/fitted-schema.ts';

/** Checks that each table is in the state that a snapshot and replication need. */
export function judgeTables(facts: PreflightFacts): PreflightFinding[] {
  const cluster = facts.source.name;
  return facts.tables.flatMap((table) => [...judgeTable(table, cluster), ...judgeTracker(table, facts.target)]);
}

function judgeTable(found: TableFacts, cluster: string): PreflightFinding[] {
  const { table, source } = found;
  const place = { table, cluster };
  if (!source.enabled) {
    const message = `${table} is disabled on ${cluster}. It is copied as it is, and its copy is disabled too. One process on each gateway reads its files to compare them.`;
    return [preflightFinding('table.disabled', { message, ...place }), ...judgeReplicas(found, cluster)];
  }
  return [
    ...findingIf(source.readOnly, () =>
      preflightFinding('table.read-only', {
        message: `${table} is READONLY on ${cluster}: a snapshot of it would hang for ever, holding the table's lock.`,
        // The table may be READONLY because of a cutover. Releases before 0.4.0 left no label on the table that would
        // show this, so the fix mentions the possibility.
        fix: `If it is the fence of an earlier cutover, leave the table out. Else turn it off with \`alter '${table}', READONLY => 'false'\`.`,
        ...place,
      }),
    ),
    ...findingIf(found.flaw !== undefined, () =>
      preflightFinding('table.broken-regions', {
        message: `${table} has ${found.flaw} on ${cluster}, so HBase would neither alter it nor take a snapshot of it.`,
        ...place,
      }),
    ),
    ...judgeDurability(found, cluster),
    ...judgeReplicas(found, cluster),
  ];
}

function judgeDurability({ table, source }: TableFacts, cluster: string): PreflightFinding[] {
  return [
    ...findingIf(source.durability === 'SKIP_WAL', () =>
      preflightFinding('table.skip-wal', {
        table,
        cluster,
        message: `${table} writes without WAL (DURABILITY => SKIP_WAL): replication never sees these writes.`,
        fix: `Set \`alter '${table}', DURABILITY => 'USE_DEFAULT'\` until the migration is done.`,
      }),
    ),
    ...findingIf(source.durability === 'ASYNC_WAL', () =>
      preflightFinding('table.async-wal', {
        table,
        cluster,
        message: `${table} writes its WAL asynchronously: edits are replicated, but a crash can lose acknowledged ones.`,
      }),
    ),
  ];
}

function judgeTracker({ table, source }: TableFacts, { name: cluster, facts }: SideFacts): PreflightFinding[] {
  const own = toTracker(source.attributes);
  if (own !== 'DEFAULT' && own !== 'FILE') {
    const message = `${table} uses the file tracker ${own}, which its copy keeps. ${cluster} may refuse to restore it.`;
    return [preflightFinding('table.file-tracker', { level: 'warn', table, cluster, message })];
  }
  return findingIf(fitTracker(source, facts) !== undefined, () =>
    preflightFinding('table.file-tracker', {
      level: 'info',
      table,
      cluster,
      message: `${table} uses the file tracker ${own}. Its copy gets the default of ${cluster}, ${own === 'FILE' ? 'DEFAULT' : 'FILE'}.`,
      fix: 'Nothing to do.',
    }),
  );
}

export function countReplicas({ attributes }: TableAttributes): number {
  return Number(attributes['REGION_REPLICATION'] ?? 1);
}

function judgeReplicas({ table, source }: TableFacts, cluster: string): PreflightFinding[] {
  const replicas = countReplicas(source);
  return findingIf(replicas > 1, () =>
    preflightFinding('table.region-replicas', {
      table,
      cluster,
      message: `${table} has ${replicas} replicas of each region. The primaries are compared. Reads with TIMELINE consistency can be behind on the target, as on the source.`,
    }),
  );
}

export function judgeWave({ tables, source }: PreflightFacts): PreflightFinding[] {
  return findingIf(tables.length > MAX_TABLES, () =>
    preflightFinding('wave.too-large', {
      cluster: source.name,
      message:
        `The wave has ${tables.length} tables of ${source.name}; one migration holds at most ${MAX_TABLES}, ` +
        "or Temporal's limit on a workflow's history could end it.",
    }),
  );
}
