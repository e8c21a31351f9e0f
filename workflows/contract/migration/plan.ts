import type { ClusterName, FamilyName, PeerId, RunId, SnapshotName, TableName } from '../names.ts';
import type { SchemaChange } from '../operation.ts';
import type { RunRef } from '../run.ts';
import type { MigrationRequest } from './requests/migrate-tables.ts';
import type { PauseForecast, ProposedWave } from './pause-forecast.ts';
import type { Reopenings } from './reopenings.ts';
import type { Finding } from '../findings.ts';
import type { PlannedStep } from '../planned-step.ts';

export type { MigrationRequest } from './requests/migrate-tables.ts';

/**
 * The maximum number of tables in a wave, which keeps the workflow's history within Temporal's limits. Each table adds
 * up to 27 events, and 6 more for each approval that does not end in a cutover. A wave of 300 tables ends at about
 * 8,000 events and 3 MB, below the 10,240 events and 10 MB at which Temporal warns. That wave can be approved twenty
 * times before the history reaches 51,200 events. At that limit Temporal terminates the workflow, even during the write
 * pause.
 */
export const MAX_TABLES = 300;

export interface PlannedFamily {
  name: FamilyName;
  /** The family's REPLICATION_SCOPE on the source before the run. Both the undo and the completion restore it. */
  scopeBefore: number;
  maxVersions: number;
  /** In seconds. 2147483647 means forever. */
  ttlSeconds: number;
}

/** A permission in the form that the gateway's agent takes. `actions` has one letter for each action, as in `RW`. */
export interface CarriedGrant {
  subject: string;
  user: string;
  family?: string | undefined;
  qualifier?: string | undefined;
  actions: string;
}

/**
 * The quotas, group and permissions that the request's `carry` gives a table on the target. Neither a snapshot nor
 * replication transfers these.
 */
export interface CarriedLimits {
  /**
   * The quotas are set only after the cutover is committed, because they would hinder the run itself. `request` is the
   * message that tells the gateway's agent to set the quota.
   */
  quotas?: { subject: string; text: string; request: string }[];
  /** The table's region server group on the target. */
  group?: string;
  /**
   * The permissions on the table, and on its namespace if the run creates the namespace. Clients need the permissions
   * as soon as they are switched. Dropping the table and the namespace also removes the permissions.
   */
  grants?: CarriedGrant[];
}

export type SettingsChange = Pick<SchemaChange, 'attributes' | 'familyAttributes'>;

/** The settings that a table had on the target before a run adopted it. An undo restores them. */
export interface AdoptedTable extends Pick<SettingsChange, 'familyAttributes'> {
  scopes: Record<FamilyName, number>;
}

export interface PlannedTable extends CarriedLimits {
  table: TableName;
  families: PlannedFamily[];
  /**
   * The families that are not migrated. Absent if there are none. The snapshot includes them, so the target's table has
   * them until the end of its restore.
   */
  leftOut?: FamilyName[];
  /**
   * The families in `leftOut` that exist only on the target. They stayed there when an earlier run moved the table's
   * other families away. The run never restores a snapshot over the target's table, since that would lose these
   * families.
   */
  keptOnTarget?: FamilyName[];
  regions: number;
  /** REGION_REPLICATION, if it is above 1. A fence takes longer then, since it also reopens each region's replicas. */
  replicas?: number;
  /** True if the table has a MOB family whose values the target rewrites after the restore (H60). */
  rewritesMob?: true;
  /**
   * The attributes in which the copy differs from the source: coprocessors and the file tracker. null removes an
   * attribute.
   */
  targetAttributes?: Record<string, string | null>;
  /**
   * The tuning settings, such as compression, in which the target's table differs from the source's. They come from the
   * request's `storage`, or from the table that was on the target before.
   */
  targetSettings?: SettingsChange;
  /** The classes of the coprocessors that the copy lacks. */
  leftOutCoprocessors?: string[];
  /** After the cutover is committed, the copy is cloned from this snapshot under the name `as` (H62). */
  renamed?: { as: TableName; snapshot: SnapshotName };
  /**
   * True if the table is disabled on the source. It is neither shipped nor fenced, and its copy is disabled too (H61).
   */
  disabled?: true;
  /** True if a compare of the whole table reads its store files where possible, instead of scanning its cells (H94). */
  byFiles?: true;
  readOnlyBefore: boolean;
  /** Bytes of store files on the source, for progress and forecasts. */
  sizeBytes: number;
  /**
   * The table's share of the run's mappers.
   *
   * @default `copy.mappers` of the request
   */
  mappers?: number;
  snapshot: SnapshotName;
  /**
   * The table's state on the target before the run. `empty`: it exists, and has no rows. `copy`: an earlier run left
   * the table there, or the request adopts it (H63).
   */
  targetBefore: 'absent' | 'empty' | 'copy';
  /** Set if the request adopts a table that is already on the target. No run has created it, so no run may drop it. */
  adopted?: AdoptedTable;
  /**
   * Set if this run continues from a copy that an earlier run left on the target. It is the time at which that copy was
   * labelled as stale. The run refuses the copy if someone has written to it after this time.
   */
  staleSinceMs?: number | undefined;
  /** The digest of the table descriptor, used to detect schema changes. */
  schemaDigest: string;
  /**
   * The digest of the table's descriptor on the target. Present only if the two clusters' descriptors may differ: if
   * the table has `targetSettings`, or if the run keeps a rollback possible.
   */
  targetSchemaDigest?: string;
  /**
   * The digest of the settings that `schemaDigest` ignores: the coprocessors' jars and arguments, and
   * `COMPACTION_ENABLED`. Absent if the table has none of these.
   */
  looseSettingsDigest?: string;
}

