/** A round of a migration whose clients do what they like, from the plan to after `done`. Its judge is their ledger. */
import { setTimeout as delay } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { Adviser } from '../careers/adviser.ts';
import { PrintedCommands } from '../careers/printed-commands.ts';
import { isBefore, type Moment, MOMENTS, type Side } from '../clients/acts.ts';
import { Clients, toTime } from '../clients/clients.ts';
import { Witness } from '../clients/witness.ts';
import { Hang } from '../operator.ts';
import type { Round } from '../round.ts';
import type { Subject } from '../subject.ts';
import { BY, cancel, send, start } from './attend.ts';

const FENCES = ['readonly', 'disable', 'hold', 'command'] as const;

/** Four seeds in a row have all fences, and sixteen have each with both lines and both variants. */
export const toFence = (seed: number) => FENCES[(seed + Math.floor(seed / FENCES.length)) % FENCES.length]!;

/** Most tables have 180 cells, and count as large. Those with one family are compared whole inside the fence. */
const VERIFY = { fullInsideFenceCells: 150 };
/** Clients disturb only the first attempt, so a run that needs more than these starves its tables. */
const MAX_ATTEMPTS = 5;
const POLL_MS = { calm: 1_000, approved: 250 };

/** A person switches the clients, and in the variant a command. */
export function cutOver(round: Round): Promise<void> {
  return new Cutover(round).play();
}

class Cutover {
  readonly #round: Round;
  readonly #tables: Map<Subject, { clients: Clients; witness: Witness }>;
  /** The acts that have begun. Only jobs outlast the wait for them. */
  readonly #acts: Promise<void>[] = [];
  readonly #jobs: Promise<void>[] = [];
  /** The lives that were in the wave at the mark. */
  #moved: Subject[] = [];
  #reached = 0;
  /** When the run was last seen at its gate without an approval. */
  #atGateMs = 0;
  #isOver = false;

