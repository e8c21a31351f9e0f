import { NOT_TRIED } from '../../workflows/contract/findings.ts';
import type { RestoreFinding } from '../../workflows/contract/restore-codes.ts';
import { formatBytes, formatSome } from '../../workflows/contract/quantities.ts';
import type { CopyTablesRequest } from '../../workflows/contract/table-copy/requests/copy-tables.ts';
import { type TableCopyFinding, copyFinding } from '../../workflows/contract/table-copy/finding-codes.ts';
import type { TableName } from '../../workflows/contract/names.ts';
import { describeWhereabouts, wasLeftStale, type Whereabouts } from '../../workflows/contract/whereabouts.ts';
import type { Side } from '../../workflows/contract/run.ts';
import { namePorts } from '../facts/closed-ports.ts';
import { findingIf, type SizedTable } from '../facts/facts.ts';
import { judgeStateStore } from '../facts/judge-side.ts';
import type { SchemaDoubts } from '../facts/table-classes.ts';
import type {
  ClusterFacts,
  FamilyDescription,
  PeeredFacts,
  ProbedPort,
  Surroundings,
  TableDescription,
} from '../hbase/cluster.ts';
import { isYarn } from '../hbase/map-reduce.ts';
import { listShippedFamilies } from '../hbase/peer-match.ts';
import type { TableSchema } from '../hbase/surroundings.ts';
import { isTooOld, describeTooOld } from '../hbase/versions.ts';
import { describeHiddenLabels } from '../comparing/hidden-cells.ts';
import { hasForeignDigit, judgeCloneName, describeTooLong } from '../names/clone-limits.ts';
import { judgePhoenixCells } from '../restoring/judge-phoenix-cells.ts';
import { judgeNamespaces, judgeProtected } from '../restoring/judge-return.ts';
import { formatAddFamilies, toWritableFix } from '../restoring/receiving-fixes.ts';
import { findUncarried, judgeNewSchemas, toNewSchema, toUncarriedFix } from '../restoring/recreate-table.ts';
import { toSavedSurroundings } from '../restoring/omissions/arrival.ts';
import { judgeNarrowerFamilies, judgeTags } from '../restoring/omissions/judge-cells.ts';
import { judgeSurroundings } from '../restoring/omissions/judge-surroundings.ts';

export interface TableToCopy {
  source: SizedTable;
  as: TableName;
  /** The existing table with that name on the target, if any. */
  found: (TableDescription & { hasRows: boolean }) | undefined;
  whereabouts?: Record<Side, Whereabouts | undefined>;
  /** The request names a range of rows, and the source is known to have none in it. */
  isRangeEmpty?: boolean;
}

export interface CopyFacts {
  request: CopyTablesRequest;
  facts: { source: ClusterFacts; target: PeeredFacts };
  namespaces: string[];
  closedPorts: ProbedPort[];
  protectedClusters: string[];
  otherClusters: string[];
  tables: TableToCopy[];
  /** Possible schema problems of the tables that the copy creates. */
  doubts: SchemaDoubts;
  /** The permissions, quotas and groups of the tables, by their names on each side. */
  surroundings: Record<Side, Surroundings>;
}

/** Every reason why these tables should not be copied there, before anything is written. Pure. */
export function judgeCopy(known: CopyFacts): (TableCopyFinding | RestoreFinding)[] {
  const { request, tables, facts } = known;
  const cluster = request.target;
  const place = { cluster, version: facts.target.version };
  return [
    ...judgeProtected({ ...known, cluster }),
    ...judgeStateStore({ name: cluster, facts: facts.target }),
    ...judgeNamespaces({ ...known, cluster }),
    ...judgeClusters(known),
    ...judgeWay(known),
    ...judgeNewSchemas(listCreated(tables), known.doubts, place),
    ...judgeHiddenCells(known),
    ...judgeOmissions(known),
    ...tables.flatMap((table) => [
      ...judgeName(table, known),
      ...judgeWhereabouts(table, known),
      ...judgePhoenixCells({ ...table, from: table.source }, cluster),
      ...(table.found ? judgeExisting(table, known) : judgeAbsent(table, known)),
    ]),
  ];
}

/**
 * Only a superuser may write ACLs and labels, and the numbers of labels differ between clusters (HB154). Most versions
 * of CopyTable drop the tags of a family that it renames.
 */
export function keepsTags({ request, surroundings: { source } }: CopyFacts): boolean {
  return !source.hasGrants && !source.hasLabels && request.families.every(({ name, as }) => name === as);
}

function judgeHiddenCells({ request, surroundings }: CopyFacts): TableCopyFinding[] {
  const sides = request.compare === 'none' ? (['source'] as const) : (['source', 'target'] as const);
  const hiding = new Set(sides.flatMap((side) => (surroundings[side].hidesLabeledCells ? request[side] : [])));
  return [...hiding].map((cluster) => copyFinding('cells.hidden', { cluster, message: describeHiddenLabels(cluster) }));
}

