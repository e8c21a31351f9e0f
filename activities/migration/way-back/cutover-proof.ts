import type { TableName } from '../../../workflows/contract/names.ts';

/** The names under which a way back's record stores the state at the cutover. WARNING: never rename one. */

export const HELD_SINCE = 'held-since';
/** The name in the record of the sequence IDs that the regions had reached at that time. */
export const FIRST_IDS = 'first-ids';

export function toCutoverProof(table: TableName): string {
  return `proof-${table}-cutover`;
}
