/** Finds what a round continues from: the last checkpoint, or for a table that was compared whole since, what that compare has left. */
import type { TableName } from '../../../../workflows/contract/names.ts';
import { digestOf } from '../../../digest.ts';
import { HELD_UP_MS } from '../../../facts/read-clocks.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { RunSide } from '../../../step/define-step.ts';
import { type Checkpoint, readCheckpoint, readPacked, replacePacked, type TableCheckpoint } from './checkpoint.ts';

const TABLES_AT_ONCE = 8;

/** The end of a table's last proof, as the workflow knows it. */
export interface ProofEnd {
  table: TableName;
  proof?: string | undefined;
  sinceMs: number;
}

export type ProofStart = Pick<TableCheckpoint, 'carried' | 'future' | 'whyNotSummed' | 'provenWals' | 'comparedWrites'>;

/** Keeps what the first round after a whole compare starts from. */
export function keepProofStart(source: RunSide, { table, proof, sinceMs }: ProofEnd, start: ProofStart): Promise<void> {
  const kept: TableCheckpoint = { ...start, proof, provenUntilMs: [sinceMs], fileEvents: {} };
  return replacePacked(source, toStartName(table), kept);
}

/**
 * A table without a checkpoint has all its touched rows read. That includes the rows that a lost checkpoint carried, since the source has
 * changed each of them after the last proof. So a worker of an older release, which keeps no checkpoint, may take turns with this one.
 */
export async function openCheckpoint(
  source: RunSide,
  ends: readonly ProofEnd[],
): Promise<{ number: number; checkpoint: Checkpoint }> {
  const { number, checkpoint: last } = await readCheckpoint(source);
  const opened = await inParallel({ items: ends, limit: TABLES_AT_ONCE }, async (end) => {
    const own = last?.tables[end.table];
    const entry = isContinuedBy(own, end) ? own : await readStart(source, end);
    return { table: end.table, entry, isCounted: entry === own };
  });
  const tables = Object.fromEntries(opened.map(({ table, entry }) => [table, entry]));
  if (last !== undefined && opened.every(({ isCounted }) => isCounted))
    return { number, checkpoint: { ...last, tables } };
  return { number, checkpoint: toUncounted(tables, ends) };
}

/** All tables share one list of counted WALs. So one table that starts again makes all count the held WALs again. */
export function toUncounted(tables: Checkpoint['tables'], ends: readonly ProofEnd[]): Checkpoint {
  const entries = Object.entries(tables).map(([table, entry]): [TableName, TableCheckpoint] => [
    table,
    { ...entry, fileEvents: {}, buckets: undefined },
  ]);
  const sinceMs = Math.min(...ends.map((end) => end.sinceMs)) - HELD_UP_MS;
  return { sinceMs, wals: {}, nextWalNumber: 0, summedCells: 0, tables: Object.fromEntries(entries) };
}

async function readStart(source: RunSide, end: ProofEnd): Promise<TableCheckpoint> {
  const start = await readPacked<TableCheckpoint>(source, toStartName(end.table));
  if (isContinuedBy(start, end)) return start;
  return { proof: end.proof, provenUntilMs: [end.sinceMs], carried: [], fileEvents: {} };
}

function isContinuedBy(entry: TableCheckpoint | undefined, { proof, sinceMs }: ProofEnd): entry is TableCheckpoint {
  return entry !== undefined && entry.proof === proof && entry.provenUntilMs.includes(sinceMs);
}

function toStartName(table: TableName): string {
  return `start-${digestOf(table).slice(0, 16)}`;
}
