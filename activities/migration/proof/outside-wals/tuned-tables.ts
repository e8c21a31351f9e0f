import { digestOf } from '../../../digest.ts';
import { parseDescriptorFile, type TableLineage } from '../../../facts/table-lineage.ts';
import type { TableDescription } from '../../../hbase/cluster.ts';
import { getSchemaDigest } from '../../../hbase/schema-digest.ts';

/** These say how cells are stored, cached, compacted and split into regions. Any other attribute may change which cells there are. */
export const TUNING: ReadonlySet<string> = new Set([
  'BLOCKCACHE',
  'BLOCKSIZE',
  'COMPACTION_ENABLED',
  'IN_MEMORY',
  'MAX_FILESIZE',
  'MEMSTORE_FLUSHSIZE',
  'MERGE_ENABLED',
  'NORMALIZATION_ENABLED',
  'PREFETCH_BLOCKS_ON_OPEN',
  'SPLIT_ENABLED',
  'SPLIT_POLICY',
]);
const UNTUNED_FAMILY = { compression: '', dataBlockEncoding: '', bloomFilter: '' };

/** A table at one time, as far as a proof depends on it. */
export interface SeenTable {
  lineage: TableLineage;
  /** The result of `digestUntuned`. Records of 0.3.0 and earlier lack it. */
  untuned?: string | undefined;
}

/** The digest of a description without its tuning. */
export function digestUntuned(table: TableDescription): string {
  const { readOnly } = table;
  const attributes = withoutTuning(table.attributes);
  const families = table.families.map((one) => ({
    ...one,
    ...UNTUNED_FAMILY,
    attributes: withoutTuning(one.attributes),
  }));
  const scopes = Object.fromEntries(families.map(({ name, scope }) => [name, scope]));
  // The digest of a schema leaves out what may differ between two clusters, such as the time for which deletes are kept.
  return digestOf({ schema: getSchemaDigest({ ...table, attributes, families }), attributes, scopes, readOnly });
}

function withoutTuning(attributes: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(attributes).filter(([key]) => !TUNING.has(key)));
}

/**
 * Whether one `alter` has changed nothing but tuning. A restore needs a disable, which HBase 1.x does not record. Of two changes,
 * the first may have lowered a TTL for long enough to drop cells.
 */
export function isOnlyTuned(before: SeenTable, after: SeenTable): boolean {
  const [was, now] = [before.lineage, after.lineage];
  if (was.descriptorFile === undefined || now.descriptorFile === undefined) return false;
  const hasStayedEnabled = now.enabled === true && was.stateMs !== undefined && was.stateMs === now.stateMs;
  const changes = parseDescriptorFile(now.descriptorFile).number - parseDescriptorFile(was.descriptorFile).number;
  return hasStayedEnabled && changes === 1 && before.untuned !== undefined && before.untuned === after.untuned;
}
