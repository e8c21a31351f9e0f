/** Several moves of the same tables over the model, with events on either cluster, by an operator who only does what is advised. */

import { expect } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { createRandom, type Random } from '../../model/random.ts';
import type { Build } from './builds.ts';
import { CareerWorld, toOther } from './career-world.ts';
import { ask, CUTOVER, isOfferedFrom } from './moves.ts';
import { startSteeredRun, type SteeredRun } from './steered-run.ts';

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

/** @throws Error with the story, if a row is lost, a cutover is false, or no advice leads on. */
export async function playCareer(seed: number, build?: Build): Promise<void> {
  const random = createRandom(seed);
  const workflows = [random.pick(WORKFLOWS), random.pick(WORKFLOWS)];
  const run = await startSteeredRun({
    isStanding: workflows[0]![0] === 'replicate',
    input: { tables: ['shop:*'] },
    build,
  });
  run.clients.stop();
  const career = new Career(run, random);
  try {
    for (const commands of workflows) await career.play(commands);
  } catch (error) {
    const story = [`seed ${seed}`, ...career.world.story, ...run.log.slice(-Number(process.env['VERBOSE'] ?? 1))];
    throw new Error(`${story.join('\n')}\n${String(error)}`, { cause: error });
  }
}

class Career {
  readonly world: CareerWorld;
  readonly #run: SteeredRun;
  readonly #random: Random;
  readonly #reports: MigrationStatus[] = [];
  /** How often the advice of each blocker was followed since the last event. */
  readonly #tries = new Map<string, number>();
  #eventsLeft = 0;

  constructor(run: SteeredRun, random: Random) {
    [this.#run, this.#random] = [run, random];
    this.world = new CareerWorld(run, random);
  }

  async play(commands: (typeof WORKFLOWS)[number]): Promise<void> {
    const [run, { world }] = [this.#run, this];
    for (const command of commands) {
      world.story.push(`# ${command}`);
      this.#eventsLeft = this.#random.between(0, 5);
      await this[command]();
    }
    if (run.handle().outcome() === undefined) await run.send('completeMigration');
    const report = await run.end();
    this.#reports.push(report);
    expect(report.leaks).toEqual([]);
    expect(await world.findLost(this.#reports), 'these rows are lost').toEqual([]);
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
    for (const table of world.tables) {
      if (run[world.home].state.tables.has(table)) continue;
      expect(tables.find((one) => one.table === table)?.provenUntil).toBeUndefined();
      await world.drop(table, ['old', 'new']);
      world.tables.delete(table);
    }
  }

  async failBack(): Promise<void> {
    await this.#letEventsHappen();
    for (let isFirstTry = true; ; isFirstTry = false) {
      await this.#run.send('failBack', { cutover: { ...CUTOVER, rollbackWindow: '24h' }, giveUpUnshipped: true });
      await this.#run.clock.runFor(60_000);
      const { phase, notices } = await this.#run.until(() => true);
      if (phase !== 'failed-over') break;
      await this.#dropRefused(notices.at(-1)!.message, isFirstTry);
    }
    this.#eventsLeft = 2;
    await this.#moveClients();
  }

  /** The first workflow is running already. A refusal of a later one names the copies that are in its way. */
  async #start(type: string, more: object): Promise<void> {
    const [run, { world }] = [this.#run, this];
    const acceptWarnings = [...run.scenario.input.acceptWarnings!, 'target.earlier-copy'];
    const input = { source: world.home, target: toOther(world.home), tables: ['shop:*'], acceptWarnings, ...more };
    for (let isFirstTry = true; ; isFirstTry = false) {
      if (this.#reports.length > 0) run.simulator.start(type, { workflowId: 'migrate', input });
      const { failure } = await run.until(({ phase }) => phase !== 'planning');
      if (failure === undefined) return;
      await run.end().catch(() => undefined);
      await this.#dropRefused(failure.message, isFirstTry);
    }
  }

  async #dropRefused(refusal: string, isFirstTry: boolean): Promise<void> {
    const { world } = this;
    world.story.push(refusal);
    const lines = refusal.split('\n').filter((line) => line.startsWith('- error'));
    const tables = lines.map((line) => /: (\S+) exists on .* → .*drop/i.exec(line)?.[1]);
    if (!isFirstTry || tables.length === 0 || tables.includes(undefined)) throw new Error('No advice leads on.');
    for (const table of tables) await world.drop(table!, [toOther(world.home)]);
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
    const readAll = (side: typeof to) => [...world.tables].map((table) => [table, world.readRows(side, table)]);
    await this.#attend(({ canCutOver, source }) => canCutOver && source === from);
    const rows = readAll(from);
    await this.#attend(isOfferedFrom(to), { approves: true });
    world.home = to;
    expect([readAll(to), run.marks.flatMap(({ broken }) => broken)], 'the clients find other rows').toEqual([rows, []]);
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
      const advised = fix.startsWith('wait') ? [] : [...new Set(fix.match(ADVISED))];
      const key = `${code} ${table}`;
      const tries = this.#tries.get(key) ?? 0;
      const advice = advised[tries % advised.length];
      if (advice === undefined || (phase === 'way-back' && table !== undefined)) continue;
      if (tries > 2 * advised.length) throw new Error(`The advice goes in a circle: ${key}: ${message} → ${fix}`);
      const refusal = await (advice === 'send resume'
        ? this.#send('resume')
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
