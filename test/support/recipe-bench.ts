import { createActivities } from '../../worker/activities.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { createPlainContext } from './plain-context.ts';
import type { MigrationPlan, PlannedTable, PeerRef } from '../../workflows/contract/migration/plan.ts';
import type { Steps } from '../../workflows/contract/both/steps.ts';
import type { RunRef } from '../../workflows/contract/run.ts';
import type { DecideFault } from '../model/faults.ts';
import { createModelDeps } from '../model/model-deps.ts';
import { createModelFixture, put, type ModelFixture } from '../model/model-fixture.ts';
import { createRandom } from '../model/random.ts';
import { COPIES, toCopyRoots } from '../../workflows/flow/migration/copy/copy-snapshot.ts';
import { tell } from './tell.ts';

export const TABLE = 'shop:orders';
const ROWS = ['10', '20', '90', 'a0'];

const toThrown = (error: unknown): unknown => error;
const runCommand = () => Promise.resolve({ exitCode: 0, outputTail: '' });

export interface Bench extends ModelFixture {
  steps: Steps;
  /** Until it succeeds, as Temporal would; a failure that is final is thrown. */
  run<T>(work: (steps: Steps) => Promise<T>): Promise<T>;
  calls: string[];
  decide: DecideFault;
}

/** Modelled clusters on a virtual clock, and a worker whose calls a test may spoil. */
export function createBench(seed = 1, others: readonly string[] = []): Bench {
  const fixture = createModelFixture({}, seed, others);
  const random = createRandom(seed).fork('worker');
  const bench = { ...fixture, calls: [], decide: () => ({ kind: 'none' }) } as unknown as Bench;
  const link = {
    clock: fixture.clock,
    random,
    decide: (call: Parameters<DecideFault>[0]) => {
      bench.calls.push(`${call.cluster} ${call.verb}`);
      return bench.decide(call);
    },
    isAlive: () => true,
  };
  const deps = createModelDeps({ world: fixture.world, link, random, runCommand });
  const createContext = () =>
    createPlainContext({ nowMs: () => fixture.clock.nowMs(), sleep: (ms) => fixture.clock.sleep(ms) });
  bench.steps = createActivities(deps, { createContext, toThrown });
  bench.run = (work) => fixture.settle(untilDone(bench, work));
  return bench;
}

async function untilDone<T>(bench: Bench, work: (steps: Steps) => Promise<T>): Promise<T> {
  const passed = new Map<string, number>();
  for (;;) {
    try {
      return await work(bench.steps);
    } catch (error) {
      if (!(error instanceof Failure && error.retryable)) throw error;
      if (passed.size === 0) tell(() => formatPassed(passed));
      const why = `${error.code}: ${error.message}`;
      passed.set(why, (passed.get(why) ?? 0) + 1);
      await bench.clock.sleep(200);
    }
  }
}

/** What was tried again, which nobody sees else. */
function formatPassed(passed: ReadonlyMap<string, number>): string {
  return [...passed].map(([why, times]) => `tried again, ${times} times, after ${why}`).join('\n');
}

export async function fillSource(bench: Bench): Promise<void> {
  const { old } = bench;
  await bench.settle(old.cluster.createNamespace('shop'));
  const families = [{ name: 'd', maxVersions: 3, scope: 0 }];
  await bench.settle(old.cluster.createTable({ table: TABLE, families, splitKeys: ['80'] }));
  for (const row of ROWS) put({ ...old }, TABLE, [row, '01']);
}

export async function plan(
  bench: Bench,
  copy: object = {},
  acceptWarnings: readonly string[] = [],
): Promise<MigrationPlan> {
  const request = { source: 'old', target: 'new', tables: ['shop:*'], copy, acceptWarnings };
  return bench.run((steps) => steps.planMigration({ request, workflowId: 'migrate-shop' }));
}

export const toRun = ({ runId, workflowId, inventoryDigest }: MigrationPlan): RunRef => ({
  runId,
  workflowId,
  source: 'old',
  target: 'new',
  inventoryDigest,
});

export function toPeer({ peerId, target, markerTable, tables }: MigrationPlan): PeerRef {
  const marker = markerTable === undefined ? [] : [{ table: markerTable, families: [] }];
  return { id: peerId, clusterKey: target.clusterKey, tables: [...tables.map(toPeerTable), ...marker] };
}

function toPeerTable({ table, families }: PlannedTable) {
  return { table, families: families.map(({ name }) => name) };
}

/** Up to the scope: from here on every edit is kept for the target. */
export async function prepare(bench: Bench, planned: MigrationPlan): Promise<void> {
  const run = toRun(planned);
  const { markerTable: table, markerSplitKeys: splitKeys, peerId } = planned;
  await bench.run((steps) => steps.claimRun({ plan: planned }));
  if (table !== undefined) {
    for (const side of ['source', 'target'] as const) {
      await bench.run((steps) => steps.createMarkerTable({ run, side, table, splitKeys, peerId }));
    }
  }
  await bench.run((steps) => steps.addPeer({ run, peer: toPeer(planned) }));
  await bench.run((steps) => steps.waitForPeerQueues({ run, peerId }));
  await bench.run((steps) => steps.setReplicationScope({ run, ...toPeerTable(planned.tables[0]!) }));
}

export async function copy(bench: Bench, planned: MigrationPlan): Promise<void> {
  const run = toRun(planned);
  const { table, snapshot } = planned.tables[0]!;
  const { bytes } = await bench.run((steps) => steps.takeSnapshot({ run, table, snapshot }));
  const { via } = planned.request.copy;
  const common = { run, table, snapshot, via, generation: 1, mappers: 4, bandwidthMb: 0, totalBytes: bytes };
  await COPIES[via](toCopyRoots(planned), ({ name, from, to }) =>
    bench.run((steps) => steps[name]({ ...common, fromRoot: from, toRoot: to })),
  );
}

export async function restore(bench: Bench, planned: MigrationPlan, again = false): Promise<{ changed: boolean }> {
  const table = planned.tables[0]!;
  return bench.run((steps) => steps.restoreTable({ run: toRun(planned), table, snapshot: table.snapshot, again }));
}

export async function catchUp(bench: Bench, planned: MigrationPlan): Promise<void> {
  const run = toRun(planned);
  const { peerId, markerTable } = planned;
  await bench.run((steps) => steps.enablePeer({ run, peerId }));
  await bench.run((steps) => steps.waitForCatchUp({ run, peerIds: [peerId], markerTable }));
}

export async function digest(bench: Bench, side: 'old' | 'new', table = TABLE): Promise<unknown> {
  const range = { table, startRow: '', stopRow: '', limit: 5_000 };
  return bench.settle(bench[side].cluster.digestRange(range));
}

export async function migrate(bench: Bench, planned: MigrationPlan): Promise<void> {
  await prepare(bench, planned);
  put(bench.old, TABLE, ['b0', '02']);
  await copy(bench, planned);
  put(bench.old, TABLE, ['20', '03']);
  await restore(bench, planned);
  put(bench.old, TABLE, ['c0', '04']);
  await catchUp(bench, planned);
}
