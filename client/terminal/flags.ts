import { proposeNames } from './propose-names.ts';

/** An option with a value, which may be omitted. */
export const text = (brief: string, placeholder: string) =>
  ({ ...neededText(brief, placeholder), optional: true }) as const;

/** An option with a value that must be given. */
export const neededText = (brief: string, placeholder: string) =>
  ({ kind: 'parsed', parse: String, brief, placeholder, ...proposeNames(placeholder) }) as const;

export const flag = (brief: string) => ({ kind: 'boolean', brief, optional: true, withNegated: false }) as const;

/** Omit `range` for a field of a request: its schema reports a wrong value together with the other mistakes. */
export const count = (brief: string, range?: Range) =>
  ({
    kind: 'parsed',
    parse: (given: string) => parseCount(given, range),
    brief,
    placeholder: 'count',
    optional: true,
  }) as const;

export const port = (brief: string) => ({ ...count(brief, { least: 1, most: 65_535 }), placeholder: 'port' }) as const;

export const WAIT = flag('Follow it to its end; Ctrl-C leaves it running');
export const ONE_SET = text('Only this set (default: every set)', 'set');

/**
 * Thrown by an option's parser. The message states the rule for the value, and is printed after the option and its
 * value.
 */
export class RuleError extends Error {}

interface Range {
  least: number;
  most: number;
}

function parseCount(given: string, { least, most }: Range = { least: 0, most: Infinity }): number {
  const value = Number(given);
  if (/^\d{1,10}$/.test(given) && value >= least && value <= most) return value;
  throw new RuleError(`must be a whole number${most === Infinity ? '' : ` from ${least} to ${most}`}`);
}

/** Splits at commas and at line breaks, as in `"$(cat tables.txt)"`, and drops empty items. */
export function splitList(list: string): string[];
export function splitList(list: string | undefined): string[] | undefined;
export function splitList(list: string | undefined): string[] | undefined {
  return list
    ?.split(/[,\r\n]/)
    .map((part) => part.trim())
    .filter(Boolean);
}
