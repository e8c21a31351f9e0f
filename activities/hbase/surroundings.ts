import * as z from 'zod';
import type { FamilyName, TableName } from '../../workflows/contract/names.ts';
import { count, fields, text, texts } from './reply.ts';

/**
 * The verbs for what surrounds the tables, such as quotas and permissions.
 */
export interface SurroundingVerbs {
  /**
   * Counts the objects in a Phoenix catalogue. `version` is that of the Phoenix classes on the gateway, if it has them.
   */
  readPhoenix(catalogue: TableName): Promise<z.output<typeof phoenix>>;
  /** Counters of mutations written without WAL, of every live server. */
  readUnloggedMutations(): Promise<UnloggedCount[]>;
  /** Reads the settings that neither a snapshot nor replication carries over (HB21). */
  readSurroundings(tables: TableName[]): Promise<Surroundings>;
  /** What a scan of the gateway's user may leave out of these families, without any error. */
  findHiddenCells(tables: { table: TableName; families: FamilyName[] }[]): Promise<HiddenCells>;
  /** Reads only quotas, groups and permissions. It fails if any of them cannot be read. */
  readLimits(tables: TableName[]): Promise<Pick<Surroundings, 'quotas' | 'groups' | 'grants'>>;
  /** Those of these Java classes that are not on the class path of HBase on the gateway. */
  findMissingClasses(names: string[]): Promise<string[]>;
  /** Those of these codecs, such as `SNAPPY`, that HBase on the gateway cannot load. */
  findMissingCodecs(names: string[]): Promise<string[]>;
  /**
   * Says for each schema why this cluster's master would refuse to clone a snapshot with it. `why` is absent if the
   * master would accept it, and on HBase before 2.3, which has no such check to call.
   */
  findRefusedSchemas(tables: TableSchema[]): Promise<RefusedSchema[]>;
  /** Writes and deletes a small file on the HDFS of HBase's root. Returns undefined if that worked, or without HDFS. */
  probeStorage(need: StorageNeed): Promise<StorageRefusal | undefined>;
  /** The lag of every peer on every live server, from their last reports to the master. */
  readPeerLags(): Promise<PeerLag[]>;
  /**
   * Returns the time of the last write that replication has brought to a live server, for any table. It needs HBase
   * 2.3.
   */
  readLastReceivedMs(): Promise<number | undefined>;
  /** The coprocessors that region servers run although no table names them, as class names without their packages. */
  listServerCoprocessors(): Promise<string[]>;
  /**
   * How much of the store files of these tables is on the host of their region server. Both byte counts are 0 if the
   * root is not on HDFS.
   */
  readLocality(tables: TableName[]): Promise<z.output<typeof localBytes>>;
  /** Opens and closes a connection from the gateway to each endpoint. */
  probePorts(endpoints: Endpoint[]): Promise<ProbedPort[]>;
  /** Applies a quota's `request`, as it was read from another cluster. */
  setQuota(request: string): Promise<void>;
  moveToGroup(table: TableName, group: string): Promise<void>;
  /** Adds permissions. The user keeps all existing ones. */
  grant(grant: Grant): Promise<void>;
  /**
   * Revokes all of the user's permissions at this place, since HBase does not reliably revoke single actions (HB200).
   */
  revoke(place: Omit<Grant, 'actions'>): Promise<void>;
}

/**
 * A table's schema, with the attributes as HBase stores them. They include the values that were set by CONFIGURATION.
 */
export interface TableSchema {
  table: TableName;
  attributes: Record<string, string>;
  families: { name: string; attributes: Record<string, string> }[];
}

/** How a family wants its files stored, where that is not the cluster's usual way. */
export interface StorageNeed {
  policy?: string;
  replicas?: number;
  erasureCoding?: string;
}

export const storageRefusal = z.object({
  why: text,
  /** False if the probe could not be made, so that nothing is known. */
  isTried: z.boolean(),
});
export type StorageRefusal = z.output<typeof storageRefusal>;

export const refusedSchema = z.object({ table: text, why: text.optional() });
export type RefusedSchema = z.output<typeof refusedSchema>;

/** One live server's counter since it started, from its metrics page. */
export const unloggedCount = z.object({
  server: text,
  /** Mutations written with `SKIP_WAL`. Absent when the page could not be read. */
  mutations: count.optional(),
  /** Why it could not be read. */
  why: text.optional(),
});
export type UnloggedCount = z.output<typeof unloggedCount>;

