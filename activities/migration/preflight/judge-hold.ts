/** Where the fence `hold` and its redirect can run, and what they ask of the clients. */
import { META_TABLE, wantsRedirect } from '../../../workflows/contract/migration/hold.ts';
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { formatDuration } from '../../../workflows/contract/quantities.ts';
import type { PreflightFacts, SideFacts } from '../../facts/facts.ts';
import { isOfPhoenix } from '../../facts/phoenix.ts';
import { parseVersion } from '../../hbase/versions.ts';
import { toStateDir, toStateUri } from '../../run-record/state-folder.ts';
import { countReplicas } from './judge-tables.ts';

type HoldFacts = Pick<PreflightFacts, 'request' | 'source' | 'target' | 'tables'>;

/** Earlier lines write increments past our hook, and HBase 3 has other types for endpoints. */
const LINES = ['2.4', '2.5', '2.6'];
const DEFAULT_CODEC = 'org.apache.hadoop.hbase.codec.KeyValueCodec';

export function judgeHold(facts: HoldFacts): PreflightFinding[] {
  const { cutover } = facts.request;
  return [
    ...judgeRedirectedTargets(facts),
    ...(cutover.fence === 'hold' ? [...refuseHold(facts), warnOfTimeouts(facts)] : []),
    ...(wantsRedirect(cutover) ? [...refuseRedirect(facts), warnOfRedirect(facts)] : []),
  ];
}

export function refuseHold(facts: HoldFacts): PreflightFinding[] {
  return [
    ...listFencedSides(facts).flatMap((side) =>
      listHoldObstacles(side).map((why) =>
        preflightFinding('hold.unsupported', { cluster: side.name, message: `${side.name} ${why}.` }),
      ),
    ),
    ...facts.tables
      .filter(({ source }) => isOfPhoenix(source))
      .map(({ table }) => {
        const message = `${table} belongs to Phoenix, whose coprocessors write its indexes outside of the hold.`;
        return preflightFinding('hold.unsupported', { table, message });
      }),
  ];
}

/** A rollback fences the target in the same way. */
function listFencedSides({ request, source, target }: HoldFacts): SideFacts[] {
  return request.cutover.rollbackWindowMs === undefined ? [source] : [source, target];
}

function listHoldObstacles({ facts }: SideFacts): string[] {
  const { version, settings, rootDir } = facts;
  const { major, minor } = parseVersion(version);
  const switches = ['hbase.coprocessor.enabled', 'hbase.coprocessor.user.enabled'];
  const elsewhere = [rootDir, toStateUri(facts)].find((uri) => !uri.startsWith('hdfs:'));
  return [
    !LINES.includes(`${major}.${minor}`) && `has HBase ${version}, and the coprocessor runs on ${LINES.join(', ')}`,
    ...switches.map(
      (name) =>
        settings[name]?.trim().toLowerCase() === 'false' && `loads no coprocessor of a table, since ${name} is false`,
    ),
    settings['hbase.coprocessor.master.classes']?.includes('CoprocessorWhitelistMasterObserver') === true &&
      'takes only the coprocessors of its whitelist',
    elsewhere !== undefined && `uses ${elsewhere}, but its servers read the mark from the HDFS of their root directory`,
  ].filter((why) => why !== false);
}

function refuseRedirect(facts: HoldFacts): PreflightFinding[] {
  const { source, target, tables, request } = facts;
  const ofClusters = listFencedSides(facts).flatMap(({ name, facts: { settings } }) => [
    ![DEFAULT_CODEC, ''].includes(settings['temporal-hbase.site.codec'] ?? '') &&
      `${name} sets hbase.client.rpc.codec, so its applications cannot be distinguished from replication`,
    settings['hbase.replication.rpc.codec']?.endsWith('WithTags') === false &&
      `${name} sets hbase.replication.rpc.codec, so its replication cannot be distinguished from applications`,
    Number(settings['hbase.meta.replica.count'] ?? 1) > 1 && `${name} has replicas of ${META_TABLE}`,
  ]);
  const ofLogin =
    hasKerberos(source) !== hasKerberos(target) && 'Only one cluster has Kerberos, so no client can use both';
  const ofTables = tables.flatMap(({ table, source: found, leftOut }) => [
    request.as?.[table] !== undefined && `${table} gets another name, by which its clients do not know it`,
    leftOut.length > 0 && `${table} leaves column families behind, which its clients may still use`,
    countReplicas(found) > 1 && `${table} has replicas of its regions, which would serve stale rows`,
  ]);
  return [...ofClusters, ofLogin, ...ofTables]
    .filter((why) => why !== false)
    .map((why) => preflightFinding('redirect.unsupported', { message: `${why}.` }));
}

function warnOfTimeouts({ request, source }: HoldFacts): PreflightFinding {
  return preflightFinding('hold.clients', {
    cluster: source.name,
    message:
      `A coprocessor runs in the region servers of ${source.name}, whose user must be able to read the run records in ` +
      `${toStateDir(source.facts)}. Calls wait for up to ${formatDuration(request.cutover.maxWritePauseMs)}, and until their next try. ` +
      'A client with a shorter hbase.client.operation.timeout, or a lower hbase.client.retries.number than the default, can fail.',
  });
}

function warnOfRedirect({ source, target }: HoldFacts): PreflightFinding {
  const ofKerberos =
    ` It must log in there with its present hbase.regionserver.kerberos.principal. Delegation tokens of ${source.name} are not ` +
    'valid there, so jobs of MapReduce and Spark fail.';
  return preflightFinding('redirect.clients', {
    cluster: target.name,
    message: `Each client of ${source.name} must reach all region servers of ${target.name} by their names, or it fails after the cutover.${hasKerberos(source) ? ofKerberos : ''}`,
  });
}

/** Clients that were moved to such a table would be sent back to the source. */
function judgeRedirectedTargets({ tables, target }: HoldFacts): PreflightFinding[] {
  return tables
    .filter((one) => one.target?.holds !== undefined && one.whereabouts?.target?.state === 'moved')
    .map(({ table }) => {
      const message = `${target.name} still sends the clients of ${table} away.`;
      return preflightFinding('redirect.open', { table, cluster: target.name, message });
    });
}

function hasKerberos({ facts }: SideFacts): boolean {
  return facts.settings['hbase.security.authentication']?.toLowerCase() === 'kerberos';
}
