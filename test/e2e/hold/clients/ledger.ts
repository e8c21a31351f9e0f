import { keepLooking } from '../../../support/keep-looking.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import type { PlainClient } from '../../plain-client.ts';

const PACE_MS = 300;
/** The rows of a ledger take turns in the regions of a table that has the borders `m` and `r2`. */
const PREFIXES = ['a', 'r1', 'r5'];
const COUNTER = 'r5-counter';

/** The calls that every kind of client can make. Each kind has a family of its own, with the columns `q` and `count`. */
export interface RowClient {
  family: string;
  put(table: string, row: string, value: string): Promise<unknown>;
  get(table: string, row: string): Promise<string>;
  /** Adds one to the column `count`, and answers the sum. */
  increment(table: string, row: string): Promise<number>;
  /** The column `q` of all rows, as `row=value`. */
  scan(table: string): Promise<string[]>;
}

export const toWords = (text: string): string[] => text.split(' ').filter((word) => word !== '');

/** For a program that takes these calls as the lines of a plain client. */
export function toRowClient(family: string, program: PlainClient): RowClient {
  return {
    family,
    put: (table, row, value) => program.run(`put ${table} ${row} ${value}`),
    get: (table, row) => program.run(`get ${table} ${row}`),
    increment: async (table, row) => Number(await program.run(`increment ${table} ${row}`)),
    scan: async (table) => toWords(await program.run(`scan ${table}`)),
  };
}

/** Puts, increments and scans side by side, and compares each answer with what was acknowledged. No call is tried again. */
export function startLedger(client: RowClient, table: string) {
  const title = `${client.family} on ${table}`;
  const cells: string[] = [];
  const problems: string[] = [];
  let count = 0;
  const lanes = [
    async () => {
      const [row, value] = [`${PREFIXES[cells.length % PREFIXES.length]}-${cells.length}`, `v${cells.length}`];
      await client.put(table, row, value);
      cells.push(`${row}=${value}`);
      const found = await client.get(table, row);
      if (found !== value) problems.push(`${row} has "${found}" after a put of ${value}`);
    },
    async () => {
      const sum = await client.increment(table, COUNTER);
      if (sum !== (count += 1)) problems.push(`increment ${count} answered ${sum}`);
    },
    async () => {
      const acknowledged = [...cells];
      const found = await client.scan(table);
      const wrong = acknowledged.filter((cell) => found.filter((one) => one === cell).length !== 1);
      if (wrong.length > 0) problems.push(`a scan lacks or repeats ${wrong.join(' ')}`);
    },
  ].map((call) => repeat(call, problems));
  const stop = async () => void (await Promise.all(lanes.map((lane) => lane.stop())));

  return {
    title,
    problems,
    /** Resolves when each kind of call has begun and ended since now, with a put in each region, or at the first problem. */
    async waitForProgress(): Promise<void> {
      const before = lanes.map((lane) => lane.countRounds());
      const hasAdvanced = () => lanes.every((lane, at) => lane.countRounds() > before[at]! + PREFIXES.length);
      await waitUntil(`${title} has made further calls`, () => problems.length > 0 || hasAdvanced(), 180_000);
    },
    /** Ends the calls, and returns what a table must have now. */
    async finish(): Promise<{ cells: string[]; count: number }> {
      await stop();
      return { cells: cells.toSorted(), count };
    },
    /** What a plain client finds of this ledger's cells. */
    async read(shell: PlainClient): Promise<{ cells: string[]; count: number }> {
      const counter = `org.apache.hadoop.hbase.client.Get.new('${COUNTER}'.to_java_bytes)`;
      const bytes = `plain_connection.getTable(table_name('${table}')).get(${counter}).getValue('${client.family}'.to_java_bytes, 'count'.to_java_bytes)`;
      return {
        cells: await readColumn(shell, table, `${client.family}:q`),
        count: Number(await shell.run(`org.apache.hadoop.hbase.util.Bytes.toLong(${bytes})`)),
      };
    },
    [Symbol.asyncDispose]: stop,
  };
}

export type Ledger = ReturnType<typeof startLedger>;

/** The newest cell of each row, as sorted `row=value`. */
export async function readColumn(shell: PlainClient, table: string, column: string): Promise<string[]> {
  const scan = `org.apache.hadoop.hbase.client.Scan.new.addColumn(*'${column}'.split(':').map(&:to_java_bytes))`;
  const toCell = `[row.getRow, row.value].map { |bytes| String.from_java_bytes(bytes) }.join('=')`;
  const rows = `plain_connection.getTable(table_name('${table}')).getScanner(${scan})`;
  return toWords(await shell.run(`${rows}.map { |row| ${toCell} }.join(' ')`)).toSorted();
}

/** After a problem no call is made, since its outcome is unknown. */
function repeat(call: () => Promise<void>, problems: string[]) {
  let rounds = 0;
  const calls = keepLooking(async () => {
    if (problems.length > 0) return;
    await call().catch((error: unknown) => problems.push(String(error)));
    rounds += 1;
  }, PACE_MS);
  return { countRounds: () => rounds, stop: () => calls[Symbol.asyncDispose]() };
}
