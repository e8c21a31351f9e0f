import { NOT_TRIED } from '../../../workflows/contract/findings.ts';
import type { OperationCluster, RootRef } from '../../../workflows/contract/operation.ts';
import type { PlannedBackupTable } from '../../../workflows/contract/backup/plans.ts';
import type { BackupRequest } from '../../../workflows/contract/backup/requests.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { formatBytes } from '../../../workflows/contract/quantities.ts';
import { formatUnused, judgeSavedUnused, type UnusedTable } from '../../../workflows/contract/unused-table.ts';
import type { ClusterFacts, TableDescription } from '../../hbase/cluster.ts';
import { findingIf, isHBaseBackupOn, type SizedTable } from '../../facts/facts.ts';
import { countMaxTables } from '../../facts/plan-size.ts';
import { isTooOld, describeTooOld } from '../../hbase/versions.ts';
import { hasForeignDigit, judgeCloneName, describeTooLong } from '../../names/clone-limits.ts';
import type { RootState } from '../roots/read-root.ts';
import { type BackupFinding, backupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { judgeNearlyFull, toFullFinding } from '../roots/root-quota.ts';
import { judgeInside } from '../roots/usable-root.ts';

export interface BackupFacts {
  request: BackupRequest;
  root: RootRef;
  place: OperationCluster;
  facts: ClusterFacts;
  tables: SizedTable[];
  /** Phoenix tables that are left out, although other Phoenix tables are backed up or a pattern seems to name them. */
  skipped: TableName[];
  /** The tables that were asked for, and that clients do not use. Those that are not in `tables` are skipped. */
  unused: UnusedTable[];
  state: RootState;
}

/** A root with less free space counts as full, since a manifest and a record may no longer fit. */
const FULL_BYTES = 64 * 1024 * 1024;

/** Every reason why a backup cannot be made, or should not be trusted, before anything is started. */
export function judgeBackup(known: BackupFacts): BackupFinding[] {
  return [
    ...judgeRoot({ ...known, dataBytes: known.tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) }),
    ...judgeCluster(known),
    ...judgeSkipped(known),
    ...judgeUnused(known),
    ...known.tables.flatMap((table) => judgeTable(table, known)),
  ];
}

/** A set with a pattern grows as tables are added, so its owner is warned long before a backup hits the limit. */
export function judgeGrowth(tables: PlannedBackupTable[]): BackupFinding[] {
  const maxTables = countMaxTables({ operation: 'backup', tables });
  return findingIf(tables.length > maxTables / 2, () =>
    backupFinding('tables.many', {
      message: `The backup has ${tables.length} tables. One backup can have about ${maxTables} with such names, and one restore fewer.`,
    }),
  );
}

export interface JudgedRoot extends Pick<BackupFacts, 'root' | 'place' | 'state'> {
  request: Pick<BackupRequest, 'cluster' | 'allowOtherCluster'>;
  /** An upper bound on the bytes that the run writes, if known. */
  dataBytes?: number;
}

export function judgeRoot({ request, root, place, state, dataBytes }: JudgedRoot): BackupFinding[] {
  const about = { cluster: request.cluster };
  const others = state.clusterIds.filter((id) => id !== place.clusterId);
  return [
    ...judgeInside(root, place, state.hbaseRoot),
    ...judgeRights({ root, place, state }),
    ...(state.fullQuota ? [toFullFinding(state.fullQuota, { ...about, root }, dataBytes)] : []),
    ...judgeNearlyFull(state.quotas ?? [], { ...about, root }),
    ...findingIf(state.unwritable !== undefined && !state.fullQuota, () =>
      backupFinding('root.unwritable', {
        ...about,
        message: `${root.uri} cannot be written from ${place.name}: ${state.unwritable ?? ''}`,
      }),
    ),
    ...findingIf((state.freeBytes ?? Infinity) < FULL_BYTES, () =>
      backupFinding('root.full', {
        ...about,
        message: `${root.uri} has ${formatBytes(state.freeBytes ?? 0)} left.`,
        fix: 'Free space, or expire backups: `temporal-hbase backup expire`.',
      }),
    ),
    ...findingIf(others.length > 0 && state.clusterIds.length > 0 && !state.clusterIds.includes(place.clusterId), () =>
      backupFinding('root.other-cluster', {
        ...about,
        level: request.allowOtherCluster ? 'info' : 'error',
        message: `${root.uri} holds backups of cluster ${others.join(', ')}; this one is ${place.clusterId}.`,
      }),
    ),
  ];
}

/**
 * Reports a root that every user can read. This is not an error: the access may be intended, and refusing the backup
 * would help no one.
 */
