/** Many lives that share the runs of one command, in a namespace of their own. */
import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { type PlainClient, ShellError } from '../e2e/plain-client.ts';
import { judgeTable, type Truth, type TableState } from './judge.ts';
import type { Life, Phase } from './life.ts';
import { isFailure, readState, Subject } from './subject.ts';

export type ClusterName = 'old' | 'new';

/** Where rounds are played. */
export interface Stage {
  temporal: Client;
  taskQueue: string;
  shells: Record<ClusterName, PlainClient>;
  /** Types `temporal-hbase` with these arguments. */
  runCommand(args: string[]): Promise<{ exitCode: number; stdout: string; stderr: string }>;
  /** Pastes a command into a shell on the cluster's gateway. It throws unless the command succeeds. */
  runOnGateway(cluster: ClusterName, command: string): Promise<unknown>;
  /** Kills the region servers of a cluster, and starts them again. Only a stage with a sandbox of its own can. */
  crash?(cluster: ClusterName): Promise<void>;
  /** Migrations and replications prove their writes by sums, which lives are too quiet to need. */
  isSummed?: boolean;
  /** They compare whole tables by their files, which lives are too small to need. */
  isByFiles?: boolean;
}

export interface RoundPlan {
  seed: number;
  namespace: string;
  /** The cluster on which the tables live. */
  home: ClusterName;
  /** It chooses between two ordinary ways to give the command. */
  isVariant: boolean;
  lives: Life[];
}

/** The tables that a command has made of those of the lives. */
export interface Copies {
  /** The copy of a disabled table must be disabled. The judge enables it then, to read it. */
  keepsState?: true;
  cluster: ClusterName;
  suffix?: string;
  /** @default all lives that are open */
  only?: Subject[];
  truthOf(subject: Subject): Truth;
}

/** The sandbox has a root for the backups of each cluster. */
const ROOTS = { old: 'backups', new: 'copies' } as const;
const TABLES_AT_ONCE = 8;

/** The cluster `old` has HBase 2.4, which knows no file trackers, so a table that comes there must not name one. */
function withoutTracker(state: TableState): TableState {
  return { ...state, settings: { ...state.settings, 'hbase.store.file-tracker.impl': 'DEFAULT' } };
}

export class Round {
  readonly stage: Stage;
  readonly seed: number;
  readonly namespace: string;
  home: ClusterName;
  away: ClusterName;
  readonly isVariant: boolean;
  readonly subjects: Subject[];
  /** Where the backups of this round are, as requests name it. */
  readonly place: { cluster: ClusterName; root: string };
  /** What the operator of a career has pasted at its end. */
  readonly pasted: { command: string; answer: string }[] = [];
  /** The events that run beside a command. */
  #events: Promise<void> = Promise.resolve();
  #postponed: Subject[] = [];

  constructor(stage: Stage, { seed, namespace, home, isVariant, lives }: RoundPlan) {
    this.seed = seed;
    this.stage = stage;
    this.namespace = namespace;
    this.home = home;
    this.away = home === 'old' ? 'new' : 'old';
    this.isVariant = isVariant;
    this.place = { cluster: home, root: ROOTS[home] };
    // No name is the beginning of another, so a message names one table or none.
    const toTable = (index: number) => `${namespace}:t${String(index).padStart(3, '0')}`;
    this.subjects = lives.map((life, index) => new Subject(life, toTable(index), stage.shells[home]));
  }

