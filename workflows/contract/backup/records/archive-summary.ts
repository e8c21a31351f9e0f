import { z } from 'zod';
import { archiveTick, chainBreak, heldName } from './archive.ts';
import { formatVersion, type KnownFields, ms, names, size } from './file.ts';

/** The fields of a tick's record (a tick is one run of the WAL archive) that are needed to compute restorable times. */
const tickOutline = z.object({
  name: z.string(),
  /** The length and modification time of the tick's file when it was read. */
  stamp: z.string(),
  /** The groups of the archive's index that list this tick's WALs, each named by its prefix (see `groupOutline`). */
  groups: names,
  tick: archiveTick.pick({
    at: true,
    windowMs: true,
    tables: true,
    isFiltered: true,
    continues: true,
    coveredFromMs: true,
    coveredToMs: true,
    gap: true,
    breaks: true,
    lineage: true,
    lineageMs: true,
  }),
});
export type TickOutline = KnownFields<z.output<typeof tickOutline>>;

/** WALs that a tick has archived, and that are not in the index. */
const missingWals = z.object({ tick: z.string(), count: size, newest: z.array(heldName) });
export type MissingWals = KnownFields<z.output<typeof missingWals>>;

/**
 * A summary of one group of the archive's index. The index has one file for each WAL, whose name begins with the WAL's
 * start time. A group is all index files whose names share a prefix.
 */
const groupOutline = z.object({
  prefix: z.string(),
  /** The digest of the listing of the group's files when they were read. Empty if the group has no files. */
  digest: z.string(),
  wals: size,
  /** The size of the WALs as stored, after any compression. */
  bytes: size,
  /** Server clocks at the first and the last write; absent if all WALs of the group are empty. */
  firstMs: ms.optional(),
  lastMs: ms.optional(),
  /**
   * These times decide when the group's first WAL can expire. `endedMs` is the earliest time at which one of its WALs
   * ended. `writtenMs` is when the group's oldest index file was written.
   */
  oldest: z.object({ endedMs: ms, writtenMs: ms }).optional(),
  loads: z.array(chainBreak),
  missing: z.array(missingWals),
  damaged: z.array(z.object({ path: z.string(), why: z.string() })),
});
export type GroupOutline = KnownFields<z.output<typeof groupOutline>>;

/** A summary of the archive's tick records and its index of WALs. It is only a cache, and is rebuilt if unreadable. */
export const archiveSummary = z.object({
  /** False while the first summary of a large archive is being made. */
  isWhole: z.boolean(),
  ticks: z.array(tickOutline),
  groups: z.array(groupOutline),
});
export type ArchiveSummary = KnownFields<z.output<typeof archiveSummary>>;

/** `gzip` is the summary as compressed JSON, in Base64. */
export const summaryFile = z.object({ formatVersion, gzip: z.string() });
