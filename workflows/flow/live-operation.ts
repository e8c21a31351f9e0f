import type { OperationStatus, OperationTable } from '../contract/operation-status.ts';
import { LiveStatus, toFirstStatus } from './live-status.ts';
import { toIso } from '../contract/quantities.ts';
import type { Blocker } from '../contract/findings.ts';

/** The status of one operation beside a migration. */
export class LiveOperation extends LiveStatus<OperationStatus> {
  constructor(
    start: Pick<OperationStatus, 'operation' | 'workflowId' | 'cluster' | 'target' | 'root' | 'set'>,
    publish: (status: OperationStatus) => void,
  ) {
    super({ ...toFirstStatus(), ...start }, publish);
  }

  /** Shows what it waits for, until `lift`. */
  block(blocker: Omit<Blocker, 'since'>): void {
    if (!this.isBlocked(blocker.code)) this.setBlockers(blocker.code, [{ ...blocker, since: toIso(Date.now()) }]);
  }

  lift(code: string): void {
    this.setBlockers(code, []);
  }

  isBlocked(code: string): boolean {
    return this.status.blockers?.some((blocker) => blocker.code === code) ?? false;
  }

  /** Replaces all blockers of one code. */
  setBlockers(code: string, blockers: Blocker[]): void {
    this.update({ blockers: [...(this.status.blockers ?? []).filter((one) => one.code !== code), ...blockers] });
  }

  /** Replaces the rows of these tables in one change. */
  replaceTables(rows: readonly OperationTable[]): void {
    const byName = new Map(rows.map((row) => [row.table, row]));
    this.update({ tables: this.status.tables.map((row) => byName.get(row.table) ?? row) });
  }

  setTables(tables: readonly { table: string; sizeBytes: number }[]): void {
    const since = toIso(Date.now());
    const waiting = { phase: 'waiting', since, copiedBytes: 0 } as const;
    this.update({ tables: tables.map(({ table, sizeBytes }) => ({ table, sizeBytes, ...waiting })) });
  }
}
