import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { judgeClusterCoprocessors } from './judge-cluster-coprocessors.ts';
import { judgeGlobalGrants } from './judge-global-grants.ts';
import { judgeGrants } from './judge-grants.ts';
import { describeHiddenLabels } from '../../comparing/hidden-cells.ts';
import { findingIf, type PreflightFacts, type SideFacts } from '../../facts/facts.ts';
import { formatBytes } from '../../../workflows/contract/quantities.ts';
import { judgeMetrics } from '../../facts/judge-side.ts';
import { isBefore } from '../../hbase/versions.ts';
import { findLabelDifference } from '../../restoring/visibility-labels.ts';

/** Checks the configuration around the tables, which is not copied with them. */
export function judgeSurroundings(facts: PreflightFacts): PreflightFinding[] {
  return [
    ...judgeGrants(facts),
    ...judgeGlobalGrants(facts),
    ...judgeClusterCoprocessors(facts),
    ...judgeLabels(facts),
    ...judgeCodecs(facts),
    ...judgeSecurity(facts),
    ...judgeRenewer(facts),
    ...judgeEncryption(facts),
    ...judgeSpaceQuota(facts),
    ...judgeMetrics(facts.source),
    ...judgeUnlogged(facts.source),
    ...judgeUnread(facts),
  ];
}

function judgeLabels({ source, target, surroundings }: PreflightFacts): PreflightFinding[] {
  const { source: here, target: there } = surroundings;
  const hiding = [...(here.hidesLabeledCells ? [source.name] : []), ...(there.hidesLabeledCells ? [target.name] : [])];
  // Such a user does not see the labels either, so their numbers cannot be compared.
  if (hiding.length > 0)
    return hiding.map((cluster) =>
      preflightFinding('cells.hidden', { cluster, message: describeHiddenLabels(cluster) }),
    );
  if (!here.hasLabels) return [];
  const isUnread = [here, there].some(({ hasLabels, labels }) => hasLabels && labels === undefined);
  const difference = isUnread ? undefined : findLabelDifference(here.labels, there.labels);
  if (difference !== undefined) {
    const message = `The visibility labels of ${source.name} have other numbers on ${target.name}, so the wrong people could read the copied cells: ${difference}.`;
    return [preflightFinding('cells.labels-differ', { cluster: target.name, message })];
  }
  const numbers = isUnread ? 'Their numbers cannot be read, and must be' : 'Their numbers are';
  const message = `${source.name} has visibility labels. ${numbers} the same on ${target.name}. The labels of users are not copied.`;
  return [preflightFinding('cells.visibility-labels', { cluster: source.name, message })];
}

/**
 * Reports a replication codec that drops cell tags. Both clusters are checked, since the source sends edits with its
 * codec, and the target writes them with its own.
 */
function judgeCodecs({ source, target }: PreflightFacts): PreflightFinding[] {
  return [source, target].flatMap(({ name, facts: { settings } }) => {
    const codec = settings['hbase.replication.rpc.codec'] ?? '';
    return findingIf(codec !== '' && !codec.endsWith('WithTags'), () =>
      preflightFinding('cells.tags-lost', {
        cluster: name,
        message: `${name} replicates with ${codec}, which drops the ACL, the visibility and the TTL of each cell. The compare then finds these rows different.`,
      }),
    );
  });
}

function isSecure({ facts: { settings } }: SideFacts): boolean {
  return [settings['hbase.security.authentication'], settings['hadoop.security.authentication']].includes('kerberos');
}

function judgeSecurity({ source, target }: PreflightFacts): PreflightFinding[] {
  const secure = [source, target].filter(isSecure);
  const [first] = secure;
  if (first === undefined) return [];
  const realms = new Set(secure.map(realmOf));
  if (secure.length === 2 && realms.size === 1) {
    const isOld = secure.some(({ facts }) => isBefore(facts.version, '2.0.0'));
    return [
      preflightFinding('security.kerberos', {
        level: isOld ? 'warn' : 'info',
        cluster: first.name,
        message: `Both clusters use Kerberos, in the realm ${[...realms].join()}. Migrations were tested from HBase 2.4.17 and 2.6.1, never from 1.x.`,
        fix: isOld ? 'Try one small table first.' : 'Nothing.',
      }),
    ];
  }
  const which =
    secure.length === 2
      ? `The clusters are in the realms ${[...realms].join(' and ')}`
      : `Only ${first.name} uses Kerberos, which was never tested`;
  return [
    preflightFinding('security.realms', {
      cluster: first.name,
      message: `${which}: replication and copies need each side to accept the other's principals. The preflight cannot see whether their servers do.`,
    }),
  ];
}

