import { z } from 'zod';
import { BACKUP_ID } from './backup-id.ts';
import { formatVersion, type KnownFields, ms, names, size, texts, time } from './file.ts';
import { savedSurroundings } from './surroundings.ts';

/** The cluster from which the backup was taken. */
export const backedUpCluster = z.looseObject({ name: z.string(), clusterId: z.string(), version: z.string() });

export const backedUpFamily = z.looseObject({
  name: z.string(),
  maxVersions: z.int(),
  ttlSeconds: z.int(),
  compression: z.string(),
  dataBlockEncoding: z.string(),
  attributes: texts,
});
export type BackedUpFamily = KnownFields<z.output<typeof backedUpFamily>>;

/** Region boundaries of a table, in hex. */
export const keyRange = z.looseObject({ startKey: z.string(), endKey: z.string() });

const backedUpTable = z.looseObject({
  table: z.string(),
  snapshot: z.string(),
  families: z.array(backedUpFamily),
  /** Table attributes of the descriptor. */
  attributes: texts,
  schemaDigest: z.string(),
  regions: z.array(keyRange),
  /** The table was disabled when the backup was made. */
  disabled: z.literal(true).optional(),
  bytes: size,
  newBytes: size,
  files: size,
  /** sha256 of the table's file list, which is beside the record (`BackupFiles`). */
  filesDigest: z.string(),
  /**
   * The number and size of the files that this backup read to compute their digests, because no earlier backup had
   * those digests. Every file in the table's file list then has a digest, which restores and drills check. Absent if the
   * backup was adopted, or made up to 0.6.0, without `digests`.
   */
  read: z.looseObject({ files: size, bytes: size }).optional(),
  /** Only in backups of 0.1.0 with `digests`: a digest of all cells, with which a drill compares. */
  content: z.looseObject({ rows: size, cells: size, digest: z.string() }).optional(),
});
export type BackedUpTable = KnownFields<z.output<typeof backedUpTable>>;

const unusedTable = z.looseObject({
  table: z.string(),
  state: z.enum(['moved', 'stale', 'arriving']),
  to: z.string().optional(),
  at: z.string().optional(),
  mayBeUsed: z.boolean().optional(),
});

/**
 * The record of one backup. It is written once, as the last step, after every file was checked (H47). Later changes are
 * stored as events. WARNING: this stays in users' backup roots for years; only add optional fields.
 */
