import type { TableDescription, TableChange } from '../hbase/cluster.ts';
import { FOREVER_SECONDS } from '../hbase/table-verbs.ts';

/** No compaction purges a delete or a cell, and no split leaves references that a snapshot could not be taken of. */
export const QUIET_ATTRIBUTES = {
  COMPACTION_ENABLED: 'false',
  SPLIT_POLICY: 'org.apache.hadoop.hbase.regionserver.DisabledRegionSplitPolicy',
} as const;

/** What a table lacks until what is read of it is what its files hold; undefined when nothing. */
export function findUnquiet(
  { families, readOnly, attributes }: TableDescription,
  keepTtl = false,
): TableChange | undefined {
  const isQuiet = Object.entries(QUIET_ATTRIBUTES).every(([name, value]) => attributes[name] === value);
  const isPlain = families.every(({ scope, ttlSeconds }) => scope === 0 && (keepTtl || ttlSeconds === FOREVER_SECONDS));
  if (isQuiet && isPlain && !readOnly) return undefined;
  return {
    readOnly: false,
    scopes: Object.fromEntries(families.map(({ name }) => [name, 0])),
    ...(keepTtl ? {} : { ttlSeconds: Object.fromEntries(families.map(({ name }) => [name, FOREVER_SECONDS])) }),
    attributes: { ...QUIET_ATTRIBUTES },
  };
}
