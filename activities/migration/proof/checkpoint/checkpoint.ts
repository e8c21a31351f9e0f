/**
 * The state that one round of a proof passes to the next. It is stored in the source's run record, since it contains
 * row keys, which must not be in a Temporal payload (H33).
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { digestOf } from '../../../digest.ts';
import { HELD_UP_MS } from '../../../facts/read-clocks.ts';
import type { FileEvent } from '../../../hbase/backup-verbs.ts';
import { inParallel } from '../../../in-parallel.ts';
import type { RunSide } from '../../../step/define-step.ts';
import { getCallsAtOnce } from '../../../step/batching.ts';
import type { Side } from '../../../../workflows/contract/run.ts';
import type { IdLedger } from '../../../facts/id-ledger.ts';

export interface Checkpoint {
  /** WAL entries written before this time, by the server's clock, are ignored. */
  sinceMs: number;
  /** The WALs that are already counted, each with the number by which buckets refer to it. */
  wals: Record<string, number>;
  nextWalNumber: number;
  /** The number of source cells summed since the proofs were last renewed. */
  summedCells: number;
  /** The number of rows read by the round that stored this checkpoint. */
  readRows?: number | undefined;
  /**
   * Present while some table is summed, that is, proven by sums over its WAL entries instead of by reading its rows.
   */
  summing?: Summing | undefined;
  tables: Record<TableName, TableCheckpoint>;
}

export interface Summing {
  salt: string;
  /** The clock skew between the source's servers. */
  skewMs: number;
  /**
   * For each WAL group of the source, the reader's state at the end of the last counted WAL. Summing the group's next
   * WAL starts from that state.
   */
  tails: Record<string, string>;
}

export interface TableCheckpoint {
  /** The name of the table's last whole compare (of all its rows), on which the rounds build. */
  proof?: string | undefined;
  /**
   * This entry is valid for a round only if the workflow names one of these times as the end of the table's last proof.
   * A round that extends the proof (a renewal) stores both the old and the new end, since its result may not reach the
   * workflow.
   */
  provenUntilMs: number[];
  /** Rows that were not equal when they were read last. */
  carried: string[];
  /** The store file markers (flushes, compactions, region opens and closes) in the counted WALs, by WAL. */
  fileEvents: Record<string, FileEvent[]>;
  /** The rows with future timestamps. Absent while they are unknown, in which case the table cannot be summed. */
  future?: FutureRows | undefined;
  /** By row: the first and the last time at which the TTL of one of its cells ends. */
  expiring?: Record<string, [firstMs: number, lastMs: number]> | undefined;
  /** Keyed by the second of the cells' timestamps. Present while the table is summed. */
  buckets?: Record<string, Bucket> | undefined;
  whyNotSummed?: string | undefined;
  /** The number of writes to the table during its whole compare. Present only until the first renewal. */
  comparedWrites?: number | undefined;
  /** The WALs whose rows the cutover has proven. Present only on a way back, until its first renewal. */
  provenWals?: ProvenWals | undefined;
  /** Absent in a proof that an older release has begun. The account then begins with the next round. */
  ids?: Partial<Record<Side, IdLedger>> | undefined;
  /** By the second of the cells' timestamps. A second in which the numbers are equal is removed. */
  arrivals?: Record<string, ArrivalCount> | undefined;
  /** The table has shown a write without WAL on the source. */
  skipsWal?: true | undefined;
}

/**
 * For each WAL group, the time before which its WALs need no row compare, because the cutover has proven their rows.
 * The store file markers in those WALs are still read.
 */
export type ProvenWals = Record<string, number>;

/**
 * A cell with a future timestamp changes the effect of ordinary writes to its row, so sums cannot prove that row (H67).
 */
export interface FutureRows {
  /** A time for each row. The row is read in every round until the source's clocks have passed that time. */
  untilMs: Record<string, number>;
  /**
   * The scan for future cells found only timestamps after this time, and may have missed nearer ones. So every row that
   * is written between the last proof and this time is read instead of summed.
   */
  listedUntilMs: number;
}

/** The sum over one table's cells whose timestamps are in the same second. A bucket whose sum is zero is removed. */
export interface Bucket {
  /** The source's digests minus the target's, modulo 2^128, in hex. */
  sum: string;
  /** The number of cells, on both sides together. */
  cells: number;
  wals: number[];
}

export interface ArrivalCount {
  /** The cells that the source has logged, minus those that the target has logged with the source's cluster ID. */
  missing: number;
  /** The latter alone, and the target's WALs that have them. */
  arrived: number;
  wals: number[];
}

export interface KeptCheckpoint {
  /** 0 if there is no checkpoint yet. */
  number: number;
  checkpoint?: Checkpoint;
}

const TABLES_AT_ONCE = 8;
/** The agent reads files of 16 MB at most. */
const MAX_BYTES = 15 * 1024 ** 2;
/**
 * The names of the checkpoint files.
 * WARNING: stored in run records. A new format must use other names, so that a worker never reads a checkpoint that it
 * does not understand.
 */