export type RenamedTable = PlannedTable & Required<Pick<PlannedTable, 'renamed'>>;

export function isRenamed(table: PlannedTable): table is RenamedTable {
  return table.renamed !== undefined;
}

/** Returns the list with the table's entry replaced, or appended if the table is new. */
export function withTable(tables: PlannedTable[], planned: PlannedTable): PlannedTable[] {
  const at = tables.findIndex(({ table }) => table === planned.table);
  return at < 0 ? [...tables, planned] : tables.with(at, planned);
}

export function isLive({ disabled }: Pick<PlannedTable, 'disabled'>): boolean {
  return disabled !== true;
}

/**
 * How the run proves that writes made after the compare of a whole table have reached the target: by reading the
 * written rows on both clusters, or by comparing sums of cell hashes from both clusters' WALs.
 */
export interface WriteProof {
  by: 'auto' | 'rows' | 'sums';
  rowsPerSecond: number;
}

export function toWriteProof({
  verify: { level, writes = 'auto', rowsPerSecond = 25_000 },
}: MigrationRequest): WriteProof {
  return { by: level === 'rows' ? 'rows' : writes, rowsPerSecond };
}

/**
 * What a run will do, including every name that it will use. The plan is made once, and is stored in the run record
 * before anything else is written.
 */
export interface MigrationPlan {
  formatVersion: 1;
  runId: RunId;
  workflowId: string;
  /**
   * Temporal's run ID of the workflow's first execution. It stays the same when the workflow is reset, and so lets the
   * workflow find this plan again. At most one open run has this ID.
   */
  firstRunId?: string;
  request: MigrationRequest;
  createdAt: string;
  peerId: PeerId;
  /**
   * The run's own table for test rows, which show whether replication has arrived. Absent if someone else's peer would
   * ship this table too. The replication queues alone then prove that all writes have arrived.
   */
  markerTable?: TableName | undefined;
  /**
   * The marker table's split keys in hex, one for each live region server of the larger cluster. Empty if there is no
   * marker table.
   */
  markerSplitKeys: string[];
  /** The full URI of the run's own folder under the staging root, if the copy uses staging. */
  stagingUri?: string;
  source: PlannedCluster;
  target: PlannedCluster;
  tables: PlannedTable[];
  findings: Finding[];
  /** Absent for a standing replication, for a way back, and in plans of releases before 0.4.0. */
  pauseForecast?: PauseForecast;
  /** Absent in plans of releases before 0.4.0, whose runs compare every newly written row without a rate limit. */
  writeProof?: WriteProof;
  /**
   * Set if this run is a way back: it keeps another run's cutover reversible. Its source is that run's target (H65).
   */
  wayBack?: PlannedWayBack;
  /**
   * True if the run disables the tables that its clients have left (H101). Absent if the workflow began before 1.0.0,
   * since its operator has planned with readable tables.
   */
  disablesMoved?: true | undefined;
  /** The disk limit of a request that names none. Absent if the disk has no known size, and before 1.0.0. */
  defaultDiskLimitPercent?: number | undefined;
  /** Only for a failback: the folder on this run's target into which the failover exported the unshipped writes. */
  unshippedFolder?: string | undefined;
  /**
   * What the watch needs to detect new tables on the source. Set in two cases in which the request's `tables` would
   * mislead it. The request of a way back or a failback lists table names instead of the original patterns. In other
   * runs, the patterns may also match tables that were skipped because they had already moved.
   */
  newTables?: NewTablesWatch | undefined;
  /**
   * The other clusters that replicate into tables of the wave. The check before the cutover reads the peers of these
   * clusters again, but does not look for further senders.
   */
  senders?: ClusterName[] | undefined;
  /** The digest of the clusters file without its secrets. A worker whose file differs refuses the run's steps. */
  inventoryDigest: string;
  /** The SHA-256 of all fields above. */
  digest: string;
}

