import { KEPT_SNAPSHOT } from '../support/kept.ts';
import { randomUUID } from 'node:crypto';
import { getClient } from '@temporalio/activity';
import { Worker } from '@temporalio/worker';
import { expect } from 'vitest';
import type { StepDeps } from '../../activities/step/deps.ts';
import { createActivities } from '../../worker/activities.ts';
import type { Inventory } from '../../activities/inventory/inventory.ts';
import { readScheduledInput, readSetSchedules } from '../../worker/read-set-schedules.ts';
import { readWaitAttribute } from '../../worker/read-wait-attribute.ts';
import { listScheduledWork } from '../../worker/list-scheduled-work.ts';
import { createRuntimeMetrics } from '../../worker/metrics.ts';
import { ACTIVITY_PREFIX } from '../../workflows/contract/workflow-types.ts';
import type { MigrateTablesInput } from '../../workflows/contract/migration/requests/migrate-tables.ts';
import { createRealClock } from '../model/clock.ts';
import type { DecideFault } from '../model/faults.ts';
import { judgeTimeLimit, runAsStep } from '../schedules/harness/time-limits.ts';
import { createModelDeps, SWITCH_COMMAND } from '../model/model-deps.ts';
import { createRandom } from '../model/random.ts';
import { createModelWorld, type ModelMember, type ModelWorld } from '../model/world.ts';
import { WRITER_FAMILIES } from '../model/writer.ts';
import { IN_PROCESS } from './in-process.ts';
import {
  type EnvironmentOptions,
  startWorkflowEnvironment,
  type Handle,
  type WorkflowEnvironment,
} from './workflow-environment.ts';

/** A real Temporal server and the real steps over two modelled clusters. */
export interface ModelEnvironment {
  temporal: WorkflowEnvironment['temporal'];
  /** The same server, for steps that are stubs. */
  plain: WorkflowEnvironment;
  /** A world of its own, and a worker that serves it while `use` runs. `slots`: steps at once. `servers`: of each cluster. */
  withWorld(
    use: (site: Site) => Promise<void>,
    options?: { slots?: number; servers?: number; copiesByAgent?: boolean },
  ): Promise<void>;
  stop(): Promise<void>;
}

export interface Site {
  world: ModelWorld;
  source: ModelMember;
  target: ModelMember;
  /** Decides over every call from the worker to a cluster. */
  faults: { decide: DecideFault };
  switched: string[];
  /** What commands of the clusters file do, by name: each answers its exit code. */
  commands: Map<string, () => number>;
  /** Alert targets of the clusters file. */
  alerts: Inventory['alerts'];
  /** Its storage roots. */
  roots: Inventory['storageRoots'];
  taskQueue: string;
  addTables(names: readonly string[]): Promise<void>;
  start(input: unknown, workflowId?: string): Promise<Handle>;
  run<T>(type: string, input: unknown): Promise<T>;
  /** Any type of workflow. */
  launch(type: string, input: unknown): Promise<Handle>;
}