function judgeOmissions(known: CopyFacts): (TableCopyFinding | RestoreFinding)[] {
  const { request, tables, facts, namespaces, surroundings } = known;
  const cluster = request.target;
  const arriving = tables.map(({ source, as, found }) => ({
    from: source.table,
    as,
    isNew: found === undefined,
    families: listCopied(source, request),
    saved: toSavedSurroundings(surroundings.source, [source.table]),
  }));
  const empty = tables.filter(({ isRangeEmpty }) => isRangeEmpty).map(({ source }) => source.table);
  return [
    ...judgeSurroundings(arriving, { cluster, facts: facts.target, namespaces, surroundings: surroundings.target }),
    ...judgeTags([surroundings.source], cluster),
    ...tables.flatMap(({ source, as, found }) =>
      judgeNarrowerFamilies(listCopiedFamilies(source, request), { cluster, table: as, found: found?.families ?? [] }),
    ),
    ...findingIf(empty.length > 0, () =>
      copyFinding('copy.no-rows', {
        cluster: request.source,
        message: `No row of ${formatSome(empty)} is in the range, so no row is copied from there.`,
      }),
    ),
  ];
}

/** The copied families under their new names, with the versions that are copied of each. */
function listCopiedFamilies(source: SizedTable, request: CopyTablesRequest): FamilyDescription[] {
  return listCopied(source, request).flatMap(({ name, as }) =>
    source.families
      .filter((family) => family.name === name)
      .map((family) => ({ ...family, name: as, maxVersions: Math.min(family.maxVersions, request.versions) })),
  );
}

/** The schemas of the tables that the copy creates. */
export function listCreated(tables: readonly TableToCopy[]): TableSchema[] {
  return tables.filter(({ found }) => found === undefined).map(({ as, source }) => toNewSchema(as, source));
}

function judgeClusters({ request, facts, tables }: CopyFacts): TableCopyFinding[] {
  const { source, target } = request;
  const bytes = tables.reduce((sum, table) => sum + table.source.sizeBytes, 0);
  const neededBytes = bytes * Number(facts.target.settings['dfs.replication'] ?? 3);
  const freeBytes = facts.target.freeBytes ?? Infinity;
  const old = (['source', 'target'] as const).filter((side) => isTooOld(facts[side].version));
  return [
    ...old.map((side) =>
      copyFinding('copy.too-old', {
        cluster: request[side],
        message: describeTooOld(request[side], facts[side].version),
        fix: `Upgrade ${request[side]} to the newest 1.x or 2.x release first. ${NOT_TRIED}`,
      }),
    ),
    ...findingIf(facts.source.settings['hbase.snapshot.enabled'] === 'false', () =>
      copyFinding('copy.no-snapshots', {
        cluster: source,
        message: `hbase.snapshot.enabled is false on ${source}, and each copy reads a snapshot.`,
      }),
    ),
    ...findingIf(freeBytes < neededBytes, () =>
      copyFinding('copy.disk', {
        cluster: target,
        message: `${target} has ${formatBytes(freeBytes)} free; the whole tables need ${formatBytes(neededBytes)}.`,
      }),
    ),
  ];
}

function judgeWay({ request, facts, closedPorts }: CopyFacts): TableCopyFinding[] {
  const { source, target, fromMs, allCells } = request;
  return [
    ...findingIf(closedPorts.length > 0, () =>
      copyFinding('copy.unreachable', {
        cluster: source,
        message: `From the gateway of ${source}, ${target} does not answer at ${namePorts(closedPorts)}.`,
        fix: `Let every server of ${source} that runs mappers resolve these names and reach these ports.`,
      }),
    ),
    ...findingIf(!isYarn(facts.source), () =>
      copyFinding('copy.local-jobs', {
        cluster: source,
        message: `MapReduce is local on ${source}: one mapper at a time copies, on the gateway, and "mappers" has no effect.`,
      }),
    ),
    ...findingIf(fromMs !== undefined, () =>
      copyFinding('copy.increment', {
        cluster: source,
        message: `Whatever was written with timestamps before "from" is missing, and ${allCells ? 'each delete that a compaction has removed' : 'every delete'}.`,
      }),
    ),
  ];
}

function judgeName({ source: { table } }: TableToCopy, { request, facts }: CopyFacts): TableCopyFinding[] {
  const isTooLong = judgeCloneName({ table }, facts.source) === 'too-long';
  const why = isTooLong ? describeTooLong(table) : 'has digits in its name that are not 0 to 9';
  return findingIf(isTooLong || hasForeignDigit(table), () =>
    copyFinding('copy.name', {
      cluster: request.source,
      table,
      message: `${table} ${why}: HBase cannot clone a snapshot of it.`,
    }),
  );
}

/**
 * Reports tables that clients do not use, on either side (H69). Copied cells keep their timestamps, so copying from an
 * outdated table can bring back what clients have deleted since.
 */
