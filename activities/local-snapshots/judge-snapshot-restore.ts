import { type SnapshotFinding, snapshotFinding } from '../../workflows/contract/local-snapshots/finding-codes.ts';
import type { SnapshotRestoreRequest } from '../../workflows/contract/local-snapshots/requests/restore-snapshot.ts';
import { NOT_TRIED } from '../../workflows/contract/findings.ts';
import type { TableName } from '../../workflows/contract/names.ts';
import { formatDuration, toIso } from '../../workflows/contract/quantities.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { findingIf } from '../facts/facts.ts';
import { judgeSchemas } from '../facts/judge-schemas.ts';
import { judgeStateStore } from '../facts/judge-side.ts';
import { judgeRestoreQuotas } from '../facts/space-quotas.ts';
import type { SchemaDoubts } from '../facts/table-classes.ts';
import type { SnapshotDescription } from '../hbase/backup-verbs.ts';
import type { PeeredFacts, SnapshotFiles, SnapshotInfo, Surroundings, TableDescription } from '../hbase/cluster.ts';
import { judgeCloneName, describeTooLong } from '../names/clone-limits.ts';
import { compactsByItself, losesClonedReferences } from '../restoring/cloned-references.ts';
import { comesByScratch } from '../restoring/restored-scopes.ts';
import { judgeCatalogue, judgeNamespaces, judgeProtected, judgeReturn } from '../restoring/judge-return.ts';
import { type ArrivingTable, toSavedSurroundings } from '../restoring/omissions/arrival.ts';
import { judgeExpired } from '../restoring/omissions/judge-cells.ts';
import { judgeSurroundings } from '../restoring/omissions/judge-surroundings.ts';
import type { RunSummary } from '../run-record/run-record.ts';
import { type OlderSnapshots, toExpiryMs } from './choose-snapshots.ts';

export interface SnapshotRestoreFacts {
  request: SnapshotRestoreRequest;
  cluster: string;
  facts: PeeredFacts;
  protectedClusters: readonly string[];
  otherClusters: readonly string[];
  namespaces: readonly string[];
  /** The permissions, quotas and groups of the tables, by their old and their new names. */
  surroundings: Surroundings;
  /** All tables of the cluster. */
  existing: readonly TableName[];
  /** Open runs on the cluster. */
  runs: readonly Pick<RunSummary, 'runId' | 'workflowId' | 'claims' | 'operation'>[];
  tables: readonly WantedSnapshot[];
  doubts: SchemaDoubts;
  /** Phoenix tables that are not restored, and that Phoenix may no longer know once its catalogue is replaced. */
  forgotten: TableName[];
  /** Present if the set's chosen snapshots were not all taken by the same run. */
  mixed?: OlderSnapshots | undefined;
  nowMs: number;
}

/** One snapshot, and the table that it becomes. */
export interface WantedSnapshot {
  as: TableName;
  info: SnapshotInfo;
  described: SnapshotDescription;
  files: SnapshotFiles;
  found: TableDescription | undefined;
}

/** A snapshot whose TTL ends within this time may be deleted while it is restored. */
const SOON_MS = 3_600_000;
/** Operations that read a table without claiming or changing it. */
const READING: ReadonlySet<string> = new Set(['backup', 'snapshot', 'export']);
const TTL_FIX =
  'The snapshot keeps them. To see them, export it into a backup root with ExportSnapshot, then use `temporal-hbase backup adopt`, and `backup restore` with --without-ttl.';

/** Every reason why these snapshots should not be restored, and what is lost if they are. Pure. */
export function judgeSnapshotRestore(known: SnapshotRestoreFacts): SnapshotFinding[] {
  const { tables, cluster, facts, request } = known;
  const place = { cluster, facts, overwrite: request.overwrite, source: 'snapshot' } as const;
  return [
    ...judgeProtected(known),
    ...judgeStateStore({ name: cluster, facts }),
    ...judgeNamespaces(known),
    ...judgeMixed(known),
    ...judgeCatalogue(known.forgotten, place),
    ...judgeComing(known),
    ...judgeQuotas(known),
    ...judgeSurroundings(listArriving(known), known),
    ...tables.flatMap((table) => [
      ...judgeReturn({ ...table, ...table.described, from: table.info.table }, place),
      ...judgeSnapshot(table, known),
      ...judgeReferences(table, known),
      ...judgeName(table, known),
      ...judgeUse(table, known),
      ...judgeLoss(table, known),
    ]),
  ];
}

