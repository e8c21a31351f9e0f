import { z } from 'zod';
import { backedUpFamily } from './backup.ts';
import { formatVersion, type KnownFields, ms, names, size, texts, time } from './file.ts';

const loggedIds = z.object({
  runs: z.array(z.tuple([size, size])),
  marks: z.array(z.tuple([size, z.enum(['flush', 'flushed', 'empty', 'open', 'close'])], z.string())),
  lastEdit: size,
});

const archivedWalTable = z.looseObject({
  table: z.string(),
  edits: size,
  firstMs: ms,
  lastMs: ms,
  bulkLoadFiles: size,
  /**
   * The server's clock at the first and the last bulk load. Absent if there was no bulk load, and in records that
   * release 0.2.0 or earlier has written.
   */
  firstLoadMs: ms.optional(),
  lastLoadMs: ms.optional(),
  /** Encoded names of the regions that opened or closed while the WAL was written. */
  opened: names,
  closed: names,
  /** The regions in `opened` that had no store file when they opened. Absent up to release 0.2.0. */
  openedEmpty: names.optional(),
  /** The server's clock when each region of `closed` closed. Absent up to 0.2.0. */
  closedAtMs: z.array(ms).optional(),
  /** The sequence IDs of its entries, by region. Absent up to 0.6.0, and if they have too many gaps to list. */
  ids: z.record(z.string(), loggedIds).optional(),
});

/** One WAL of the archive. WARNING: this is stored in users' backup roots; only add optional fields. */
export const archivedWal = z.looseObject({
  formatVersion,
  clusterId: z.string(),
  server: z.string(),
  name: z.string(),
  group: z.string(),
  /** The server's clock when the WAL was created, taken from its name. */
  startedMs: ms,
  entries: size,
  /** The server's clock at the first and the last write; absent if the WAL is empty. */
  firstMs: ms.optional(),
  lastMs: ms.optional(),
  tables: z.array(archivedWalTable),
  /** The size of the copy, before `gzip`. Up to 0.6.0 it has the entries of all tables. */
  bytes: size,
  sha256: z.string(),
  /** The size and digest of the stored file, if it is compressed. Its name then ends in `.gz`. */
  gzip: z.looseObject({ bytes: size, sha256: z.string() }).optional(),
});
export type ArchivedWal = KnownFields<z.output<typeof archivedWal>>;

export const heldName = z.looseObject({
  server: z.string(),
  name: z.string(),
  startedMs: ms,
  /** The server's clock at the WAL's last write; absent if the WAL is empty or not archived. */
  lastMs: ms.optional(),
});
export type HeldName = KnownFields<z.output<typeof heldName>>;

/** A change to a table that the WALs do not record, so a replay cannot cross it (H41). It is not a gap in the WALs. */
export const chainBreak = z.looseObject({
  table: z.string(),
  kind: z.enum(['created', 'dropped', 're-created', 'restored', 'altered', 'unlogged', 'bulk-load']),
  /**
   * The change happened between `fromMs` and `toMs`, by the server's clock. A replay that starts before `fromMs` must
   * also end before `fromMs`.
   */
  fromMs: ms,
  toMs: ms,
  why: z.string(),
  /**
   * Set if the table's clients moved to another cluster at `fromMs`, and names that cluster. `kind` is then `altered`:
   * a move has no kind of its own, because older releases could not read a new kind.
   */
  movedTo: z.string().optional(),
});
export type ChainBreak = KnownFields<z.output<typeof chainBreak>>;

/**
 * The record of one tick, which is one run of the WAL archive. Times are by the servers' clocks. WARNING: this is
 * stored in users' backup roots; only add optional fields.
 */
export const archiveTick = z.looseObject({
  formatVersion,
  set: z.string(),
  clusterId: z.string(),
  /** The time of this tick, by the worker's clock. It is never earlier than that of the previous tick. */
  at: time,
  runId: z.string(),
  workflowId: z.string(),
  windowMs: size,
  tables: names,
  /** Its WALs have only the entries of its tables, and of those of the tick before. Absent up to 0.6.0. */
  isFiltered: z.literal(true).optional(),
  /** The name of the tick that this one continues. If it is absent, a new chain of ticks starts here. */
  continues: z.string().optional(),
  /** This tick and those that it continues have archived every edit of every server between these two times. */
  coveredFromMs: ms,
  coveredToMs: ms,
  /** Why the previous chain of ticks ended. Absent if this tick continues that chain, or is the first tick. */
  gap: names.optional(),
  breaks: z.array(chainBreak),
  /** Set if a new base backup is needed: `begun` if this tick started it, `owed` if the next tick must. */
  base: z.enum(['begun', 'owed']).optional(),
  /** The disabled peer that keeps WALs for the next tick. `held` lists the WALs in its queues when this tick ended. */
  holder: z.string().optional(),
  held: z.array(heldName),
  servers: names,
  /** The WALs that had to be archived to reach `coveredToMs`, including those that an earlier attempt copied. */
  archived: z.array(heldName),
  bytes: size,
  /** The digest of the state of the tables at this tick (`TableLineage`). */
  lineage: z.string(),
  /** Up to this time, every table was still in the state that `lineage` describes. */
  lineageMs: ms,
  unlogged: z.array(z.looseObject({ server: z.string(), mutations: size.optional() })),
  /** Descriptions of what the tick could not check. */
  blind: names,
});
export type ArchiveTick = KnownFields<z.output<typeof archiveTick>>;

/** The state of a table at a tick. */
export const tableLineage = z.looseObject({
  table: z.string(),
  /** Names of the families, sorted. */
  families: names,
  /** Digest of the whole table descriptor. */
  descriptor: z.string(),
  /**
   * The descriptor's file in the table's folder, which HBase rewrites on each change. Absent if it cannot be listed.
   */
  descriptorFile: z.string().optional(),
  /** The digest of the schema, without the settings that a migration changes. */
  schema: z.string().optional(),
  /** Time when the table was last enabled or disabled. */
  stateMs: ms.optional(),
  /** Encoded names of the regions, sorted. */
  regions: names,
  /** This field and the following ones are absent in records that release 0.2.0 or earlier has written. */
  enabled: z.boolean().optional(),
  settings: z.looseObject({ families: z.array(backedUpFamily), attributes: texts }).optional(),
  /**
   * When each region's folder was created, which reveals a truncated region. Only recorded from HBase 2.6 on, the first
   * release that can truncate a single region.
   */
  regionsMadeMs: z.record(z.string(), ms).optional(),
});

export const lineageFile = z.looseObject({ formatVersion, tables: z.array(tableLineage) });
export type LineageFile = KnownFields<z.output<typeof lineageFile>>;