  /** The lives that have no outcome yet. */
  get open(): Subject[] {
    return this.subjects.filter((one) => one.outcome === undefined && !this.#postponed.includes(one));
  }

  get unfailed(): Subject[] {
    return [...this.open, ...this.refused];
  }

  get refused(): Subject[] {
    return this.subjects.filter(({ outcome }) => outcome?.verdict === 'refused');
  }

  /** A table that a plain client cannot use any more is harmed. */
  async forEach(subjects: Subject[], work: (subject: Subject) => Promise<void>): Promise<void> {
    await pLimit(TABLES_AT_ONCE).map(subjects, async (subject) => {
      try {
        await work(subject);
      } catch (error) {
        if (!(error instanceof ShellError)) throw error;
        subject.end('harmed', error.message.slice(0, 500));
      }
    });
  }

  async create(): Promise<void> {
    await this.stage.shells[this.home].run(`create_namespace '${this.namespace}'`);
    await this.forEach(this.subjects, (subject) => subject.create());
  }

  /** Drops these tables again, and leaves them out until `createPostponed`. */
  async postpone(subjects: Subject[]): Promise<void> {
    this.#postponed = subjects;
    await this.forEach(subjects, async (subject) => void (await subject.carryOut('remove_table $T')));
  }

  /** Call it before the clients move. */
  createPostponed(): Promise<void> {
    return this.forEach(this.#postponed.splice(0), (subject) => subject.create().then(() => subject.endRest()));
  }

  /** Drops the tables of the lives that have ended without a failure, so that a pattern does not match them. */
  async removeEnded(): Promise<void> {
    const ended = this.subjects.filter(({ outcome }) => outcome !== undefined && !isFailure(outcome));
    for (const shell of Object.values(this.stage.shells))
      for (const { table } of ended) if (await readState(shell, table)) await shell.run(`remove_table '${table}'`);
  }

  /** The clients have moved, so the open lives go on in their copies. Only after a failover these may lack cells. */
  async turnAround({ isExact = true } = {}): Promise<void> {
    [this.home, this.away] = [this.away, this.home];
    await this.forEach(this.open, (subject) => subject.moveTo(this.stage.shells[this.home], { isExact }));
  }

  live(phase: Phase): Promise<void> {
    return this.forEach(this.open, (subject) => subject.live(phase));
  }

  /** Lets the events of `during` happen beside a command. Answers the states that each table went through meanwhile. */
  async beside(command: () => Promise<unknown>): Promise<(subject: Subject) => Truth> {
    const firsts = new Map(this.open.map((subject) => [subject, subject.states.length - 1]));
    this.#events = this.live('during');
    await Promise.all([command(), this.#events]);
    const truths = new Map(this.subjects.map((subject) => [subject, subject.states.slice(firsts.get(subject))]));
    return (subject) => ({ states: truths.get(subject) ?? [] });
  }

  untilEventsEnd(): Promise<void> {
    return this.#events;
  }

  note(subjects: Subject[], text: string): void {
    for (const { story } of subjects) story.push(`# ${text}`);
  }

  /** Judges the copies now, and again after HBase has rewritten their files and cleaned up. */
  async judge({ cluster, suffix = '', truthOf, keepsState, only }: Copies): Promise<void> {
    const shell = this.stage.shells[cluster];
    const listOpen = () => this.open.filter((subject) => only?.includes(subject) ?? true);
    await this.forEach(keepsState ? listOpen() : [], async (subject) => {
      const copy = subject.table + suffix;
      const found = await readState(shell, copy);
      if (found === undefined) return;
      if (found.isEnabled !== subject.last.isEnabled)
        subject.end('wrong', `${copy} on ${cluster} is ${found.isEnabled ? 'enabled' : 'disabled'}`);
      await shell.run(`ensure_enabled '${copy}'`);
    });
    const look = async (subject: Subject, when: string) => {
      const truth = truthOf(subject);
      const states = cluster === 'old' && this.home === 'new' ? truth.states.map(withoutTracker) : truth.states;
      const problems = judgeTable(await readState(shell, subject.table + suffix), { ...truth, states });
      if (problems.length > 0)
        subject.end('wrong', `${subject.table + suffix} on ${cluster}${when}: ${problems.join('; ')}`);
    };
    await this.forEach(listOpen(), (subject) => look(subject, ''));
    await this.forEach(listOpen(), async ({ table }) => void (await shell.run(`compact_whole '${table + suffix}'`)));
    await shell.run('catalogjanitor_run; cleaner_chore_run');
    await this.forEach(listOpen(), (subject) => look(subject, ', after a major compaction'));
  }

  /** The tables at home must be as their last event has left them, whether the command has worked or refused. */
  async judgeHarm(subjects: Subject[], mayDiffer?: RegExp, toExpected = (last: TableState) => last): Promise<void> {
    const shell = this.stage.shells[this.home];
    await this.forEach(subjects, async (subject) => {
      const { table, last } = subject;
      const found = await readState(shell, table);
      // A run disables the table that its clients have left. Whether a forgotten reader gets old rows is not judged here.
      const isClosed = found?.isEnabled === false && found.settings['temporal-hbase.moved'] !== undefined;
      if (found !== undefined && !isClosed && found.isEnabled !== last.isEnabled) {
        return subject.end('harmed', `${table} was left ${found.isEnabled ? 'enabled' : 'disabled'}`);
      }
      const readable =
        found?.isEnabled === false ? await shell.run(`enable '${table}'`).then(() => readState(shell, table)) : found;
      const problems = judgeTable(readable, { states: [toExpected(last)], ...(mayDiffer && { mayDiffer }) });
      if (problems.length > 0) subject.end('harmed', `${table} on ${this.home}: ${problems.join('; ')}`);
    });
  }

  /** HBase's cleaner walks all archived files each time, so a cluster that keeps tables and snapshots gets slower by the minute. */
  async remove(): Promise<void> {
    for (const shell of Object.values(this.stage.shells)) {
      const tables = JSON.parse(await shell.run(`tables_of('${this.namespace}').to_json`)) as string[];
      await pLimit(TABLES_AT_ONCE).map(tables, (table) => shell.run(`remove_table '${table}'`));
      await shell.run(`remove_snapshots '${this.namespace}'`);
    }
  }
}
