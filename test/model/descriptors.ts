import { listCoprocessors } from '../../activities/facts/table-classes.ts';
import type { FamilyDescription, TableChange, TableDescription } from '../../activities/hbase/cluster.ts';
import { changeHolds } from './holds.ts';
import { hbaseFailed, type ClusterState, type FamilyState, type TableState } from './state.ts';
import { getSchemaDigest } from '../../activities/hbase/schema-digest.ts';
import { FILE_TRACKER } from '../../activities/restoring/fitted-schema.ts';

/** What a table's descriptor says, and how it is changed. */

export type Descriptor = Pick<TableState, 'families' | 'readOnly' | 'attributes' | 'holds'>;

/** HBase changes no part of a descriptor: all of it is written, as it was when the change was asked for. */
export function toChanged(state: ClusterState, found: TableState, change: TableChange): Descriptor {
  const families = new Map([...found.families].map(([name, family]) => [name, { ...family }]));
  const table = { name: found.name, readOnly: found.readOnly, attributes: { ...found.attributes }, families };
  if (change.readOnly !== undefined) table.readOnly = change.readOnly;
  for (const [name, scope] of Object.entries(change.scopes ?? {})) requireFamily(state, table, name).scope = scope;
  for (const [name, ttlSeconds] of Object.entries(change.ttlSeconds ?? {})) {
    requireFamily(state, table, name).ttlSeconds = ttlSeconds;
  }
  for (const [name, { VERSIONS, ...own }] of Object.entries(change.familyAttributes ?? {})) {
    const family = requireFamily(state, table, name);
    family.maxVersions = Number(VERSIONS ?? family.maxVersions);
    const kept = Object.entries({ ...family.attributes, ...own }).filter(
      (entry): entry is [string, string] => entry[1] !== null,
    );
    if (kept.length > 0 || family.attributes) family.attributes = Object.fromEntries(kept);
  }
  for (const name of change.dropFamilies ?? []) families.delete(requireFamily(state, table, name).name);
  for (const [key, value] of Object.entries(change.attributes ?? {})) {
    // A table without a tracker uses `DEFAULT` (HB184), so the model keeps only the names of other trackers.
    if (value === null || (key === FILE_TRACKER && value === 'DEFAULT')) delete table.attributes[key];
    else table.attributes[key] = value;
  }
  const { readOnly, attributes } = table;
  return { families, readOnly, attributes, holds: changeHolds(found.holds, change) };
}

export function listFamilies({ families }: Pick<TableState, 'families'>): string {
  return [...families.keys()].toSorted().join();
}

function requireFamily(state: ClusterState, table: Pick<TableState, 'name' | 'families'>, name: string): FamilyState {
  const family = table.families.get(name);
  if (!family) throw hbaseFailed(state, `InvalidFamilyOperationException: ${table.name} has no family ${name}`);
  return family;
}

export function describeTable(table: TableState): TableDescription {
  const families = [...table.families.values()].map(describeFamily);
  const described = {
    table: table.name,
    enabled: table.enabled,
    readOnly: table.readOnly,
    durability: table.durability,
    families,
    coprocessors: listCoprocessors(table).map(({ name }) => name),
    regions: table.regions.length,
    attributes: { ...table.attributes },
    ...(table.holds && { holds: table.holds }),
  };
  return { ...described, schemaDigest: getSchemaDigest(described) };
}

function describeFamily({ name, scope, maxVersions, ttlSeconds, attributes = {} }: FamilyState): FamilyDescription {
  return {
    name,
    scope,
    maxVersions,
    minVersions: Number(attributes['MIN_VERSIONS'] ?? 0),
    ttlSeconds,
    keepDeletedCells: attributes['KEEP_DELETED_CELLS'] ?? 'FALSE',
    compression: attributes['COMPRESSION'] ?? 'NONE',
    dataBlockEncoding: attributes['DATA_BLOCK_ENCODING'] ?? 'NONE',
    bloomFilter: attributes['BLOOMFILTER'] ?? 'ROW',
    mob: attributes['IS_MOB'] === 'true',
    ...(attributes['ENCRYPTION'] === undefined ? {} : { encryption: attributes['ENCRYPTION'] }),
    attributes: { ...attributes, REPLICATION_SCOPE: String(scope) },
  };
}

export const PURGE_HOLD_ATTRIBUTE = 'hbase.hstore.time.to.purge.deletes';
