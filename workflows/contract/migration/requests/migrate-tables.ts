import { z } from 'zod';
import { COPY_LIMITS, COPY_WAYS } from '../../copy.ts';
import type { Problem } from '../../failures.ts';
import {
  type FamilyName,
  isExclusion,
  matchesTable,
  MIGRATION_NAME,
  type TableName,
  toCanonicalName,
  toPattern,
  toTablesName,
} from '../../names.ts';
import { durationSchema } from '../../requests/duration.ts';
import {
  acceptWarnings,
  atLeastOne,
  cluster,
  compareMappers,
  copyLimits,
  findTableContradictions,
  flag,
  group,
  named,
  oneOf,
  problem,
  setPattern,
  tablePattern,
  wholeNumber,
  findRepeats,
} from '../../requests/fields.ts';
import { defineRequest, type RequestOf } from '../../requests/parse-request.ts';
import { quietHours } from '../../requests/quiet-hours.ts';
import { DISK_LIMIT_RANGE } from '../messages.ts';
import { findVisibleSettings, storageSchema } from './storage-settings.ts';

const copySchema = z.strictObject({
  via: oneOf(COPY_WAYS).default('direct').describe("Copy directly into the target's root, or through a staging root."),
  staging: named('a storage root').optional(),
  ...copyLimits,
  mappers: copyLimits.mappers.describe('Mappers of each copy job. Without it, large tables get more on YARN.'),
  totalBandwidthMb: wholeNumber(COPY_LIMITS.totalBandwidthMb)
    .optional()
    .describe('MB/s of all copies of the run together, 0 for no limit (default: no limit).'),
  peerBandwidthMb: wholeNumber(COPY_LIMITS.peerBandwidthMb)
    .optional()
    .describe(
      'MB/s that each region server of the source ships by replication, 0 for no limit (default: no limit). A cutover lifts it.',
    ),
});

const NAMES = 'must be a list of names, such as ["ann", "bob"]';

export const cutoverSchema = z.strictObject({
  approval: oneOf(['required', 'automatic']).default('required').describe('Must a person approve the cutover?'),
  approvers: z
    .array(z.string({ error: NAMES }).min(1, { error: NAMES }), { error: NAMES })
    .min(1, { error: NAMES })
    .optional()
    .describe('Only an approval whose "by" is one of these names counts (default: any name).'),
  approvalExpires: durationSchema({ least: '1m', most: '30d' }).default(86_400_000),
  maxWritePause: durationSchema({ least: '1s', most: '1h' }).default(30_000),
  fence: oneOf(['readonly', 'disable', 'command', 'hold'])
    .default('readonly')
    .describe('How writes to the source are stopped. "hold" runs a coprocessor in its region servers.'),
  redirect: flag
    .optional()
    .describe('With "hold": after the cutover, the source sends running clients to the target (default: false).'),
  fenceCommand: named('a command')
    .optional()
    .describe('Command of the clusters file that fences and unfences the application; needed with "command".'),
  readOnlyAfterMark: flag
    .optional()
    .describe(
      'With "command": make the tables of the source READONLY when the clients are switched, and then disable them (default: true).',
    ),
  switchClients: named('a command')
    .optional()
    .describe('Command of the clusters file that switches the clients (default: a person switches them).'),
  rollbackWindow: durationSchema({ least: '1m', most: '30d' })
    .optional()
    .describe('How long a rollback stays possible. The target keeps its WALs meanwhile (default: no rollback).'),
});

export const verifySchema = z.strictObject({
  level: oneOf(['cells', 'rows']).default('cells').describe('Every visible cell, or row counts only (drills).'),
  // The stored request of a run that began before release 0.6.0 has no `by`. That run compares cells.
  by: oneOf(['auto', 'files', 'cells'])
    .default('auto')
    .describe(
      'Compare a whole table by the checksums of its common store files and the cells of the others, by all its cells, or by files where that is quicker.',
    ),
  fullInsideFenceCells: wholeNumber({ least: 0, most: 10_000_000 })
    .default(20_000)
    .describe(
      'Tables of up to this many cells, and as many KB, are compared whole inside the fence; of larger tables only the changed rows.',
    ),
  agentCompareCells: wholeNumber({ least: 0, most: 10_000_000_000 })
    .default(5_000_000)
    .describe(
      'Tables above this many cells are compared by a MapReduce job on each cluster; smaller ones by the agents.',
    ),
  mappers: compareMappers,
  writes: oneOf(['auto', 'rows', 'sums'])
    .optional()
    .describe(
      'Prove later writes by reading their rows, by sums over the WALs, or by sums while the rows are too many (default: auto).',
    ),
  rowsPerSecond: wholeNumber(COPY_LIMITS.compareRowsPerSecond)
    .optional()
    .describe('Touched rows that are read each second on each cluster, until an approval (default: 25000).'),
  showKeys: flag.default(false).describe('Show row keys of differences. Row keys are customer data.'),
});

