import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import { findingIf, type PreflightFacts, type TableFacts } from '../../facts/facts.ts';
import { withStorage } from '../../facts/table-classes.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import { GROUP_ATTRIBUTE } from '../../hbase/schema-digest.ts';
import { compareSettings, type SettingDifference } from '../../hbase/table-settings.ts';
import { FILE_TRACKER, fitTracker, toTracker } from '../../restoring/fitted-schema.ts';
import { PURGE_HOLD } from '../../restoring/purge-hold.ts';
import { findTargetDifferences } from '../planning/target-schema.ts';
import { describeDifferences, listOwnLimits } from './describe-settings.ts';
import { judgeSplitPoints } from './judge-split-points.ts';

type FoundTable = TableFacts & { target: TableDescription };

/** A table that differs in these settings was created for different data than the source's. */
const OF_ITS_DATA =
  /^(family .*|VERSIONS|MIN_VERSIONS|TTL|KEEP_DELETED_CELLS|COMPRESSION|DATA_BLOCK_ENCODING|BLOOMFILTER|IS_MOB)$/;

/**
 * Reports what an empty table on the target loses when the copy is restored into it. The restore replaces its whole
 * descriptor, and its regions.
 */
export function judgeEmptyTable(found: FoundTable, facts: PreflightFacts): PreflightFinding[] {
  const place = { table: found.table, cluster: facts.target.name };
  const exists = `${place.table} exists on ${place.cluster}`;
  const differences = findDifferences(found, facts);
  // A setting that the request's `storage` names is replaced on purpose.
  const isAsked = ({ setting }: SettingDifference): boolean => setting in (facts.request.storage ?? {});
  if (differences.some((one) => OF_ITS_DATA.test(one.setting) && !isAsked(one))) {
    const message = `${exists}, empty, with a different schema: ${describeDifferences(differences, facts)}.`;
    return [preflightFinding('target.schema-differs', { ...place, message })];
  }
  const lost = differences.filter((one) => one.target !== undefined && !isAsked(one));
  const changes = [
    ...differences.filter((one) => !lost.includes(one)),
    ...compareSettings(listState(found.source, fitTracker(found.source, facts.target.facts)), listState(found.target)),
  ];
  const regionsLost = judgeSplitPoints(found, facts);
  const limits = listOwnLimits(found.table, facts);
  const message = [
    `${exists} and is empty; the copy is restored into it.`,
    changes.length > 0 && `These change: ${describeDifferences(changes, facts)}.`,
    limits.length > 0 && `It keeps ${limits.join(', ')}.`,
  ];
  // If a request is refused, the user sees its warnings but not its `info` findings. So this warning also mentions the
  // replaced regions.
  const ofRegions = regionsLost.length > 0 ? ` It also replaces its ${plural(found.target.regions, 'region')}.` : '';
  return [
    ...findingIf(lost.length > 0, () =>
      preflightFinding('target.settings-lost', {
        ...place,
        message: `${exists}, empty, and the restore replaces its settings: ${describeDifferences(lost, facts)}.${ofRegions}`,
      }),
    ),
    ...regionsLost,
    preflightFinding('target.empty-table', { ...place, message: message.filter(Boolean).join(' ') }),
  ];
}

/** Returns the schema differences, and those in the settings that the schema comparison ignores. */
function findDifferences({ source: plain, target }: FoundTable, facts: PreflightFacts): SettingDifference[] {
  const source = withStorage(plain, facts.request.storage);
  const ofSchema = findTargetDifferences({ source, target }, facts);
  const scopes = source.families.flatMap(({ name: family, scope }) => {
    const other = target.families.find(({ name }) => name === family)?.scope ?? scope;
    return compareSettings(listScope(scope), listScope(other)).map((one) => ({ family, ...one }));
  });
  return [
    ...ofSchema.filter(({ setting }) => setting !== GROUP_ATTRIBUTE),
    ...compareSettings(listSwitches(source), listSwitches(target)),
    ...scopes,
  ];
}

function listScope(scope: number): Record<string, string> {
  return scope === 0 ? {} : { REPLICATION_SCOPE: String(scope) };
}

function listSwitches({ attributes }: TableDescription): Record<string, string | undefined> {
  const isOff = attributes['COMPACTION_ENABLED']?.toLowerCase() === 'false';
  return { ...(isOff && { COMPACTION_ENABLED: 'false' }), [PURGE_HOLD]: attributes[PURGE_HOLD] };
}

/** Lists the settings that every copy has to change. A difference in them is reported, but needs no acceptance. */
function listState(
  { readOnly, attributes }: TableDescription,
  fitted: Record<string, string | null> = {},
): Record<string, string> {
  const tracker = FILE_TRACKER in fitted ? (fitted[FILE_TRACKER] ?? 'DEFAULT') : toTracker(attributes);
  return { READONLY: String(readOnly), [FILE_TRACKER]: tracker };
}