const CHECKPOINT_NAME = /^balance-(\d+)$/;

export async function readCheckpoint(source: RunSide): Promise<KeptCheckpoint> {
  for (;;) {
    const number = Math.max(0, ...(await listNumbers(source)));
    if (number === 0) return { number };
    const checkpoint = await readPacked<Checkpoint>(source, `balance-${number}`);
    // If the file is gone, another worker has replaced it since the listing, so list again.
    if (checkpoint !== undefined) return { number, checkpoint };
  }
}

/**
 * Stores the checkpoint with the number that follows `after`, and removes the older ones. A checkpoint that is too
 * large is not stored, and the next round then continues from the previous one.
 *
 * @returns the newest number, or undefined if another worker has stored its checkpoint first.
 */
export async function keepCheckpoint(
  source: RunSide,
  checkpoint: Checkpoint,
  after: number,
): Promise<number | undefined> {
  const content = pack(checkpoint);
  if (content.length > MAX_BYTES) return after;
  const { files } = source.cluster;
  if (!(await files.create(toPath(source, `balance-${after + 1}`), content, { within: source.record.folder })))
    return undefined;
  const numbers = await listNumbers(source);
  for (const number of numbers) if (number <= after) await files.remove(toPath(source, `balance-${number}`));
  return numbers.some((number) => number > after + 1) ? undefined : after + 1;
}

async function readPacked<T>(source: RunSide, name: string): Promise<T | undefined> {
  const content = await source.cluster.files.read(toPath(source, name));
  return content === undefined ? undefined : (JSON.parse(gunzipSync(Buffer.from(content, 'base64')).toString()) as T);
}

async function replacePacked(source: RunSide, name: string, value: object): Promise<void> {
  const { files } = source.cluster;
  await files.remove(toPath(source, name));
  await files.create(toPath(source, name), pack(value), { within: source.record.folder });
}

/**
 * Compresses the value and encodes it as base64. The agent transfers text without quotes in one piece, but would
 * transfer JSON slowly, character by character.
 */
function pack(value: object): string {
  return gzipSync(JSON.stringify(value), { level: 1 }).toString('base64');
}

async function listNumbers(source: RunSide): Promise<number[]> {
  const entries = await source.cluster.files.list(toFolder(source));
  return entries.flatMap(({ name }) => CHECKPOINT_NAME.exec(name)?.[1] ?? []).map(Number);
}

function toPath(source: RunSide, name: string): string {
  return `${toFolder(source)}/${name}`;
}

function toFolder({ record }: RunSide): string {
  return `${record.folder}/rounds`;
}

/** The end of a table's last proof, as the workflow knows it. */
export interface ProofEnd {
  table: TableName;
  proof?: string | undefined;
  sinceMs: number;
}

export type ProofStart = Pick<
  TableCheckpoint,
  'carried' | 'future' | 'whyNotSummed' | 'provenWals' | 'comparedWrites' | 'ids' | 'skipsWal'
>;

/** Stores the starting state for the first round after a whole compare. */
export function keepProofStart(source: RunSide, { table, proof, sinceMs }: ProofEnd, start: ProofStart): Promise<void> {
  const kept: TableCheckpoint = { ...start, proof, provenUntilMs: [sinceMs], fileEvents: {} };
  return replacePacked(source, toStartName(table), kept);
}

/**
 * Opens the checkpoint from which a round continues. A table that has had a whole compare since the last checkpoint
 * starts from the state that this compare has stored.
 *
 * A missing checkpoint, as in the record of a run that began before 0.4.0, is safe. All rows that were touched since
 * the table's last proof are then read. They include the unequal rows that the checkpoint would have listed, since the
 * source has changed each of those after the last proof.
 */
export async function openCheckpoint(
  source: RunSide,
  ends: readonly ProofEnd[],
): Promise<{ number: number; checkpoint: Checkpoint }> {
  const { number, checkpoint: last } = await readCheckpoint(source);
  const limit = getCallsAtOnce(source.cluster, TABLES_AT_ONCE);
  const opened = await inParallel({ items: ends, limit }, async (end) => {
    const own = last?.tables[end.table];
    const entry = isContinuedBy(own, end) ? own : await readStart(source, end);
    return { table: end.table, entry, isCounted: entry === own };
  });
  const tables = Object.fromEntries(opened.map(({ table, entry }) => [table, entry]));
  if (last !== undefined && opened.every(({ isCounted }) => isCounted))
    return { number, checkpoint: { ...last, tables } };
  return { number, checkpoint: toUncounted(tables, ends) };
}

/**
 * Returns a checkpoint in which no WAL is counted yet. All tables share one list of counted WALs, so if one table
 * starts over, the retained WALs are counted again for every table.
 */
export function toUncounted(tables: Checkpoint['tables'], ends: readonly ProofEnd[]): Checkpoint {
  const entries = Object.entries(tables).map(([table, entry]): [TableName, TableCheckpoint] => [
    table,
    { ...entry, fileEvents: {}, buckets: undefined, arrivals: undefined },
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