/** Every export and compare asks HDFS for a token, and must name a principal as the token's renewer (HB110). */
function judgeRenewer({ source, target }: PreflightFacts): PreflightFinding[] {
  return [source, target].flatMap((side) =>
    findingIf(isSecure(side) && side.facts.settings[RENEWER] === undefined, () =>
      preflightFinding('security.no-renewer', {
        cluster: side.name,
        message: `The gateway of ${side.name} has no ${RENEWER}. Each export and compare would fail with "Can't get Master Kerberos principal for use as renewer".`,
        fix: `Set it in the \`yarn-site.xml\` or \`mapred-site.xml\` of the gateway; without YARN, to any principal. Accept the warning if \`mapReduce.options\` in the clusters file names it.`,
      }),
    ),
  );
}

const RENEWER = 'yarn.resourcemanager.principal';

/** The Kerberos realm of a cluster's servers. If their principal names none, it is the default realm of their hosts. */
function realmOf({ facts: { settings } }: SideFacts): string {
  return /@(.+)$/.exec(settings['hbase.master.kerberos.principal'] ?? '')?.[1] ?? 'default';
}

function judgeEncryption({ source, target, surroundings }: PreflightFacts): PreflightFinding[] {
  const sides = [
    { name: source.name, zone: surroundings.source.encryptionZone },
    { name: target.name, zone: surroundings.target.encryptionZone },
  ];
  return sides.flatMap(({ name, zone }) =>
    findingIf(zone !== undefined, () =>
      preflightFinding('hdfs.encryption-zone', {
        cluster: name,
        message: `The root of ${name} is in the HDFS encryption zone ${zone}: checksums of its files cannot be compared with others.`,
      }),
    ),
  );
}

function judgeSpaceQuota({ source, target, tables, surroundings }: PreflightFacts): PreflightFinding[] {
  const left = surroundings.target.spaceLeftBytes;
  const waveBytes = tables.reduce((sum, table) => sum + table.source.sizeBytes, 0);
  const needed = waveBytes * Number(target.facts.settings['dfs.replication'] ?? 3);
  return findingIf(left !== undefined && left < needed, () =>
    preflightFinding('disk.target-quota', {
      cluster: target.name,
      message: `An HDFS quota leaves ${formatBytes(left ?? 0)} in the root of ${target.name}; the tables of ${source.name} need ${formatBytes(needed)}.`,
    }),
  );
}

function judgeUnread({ source, target, surroundings }: PreflightFacts): PreflightFinding[] {
  const sides = [
    { name: source.name, unread: surroundings.source.unread },
    { name: target.name, unread: surroundings.target.unread },
  ];
  return sides.flatMap(({ name, unread }) =>
    findingIf(unread.length > 0, () =>
      preflightFinding('surroundings.unreadable', {
        cluster: name,
        message: `On ${name} these could not be read: ${unread.map(({ what, why }) => `${what} (${why})`).join('; ')}.`,
      }),
    ),
  );
}

/** Servers count writes without WAL for all tables together, so only a person can know which table they belong to. */
function judgeUnlogged({ name, unlogged }: SideFacts): PreflightFinding[] {
  const total = unlogged.reduce((sum, { mutations = 0 }) => sum + mutations, 0);
  return findingIf(total > 0, () =>
    preflightFinding('writes.unlogged', {
      cluster: name,
      message: `${name} has taken ${total} mutations without WAL (SKIP_WAL), for any table. If more come, whole tables are compared before the cutover.`,
    }),
  );
}
