/** The backup set of a career, whose archive runs beside the moves. */
import { setTimeout as delay } from 'node:timers/promises';
import { ApplicationFailure } from '@temporalio/common';
import type { ArchiveReport } from '../../../workflows/contract/backup/archive.ts';
import { insist, run, startRun, waitForEnd } from '../operator.ts';
import type { ClusterName, Round } from '../round.ts';
import { ARCHIVE_MARGIN_MS, cancelNewBase } from '../rounds/backups.ts';
import type { Subject } from '../subject.ts';
import { toTruthAtInstant } from '../truth-at-instant.ts';

export class CareerBackups implements AsyncDisposable {
  readonly #round: Round;
  /** The `cluster` of the set. It does not follow the clients by itself. */
  #cluster: ClusterName | undefined;

  constructor(round: Round) {
    this.#round = round;
  }

  get #place() {
    return { cluster: this.#cluster, root: this.#round.place.root, set: this.#round.namespace };
  }

  async begin(): Promise<void> {
    const round = this.#round;
    if (this.#cluster !== round.home) await this[Symbol.asyncDispose]();
    this.#cluster = round.home;
    await this.tick();
    await delay(ARCHIVE_MARGIN_MS);
    await insist(round, { type: 'backUpTables', toRequest: (tables) => ({ ...this.#place, tables }) });
    await delay(ARCHIVE_MARGIN_MS);
  }

  async tick(): Promise<void> {
    if (this.#cluster === undefined) return;
    const request = { ...this.#place, tables: [`${this.#round.namespace}:*`] };
    await cancelNewBase(this.#round, (await run<ArchiveReport>(this.#round, 'archiveWals', request)).notices);
  }

  /** The set as it stands must refuse this instant, or give it exactly. Then it follows the clients, and must give the next one. */
  async restoreNow(): Promise<void> {
    const round = this.#round;
    await this.#write('moved');
    const request = { ...(await this.#archiveInstant()), as: { suffix: '_stale' } };
    const end = await waitForEnd<{ tables: { table: string }[] }>(await startRun(round, 'restoreTables', request));
    if (end instanceof ApplicationFailure) {
      if (end.type !== 'restore.instant') throw new Error(`The restore has failed: ${end.type}: ${end.message}`);
    } else {
      const isRestored = ({ table }: Subject) => end.tables.some((one) => one.table === `${table}_stale`);
      await this.#judge('_stale', round.open.filter(isRestored));
    }
    await this.begin();
    await this.#write('last');
    const instant = await this.#archiveInstant();
    await insist(round, {
      type: 'restoreTables',
      toRequest: (tables) => ({ ...instant, tables, as: { suffix: '_then' } }),
    });
    await this.#judge('_then', round.open);
  }

  #write(value: string): Promise<void> {
    const round = this.#round;
    return round.forEach(round.open, async (subject) => void (await subject.carryOut(`put_rows $T, 1..5, '${value}'`)));
  }

  async #archiveInstant(): Promise<object> {
    const to = new Date(Date.now() + 500).toISOString();
    await delay(ARCHIVE_MARGIN_MS);
    await this.tick();
    return { ...this.#place, cluster: this.#round.home, to };
  }

  #judge(suffix: string, only: Subject[]): Promise<void> {
    const truthOf = ({ last }: Subject) => toTruthAtInstant({ atInstant: last, sinceBackup: [last], betweenTicks: [] });
    return this.#round.judge({ cluster: this.#round.home, suffix, truthOf, only });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#cluster !== undefined) await run(this.#round, 'stopArchive', this.#place);
  }
}
