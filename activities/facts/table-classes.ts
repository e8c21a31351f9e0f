import { Failure } from '../../workflows/contract/failure.ts';
import type { StorageSettings } from '../../workflows/contract/migration/requests/storage-settings.ts';
import { isHBaseTable, type TableName } from '../../workflows/contract/names.ts';
import type { ClusterFacts, HBaseCluster, RefusedSchema, TableDescription } from '../hbase/cluster.ts';
import { COPROCESSOR_ATTRIBUTE } from '../hbase/schema-digest.ts';
import type { TableSchema } from '../hbase/surroundings.ts';
import { withSettings } from '../hbase/table-settings.ts';
import { inParallel } from '../in-parallel.ts';
import { withCoprocessors } from '../restoring/fitted-schema.ts';
import { findUnmetStorage, type UnmetStorage } from './storage-needs.ts';

export type TableAttributes = Pick<TableDescription, 'attributes'>;

/** A Java class without which no region server opens the table. */
interface TableClass {
  name: string;
  /** The jar that the class is loaded from. Empty if the class is on HBase's class path. */
  jar: string;
}

/** The problems that a cluster's gateway finds with tables that are about to be created there. */
export interface SchemaDoubts {
  /** Java classes that the tables name and that the cluster's HBase does not have. */
  missingClasses: string[];
  /** Tables whose schema the cluster's masters would refuse. */
  refusedSchemas: RefusedSchema[];
  /** Families whose files the cluster's HDFS would refuse. */
  unmetStorage?: UnmetStorage[] | undefined;
}

const READERS = 8;

/** @param replaced tables of the cluster that the new ones replace */
export async function readSchemaDoubts(
  cluster: HBaseCluster,
  tables: readonly TableSchema[],
  replaced: readonly TableName[] = [],
): Promise<SchemaDoubts> {
  // Keep only the schema: recorded tables have further fields, such as all their regions.
  const schemas = tables.map(({ table, attributes, families }) => ({
    table,
    attributes,
    families: families.map(({ name, attributes: own }) => ({ name, attributes: own })),
  }));
  const [missingClasses, refusedSchemas, unmetStorage] = await Promise.all([
    findMissingClasses(cluster, schemas, replaced),
    cluster.findRefusedSchemas(schemas),
    findUnmetStorage(cluster, schemas),
  ]);
  return { missingClasses, refusedSchemas, unmetStorage };
}

/** Parses the table's coprocessor attributes, whose values have the form `<jar>|<class>|<priority>|<arguments>`. */
export function listCoprocessors({ attributes }: TableAttributes): TableClass[] {
  return Object.entries(attributes).flatMap(([key, value]) => {
    const [jar = '', name = ''] = value.split('|').map((part) => part.trim());
    return COPROCESSOR_ATTRIBUTE.test(key) && name !== '' ? [{ name, jar }] : [];
  });
}

export function getSplitPolicy({ attributes }: TableAttributes): string | undefined {
  return attributes['SPLIT_POLICY'] || undefined;
}

/**
 * Returns the table's schema as a migration restores it. Phoenix tables keep their coprocessors, since they do not work
 * without them.
 */
export function toTargetSchema<T extends TableAttributes>(
  table: T,
  choice: Parameters<typeof withCoprocessors>[1],
  target: Pick<ClusterFacts, 'defaultFs'>,
): T {
  const isOfPhoenix = listCoprocessors(table).some(({ name }) => name.startsWith('org.apache.phoenix.'));
  return isOfPhoenix ? table : withCoprocessors(table, choice, target);
}

/**
 * Removes the codec settings for compactions. They take precedence over `COMPRESSION`, so they would override the codec
 * that a request has chosen.
 */
const WITHOUT_COMPACTION_CODECS = {
  COMPRESSION_COMPACT: null,
  COMPRESSION_COMPACT_MAJOR: null,
  COMPRESSION_COMPACT_MINOR: null,
};

/** What the field `storage` of a request sets in each family. null removes an attribute. */
export function toStorageValues(storage: StorageSettings = {}): Record<string, string | null> {
  return {
    ...(storage.COMPRESSION !== undefined && WITHOUT_COMPACTION_CODECS),
    ...Object.fromEntries(Object.entries(storage).map(([setting, value]) => [setting, String(value)])),
  };
}

export function withStorage<T extends TableDescription>(table: T, storage: StorageSettings | undefined): T {
  const values = toStorageValues(storage);
  const familyAttributes = Object.fromEntries(table.families.map(({ name }) => [name, values]));
  return withSettings(table, { familyAttributes });
}

/** Settings of a table or a family whose value is a class that a region loads when it opens. */
const CLASS_SETTING =
  /^(FLUSH_POLICY|hbase\.regionserver\.(flush\.policy|region\.split\.policy|memstore\.class)|hbase\.hstore\.(engine|defaultengine\.\w+)\.class)$/;

type Families = { families?: readonly TableAttributes[] };

/** The classes that a table names beside its coprocessors and its `SPLIT_POLICY`. */
export function listClassSettings(table: TableAttributes & Families): { setting: string; name: string }[] {
  const entries = [table, ...(table.families ?? [])].flatMap(({ attributes }) => Object.entries(attributes));
  return entries.flatMap(([setting, name]) => (CLASS_SETTING.test(setting) && name !== '' ? [{ setting, name }] : []));
}

