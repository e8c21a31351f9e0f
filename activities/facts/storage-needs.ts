/** Finds the families whose files a cluster's HDFS cannot store. Their first flush would abort a region server (H115). */
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import type { SchemaChange } from '../../workflows/contract/operation.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { StorageNeed, StorageRefusal, TableSchema } from '../hbase/surroundings.ts';

const POLICY = 'STORAGE_POLICY';
/** A table or a family may have this one, and `STORAGE_POLICY` overrides it. */
const GENERAL_POLICY = 'hbase.hstore.block.storage.policy';
const REPLICAS = 'DFS_REPLICATION';
const ERASURE_CODING = 'ERASURE_CODING_POLICY';

export interface UnmetStorage extends StorageRefusal {
  table: TableName;
  family: FamilyName;
  need: StorageNeed;
}

/** Writes one probe file for each different need. Most tables have none. */
export async function findUnmetStorage(cluster: HBaseCluster, tables: readonly TableSchema[]): Promise<UnmetStorage[]> {
  const refusals = new Map<string, StorageRefusal | undefined>();
  const unmet: UnmetStorage[] = [];
  for (const { table, attributes, families } of tables) {
    for (const family of families) {
      const need = toNeed({ ...attributes, ...family.attributes });
      if (Object.keys(need).length === 0) continue;
      const key = JSON.stringify(need);
      if (!refusals.has(key)) refusals.set(key, await cluster.probeStorage(need));
      const refusal = refusals.get(key);
      if (refusal) unmet.push({ table, family: family.name, need, ...refusal });
    }
  }
  return unmet;
}

function toNeed(settings: Record<string, string>): StorageNeed {
  const policy = (settings[POLICY] ?? settings[GENERAL_POLICY] ?? 'HOT').trim().toUpperCase();
  const replicas = Number(settings[REPLICAS] ?? 0);
  const erasureCoding = settings[ERASURE_CODING];
  return {
    ...(policy !== 'HOT' && policy !== 'NONE' && { policy }),
    ...(replicas > 0 && { replicas }),
    ...(erasureCoding && { erasureCoding }),
  };
}

export function formatNeed({ policy, replicas, erasureCoding }: StorageNeed): string {
  const settings = Object.entries({ [POLICY]: policy, [REPLICAS]: replicas, [ERASURE_CODING]: erasureCoding });
  return settings.flatMap(([name, value]) => (value === undefined ? [] : `${name} ${value}`)).join(' and ');
}

/** Extends a table's change, so that these families of it get the cluster's usual storage. */
export function withUsualStorage(
  change: SchemaChange | undefined,
  unmet: readonly UnmetStorage[],
): SchemaChange | undefined {
  const refused = unmet.filter(({ isTried }) => isTried);
  if (refused.length === 0) return change;
  const families = refused.map(({ family, need: { policy, replicas } }) => {
    const usual = { ...(policy && { [POLICY]: 'HOT' }), ...(replicas && { [REPLICAS]: null }) };
    return [family, { ...change?.familyAttributes?.[family], ...usual }] as const;
  });
  const isCoded = refused.some(({ need }) => need.erasureCoding !== undefined);
  return {
    ...change,
    attributes: { ...change?.attributes, ...(isCoded && { [ERASURE_CODING]: null }) },
    familyAttributes: { ...change?.familyAttributes, ...Object.fromEntries(families) },
  };
}
