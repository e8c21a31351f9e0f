/** Finds what a round continues from: the last balance, or for a table that was compared whole since, what that compare has left. */
import type { TableName } from '../../../../workflows/contract/names.ts';
import { digestOf } from '../../../digest.ts';
import { HELD_UP_MS } from '../../../facts/read-clocks.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { RunSide } from '../../../step/define-step.ts';
import { type Balance, readBalance, readPacked, replacePacked, type TableBalance } from './checkpoint.ts';

const TABLES_AT_ONCE = 8;

/** The end of a table's last proof, as the workflow knows it. */
export interface ProofEnd {
  table: TableName;
  proof?: string | undefined;
  sinceMs: number;
}

export type ProofStart = Pick<TableBalance, 'carried' | 'future' | 'whyNotSummed' | 'provenWals'>;

/** Keeps what the first round after a whole compare starts from. */
export function keepProofStart(source: RunSide, { table, proof, sinceMs }: ProofEnd, start: ProofStart): Promise<void> {
  const kept: TableBalance = { ...start, proof, provenUntilMs: [sinceMs], fileEvents: {} };
  return replacePacked(source, toStartName(table), kept);
}

/**
 * A table without a balance has all its touched rows read. That includes the rows that a lost balance carried, since the source has
 * changed each of them after the last proof. So a worker of an older release, which keeps no balance, may take turns with this one.
 */
export async function openBalance(
  source: RunSide,
  ends: readonly ProofEnd[],
): Promise<{ number: number; balance: Balance }> {
  const { number, balance: last } = await readBalance(source);
  const opened = await inParallel({ items: ends, limit: TABLES_AT_ONCE }, async (end) => {
    const own = last?.tables[end.table];
    const entry = isContinuedBy(own, end) ? own : await readStart(source, end);
    return { table: end.table, entry, isCounted: entry === own };
  });
  const tables = Object.fromEntries(opened.map(({ table, entry }) => [table, entry]));
  if (last !== undefined && opened.every(({ isCounted }) => isCounted)) return { number, balance: { ...last, tables } };
  return { number, balance: toUncounted(tables, ends) };
}

/** All tables share one list of counted WALs. So one table that starts again makes all count the held WALs again. */
export function toUncounted(tables: Balance['tables'], ends: readonly ProofEnd[]): Balance {
  const entries = Object.entries(tables).map(([table, entry]): [TableName, TableBalance] => [
    table,
    { ...entry, fileEvents: {}, buckets: undefined },
  ]);
  const sinceMs = Math.min(...ends.map((end) => end.sinceMs)) - HELD_UP_MS;
  return { sinceMs, wals: {}, nextWalNumber: 0, summedCells: 0, tables: Object.fromEntries(entries) };
}

async function readStart(source: RunSide, end: ProofEnd): Promise<TableBalance> {
  const start = await readPacked<TableBalance>(source, toStartName(end.table));
  if (isContinuedBy(start, end)) return start;
  return { proof: end.proof, provenUntilMs: [end.sinceMs], carried: [], fileEvents: {} };
}

function isContinuedBy(entry: TableBalance | undefined, { proof, sinceMs }: ProofEnd): entry is TableBalance {
  return entry !== undefined && entry.proof === proof && entry.provenUntilMs.includes(sinceMs);
}

function toStartName(table: TableName): string {
  return `start-${digestOf(table).slice(0, 16)}`;
}
