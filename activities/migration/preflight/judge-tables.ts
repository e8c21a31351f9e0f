import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { findingIf, type PreflightFacts, type TableFacts } from '../../facts/facts.ts';
import type { TableAttributes } from '../../facts/table-classes.ts';

/** The state that a snapshot and the replication need. */
export function judgeTables(facts: PreflightFacts): PreflightFinding[] {
  const cluster = facts.source.name;
  return [...facts.tables.flatMap((table) => judgeTable(table, cluster)), ...judgeClaims(facts)];
}

function judgeTable(found: TableFacts, cluster: string): PreflightFinding[] {
  const { table, source } = found;
  const place = { table, cluster };
  if (!source.enabled) {
    const message = `${table} is disabled on ${cluster}. It is copied as it is, and its copy is disabled too. One process on each gateway reads its files to compare them.`;
    return [preflightFinding('table.disabled', { message, ...place }), ...judgeLayout(found, cluster)];
  }
  return [
    ...findingIf(source.readOnly, () =>
      preflightFinding('table.read-only', {
        message: `${table} is READONLY on ${cluster}: a snapshot of it would hang for ever, holding the table's lock.`,
        fix: `Turn it off with \`alter '${table}', READONLY => 'false'\`. If a finished migration set it: \`temporal-hbase unfence\`.`,
        ...place,
      }),
    ),
    ...judgeDurability(found, cluster),
    ...judgeLayout(found, cluster),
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

/** The shell has `change_sft` for this, but HBase 2.6.1 refuses it for the way from FILE to DEFAULT. */
function formatTrackerChange(table: string, tracker: string): string {
  const key = 'hbase.store.file-tracker';
  const migration = `'${key}.impl' => 'MIGRATION', '${key}.migration.src.impl' => '${tracker}', '${key}.migration.dst.impl' => 'DEFAULT'`;
  return [migration, `'${key}.impl' => 'DEFAULT'`]
    .map((values) => `alter '${table}', CONFIGURATION => {${values}}`)
    .join('; ');
}

export function countReplicas({ attributes }: TableAttributes): number {
  return Number(attributes['REGION_REPLICATION'] ?? 1);
}

/** Both are copied with the descriptor. */
function judgeLayout({ table, source: { attributes } }: TableFacts, cluster: string): PreflightFinding[] {
  const replicas = countReplicas({ attributes });
  const tracker = attributes['hbase.store.file-tracker.impl'] ?? 'DEFAULT';
  return [
    ...findingIf(replicas > 1, () =>
      preflightFinding('table.region-replicas', {
        table,
        cluster,
        message: `${table} has ${replicas} replicas of each region. The primaries are compared. Reads with TIMELINE consistency can be behind on the target, as on the source.`,
      }),
    ),
    ...findingIf(!/^DEFAULT$|\.DefaultStoreFileTracker$/i.test(tracker), () =>
      preflightFinding('table.file-tracker', {
        table,
        cluster,
        message: `${table} uses the file tracker ${tracker}: a restore needs the same tracker on the target.`,
        fix: `Leave the table out, or change its tracker first: \`${formatTrackerChange(table, tracker)}\`.`,
      }),
    ),
  ];
}

/** H30: the claim itself is taken later, atomically; this only tells early. */
function judgeClaims({ source, target, tables }: PreflightFacts): PreflightFinding[] {
  const wanted = new Set(tables.map(({ table }) => table));
  return [source, target].flatMap(({ name, claims }) =>
    claims
      .filter(({ table }) => wanted.has(table))
      .map(({ table, workflowId, runId }) =>
        preflightFinding('run.claimed', {
          cluster: name,
          table,
          message: `${table} on ${name} is used by workflow ${workflowId} (run ${runId}).`,
          fix: `Wait for the end of that run. If it has ended already: \`temporal-hbase clean ${runId}\`.`,
        }),
      ),
  );
}

/**
 * A table costs a wave's history up to 27 events, and 6 more at each approval that does not end in a cutover. With 300
 * tables the wave ends near 8,000 events and 3 MB, below the 10,240 events and 10 MB at which Temporal warns, and can be
 * approved twenty times before the 51,200 at which it terminates a workflow: inside the fence, if it comes to that.
 */
const MOST_TABLES = 300;

export function judgeWave({ tables, source }: PreflightFacts): PreflightFinding[] {
  return findingIf(tables.length > MOST_TABLES, () =>
    preflightFinding('wave.too-large', {
      cluster: source.name,
      message:
        `The wave has ${tables.length} tables of ${source.name}; one migration holds at most ${MOST_TABLES}, ` +
        "or Temporal's limit on a workflow's history could end it.",
    }),
  );
}