export async function startModelEnvironment(options: EnvironmentOptions = {}): Promise<ModelEnvironment> {
  const env = await startWorkflowEnvironment(options);
  const workflowBundle = { code: env.bundledCode };
  const withWorld: ModelEnvironment['withWorld'] = async (use, { slots = 100, servers = 1, copiesByAgent } = {}) => {
    const clock = createRealClock(10);
    const random = createRandom(1);
    const traits = { rollDelayMs: 200, servers };
    const world = createModelWorld({ clusters: ['old', 'new'], clock, random, traits: { old: traits, new: traits } });
    const faults: Site['faults'] = { decide: () => ({ kind: 'none' }) };
    const switched: string[] = [];
    const commands: Site['commands'] = new Map();
    const late: string[] = [];
    const link = {
      clock,
      random,
      decide: (call: Parameters<DecideFault>[0]) => faults.decide(call),
      isAlive: () => true,
      onCall: ({ verb }: Parameters<DecideFault>[0]) => void late.push(...judgeTimeLimit(verb)),
    };
    const runCommand = async (name: string): Promise<{ exitCode: number; outputTail: string }> => {
      switched.push(name);
      return { exitCode: commands.get(name)?.() ?? 0, outputTail: '' };
    };
    const modelled = createModelDeps({
      copiesByAgent,
      world,
      link,
      random,
      runCommand,
      expiryGraceMs: 300,
      silentAfterMs: 500,
    });
    const deps: StepDeps = {
      ...modelled,
      // All worlds share one server, where a base that an earlier test has started may still have its ID.
      mintId: () => randomUUID().replaceAll('-', '').slice(0, 10),
      readSchedules: (set) => readSetSchedules(getClient(), set),
      readScheduledInput: (of) => readScheduledInput(getClient(), of),
      readWaitAttribute,
      listScheduledWork: () => listScheduledWork(getClient()),
      metrics: createRuntimeMetrics(),
    };
    const steps = Object.entries(createActivities(deps)).map(([name, run]) => {
      const type = ACTIVITY_PREFIX + name;
      return [type, (input: never) => runAsStep(type, () => run(input))];
    });
    const taskQueue = randomUUID();
    const activities = Object.fromEntries(steps) as Record<string, (input: unknown) => Promise<unknown>>;
    const worker = await Worker.create({
      connection: env.temporal.nativeConnection,
      taskQueue,
      workflowBundle,
      activities,
      maxConcurrentActivityTaskExecutions: slots,
      ...IN_PROCESS,
    });
    const site: Site = {
      world,
      source: world.member('old'),
      target: world.member('new'),
      faults,
      switched,
      commands,
      alerts: deps.inventory.alerts,
      roots: deps.inventory.storageRoots,
      taskQueue,
      addTables: (names) => addTables(world.member('old'), names),
      start: (input, workflowId = randomUUID()) =>
        env.start('migrateTables', { taskQueue, workflowId, args: input === undefined ? [] : [input] }),
      launch: (type, input) => env.start(type, { taskQueue, workflowId: randomUUID(), args: [input] }),
      run: async <T>(type: string, input: unknown) => {
        const handle = await env.start(type, { taskQueue, workflowId: randomUUID(), args: [input] });
        return (await handle.result()) as T;
      },
    };
    try {
      await worker.runUntil(() => use(site));
      expect(late).toEqual([]);
    } finally {
      clock.stop();
    }
  };
  return { temporal: env.temporal, plain: env, withWorld, stop: () => env.stop() };
}

export async function addTables(source: ModelMember, names: readonly string[]): Promise<void> {
  source.state.namespaces.add('shop');
  await Promise.all(
    names.map((table) => source.cluster.createTable({ table, families: WRITER_FAMILIES, splitKeys: ['80'] })),
  );
  for (const table of names) {
    for (const row of ['10', '20', '90'])
      source.mutate(table, { row, family: 'd', qualifier: '61', type: 'put', value: 'ff' });
  }
}

/** Warnings of the modelled pair. */
export const ACCEPTED = ['bug.HBASE-29987', 'cluster.no-backup-master', 'clock.skew', 'target.empty-table'];

export function requestFor(tables: string[], cutover: MigrateTablesInput['cutover'] = {}): MigrateTablesInput {
  return {
    source: 'old',
    target: 'new',
    tables,
    cutover: { switchClients: SWITCH_COMMAND, maxWritePause: '60s', ...cutover },
    acceptWarnings: ACCEPTED,
  };
}

/** What a run must not leave: everything of ours on one cluster. */
export function listOurs({ state }: ModelMember, { residues = [] as { command: string }[] } = {}): string[] {
  const isNamed = (path: string) =>
    residues.some(({ command }) => KEPT_SNAPSHOT.exec(command)?.[1] === path.split('/').at(-2));
  const files = [...state.fileSystem.nodes.keys()].filter(
    (path) => path.includes('thb_') || path.includes('.temporal-hbase'),
  );
  const named = [...state.tables.keys(), ...state.peers.keys()].filter((name) => name.startsWith('thb_'));
  return [...named, ...files.filter((path) => !path.startsWith('/hbase/archive/') && !isNamed(path))];
}

export function isWritable({ state }: ModelMember, table: string): boolean {
  const found = state.tables.get(table);
  return found !== undefined && found.enabled && found.regions.every((region) => !region.readOnly);
}
