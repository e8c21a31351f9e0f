import { hash } from 'node:crypto';

/** sha256, hex, of `value` as JSON with sorted keys: equal for values that a JSON round trip makes equal. */
export function digestOf(value: unknown): string {
  return hash('sha256', toSortedJson(value));
}

/** A whole number below 2^32 that only `value` decides: for choices that look random, and are always the same. */
export function numberOf(value: unknown): number {
  return Number.parseInt(digestOf(value).slice(0, 8), 16);
}

/** JSON with sorted keys. */
function toSortedJson(value: unknown): string {
  return JSON.stringify(value, sortKeys) ?? 'null';
}

function sortKeys(_key: string, part: unknown): unknown {
  if (part === null || typeof part !== 'object' || Array.isArray(part)) return part;
  return Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
