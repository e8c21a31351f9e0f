import * as z from 'zod';
import type { TableName } from '../../workflows/contract/names.ts';
import { count, text, texts } from './reply.ts';

/** The verbs for the sequence IDs of regions, which show writes that no WAL has (HB264). */
export interface SequenceVerbs {
  /** Leaves out a table that is disabled or dropped. */
  readLastIds(tables: TableName[]): Promise<LastIds[]>;
  /**
   * Flushes each region, and lists the rows that have a cell with one of the IDs in its files. There is one answer for
   * each region, in their order.
   */
  listRowsByIds(regions: RegionIdRanges[], limit: number): Promise<RowsByIds[]>;
}

const idRange = z.tuple([count, count]);
/** The first and the last of consecutive sequence IDs. */
export type IdRange = z.output<typeof idRange>;

export interface RegionIdRanges {
  table: TableName;
  /** The encoded name. */
  region: string;
  ranges: IdRange[];
  /**
   * Reads these files, wherever HBase has put them since, in place of the region's files up to `untilId`. Without
   * `untilId` it reads no others, and the region need not exist any more.
   */
  flushed?: { files: string[]; untilId?: number };
}

export const lastIds = z.object({
  table: text,
  /** By encoded name, the ID up to which each open region has completed its writes. It is 0 before HBase 1.4. */
  ids: z.record(text, count),
  /** The regions that are not open at the moment. */
  closed: texts,
});
export type LastIds = z.output<typeof lastIds>;

/** What a page of a WAL says about the sequence IDs of one region. */
export const loggedIds = z.object({
  /** The IDs of entries, and those that markers name. */
  runs: z.array(idRange),
  /**
   * `flush`: the ID of a flush. `flushed`: that ID again when the flush has ended, followed by the names of its files.
   * `empty`: a flush found nothing in memory. `open` and `close`: of the region.
   */
  marks: z.array(z.tuple([count, z.enum(['flush', 'flushed', 'empty', 'open', 'close'])], text)),
  /** The ID of the last entry that is no marker, or 0. */
  lastEdit: count,
});
export type LoggedIds = z.output<typeof loggedIds>;

export const rowsByIds = z.union([
  z.object({
    /** It also has the rows with a cell that has no ID. */
    rows: texts,
    /** Whether some cell has one of the IDs. */
    hasMatch: z.boolean(),
  }),
  /** The files cannot name the rows. `isUnreadable`: the gateway lacks the right, the key or the codec for them. */
  z.object({ whyNot: text, hasMatch: z.boolean().optional(), isUnreadable: z.boolean().optional() }),
]);
export type RowsByIds = z.output<typeof rowsByIds>;