function judgeQuotas(known: SnapshotRestoreFacts): SnapshotFinding[] {
  const growing = known.tables.map(({ as, files, found }) => ({ table: as, bytes: files.bytes, isNew: !found }));
  return judgeRestoreQuotas(growing, known);
}

/**
 * Lists the tables to restore, each with the permissions of the snapshot's original table. A snapshot records no
 * permissions, so the current ones are used. If the original table was dropped, HBase has deleted them (HB97).
 */
function listArriving({ tables, surroundings, existing }: SnapshotRestoreFacts): ArrivingTable[] {
  return tables.map(({ as, info: { table: from }, found }) => ({
    from,
    as,
    isNew: found === undefined,
    saved: existing.includes(from) ? toSavedSurroundings(surroundings, [from]) : undefined,
  }));
}

/**
 * Checks that the cluster can load the snapshots' schemas. A snapshot may predate an upgrade or come from another
 * cluster, and nothing in it shows that.
 */
function judgeComing({ cluster, facts: { version }, tables, doubts }: SnapshotRestoreFacts): SnapshotFinding[] {
  const schemas = tables.map(({ as: table, described: { attributes } }) => ({ table, attributes }));
  const fixes = {
    classes: `Install what is missing on every server of ${cluster}. If only the gateway lacks it, accept it.`,
    refused: 'Restore it on a cluster with the HBase that it was taken with.',
    storage: `Give ${cluster} such storage.`,
  };
  return judgeSchemas(schemas, doubts, { cluster, version, level: 'warn', fixes });
}

/**
 * Reports snapshots that come from different runs of the set. Related tables would be restored to different times, and
 * nobody may notice until it is done.
 */
function judgeMixed({ cluster, request, mixed }: SnapshotRestoreFacts): SnapshotFinding[] {
  if (mixed === undefined) return [];
  const older = mixed.older.map(({ table, createdAtMs }) => `${table} (of ${toIso(createdAtMs)})`).join(', ');
  return [
    snapshotFinding('restore.mixed-times', {
      cluster,
      message: `The newest run of set ${request.set}, of ${toIso(mixed.newestMs)}, has no snapshot of ${older}. Older ones would be restored.`,
    }),
  ];
}

function judgeSnapshot(
  { as, info, files }: WantedSnapshot,
  { cluster, nowMs }: SnapshotRestoreFacts,
): SnapshotFinding[] {
  const { name } = info;
  const about = { cluster, table: as };
  const leftMs = (toExpiryMs(info) ?? Infinity) - nowMs;
  return [
    ...findingIf(files.missing > 0, () =>
      snapshotFinding('snapshot.damaged', {
        ...about,
        message: `${files.missing} of ${files.files} files of ${name} are missing on ${cluster}.`,
      }),
    ),
    ...findingIf(leftMs <= 0, () =>
      snapshotFinding('snapshot.expired', {
        ...about,
        message: `${name} has reached its TTL of ${info.ttlSeconds} s: HBase restores it no more, and will delete it.`,
      }),
    ),
    ...findingIf(leftMs > 0 && leftMs < SOON_MS, () =>
      snapshotFinding('snapshot.expires', {
        ...about,
        message: `${name} reaches its TTL in ${formatDuration(leftMs)}, and HBase then deletes it.`,
      }),
    ),
  ];
}

/**
 * Reports a restored table that would lose rows if its snapshot were deleted, because it reads the snapshot's files
 * through split or merge references. Only a table that never compacts is reported. For any other table, the restore
 * waits until a compaction has replaced the references.
 */
