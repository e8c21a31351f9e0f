import { z } from 'zod';
import { COPY_LIMITS } from '../copy.ts';
import type { Problem } from '../failures.ts';
import {
  CLUSTER_NAME,
  isExclusion,
  isHBaseTable,
  isOwnTable,
  isSystemTable,
  TABLE_PATTERN,
  toCanonicalName,
} from '../names.ts';
import { createLocalTime } from './local-time.ts';

/**
 * Schemas of the fields that several requests share. Each error message completes a sentence that begins with the
 * invalid value, such as `"x" must be true or false`.
 */

const COMMAND_NAME = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/;

export const cluster = (what: string) =>
  z
    .string({ error: `must be the name of the ${what} in the clusters file` })
    .regex(CLUSTER_NAME, { error: 'must be lower-case letters, digits, "_", "." or "-"' })
    .describe(`Name of the ${what} in the clusters file.`);

/** The schema of a name that the clusters file defines, such as that of a command or a storage root. */
export const named = (what: string) =>
  z
    .string({ error: `must be the name of ${what} in the clusters file` })
    .regex(COMMAND_NAME, { error: `must be the name of ${what} in the clusters file, not a command line or a URL` })
    .describe(`Name of ${what} in the clusters file.`);

/** A storage root of the clusters file, or one folder in it. */
export const rootFolder = z.string({ error: 'must be text' }).regex(/^[A-Za-z0-9][\w.-]{0,62}(?:\/\w[\w.-]*)?$/, {
  error: 'must be the name of a storage root, or "name/folder", such as "far/20261121T030000Z-k3x9"',
});

export const wholeNumber = ({ least, most }: { least: number; most: number }) => {
  const error = `must be a whole number from ${least} to ${most}`;
  return z.number({ error }).int({ error }).min(least, { error }).max(most, { error });
};

export const oneOf = <const T extends readonly string[]>(values: T) =>
  z.enum(values, { error: `must be one of ${values.map((value) => `"${value}"`).join(', ')}` });

export const flag = z.boolean({ error: 'must be true or false' });

const anyPattern = z
  .string({ error: 'must be a table name or a pattern, such as "shop:orders" or "shop:*"' })
  .regex(TABLE_PATTERN, {
    error:
      'must be a valid HBase table name or pattern: "namespace:table", "*" for any characters, "!" in front to exclude',
  })
  .refine((name) => isExclusion(name) || !isOwnTable(name), {
    error: 'is a table that a run of temporal-hbase has made and will drop',
  });

export const tablePattern = anyPattern.refine((name) => isExclusion(name) || !isSystemTable(name), {
  error: "is one of HBase's or Phoenix's own tables, which cannot be named here",
});

/** Like `tablePattern`, but allows Phoenix's system tables. A backup of Phoenix tables is useless without them. */
export const setPattern = anyPattern.refine((name) => isExclusion(name) || !isHBaseTable(name), {
  error: "is one of HBase's own tables, which cannot leave their cluster",
});

const toPatterns = <T extends z.ZodType>(pattern: T) =>
  z.array(pattern, { error: 'must be a list of tables and patterns, such as ["shop:*"]' });
export const atLeastOne = { error: 'must name at least one table or pattern' };

export const tablePatterns = toPatterns(tablePattern);
export const someTables = tablePatterns.min(1, atLeastOne);
export const backupPatterns = toPatterns(setPattern);
export const someBackupTables = backupPatterns.min(1, atLeastOne);

export const acceptWarnings = z.array(z.string({ error: 'must be a code of a warning' })).default([]);

/** How much of a cluster and its network a copy may take. */
export const copyLimits = {
  mappers: wholeNumber(COPY_LIMITS.mappers).default(4).describe('Mappers of each copy job.'),
  bandwidthMb: wholeNumber(COPY_LIMITS.bandwidthMb).default(0).describe('MB/s of each mapper, 0 for no limit.'),
  parallelTables: wholeNumber(COPY_LIMITS.parallelTables).default(4).describe('Tables copied at the same time.'),
};

/**
 * The copy limits that a schedule or another run passes on to a backup. `mappers` has no default here, because a backup
 * divides its mappers by table size only if the field is unset.
 */
export const handedCopyLimits = { ...copyLimits, mappers: copyLimits.mappers.unwrap().optional() };

export const compareMappers = wholeNumber(COPY_LIMITS.compareMappers)
  .default(32)
  .describe('Mappers that read each cluster at the same time, of all tables that are being compared together.');

export const timezone = z
  .string({ error: 'must be the name of a time zone, such as "Europe/Berlin"' })
  .refine(isTimezone, { error: 'must be the name of a time zone, such as "UTC" or "Europe/Berlin"' });

export function isTimezone(name: string): boolean {
  // Reject plain offsets: `Intl` accepts them, but they do not follow daylight saving time.
  if (!/^[A-Za-z]/.test(name)) return false;
  try {
    return createLocalTime(name)(0).timeZoneId !== '';
  } catch {
    return false;
  }
}

/** Lets a request omit a whole group of fields. The group then gets its defaults, by parsing `{}`. */
export const group = <T extends z.ZodType>(schema: T) => schema.prefault({} as z.input<T>);

export function problem(when: boolean, found: Problem): Problem[] {
  return when ? [found] : [];
}

/** Returns each name that occurs earlier in the list, with its index. */
export function findRepeats(names: readonly string[]): { name: string; index: number }[] {
  const seen = new Set<string>();
  return names.flatMap((name, index) => {
    const isRepeat = seen.has(name);
    seen.add(name);
    return isRepeat ? [{ name, index }] : [];
  });
}

/** True for a list of exactly one table, which is named without a pattern. */
export function isOneTable(tables: unknown): boolean {
  const [table, ...others]: unknown[] = Array.isArray(tables) ? tables : [];
  return others.length === 0 && typeof table === 'string' && !table.includes('*') && !isExclusion(table);
}

/** Refuses a list that only excludes tables, or that names a table twice, even if as `t` and `default:t`. */
export function findTableContradictions(tables: readonly string[]): Problem[] {
  const names = tables.map(toCanonicalName);
  const repeated = findRepeats(names)[0]?.name;
  const onlyLeftOut = tables.length > 0 && tables.every(isExclusion);
  return [
    ...problem(repeated !== undefined, { field: 'tables', message: `${JSON.stringify(repeated)} is named twice` }),
    ...problem(onlyLeftOut, { field: 'tables', message: 'only excludes tables; also name the tables to include' }),
  ];
}