/** Which tables of the source a run reports as new. */
export interface NewTablesWatch {
  /** The table patterns of the original request. */
  patterns: string[];
  /** The tables that match the patterns, but are known to stay where they are. */
  others: TableName[];
}

/**
 * Whether the planner chose the number of mappers for each table, because the request gave none. If so, the planner
 * also chooses them for a way back or a failback.
 */
export function hasChosenMappers({ tables }: MigrationPlan): boolean {
  return tables.some(({ mappers }) => mappers !== undefined);
}

export function getNewTablesWatch({ newTables, request }: MigrationPlan): NewTablesWatch {
  return newTables ?? { patterns: request.tables, others: [] };
}

export function toMigrationRef({ runId, workflowId, source, target, inventoryDigest }: MigrationPlan): RunRef {
  return { runId, workflowId, source: source.name, target: target.name, inventoryDigest };
}

/**
 * Returns the fence command with which an earlier cutover stopped the application's writes to this run's target, if it
 * used one. `openTarget` runs the command to let the application write there again.
 */
export function toUnfence({ wayBack }: MigrationPlan): { fenceCommand?: string } {
  return wayBack?.fenceCommand === undefined ? {} : { fenceCommand: wayBack.fenceCommand };
}

export interface PlannedWayBack {
  /** The run whose cutover this run can roll back. */
  of: RunId;
  /** The command with which that run stopped the application's writes to the original source. */
  fenceCommand?: string | undefined;
  /**
   * The IDs of the preflight findings that the way back already had when it was planned, such as quotas that differ
   * between the clusters. The check before a rollback shows only the findings that are not listed here.
   */
  knownDifferences?: string[];
}

export interface PlannedCluster {
  name: ClusterName;
  clusterId: string;
  version: string;
  /** The ZooKeeper address `quorum:port:znode`, as a replication peer needs it. */
  clusterKey: string;
  /** `hbase.rootdir`. */
  rootDir: string;
  regionServers: number;
}

export interface PeerRef {
  id: PeerId;
  /** The target's cluster key, `quorum:port:znode`. */
  clusterKey: string;
  tables: { table: TableName; families: FamilyName[] }[];
}

export interface PlanMigrationInput {
  /** The user's unvalidated input. Undefined if the workflow was started without one. */
  request: unknown;
  workflowId: string;
  /** True if the request is for `replicateTables`. */
  isStanding?: boolean;
  /** As in `MigrationPlan`. If a run record has this ID, the workflow was reset, and continues the recorded run. */
  firstRunId?: string;
  /** Only continue the run record of `firstRunId`, and fail with `run.unknown` if there is none. */
  onlyBegun?: boolean;
  /** True if the plan is only shown. Warnings that are not accepted yet then cause no failure. */
  isPreview?: boolean;
}

/** What `plan` shows. */
export interface PlanReport {
  plan: MigrationPlan;
  /** What would be done, in order, with the remote commands. */
  steps: PlannedStep[];
  /** Absent for a standing replication, or if the fence reopens no region. */
  busiestServer?: BusiestServer;
  /** Smaller waves that would fit `maxWritePause`. Absent if the whole wave fits, or if dividing it helps no table. */
  waves?: ProposedWave[];
  /** A forecast for each time that the run reopens regions outside the write pause, while clients use them. */
  reopenings?: Reopenings[];
}

/** The source server with the most regions of the wave. The fence takes as long as this server needs to reopen them. */
export interface BusiestServer {
  server: string;
  regions: number;
  /** The number of regions on each server if the wave were balanced. */
  balancedRegions: number;
  /** The settings that limit how many regions reopen at a time, with the values that the gateway knows. */
  limitingSettings: Record<string, string>;
}

export interface ReplannedTable {
  planned: PlannedTable;
  /**
   * True if the target has the table with the source's current schema, so that its rows can be compared and repaired.
   */
  isOnTarget: boolean;
}

/** The limit from the start of the run. `changeCopyLimits` may have replaced it. */
export function getDiskLimitPercent({ request, defaultDiskLimitPercent }: MigrationPlan): number | undefined {
  return request.diskLimitPercent ?? defaultDiskLimitPercent;
}
