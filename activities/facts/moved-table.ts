/** The record of a run goes at its end, so the table that the clients have left says itself where they went (H69). */

import type { ClusterName, RunId } from '../../workflows/contract/names.ts';
import type { TableDescription } from '../hbase/table-verbs.ts';
import { MOVED_ATTRIBUTE } from '../names/own-names.ts';
import type { LiftedFence } from '../run-record/note-values.ts';

export interface Move {
  runId: RunId;
  to: ClusterName;
  /** ISO time of the mark. Later writes are on the other cluster. */
  at: string;
}

/** WARNING: this value stays in descriptors for years; only add words at its end. */
export function formatMove({ runId, to, at }: Move): string {
  return `${runId} ${to} ${at}`;
}

export function readMove({ attributes }: Pick<TableDescription, 'attributes'>): Move | undefined {
  const [runId, to, at] = attributes[MOVED_ATTRIBUTE]?.split(' ') ?? [];
  return runId === undefined || to === undefined || at === undefined ? undefined : { runId, to, at };
}

/** What an undo needs to close the table again. */
export function toLiftedFence({ readOnly, enabled, attributes }: TableDescription): LiftedFence {
  return { readOnly, enabled, moved: attributes[MOVED_ATTRIBUTE] };
}
