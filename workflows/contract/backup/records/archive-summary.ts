import { z } from 'zod';
import { archiveTick, chainBreak, heldName } from './archive.ts';
import { formatVersion, type KnownFields, ms, names, size } from './file.ts';

/** What the chain needs of one tick. */
const tickOutline = z.object({
  name: z.string(),
  /** Length and time of its file, when it was read. */
  stamp: z.string(),
  /** Prefixes of the groups of the index in which its WALs are. */
  groups: names,
  tick: archiveTick.pick({
    at: true,
    windowMs: true,
    tables: true,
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

/** What the chain needs of the entries of the index whose names begin alike. */
const groupOutline = z.object({
  prefix: z.string(),
  /** Of the listing of its files, when they were read. Empty if it has none. */
  digest: z.string(),
  wals: size,
  /** As they are stored. */
  bytes: size,
  /** Server clocks at the first and the last write; absent if all are empty. */
  firstMs: ms.optional(),
  lastMs: ms.optional(),
  /** The first of its WALs expires with a horizon after `endedMs`, and the first was written at `writtenMs`. */
  oldest: z.object({ endedMs: ms, writtenMs: ms }).optional(),
  loads: z.array(chainBreak),
  missing: z.array(missingWals),
  damaged: z.array(z.object({ path: z.string(), why: z.string() })),
});
export type GroupOutline = KnownFields<z.output<typeof groupOutline>>;

/** Derived from the ticks and the index, which alone are the truth. One that cannot be read is made again. */
export const archiveSummary = z.object({
  /** False while the first summary of a large archive is being made. */
  isWhole: z.boolean(),
  ticks: z.array(tickOutline),
  groups: z.array(groupOutline),
});
export type ArchiveSummary = KnownFields<z.output<typeof archiveSummary>>;

/** `gzip` is the summary as compressed JSON, in Base64. */
export const summaryFile = z.object({ formatVersion, gzip: z.string() });
