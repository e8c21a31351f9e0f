import type { ClusterName } from '../../workflows/contract/names.ts';
import type { BackupVerbs } from './backup-verbs.ts';
import type { BatchVerbs } from './batch-verbs.ts';
import type { CopierVerbs } from './copier-verbs.ts';
import type { FactVerbs } from './fact-verbs.ts';
import type { FenceVerbs } from './fence-verbs.ts';
import type { FileStore, HdfsVerbs } from './file-store.ts';
import type { ReplicationVerbs } from './replication-verbs.ts';
import type { RowVerbs } from './row-verbs.ts';
import type { SequenceVerbs } from './sequence-verbs.ts';
import type { SnapshotVerbs } from './snapshot-verbs.ts';
import type { StoreFileVerbs } from './store-file-verbs.ts';
import type { SurroundingVerbs } from './surroundings.ts';
import type { TableVerbs } from './table-verbs.ts';
import type { TargetWriteVerbs } from './target-write-verbs.ts';

export type { ClusterFacts, PeeredFacts, ServerClock } from './fact-verbs.ts';
export type { FenceProbe, TableLocks } from './fence-verbs.ts';
export type { FileEntry, FileStore } from './file-store.ts';
export type { BulkLoads, PeerInfo, PeerQueues, PeerSpec, TableFamilies, WalRoot } from './replication-verbs.ts';
export type {
  CellBounds,
  CellData,
  DigestRange,
  RangeDigest,
  RowDigest,
  StoredCell,
  RowsDigestRequest,
  TouchedRows,
  TouchedRowsRequest,
} from './row-verbs.ts';
export type { SnapshotFiles, SnapshotInfo } from './snapshot-verbs.ts';
export type { PeerLag, ProbedPort, RefusedSchema, Quota, Surroundings, UnloggedCount } from './surroundings.ts';
export type {
  CreateTableSpec,
  FamilyDescription,
  FamilySpec,
  FenceGuardCheck,
  RegionInfo,
  TableChange,
  TableDescription,
} from './table-verbs.ts';

/**
 * The typed operations ("verbs") of one cluster. A real cluster implements them through its agent, a JRuby process on
 * the gateway. The tests implement them with a simulated cluster. Reading verbs never change anything. Changing verbs
 * are single Admin calls that do not check the state first: that is the task of the step. A verb that fails throws
 * `Failure`. Only an explicit not-found error may be taken to mean that something is absent.
 *
 * Row keys and values are passed as lower-case hex.
 */
export interface HBaseCluster
  extends
    FactVerbs,
    TableVerbs,
    SnapshotVerbs,
    StoreFileVerbs,
    SequenceVerbs,
    TargetWriteVerbs,
    ReplicationVerbs,
    RowVerbs,
    SurroundingVerbs,
    FenceVerbs,
    BackupVerbs,
    CopierVerbs,
    BatchVerbs,
    HdfsVerbs {
  readonly name: ClusterName;
  /** The cluster's default file system, for run records, marks and claims. */
  readonly files: FileStore;
  /** Releases the agent; idempotent. */
  close(): Promise<void>;
}
