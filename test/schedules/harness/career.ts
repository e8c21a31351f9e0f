/** Several moves of the same tables over the model, with events on either cluster, by an operator who only does what is advised. */

import { expect } from 'vitest';
import { NO_TWIN } from '../../../workflows/contract/migration/run-watch.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { listSetAdvice, SetsFile } from './sets-file.ts';
import { BACKUP_ROOT } from '../../model/model-deps.ts';
import { createRandom, type Random } from '../../model/random.ts';
import { WRITER_FAMILIES } from '../../model/writer.ts';
import type { Build } from './builds.ts';
import { AdvisedRequest } from './career-refusals.ts';
import { CareerSets } from './career-sets.ts';
import { CareerStandby, STANDBY } from './career-standby.ts';
import { CareerWorld, type Side, toOther } from './career-world.ts';
import { ask, CUTOVER, isOfferedFrom } from './moves.ts';
import { THEIRS } from './others.ts';
import { toStart } from './scenario.ts';
import { prepareSteeredRun, type SteeredRun, TABLES } from './steered-run.ts';

const WORKFLOWS = [
  ['migrate'],
  ['migrate', 'rollBack'],
  ['migrate', 'rollBack', 'cutOverAgain'],
  ['replicate', 'cutOver'],
  ['replicate', 'failOver'],
  ['replicate', 'failOver', 'failBack'],
] as const;

const ADVISED = /retryTable with "repair"|retryTable|send resume/g;
const RESTING = ['awaiting-approval', 'replicating'];
const PATIENCE_MS = 2 * 3_600_000;

const PATTERN = 'shop:*';
/** A first wave of two does not move it. */
const HELD_BACK = 'shop:items';
/** No wave moves it. */
const OF_ANOTHER_TEAM = 'crm:people';

/** What a career has beside its moves. */
function drawEstate(random: Random) {
  return {
    /** How the first wave comes to lack a table, which a second wave then takes by the pattern. */
    heldBack: random.pick([undefined, undefined, 'excluded', 'left out'] as const),
    /** The tables of a backup set of `old`. */
    set: random.pick([undefined, undefined, [PATTERN], ['*:*', `!${THEIRS}`]]),
    /** How someone else's peer from `old` to a standby names its tables. */
    peer: random.pick([undefined, undefined, 'by table', 'by namespace'] as const),
    /** An operator who has not read the plan waits until a set or the gate complains. */
    readsPlan: random.chance(0.5),
    /** Where a refusal offers both, the operator adopts a table that is in the way, or else drops it. */
    adopts: random.chance(0.5),
  };
}

type Estate = Partial<ReturnType<typeof drawEstate>>;

interface CareerOptions {
  /** @default today's code */
  build?: Build;
  /** @default what the seed draws */
  estate?: Estate;
}

/** @throws Error with the story, if a row is lost, a cutover is false, or no advice leads on. */
export async function playCareer(seed: number, options: CareerOptions = {}): Promise<void> {
  const random = createRandom(seed);
  const { build, estate = drawEstate(random.fork('estate')) } = options;
  const workflows = [random.pick(WORKFLOWS), random.pick(WORKFLOWS)];
  const file = estate.set && new SetsFile({ set: 'nightly', cluster: 'old', root: BACKUP_ROOT, tables: estate.set });
  const run = await prepareSteeredRun({
    isStanding: workflows[0]![0] === 'replicate',
    build,
    listScheduledSets: async () => file?.sets ?? [],
    otherClusters: estate.peer ? [STANDBY] : [],
  });
  run.clients.stop();
  const story = [`seed ${seed} ${JSON.stringify(estate)}`];
  const tables = estate.set?.includes('*:*') ? [...TABLES, await createOtherTable(run)] : TABLES;
  const standby = estate.peer && (await CareerStandby.feed(run, { story, shape: estate.peer }));
  const world = new CareerWorld(run, { random, tables, standby, story });
  const sets = file && new CareerSets(run, { file, world });
  const career = new Career(run, { random, estate, world, sets, standby });
  try {
    for (const commands of workflows) await career.play(commands);
  } catch (error) {
    const told = [...story, ...run.log.slice(-Number(process.env['VERBOSE'] ?? 1))];
    throw new Error(`${told.join('\n')}\n${String(error)}`, { cause: error });
  }
}

