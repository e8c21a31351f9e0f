import type { WindowCost } from '../../../contract/migration/proof-window.ts';
import type { ProofState } from '../../../contract/migration/run-state.ts';
import type { TableName } from '../../../contract/names.ts';

/** One client that writes without WAL would otherwise have all tables of a standing replication read again and again. */
export const STANDING_WHOLE_EVERY_MS = 7 * 24 * 3_600_000;

const BEFORE_FIRST_COMPARE: ProofState = {
  areAllOutdated: false,
  outdatedTables: [],
  wholeAgainMs: 0,
  renewedAtMs: 0,
  newestHolder: 0,
  lastHolder: 0,
  neededHolders: [],
  windowCompareMs: 0,
};

/**
 * Knows which tables have to be compared whole again, and which WALs the other tables' proofs still need. A holder is a
 * disabled peer that only retains WALs. Each renewal adds one, and removes the older ones when all tables are proven.
 */
export class Proofs {
  readonly #state: Omit<ProofState, 'outdatedTables' | 'neededHolders'>;
  readonly #outdatedTables: Set<TableName>;
  readonly #neededHolders: Map<TableName, number>;

  constructor({ outdatedTables, neededHolders, ...state }: ProofState = BEFORE_FIRST_COMPARE) {
    this.#state = state;
    this.#outdatedTables = new Set(outdatedTables);
    this.#neededHolders = new Map(neededHolders);
  }

  toState(): ProofState {
    return { ...this.#state, outdatedTables: [...this.#outdatedTables], neededHolders: [...this.#neededHolders] };
  }

  get areAllOutdated(): boolean {
    return this.#state.areAllOutdated;
  }

  /** All tables are outdated, and the rest after their last whole compare is over. */
  get isWholeCompareDue(): boolean {
    return this.#state.areAllOutdated && Date.now() >= this.#state.wholeAgainMs;
  }

  get renewedAtMs(): number {
    return this.#state.renewedAtMs;
  }

  /** Whether the last compare by WALs had too many rows to read them all; undefined before the first one. */
  get wasSummed(): boolean | undefined {
    return this.#state.lastCost && this.#state.lastCost.isSummed === true;
  }

  get newestHolder(): number {
    return this.#state.newestHolder;
  }

  get nextHolder(): number {
    return this.#state.lastHolder + 1;
  }

  /** The time since the last renewal began to read its WALs. Infinite after a whole compare, which may have taken days. */
  get unprovenMs(): number {
    const { windowCompareMs, renewedAtMs } = this.#state;
    return windowCompareMs === 0 ? Number.POSITIVE_INFINITY : windowCompareMs + Date.now() - renewedAtMs;
  }

  /** Call it when all holders are removed. */
  startAgain(tables: readonly TableName[]): void {
    Object.assign(this.#state, { newestHolder: 0, lastHolder: 0 });
    this.#neededHolders.clear();
    this.outdate(tables);
  }

  /** Writes may have bypassed the WALs, and no one knows into which table (H19). */
  outdateAll(): void {
    this.#state.areAllOutdated = true;
  }

  /** Call it before all tables are compared whole, so that writes during that compare outdate them again. */
  beginWholeCompare(): void {
    this.#state.areAllOutdated = false;
  }

  restFromWholeComparesUntil(atMs: number): void {
    this.#state.wholeAgainMs = atMs;
  }

  outdate(tables: readonly TableName[]): void {
    for (const table of tables) this.#outdatedTables.add(table);
  }

  isOutdated(table: TableName): boolean {
    return this.#outdatedTables.has(table);
  }

  confirm(table: TableName): void {
    this.#outdatedTables.delete(table);
  }

  reserveHolder(): number {
    return (this.#state.lastHolder += 1);
  }

  addHolder(holder: number): void {
    this.#state.newestHolder = holder;
    this.#state.lastHolder = Math.max(holder, this.#state.lastHolder);
  }

  /** The next proof of these tables begins with the WALs of the newest holder. */
  advance(tables: readonly TableName[]): void {
    for (const table of tables) this.#neededHolders.set(table, this.#state.newestHolder);
  }

  /** An outdated table needs no WALs, since it is compared whole before it counts. */
  getOldestNeededHolder(provenTables: readonly TableName[]): number {
    const renewed = provenTables.filter((table) => !this.isOutdated(table));
    return Math.min(this.#state.newestHolder, ...renewed.flatMap((table) => this.#neededHolders.get(table) ?? []));
  }

  /** @param cost of the compare by WALs, if there was one. */
  recordRenewal(
    cost?: Required<Pick<WindowCost, 'walBytes' | 'lookMs'>> & Pick<WindowCost, 'rates' | 'isSummed'>,
  ): void {
    this.#state.renewedAtMs = Date.now();
    this.#state.windowCompareMs = cost?.lookMs ?? 0;
    // A window that was too small to measure a rate keeps the rate of the window before.
    if (cost) this.#state.lastCost = { ...cost, rates: { ...this.#state.lastCost?.rates, ...cost.rates } };
  }

  /** What `predictCutover` needs to predict the compare inside the fence. */
  getCost(provenTables: readonly TableName[]): { windowCompareMs: number; window: WindowCost } {
    const { windowCompareMs, lastCost } = this.#state;
    return { windowCompareMs, window: { held: this.getOldestNeededHolder(provenTables), ...lastCost } };
  }
}
