import type { MigrationRequest, PlannedTable, SettingsChange } from '../../../workflows/contract/migration/plan.ts';
import type { FamilyName } from '../../../workflows/contract/names.ts';
import { isDisabledAsMoved } from '../../facts/moved-table.ts';
import { isLabelledCopy } from '../../facts/stale-copy.ts';
import type { ClusterFacts, TableDescription } from '../../hbase/cluster.ts';
import { fitTracker } from '../../restoring/fitted-schema.ts';
import { toStorageValues, toTargetSchema } from '../../facts/table-classes.ts';
import type { PreflightFacts, TableFacts } from '../../facts/facts.ts';
import { GROUP_ATTRIBUTE, withoutFamilies } from '../../hbase/schema-digest.ts';
import {
  findSettingDifferences,
  type SettingDifference,
  toSettingsChange,
  withSettings,
} from '../../hbase/table-settings.ts';
import { MOVED_ATTRIBUTE, STALE_ATTRIBUTE } from '../../names/own-names.ts';
import { TUNING } from '../proof/outside-wals/replaced-tables.ts';

type Wave = Pick<PreflightFacts, 'request' | 'target'>;

/** How the descriptor of the copy differs from that of the source. Pure. */
export function planTargetSchema(
  source: TableDescription,
  { request, target }: { request: MigrationRequest; target: ClusterFacts },
): Pick<PlannedTable, 'targetAttributes' | 'leftOutCoprocessors'> {
  const fitted = toTargetSchema(source, request.coprocessors, target).attributes;
  const changed = Object.entries(source.attributes).filter(([key, value]) => fitted[key] !== value);
  const targetAttributes = {
    ...Object.fromEntries(changed.map(([key]) => [key, fitted[key] ?? null])),
    ...fitTracker(source, target),
  };
  const isLeftOut = request.coprocessors === 'none' && changed.length > 0;
  return {
    ...(Object.keys(targetAttributes).length > 0 && { targetAttributes }),
    ...(isLeftOut && { leftOutCoprocessors: source.coprocessors }),
  };
}

/** Whether the setting is invisible to readers, so that each cluster may have its own value. */
function isTuning({ setting }: SettingDifference): boolean {
  const isOfFiles = /^(COMPRESSION(_COMPACT\w*)?|DATA_BLOCK_ENCODING|BLOOMFILTER|STORAGE_POLICY)$/.test(setting);
  return isOfFiles || TUNING.has(setting) || setting === GROUP_ATTRIBUTE;
}

/**
 * Returns the tuning settings in which the target's table differs. A run that takes the table over keeps them. It is a
 * pure function.
 */
export function findOwnTuning(source: TableDescription, target: TableDescription): SettingsChange | undefined {
  return toSettingsChange(findSettingDifferences(source, target).filter(isTuning));
}

/** @param kept the tuning of a table that already exists on the target. The request's `storage` overrides it. */
export function planTargetSettings(
  source: TableDescription,
  { request, kept }: { request: MigrationRequest; kept: SettingsChange | undefined },
): Pick<PlannedTable, 'targetSettings' | 'targetSchemaDigest'> {
  if (kept === undefined && request.storage === undefined) return {};
  const asked = toStorageValues(request.storage);
  const families = source.families.map(({ name }) => [name, { ...kept?.familyAttributes?.[name], ...asked }] as const);
  const targetSettings = { ...kept, familyAttributes: Object.fromEntries(families) };
  return { targetSettings, targetSchemaDigest: withSettings(source, targetSettings).schemaDigest };
}

/** Returns how the target's table differs from a fresh copy, ignoring the labels of runs. It is a pure function. */
export function findTargetDifferences(
  { source, target }: { source: TableDescription; target: TableDescription },
  { request, target: { facts } }: Wave,
): SettingDifference[] {
  const { leftOutCoprocessors } = planTargetSchema(source, { request, target: facts });
  const copy = leftOutCoprocessors ? { ...source, coprocessors: [] } : source;
  const labels = [STALE_ATTRIBUTE, MOVED_ATTRIBUTE];
  return findSettingDifferences(copy, target).filter(({ setting }) => !labels.includes(setting));
}

/** Returns the differences that readers may notice, and that a run therefore cannot keep. It is a pure function. */
export function findVisibleDifferences(...tables: Parameters<typeof findTargetDifferences>): SettingDifference[] {
  return findTargetDifferences(...tables).filter((difference) => !isTuning(difference));
}

/**
 * Whether the target's table has the state and the schema that a fresh copy would have, if both get the planned
 * `targetSettings`. It is a pure function.
 */
export function isLikeSource(
  { source, target }: Pick<TableFacts, 'source' | 'target'>,
  wave: Wave,
  { targetSettings }: Pick<PlannedTable, 'targetSettings'>,
): boolean {
  if (target?.enabled !== source.enabled) return false;
  const tables = { source: withSettings(source, targetSettings), target: withSettings(target, targetSettings) };
  // Each cluster may put the table in its own region server group.
  return findTargetDifferences(tables, wave).every(({ setting }) => setting === GROUP_ATTRIBUTE);
}

/**
 * Whether the run continues from a copy that an earlier run labelled as stale (H63). Only a standing replication
 * accepts a copy that has been written to, such as the former source after a failover. It is a pure function.
 */
export function isEarlierCopy(table: TableFacts, wave: Wave): boolean {
  return canContinueFrom(table, wave) && !isAdopted(table, wave);
}

/**
 * Returns the families that stayed on the target when an earlier run moved the table's other families away. This run
 * brings the moved families back, and does not touch the ones that stayed. It is a pure function.
 */
export function listKeptFamilies({ table, target, leftOut }: TableFacts, { request }: Wave): FamilyName[] {
  if (target === undefined || !isLabelledCopy(target)) return [];
  const isOnSource = (name: FamilyName): boolean => leftOut.some((family) => family.name === name);
  const wanted = request.families?.[table];
  return target.families
    .map(({ name }) => name)
    .filter((name) => wanted?.includes(name) === false && !isOnSource(name));
}

function canContinueFrom(table: TableFacts, wave: Wave): boolean {
  const { source, staleCopy } = table;
  if (table.target === undefined || !isLabelledCopy(table.target)) return false;
  const target = withoutFamilies(table.target, listKeptFamilies(table, wave));
  const mayRepair = wave.request.standing !== undefined || staleCopy?.isUnwritten === true;
  // `adoptCopy` enables a table that was disabled when it moved.
  const isEnabled = target.enabled || (source.enabled && isDisabledAsMoved(target));
  return mayRepair && isEnabled === source.enabled && findVisibleDifferences({ source, target }, wave).length === 0;
}

/**
 * Whether the run adopts the target's table, that is, takes it over although someone else has written its rows. The
 * request must name the table in `adopt` (H63). One example is an earlier run's copy that the operator's own peer has
 * kept current. An earlier copy that is still READONLY, and from which the run can continue, is not adopted. It is a
 * pure function.
 */
export function isAdopted(table: TableFacts, wave: Wave): boolean {
  const isNamed = wave.request.adopt?.includes(table.table) === true;
  return isNamed && table.target?.hasRows === true && !(table.target.readOnly && canContinueFrom(table, wave));
}

/** Whether the run compares and repairs the table of the target, and copies nothing. Pure. */
export function isTakenOver(table: TableFacts, wave: Wave): boolean {
  return isEarlierCopy(table, wave) || isAdopted(table, wave);
}
