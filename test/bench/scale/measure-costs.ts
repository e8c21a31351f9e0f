import { inParallel } from '../../../activities/in-parallel.ts';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { createPlainContext } from '../../support/plain-context.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';
import { createActivities } from '../../../worker/activities.ts';
import { type ConnectedDeps, createDeps } from '../../../worker/deps.ts';
import type { Steps } from '../../../workflows/contract/both/steps.ts';
import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { toPeer, toRun } from '../../support/recipe-bench.ts';
import { timed } from '../backup/by-hand.ts';
import { ACCEPTED } from '../migration.ts';

const FEW = 10;
const MANY = 1_000;
/** Tables. A run takes up to 300, so more of them are moved in several, one after another. */
const IN_ONE_RUN = 250;
/** As the workflow does it. */
const COPIES_AT_ONCE = 4;
const CREATED_AT_ONCE = 16;

interface CostsInput {
  sandbox: SandboxDescription;
  note(text: string): void;
  /** While the tables of a wave are still free: what is measured claims and fences them. */
  onCreated?: (wave: Wave) => Promise<void>;
}

interface Costs extends Omit<CostsInput, 'sandbox'> {
  deps: ConnectedDeps;
  steps: Steps;
}

/** Cost of one of many tables ÷ cost of one of few. */
export function measureTables(input: CostsInput): Promise<number> {
  return withSteps(input, (costs) =>
    compareCosts(costs, (count) => ({
      tables: Array.from({ length: count }, (_, at) => `t${count}:w${Math.floor(at / IN_ONE_RUN)}_${at}`),
      regions: 1,
    })),
  );
}

/** The same of regions, in one table each. */
export function measureRegions(input: CostsInput): Promise<number> {
  return withSteps(input, (costs) => compareCosts(costs, (regions) => ({ tables: [`r${regions}:rows`], regions })));
}

async function withSteps({ sandbox, ...told }: CostsInput, work: (costs: Costs) => Promise<number>): Promise<number> {
  const deps = createDeps(loadInventory(sandbox.clustersFile));
  const host = { createContext: () => createPlainContext(), toThrown: (error: unknown) => error };
  try {
    return await work({ deps, steps: createActivities(deps, host), ...told });
  } finally {
    await deps.close();
  }
}

export interface Wave {
  tables: string[];
  /** Of each. */
  regions: number;
}

async function compareCosts(costs: Costs, toWave: (count: number) => Wave): Promise<number> {
  const few = await measureWave(costs, toWave(FEW));
  const many = await measureWave(costs, toWave(MANY));
  return many / MANY / (few / FEW);
}

/** All that a migration does to each table but the copy and the compare, which are a matter of bytes. In ms. */
async function measureWave(costs: Costs, wave: Wave): Promise<number> {
  const { tables, regions } = wave;
  const what = `${tables.length} tables of ${regions} regions`;
  costs.note(`${what}: creating them`);
  await create(costs.deps, wave);
  await costs.onCreated?.(wave);
  const stagesMs: Record<string, number> = {};
  for (const pattern of new Set(tables.map((table) => table.replace(/_\d+$/, '_*')))) {
    await measureRun(costs, pattern, async (stage, work) => {
      stagesMs[stage] = (stagesMs[stage] ?? 0) + (await timed(work));
    });
  }
  const told = Object.entries(stagesMs).map(([stage, ms]) => `${stage} ${Math.round(ms)} ms`);
  costs.note(`${what}: ${told.join(', ')}`);
  return Object.values(stagesMs).reduce((sum, ms) => sum + ms, 0);
}

type Measure = (stage: string, work: () => Promise<unknown>) => Promise<void>;

async function measureRun({ deps, steps }: Costs, pattern: string, measure: Measure): Promise<void> {
  let plan!: MigrationPlan;
  await measure('planning', async () => {
    const request = { source: 'old', target: 'new', tables: [pattern], acceptWarnings: ACCEPTED };
    plan = await steps.planMigration({ request, workflowId: `bench-${pattern.replace(/\W/g, '-')}` });
  });
  const run = toRun(plan);
  await measure('peer', () => openPeer(steps, { run, plan }));
  await measure('snapshot', () =>
    inParallel({ items: plan.tables, limit: COPIES_AT_ONCE }, ({ table, snapshot }) =>
      steps.takeSnapshot({ run, table, snapshot }),
    ),
  );
  await measure('watch', () => look(steps, { run, plan }));
  await measure('fence', () => steps.fenceTables({ run, epoch: 1, fence: 'readonly', tables: plan.tables }));
  await (await deps.cluster(run.source)).removePeer(plan.peerId);
}

/** A row each, so that a snapshot has something to flush. */
async function create(deps: ConnectedDeps, { tables, regions }: Wave): Promise<void> {
  const source = await deps.cluster('old');
  const [namespace = ''] = tables[0]?.split(':') ?? [];
  await source.createNamespace(namespace);
  const toKey = (at: number): string => at.toString(16).padStart(4, '0');
  const splitKeys = Array.from({ length: regions - 1 }, (_, at) => toKey(Math.floor(((at + 1) * 65_536) / regions)));
  await inParallel({ items: tables, limit: CREATED_AT_ONCE }, async (table) => {
    await source.createTable({ table, families: [{ name: 'a' }], splitKeys });
    await source.putRow(table, { row: toKey(1), family: 'a', qualifier: 'q', value: '01' });
  });
}

async function openPeer(steps: Steps, { run, plan }: { run: RunRef; plan: MigrationPlan }): Promise<void> {
  const { markerTable, markerSplitKeys: splitKeys, peerId } = plan;
  await steps.claimRun({ plan });
  for (const side of markerTable === undefined ? [] : (['source', 'target'] as const))
    await steps.createMarkerTable({ run, side, table: markerTable!, splitKeys, peerId });
  await steps.addPeer({ run, peer: toPeer(plan) });
  await steps.waitForPeerQueues({ run, peerId });
  for (const { table, families } of plan.tables)
    await steps.setReplicationScope({ run, table, families: families.map(({ name }) => name) });
}

/** At everything: disks, peers, schemas and what was written past the peer. */
async function look(steps: Steps, { run, plan }: { run: RunRef; plan: MigrationPlan }): Promise<void> {
  const lists = { seen: [], links: [], leftOut: [], leftBehind: [], notBegun: [], notRestored: [] };
  const seen = await steps.watchClusters({ run, peerIds: [plan.peerId], ...lists, once: true });
  if (seen.kind !== 'looked') throw new Error(`the watch was stopped: ${seen.message}`);
}