const alertsSchema = z.strictObject(
  {
    to: z
      .array(named('an alert target'), { error: 'must be a list of alert targets of the clusters file' })
      .min(1, { error: 'must name at least one alert target' })
      .describe('Alert targets of the clusters file.'),
    blockerAfter: durationSchema({ least: '1m', most: '30d' })
      .default(600_000)
      .describe('Report a blocker that is older than this.'),
  },
  { error: 'must be a group such as {"to": ["on-call"]}' },
);

const oneTable = tablePattern.refine((name) => !/[!*]/.test(name), { error: 'must be the name of one table' });

const tableInDetail = z
  .strictObject({
    table: oneTable,
    families: z
      .array(z.string().min(1), { error: 'must be a list of column families, such as ["a"]' })
      .min(1, { error: 'must name at least one column family' })
      .optional(),
    as: oneTable.optional(),
  })
  .refine(({ families, as }) => families !== undefined || as !== undefined, { error: 'needs "families" or "as"' });

/**
 * An entry of `tables` is either a pattern or an object. This error map reports what is wrong with the form that the
 * user wrote. By default, zod would only say that neither form fits.
 */
const inWordsOfItsForm: z.core.$ZodErrorMap<z.core.$ZodIssueInvalidUnion> = ({ input, errors }) => {
  const [ofPattern, ofFamilies] = errors;
  const [issue] = (typeof input === 'object' ? ofFamilies : ofPattern) ?? [];
  return issue && [issue.path.join('.'), issue.message].join(' ').trim();
};

export const requestSchema = z.strictObject({
  source: cluster('source cluster'),
  target: cluster('target cluster'),
  tables: z
    .array(z.union([setPattern, tableInDetail], { error: inWordsOfItsForm }), {
      error: 'must be a list of tables and patterns, such as ["shop:*"]',
    })
    .min(1, atLeastOne)
    .describe(
      'Tables and patterns that cut over together. {"table": "shop:events", "families": ["a"]}: only these column families. {"table": "a", "as": "ns:b"}: another name on the target.',
    ),
  name: z
    .string({ error: 'must be text' })
    .regex(MIGRATION_NAME, { error: 'must be letters, digits, "_", "." or "-", at most 100' })
    .optional()
    .describe('Name of this migration (default: made from source, target and tables).'),
  copy: group(copySchema),
  cutover: group(cutoverSchema),
  verify: group(verifySchema),
  diskLimitPercent: wholeNumber(DISK_LIMIT_RANGE)
    .optional()
    .describe(
      "Use of the source's disk at which a migration undoes itself, and a replication removes its peers, so that their WALs can go (default: halfway to full, and at least 90).",
    ),
  quietHours: quietHours.optional().describe('Hours in which no copy, compare or cutover starts (default: none).'),
  acceptWarnings,
  carry: z
    .array(oneOf(['quotas', 'groups', 'acls']), { error: 'must be a list of "quotas", "groups" and "acls"' })
    .optional()
    .describe(
      'Also bring quotas, membership in region server groups, and permissions of the tables and their namespaces.',
    ),
  coprocessors: oneOf(['keep', 'local', 'none'])
    .optional()
    .describe(
      'Keep the coprocessors as they are, load their jars from the same paths on the target, or leave them out (default: keep).',
    ),
  storage: storageSchema
    .optional()
    .describe('Settings of storage for every column family of the copies (default: those of the source).'),
  adopt: z
    .array(oneTable, { error: 'must be a list of table names, such as ["shop:orders"]' })
    .optional()
    .describe('Tables that have data on the target, and are compared and repaired there. No patterns (default: none).'),
  alerts: alertsSchema.optional().describe('Alert targets that are notified when the run waits and when it ends.'),
});

/** The input of `migrateTables` and `planMigration`. Durations are strings, e.g. `"30s"`. */
export type MigrateTablesInput = z.input<typeof requestSchema>;

export type CheckedRequest = z.output<typeof requestSchema>;

export const MIGRATION = defineRequest({
  noun: 'migration request',
  schema: requestSchema,
  example: {
    source: 'old',
    target: 'new',
    tables: ['shop:*'],
    copy: { via: 'direct', parallelTables: 4 },
    cutover: { approval: 'required', approvalExpires: '24h', maxWritePause: '30s', fence: 'readonly' },
  },
  findRawContradictions: (input) => [...findSameCluster(input, 'a migration'), ...findVisibleSettings(input)],
  findContradictions,
  toRequest,
});

/** A validated request, with all defaults filled in and durations in milliseconds. */
export type MigrationRequest = RequestOf<typeof MIGRATION> & {
  /** Only set by `replicateTables`, which keeps the target up to date instead of cutting over. */
  standing?: { compareEveryMs: number };
};

