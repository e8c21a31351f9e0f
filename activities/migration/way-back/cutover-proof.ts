import type { TableName } from '../../../workflows/contract/names.ts';

/** The names under which the record of a way back keeps what was true at the cutover. WARNING: never rename one. */

export const HELD_SINCE = 'held-since';

export function toCutoverProof(table: TableName): string {
  return `proof-${table}-cutover`;
}
