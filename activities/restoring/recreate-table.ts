import type { Finding } from '../../workflows/contract/findings.ts';
import type { ClusterName, TableName } from '../../workflows/contract/names.ts';
import type { RestoreFinding } from '../../workflows/contract/restore-codes.ts';
import { judgeSchemas } from '../facts/judge-schemas.ts';
import type { SchemaDoubts } from '../facts/table-classes.ts';
import type { CreateTableSpec, FamilyDescription, PeerInfo, RegionInfo, TableDescription } from '../hbase/cluster.ts';
import { listShippedFamilies } from '../hbase/peer-match.ts';
import { COPROCESSOR_ATTRIBUTE } from '../hbase/schema-digest.ts';
import type { TableSchema } from '../hbase/surroundings.ts';
import { isOwnAttribute, MOVED_ATTRIBUTE } from '../names/own-names.ts';
import { formatReplicate } from '../replication/scope-command.ts';
import { toRecordedScope } from './restored-scopes.ts';

interface Schema extends Pick<TableDescription, 'attributes'> {
  families: readonly Pick<FamilyDescription, 'name' | 'maxVersions' | 'ttlSeconds' | 'attributes'>[];
  regions: readonly Pick<RegionInfo, 'startKey'>[];
}

/** Attributes that are not copied: they belong to the old cluster, or someone has set them only for a time. */
const TABLE_LEFT_OUT = /^(READONLY|COMPACTION_ENABLED|IS_META|IS_ROOT|hbase\.store\.file-tracker\.impl)$/;
/** The defaults of attributes that are left out. Any other value was chosen by the table's owner. */
const USUAL_VALUES = { READONLY: 'false', COMPACTION_ENABLED: 'true', 'hbase.store.file-tracker.impl': 'DEFAULT' };
/**
 * Family attributes that are not copied. Without REPLICATION_SCOPE the imported cells are not replicated.
 * ENCRYPTION_KEY is of no use elsewhere, since the source's master key wraps it.
 */
const FAMILY_LEFT_OUT = /^(REPLICATION_SCOPE|ENCRYPTION_KEY)$/;

/** The spec of an empty table with this schema and these splits, writable and without replication scope. Pure. */
export function recreateTable({ families, attributes, regions }: Schema): Omit<CreateTableSpec, 'table'> {
  return {
    families: families.map(({ name, maxVersions, ttlSeconds, attributes: own }) => ({
      name,
      maxVersions,
      ttlSeconds,
      attributes: pick(own, (key) => !FAMILY_LEFT_OUT.test(key)),
    })),
    attributes: pick(attributes, (key) => !TABLE_LEFT_OUT.test(key) && !isOthers(key)),
    splitKeys: regions.map(({ startKey }) => startKey).filter((key) => key !== ''),
  };
}

/** The new table's schema without splits, for checking it on the other cluster in advance. Pure. */
export function toNewSchema(table: TableName, old: Omit<Schema, 'regions'>): TableSchema {
  const { families, attributes = {} } = recreateTable({ ...old, regions: [] });
  return { table, attributes, families: families.map(({ name, attributes: own = {} }) => ({ name, attributes: own })) };
}

/**
 * Checks the schemas for `recreateTable` in advance, since a master would refuse them only after work has begun. Pure.
 */
export function judgeNewSchemas(
  schemas: readonly TableSchema[],
  doubts: SchemaDoubts,
  { cluster, version }: { cluster: ClusterName; version: string },
): RestoreFinding[] {
  const refused = `Create the table on ${cluster} yourself first, as it can be there.`;
  const classes = `Install what is missing on every server of ${cluster}. Or create the table there yourself first, without it.`;
  return judgeSchemas(schemas, doubts, {
    cluster,
    version,
    level: 'warn',
    fixes: { classes, refused, storage: refused },
  });
}

/** The names of the settings that the new table does not get, and that a user may miss. */
export function findUncarried({ attributes, families }: Pick<Schema, 'attributes' | 'families'>): string[] {
  const scoped = families.filter((family) => toRecordedScope(family) > 0);
  return [
    ...Object.keys(attributes).filter((key) => COPROCESSOR_ATTRIBUTE.test(key)),
    ...Object.entries(USUAL_VALUES).flatMap(([key, usual]) => ((attributes[key] ?? usual) === usual ? [] : [key])),
    ...scoped.map(({ name }) => `REPLICATION_SCOPE of ${name}`),
  ];
}

/**
 * Advises how to give the new table the settings that `findUncarried` lists. It omits commands that could stop a peer
 * (H50) or abort a server (HB174). Pure.
 */
export function toUncarriedFix(
  table: TableName,
  { attributes, families }: Pick<Schema, 'attributes' | 'families'>,
  { cluster, peers }: { cluster: ClusterName; peers: readonly PeerInfo[] },
): Pick<Finding, 'commands'> & { fix: string } {
  const scoped = families.filter((family) => toRecordedScope(family) > 0).map(({ name }) => name);
  const isShipped = peers.some((peer) => listShippedFamilies(peer, { table, families: scoped }).length > 0);
  const commands = [
    ...(scoped.length > 0 && !isShipped ? [formatReplicate(table, scoped)] : []),
    ...(attributes['COMPACTION_ENABLED']?.toLowerCase() === 'false'
      ? [`alter '${table}', COMPACTION_ENABLED => 'false'`]
      : []),
    ...(attributes['READONLY']?.toLowerCase() === 'true' && !(MOVED_ATTRIBUTE in attributes)
      ? [`alter '${table}', READONLY => 'true'`]
      : []),
  ];
  const advice = [
    ...(isShipped ? [`Set a scope only when the receivers of the peers of ${cluster} have the table.`] : []),
    ...(Object.keys(attributes).some((key) => COPROCESSOR_ATTRIBUTE.test(key))
      ? [`Add a coprocessor with \`alter\` only when every server of ${cluster} has its class.`]
      : []),
    commands.length === 0
      ? 'Set what you need after the run.'
      : `After the run, set what you need in the HBase shell of ${cluster}:`,
  ];
  return { fix: advice.join(' '), ...(commands.length > 0 && { commands }) };
}

/**
 * Whether the attribute is a coprocessor or one of our own attributes. The new table gets neither. A coprocessor whose
 * class the other cluster lacks would keep the regions from opening.
 */
function isOthers(key: string): boolean {
  return COPROCESSOR_ATTRIBUTE.test(key) || isOwnAttribute(key);
}

function pick(all: Record<string, string>, isWanted: (key: string) => boolean): Record<string, string> {
  return Object.fromEntries(Object.entries(all).filter(([key]) => isWanted(key)));
}