export const quota = z.object({
  /** E.g. `namespace shop`. */
  subject: text,
  /** The text that `list_quotas` shows. */
  text,
  /**
   * The request that sets the quota, in HBase's wire format, as hex. Absent if the limit is a property of the
   * namespace.
   */
  request: text.optional(),
});
export type Quota = z.output<typeof quota>;

export const grant = z.object({
  /** E.g. `table shop:orders` or `namespace shop`. */
  subject: text,
  /** A group begins with `@`. */
  user: text,
  /** A grant on a table may be for only this family, or only this column of it. */
  family: text.optional(),
  qualifier: text.optional(),
  /** A letter each, as the shell has them: `R`, `W`, `X`, `C`, `A`. */
  actions: text,
});
export type Grant = z.output<typeof grant>;

export const surroundings = z.object({
  /** Quotas of the tables and their namespaces. */
  quotas: z.array(quota),
  /** Throttles of a user or of the region servers, for all tables. Their subject is `global`. */
  globalQuotas: z.array(quota),
  /**
   * The limit and the usage of each space quota in `quotas`. `usedBytes` is absent before HBase 2.2, and until the
   * master has measured the usage.
   */
  spaceQuotas: z.array(z.object({ subject: text, limitBytes: z.number(), policy: text, usedBytes: count.optional() })),
  /** False if `hbase.quota.enabled` is false, in which case no quota can be set. */
  hasQuotas: z.boolean(),
  /** The region server groups, each with those of the requested tables that belong to it. */
  groups: z.array(z.object({ name: text, servers: count, tables: texts })),
  /** Permissions on the tables and their namespaces. */
  grants: z.array(grant),
  /** Permissions on everything. Their subject is `global`. */
  globalGrants: z.array(grant),
  /** False if HBase does not check permissions. */
  hasGrants: z.boolean(),
  /** The table of visibility labels exists. */
  hasLabels: z.boolean(),
  /** The ordinal of each visibility label. Absent if the table of labels does not exist or cannot be read. */
  labels: z.record(text, count).optional(),
  /** A scan of the gateway's user leaves out cells that have a visibility label. */
  hidesLabeledCells: z.boolean().optional(),
  /** The table of region server groups exists. */
  hasGroups: z.boolean(),
  /**
   * The properties of the tables' namespaces, for those that have any. If a namespace limits its number of regions,
   * `regions` has the count of each table.
   */
  namespaces: z.array(z.object({ name: text, properties: fields, regions: z.record(text, count).optional() })),
  /** The HDFS encryption zone that contains the root. */
  encryptionZone: text.optional(),
  /**
   * Fingerprints of the master keys for encrypted families: first the current key, then the alternate one. Absent if
   * the gateway cannot read the keys.
   */
  masterKeys: texts.optional(),
  /** The space left under an HDFS quota on the root, counting replicas. Absent if there is no quota. */
  spaceLeftBytes: count.optional(),
  /** What could not be read, and why. */
  unread: z.array(z.object({ what: text, why: text })),
});
export type Surroundings = z.output<typeof surroundings>;

export const hiddenCells = z.object({
  /** Cells that have a visibility label. */
  labeled: z.boolean(),
  /** The families that the user may not read whole, each as `table/family`. Before HBase 2.2 there are none. */
  families: texts,
});
export type HiddenCells = z.output<typeof hiddenCells>;

export const limits = surroundings.pick({ quotas: true, groups: true, grants: true });

/** Used for display and warnings only: before 2.3 an idle peer may report a lag. */
export const peerLag = z.object({
  server: text,
  peer: text,
  lagMs: count,
  /** Includes the WAL that is being written. */
  queuedWals: count,
});
export type PeerLag = z.output<typeof peerLag>;

export const localBytes = z.object({ bytes: count, localBytes: count });

export interface Endpoint {
  host: string;
  port: number;
}

/** `why` is the reason why the connection failed. */
export const probedPort = z.object({ host: text, port: count, why: text.optional() });
export type ProbedPort = z.output<typeof probedPort>;

export const phoenix = z.object({
  version: text.optional(),
  tables: count,
  indexes: count,
  views: count,
  systemTables: count,
});
