import type { CarriedGrant, CarriedLimits } from '../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster, Quota } from '../hbase/cluster.ts';

/** What HBase deletes with a table, and can be set again (HB97). */
export async function readLimits(cluster: HBaseCluster, table: TableName): Promise<CarriedLimits> {
  const { quotas, groups } = await cluster.readLimits([table]);
  const isOwn = (quota: Quota): quota is Required<Quota> =>
    quota.subject === `table ${table}` && quota.request !== undefined;
  return { quotas: quotas.filter(isOwn), group: groups.find(({ tables }) => tables.includes(table))?.name };
}

/** One change for each limit that the table does not have any more. */
export async function findLostLimits(
  cluster: HBaseCluster,
  table: TableName,
  { quotas = [], group, grants = [] }: CarriedLimits = {},
): Promise<(() => Promise<void>)[]> {
  if (quotas.length + grants.length === 0 && group === undefined) return [];
  const now = await cluster.readLimits([table]);
  const lost = quotas.filter(({ request }) => !now.quotas.some((quota) => quota.request === request));
  const isIn = now.groups.some(({ name, tables }) => name === group && tables.includes(table));
  const lacking = grants.filter((grant) => !now.grants.some((one) => isSameGrant(one, grant)));
  return [
    ...lost.map(
      ({ request }) =>
        () =>
          cluster.setQuota(request),
    ),
    ...(group === undefined || isIn ? [] : [() => cluster.moveToGroup(table, group)]),
    ...lacking.map((grant) => () => cluster.grant(grant)),
  ];
}

/** HBase has one entry for each user and place. */
export function isSameGrant(a: CarriedGrant, b: CarriedGrant): boolean {
  return a.subject === b.subject && a.user === b.user && a.family === b.family && a.qualifier === b.qualifier;
}

export async function setLimits(cluster: HBaseCluster, table: TableName, limits?: CarriedLimits): Promise<void> {
  for (const setAgain of await findLostLimits(cluster, table, limits)) await setAgain();
}
