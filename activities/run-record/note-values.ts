import type { BackupId } from '../../workflows/contract/backup/record.ts';
import type { ClusterName, FamilyName, PeerId, SnapshotName, TableName } from '../../workflows/contract/names.ts';
import type { FenceInput } from '../../workflows/contract/migration/fencing.ts';
import type { AdoptedTable, CarriedLimits, PeerRef } from '../../workflows/contract/migration/plan.ts';
import type { JobKey } from '../jobs/jobs.ts';

/**
 * The value that a step notes before each change, by kind of note. It must have everything that the undo needs, since
 * `settleNotes` uses nothing else. Each comment below names the note's subject. A note is stored in the record of the
 * cluster that is changed.
 *
 * WARNING: stored in run records of runs in flight; only add optional fields.
 */
export interface NoteValues {
  /** Subject: the namespace. Only noted when the run is about to create it. */
  namespace: { namespace: string };
  /** Subject: the marker table, or a temporary clone that tests before the cutover whether a table can be renamed. */
  'marker-table': { table: TableName };
  /** Subject: the peer id. */
  peer: PeerRef;
  /** Subject: the table. REPLICATION_SCOPE of every family before the change. */
  scope: { table: TableName; scopes: Record<FamilyName, number> };
  /**
   * Subject: the snapshot. `scratchUri` is the folder of links through which its files are read. `holds` describes the
   * content of a snapshot that is a `Failsafe`, and is absent otherwise.
   */
  snapshot: { snapshot: SnapshotName; table: TableName; scratchUri?: string; holds?: string };
  /** Subject: the snapshot that is exported to the staging folder. `uri` is the run's own staging folder. */
  staging: { uri: string };
  /** Subject: the snapshot, on the target. */
  'imported-snapshot': { snapshot: SnapshotName; table: TableName };
  /**
   * Subject: the table.
   * - `before: 'empty'` means that the table already existed, without rows or as an earlier copy. It is never dropped.
   * - `quotas` are applied when the run completes.
   * - `isPlaceholder` marks a stand-in table. It receives the edits that a peer still ships for a table that was
   *   removed from the peer. Its subject is `<table> placeholder`.
   */
  'target-table': {
    table: TableName;
    before: 'absent' | 'empty';
    quotas?: CarriedLimits['quotas'];
    isPlaceholder?: true;
    fence?: LiftedFence;
    adopted?: AdoptedTable;
  };
  /**
   * Subject: the table. `attribute` is the table attribute that makes compactions keep delete markers. `before` is its
   * old value, or null if it was not set.
   */
  'purge-hold': { table: TableName; attribute: string; before: string | null };
  /** Subject: the table. */
  fence: FenceNote;
  /**
   * The subject depends on what is written into the backup root:
   * - for a backup, the exported snapshot;
   * - for a copy of a backup, the snapshot together with the root's name;
   * - with `chain`, the ID of an export. The note then stands for that export's folder in the chain, and `snapshot` and
   *   `table` are empty.
   */
  'root-export': {
    rootUri: string;
    snapshot: SnapshotName;
    table: TableName;
    backupId: BackupId;
    chain?: string;
    /** Someone else made the export, so an undo removes only the run's catalogue entries. */
    adopted?: true;
  };
  /** Subject: the snapshot whose files are read without region servers. */
  'root-scratch': { scratchUri: string };
  /**
   * Subject: the root's name. The lease of a WAL archive adds the name of its backup set to the subject. The lease of a
   * chain of exports adds the name of the chain.
   */
  'root-lease': { rootUri: string; archive?: string; chain?: string; copies?: true };
  /** Subject: the table. `failsafe` is the snapshot of the table that is replaced, once that snapshot exists. */
  'restored-table': RestoredTableNote;
  /** Subject: the namespace that is created for a drill (a test restore). */
  scratch: { namespace: string };
  /**
   * Subject: the ID of a peer that only keeps WALs. For a WAL archive, whose record outlives its scheduled runs, the
   * note has `rootUri` and `set`. A migration adds such a peer for each period between two proofs (a proof window), and
   * the note has that window's `number`.
   */
  /** `root` is the name of the root at `rootUri`. Absent up to 0.6.0. */
  'wal-holder': { id: PeerId; root?: string; rootUri?: string; set?: string; number?: number };
  guard: GuardNote;
  /**
   * Subject: the table with the coprocessor. The note for `hbase:meta` omits `table`, so that the undo never reopens
   * `hbase:meta` at the same time as another table.
   */
  hold: { table?: TableName };
}

/**
 * The note of a fence guard, the process that lifts a fence when no worker does. With the subject `…-warm`, the guard
 * is ready to be armed. With the subject `…-of-<epoch>`, it is, or was about to be, armed for that cutover attempt.
 */
export type GuardNote = WarmGuardNote | { key: JobKey; epoch: number };

export interface WarmGuardNote {
  key: JobKey;
  epoch?: undefined;
  /** With a second gateway there are two guards. */
  place: 'first' | 'second';
  generation: number;
  /** The tables that the guard was started with. */
  tables: TableName[];
  apartFrom?: JobKey;
}

/** The state in which a cutover or a failover had left a table, before a rollback or a failback lifted its fence. */
export interface LiftedFence {
  readOnly: boolean;
  enabled: boolean;
  /**
   * The table was also labelled as a stale copy, which a new replication may reuse instead of copying the table again.
   */
  isCopy?: true;
  /** The value of its label `temporal-hbase.moved`. */
  moved?: string | undefined;
  /**
   * The name of a value in the run record, which the undo stores before it fences the table again. From then on, agents
   * refuse a late request to lift the fence (H27).
   */
  closedName?: string;
}

export interface FenceNote {
  table: TableName;
  epoch: number;
  fence: FenceInput['fence'];
  readOnlyBefore: boolean;
  /** Named command of an application fence. */
  command?: string;
}

export interface RestoredTableNote {
  table: TableName;
  before: 'absent' | 'exists';
  enabledBefore: boolean;
  failsafe: SnapshotName;
  /** The snapshot from which a new table was made. Absent up to 0.6.0. */
  clonedFrom?: SnapshotName;
  /** When an import or a copy created the table, by the slowest server's clock. Absent up to 0.6.0. */
  createdMs?: number;
  /** The chain of exports whose cells an import has put into an existing table. No undo can take them back. */
  merged?: string;
  /** The cluster whose cells a copy has put into an existing table. No undo can take them back. */
  copiedFrom?: ClusterName;
  /**
   * The settings, such as quotas, that HBase deletes when the table is dropped to be cloned again. Only notes of 0.2.0
   * and earlier have this field.
   */
  limits?: CarriedLimits;
  /** The families that were replicated when the backup was made, but were restored without their REPLICATION_SCOPE. */
  unshipped?: FamilyName[];
}