function listClasses(table: TableAttributes & Families): TableClass[] {
  const names = [getSplitPolicy(table) ?? [], listClassSettings(table).map(({ name }) => name)].flat();
  return [...listCoprocessors(table), ...names.map((name) => ({ name, jar: '' }))];
}

/** Returns the codecs that a table needs, other than those built into Java. */
export function listCodecs({ families = [] }: Families): string[] {
  const codecs = families.flatMap(({ attributes }) =>
    Object.entries(attributes).flatMap(([key, value]) =>
      /^COMPRESSION(_COMPACT\w*)?$/.test(key) ? [value.toUpperCase()] : [],
    ),
  );
  return [...new Set(codecs)].filter((codec) => codec !== 'NONE' && codec !== 'GZ');
}

/**
 * Returns the codecs of these tables that the cluster lacks. A codec counts as available if an open table of the
 * cluster uses it, even if the gateway cannot load it.
 */
export async function findMissingCodecs(cluster: HBaseCluster, tables: readonly Families[]): Promise<string[]> {
  const codecs = [...new Set(tables.flatMap(listCodecs))];
  const lacking = codecs.length === 0 ? [] : await cluster.findMissingCodecs(codecs);
  if (lacking.length === 0) return [];
  const used = new Set((await listOpen(cluster, [])).flatMap(listCodecs));
  return lacking.filter((codec) => !used.has(codec));
}

/**
 * Returns the classes of these tables that a cluster's region servers lack, as far as its gateway can tell. A class
 * that the gateway lacks is still not returned in two cases:
 * - An enabled table of the cluster loads the class. A site may install a class on the servers alone.
 * - One of the `replaced` tables names the class, so the new table adds no risk.
 *
 * In both cases the jar must match as well as the class name.
 */
async function findMissingClasses(
  cluster: HBaseCluster,
  tables: readonly TableAttributes[],
  replaced: readonly TableName[],
): Promise<string[]> {
  const classes = tables.flatMap(listClasses);
  const onPath = new Set(classes.filter(({ jar }) => jar === '').map(({ name }) => name));
  const lacking = onPath.size === 0 ? [] : await cluster.findMissingClasses([...onPath]);
  const missing = [...lacking.map((name) => ({ name, jar: '' })), ...(await findLostJars(cluster, classes))];
  if (missing.length === 0) return [];
  const loaded = new Set((await listOpen(cluster, replaced)).flatMap(listClasses).map(toKey));
  return [...new Set(missing.filter((one) => !loaded.has(toKey(one))).map(({ name }) => name))];
}

const toKey = ({ name, jar }: TableClass): string => `${jar}|${name}`;

/**
 * Returns the classes whose jar is missing from the path in the descriptor. A table that was copied to another cluster
 * still names the old path.
 */
async function findLostJars(cluster: HBaseCluster, classes: readonly TableClass[]): Promise<TableClass[]> {
  const byJar = Map.groupBy(
    classes.filter(({ jar }) => jar !== ''),
    ({ jar }) => jar,
  );
  if (byJar.size === 0) return [];
  const facts = await cluster.readFacts();
  const lost = await inParallel({ items: [...byJar], limit: READERS }, async ([jar, loadedFrom]) =>
    !isElsewhere(jar, facts) && (await hasFiles(cluster.files, jar)) ? [] : loadedFrom,
  );
  return lost.flat();
}

/** Whether the jar is on another cluster's HDFS, which may be switched off by the time a region server restarts. */
function isElsewhere(jar: string, { defaultFs, rootDir }: Pick<ClusterFacts, 'defaultFs' | 'rootDir'>): boolean {
  const [hdfs] = /^hdfs:\/\/[^/]+/.exec(jar) ?? [];
  return hdfs !== undefined && ![defaultFs, rootDir].some((uri) => `${uri}/`.startsWith(`${hdfs}/`));
}

/** HBase also accepts a folder of jars or a glob pattern. For a pattern, its folder is checked. */
async function hasFiles(files: HBaseCluster['files'], jar: string): Promise<boolean> {
  try {
    return (await files.measure(jar.replace(/\/[^/]*[*?[{].*$/, ''))).files > 0;
  } catch (error) {
    // If the file system does not answer, the region servers cannot load the jar either. An SSH error proves nothing,
    // and is thrown.
    if (!(error instanceof Failure) || error.code.startsWith('ssh.')) throw error;
    return false;
  }
}

async function listOpen(cluster: HBaseCluster, replaced: readonly TableName[]): Promise<TableDescription[]> {
  const tables = (await cluster.listTables()).filter((table) => !isHBaseTable(table));
  const found = await inParallel({ items: tables, limit: READERS }, (table) => cluster.readTable(table));
  return found.filter((one) => one !== undefined).filter(({ table, enabled }) => enabled || replaced.includes(table));
}

export interface CopyDoubts extends SchemaDoubts {
  missingCodecs: string[];
}

/** Checks the copies of a migration, with the storage settings of its request. */
export async function readCopyDoubts(
  target: HBaseCluster,
  schemas: readonly TableDescription[],
  storage: StorageSettings | undefined,
): Promise<CopyDoubts> {
  const chosen = schemas.map((schema) => withStorage(schema, storage));
  // The target also needs the source's codecs, since the copied files keep their compression until they are compacted.
  const [doubts, missingCodecs] = await Promise.all([
    readSchemaDoubts(target, chosen),
    findMissingCodecs(target, [...schemas, ...chosen]),
  ]);
  return { ...doubts, missingCodecs };
}
