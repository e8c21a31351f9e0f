/** The clients of one table: they carry out its acts through HBase's shell, and write each call into the ledger. */
import { setTimeout as delay } from 'node:timers/promises';
import { type PlainClient, ShellError } from '../../e2e/plain-client.ts';
import { UPKEEP } from '../events.ts';
import type { Round } from '../round.ts';
import { readState, type Subject } from '../subject.ts';
import { type Act, type ActName, describeAct, type Durability, isFlushed, type Moment, type Side } from './acts.ts';
import { type Entry, Ledger, type Write } from './ledger.ts';

type Change = Omit<Write, 'isLogged'> & { durability: Durability };

/** Acts are spread over about the time that their moment lasts. */
const DELAY_MS_PER_NUMBER: Partial<Record<Moment, number>> = {
  copy: 500,
  compare: 100,
  approval: 40,
  attempt: 10,
  pause: 60,
};
const JOB_PAUSE_MS = 1_000;
const READS = 5;
const HARMLESS_UPKEEP = UPKEEP.filter(({ effect }) => effect === undefined);

export class Clients {
  readonly subject: Subject;
  readonly ledger: Ledger;
  readonly #shells: Record<Side, PlainClient>;
  readonly #families: string[];
  #areJobsStopped = false;
  #isBlamed = false;

  constructor({ stage, home, away }: Round, subject: Subject) {
    this.subject = subject;
    this.ledger = new Ledger(subject.last);
    this.#shells = { source: stage.shells[home], target: stage.shells[away] };
    this.#families = Object.keys(subject.last.settings).filter((key) => key.endsWith(':'));
  }

  /** Whether a crash of the target may lose a write by HBase's own rules. */
  get hasUnsyncedTargetWrites(): boolean {
    const isSynced = ({ name, durability }: Act) => name !== 'mixed batch' && /^F?SYNC_WAL$/.test(durability);
    return this.subject.life.acts.some((act) => (act.side === 'target' || act.name === 'reader') && !isSynced(act));
  }

  stopJobs(): void {
    this.#areJobsStopped = true;
  }

  /** A run that refuses a table makes its owner stop the jobs that skip the WAL. */
  blame(): void {
    this.#isBlamed = true;
  }

  async perform(act: Act): Promise<void> {
    await delay(act.n * (DELAY_MS_PER_NUMBER[act.moment] ?? 0));
    if (this.subject.outcome !== undefined) return;
    this.subject.story.push(`# ${describeAct(act)}`);
    await this.#performers[act.name](act);
    if (isFlushed(act)) await this.subject.carryOut('flush_regions $T');
    for (const trait of [act.name, act.durability, `${act.side} at ${act.moment}`]) this.subject.traits.add(trait);
  }

  /** Changes a cell on the target for each forgotten reader. Answers what they then read of it on the source, if that is old. */
  async listOldReads(): Promise<string[]> {
    const old: string[] = [];
    for (const act of this.subject.life.acts.filter(({ name }) => name === 'reader')) {
      const [change] = this.#toPuts(act) as [Change];
      await this.#send(act, [change], { side: 'target' });
      const read = await this.#read(change.column);
      if (read !== undefined && read !== change.value)
        old.push(`the source answers "${read}" for ${change.column}, which is "${change.value}" on the target`);
    }
    return old;
  }

