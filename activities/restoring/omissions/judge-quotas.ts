import type { SavedSurroundings } from '../../../workflows/contract/backup/records/surroundings.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { type RestoreFinding, restoreFinding } from '../../../workflows/contract/restore-codes.ts';
import { toRubyString as quote } from '../../../workflows/contract/shell-words.ts';
import { isBefore } from '../../hbase/versions.ts';
import { type ArrivingTable, type Destination, findRecreatedNamespace } from './arrival.ts';
import { toShellFix } from './shell-lines.ts';

interface Limit {
  what: string;
  /** The shell command that sets the limit. Absent if this cluster does not support it. */
  command: string | undefined;
  /** No shell can set it, as with a throttle of handler time. */
  needsJava?: true;
}

/** As `list_quotas` shows a throttle (HB97). */
const THROTTLE =
  /^(?:USER => (?<user>.+), )?TYPE => THROTTLE, THROTTLE_TYPE => (?<type>(?:ATOMIC_)?(?:REQUEST|READ|WRITE))_\w+, LIMIT => (?<amount>\d+(?:[.,]\d+)?)(?<unit>req|CU|[BKMGTP])\/(?<time>sec|min|hour|day)(?:, SCOPE => (?<scope>\w+))?$/;
const SIZE_UNITS = 'BKMGTP';
/** The oldest release in which we have seen throttles of atomic operations. */
const ATOMIC_THROTTLES = '2.6.7';

/**
 * Reports the quotas, region server groups and namespace properties that new tables do not get from their source. An
 * existing table is left out, since it keeps its own. Pure.
 */
export function judgeQuotas(tables: readonly ArrivingTable[], place: Destination): RestoreFinding[] {
  const { cluster } = place;
  const limits = tables.filter(({ isNew }) => isNew).flatMap((table) => listLimits(table, place));
  if (limits.length === 0) return [];
  const commands = limits.flatMap(({ command }) => command ?? []);
  const impossible = limits.filter(({ command, needsJava }) => command === undefined && !needsJava);
  const lacks =
    impossible.length === 0
      ? ''
      : ` ${cluster} lacks the setting, the group or the version for ${formatLimits(impossible)}.`;
  return [
    restoreFinding('restore.no-quotas', {
      cluster,
      message: `These do not come with a table: ${formatLimits(limits)}.${lacks}`,
      ...(commands.length > 0 &&
        toShellFix(`After the run, set those that are still wanted, in the HBase shell of ${cluster}`, commands)),
    }),
  ];
}

function formatLimits(limits: readonly Limit[]): string {
  return formatSome([...new Set(limits.map(({ what }) => what))]);
}

function listLimits(table: ArrivingTable, place: Destination): Limit[] {
  const { from, as, saved } = table;
  if (saved === undefined) return [];
  const groups = saved.groups.filter(({ name, tables }) => name !== 'default' && tables.includes(from));
  const ofTable = [
    ...listQuotas(saved, { subject: `table ${from}`, name: as, owner: `TABLE => ${quote(as)}` }, place),
    ...groups.map(({ name }) => ({
      what: `the region server group ${name} of ${as}`,
      command: place.surroundings.groups.some((group) => group.name === name)
        ? `move_tables_rsgroup ${quote(name)}, [${quote(as)}]`
        : undefined,
    })),
  ];
  const namespace = findRecreatedNamespace(table, place);
  if (namespace === undefined) return ofTable;
  const subject = `namespace ${namespace}`;
  const properties = Object.entries(saved.namespaces.find(({ name }) => name === namespace)?.properties ?? {});
  return [
    ...ofTable,
    ...listQuotas(saved, { subject, name: subject, owner: `NAMESPACE => ${quote(namespace)}` }, place),
    ...properties.map(([key, value]) => ({
      what: `the properties of ${subject}`,
      command: `alter_namespace ${quote(namespace)}, {METHOD => 'set', ${quote(key)} => ${quote(value)}}`,
    })),
  ];
}

function listQuotas(
  { throttles, spaceQuotas }: SavedSurroundings,
  { subject, name, owner }: { subject: string; name: string; owner: string },
  { surroundings: { hasQuotas }, facts }: Destination,
): Limit[] {
  const isOwn = (quota: { subject: string }): boolean => quota.subject === subject;
  const hasSpaceQuotas = hasQuotas && !isBefore(facts.version, '2.0.0');
  // Throttles with the scope `CLUSTER` came with HBase 2.2, and an older shell refuses the command that sets one.
  const canThrottle = (text: string): boolean => {
    const { scope, type = '' } = THROTTLE.exec(text)?.groups ?? {};
    if (type.startsWith('ATOMIC_')) return hasQuotas && !isBefore(facts.version, ATOMIC_THROTTLES);
    return hasQuotas && !(scope === 'CLUSTER' && isBefore(facts.version, '2.2.0'));
  };
  const { shell = [], java = [] } = Object.groupBy(throttles.filter(isOwn), ({ text }) =>
    THROTTLE.test(text) ? 'shell' : 'java',
  );
  const commands = [
    ...shell.map(({ text }) => (canThrottle(text) ? formatThrottle(text, owner) : undefined)),
    ...spaceQuotas
      .filter(isOwn)
      .map(({ limitBytes, policy }) =>
        hasSpaceQuotas && /^[A-Z_]+$/.test(policy)
          ? `set_quota TYPE => SPACE, ${owner}, LIMIT => '${limitBytes}B', POLICY => ${policy}`
          : undefined,
      ),
  ];
  return [
    ...commands.map((command) => ({ what: `the quotas of ${name}`, command })),
    ...java.map(
      ({ text }) =>
        ({
          what: `the quota "${text}" of ${name}, which needs Admin.setQuota`,
          command: undefined,
          needsJava: true,
        }) as const,
    ),
  ];
}

/**
 * Turns a throttle, as `list_quotas` shows it, into a `set_quota` command. The shell shows sizes with decimals but
 * takes only whole numbers, so such a size is converted to bytes (HB97).
 */
function formatThrottle(text: string, owner: string): string | undefined {
  const { user, type = '', amount, unit = '', time, scope } = THROTTLE.exec(text)?.groups ?? {};
  if (amount === undefined) return undefined;
  const value = Number(amount.replace(',', '.'));
  const limit = Number.isInteger(value)
    ? `${value}${unit}`
    : `${Math.round(value * 1_024 ** SIZE_UNITS.indexOf(unit))}B`;
  const options = [
    'TYPE => THROTTLE',
    ...(type === 'REQUEST' ? [] : [`THROTTLE_TYPE => ${type.startsWith('ATOMIC_') ? quote(type) : type}`]),
    ...(user === undefined ? [] : [`USER => ${quote(user)}`]),
    owner,
    `LIMIT => '${limit}/${time}'`,
    ...(scope === 'CLUSTER' ? ['SCOPE => CLUSTER'] : []),
  ];
  return `set_quota ${options.join(', ')}`;
}
