import { createHash } from 'node:crypto';
import type { CellSum, OrderRules, SummedTable, WalRowsPage } from '../../activities/hbase/backup-verbs.ts';
import type { WalEntry } from './state.ts';

/** What `WalRows.java` does with the cells of summed tables. The model takes no sample, so that no fault is found by luck. */

type LoggedCell = WalEntry['cells'][number];

interface Tail {
  highestMs: number;
  seamUntilMs: number;
  newestMs: Record<string, number>;
}

export interface SummedPage {
  rows: Set<string>;
  futureRows: [string, number][];
  expiringRows: [string, number, number][];
  sums: Map<string, { cells: number; sum: bigint }>;
}

export function createSummer({ sums, futureFromMs = Infinity }: WalRowsPage) {
  // The steps of 0.4.0 run on this model too, and call these rules `plain`.
  const rules = sums?.order ?? sums?.plain;
  const order = rules && createCellOrder(rules);
  const findTable = ({ table }: WalEntry) => sums?.tables.find((one) => one.table === table);
  return {
    skip(entry: WalEntry): void {
      if (findTable(entry)) for (const cell of entry.cells) order?.isOrderIndependent(entry, cell);
    },
    add(page: SummedPage, entry: WalEntry): void {
      const table = findTable(entry);
      for (const cell of entry.cells.filter((one) => !table || isWanted(table, one))) {
        if (cell.timestampMs - entry.atMs > futureFromMs) page.futureRows.push([cell.row, cell.timestampMs]);
        if (futureFromMs !== Infinity) addIfExpiring(page, entry, cell);
        if (table)
          addSum(
            page,
            sums!.isByCell ? toCellKey(cell) : table.seconds ? cell.row : toSecond(cell),
            `${sums!.salt} ${toText(cell)}`,
          );
        const isCleared = table && (!order || (order.isOrderIndependent(entry, cell) && !isListed(table, entry)));
        if (!isCleared) page.rows.add(cell.row);
      }
    },
    tellTail: () => order && { tail: JSON.stringify(order.tail) },
  };
}

export function tellSums({ sums }: SummedPage): CellSum[] {
  return [...sums].map(([key, { cells, sum }]) => [key, cells, BigInt.asUintN(128, sum).toString(16)]);
}

export const toSecond = ({ timestampMs }: LoggedCell): string => String(Math.floor(timestampMs / 1_000));

const toText = ({ row, family, qualifier, timestampMs, type, value }: LoggedCell): string =>
  [row, family, qualifier, timestampMs, type, value].join(' ');

export const toCellKey = (cell: LoggedCell): string =>
  createHash('sha256').update(toText(cell)).digest('hex').slice(0, 24);

function addIfExpiring(page: SummedPage, { atMs }: WalEntry, { row, timestampMs, ttlMs = Infinity }: LoggedCell): void {
  const expiresMs = timestampMs + ttlMs;
  if (expiresMs <= atMs + 3_600_000) page.expiringRows.push([row, expiresMs, expiresMs]);
}

function isListed({ listedFromMs = 0, listedUntilMs = 0 }: SummedTable, { atMs }: WalEntry): boolean {
  return atMs >= listedFromMs && atMs < listedUntilMs;
}

function isWanted({ leftOut, seconds }: SummedTable, cell: LoggedCell): boolean {
  return !leftOut.includes(cell.family) && (seconds?.includes(toSecond(cell)) ?? true);
}

function addSum({ sums }: SummedPage, key: string, text: string): void {
  const { cells, sum } = sums.get(key) ?? { cells: 0, sum: 0n };
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 32);
  sums.set(key, { cells: cells + 1, sum: sum + BigInt(`0x${digest}`) });
}

function createCellOrder({ windowMs, skewMs, startedMs, tail: told }: OrderRules) {
  const seamMs = 2 * windowMs + skewMs;
  const first: Tail = { highestMs: startedMs, seamUntilMs: startedMs + seamMs, newestMs: {} };
  const tail = told === undefined ? first : (JSON.parse(told) as Tail);
  for (const [key, timeMs] of Object.entries(tail.newestMs))
    if (timeMs < tail.highestMs - windowMs) delete tail.newestMs[key];
  const isOrderIndependent = ({ table, atMs, openedMs }: WalEntry, cell: LoggedCell): boolean => {
    tail.highestMs = Math.max(tail.highestMs, atMs);
    if (Math.abs(cell.timestampMs - tail.highestMs) > windowMs) return false;
    const family = `${table} ${cell.row} ${cell.family}`;
    const column = cell.type === 'delete-family' ? family : `${family} ${cell.qualifier}`;
    const isNewest = [column, family].every((key) => cell.timestampMs > (tail.newestMs[key] ?? -1));
    tail.newestMs[column] = Math.max(cell.timestampMs, tail.newestMs[column] ?? -1);
    return isNewest && cell.type !== 'delete' && tail.highestMs > Math.max(tail.seamUntilMs, openedMs + seamMs);
  };
  return { isOrderIndependent, tail };
}