async function createOtherTable({ old, settle }: SteeredRun): Promise<string> {
  old.state.namespaces.add('crm');
  await settle(old.cluster.createTable({ table: OF_ANOTHER_TEAM, families: WRITER_FAMILIES, splitKeys: [] }));
  return OF_ANOTHER_TEAM;
}

interface Parts {
  random: Random;
  estate: Estate;
  world: CareerWorld;
  sets: CareerSets | undefined;
  standby: CareerStandby | undefined;
}

class Career {
  readonly world: CareerWorld;
  readonly #run: SteeredRun;
  readonly #random: Random;
  readonly #estate: Estate;
  readonly #sets: CareerSets | undefined;
  readonly #standby: CareerStandby | undefined;
  readonly #reports: MigrationStatus[] = [];
  /** How often the advice of each blocker was followed since the last event. */
  readonly #tries = new Map<string, number>();
  #eventsLeft = 0;
  /** The blocker stays until the run's next look at the peers. */
  #typedTwin: string | undefined;
  /** The status with the findings of the newest plan, until the clients have moved by it. */
  #plan: MigrationStatus | undefined;

  constructor(run: SteeredRun, { random, estate, world, sets, standby }: Parts) {
    [this.#run, this.#random, this.#estate] = [run, random, estate];
    [this.world, this.#sets, this.#standby] = [world, sets, standby];
  }

  async play(commands: (typeof WORKFLOWS)[number]): Promise<void> {
    const [run, { world }] = [this.#run, this];
    if (this.#reports.length === 0) await this.#sets?.backUpAndJudge();
    for (const command of commands) {
      world.story.push(`# ${command}`);
      this.#eventsLeft = this.#random.between(0, 5);
      await this[command]();
      await this.#passNight();
    }
    if (run.handle().outcome() === undefined) await run.send('completeMigration');
    const report = await run.end();
    this.#reports.push(report);
    expect(report.leaks).toEqual([]);
    expect(await world.findLost(this.#reports), 'these rows are lost').toEqual([]);
    await this.#passNight();
  }

  /** Clients write, and the WALs roll. Only then the operator does what was advised for the time after a cutover. */
  async #passNight(): Promise<void> {
    const [run, { world }] = [this.#run, this];
    const { heldBack, set, peer, readsPlan } = this.#estate;
    if (!heldBack && !set && !peer) return;
    world.writeToAll();
    for (const { cluster } of [run.old, run.new]) await cluster.rollWals();
    await run.clock.runFor(5_000);
    if (world.home === this.#plan?.target) {
      await this.#standby?.followLateAdvice(this.#plan.findings);
      if (readsPlan) await this.#sets?.nightly.follow(listSetAdvice(this.#plan.findings));
      this.#plan = undefined;
    }
    expect((await this.#standby?.findMissing(world.readRowsInUse())) ?? [], 'the standby lacks rows').toEqual([]);
    await this.#sets?.backUpAndJudge();
  }

  async migrate(): Promise<void> {
    await this.#start('migrateTables', { cutover: { ...CUTOVER, rollbackWindow: '24h' } });
    await this.#moveClients();
  }

  async replicate(): Promise<void> {
    await this.#start('replicateTables', { compareEvery: '10m' });
    await this.#attend(({ phase, blockers }) => phase === 'replicating' && blockers.length === 0);
  }

  cutOver = () => this.#askFor('startCutover', { cutover: { ...CUTOVER, rollbackWindow: '24h' } });
  rollBack = () => this.#askFor('rollBack');
  cutOverAgain = () => this.#askFor('startCutover');

  /** The events just before it get no answer, so the source has writes that never arrive. */
  async failOver(): Promise<void> {
    const [run, { world }] = [this.#run, this];
    const { state } = run[world.home];
    state.isCutOff = this.#random.chance(0.5);
    await this.#letEventsHappen();
    run.setReachable(world.home, false);
    const { digest, tables } = await ask(run);
    expect(
      tables.flatMap((one) => world.findFalselyVouched(one)),
      'the failover vouches for these rows',
    ).toEqual([]);
    await run.send('failOver', { digest });
    await run.until(({ blockers }) => blockers.some(({ code }) => code === 'old-source'));
    run.setReachable(world.home, true);
    await this.#attend(({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined);
    state.isCutOff = false;
    world.home = toOther(world.home);
    await this.#standby?.addLateTables(world.home);
    for (const table of world.wave) {
      if (run[world.home].state.tables.has(table)) continue;
      expect(tables.find((one) => one.table === table)?.provenUntil).toBeUndefined();
      await world.giveUp(table);
    }
  }

  async failBack(): Promise<void> {
    await this.#letEventsHappen();
    for (const request = this.#beginRequest(); ;) {
      const cutover = { ...CUTOVER, rollbackWindow: '24h' };
      await this.#run.send('failBack', { cutover, giveUpUnshipped: true, ...request.fields });
      await this.#run.clock.runFor(60_000);
      const { phase, notices } = await this.#run.until(() => true);
      if (phase !== 'failed-over') break;
      await request.follow(notices.at(-1)!.message);
    }
    this.#eventsLeft = 2;
    await this.#moveClients();
  }

  /** A second wave takes what is still on `old`, by the pattern that also names the tables of the first. */
  async #start(type: string, more: object): Promise<void> {
    const [run, { world }] = [this.#run, this];
    const isFirst = this.#reports.length === 0;
    const { heldBack } = this.#estate;
    const excluded = isFirst && heldBack === 'excluded' ? [HELD_BACK] : [];
    const source: Side = heldBack ? 'old' : world.home;
    world.beginWave(source, (table) => table !== OF_ANOTHER_TEAM && !excluded.includes(table));
    const input = {
      ...(isFirst ? (toStart(run.scenario).input as object) : more),
      source,
      target: toOther(source),
      tables: [PATTERN, ...excluded.map((table) => `!${table}`)],
    };
    for (const request = this.#beginRequest({ mayAdopt: this.#estate.adopts }); ;) {
      run.simulator.start(type, { workflowId: 'migrate', input: { ...input, ...request.fields } });
      this.#plan = await run.until(({ phase }) => phase !== 'planning');
      const { failure } = this.#plan;
      if (failure === undefined) break;
      await run.end().catch(() => undefined);
      await request.follow(failure.message);
    }
    // The plan of a standing replication says that a failover waits for no twin, so no later warning can be relied on.
    const twins = this.#plan.findings.filter(({ code }) => code.startsWith('peer.no-twin'));
    if (this.#estate.readsPlan || type === 'replicateTables')
      for (const twin of twins) await this.#standby?.addTwin(twin);
    this.#typedTwin = undefined;
    if (isFirst && heldBack === 'left out') await this.#leaveOut(HELD_BACK);
  }

  /** The copy stays on the target, and grows stale. */
  async #leaveOut(table: string): Promise<void> {
    await this.#attend(({ phase }) => RESTING.includes(phase));
    this.world.story.push(`# without ${table}`);
    await this.#run.send('cutOverWithout', { tables: [table] });
    this.world.bystanders.set(table, this.world.home);
  }

  #beginRequest({ mayAdopt = false } = {}): AdvisedRequest {
    const acceptWarnings = [...this.#run.scenario.input.acceptWarnings!, 'target.earlier-copy'];
    return new AdvisedRequest(this.world, { acceptWarnings, mayAdopt });
  }

  async #askFor(message: string, body?: object): Promise<void> {
    await this.#letEventsHappen();
    this.#eventsLeft = 2;
    await this.#attend(({ phase }) => phase === 'way-back' || phase === 'replicating');
    await this.#run.send(message, body);
    await this.#moveClients();
  }

  async #moveClients(): Promise<void> {
    const [run, { world }] = [this.#run, this];
    const [from, to] = [world.home, toOther(world.home)];
    await this.#attend(({ canCutOver, source }) => canCutOver && source === from);
    const rows = world.readRowsInUse();
    // The judge of a mark takes the tables of the mark before it, or else those of the scenario.
    run.marks.length = 0;
    run.scenario.tables = TABLES.filter((table) => world.wave.includes(table));
    await this.#attend(isOfferedFrom(to), { approves: true });
    world.home = to;
    const brokenAtMark = run.marks.flatMap(({ broken }) => broken);
    expect([world.readRowsInUse(), brokenAtMark], 'the clients find other rows').toEqual([rows, []]);
  }

  async #letEventsHappen(): Promise<void> {
    for (; this.#eventsLeft > 0; this.#eventsLeft -= 1) {
      await this.world.happen();
      await this.#run.clock.runFor(this.#random.pick([1, 2_000, 30_000]));
    }
    this.#tries.clear();
  }

  async #attend(isReached: (status: MigrationStatus) => boolean, { approves = false } = {}): Promise<void> {
    const run = this.#run;
    const endMs = run.clock.nowMs() + PATIENCE_MS;
    for (;;) {
      const status = await run.until(() => true);
      const { phase, blockers, failure, canCutOver, evidenceDigest: digest } = status;
      if (failure !== undefined) throw new Error(failure.message);
      if (isReached(status) && this.#eventsLeft === 0) return;
      if (run.clock.nowMs() > endMs) throw new Error(`It hangs in ${phase}: ${JSON.stringify(blockers)}`);
      if (this.#eventsLeft > 0 && (isReached(status) || this.#random.chance(0.1))) {
        this.#eventsLeft -= 1;
        this.#tries.clear();
        await this.world.happen();
      } else if (approves && canCutOver) await this.#send('approveCutover', { digest });
      else await this.#followAdvice(status);
      await run.clock.runFor(this.#random.pick([1, 4_000, 15_000]));
    }
  }

  /** Each try takes the next message that the advice names. Leaving the table out does not count as a way on. */
  async #followAdvice({ phase, blockers }: MigrationStatus): Promise<void> {
    for (const { code, table, message, fix = '' } of blockers) {
      if (code === NO_TWIN) {
        if (fix !== this.#typedTwin) await this.#standby?.addTwin({ fix });
        this.#typedTwin = fix;
        continue;
      }
      const advised = fix.startsWith('wait') ? [] : [...new Set(fix.match(ADVISED))];
      const key = `${code} ${table}`;
      const tries = this.#tries.get(key) ?? 0;
      const advice = advised[tries % advised.length];
      if (advice === undefined || (phase === 'way-back' && table !== undefined)) continue;
      if (tries > 2 * advised.length) throw new Error(`The advice goes in a circle: ${key}: ${message} → ${fix}`);
      const refusal = await (advice === 'send resume'
        ? this.#send('resume', code === 'target-writes' ? { code } : undefined)
        : this.#send('retryTable', { table, repair: advice.includes('repair') }));
      if (refusal !== undefined && !RESTING.includes(phase)) continue;
      this.world.story.push(`${phase}: ${key}: ${message} → ${advice}: ${refusal ?? 'accepted'}`);
      if (refusal === undefined) return void this.#tries.set(key, tries + 1);
    }
  }

  /** @returns the reason, if the run refuses the message. */
  #send(message: string, body?: object): Promise<string | undefined> {
    return this.#run.send(message, body).then(
      () => undefined,
      (error: Error) => error.message,
    );
  }
}