function judgeWhereabouts({ source, as, found, whereabouts }: TableToCopy, { request }: CopyFacts): TableCopyFinding[] {
  return (['source', 'target'] as const).flatMap((side) => {
    const here = whereabouts?.[side];
    if (here === undefined || !(here.state === 'moved' || here.state === 'arriving' || wasLeftStale(here))) return [];
    const doubt = here.state === 'in-use' ? 'may' : 'do';
    const [table, cluster] = [side === 'source' ? source.table : as, request[side]];
    const isMixed = side === 'source' && found?.hasRows === true;
    const effect = side === 'source' ? 'The copy lacks their newer writes' : 'They will not see what is copied';
    const risk = isMixed ? `, and can bring rows back that were deleted in ${as} on ${request.target}` : '';
    return copyFinding('copy.not-in-use', {
      level: isMixed ? 'warn' : 'info',
      table,
      cluster,
      message: `Clients ${doubt} not use ${table} on ${cluster}: ${describeWhereabouts(table, cluster, here)}. ${effect}${risk}.`,
    });
  });
}

function judgeExisting(table: TableToCopy, known: CopyFacts): TableCopyFinding[] {
  const { source, as } = table;
  const { request, facts } = known;
  if (source.table !== as || facts.source.clusterId !== facts.target.clusterId)
    return [...judgeContent(table, known), ...judgePeers(table, known)];
  return [
    copyFinding('copy.same-table', {
      cluster: request.target,
      table: as,
      message: `${request.source} and ${request.target} are one cluster, so ${as} would be copied to itself.`,
    }),
  ];
}

function judgeContent({ source, as, found, whereabouts }: TableToCopy, { request }: CopyFacts): TableCopyFinding[] {
  if (!found) return [];
  const about = { cluster: request.target, table: as };
  const there = new Set(found.families.map(({ name }) => name));
  const missing = listCopiedFamilies(source, request).filter(({ name }) => !there.has(name));
  return [
    ...findingIf(found.hasRows && !request.intoExisting, () =>
      copyFinding('copy.has-data', {
        ...about,
        message: `${as} on ${request.target} holds rows.`,
      }),
    ),
    ...findingIf(!found.enabled || found.readOnly, () =>
      copyFinding('copy.not-writable', {
        ...about,
        message: `${as} on ${request.target} is ${found.enabled ? 'READONLY' : 'disabled'}.`,
        fix:
          whereabouts?.target?.state === 'moved'
            ? `Leave its fence: clients use ${whereabouts.target.to}. Copy to that cluster, or give another name with "as" (--suffix or --into-namespace).`
            : toWritableFix(found, request.target),
      }),
    ),
    ...findingIf(missing.length > 0, () =>
      copyFinding('copy.family', {
        ...about,
        message: `${as} on ${request.target} has no family ${missing.map(({ name }) => name).join(', ')}.`,
        fix: `Copy only the others with "families" (--families), or ${formatAddFamilies(missing, about)}`,
      }),
    ),
    ...findingIf(found.hasRows, () =>
      copyFinding('copy.exists', {
        ...about,
        message: `${as} holds rows: newer cells and delete markers in it hide what is copied, since timestamps are kept.`,
      }),
    ),
  ];
}

function judgePeers({ source, as, found }: TableToCopy, { request, facts }: CopyFacts): TableCopyFinding[] {
  const scoped = new Set(found?.families.filter(({ scope }) => scope !== 0).map(({ name }) => name));
  const families = listCopied(source, request).flatMap((family) => (scoped.has(family.as) ? [family.as] : []));
  const peers = facts.target.peers.filter((peer) => listShippedFamilies(peer, { table: as, families }).length > 0);
  return findingIf(peers.length > 0, () =>
    copyFinding('copy.replicated', {
      cluster: request.target,
      table: as,
      message: `Peer ${peers.map(({ id }) => id).join(', ')} of ${request.target} replicates ${as}, and ships what is copied.`,
    }),
  );
}

function judgeAbsent({ source, as }: TableToCopy, { request, facts }: CopyFacts): TableCopyFinding[] {
  const schema = { ...source, families: listCopiedFamilies(source, request) };
  const uncarried = findUncarried(schema);
  const about = { cluster: request.target, table: as };
  return [
    ...findingIf(request.fromMs !== undefined && request.intoExisting, () =>
      copyFinding('copy.no-base', {
        ...about,
        message: `${as} does not exist on ${request.target}, so it would be created with nothing but the cells since "from".`,
        fix: `Copy the whole of ${source.table} first, without "from" (--from). An earlier copy of it may have failed.`,
      }),
    ),
    ...findingIf(uncarried.length > 0, () =>
      copyFinding('copy.attributes', {
        ...about,
        message: `${as} is created without these settings of ${source.table}: ${uncarried.join(', ')}.`,
        ...toUncarriedFix(as, schema, { cluster: request.target, peers: facts.target.peers }),
      }),
    ),
  ];
}

/** Each family of the source with its name on the target. */
export function listCopied(
  { families }: Pick<TableDescription, 'families'>,
  request: Pick<CopyTablesRequest, 'families'>,
): { name: string; as: string }[] {
  return request.families.length > 0 ? request.families : families.map(({ name }) => ({ name, as: name }));
}