  /** The table in use must also take a write. */
  async judge(side: Side): Promise<string[]> {
    const { table } = this.subject;
    const found = await readState(this.#shells[side], table);
    if (!found?.isEnabled) return [`it is ${found ? 'disabled' : 'missing'}`];
    return [...this.ledger.judge(found), ...(found.settings['READONLY'] === 'true' ? ['it is READONLY'] : [])];
  }

  readonly #performers: Record<ActName, (act: Act) => Promise<unknown>> = {
    put: (act) => this.#send(act, this.#toPuts(act)),
    'mixed batch': (act) => {
      const logged = act.durability === 'SKIP_WAL' ? 'SYNC_WAL' : act.durability;
      const mix = (put: Change, index: number): Change => ({ ...put, durability: index % 2 ? 'SKIP_WAL' : logged });
      return this.#send(act, this.#toPuts(act).map(mix));
    },
    delete: (act) => {
      const columns = toRows(act).flatMap((row) => this.ledger.listFirstColumns(row).slice(0, 2));
      const deletes = columns.map((column): Change => ({ operation: 'delete', column, durability: act.durability }));
      return this.#send(act, deletes);
    },
    increment: async (act) => {
      for (const row of toRows(act).slice(0, 3)) await this.#send(act, [this.#toIncrement(act, row, 1)]);
    },
    'increments on both sides': async (act) => {
      const add = (amount: number) => toRows(act).map((row) => this.#toIncrement(act, row, amount));
      if (await this.#send(act, add(100))) await this.#send(act, add(1), { side: 'source' });
    },
    'bulk load': (act) => {
      const column = this.#toColumn(act, toRows(act)[act.n % 9]!, 'loaded');
      return this.#send(act, [{ operation: 'load', column, value: `loaded${act.n}`, durability: 'SKIP_WAL' }]);
    },
    job: (act) => this.#runJob(act),
    'durability of the table': async (act) => {
      const { subject } = this;
      const before = subject.last.settings['DURABILITY'] ?? 'USE_DEFAULT';
      subject.suffer('alters');
      await subject.carryOut(`alter $T, DURABILITY => '${act.durability}'`);
      await this.#send(act, this.#toPuts({ ...act, durability: 'USE_DEFAULT' }));
      await subject.carryOut(`alter $T, DURABILITY => '${before}'`);
    },
    upkeep: ({ n }) => this.subject.undergo({ kind: HARMLESS_UPKEEP[n % HARMLESS_UPKEEP.length]!, n }, 'after'),
    reader: async (act) => {
      for (const { column } of this.#toPuts(act).slice(0, READS)) await this.#read(column);
    },
  };

  async #runJob(act: Act): Promise<void> {
    const rows = toRows(act);
    const isStopped = () =>
      this.#areJobsStopped || this.subject.outcome !== undefined || (this.#isBlamed && act.durability === 'SKIP_WAL');
    let count = 0;
    for (; !isStopped(); count += 1, await delay(JOB_PAUSE_MS)) {
      const column = this.#toColumn(act, rows[count % rows.length]!, `job${count}`);
      const put: Change = { operation: 'put', column, value: 'job', durability: act.durability };
      if (!(await this.#send(act, [put], { isTold: count === 0 }))) break;
    }
    this.subject.story.push(`# ${toTime(Date.now())} the job ends after ${count} such puts`);
  }

  #toColumn({ n }: Act, row: string, qualifier: string): string {
    return `${row}/${this.#families[n % this.#families.length]}${qualifier}`;
  }

  #toPuts(act: Act): Change[] {
    const put = { operation: 'put', value: `client${act.n}`, durability: act.durability } as const;
    return toRows(act).map((row) => ({ ...put, column: this.#toColumn(act, row, 'q') }));
  }

  #toIncrement(act: Act, row: string, value: number): Change {
    return { operation: 'increment', column: this.#toColumn(act, row, 'counter'), value, durability: act.durability };
  }

  /** One call. @returns whether it was acknowledged. */
  async #send(act: Act, changes: Change[], { side = act.side, isTold = true } = {}): Promise<boolean> {
    const { table, story, last } = this.subject;
    if (changes.length === 0) return true;
    const sent = { side, by: describeAct(act), sentMs: Date.now() };
    const entries = changes.map(({ durability, ...write }): Entry => {
      const effective = durability === 'USE_DEFAULT' ? last.settings['DURABILITY'] : durability;
      return { ...write, ...sent, isLogged: effective !== 'SKIP_WAL' };
    });
    this.ledger.entries.push(...entries);
    if (side === 'target') this.subject.suffer('writes-on-target');
    else if (act.name === 'bulk load') this.subject.suffer('loads-files');
    else if (entries.some(({ isLogged }) => !isLogged)) this.subject.suffer('skips-wal');

    const words = changes.map(
      ({ operation, column, durability, value = '' }) => `${operation} ${column} ${durability} ${value}`,
    );
    const line = `client_writes '${table}', '${words.map((one) => one.trim()).join(', ')}'`;
    const { refusal } = await this.#ask(side, line);
    if (refusal === undefined) for (const entry of entries) entry.acknowledgedMs = Date.now();
    else this.subject.refusedEvents.push(`${side} at ${act.moment}`);
    if (isTold || refusal) story.push(`${line} # ${toTime(sent.sentMs)} on the ${side}: ${refusal ?? 'acknowledged'}`);
    return refusal === undefined;
  }

  /** @returns nothing if the source has answered with an error. */
  async #read(column: string): Promise<string | undefined> {
    return (await this.#ask('source', `client_reads '${this.subject.table}', '${column}'`)).answer;
  }

  async #ask(side: Side, line: string): Promise<{ answer?: string; refusal?: string }> {
    try {
      return { answer: await this.#shells[side].run(line) };
    } catch (error) {
      // A mistake in the script would pass for a refusal, and excuse everything.
      if (!(error instanceof ShellError) || !error.message.startsWith(`${line}: Java::`)) throw error;
      return { refusal: error.message.slice(line.length + 2, line.length + 200) };
    }
  }
}

const toRows = ({ digit }: Act): string[] => Array.from({ length: 9 }, (_, tens) => `r0${tens}${digit}`);

export const toTime = (ms: number): string => new Date(ms).toISOString().slice(11, 23);
