import { splitTableName } from '../../../workflows/contract/names.ts';
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { plural, toIso } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { describeWhereabouts, wasLeftStale } from '../../../workflows/contract/whereabouts.ts';
import { shipsTo } from '../../other-peers/receivers.ts';
import { isLabelledCopy } from '../../facts/stale-copy.ts';
import { withStorage } from '../../facts/table-classes.ts';
import type { PeerInfo, TableDescription } from '../../hbase/cluster.ts';
import { listShippedFamilies } from '../../hbase/peer-match.ts';
import { findingIf, type PreflightFacts, type SideFacts, type TableFacts } from '../../facts/facts.ts';
import { findSettingDifferences } from '../../hbase/table-settings.ts';
import { findTargetDifferences, findVisibleDifferences, isAdopted, isEarlierCopy } from '../planning/target-schema.ts';
import { describeDifferences, listOwnLimits } from './describe-settings.ts';
import { judgeAdoption, judgeFeedingPeers, listObstacles } from './judge-adoption.ts';
import { judgeEmptyTable } from './judge-empty-table.ts';

type FoundTable = TableFacts & { target: TableDescription };

/** Checks what already exists on the target, which a run never changes without reporting it. */
export function judgeTarget(facts: PreflightFacts): PreflightFinding[] {
  return [
    ...judgeNamespaces(facts),
    ...facts.tables.flatMap((table) => judgeExisting(table, facts)),
    ...judgeFeedingPeers(facts),
    ...judgeStorage(facts),
  ];
}

function judgeNamespaces({ tables, source, target }: PreflightFacts): PreflightFinding[] {
  const wanted = new Set(tables.map(({ table }) => splitTableName(table).namespace));
  const missing = [...wanted].filter((namespace) => !target.namespaces.includes(namespace));
  return missing.map((namespace) =>
    preflightFinding('namespace.created', {
      cluster: target.name,
      message: `Namespace ${namespace} does not exist on ${target.name} and will be created, with its properties on ${source.name}.`,
    }),
  );
}

function judgeExisting({ target, ...rest }: TableFacts, facts: PreflightFacts): PreflightFinding[] {
  if (!target) return [];
  const found = { ...rest, target };
  const { table } = found;
  const cluster = facts.target.name;
  if (isEarlierCopy(found, facts)) return [toEarlierCopy(found, cluster), ...judgeKept(found, facts)];
  const use = findOtherRun(found, cluster) ?? (target.hasRows ? findClients(found, facts) : undefined);
  if (use !== undefined) {
    const message = `${table} on ${cluster} is neither overwritten nor adopted: ${use}.`;
    return [preflightFinding('target.in-use', { table, cluster, message })];
  }
  if (!target.hasRows) return judgeEmptyTable(found, facts);
  if (!isAdopted(found, facts)) return [toHasData(found, facts)];
  const adoption = judgeAdoption(found, facts);
  return adoption.level === 'error' ? [adoption] : [adoption, ...judgeKept(found, facts)];
}

function findOtherRun({ table, whereabouts }: FoundTable, cluster: string): string | undefined {
  const found = whereabouts?.target;
  if (found === undefined || found.state === 'stale' || found.state === 'moved') return undefined;
  return found.run && describeWhereabouts(table, cluster, found);
}

/** Returns a reason to believe that clients use the target's table, so that its rows are not merely a copy. */
function findClients({ table, source, target, whereabouts }: FoundTable, facts: PreflightFacts): string | undefined {
  const [from, to] = [facts.source, facts.target];
  const here = whereabouts?.source;
  if (here && (here.state === 'moved' || wasLeftStale(here)))
    return `clients may use it there, since ${describeWhereabouts(table, from.name, here)}`;
  const back = findPeer(target, { from: to, to: from });
  if (back) return `peer ${back.id} ships it from there to ${from.name}, so clients may write to it on ${to.name}`;
  const writes = facts.targetWritesPerSecond?.[table];
  // If a peer ships the table, its writes prove nothing: region counters also count replicated writes.
  if (writes === undefined || findPeer(source, { from, to })) return undefined;
  return `it gets ${plural(writes, 'write')} a second, and no peer of ${from.name} ships them`;
}

function findPeer(
  { table, families: all }: TableDescription,
  { from, to }: Record<'from' | 'to', SideFacts>,
): PeerInfo | undefined {
  const families = all.filter(({ scope }) => scope !== 0).map(({ name }) => name);
  const toOther = from.facts.peers.filter((peer) => shipsTo(peer, to.facts));
  return toOther.find((peer) => listShippedFamilies(peer, { table, families }).length > 0);
}

