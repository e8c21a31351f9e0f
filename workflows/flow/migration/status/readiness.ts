import type { Blocker } from '../../../contract/findings.ts';
import type { MigrationStatus, TableStatus } from '../../../contract/migration/status.ts';

/**
 * The watch's blockers that forbid a cutover. A full disk does not, because the cutover releases the WALs that fill it.
 */
const WATCH_BLOCKERS = [
  'bulk-load',
  'schema-changed',
  'table-dropped',
  'peer-changed',
  'tables-taken',
  'no-twin',
  'plan-outdated',
  'hfile-refs',
  'stalled',
  'target-writes',
  'watch',
  'watch-blind',
];

/** Returns the wave: the tables that cut over together, which is all tables that no operator has left out. */
export function waveTables({ tables }: MigrationStatus): TableStatus[] {
  return tables.filter(({ leftOutBy }) => leftOutBy === undefined);
}

/** The tables that wait for `retryTable` or `cutOverWithout`. */
export function stuckTables(status: MigrationStatus): string[] {
  const blocked = new Set(
    status.blockers.flatMap(({ code, table }) => (table !== undefined && STUCK.has(code) ? [table] : [])),
  );
  return waveTables(status)
    .filter(({ table, phase }) => phase === 'quarantined' || phase === 'mismatch' || blocked.has(table))
    .map(({ table }) => table);
}

/** The tables whose proof still counts. Every other table is copied again or compared whole before a cutover. */
export function provenTables(status: MigrationStatus): string[] {
  const blocked = new Set(stuckTables(status));
  return waveTables(status)
    .filter(({ table, phase }) => phase === 'verified' && !blocked.has(table))
    .map(({ table }) => table);
}

/** The new tables that wait for `retryTable` or `cutOverWithout`. */
export function listNewTables({ blockers }: MigrationStatus): string[] {
  return blockers.filter(isNewTable).flatMap(({ table }) => table ?? []);
}

/**
 * Whether the blocker is about a table that was created after the plan. A run that began on 0.3.0 or earlier
 * may carry a `not-replicated` that names no table. That one does not prevent a cutover.
 */
function isNewTable({ code, table }: Blocker): boolean {
  return code === 'not-replicated' && table !== undefined;
}

/** The tables whose clients stay on the source because an operator decided so. */
export function listLeftOnSource({ tables, leftBehind = [] }: MigrationStatus): string[] {
  return [...tables.filter(({ leftOutBy }) => leftOutBy !== undefined), ...leftBehind].map(({ table }) => table);
}

export function watchBlockers(status: MigrationStatus): string[] {
  return status.blockers
    .filter((blocker) => WATCH_BLOCKERS.includes(blocker.code) || isNewTable(blocker))
    .map(({ code, table, message }) => `${code}${table === undefined ? '' : ` of ${table}`}: ${message}`);
}

/** The blocker that says why no write reaches the target, for whichever table. */
export function findStop({ blockers }: MigrationStatus): Blocker | undefined {
  return blockers.find(({ code }) => code === 'stalled' || code === 'peer-changed');
}

/** Whether every table of the wave is proven equal, and nothing forbids the cutover (I3). */
export function isProven(status: MigrationStatus): boolean {
  const wave = waveTables(status);
  const proven = wave.every(({ phase, verification }) => phase === 'verified' && verification?.result === 'equal');
  return wave.length > 0 && proven && watchBlockers(status).length === 0;
}

/** True from the time when the guard is armed until the attempt has cut over or lifted its fence. */
export function isFencing({ cutovers }: MigrationStatus): boolean {
  return cutovers.some(({ outcome, steps }) => outcome === undefined && steps.some(({ name }) => name === 'guard'));
}

const STUCK = new Set(['table-quarantined', 'verification', 'bulk-load', 'schema-changed', 'table-dropped']);
