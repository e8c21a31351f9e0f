import {
  type PREFLIGHT_CODES,
  type PreflightFinding,
  preflightFinding,
} from '../../../workflows/contract/migration/preflight-codes.ts';
import type { FamilyDescription } from '../../hbase/cluster.ts';
import { findingIf, type PreflightFacts, type TableFacts } from '../../facts/facts.ts';
import { isBefore } from '../../hbase/versions.ts';
import { hasNewVersionBehavior } from '../../hbase/table-verbs.ts';

/** Reports the families that cannot be copied or compared. */
export function judgeFamilies(facts: PreflightFacts): PreflightFinding[] {
  const { tables, source, target } = facts;
  const context = { cluster: source.name, targetVersion: target.facts.version };
  return tables.flatMap((table) => [
    ...judgeChoice(table, facts),
    ...judgeKey(table, facts),
    // A snapshot contains the files of all families, including those that are not migrated.
    ...[...table.source.families, ...table.leftOut].flatMap((family) =>
      judgeFamily({ table: table.table, family }, context),
    ),
  ]);
}

/** Reports an encrypted table whose master key the target lacks. Its regions would never open there. */
function judgeKey(
  { table, source: found, leftOut }: TableFacts,
  { source, target, surroundings }: PreflightFacts,
): PreflightFinding[] {
  const [needed] = surroundings.source.masterKeys ?? [];
  const isMissing = needed !== undefined && surroundings.target.masterKeys?.includes(needed) === false;
  return findingIf(isMissing && [...found.families, ...leftOut].some(({ encryption }) => Boolean(encryption)), () =>
    preflightFinding('family.other-key', {
      table,
      cluster: target.name,
      message: `${table} is encrypted, and ${target.name} has another master key than ${source.name}: it cannot read the files.`,
      fix: `Add the master key of ${source.name} to the keystore of ${target.name}, as hbase.crypto.master.alternate.key.name, on its servers and its gateway.`,
    }),
  );
}

/** Judges a table of which only some families are migrated. */
function judgeChoice({ table, source: found, leftOut }: TableFacts, { request, source, target }: PreflightFacts) {
  const names = found.families.map(({ name }) => name);
  const staying = leftOut.map(({ name }) => name).join(', ');
  const unknown = request.families?.[table]?.filter((name) => !names.includes(name)) ?? [];
  const place = { table, cluster: source.name };
  return [
    ...unknown.map((name): PreflightFinding =>
      preflightFinding('family.unknown', {
        message: `${table} on ${source.name} has no column family ${name}. It has ${[...names, staying].filter(Boolean).join(', ')}.`,
        fix: `Correct "families" of ${table} in the request.`,
        ...place,
      }),
    ),
    ...findingIf(leftOut.length > 0 && unknown.length === 0, () =>
      preflightFinding('family.left-out', {
        message:
          `Of ${table} only ${names.join(', ')} is migrated; ${staying} stays on ${source.name}. Its files are copied to ` +
          `${target.name} too: its table has them until the restore has ended, and a snapshot until the run has ended. After the cutover ${source.name} refuses writes to all families of ${table}.`,
        fix: `If clients still write to ${staying}, run \`temporal-hbase unfence\` after the cutover, when no one writes to ${names.join(', ')} on ${source.name} any more.`,
        ...place,
      }),
    ),
  ];
}

interface Context {
  cluster: string;
  targetVersion: string;
}

interface Rule {
  code: Exclude<Extract<keyof typeof PREFLIGHT_CODES, `family.${string}`>, 'family.mob' | 'family.storage'>;
  applies: (family: FamilyDescription, context: Context) => boolean;
  message: string;
}

const RULES: Rule[] = [
  {
    code: 'family.prefix-tree',
    applies: ({ dataBlockEncoding }, { targetVersion }) =>
      dataBlockEncoding === 'PREFIX_TREE' && !isBefore(targetVersion, '2.0.0'),
    message: 'is encoded as PREFIX_TREE, which HBase 2 cannot read',
  },
  {
    code: 'family.new-version-behavior',
    applies: hasNewVersionBehavior,
    message:
      'has NEW_VERSION_BEHAVIOR: what is visible depends on the order of writes, which replication does not keep, so rows may differ',
  },
  {
    code: 'family.encrypted',
    applies: ({ encryption }) => encryption !== undefined && encryption !== null && encryption !== '',
    message: 'is encrypted: the target can only read its files with the same master key',
  },
  {
    code: 'family.keep-deleted-cells',
    applies: ({ keepDeletedCells }) => keepDeletedCells !== 'FALSE' && keepDeletedCells !== '',
    message: 'keeps deleted cells, which the compare does not see',
  },
];

function judgeFamily(
  { table, family }: { table: string; family: FamilyDescription },
  context: Context,
): PreflightFinding[] {
  return RULES.flatMap(({ code, applies, message }) =>
    findingIf(applies(family, context), () =>
      preflightFinding(code, {
        table,
        cluster: context.cluster,
        message: `${table}, family ${family.name}, ${message}.`,
      }),
    ),
  );
}
