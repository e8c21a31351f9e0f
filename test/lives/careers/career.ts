/** A round in which the same tables go through several commands, with events on either cluster between and during them. */
import type { WorkflowHandle } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import * as fc from 'fast-check';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { DrawnEvent } from '../life.ts';
import { answerComplaints, RUN_LIMIT_MS, startRun, waitForEnd } from '../operator.ts';
import type { Round } from '../round.ts';
import { BY, isCalm, send, start } from '../rounds/attend.ts';
import { complete } from '../rounds/way-back.ts';
import { readState, type Subject } from '../subject.ts';
import { Adviser } from './adviser.ts';
import { CareerBackups } from './career-backups.ts';
import { Custody } from './custody.ts';
import { pasteEverything } from './paste-everything.ts';
import { PrintedCommands } from './printed-commands.ts';

/** The commands that one workflow can get, in their order. */
const WORKFLOWS = [
  ['abandon', 'migrate'],
  ['migrate'],
  ['migrate', 'rollBack'],
  ['replicate', 'cutOver'],
  ['replicate', 'failOver'],
  ['replicate', 'failOver', 'failBack'],
] as const;
type Command = (typeof WORKFLOWS)[number][number] | 'backUp' | 'restore';

const ANY_CAREER = fc
  .tuple(fc.boolean(), fc.array(fc.constantFrom(...WORKFLOWS), { minLength: 1, maxLength: 3 }))
  .map(([hasSet, workflows]): Command[] => (hasSet ? ['backUp', ...workflows.flat(), 'restore'] : workflows.flat()))
  .filter(({ length }) => length >= 3 && length <= 6);

const CUTOVER = { switchClients: 'switch-writers', rollbackWindow: '3h', maxWritePause: '3m' };
const WARNINGS = ['bug.HBASE-28850', 'bug.HBASE-29987', 'cluster.regions-in-transition', 'peer.buffers'];
/** One of so many tables is created while a command runs. */
const LATE_ONE_IN = 5;
/** One of so many tables keeps the references of a split, so that runs keep the snapshots of its copies (HB128). */
const UNCOMPACTED_ONE_IN = 3;
const SPLIT_WITHOUT_COMPACTIONS = "alter $T, COMPACTION_ENABLED => 'false'; flush_regions $T; split_at $T, 50";

export async function playCareer(round: Round): Promise<void> {
  const [commands = []] = await fc.sample(ANY_CAREER, { seed: round.seed, numRuns: 1, plugins: [fc.unbiased()] });
  await using backups = new CareerBackups(round);
  await new Career(round, { commands, backups }).play();
}

class Career {
  readonly #round: Round;
  readonly #commands: Command[];
  readonly #backups: CareerBackups;
  readonly #custody: Map<Subject, Custody>;
  readonly #residues: MigrationStatus['residues'] = [];
  readonly #printed = new PrintedCommands();
  #run: { handle: WorkflowHandle; adviser: Adviser } | undefined;
  #step = 0;