export const backupRecord = z.looseObject({
  formatVersion,
  id: z.string().regex(BACKUP_ID),
  runId: z.string(),
  workflowId: z.string(),
  /** The backup's set in `backups.yaml`, or the set name given in a manual request. */
  set: z.string(),
  cause: z.enum(['manual', 'schedule', 'chain-broken', 'failsafe']),
  /** The time at which the schedule was due. */
  nominalAt: time.optional(),
  owner: z.string().optional(),
  /** The requester, as given in the request. */
  by: z.string().optional(),
  tags: texts,
  cluster: backedUpCluster,
  /** The ordinal by which cells refer to each visibility label of the backed-up cluster, if it has any labels. */
  labels: z.record(z.string(), z.number()).optional(),
  /** Permissions, quotas and groups of the tables. Absent up to 0.5.0, and in an adopted backup. */
  surroundings: savedSurroundings.optional(),
  /** The worker's clock. */
  startedAt: time,
  finishedAt: time,
  /**
   * `startMs` and `endMs` are by the source's clocks. The backup has every edit before `startMs` − `skewMs`, and none
   * after `endMs` + `skewMs` (H42).
   */
  startMs: ms,
  endMs: ms,
  skewMs: ms.nonnegative(),
  tables: z.array(backedUpTable),
  /** Requested tables that the backup lacks. If there are any, the backup is partial. */
  failed: z.array(z.looseObject({ table: z.string(), code: z.string(), message: z.string() })),
  /**
   * Requested tables that clients did not use on this cluster, such as a stale copy. If one of them is not in `tables`,
   * the backup skipped it. Absent up to release 0.4.0.
   */
  unused: z.array(unusedTable).optional(),
  /** Tables of the set's earlier backups that were dropped, or have left the set. Absent up to 0.6.0. */
  left: names.optional(),
  /**
   * The tables that were a standby. Each has the writes that its source had acknowledged before `arrivedUntil`, and
   * may lack later ones. Absent up to 0.6.0.
   */
  standbys: z.array(z.looseObject({ table: z.string(), source: z.string(), arrivedUntil: time })).optional(),
  bytes: size,
  /** The bytes that this backup copied. The rest was already in the root. */
  newBytes: size,
  files: size,
  skippedFiles: size,
  /** How equality of copied files was decided (H43). */
  checksum: z.enum(['file-checksum', 'composite-crc', 'length-only']),
  /**
   * Someone else exported the snapshots, and a person added them to the catalogue. The backup's times are those of the
   * snapshots, and the time of its last edit is unknown. It does not expire until a person releases it.
   */
  adopted: z.literal(true).optional(),
  /** The root that this backup was copied from. Events of the original are recorded there. */
  copyOf: z.looseObject({ root: z.string(), uri: z.string(), at: time, workflowId: z.string() }).optional(),
  /**
   * The backup that was the newest in the root before this one. This link makes it detectable if that earlier backup is
   * removed or replaced.
   */
  follows: z.looseObject({ id: z.string(), digest: z.string() }).optional(),
  /** sha256 over everything above, keys sorted. */
  digest: z.string(),
});
export type BackupRecord = KnownFields<z.output<typeof backupRecord>>;

const drillResult = z.looseObject({
  result: z.enum(['equal', 'different']),
  cluster: z.string(),
  startedAt: time,
  finishedAt: time,
  /** How long the drill took to restore all tables, until their last region was open. This is the measured RTO. */
  restoreMs: ms,
  bytes: size,
  /** A description of each difference; empty if there is none. */
  differences: names,
});
export type DrillResult = KnownFields<z.output<typeof drillResult>>;

const happened = {
  at: time,
  by: z.string(),
  workflowId: z.string().optional(),
  /** The name of the previous event. The name includes that event's digest. */
  follows: z.string().optional(),
};

/**
 * Something that happened to a backup after it was written. Events are append-only. An unknown kind counts as damage.
 */
export const backupEvent = z.discriminatedUnion('kind', [
  z.looseObject({ ...happened, kind: z.literal('proof'), drill: drillResult }),
  /** Protects the backup from expiry, until a `release` event. */
  z.looseObject({ ...happened, kind: z.literal('keep'), reason: z.string() }),
  z.looseObject({ ...happened, kind: z.literal('release') }),
  z.looseObject({
    ...happened,
    kind: z.literal('audit'),
    /** The damaged or missing files that a check of every file found; empty if the backup is intact. */
    damaged: names,
    /**
     * How thorough the check was. `everything`: all files were read. `content`: some files were read, and differ from
     * what was recorded. Absent: only names and lengths were checked.
     */
    about: z.enum(['content', 'everything']).optional(),
  }),
  z.looseObject({
    ...happened,
    kind: z.literal('restore'),
    cluster: z.string(),
    tables: names,
    to: z.string().optional(),
    /**
     * What the request accepted: `some rows`, `overwrite`, `compare after` or `compare none`, and codes of warnings.
     */
    accepted: names.optional(),
  }),
  /** The backup was copied. `root` is the name of the root that got the copy. */
  z.looseObject({ ...happened, kind: z.literal('copied'), root: z.string(), uri: z.string() }),
  /** The decision to expire the backup. Its files are deleted afterwards. */
  z.looseObject({ ...happened, kind: z.literal('expire'), reason: z.string(), set: z.string().optional() }),
  z.looseObject({ ...happened, kind: z.literal('expired') }),
]);
export type BackupEvent = KnownFields<z.output<typeof backupEvent>>;