  constructor(round: Round) {
    this.#round = round;
    this.#tables = new Map(
      round.open.map((subject) => {
        const clients = new Clients(round, subject);
        return [subject, { clients, witness: new Witness(clients) }];
      }),
    );
  }

  async play(): Promise<void> {
    const round = this.#round;
    await this.#makeTrials();
    try {
      await this.#reachAndWait('plan');
      const handle = await start(round, { plan: 'planMigration', run: 'migrateTables' }, this.#toFields());
      if (handle !== undefined) await this.#migrate(handle);
    } finally {
      this.#isOver = true;
      this.#stopJobs();
      await Promise.all([...this.#acts, ...this.#jobs]);
    }
    await this.#judgeAll();
  }

  #toFields() {
    const { seed, isVariant } = this.#round;
    const fence = toFence(seed);
    // This command has no writer to stop, so the clients of a life are those that ignore it.
    const fenceCommand = this.#round.home === 'old' ? 'fence-writers' : 'fence-writers-on-new';
    // The bound is not what is judged here, and a wave of sixteen tables on two cores does not fit the default.
    const cutover = { fence, maxWritePause: '3m', ...(fence === 'command' && { fenceCommand }) };
    return { cutover: { ...cutover, ...(isVariant && { switchClients: 'switch-writers' }) }, verify: VERIFY };
  }

  async #makeTrials(): Promise<void> {
    const { stage, home, away, namespace, open } = this.#round;
    const tried = open.filter(({ life }) => life.hasTrial);
    if (tried.length === 0) return;
    const otherRoot = await stage.shells[away].run(`create_namespace '${namespace}'; root_folder`);
    await this.#round.forEach(tried, async ({ table, story, traits }) => {
      const names = `'${table}', '${table.replace(':', '_')}_trial'`;
      await stage.shells[home].run(`send_empty_snapshot ${names}, '${otherRoot}'`);
      await stage.shells[away].run(`try_and_drop ${names}`);
      story.push(`try_and_drop ${names} # on the target`);
      traits.add('trial');
    });
  }

  async #migrate(handle: WorkflowHandle): Promise<void> {
    const adviser = new Adviser(this.#round, handle, new PrintedCommands());
    this.#reach('copy');
    await Promise.all([this.#operate(handle, adviser).finally(() => (this.#isOver = true)), this.#follow(handle)]);
  }

  async #operate(handle: WorkflowHandle, adviser: Adviser): Promise<void> {
    const round = this.#round;
    const until = (isReached: (status: MigrationStatus) => boolean, options?: { approves: boolean }) =>
      adviser.until((status) => {
        this.#look(status);
        return isReached(status) || round.open.length === 0;
      }, options);
    await until(({ phase }) => phase === 'awaiting-approval');
    await this.#reachAndWait('gate');
    adviser.forget();
    const { cutovers } = await until((status) => isMarked(status) || status.cutovers.length > MAX_ATTEMPTS, {
      approves: true,
    });
    if (cutovers.every(({ outcome }) => outcome !== 'cut-over')) {
      await cancel(handle);
      if (round.open.length === 0) return;
      throw new Hang(`No attempt has cut over: ${JSON.stringify(cutovers.map(({ failure }) => failure))}`);
    }
    this.#moved = round.open;
    await this.#reachAndWait('marked');
    if (!round.isVariant) {
      await until(({ blockers }) => blockers.some(({ code }) => code === 'clients'));
      const refusal = await send(handle, 'clientsSwitched', { by: BY });
      if (refusal !== undefined) throw new Error(`switched was refused: ${refusal}`);
    }
    this.#reach('switched');
    const report = await until(({ phase }) => phase === 'done');
    await this.#reachAndWait('done');
    await this.#readEnd(report);
  }

  /** A script sees only the exit code, so late writes count as named only if that is not 0. */
  async #readEnd(report: MigrationStatus): Promise<void> {
    const { workflowId, lateWrites = [] } = report;
    const { stage, open, away } = this.#round;
    const { exitCode, stderr } = await stage.runCommand(['status', workflowId, '--watch']);
    this.#tell(`the run has ended with ${exitCode}`);
    if ((exitCode !== 0) !== lateWrites.length > 0)
      throw new Error(`The run names ${lateWrites.length} late writes, and ends with ${exitCode}: ${stderr}`);
    await this.#round.forEach(open, async (subject) => {
      const { witness } = this.#tables.get(subject)!;
      await witness.readExport(report, stage.shells[away]);
      await witness.hearLateWrites(lateWrites, { stage, sinceMs: this.#atGateMs });
    });
  }

  /** The operator is slow, since it types commands. The clients must not miss a pause meanwhile. */
  async #follow(handle: WorkflowHandle): Promise<void> {
    for (let shown = ''; !this.#isOver;) {
      const status = await handle.query<MigrationStatus>('status');
      this.#look(status);
      const { phase, blockers, cutovers } = status;
      const attempts = cutovers.map(({ outcome, failure }) => failure?.code ?? outcome ?? 'running');
      const now = `${phase}; blockers: ${[...new Set(blockers.map(({ code }) => code))].join()}; attempts: ${attempts.join()}`;
      if (now !== shown) this.#tell((shown = now));
      await delay(status.approvedBy === undefined || isMarked(status) ? POLL_MS.calm : POLL_MS.approved);
    }
  }

  #look(status: MigrationStatus): void {
    for (const { witness } of this.#tables.values()) witness.hearBlockers(status);
    const { phase, approvedBy, cutovers } = status;
    if (phase === 'awaiting-approval' && approvedBy === undefined) this.#atGateMs = Date.now();
    if (phase === 'catching-up' || phase === 'verifying') this.#reach('compare');
    if (approvedBy !== undefined) this.#reach('approval');
    if (cutovers.length > 0) this.#reach('attempt');
    if (cutovers.some(({ pausedAt }) => pausedAt !== undefined)) this.#reach('pause');
    if (isMarked(status)) this.#reach('marked');
  }

  /** Begins the acts of this moment, and of each earlier one that has passed between two looks. */
  #reach(moment: Moment): void {
    for (const due of MOMENTS.slice(this.#reached, MOMENTS.indexOf(moment) + 1)) {
      this.#reached += 1;
      this.#tell(`the clients act at ${due}`);
      // Where HBase refuses nothing, a job that never stops would rightly fail each attempt.
      if (!isBefore(due, toFence(this.#round.seed) === 'command' ? 'pause' : 'marked')) this.#stopJobs();
      for (const [subject, { clients }] of this.#tables)
        for (const act of subject.life.acts.filter((one) => one.moment === due)) {
          const performed = clients.perform(act).catch((error: Error) => subject.end('harmed', error.message));
          (act.name === 'job' ? this.#jobs : this.#acts).push(performed);
        }
    }
  }

  async #reachAndWait(moment: Moment): Promise<void> {
    this.#reach(moment);
    await Promise.all(this.#acts);
  }

  #stopJobs(): void {
    for (const { clients } of this.#tables.values()) clients.stopJobs();
  }

  async #judgeAll(): Promise<void> {
    const round = this.#round;
    const { stage, away } = round;
    const moved = this.#moved;
    for (const subject of round.refused) this.#clientsOf(subject).ledger.hear({ of: 'refusal' });
    await this.#judge(round.refused, { side: 'source' });
    await this.#judge(moved, { side: 'target' });
    await round.forEach(moved, async (subject) => {
      const old = await this.#clientsOf(subject).listOldReads();
      if (old.length > 0) subject.addFailure('stale', old.join('; '));
    });
    if (stage.crash === undefined) return this.#tell('no server crashes, since the sandbox is not its own');

    const whole = moved.filter(({ outcome }) => outcome === undefined || outcome.verdict === 'stale');
    const unsynced = moved.filter((subject) => this.#clientsOf(subject).hasUnsyncedTargetWrites);
    await round.forEach(unsynced, async ({ table }) => void (await stage.shells[away].run(`flush_regions '${table}'`)));
    this.#tell('the servers of the target crash');
    await stage.crash(away);
    await stage.shells[away].run('wait_for_recovery');
    await this.#judge(whole, { side: 'target', when: ', after a crash' });
  }

  #judge(subjects: Subject[], { side, when = '' }: { side: Side; when?: string }): Promise<void> {
    return this.#round.forEach(subjects, async (subject) => {
      const problems = await this.#clientsOf(subject).judge(side);
      if (problems.length > 0)
        subject.addFailure('lost', `${subject.table} on the ${side}${when}: ${problems.join('; ')}`);
    });
  }

  #clientsOf(subject: Subject): Clients {
    return this.#tables.get(subject)!.clients;
  }

  #tell(text: string): void {
    console.log(`${toTime(Date.now())} seed ${this.#round.seed}: ${text}`);
  }
}

const isMarked = ({ cutovers }: MigrationStatus): boolean => cutovers.some(({ outcome }) => outcome === 'cut-over');
