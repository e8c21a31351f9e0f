/** A run's record is deleted when the run ends, so a label on the source table records where its clients went (H69). */

import { CLUSTER_NAME, type RunId, TABLE_NAME, type TableName } from '../../workflows/contract/names.ts';
import type { TableMove } from '../../workflows/contract/table-move.ts';
import type { TableDescription } from '../hbase/table-verbs.ts';
import { MOVED_ATTRIBUTE } from '../names/own-names.ts';
import type { LiftedFence } from '../run-record/note-values.ts';

export interface Move extends TableMove {
  runId: RunId;
  /** The table's name on the other cluster, if the run renamed it. Releases before 0.5.0 did not record it. */
  as?: TableName | undefined;
  /**
   * When the table was last enabled before it got the label. It tells the run's own disable from that of a restore
   * (H104). Absent on HBase 1.x, and in labels of releases before 1.0.0.
   */
  stateMs?: number | undefined;
}

/** WARNING: this value stays in descriptors for years; only add words at its end. */
export function formatMove({ runId, to, at, table, as = '', stateMs }: Move): string {
  return `${runId} ${to} ${at} ${table} ${as} ${stateMs ?? ''}`.trimEnd();
}

const PLAIN_WORD = /^[\w:.+-]+$/;

/**
 * Parses the label (a table attribute) that marks a table as moved. Two kinds of label are ignored:
 * - A label that names another table. A clone inherits such a label from its original.
 * - A label that no run could have written. Anyone who may alter the table can set the label, and its words end up in
 *   printed commands.
 */
export function readMove({ table, attributes }: Pick<TableDescription, 'table' | 'attributes'>): Move | undefined {
  const [runId = '', to = '', at = '', labelled, as, state = ''] = attributes[MOVED_ATTRIBUTE]?.split(' ') ?? [];
  const areNames = CLUSTER_NAME.test(to) && (!as || TABLE_NAME.test(as));
  const isLabel = labelled === table && areNames && PLAIN_WORD.test(runId) && PLAIN_WORD.test(at);
  const added = { ...(as && { as }), ...(/^\d+$/.test(state) && { stateMs: Number(state) }) };
  return isLabel ? { runId, table, to, at, ...added } : undefined;
}

/** Whether a run has moved the table away, and its fence still stands. */
export function isFencedAsMoved(found: TableDescription): boolean {
  return found.readOnly && readMove(found) !== undefined;
}

/** Whether the table is disabled only because it has moved (H101). Whoever needs its cells takes it for an enabled one. */
export function isDisabledAsMoved(found: TableDescription): boolean {
  return !found.enabled && isFencedAsMoved(found);
}

export function findMove(tables: readonly Pick<TableDescription, 'table' | 'attributes'>[]): TableMove | undefined {
  const [move] = tables.flatMap((one) => readMove(one) ?? []);
  return move && { table: move.table, to: move.to, at: move.at };
}

/** Describes the fence of a table before a run lifts that fence, so that an undo can put the fence back. */
export function toLiftedFence({ readOnly, enabled, attributes }: TableDescription): LiftedFence {
  return { readOnly, enabled, moved: attributes[MOVED_ATTRIBUTE] };
}
