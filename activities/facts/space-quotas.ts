/**
 * HBase counts a snapshot against the space quota of its table, as soon as a compaction has replaced the snapshot's files
 * (HB43). So a snapshot that we keep can stop the table's writes days later (H117).
 */
import type { Finding } from '../../workflows/contract/findings.ts';
import { type ClusterName, splitTableName, type TableName } from '../../workflows/contract/names.ts';
import { formatBytes } from '../../workflows/contract/quantities.ts';
import { toRubyString } from '../../workflows/contract/shell-words.ts';
import type { Surroundings } from '../hbase/cluster.ts';

type SpaceQuota = Surroundings['spaceQuotas'][number];

export interface GrowingTable {
  table: TableName;
  /** What the run adds: a snapshot of the table, or new files beside the old ones. */
  bytes: number;
  /** The table does not exist yet. */
  isNew?: boolean;
}

export interface FullQuota {
  tables: TableName[];
  finding: Finding & { code: 'quota.no-room'; fix: string };
}

export function isUnderQuota(table: TableName, { subject }: Pick<SpaceQuota, 'subject'>): boolean {
  return subject === `table ${table}` || subject === `namespace ${splitTableName(table).namespace}`;
}

export function formatSetQuota({ subject, policy }: SpaceQuota, bytes: number): string {
  const [kind = '', name = ''] = subject.split(' ');
  const limit = `${Math.ceil(bytes / 1024 ** 3)}G`;
  return `set_quota TYPE => SPACE, ${kind.toUpperCase()} => ${toRubyString(name)}, LIMIT => '${limit}', POLICY => ${policy}`;
}

/** @param what begins the message, e.g. `With the snapshots of this run`. */
export function findFullQuotas(
  tables: readonly GrowingTable[],
  { cluster, quotas, what }: { cluster: ClusterName; quotas: readonly SpaceQuota[]; what: string },
): FullQuota[] {
  return quotas.flatMap((quota): FullQuota[] => {
    const { subject, limitBytes, usedBytes, policy } = quota;
    const inside = tables.filter(({ table }) => isUnderQuota(table, quota));
    // The master measures every few minutes, so it may know nothing yet.
    const neededBytes = (usedBytes || sumBytes(inside.filter(({ isNew }) => !isNew))) + sumBytes(inside);
    if (inside.length === 0 || neededBytes <= limitBytes) return [];
    const finding = {
      code: 'quota.no-room',
      level: 'warn',
      cluster,
      message: `${what}, ${subject} can reach ${formatBytes(neededBytes)} on ${cluster}, and its space quota is ${formatBytes(limitBytes)}. Its policy ${policy} would stop the clients.`,
      fix: `On ${cluster}: ${formatSetQuota(quota, neededBytes)}.`,
    } as const;
    return [{ tables: inside.map(({ table }) => table), finding }];
  });
}

/** The files of a table that exists stay in its failsafe snapshot, beside the restored ones. */
export function judgeRestoreQuotas(
  tables: readonly GrowingTable[],
  { cluster, surroundings }: { cluster: ClusterName; surroundings: Pick<Surroundings, 'spaceQuotas'> },
): FullQuota['finding'][] {
  const what = 'With this restore, and the failsafe snapshot of each table that it changes';
  return findFullQuotas(tables, { cluster, quotas: surroundings.spaceQuotas, what }).map(({ finding }) => finding);
}

function sumBytes(tables: readonly GrowingTable[]): number {
  return tables.reduce((sum, { bytes }) => sum + bytes, 0);
}
