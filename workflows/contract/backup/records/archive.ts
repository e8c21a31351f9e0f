import { z } from 'zod';
import { backedUpFamily } from './backup.ts';
import { formatVersion, type KnownFields, ms, names, size, texts, time } from './file.ts';

const archivedWalTable = z.looseObject({
  table: z.string(),
  edits: size,
  firstMs: ms,
  lastMs: ms,
  bulkLoadFiles: size,
  /** The server's clock at the first and the last bulk load. Absent without one, and up to 0.2.0. */
  firstLoadMs: ms.optional(),
  lastLoadMs: ms.optional(),
  /** Encoded names of regions that opened or closed while it was written. */
  opened: names,
  closed: names,
  /** Those of `opened` that had no file. Absent up to 0.2.0. */
  openedEmpty: names.optional(),
  /** The server's clock at each of `closed`. Absent up to 0.2.0. */
  closedAtMs: z.array(ms).optional(),
});

/** One WAL of the archive. WARNING: in users' backup roots; only add optional fields. */
export const archivedWal = z.looseObject({
  formatVersion,
  clusterId: z.string(),
  server: z.string(),
  name: z.string(),
  group: z.string(),
  /** Server's clock, from the name. */
  startedMs: ms,
  entries: size,
  /** Server's clock at its writes; absent when nothing is in it. */
  firstMs: ms.optional(),
  lastMs: ms.optional(),
  tables: z.array(archivedWalTable),
  /** The size of the WAL as HBase wrote it. */
  bytes: size,
  sha256: z.string(),
  /** Size and digest of the file in the root, if that is compressed. Its name ends in `.gz` then. */
  gzip: z.looseObject({ bytes: size, sha256: z.string() }).optional(),
});
export type ArchivedWal = KnownFields<z.output<typeof archivedWal>>;

export const heldName = z.looseObject({
  server: z.string(),
  name: z.string(),
  startedMs: ms,
  /** Server clock at its last write; absent if it is empty or not archived. */
  lastMs: ms.optional(),
});
export type HeldName = KnownFields<z.output<typeof heldName>>;

/** What a replay cannot cross: no gap in the WALs, but something that is not in them (H41). */
export const chainBreak = z.looseObject({
  table: z.string(),
  kind: z.enum(['created', 'dropped', 're-created', 'restored', 'altered', 'unlogged', 'bulk-load']),
  /** Server time: no replay from before `fromMs` can pass it, and by `toMs` it had happened. */
  fromMs: ms,
  toMs: ms,
  why: z.string(),
  /** The table's clients use this cluster since `fromMs`. Its `kind` is `altered`, which every release can read. */
  movedTo: z.string().optional(),
});
export type ChainBreak = KnownFields<z.output<typeof chainBreak>>;

/**
 * What one tick has seen and proven. Times are server clocks. WARNING: in users' backup roots; only add optional
 * fields.
 */
export const archiveTick = z.looseObject({
  formatVersion,
  set: z.string(),
  clusterId: z.string(),
  /** The worker's clock; never before that of the tick it continues. */
  at: time,
  runId: z.string(),
  workflowId: z.string(),
  windowMs: size,
  tables: names,
  /** Name of the tick that it continues; if omitted, the chain begins again. */
  continues: z.string().optional(),
  /** Every edit of every server between these two is archived, together with the ticks that it continues. */
  coveredFromMs: ms,
  coveredToMs: ms,
  /** Why the chain begins again, where it had begun before. */
  gap: names.optional(),
  breaks: z.array(chainBreak),
  /** A new base for what has ended: begun by this tick, or left to the next one. Absent if none is needed. */
  base: z.enum(['begun', 'owed']).optional(),
  /** The holder that keeps WALs for the next tick, and the WALs in its queues at the end. */
  holder: z.string().optional(),
  held: z.array(heldName),
  servers: names,
  /** WALs that had to be archived for `coveredToMs`, also those of an attempt before. */
  archived: z.array(heldName),
  bytes: size,
  /** Digest of what the tables were then (`TableLineage`). */
  lineage: z.string(),
  /** No table had changed from it before this time. */
  lineageMs: ms,
  unlogged: z.array(z.looseObject({ server: z.string(), mutations: size.optional() })),
  /** What no one could see, in words. */
  blind: names,
});
export type ArchiveTick = KnownFields<z.output<typeof archiveTick>>;

/** What a table was at a tick. */
export const tableLineage = z.looseObject({
  table: z.string(),
  /** Names of the families, sorted. */
  families: names,
  /** Digest of the whole table descriptor. */
  descriptor: z.string(),
  /** File of the descriptor in the table's folder, which each change writes again; absent where it cannot be listed. */
  descriptorFile: z.string().optional(),
  /** Digest of the schema without what a migration changes. */
  schema: z.string().optional(),
  /** Time when the table was last enabled or disabled. */
  stateMs: ms.optional(),
  /** Encoded names, sorted. */
  regions: names,
  /** This and the following are absent up to 0.2.0. */
  enabled: z.boolean().optional(),
  settings: z.looseObject({ families: z.array(backedUpFamily), attributes: texts }).optional(),
  /** When the folder of each region was made; only from HBase 2.6 on, which can truncate a single region. */
  regionsMadeMs: z.record(z.string(), ms).optional(),
});

export const lineageFile = z.looseObject({ formatVersion, tables: z.array(tableLineage) });
export type LineageFile = KnownFields<z.output<typeof lineageFile>>;
