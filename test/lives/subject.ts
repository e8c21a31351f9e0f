import { setTimeout as delay } from 'node:timers/promises';
import { type PlainClient, ShellError } from '../e2e/plain-client.ts';
import type { Advice } from './causes.ts';
import type { Effect } from './events.ts';
import { judgeCells, type TableState } from './judge.ts';
import { type DrawnEvent, type Life, type Phase, toCreation } from './life.ts';

/**
 * Only `right` and `refused` are allowed. `untried`: HBase has not created the table, or the round has ended early. `lost`: the
 * table in use lacks an acknowledged write. `stale`: a read has returned old data.
 */
export type Verdict = 'right' | 'refused' | 'untried' | 'wrong' | 'hang' | 'harmed' | 'lost' | 'stale';

export interface Outcome {
  verdict: Verdict;
  why?: string;
}

export const isFailure = ({ verdict }: Outcome): boolean => !['right', 'refused', 'untried'].includes(verdict);

/** Events of the phase `during` are spread over the first seconds of a command, in which it takes its snapshots. */
const PAUSE_MS_PER_NUMBER = 40;

export async function readState(shell: PlainClient, table: string): Promise<TableState | undefined> {
  return (JSON.parse(await shell.run(`state_of '${table}'`)) as TableState | null) ?? undefined;
}

/** A life that is being lived: its table on a cluster, and all that has happened to it. */
export class Subject {
  readonly life: Life;
  readonly table: string;
  /** The table as a plain client saw it after each line. A disabled table keeps the cells that it had. */
  readonly states: TableState[] = [];
  /** Lines of the shell, and what the product was asked between them as comments. */
  readonly story: string[] = [];
  /** The attributes and events that HBase has accepted. */
  readonly traits = new Set<string>();
  readonly refusedEvents: string[] = [];
  /** The causes whose advice was followed. */
  readonly followed: string[] = [];
  outcome: Outcome | undefined;
  #shell: PlainClient;
  readonly #effects: { effect: Effect; phase: Phase }[] = [];
  #isResting = false;

  constructor(life: Life, table: string, shell: PlainClient) {
    this.life = life;
    this.table = table;
    this.#shell = shell;
  }

  get last(): TableState {
    const last = this.states.at(-1);
    if (last === undefined) throw new Error(`${this.table} was not created.`);
    return last;
  }

  /** The first outcome stands, unless a failure is found later. */
  end(verdict: Verdict, why?: string): void {
    const outcome = { verdict, ...(why !== undefined && { why }) };
    if (this.outcome === undefined || (isFailure(outcome) && !isFailure(this.outcome))) this.outcome = outcome;
  }

  /** As `end`, but an earlier failure does not hide this one. */
  addFailure(verdict: Verdict, why: string): void {
    if (this.outcome !== undefined && isFailure(this.outcome)) this.outcome.why += `; also ${verdict}: ${why}`;
    else this.end(verdict, why);
  }

  /** Notes what a client is about to do. */
  suffer(effect: Effect): void {
    this.#effects.push({ effect, phase: 'after' });
  }

  /** Whether an event with one of these effects was begun since the first command. */
  hasHad(...effects: Effect[]): boolean {
    return this.#effects.some(({ effect, phase }) => phase !== 'before' && effects.includes(effect));
  }

  async create(): Promise<void> {
    const { application, settings, rest } = this.life;
    for (const line of toCreation(this.life)) {
      const refusal = await this.carryOut(line);
      if (refusal !== undefined) return this.end('untried', refusal);
    }
    for (const { setting } of settings) this.traits.add(setting.name);
    if (application) this.traits.add(application.name);
    await this.live('before');
    if (rest === undefined || (await this.carryOut(rest.begin)) !== undefined) return;
    this.#isResting = true;
    this.traits.add(rest.name);
  }

  async live(phase: Phase): Promise<void> {
    // A table that rests shall be found so by the first command.
    if (phase === 'during' && this.#isResting) return;
    for (const event of this.life[phase]) {
      if (phase === 'during') await delay(event.n * PAUSE_MS_PER_NUMBER);
      if (this.outcome !== undefined) return;
      await this.endRest();
      await this.undergo(event, phase);
    }
  }

  /** The life goes on in the table of the same name on another cluster. After a cutover it must have all its cells. */
  async moveTo(shell: PlainClient, { isExact }: { isExact: boolean }): Promise<void> {
    const left = this.last;
    this.#shell = shell;
    this.story.push('# on the other cluster');
    await this.carryOut('remember_schema $T');
    const problems = isExact ? judgeCells(this.last, { states: [left] }) : [];
    if (problems.length > 0) this.end('wrong', `${this.table} after the cutover: ${problems.join('; ')}`);
  }

  async endRest(): Promise<void> {
    if (!this.#isResting || this.life.rest === undefined) return;
    this.#isResting = false;
    this.#effects.push({ effect: this.life.rest.effect, phase: 'after' });
    await this.carryOut(this.life.rest.end);
  }

  /** Does to the table what the product has advised. */
  async follow({ endsRest, changesBack }: Advice): Promise<void> {
    if (endsRest) await this.endRest();
    if (changesBack) await this.carryOut('change_schema_back $T');
  }

  async undergo({ kind, n }: DrawnEvent, phase: Phase): Promise<void> {
    if (kind.effect) this.#effects.push({ effect: kind.effect, phase });
    for (const line of kind.toLines(n)) {
      if ((await this.carryOut(line)) === undefined) continue;
      this.refusedEvents.push(kind.name);
      // An event that stops half-way can leave the table disabled.
      if (!this.last.isEnabled) await this.carryOut('ensure_enabled $T');
      return;
    }
    this.traits.add(kind.name);
  }

  /**
   * Runs a line and looks at the table. HBase refuses many ordinary things, such as the split of a region that has just been
   * split; the answer is then its reason.
   */
  async carryOut(template: string): Promise<string | undefined> {
    const line = template.replaceAll('$T', `'${this.table}'`);
    const refusal = await this.#shell.run(line).then(
      () => undefined,
      (error: unknown) => {
        if (error instanceof ShellError) return error.message.slice(line.length + 2, line.length + 300);
        throw error;
      },
    );
    this.story.push(refusal === undefined ? line : `${line} # ${refusal}`);
    const state = await readState(this.#shell, this.table);
    if (state !== undefined) this.states.push(state.isEnabled ? state : { ...state, cells: this.last.cells });
    return refusal;
  }
}
