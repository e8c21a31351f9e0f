import { NOT_TRIED } from '../../../workflows/contract/findings.ts';
import type { OperationCluster, RootRef } from '../../../workflows/contract/operation.ts';
import type { PlannedBackupTable } from '../../../workflows/contract/backup/plans.ts';
import type { BackupRequest } from '../../../workflows/contract/backup/requests.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { ClusterFacts, TableDescription } from '../../hbase/cluster.ts';
import { findingIf, isHBaseBackupOn, type SizedTable } from '../../facts/facts.ts';
import { countMostTables } from '../../facts/plan-size.ts';
import { isTooOld, sayTooOld } from '../../hbase/versions.ts';
import { hasForeignDigit, judgeCloneName, sayTooLong } from '../../names/clone-limits.ts';
import type { RootState } from '../roots/read-root.ts';
import type { BackupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import { judgeInside } from '../roots/usable-root.ts';

export interface BackupFacts {
  request: BackupRequest;
  root: RootRef;
  place: OperationCluster;
  facts: ClusterFacts;
  tables: SizedTable[];
  /** Phoenix tables that are not backed up, though others are or a pattern seems to name them. */
  skipped: TableName[];
  state: RootState;
}

/** Less than this is full: a manifest and a record may not fit any more. */
const FULL_BYTES = 64 * 1024 * 1024;

/** Every reason why a backup cannot be made, or should not be trusted, before anything is started. */
export function judgeBackup(known: BackupFacts): BackupFinding[] {
  return [
    ...judgeRoot(known),
    ...judgeCluster(known),
    ...judgeSkipped(known),
    ...known.tables.flatMap((table) => judgeTable(table, known)),
  ];
}

/** A set with a pattern grows by itself, so its owner must hear of the limit long before a backup is refused. */
export function judgeGrowth(tables: PlannedBackupTable[]): BackupFinding[] {
  const most = countMostTables({ operation: 'backup', tables });
  return findingIf(tables.length > most / 2, () => ({
    level: 'warn',
    code: 'tables.many',
    message: `The backup has ${tables.length} tables. One backup can have about ${most} with such names, and one restore fewer.`,
    fix: 'Divide the tables among several sets, for example by namespace.',
  }));
}

export interface JudgedRoot extends Pick<BackupFacts, 'root' | 'place' | 'state'> {
  request: Pick<BackupRequest, 'cluster' | 'allowOtherCluster'>;
}

export function judgeRoot({ request, root, place, state }: JudgedRoot): BackupFinding[] {
  const about = { level: 'error', cluster: request.cluster } as const;
  const others = state.clusterIds.filter((id) => id !== place.clusterId);
  return [
    ...judgeInside(root, place, state.hbaseRoot),
    ...judgeRights({ root, place, state }),
    ...findingIf(state.unwritable !== undefined, () => ({
      ...about,
      code: 'root.unwritable',
      message: `${root.uri} cannot be written from ${place.name}: ${state.unwritable ?? ''}`,
      fix: 'Check scheme, host, port and the rights of the gateway user.',
    })),
    ...findingIf((state.freeBytes ?? Infinity) < FULL_BYTES, () => ({
      ...about,
      code: 'root.full',
      message: `${root.uri} has ${state.freeBytes} bytes left.`,
      fix: 'Free space, or expire backups: `temporal-hbase backup expire`.',
    })),
    ...findingIf(
      others.length > 0 && state.clusterIds.length > 0 && !state.clusterIds.includes(place.clusterId),
      () => ({
        ...about,
        level: request.allowOtherCluster ? 'info' : 'error',
        code: 'root.other-cluster',
        message: `${root.uri} holds backups of cluster ${others.join(', ')}; this one is ${place.clusterId}.`,
        fix: 'Use a separate root, or set "allowOtherCluster": true.',
      }),
    ),
  ];
}

/** Only said: the mode may be the site's own choice, and a backup that is not made helps no one. */
function judgeRights({ root, place, state: { rights } }: Omit<JudgedRoot, 'request'>): BackupFinding[] {
  if (rights?.isOpenToAll !== true) return [];
  const { posix } = rights;
  const said = posix
    ? {
        message: `${root.uri} belongs to ${posix.owner}:${posix.group} and has mode ${posix.mode}: every user can read the rows of all its backups, whatever HBase grants.`,
        fix: `Run \`hdfs dfs -chmod o-rwx ${root.uri}\`, and give other clusters their rights by name: see docs/security.md.`,
      }
    : {
        message: `${root.uri} can be listed or read without a login, at least from the gateway of ${place.name}.`,
        fix: `Block public access to the bucket, and let its policy name the users of the clusters: see docs/security.md. ${NOT_TRIED}`,
      };
  return [{ level: 'info', cluster: place.name, code: 'root.open', ...said }];
}

interface JudgedCopyRoot extends Pick<JudgedRoot, 'place' | 'state'> {
  from: RootRef;
  into: RootRef;
}

/** Why a root cannot get copies. Those of several clusters may be in one, as their originals are. */
export function judgeCopyRoot({ from, into, place, state }: JudgedCopyRoot): BackupFinding[] {
  const request = { cluster: place.name, allowOtherCluster: true };
  return [
    ...judgeRoot({ request, root: into, place, state }).filter(({ code }) => code !== 'root.other-cluster'),
    ...findingIf(overlaps(from.uri, into.uri), () => ({
      code: 'root.overlaps',
      level: 'error',
      cluster: place.name,
      message: `${into.uri} and ${from.uri} are one folder, or one is inside the other: what destroys one destroys both.`,
      fix: 'Use a root on another storage.',
    })),
  ];
}

function overlaps(a: string, b: string): boolean {
  return `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`);
}