function judgeRights({ root, place, state: { rights } }: Omit<JudgedRoot, 'request'>): BackupFinding[] {
  if (rights?.isOpenToAll !== true) return [];
  const { posix } = rights;
  const said = posix
    ? {
        message: `${root.uri} belongs to ${posix.owner}:${posix.group} and has mode ${posix.mode}: every user can read the rows of all its backups, whatever HBase grants.`,
        fix: `Run \`hdfs dfs -chmod o-rwx ${toShellWord(root.uri)}\`, and give other clusters their rights by name: see docs/security.md.`,
      }
    : {
        message: `${root.uri} can be listed or read without a login, at least from the gateway of ${place.name}.`,
        fix: `Block public access to the bucket, and let its policy name the users of the clusters: see docs/security.md. ${NOT_TRIED}`,
      };
  return [backupFinding('root.open', { cluster: place.name, ...said })];
}

interface JudgedCopyRoot extends Pick<JudgedRoot, 'place' | 'state'> {
  from: RootRef;
  into: RootRef;
}

/** Why a root cannot receive copies. It may hold copies from several clusters, just as the original root may. */
export function judgeCopyRoot({ from, into, place, state }: JudgedCopyRoot): BackupFinding[] {
  const request = { cluster: place.name, allowOtherCluster: true };
  return [
    ...judgeRoot({ request, root: into, place, state }).filter(({ code }) => code !== 'root.other-cluster'),
    ...findingIf(overlaps(from.uri, into.uri), () =>
      backupFinding('root.overlaps', {
        cluster: place.name,
        message: `${into.uri} and ${from.uri} are one folder, or one is inside the other: what destroys one destroys both.`,
      }),
    ),
  ];
}

function overlaps(a: string, b: string): boolean {
  return `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`);
}

function judgeCluster({ request: { cluster }, facts }: BackupFacts): BackupFinding[] {
  return [
    ...findingIf(isTooOld(facts.version), () =>
      backupFinding('cluster.too-old', {
        cluster,
        message: describeTooOld(cluster, facts.version),
        fix: `Upgrade ${cluster} to the newest 1.x or 2.x release first. ${NOT_TRIED}`,
      }),
    ),
    ...findingIf(facts.settings['hbase.snapshot.enabled'] === 'false', () =>
      backupFinding('snapshot.disabled', {
        cluster,
        message: `hbase.snapshot.enabled is false on ${cluster}.`,
      }),
    ),
    ...findingIf(isHBaseBackupOn(facts), () =>
      backupFinding('cluster.hbase-backup', {
        cluster,
        message: `${cluster} has HBase's own backup configured: its tables, sessions and WALs are left alone.`,
      }),
    ),
  ];
}

function judgeSkipped({ request: { cluster }, skipped }: BackupFacts): BackupFinding[] {
  return findingIf(skipped.length > 0, () =>
    backupFinding('tables.phoenix-left-out', {
      cluster,
      message: `${skipped.join(', ')} of ${cluster} are left out: Phoenix's catalogue, tables and indexes only work together, and others come back as plain HBase tables.`,
    }),
  );
}

function judgeUnused({ request: { cluster }, tables, unused }: BackupFacts): BackupFinding[] {
  const names = new Set(tables.map(({ table }) => table));
  const held = unused.filter(({ table }) => names.has(table));
  const skipped = unused.filter(({ table }) => !names.has(table));
  return [
    ...judgeSavedUnused(held, cluster),
    ...findingIf(skipped.length > 0, () =>
      backupFinding('table.skipped', {
        cluster,
        message: `Skipped, since clients do not use them on ${cluster}: ${formatUnused(skipped)}.`,
      }),
    ),
  ];
}

function judgeTable(found: TableDescription, { request, facts, unused }: BackupFacts): BackupFinding[] {
  const { table, readOnly, enabled } = found;
  const move = unused.find((one) => one.table === table && one.state === 'moved' && one.mayBeUsed !== true);
  const about = { cluster: request.cluster, table };
  return [
    ...(move
      ? [
          backupFinding('table.moved', {
            ...about,
            message: `This backup protects nothing new of ${formatUnused([move])}.`,
          }),
        ]
      : []),
    ...findingIf(readOnly && enabled && !move, () =>
      backupFinding('table.read-only', {
        ...about,
        message: `${table} is READONLY: its files are taken as they are, without a flush. It is left out while a migration uses it.`,
      }),
    ),
    ...findingIf(hasForeignDigit(table), () =>
      backupFinding('table.name-digits', {
        ...about,
        message: `${table} has digits in its name that are not 0 to 9: HBase cannot take a snapshot of it, so its backup fails.`,
      }),
    ),
    ...findingIf(judgeCloneName({ table }, facts) === 'too-long', () =>
      backupFinding('table.name-too-long', {
        ...about,
        level: 'warn',
        message: `${table} ${describeTooLong(table)}. It is backed up, but no backup of it can be restored.`,
        fix: 'Use a chain of exports for it: `temporal-hbase backup export` brings rows back under any name.',
      }),
    ),
  ];
}