  constructor(round: Round, { commands, backups }: { commands: Command[]; backups: CareerBackups }) {
    [this.#round, this.#commands, this.#backups] = [round, commands, backups];
    this.#custody = new Map(round.subjects.map((subject) => [subject, new Custody(round, subject)]));
  }

  async play(): Promise<void> {
    const round = this.#round;
    await round.forEach(round.open, (subject) => subject.endRest());
    await round.forEach(
      round.open.filter((_, index) => index % UNCOMPACTED_ONE_IN === 0),
      async (subject) => void (await subject.carryOut(SPLIT_WITHOUT_COMPACTIONS)),
    );
    await round.postpone(round.open.filter((_, index) => index % LATE_ONE_IN === LATE_ONE_IN - 1));
    for (const [step, command] of this.#commands.entries()) {
      this.#step = step;
      round.note(round.open, `${command}, of ${this.#commands.join(', ')}`);
      await this[command]();
      if (round.open.length === 0) return;
      await this.#letHappen('after');
      await this.#backups.tick();
    }
    await this.#complete();
    await round.forEach(round.open, (subject) => this.#custodyOf(subject).judge(this.#residues));
    await pasteEverything(round, this.#printed);
  }

  backUp = (): Promise<void> => this.#backups.begin();
  restore = (): Promise<void> => this.#complete().then(() => this.#backups.restoreNow());
  rollBack = (): Promise<void> => this.#ask('rollBack', {}).then(() => this.#moveClients());

  async migrate(): Promise<void> {
    await this.#start({ plan: 'planMigration', run: 'migrateTables' }, { cutover: CUTOVER });
    await this.#moveClients();
  }

  /** It leaves stale copies, from which the next migration continues. Their old advice then names tables in use. */
  async abandon(): Promise<void> {
    await this.#start({ plan: 'planMigration', run: 'migrateTables' }, { cutover: CUTOVER });
    if (this.#run === undefined) return;
    const { handle, adviser } = this.#run;
    await this.#round.createPostponed();
    await adviser.until(({ phase }) => phase === 'awaiting-approval');
    await this.#ask('cancelMigration', {});
    await waitForEnd(handle);
    this.#residues.push(...(await handle.query<MigrationStatus>('status')).residues);
    this.#run = undefined;
  }

  async replicate(): Promise<void> {
    await this.#start({ plan: 'planReplication', run: 'replicateTables' }, { compareEvery: '10m' });
    await this.#letHappen('during');
    await this.#run?.adviser.until(isCalm);
  }

  async cutOver(): Promise<void> {
    await this.#run?.adviser.until(isCalm);
    await this.#ask('startCutover', { cutover: CUTOVER, acceptWarnings: WARNINGS });
    await this.#moveClients();
  }

  /** The events just before it get no answer, as on the day of a failure. */
  async failOver(): Promise<void> {
    const round = this.#round;
    const { handle, adviser } = this.#run!;
    await this.#letHappen('during');
    await this.#ask('failOver', { switchClients: CUTOVER.switchClients });
    const confirm = async () => {
      const { failover: asked } = await handle.query<MigrationStatus>('status');
      return asked !== undefined && (await send(handle, 'failOver', { by: BY, digest: asked.digest })) === undefined;
    };
    await waitUntil('the failover is confirmed', confirm, RUN_LIMIT_MS);
    const { failover } = await adviser.until(({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined);
    await round.forEach(round.open, async (subject) => {
      const named = failover?.tables.find(({ table }) => table === subject.table);
      if (named === undefined) return subject.end('wrong', 'the failover does not name the table');
      await this.#custodyOf(subject).failOver(named);
      if (await readState(round.stage.shells[round.away], subject.table)) return;
      if (named.provenUntil !== undefined) subject.end('wrong', 'the failover vouches for a table that does not exist');
      else subject.end('refused', 'missing at the failover');
    });
    await this.#turnAround({ isExact: false });
  }

  async failBack(): Promise<void> {
    const { adviser } = this.#run!;
    const without: string[] = [];
    let acceptWarnings = WARNINGS;
    for (let refusals = 0; ; refusals += 1) {
      const askedAt = new Date().toISOString();
      const findRefusal = ({ notices }: MigrationStatus) => notices.find(({ at, failure }) => failure && at >= askedAt);
      await this.#ask('failBack', { cutover: CUTOVER, acceptWarnings, giveUpUnshipped: true, without });
      const refusal = findRefusal(await adviser.until((now) => now.source === this.#round.home || !!findRefusal(now)));
      if (refusal === undefined) return this.#moveClients();
      // A table that was dropped for the first refusal is copied, which may have warnings of its own.
      if (refusals === 2) throw new Error(`No advice leads to the failback: ${refusal.message}`);
      const [, advised] = /"acceptWarnings": (\[.*\])/.exec(refusal.message) ?? [];
      if (advised !== undefined) acceptWarnings = JSON.parse(advised);
      await this.#dropCopiesInTheWay(refusal.message);
      for (const [, said = '', table = ''] of refusal.message.matchAll(/^- error ((?!target\.)[\w.-]+: (\S+) .*)/gm)) {
        const subject = this.#round.subjects.find((one) => one.table === table);
        if (subject !== undefined) answerComplaints(subject, [said]);
        if (subject?.outcome !== undefined) without.push(table);
      }
    }
  }

  async #start(types: { plan: string; run: string }, fields: object): Promise<void> {
    const round = this.#round;
    await this.#complete();
    const request = { source: round.home, target: round.away, tables: round.open.map(({ table }) => table) };
    const plan = await waitForEnd(await startRun(round, types.plan, request));
    this.#printed.read(plan instanceof ApplicationFailure ? plan.message : undefined, { workflowId: round.namespace });
    if (plan instanceof ApplicationFailure) await this.#dropCopiesInTheWay(plan.message);
    const handle = await start(round, types, { ...fields, byPattern: true });
    this.#run = handle && { handle, adviser: new Adviser(round, handle, this.#printed) };
  }

  async #dropCopiesInTheWay(refusal: string): Promise<void> {
    const tables = [...refusal.matchAll(/^- error target\.[\w-]+: (\S+) exists on .* → .*\bdrop\b/gim)].map(
      ([, table]) => table,
    );
    for (const subject of this.#round.subjects.filter(({ table }) => tables.includes(table)))
      await this.#custodyOf(subject).happenAway(['remove_table $T']);
  }

  async #ask(message: string, body: object): Promise<void> {
    const refusal = await send(this.#run!.handle, message, { by: BY, ...body });
    if (refusal !== undefined) throw new Error(`${message} was refused: ${refusal}`);
  }

  async #moveClients(): Promise<void> {
    if (this.#run === undefined) return;
    const { away } = this.#round;
    await this.#letHappen('during');
    await this.#run.adviser.until(({ phase, source }) => phase === 'way-back' && source === away, { approves: true });
    await this.#turnAround({ isExact: true });
  }

  async #turnAround(options: { isExact: boolean }): Promise<void> {
    await this.#round.turnAround(options);
    for (const custody of this.#custody.values()) custody.moveOn();
  }

  async #complete(): Promise<void> {
    if (this.#run !== undefined) this.#residues.push(...(await complete(this.#run.handle)).residues);
    this.#run = undefined;
  }

  /** The number of an event also chooses its command and its cluster. */
  async #letHappen(phase: 'during' | 'after'): Promise<void> {
    const round = this.#round;
    const isDue = ({ n }: DrawnEvent) => Math.floor(n / 10) % this.#commands.length === this.#step;
    if (phase === 'during') await round.createPostponed();
    await round.forEach(round.open, async (subject) => {
      const custody = this.#custodyOf(subject);
      for (const event of subject.life[phase].filter(isDue)) {
        const { kind, n } = event;
        const isOnBoth = n % 10 === 3 && ['alters', 'changes-families'].includes(kind.effect ?? '');
        if (n % 10 < 3 || isOnBoth) await custody.happenAway(kind.toLines(n), { isWrite: kind.effect === undefined });
        if (n % 10 >= 3) await custody.happenAtHome(event);
      }
    });
    this.#run?.adviser.forget();
  }

  #custodyOf(subject: Subject): Custody {
    return this.#custody.get(subject)!;
  }
}