function judgeCluster({ request: { cluster }, facts }: BackupFacts): BackupFinding[] {
  return [
    ...findingIf(isTooOld(facts.version), () => ({
      level: 'error',
      cluster,
      code: 'cluster.too-old',
      message: sayTooOld(cluster, facts.version),
      fix: `Upgrade ${cluster} to the newest 1.x or 2.x release first. ${NOT_TRIED}`,
    })),
    ...findingIf(facts.settings['hbase.snapshot.enabled'] === 'false', () => ({
      level: 'error',
      cluster,
      code: 'snapshot.disabled',
      message: `hbase.snapshot.enabled is false on ${cluster}.`,
      fix: 'Set it to true and restart the master.',
    })),
    ...findingIf(isHBaseBackupOn(facts), () => ({
      level: 'info',
      cluster,
      code: 'cluster.hbase-backup',
      message: `${cluster} has HBase's own backup configured: its tables, sessions and WALs are left alone.`,
      fix: 'Nothing to do: both can be used side by side.',
    })),
  ];
}

function judgeSkipped({ request: { cluster }, skipped }: BackupFacts): BackupFinding[] {
  return findingIf(skipped.length > 0, () => ({
    level: 'warn',
    cluster,
    code: 'tables.phoenix-left-out',
    message: `${skipped.join(', ')} of ${cluster} are left out: Phoenix's catalogue, tables and indexes only work together, and others come back as plain HBase tables.`,
    fix: 'Add them to "tables"; "SYSTEM.*" (with namespace mapping "SYSTEM:*") names the catalogue. "!SYSTEM.*" leaves it out without this warning.',
  }));
}

function judgeTable(
  { table, readOnly, enabled, families }: TableDescription,
  { request, facts }: BackupFacts,
): BackupFinding[] {
  const about = { cluster: request.cluster, table };
  return [
    ...findingIf(readOnly && enabled, () => ({
      ...about,
      level: 'info',
      code: 'table.read-only',
      message: `${table} is READONLY: its files are taken as they are, without a flush. It is left out while a migration uses it.`,
      fix: 'Nothing to do. If a finished migration made it READONLY: `temporal-hbase unfence`.',
    })),
    ...findingIf(
      families.some(({ mob }) => mob),
      () => ({
        ...about,
        level: 'warn',
        code: 'table.mob',
        message: `${table} has a family for MOB files, whose export was never tested: its backup fails as soon as it has such files.`,
        fix: `Leave it out with "!${table}", and back it up with another tool.`,
      }),
    ),
    ...findingIf(hasForeignDigit(table), () => ({
      ...about,
      level: 'warn',
      code: 'table.name-digits',
      message: `${table} has digits in its name that are not 0 to 9: HBase cannot take a snapshot of it, so its backup fails.`,
      fix: 'Use a chain of exports for it: `temporal-hbase backup export`.',
    })),
    ...findingIf(judgeCloneName({ table }, facts) === 'too-long', () => ({
      ...about,
      level: 'warn',
      code: 'table.name-too-long',
      message: `${table} ${sayTooLong(table)}. It is backed up, but no backup of it can be restored.`,
      fix: 'Use a chain of exports for it: `temporal-hbase backup export` brings rows back under any name.',
    })),
  ];
}
