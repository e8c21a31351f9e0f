/** The judge of a cutover: every write that a plain client has sent, and what the table in use must show for them. */
import { judgeCells, parseCell, type TableState } from '../judge.ts';
import type { Side } from './acts.ts';

export interface Write {
  operation: 'put' | 'delete' | 'increment' | 'load';
  /** `row/family:qualifier`. */
  column: string;
  /** The value of a put or a load, or the amount of an increment. */
  value?: string | number;
  isLogged: boolean;
}

export interface Entry extends Write {
  side: Side;
  /** The act that has sent it, in words. */
  by: string;
  sentMs: number;
  /** Absent until the call has succeeded. After an error, the write may or may not have been applied. */
  acknowledgedMs?: number;
}

/** What the run has said of this table: by a blocker, or with an exit code at its end. */
export type Naming =
  /** That clients have written to the target. Its export has these columns. */
  | { of: 'target writes'; columns: string[] }
  /** That rows differ. That says nothing of a write on the target which replication has overwritten. */
  | { of: 'differing rows'; atMs: number }
  /** That the source has taken these after the last gate. A late load is not excused: its printed command must bring it. */
  | { of: 'late unlogged writes'; sinceMs: number }
  /** That the table stays on the source. */
  | { of: 'refusal' };

/** `undefined` stands for a column without a cell. */
type Value = string | number | undefined;

export class Ledger {
  /** In the order in which they were sent. One column has one client at a time. */
  readonly entries: Entry[] = [];
  readonly #first: TableState;
  readonly #namings: Naming[] = [];

  /** @param first the table before any of these writes. */
  constructor(first: TableState) {
    this.#first = first;
  }

  hear(naming: Naming): void {
    this.#namings.push(naming);
  }

  listFirstColumns(row: string): string[] {
    return [...toNewest(this.#first.cells).keys()].filter((column) => column.startsWith(`${row}/`));
  }

  /** Each way in which the table in use is not what its clients were told. Empty if it is right. */
  judge(found: TableState): string[] {
    const written = Map.groupBy(this.entries, ({ column }) => column);
    const [before, now] = [toNewest(this.#first.cells), toNewest(found.cells)];
    const wrong = [...written].flatMap(([column, entries]) => {
      const allowed = entries.reduce(
        (values, entry) => this.#apply(values, entry),
        new Set<Value>([before.get(column)]),
      );
      const shown = entries.some(({ operation }) => operation === 'increment')
        ? toCount(now.get(column))
        : now.get(column);
      const text = `${column} is ${shown ?? 'absent'} in place of ${[...allowed].map((one) => one ?? 'absent').join(' or ')}`;
      return allowed.has(shown) ? [] : [{ by: entries[0]!.by, text }];
    });
    const ofActs = [...Map.groupBy(wrong, ({ by }) => by)].map(
      ([by, own]) => `${own.length} cells of "${by}" are wrong: ${own[0]!.text}`,
    );
    const isWritten = ({ column }: { column: string }) => written.has(column);
    return [...ofActs, ...judgeCells(found, { states: [this.#first], mayLack: isWritten, mayHave: isWritten })];
  }

  #apply(values: Set<Value>, entry: Entry): Set<Value> {
    const { operation, value, acknowledgedMs } = entry;
    const applied = new Set(
      [...values].map((old) => (operation === 'increment' ? Number(old ?? 0) + Number(value) : value)),
    );
    const isOwed = acknowledgedMs !== undefined && !this.#namings.some((naming) => this.#excuses(naming, entry));
    return isOwed ? applied : applied.union(values);
  }

  #excuses(naming: Naming, entry: Entry): boolean {
    const { side, operation, isLogged, sentMs, acknowledgedMs = Infinity } = entry;
    switch (naming.of) {
      case 'refusal':
        return side === 'target';
      case 'target writes':
        return side === 'target' && naming.columns.includes(entry.column);
      case 'differing rows':
        return side === 'target' && sentMs < naming.atMs && !this.#isOverwritten(entry);
      case 'late unlogged writes':
        return side === 'source' && operation !== 'load' && !isLogged && acknowledgedMs >= naming.sinceMs;
    }
  }

  #isOverwritten(entry: Entry): boolean {
    const later = this.entries.slice(this.entries.indexOf(entry) + 1);
    return later.some(
      ({ side, column, acknowledgedMs }) => side === 'source' && column === entry.column && acknowledgedMs,
    );
  }
}

/** A scan has the newest version of a column first. */
function toNewest(cells: string[]): Map<string, string> {
  return new Map(cells.toReversed().map((cell) => [parseCell(cell).column, cell.slice(cell.indexOf('=') + 1)]));
}

/** A counter has eight bytes, which the shell prints as `\x00` or as a character. */
function toCount(printed: string | undefined): number | undefined {
  const bytes = printed
    ?.match(/\\x..|./g)
    ?.map((one) => (one.length > 1 ? parseInt(one.slice(2), 16) : one.charCodeAt(0)));
  return bytes?.reduce((sum, byte) => sum * 256 + byte, 0);
}
