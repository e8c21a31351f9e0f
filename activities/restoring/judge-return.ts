import { type FamilyName, splitTableName, type TableName } from '../../workflows/contract/names.ts';
import type { RestoreFinding } from '../../workflows/contract/restore-codes.ts';
import { findingIf } from '../facts/facts.ts';
import type { PeeredFacts, TableDescription } from '../hbase/cluster.ts';
import { listShippedFamilies } from '../hbase/peer-match.ts';
import { formatReplicate } from '../replication/scope-command.ts';
import { toRecordedScope } from './restored-scopes.ts';

/** A table that comes back, and what has its name now. */
export interface ReturningTable {
  as: TableName;
  /** Its name in the backup, or that of the table that the snapshot was taken of. */
  from: TableName;
  schemaDigest: string;
  families: readonly { name: FamilyName; attributes: Record<string, string> }[];
  found: TableDescription | undefined;
}

/** Where it comes to, and from what. */
export interface ReturnPlace {
  cluster: string;
  facts: Pick<PeeredFacts, 'peers'>;
  overwrite: boolean;
  source: 'backup' | 'snapshot';
}

/** What is to be said about a table that comes back, wherever it was kept. Pure. */
export function judgeReturn(table: ReturningTable, place: ReturnPlace): RestoreFinding[] {
  return [...judgeExisting(table, place), ...judgePeers(table, place)];
}

export function judgeProtected({
  cluster,
  protectedClusters,
  otherClusters,
}: {
  cluster: string;
  protectedClusters: readonly string[];
  otherClusters: readonly string[];
}): RestoreFinding[] {
  const open = otherClusters.filter((name) => !protectedClusters.includes(name));
  return findingIf(protectedClusters.includes(cluster), () => ({
    code: 'cluster.protected',
    level: 'error',
    cluster,
    message: `${cluster} is protected in the clusters file, so nothing can be restored to it.`,
    fix: open.length === 0 ? 'Add another cluster to the clusters file.' : `Use another cluster: ${open.join(', ')}.`,
  }));
}

export function judgeNamespaces({
  tables,
  namespaces,
  cluster,
}: {
  tables: readonly { as: TableName }[];
  namespaces: readonly string[];
  cluster: string;
}): RestoreFinding[] {
  const wanted = new Set(tables.map(({ as }) => splitTableName(as).namespace));
  const missing = [...wanted].filter((namespace) => !namespaces.includes(namespace));
  return missing.map((namespace) => ({
    code: 'namespace.created',
    level: 'info',
    cluster,
    message: `Namespace ${namespace} does not exist on ${cluster} and will be created.`,
    fix: 'Nothing to do; create it yourself if it needs properties or quotas.',
  }));
}

/** @param forgotten by Phoenix's catalogue as it comes back */
export function judgeCatalogue(
  forgotten: readonly TableName[],
  { cluster, source }: Pick<ReturnPlace, 'cluster' | 'source'>,
): RestoreFinding[] {
  const names = forgotten.join(', ');
  return findingIf(forgotten.length > 0, () => ({
    code: 'restore.phoenix-forgotten',
    // Which tables the catalogue knew is written nowhere.
    level: 'warn',
    cluster,
    message: `Phoenix's catalogue on ${cluster} would be replaced by that of the ${source}, which may not know ${names}: then SQL would not find them any more.`,
    fix: 'Accept it if they were there when the catalogue was kept. Or restore the other tables alone: the pattern "*" takes no catalogue.',
  }));
}

function judgeExisting(
  { as, from, found, schemaDigest }: ReturningTable,
  { cluster, overwrite, source }: ReturnPlace,
): RestoreFinding[] {
  if (!found) return [];
  const about = { cluster, table: as };
  const inPlace = as === from;
  return [
    ...findingIf(!overwrite, () => ({
      ...about,
      code: 'restore.exists',
      level: 'error',
      message: `${as} exists on ${cluster}.`,
      fix: inPlace
        ? 'Set "overwrite": true, which keeps a snapshot of it, or give new names with "as".'
        : 'Give other names with "as", or drop the table first.',
    })),
    ...findingIf(overwrite && !inPlace, () => ({
      ...about,
      code: 'restore.other-name',
      level: 'error',
      message: `${as} exists on ${cluster}, and the ${source} is of ${from}: HBase can replace a table only by a ${source} of the same name.`,
      fix: `Drop ${as} first, or give other names with "as".`,
    })),
    ...findingIf(overwrite && inPlace && found.schemaDigest !== schemaDigest, () => ({
      ...about,
      code: 'restore.schema-differs',
      level: 'info',
      message: `${as} was altered since the ${source}; it gets back the schema it had then.`,
      fix: 'Nothing to do; if needed, alter it again after the restore.',
    })),
  ];
}

/** H50: what a restore brings is not in any WAL, while what clients write afterwards is shipped. */
function judgePeers({ as, found, families: kept }: ReturningTable, { facts, cluster }: ReturnPlace): RestoreFinding[] {
  const scoped = found
    ? found.families.filter(({ scope }) => scope !== 0)
    : kept.filter((family) => toRecordedScope(family) !== 0);
  const families = scoped.map(({ name }) => name);
  const peers = facts.peers.filter((peer) => listShippedFamilies(peer, { table: as, families }).length > 0);
  const ids = peers.map(({ id }) => id).join(', ');
  const about = { code: 'restore.replicated', level: 'warn', cluster, table: as } as const;
  if (peers.length === 0) return [];
  if (found) {
    const message = `Peer ${ids} of ${cluster} replicates ${as}: it ships later writes, but not the restored data.`;
    const fix = 'Copy the table to the other cluster afterwards, or accept that they differ.';
    return [{ ...about, message, fix }];
  }
  return [
    {
      ...about,
      message: `${as} is restored with REPLICATION_SCOPE 0. With its old scope, peer ${ids} of ${cluster} would ship it, and stop for all tables if the other cluster has no ${as}.`,
      fix: `Accept it. To replicate the table again, copy it to the other cluster, then: ${formatReplicate(as, families)}`,
    },
  ];
}