function judgeReferences(
  { as, info, described, files }: WantedSnapshot,
  { cluster, facts }: SnapshotRestoreFacts,
): SnapshotFinding[] {
  return findingIf(files.references > 0 && losesClonedReferences(facts.version) && !compactsByItself(described), () =>
    snapshotFinding('restore.needs-snapshot', {
      cluster,
      table: as,
      message: `${info.name} was taken soon after a split or merge, and ${as} will not compact. On HBase ${facts.version} it loses rows if the snapshot is deleted before a major compaction.`,
      fix: `Accept it. Before the snapshot expires or is deleted: alter '${as}', COMPACTION_ENABLED => 'true', READONLY => 'false'; major_compact '${as}'`,
    }),
  );
}

function judgeName({ as, info }: WantedSnapshot, { cluster, facts }: SnapshotRestoreFacts): SnapshotFinding[] {
  return findingIf(judgeCloneName({ table: info.table, as }, facts) === 'too-long', () =>
    snapshotFinding('table.name-too-long', {
      level: 'error',
      cluster,
      table: as,
      message: `${info.table} ${describeTooLong(info.table)}. Its snapshot cannot be restored.`,
      fix: `Let HDFS allow longer names (dfs.namenode.fs-limits.max-component-length), or export the snapshot to a cluster whose HDFS does. ${NOT_TRIED}`,
    }),
  );
}

/**
 * Finds runs that use the table: those that have claimed (reserved) it, and those that only read it, such as a backup.
 * Claims are checked again when the restore begins.
 */
function judgeUse({ as, found }: WantedSnapshot, { cluster, runs }: SnapshotRestoreFacts): SnapshotFinding[] {
  const isReading = ({ operation }: (typeof runs)[number]): boolean =>
    operation !== undefined && READING.has(operation.operation) && operation.tables.some(({ table }) => table === as);
  const user = runs.find((run) => run.claims.includes(as) || (found !== undefined && isReading(run)));
  return user === undefined
    ? []
    : [
        snapshotFinding('restore.in-use', {
          cluster,
          table: as,
          message: `${as} is used by workflow ${user.workflowId} (run ${user.runId}).`,
          fix: `Wait for its end, or stop it. If it has lost its workflow: \`temporal-hbase clean ${toShellWord(user.runId)} --dry-run\`.`,
        }),
      ];
}

/** Reports the writes that a restore discards, a change of READONLY, and cells whose TTL has expired. */
function judgeLoss(table: WantedSnapshot, { cluster, facts, nowMs }: SnapshotRestoreFacts): SnapshotFinding[] {
  const { as, info, found, described } = table;
  const about = { cluster, table: as };
  const age = formatDuration(Math.max(0, nowMs - info.createdAtMs));
  // A READONLY table comes back writable if it is restored through a temporary (scratch) table. The run takes a
  // snapshot of that table, which READONLY would block.
  const isReadOnly = described.readOnly && !comesByScratch({ ...table, families: described.families }, facts.peers);
  const state = isReadOnly ? 'READONLY' : 'writable';
  const then = isReadOnly === described.readOnly ? 'as it was' : 'though it was READONLY';
  return [
    ...findingIf(found !== undefined, () =>
      snapshotFinding('restore.loses-writes', {
        ...about,
        message: `${as} loses what was written since ${toIso(info.createdAtMs)}, ${age} ago; a failsafe snapshot keeps it. Clients get errors while the table is disabled.`,
      }),
    ),
    ...findingIf(found === undefined ? described.readOnly : found.readOnly !== described.readOnly, () =>
      snapshotFinding('restore.read-only', {
        ...about,
        message: `${as} will be ${state}, ${then} when ${info.name} was taken.`,
        fix: toReadOnlyFix({ as, isReadOnly, wasReadOnly: described.readOnly }),
      }),
    ),
    ...judgeExpired(described.families, { ...about, ageMs: nowMs - info.createdAtMs, fix: TTL_FIX }),
  ];
}

function toReadOnlyFix({ as, isReadOnly, wasReadOnly }: { as: TableName; isReadOnly: boolean; wasReadOnly: boolean }) {
  if (isReadOnly) return `If clients shall write to it, afterwards: alter '${as}', READONLY => 'false'`;
  if (wasReadOnly) return `If clients shall not write to it, afterwards: alter '${as}', READONLY => 'true'`;
  return 'If a migration has made it READONLY, its clients are elsewhere: give another name with "as" (--suffix or --into-namespace).';
}
