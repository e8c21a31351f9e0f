import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import { digestOf } from '../../digest.ts';
import { type FileOutcome, formatOutcomes, parseOutcomes } from '../../hbase/copier-verbs.ts';
import type { FileStore } from '../../hbase/file-store.ts';
import { inParallel } from '../../in-parallel.ts';
import { READERS } from '../catalogue/catalogue-store.ts';

/** `CopierLane.java` has the same ending. */
const OUTCOMES = '.out';

/** A folder of the run record. A new attempt of the step finds there what was done before. */
export interface LedgerPlace {
  files: FileStore;
  folder: string;
  /** Nothing is written once this file is gone, so a late step does not bring back a closed record. */
  within: string;
}

/** What the copier has reported of each file, in one round. */
export class CopyLedger {
  readonly outcomes = new Map<string, FileOutcome>();
  readonly #place: LedgerPlace | undefined;
  readonly #read = new Set<string>();

  /** Without a place, the outcomes are kept only in memory. */
  constructor(place: LedgerPlace | undefined) {
    this.#place = place;
  }

  async add(part: readonly BackedUpFile[], outcomes: readonly FileOutcome[]): Promise<void> {
    if (this.#place) {
      const { files, folder, within } = this.#place;
      await files.create(`${folder}/${toPartName(part)}${OUTCOMES}`, formatOutcomes(outcomes), { within });
    }
    this.#take(outcomes);
  }

  /** Reads the outcomes that mappers or earlier attempts have stored. */
  async refresh(): Promise<void> {
    if (!this.#place) return;
    const { files, folder } = this.#place;
    const names = (await files.list(folder)).map(({ name }) => name);
    const items = names.filter((name) => name.endsWith(OUTCOMES) && !this.#read.has(name));
    await inParallel({ items, limit: READERS }, async (name) => {
      this.#take(parseOutcomes((await files.read(`${folder}/${name}`)) ?? ''));
      this.#read.add(name);
    });
  }

  #take(outcomes: readonly FileOutcome[]): void {
    for (const outcome of outcomes) this.outcomes.set(outcome.path, outcome);
  }
}

export function toPartName(part: readonly BackedUpFile[]): string {
  return `part-${digestOf(part).slice(0, 16)}`;
}
