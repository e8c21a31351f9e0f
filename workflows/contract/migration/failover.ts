import type { FamilyName, PeerId, TableName } from '../names.ts';
import type { RunRef, StepResult } from '../run.ts';
import { toCleanCommand } from '../kept.ts';
import type { MigrationPlan, NewTablesWatch } from './plan.ts';
import type { MigrationRequest } from './requests/migrate-tables.ts';
import type { CutoverInput } from './requests/start-cutover.ts';
import { plural } from '../quantities.ts';

export interface FailoverTable {
  table: TableName;
  /** Set if the run replicates only these families. */
  families?: FamilyName[];
  /**
   * ISO time, by the source's clock. Every write that was acknowledged before it is on the target. Absent if nothing is
   * proven.
   */
  provenUntil?: string;
  /**
   * Describes events, such as writes without WAL, that may have made the target's table differ from the source's.
   * `provenUntil` does not account for these differences, and the export of unshipped writes does not contain them.
   * Absent if there were no such events.
   */
  doubts?: string[] | undefined;
  /** True if the target does not have the table. Its clients are then not switched. */
  isMissing?: true;
}

/** What a failover would lose or, once it is confirmed, what it has lost. */
export interface FailoverStatus {
  tables: FailoverTable[];
  /** The digest of `tables`. An operator confirms the failover by sending `failOver` with this digest. */
  digest: string;
  switchClients?: string | undefined;
  confirmed?: { by: string; at: string };
  /** Set once the source has answered again, and its peers are disabled. */
  returned?: ReturnedSource;
  unshipped?: UnshippedWrites;
  /** Who decided to give up the writes that could not be exported. */
  givenUpBy?: string;
}

export function listMovedTables({ tables }: FailoverStatus): TableName[] {
  return tables.flatMap(({ table, isMissing }) => (isMissing ? [] : [table]));
}

export interface ReturnedSource {
  at: string;
  /**
   * False if the source's gateway could reach a port of the target when the source answered again. The source may then
   * have shipped old writes into tables that clients were already using, before its peers were disabled.
   */
  wasCutOff: boolean;
}

export interface UnshippedWrites {
  /** The export's folder on the source's file system. It exists only if some table has unshipped rows. */
  folder: string;
  /** For each table, the number of rows that have unshipped edits in the peers' queues, and differ on the target. */
  tables: { table: TableName; rows: number }[];
  /** Why the export may lack writes. Absent if it is complete. */
  gaps?: string[];
}

/**
 * The attempt number in the mark (the marker file) that commits a failover. No cutover attempt has this number, since
 * they start at 1. A failover writes its mark on the target first, because the source may be lost.
 */
export const FAILOVER_EPOCH = 0;

/** The prefixes of the notices for a `failOver` or a `failBack` that was refused by its check. */
export const FAILOVER_REFUSED = 'the failover was refused';
export const FAILBACK_REFUSED = 'the failback was refused';

export interface ProvenTimesInput {
  run: RunRef;
  /** `peerId` is omitted if some event suggests that the table's peer has missed a write. */
  tables: (Omit<FailoverTable, 'provenUntil'> & {
    comparedUntilMs?: number | undefined;
    peerId?: PeerId | undefined;
    proof?: string | undefined;
  })[];
  switchClients?: string | undefined;
}

/** WARNING: these names (with the prefix `hbase.`) are in recorded histories; never rename one. */
export interface FailoverSteps {
  /** Reads the time up to which the target has every write. It contacts only the target, and writes nothing. */
  readProvenTimes(input: ProvenTimesInput): Promise<FailoverStatus>;
  /**
   * POINT OF NO RETURN: sets the failover mark on the target. If a failover was already recorded, that one is returned
   * instead of the input.
   */
  markFailover(input: { run: RunRef; failover: FailoverStatus }): Promise<FailoverStatus>;
  /** Disables the run's peers. This is the first thing that is done on a source that has returned. */
  stopOldPeers(input: { run: RunRef }): Promise<ReturnedSource>;
  fenceOldSource(input: { run: RunRef }): Promise<StepResult>;
  exportUnshipped(input: { run: RunRef }): Promise<UnshippedWrites>;
  /** Labels the fenced tables of the former source as stale copies, and plans a replication to them. */
  planFailback(input: {
    run: RunRef;
    firstRunId: string;
    request: MigrationRequest;
    settings: CutoverInput;
    tables: TableName[];
    newTables?: NewTablesWatch;
    choosesMappers?: boolean;
    disablesMoved?: true | undefined;
  }): Promise<MigrationPlan>;
}

/** On the command line this is `failback --give-up-unshipped`. */
export const HOW_TO_GIVE_UP_WRITES = 'send failBack with {"giveUpUnshipped": true}';

/**
 * Advises the operator to apply the export of unshipped writes before a failback. A failback repairs the former source,
 * and removes each unshipped cell there by a delete marker at the cell's timestamp. If the exported cell is applied
 * later with that timestamp, the marker hides it.
 */
export const APPLY_EXPORT_FIRST =
  'apply the exported writes before the failback, or later with new timestamps: its repair hides cells with their exported ones';

export function toUnshippedResidues(
  { runId, source }: RunRef,
  { folder, tables }: UnshippedWrites,
): { cluster: string; what: string; command: string }[] {
  const rows = tables.reduce((sum, table) => sum + table.rows, 0);
  const what = `${folder}: the export of ${plural(rows, 'row')} whose writes may never have arrived`;
  const command = toCleanCommand(runId, { cluster: source, kind: 'folder', name: folder });
  return rows === 0 ? [] : [{ cluster: source, what, command }];
}