function toEarlierCopy({ table, target, staleCopy }: FoundTable, cluster: string): PreflightFinding {
  if (!target.hasRows) {
    const message = `${table} on ${cluster} is the copy of an earlier run, and empty. It is compared, and gets the rows of the source.`;
    return preflightFinding('target.earlier-copy', { level: 'info', table, cluster, message, fix: 'Nothing to do.' });
  }
  const loss =
    staleCopy && target.enabled
      ? 'No cell of it is newer than its label; what clients have written to it with an older timestamp is lost.'
      : 'What clients have written to the copy is lost.';
  const message = `${table} on ${cluster} is the copy of an earlier run, so nothing is copied. It is compared, and each row that differs is made equal to the source. ${loss}`;
  return preflightFinding('target.earlier-copy', { level: 'warn', table, cluster, message });
}

/**
 * Reports what an existing table keeps if it is not copied: its regions, its limits, and the settings that readers do
 * not notice.
 */
function judgeKept({ table, source, target }: FoundTable, facts: PreflightFacts): PreflightFinding[] {
  const { storage } = facts.request;
  const planned = { source: withStorage(source, storage), target: withStorage(target, storage) };
  const tuning = findTargetDifferences(planned, facts);
  const kept = [
    ...(target.regions === source.regions ? [] : [`its ${plural(target.regions, 'region')}`]),
    ...listOwnLimits(table, facts),
    ...(tuning.length > 0 ? [`its settings: ${describeDifferences(tuning, facts)}`] : []),
  ];
  const cluster = facts.target.name;
  return findingIf(kept.length > 0, () =>
    preflightFinding('target.keeps-settings', {
      table,
      cluster,
      message: `${table} on ${cluster} keeps ${kept.join(', ')}.`,
    }),
  );
}

function toHasData(found: FoundTable, facts: PreflightFacts): PreflightFinding {
  const { table, target } = found;
  const [from, cluster] = [facts.source.name, facts.target.name];
  const stale = isLabelledCopy(target) ? ` It is labelled as a stale copy, but ${describeStale(found, facts)}.` : '';
  return preflightFinding('target.has-data', {
    table,
    cluster,
    message: `${table} exists on ${cluster} and ${target.enabled ? 'has rows' : 'is disabled with stored files'}; it is never overwritten.${stale}`,
    fix:
      `${adviseTaking(found, facts)} If clients use it on ${cluster}, leave it out. ` +
      `Take a snapshot before any drop, which deletes all its rows, also those that ${from} lacks, and its permissions and quotas.`,
  });
}

/** Advises `--adopt`, which takes over the existing table, only if the preflight would accept that. */
function adviseTaking(found: FoundTable, facts: PreflightFacts): string {
  const from = facts.source.name;
  if (isLabelledCopy(found.target) && found.staleCopy?.isUnwritten !== false)
    return `Give it the schema and the state that it has on ${from}, so that the run continues from it.`;
  const obstacles = listObstacles(found, facts);
  if (obstacles.length > 0) return `It cannot be adopted as it is: ${obstacles.join('; ')}.`;
  const adopt = [...(facts.request.adopt ?? []), found.table].join(',');
  return `If it is a copy of ${from} that no client writes to, adopt it: --adopt ${toShellWord(adopt)}.`;
}

/**
 * Says why the run cannot continue from a table that is labelled as a stale copy. `staleCopy` says whether someone has
 * written to the copy. It is absent in a standing replication, which accepts such writes and does not look for them.
 */
function describeStale(found: FoundTable, facts: PreflightFacts): string {
  const { staleCopy: copy } = found;
  if (copy === undefined || copy.isUnwritten) {
    const differences = describeDifferences(findVisibleDifferences(found, facts), facts);
    return `its schema or its state is not that of the source any more${differences && `: ${differences}`}`;
  }
  return copy.sinceMs === undefined
    ? 'the file of its descriptor, which says since when, cannot be listed'
    : `someone has written to it since ${toIso(copy.sinceMs)}`;
}

function judgeStorage(facts: PreflightFacts): PreflightFinding[] {
  const { request, tables, target } = facts;
  const isChanged = (table: TableDescription): boolean =>
    findSettingDifferences(table, withStorage(table, request.storage)).length > 0;
  const changed = tables.filter((one) => isChanged(one.target?.hasRows ? one.target : one.source));
  const settings = Object.entries(request.storage ?? {}).map(([setting, value]) => `${setting} ${value}`);
  return findingIf(changed.length > 0, () =>
    preflightFinding('storage.changed', {
      cluster: target.name,
      message:
        `On ${target.name} every family of ${changed.map(({ table }) => table).join(', ')} gets ${settings.join(', ')}. ` +
        'New files are written that way. The files that exist change at their next compaction.',
    }),
  );
}
