import { NOT_TRIED } from '../../../workflows/contract/findings.ts';
import type { BackedUpTable, BackupRecord, DrillResult } from '../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../workflows/contract/backup/requests.ts';
import { isPhoenixCatalogue, type TableName } from '../../../workflows/contract/names.ts';
import type { PeeredFacts, Surroundings, TableDescription } from '../../hbase/cluster.ts';
import { findingIf } from '../../facts/facts.ts';
import { judgeSchemas, toClassLevel } from '../../facts/judge-schemas.ts';
import { judgeStateStore } from '../../facts/judge-side.ts';
import { judgeRestoreQuotas } from '../../facts/space-quotas.ts';
import type { SchemaDoubts } from '../../facts/table-classes.ts';
import { isBefore, parseVersion } from '../../hbase/versions.ts';
import { judgeCloneName, describeTooLong } from '../../names/clone-limits.ts';
import { judgeCatalogue, judgeNamespaces, judgeProtected, judgeReturn } from '../../restoring/judge-return.ts';
import type { NamedTable } from '../../restoring/name-restored.ts';
import { judgeLostLimits } from '../../restoring/table-limits.ts';
import { type BackupFinding, backupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import type { SchemaChange } from '../../../workflows/contract/operation.ts';
import { FOREVER_SECONDS, hasNewVersionBehavior } from '../../hbase/table-verbs.ts';
import type { SchemaAtInstant } from '../wals/schema-at-instant.ts';
import { formatBytes } from '../../../workflows/contract/quantities.ts';
import { findMobObstacle, hasMob, keepsMobFilesByRegion } from '../../restoring/mob-files.ts';
import { judgeExpired } from '../../restoring/omissions/judge-cells.ts';
import { judgeSurroundings } from '../../restoring/omissions/judge-surroundings.ts';
import { findLabelDifference } from '../../restoring/visibility-labels.ts';

/** Facts about the cluster that receives the tables. */
export interface ArrivalFacts {
  cluster: string;
  facts: PeeredFacts;
  /** Clusters that the clusters file marks as `protected`. */
  protectedClusters: readonly string[];
  otherClusters: readonly string[];
  tables: Pick<BackedUpTable, 'table' | 'families' | 'bytes'>[];
}

/** The facts that the checks of a restore and of a drill need, in addition to those for any arriving table. */
export interface BringInFacts extends ArrivalFacts {
  record: BackupRecord;
  doubts: SchemaDoubts;
  tables: (ArrivalFacts['tables'][number] & Pick<BackedUpTable, 'attributes'> & { as?: TableName })[];
}

export interface RestoreFacts extends Omit<BringInFacts, 'tables'> {
  request: RestoreRequest;
  /** The last drill of the backup that the request names. */
  lastDrill?: DrillResult | undefined;
  namespaces: string[];
  /** Phoenix tables on the cluster that would be unknown to Phoenix once its catalogue is replaced by the backup's. */
  forgotten: TableName[];
  /** The permissions, quotas and groups of the tables, by their new names. */
  surroundings: Surroundings;
  tables: (NamedTable<BackedUpTable> & {
    /** The backup that has this table. `record` of the whole restore is the newest of them. */
    record: BackupRecord;
    found: TableDescription | undefined;
    /**
     * If true, the backup is first restored as a temporary (scratch) table. The final table is then made from a
     * snapshot of the scratch table.
     */
    byScratch: boolean;
    /** How `backedUp` differs from the backup's record. */
    schemaChange?: SchemaChange | undefined;
    schemaDoubt?: SchemaAtInstant['doubt'];
  })[];
  nowMs: number;
}

/** Every reason why these tables should not be restored there, found before anything is written. Pure. */
export function judgeRestore(known: RestoreFacts): BackupFinding[] {
  const { tables, cluster, facts, request } = known;
  const place = { cluster, facts, overwrite: request.overwrite, source: 'backup' } as const;
  const arriving = tables.map(({ as, backedUp, found, record: { surroundings: saved } }) => {
    return { from: backedUp.table, as, isNew: !found, saved };
  });
  return [
    ...judgeBringIn({ ...known, tables: tables.map(({ backedUp, as }) => ({ ...backedUp, as })) }, 'warn'),
    ...judgeSource(known),
    ...judgeDrill(known),
    ...judgeStateStore({ name: cluster, facts }),
    ...judgeNamespaces(known),
    ...judgeLost(known),
    ...judgeQuotas(known),
    ...judgeLabels(known),
    ...judgeSurroundings(arriving, known),
    ...tables.flatMap((table) => [
      ...judgeTtl(table, known),
      ...judgeSchemaDoubt(table, known),
      ...judgeWriteOrder(table, known),
      ...judgeWritable(table, known),
    ]),
    ...judgePhoenixLine(known),
    ...judgeCatalogue(known.forgotten, place),
    ...tables.flatMap(({ backedUp, ...table }) => judgeReturn({ ...backedUp, ...table, from: backedUp.table }, place)),
  ];
}

/** The checks that also apply to a restore of some rows, which replaces no table and no setting. */
export function judgeRowSource(known: RestoreFacts): BackupFinding[] {
  return [
    ...judgeSource(known),
    ...judgeDrill(known),
    ...judgeStateStore({ name: known.cluster, facts: known.facts }),
    ...judgeLabels(known),
    ...judgeQuotas(known),
    ...known.tables.flatMap((table) => judgeWriteOrder(table, known)),
  ];
}

function judgeQuotas(known: RestoreFacts): BackupFinding[] {
  const growing = known.tables.map(({ as, backedUp, found }) => ({ table: as, bytes: backedUp.bytes, isNew: !found }));
  return judgeRestoreQuotas(growing, known);
}

function judgeTtl(
  { as, backedUp, record }: RestoreFacts['tables'][number],
  { cluster, request, nowMs }: RestoreFacts,
): BackupFinding[] {
  return judgeExpired(backedUp.families, { cluster, table: as, ageMs: nowMs - (request.toMs ?? record.startMs) });
}

function judgeSchemaDoubt(
  { as, backedUp, schemaDoubt }: RestoreFacts['tables'][number],
  { cluster }: RestoreFacts,
): BackupFinding[] {
  const families = backedUp.families
    .map(
      ({ name, ttlSeconds, maxVersions }) =>
        `${name}: TTL ${ttlSeconds === FOREVER_SECONDS ? 'FOREVER' : ttlSeconds}, VERSIONS ${maxVersions}`,
    )
    .join('; ');
  return [
    ...findingIf(schemaDoubt === 'merged', () =>
      backupFinding('restore.schema-merged', {
        cluster,
        table: as,
        message: `${backedUp.table} was altered between the archive runs before and after that time, so ${as} gets the larger TTL and VERSIONS of the two (${families}). A setting that only held between them is lost.`,
      }),
    ),
    ...findingIf(schemaDoubt === 'unknown', () =>
      backupFinding('restore.schema-unknown', {
        cluster,
        table: as,
        message: `${backedUp.table} may have been altered after its backup, and the archive does not say how. ${as} gets ${families}.`,
      }),
    ),
  ];
}

/**
 * Reports a READONLY table that will be writable after the restore. That happens if the table is restored through a
 * temporary (scratch) table. The scratch table cannot keep READONLY, which would block both the WAL replay into it and
 * its snapshot (HB37).
 */
function judgeWritable(
  { as, backedUp, byScratch }: RestoreFacts['tables'][number],
  known: RestoreFacts,
): BackupFinding[] {
  return findingIf(byScratch && backedUp.attributes['READONLY']?.toLowerCase() === 'true', () =>
    backupFinding('restore.writable', {
      cluster: known.cluster,
      table: as,
      message: `${backedUp.table} was READONLY at its backup, but ${as} will take writes.`,
      fix: `If clients must not write to it, run this in the HBase shell of ${known.cluster} after the restore:`,
      commands: [`alter '${as}', READONLY => 'true'`],
    }),
  );
}

/**
 * With NEW_VERSION_BEHAVIOR the order of writes matters, and a replay does not keep it: WALs are replayed in parallel,
 * and partly onto a backup that already has their edits (HB151).
 */
function judgeWriteOrder({ as, backedUp }: RestoreFacts['tables'][number], known: RestoreFacts): BackupFinding[] {
  return findingIf(known.request.toMs !== undefined && backedUp.families.some(hasNewVersionBehavior), () =>
    backupFinding('restore.write-order', {
      cluster: known.cluster,
      table: as,
      message: `${backedUp.table} has NEW_VERSION_BEHAVIOR, and its WALs are not replayed in their order. A cell that was both written and deleted since the backup may come back wrong.`,
    }),
  );
}

function judgeMob({ table, families }: BringInFacts['tables'][number], known: BringInFacts): BackupFinding[] {
  if (!hasMob(families)) return [];
  const { cluster, facts, record } = known;
  const obstacle = findMobObstacle({ from: record.cluster.version, to: facts.version });
  if (obstacle !== undefined) {
    const message = `${table} has a MOB family, which ${cluster} cannot hold: ${obstacle}.`;
    const fix = `Use a cluster with HBase ${record.cluster.version}.`;
    return [backupFinding('table.mob', { level: 'error', cluster, table, message, fix })];
  }
  return findingIf(keepsMobFilesByRegion(facts.version), () =>
    backupFinding('table.mob', {
      level: 'info',
      cluster,
      table,
      message: `${table} has MOB files. A restore makes ${cluster} write them again, by a major compaction.`,
      fix: 'Nothing to do.',
    }),
  );
}

/**
 * Finds a Phoenix catalogue from another HBase line. It is only a warning, since after a disaster this may be the only
 * cluster left.
 */
function judgePhoenixLine({ cluster, facts, record, tables }: RestoreFacts): BackupFinding[] {
  const [then, now] = [toLine(record.cluster.version), toLine(facts.version)];
  return findingIf(then !== now && tables.some(({ as }) => isPhoenixCatalogue(as)), () =>
    backupFinding('restore.phoenix-line', {
      cluster,
      message: `Phoenix's catalogue comes from HBase ${then}, and ${cluster} runs ${now}: each line has a Phoenix of its own.`,
      fix: `Restore to a cluster of HBase ${then}. Accept it only if the Phoenix of ${cluster} can upgrade that catalogue.`,
    }),
  );
}

/**
 * Reports a backup of another cluster. It is a warning, which the user must accept, only if an existing table is
 * affected and the backup was not requested by ID.
 */
function judgeSource({ cluster, facts, record, request, tables }: RestoreFacts): BackupFinding[] {
  const isReplaced = request.backup === undefined && tables.some(({ found }) => found !== undefined);
  const change = request.rows ? ', and would write into a table of it' : ', and would replace tables of it';
  return findingIf(record.cluster.clusterId !== facts.clusterId, () =>
    backupFinding('restore.other-cluster', {
      level: isReplaced ? 'warn' : 'info',
      cluster,
      message: `${record.id} is a backup of ${record.cluster.name}, not of ${cluster}${isReplaced ? change : ''}.`,
      fix: `If you want what ${cluster} had, restore from one of its own backups (\`temporal-hbase backup list\` shows them).`,
    }),
  );
}

/**
 * Reports that the backup has failed its last drill. The restore is still possible, since such a backup is only chosen
 * if the user has requested it by ID.
 */
function judgeDrill({ cluster, record, lastDrill }: RestoreFacts): BackupFinding[] {
  return findingIf(lastDrill?.result === 'different', () =>
    backupFinding('restore.disproved', {
      cluster,
      message: `The last drill of ${record.id}, at ${lastDrill?.finishedAt ?? ''}, found: ${lastDrill?.differences[0] ?? 'differences'}.`,
    }),
  );
}

function judgeLabels({ cluster, record, surroundings }: RestoreFacts): BackupFinding[] {
  const isUnread = surroundings.hasLabels && surroundings.labels === undefined;
  const difference = isUnread ? undefined : findLabelDifference(record.labels, surroundings.labels);
  return findingIf(difference !== undefined, () =>
    backupFinding('cells.labels-differ', {
      cluster,
      message: `The visibility labels of ${record.id} have other numbers on ${cluster}, so the wrong people could read the restored cells: ${difference}.`,
    }),
  );
}

/**
 * A restore to a point in time drops each table that it replaces. This warns if the tables' quotas, groups or
 * permissions cannot be read, and so would be lost.
 */
function judgeLost({ cluster, tables, surroundings, request }: RestoreFacts): BackupFinding[] {
  const replaced = tables.flatMap(({ as, found }) => (found && request.toMs !== undefined ? [as] : []));
  return judgeLostLimits(replaced, { cluster, unread: surroundings.unread });
}

/**
 * The checks that a restore and a drill share.
 *
 * @param maxLevel The level for problems that may abort region servers. A drill must pass `error`: it accepts all
 * warnings automatically, so a warning would not stop it.
 */
export function judgeBringIn(known: BringInFacts, maxLevel: 'warn' | 'error' = 'error'): BackupFinding[] {
  return [
    ...judgeArrival(known),
    ...judgeLine(known),
    ...known.tables.flatMap((table) => [...judgeName(table, known), ...judgeMob(table, known)]),
    ...judgeArriving(known, maxLevel),
  ];
}

/**
 * Checks that the cluster can load the tables' schemas. If the backup is of this same cluster and HBase line, a missing
 * class is only reported as info. The servers had the class when the backup was made, so probably only the gateway
 * lacks it. That must not stop an emergency restore.
 */
function judgeArriving(
  { cluster, facts: { clusterId, version }, record, doubts, tables }: BringInFacts,
  maxLevel: 'warn' | 'error',
) {
  const isOwn = record.cluster.clusterId === clusterId && toLine(record.cluster.version) === toLine(version);
  return judgeSchemas(tables, doubts, {
    cluster,
    version,
    level: isOwn ? 'info' : maxLevel === 'warn' ? maxLevel : toClassLevel(version),
    fitsStorage: true,
    fixes: {
      storage: `Accept it, or give ${cluster} such storage first.`,
      classes: isOwn
        ? `Nothing to do: the servers of ${cluster} had it when the backup was made.`
        : `Install what is missing on every server of ${cluster}, or use another cluster. If only the gateway lacks it, accept it.`,
      ...(isOwn
        ? {}
        : {
            jars: `Copy the jar to the same path on ${cluster}, and restore with "coprocessors": "local" (--coprocessors local). Or restore with "coprocessors": "none" (--coprocessors none).`,
          }),
      refused: `Use a cluster with HBase ${record.cluster.version}.`,
    },
  });
}

function toLine(version: string): string {
  const { major, minor } = parseVersion(version);
  return `${major}.${minor}`;
}

/**
 * Checks that the restored table's file names do not exceed HDFS's limit on length. The table is cloned from a
 * snapshot, and the name of each HFile link in a clone contains the original table's name.
 */
function judgeName(table: BringInFacts['tables'][number], { cluster, facts }: BringInFacts): BackupFinding[] {
  return findingIf(judgeCloneName(table, facts) === 'too-long', () =>
    backupFinding('table.name-too-long', {
      level: 'error',
      cluster,
      table: table.table,
      message: `${table.table} ${describeTooLong(table.table)}. It cannot be restored on ${cluster}.`,
      fix: `Restore it to a cluster whose HDFS allows longer names (dfs.namenode.fs-limits.max-component-length), and copy it from there. ${NOT_TRIED}`,
    }),
  );
}

/** The checks for any arriving table, whether from a backup or an export. */
export function judgeArrival(known: ArrivalFacts): BackupFinding[] {
  return [...judgeProtected(known), ...judgeSpace(known), ...known.tables.flatMap((table) => judgeTable(table, known))];
}

function judgeLine({ cluster, record, facts }: BringInFacts): BackupFinding[] {
  const older = parseVersion(facts.version).major < parseVersion(record.cluster.version).major;
  return findingIf(older, () =>
    backupFinding('restore.older-line', {
      cluster,
      message: `The backup comes from HBase ${record.cluster.version}, and ${cluster} runs ${facts.version}, which may not be able to read the files.`,
    }),
  );
}

function judgeSpace({ cluster, facts, tables }: ArrivalFacts): BackupFinding[] {
  const bytes = tables.reduce((sum, table) => sum + table.bytes, 0) * Number(facts.settings['dfs.replication'] ?? 3);
  const freeBytes = facts.freeBytes ?? Infinity;
  return findingIf(freeBytes < bytes, () =>
    backupFinding('disk.target-full', {
      cluster,
      message: `${cluster} has ${formatBytes(freeBytes)} free; the tables need ${formatBytes(bytes)}.`,
    }),
  );
}

/**
 * The codecs that every cluster has. With a missing codec regions fail to open, and HBase 2.2 and later refuse the
 * table (HB32).
 */
const EVERYWHERE = new Set(['NONE', 'GZ']);

function judgeTable(
  { table, families }: ArrivalFacts['tables'][number],
  { cluster, facts }: ArrivalFacts,
): BackupFinding[] {
  const about = { cluster, table };
  const isOld = isBefore(facts.version, '2.0.0');
  const codecs = [...new Set(families.map(({ compression }) => compression.toUpperCase()))];
  const special = codecs.filter((codec) => !EVERYWHERE.has(codec));
  return [
    ...findingIf(!isOld && families.some(({ dataBlockEncoding }) => dataBlockEncoding === 'PREFIX_TREE'), () =>
      backupFinding('family.prefix-tree', {
        ...about,
        message: `${table} is encoded as PREFIX_TREE, which HBase 2 cannot read.`,
      }),
    ),
    ...findingIf(special.length > 0, () =>
      backupFinding('restore.codec', {
        ...about,
        message: `${table} needs the codec ${special.join(', ')} on every server of ${cluster}.`,
      }),
    ),
    ...findingIf(
      families.some(({ attributes }) => attributes['ENCRYPTION'] !== undefined),
      () =>
        backupFinding('family.encrypted', {
          ...about,
          message: `${table} is encrypted: ${cluster} can only read it with the same master key.`,
        }),
    ),
  ];
}