export function findSameCluster({ source, target }: { source?: unknown; target?: unknown }, what: string): Problem[] {
  return problem(typeof target === 'string' && source === target, {
    field: 'target',
    message: `${JSON.stringify(target)} is also the source; ${what} needs two clusters`,
  });
}

export function findContradictions({ cutover, copy, tables, adopt = [] }: CheckedRequest): Problem[] {
  return [
    ...findTableContradictions(tables.map(toPattern)),
    ...findRepeats(listNewNames(tables).map(([, as]) => as)).map(({ name }) => ({
      field: 'tables',
      message: `${JSON.stringify(name)} is the new name of two tables`,
    })),
    ...findAdoptedOutside(adopt, tables),
    ...findCutoverContradictions(cutover),
    ...problem(cutover.rollbackWindow !== undefined && listNewNames(tables).length > 0, {
      field: 'cutover.rollbackWindow',
      message: 'cannot be used with "as": HBase replicates a table only to a table of the same name',
    }),
    ...problem(copy.via === 'direct' && copy.staging !== undefined, {
      field: 'copy.staging',
      message: `"${copy.staging}" has no effect with "via": "direct"; leave it out or set "via": "staging"`,
    }),
  ];
}

function findAdoptedOutside(adopt: TableName[], tables: CheckedRequest['tables']): Problem[] {
  const patterns = tables.map(toPattern).filter((pattern) => !isExclusion(pattern));
  return adopt.flatMap((table, index) =>
    problem(!patterns.some((pattern) => matchesTable(pattern, toCanonicalName(table))), {
      field: `adopt.${index}`,
      message: `${JSON.stringify(table)} is not one of "tables"; add it there, or correct the name`,
    }),
  );
}

export function findCutoverContradictions(
  cutover: Omit<CheckedRequest['cutover'], 'approvalExpires' | 'maxWritePause'>,
): Problem[] {
  return [
    ...problem(cutover.fence === 'command' && cutover.fenceCommand === undefined, {
      field: 'cutover.fenceCommand',
      message: 'is missing; "fence": "command" needs the name of a command that fences the application',
    }),
    ...problem(cutover.readOnlyAfterMark === true && cutover.fence !== 'command', {
      field: 'cutover.readOnlyAfterMark',
      message: `true has no effect with "fence": "${cutover.fence}", which leaves the tables READONLY; leave it out`,
    }),
    ...problem(cutover.redirect === true && cutover.fence !== 'hold', {
      field: 'cutover.redirect',
      message: `true needs "fence": "hold", not "${cutover.fence}"`,
    }),
    ...problem(cutover.redirect === true && cutover.switchClients !== undefined, {
      field: 'cutover.switchClients',
      message: `"${cutover.switchClients}" has no effect with "redirect": true, which moves the clients; leave one of them out`,
    }),
    ...problem(cutover.approval === 'automatic' && cutover.approvers !== undefined, {
      field: 'cutover.approvers',
      message: 'has no effect with "approval": "automatic"; leave one of them out',
    }),
  ];
}

/** Returns the selected families of each table that is migrated only in part. */
function toFamilies(tables: CheckedRequest['tables']): { families?: Record<TableName, FamilyName[]> } {
  const some = tables.flatMap((table): [TableName, FamilyName[]][] =>
    typeof table === 'string' || table.families === undefined ? [] : [[toCanonicalName(table.table), table.families]],
  );
  return some.length === 0 ? {} : { families: Object.fromEntries(some) };
}

/** Each table that gets another name on the target, with that name. */
export function listNewNames(tables: CheckedRequest['tables']): [table: TableName, as: TableName][] {
  return tables.flatMap((table) =>
    typeof table === 'string' || table.as === undefined
      ? []
      : [[toCanonicalName(table.table), toCanonicalName(table.as)]],
  );
}

export function toRequest({ cutover, name, alerts, ...rest }: CheckedRequest) {
  const tables = rest.tables.map(toPattern);
  const newNames = listNewNames(rest.tables);
  return {
    ...rest,
    ...toFamilies(rest.tables),
    ...(newNames.length > 0 && { as: Object.fromEntries(newNames) }),
    ...(rest.adopt && { adopt: rest.adopt.map(toCanonicalName) }),
    alerts: alerts && { to: alerts.to, blockerAfterMs: alerts.blockerAfter },
    tables: tables.map(toCanonicalName),
    name: name ?? toTablesName(tables, `${rest.source}-to-${rest.target}-`),
    cutover: toCutover(cutover),
  };
}

export function toCutover({ approvalExpires, maxWritePause, rollbackWindow, ...asGiven }: CheckedRequest['cutover']) {
  return {
    ...asGiven,
    approvalExpiresMs: approvalExpires,
    maxWritePauseMs: maxWritePause,
    ...(rollbackWindow !== undefined && { rollbackWindowMs: rollbackWindow }),
  };
}
