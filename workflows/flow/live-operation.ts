import type { OperationStatus, OperationTable } from '../contract/operation-status.ts';
import { LiveStatus, toFirstStatus } from './live-status.ts';
import { toIso } from '../contract/quantities.ts';

/** The live status of an operation, which is any run other than a migration. */
export class LiveOperation extends LiveStatus<OperationStatus> {
  constructor(
    start: Pick<OperationStatus, 'operation' | 'workflowId' | 'cluster' | 'target' | 'root' | 'set'>,
    publish: (status: OperationStatus) => void,
  ) {
    super({ ...toFirstStatus(), ...start }, publish);
  }

  /** Replaces the rows of these tables in one change. */
  replaceTables(rows: readonly OperationTable[]): void {
    const byName = new Map(rows.map((row) => [row.table, row]));
    this.update({ tables: this.status.tables.map((row) => byName.get(row.table) ?? row) });
  }

  /** Like `setTable` for many tables, in one change. */
  changeTables(changes: readonly (Partial<OperationTable> & Pick<OperationTable, 'table'>)[]): void {
    const byName = new Map(changes.map((change) => [change.table, change]));
    const now = toIso(Date.now());
    const tables = this.status.tables.map((row) => {
      const changed = { ...row, ...byName.get(row.table) };
      return changed.phase === row.phase ? changed : { ...changed, since: now };
    });
    this.update({ tables });
  }

  setTables(tables: readonly { table: string; sizeBytes: number }[]): void {
    const since = toIso(Date.now());
    const waiting = { phase: 'waiting', since, copiedBytes: 0 } as const;
    this.update({ tables: tables.map(({ table, sizeBytes }) => ({ table, sizeBytes, ...waiting })) });
  }
}
