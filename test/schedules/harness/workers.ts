import type { CommandCall, CommandResult, StepDeps } from '../../../activities/step/deps.ts';
import type { StepContext } from '../../../activities/step/context.ts';
import type { StepHost } from '../../../activities/step/host.ts';
import { judgeTimeLimit, runAsStep } from './time-limits.ts';
import { createLinkedSteps, type RegisteredSteps, type Sabotage } from './steps.ts';
import type { Build } from './builds.ts';
import type { StepCode } from './step-code.ts';
import type { Call, DecideFault, Fault, Link } from '../../model/faults.ts';
import type { Random } from '../../model/random.ts';
import type { SimWorker, TemporalSimulator } from '../../model/temporal-simulator.ts';
import type { ModelWorld } from '../../model/world.ts';

/** Worker processes: at most one that polls, replaced after each death. */
export interface Workers {
  start(): void;
  kill(awayMs: number): void;
  cutOff(awayMs: number): void;
  /** Kills the worker. Each later one runs this build, and none of its steps may fail as a bug. */
  upgrade(to: Build, awayMs: number): void;
  /** Of one call between a worker and a cluster. */
  setFaultChance(chance: number): void;
  /** Whether a cluster answers workers at all. */
  setReachable(cluster: string, reachable: boolean): void;
  onCall: ((call: Call) => void) | undefined;
  /** For how long a call stalls, if it does. */
  getStallMs?: (call: Call) => number | undefined;
  onStep: ((activityType: string) => void) | undefined;
  /** The clusters file of the current worker. */
  inventory?: StepDeps['inventory'];
  /** Broken rules of steps, whatever came of them. */
  broken: Set<string>;
  /** What came to pass. */
  told: Set<string>;
}

/** In the clusters file of each worker. It has neither a webhook nor a command, so every alert is delivered. */
export const ALERT_TARGET = 'on-call';

const FEW_SLOTS = 10;
/** Longer than any heartbeat. */
const SLOW_MS = 7_000;

export interface WorkersOptions {
  world: ModelWorld;
  simulator: TemporalSimulator;
  build: Build;
  random: Random;
  faultChance: number;
  /** Steps at once. */
  slots?: number;
  runCommand: (name: string, call: CommandCall) => Promise<CommandResult>;
  sabotage?: Sabotage | undefined;
  /** Without it, jobs copy the snapshots. */
  copiesByAgent?: boolean | undefined;
  /** What Temporal's schedules back up. The simulator has none. */
  listScheduledSets?: StepDeps['listScheduledSets'];
  /** Each attempt as it begins. */
  onStep?: (activityType: string, input: unknown) => void;
}

export function createWorkers(options: WorkersOptions): Workers {
  const { world, simulator, random } = options;
  let current: SimWorker | undefined;
  let { faultChance, build } = options;
  let isUpgraded = false;
  const away = new Set<string>();
  const decide: DecideFault = (call) => {
    const stallMs = workers.getStallMs?.(call);
    if (stallMs !== undefined) return { kind: 'delayed', ms: stallMs };
    const fault = away.has(call.cluster) ? ({ kind: 'refused' } as const) : decideFault(random, faultChance);
    if (fault.kind === 'delayed' && fault.ms > SLOW_MS) workers.told.add('slow call');
    return fault;
  };
  const start = (): void => {
    const alive = { current: undefined as SimWorker | undefined };
    const link: Link = {
      clock: world.clock,
      random,
      decide,
      isAlive: () => alive.current?.alive ?? true,
      onCall: (call) => {
        for (const line of judgeTimeLimit(call.verb)) workers.broken.add(line);
        workers.onCall?.(call);
      },
    };
    const { run, inventory } = createRun(options, link, build.steps);
    workers.inventory = inventory;
    const runAndTell: SimWorker['run'] = (activityType, input, ctx) => {
      workers.onStep?.(activityType);
      const result = run(activityType, input, ctx);
      if (isUpgraded) result.catch((error: unknown) => judgeFailure(workers, error));
      return result;
    };
    alive.current = simulator.startWorker(runAndTell, options.slots, build.sandbox);
    current = alive.current;
  };
  const replaceAfter = (awayMs: number): void => void world.clock.after(awayMs, start);
  const workers: Workers = {
    start,
    broken: new Set(),
    told: new Set(options.slots !== undefined && options.slots < FEW_SLOTS ? ['few slots'] : []),
    onCall: undefined,
    onStep: undefined,
    kill: (awayMs) => {
      if (!current?.alive || !current.connected) return;
      simulator.killWorker(current);
      replaceAfter(awayMs);
    },
    cutOff: (awayMs) => {
      if (!current?.alive || !current.connected) return;
      current.connected = false;
      replaceAfter(awayMs);
    },
    upgrade: (to, awayMs) => {
      build = to;
      isUpgraded = true;
      workers.kill(awayMs);
    },
    setFaultChance: (chance) => {
      faultChance = chance;
    },
    setReachable: (cluster, reachable) => {
      if (reachable) away.delete(cluster);
      else away.add(cluster);
    },
  };
  return workers;
}

/** A run whose step cannot read what an older version wrote undoes itself, and breaks no other promise by that. */
function judgeFailure({ broken }: Workers, error: unknown): void {
  const { type, message } = error as { type?: string; message?: string };
  if (type === 'internal' || error instanceof UnknownStepError) broken.add(`U: after the upgrade, ${message}`);
}

class UnknownStepError extends Error {}

function decideFault(random: Random, faultChance: number): Fault {
  if (faultChance === 0 || !random.chance(faultChance)) return { kind: 'none' };
  const kind = random.next();
  if (kind < 0.3) return { kind: 'refused' };
  if (kind < 0.6) return { kind: 'lost-answer' };
  if (kind < 0.82) return { kind: 'delayed', ms: random.between(100, 6_000) };
  // A master that fails over, a gateway that swaps: longer than any heartbeat.
  if (kind < 0.86) return { kind: 'delayed', ms: random.between(8_000, 45_000) };
  return { kind: 'late', ms: random.between(50, 4_000) };
}

function createRun(options: WorkersOptions, link: Link, code: StepCode) {
  const { listScheduledSets } = options;
  const deps = { ...code.createModelDeps({ ...options, link }), ...(listScheduledSets && { listScheduledSets }) };
  deps.inventory.alerts.set(ALERT_TARGET, { name: ALERT_TARGET });
  let next: StepContext | undefined;
  // `createContext` runs synchronously at the start of each step.
  const host: StepHost = { createContext: () => next!, toThrown: code.temporalHost.toThrown };
  const steps: RegisteredSteps = createLinkedSteps({ code, deps, host, sabotage: options.sabotage });
  const run: SimWorker['run'] = (activityType, input, ctx) => {
    const step = steps.get(activityType);
    if (!step) return Promise.reject(new UnknownStepError(`no activity ${activityType} is registered`));
    next = ctx;
    options.onStep?.(activityType, input);
    return runAsStep(activityType, () => step(input));
  };
  return { run, inventory: deps.inventory };
}
