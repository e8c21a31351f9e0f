import * as z from 'zod';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import { count, text } from './reply.ts';

/** The verbs for the writes in a target's WALs that replication has not made. */
export interface TargetWriteVerbs {
  /**
   * Counts the cells that have neither the source's cluster ID nor the run's own, for each WAL and table. The agent
   * remembers how far it has read, so a later call reads only what is new.
   *
   * @param question `walsSinceMs` leaves out the WALs that were closed before that time.
   */
  findLocalWrites(question: WritesQuestion & { tables: TableName[]; walsSinceMs: number }): Promise<LocalWrites[]>;
  /** Writes one line of JSON for each such cell, unless there is none. */
  exportWrites(question: WritesQuestion & WritesExport): Promise<void>;
}

/** The cells that a run's peer ships. On the target, those that seem to have come from it. */
export interface ReplicatedCells {
  /** The source's cluster ID. Set only for the target's WALs. */
  sourceId?: string | undefined;
  /** Each made by `toLeftOutFamily`. */
  leftOut: string[];
}

export function toLeftOutFamily(table: TableName, family: FamilyName): string {
  return `${table} ${Buffer.from(family).toString('hex')}`;
}

export interface WritesQuestion {
  /** Entries written before this time, by the server's clock, are skipped. */
  sinceMs: number;
  replicated: ReplicatedCells;
  /** The cluster ID with which the run marks its own writes. */
  ownId: string;
}

export interface WritesExport {
  /** The WAL. */
  uri: string;
  table: TableName;
  /** The file's name continues with `-<cells>-<first ms>-<last ms>.jsonl`. Others may not read its folder. */
  path: string;
  /** Selects the cells of these seconds that do have the source's cluster ID. */
  seconds?: string[];
  /** Selects among those, by the keys that sums with `isByCell` have. */
  digests?: string[];
}

export const localWrites = z.object({ table: text, uri: text, cells: count });
export type LocalWrites = z.output<typeof localWrites>;
