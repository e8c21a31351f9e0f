import { Client, Connection } from '@temporalio/client';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { newId } from '../../../client/temporal/new-id.ts';
import { startSandbox, startWorkerProcess, type SandboxDescription } from '../../../sandbox/index.ts';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { DEFAULT_TASK_QUEUE } from '../../../workflows/contract/workflow-types.ts';
import { type Filling, fillTable, timed } from '../backup/by-hand.ts';
import { readSteps } from '../backup/read-steps.ts';
import { type FarGateways, moveGatewaysAway } from '../far-gateways.ts';
import type { PartsOptions } from '../figures.ts';
import { type CopiedTable, createCopiedTable, REGIONS } from './copied-table.ts';
import { measureCost } from './measure-cost.ts';
import {
  type Cost,
  type Costs,
  formatCost,
  NO_PROOF_FIGURES,
  type ProofBenchResult,
  type ProofFigures,
  type Ratios,
  type Shape,
  SHAPES,
  type State,
  STATES,
  toMedianCost,
  toProofBenchResult,
  toRatios,
} from './proof-figures.ts';
import { verifyByHand } from './verify-by-hand.ts';

const SIZES_MB = { smaller: 1_000, larger: 5_000 };
const SMALL = { regions: 1, rows: 200, bytesPerRow: 100 };
const TWENTY = 20;
const BY_HAND = 2;
/** Both sizes are read by jobs, so that their difference has no start of a job in it. */
const BY_JOBS = { agentCompareCells: 0 };

const COMPACTED_REGIONS: Record<State, number> = { fresh: 0, partlyCompacted: 0.4 * REGIONS, noCommonFile: REGIONS };

/** A shape is measured by files in all three states. */
export const PROOF_PARTS = [...SHAPES, 'cells', 'small'] as const;
export type ProofPart = (typeof PROOF_PARTS)[number];

interface ProofOptions extends PartsOptions<ProofPart, ProofBenchResult> {
  /** Of the sizes of 1 GB and 5 GB. @default 100 */
  percent?: number | undefined;
  /** A figure is the median of so many. @default 3 */
  runs?: number | undefined;
}

interface ProofBench {
  sandbox: SandboxDescription;
  client: Client;
  /** All that leaves the source for a compare goes through its gateway: the jobs of each cluster know only their own. */
  gateways: FarGateways;
  sizesMb: typeof SIZES_MB;
  runs: number;
  note(text: string): void;
}

interface CompareInput {
  tables: string[];
  by?: 'files';
  agentCompareCells?: number;
}

/** On two clusters that hold the same, each with a YARN of its own. */
export async function runProofBench({ parts, note, keep, percent = 100, runs = 3 }: ProofOptions): Promise<void> {
  await using started = await startSandbox({ yarn: true, defaultTimings: true, onProgress: note });
  const sandbox = started.description;
  await using gateways = await moveGatewaysAway(started);
  await using _worker = await startWorkerProcess(sandbox);
  const connection = await Connection.connect({ address: sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  const sizesMb = { smaller: (SIZES_MB.smaller * percent) / 100, larger: (SIZES_MB.larger * percent) / 100 };
  const bench: ProofBench = { sandbox, client: new Client({ connection }), gateways, sizesMb, runs, note };
  try {
    // As operators do before anything; a worker that runs for weeks has its agents warm.
    await new MigrationClient({ client: bench.client }).checkClusters();
    let figures: ProofFigures = NO_PROOF_FIGURES;
    const add = (more: Partial<ProofFigures>): void => {
      figures = { ...figures, ...more };
      keep(toProofBenchResult(figures, sandbox.pair));
    };
    if (parts.includes('small')) add({ smallTablesProofRatio: await measureSmall(bench) });
    for (const shape of SHAPES.filter((one) => parts.includes(one)))
      add({ byFiles: { ...figures.byFiles, [shape]: await measureByFiles(bench, shape) } });
    if (parts.includes('cells')) add(await measureByCells(bench));
  } finally {
    await connection.close();
  }
}

async function measureByFiles(bench: ProofBench, shape: Shape): Promise<Record<State, Ratios>> {
  const [smaller, larger] = await measureSizes(bench, shape, async (copied, isFirst) => {
    const ours = new Map<State, Cost>();
    const theirs: Cost[] = [];
    if (isFirst) await warmUp(bench, copied, { by: 'files', ...BY_JOBS });
    for (const [at, state] of STATES.entries()) {
      if (COMPACTED_REGIONS[state] > 0) await copied.compactOnTarget(COMPACTED_REGIONS[state]);
      // The newer files of a fresh copy are so small that the agents decode them at both sizes.
      const input = { by: 'files', ...(state !== 'fresh' && BY_JOBS) } as const;
      // VerifyReplication does the same work in each state, so its runs are spread over them.
      const verifyRuns = Math.ceil((bench.runs - at) / STATES.length);
      const costs = await measureInTurns(bench, copied, { input, verifyRuns, isOursFirst: at % 2 === 0 });
      ours.set(state, toMedianCost(costs.ours));
      theirs.push(...costs.theirs);
    }
    return (state: State) => ({ compare: ours.get(state)!, verifyReplication: toMedianCost(theirs) });
  });
  const toCosts = ({ megabytes, measured }: typeof smaller, state: State): Costs => ({ megabytes, ...measured(state) });
  const ratios = STATES.map((state) => [state, toRatios(toCosts(smaller, state), toCosts(larger, state))]);
  return Object.fromEntries(ratios) as Record<State, Ratios>;
}

async function measureByCells(bench: ProofBench): Promise<Pick<ProofFigures, 'byCells' | 'crossedShare'>> {
  const { gateways, runs } = bench;
  const [smaller, larger] = await measureSizes(bench, '1kb', async (copied, isFirst) => {
    if (isFirst) await warmUp(bench, copied, BY_JOBS);
    const sentBefore = gateways.bytesFromSource();
    const { ours, theirs } = await measureInTurns(bench, copied, {
      input: BY_JOBS,
      verifyRuns: runs,
      isOursFirst: isFirst,
    });
    const crossedShare = (gateways.bytesFromSource() - sentBefore) / runs / copied.bytes;
    return { costs: { compare: toMedianCost(ours), verifyReplication: toMedianCost(theirs) }, crossedShare };
  });
  const toCosts = ({ megabytes, measured }: typeof smaller): Costs => ({ megabytes, ...measured.costs });
  return { byCells: toRatios(toCosts(smaller), toCosts(larger)), crossedShare: smaller.measured.crossedShare };
}

interface Sized<Measured> {
  megabytes: number;
  measured: Measured;
}

async function measureSizes<Measured>(
  { sandbox, sizesMb, note }: ProofBench,
  shape: Shape,
  measure: (copied: CopiedTable, isFirst: boolean) => Promise<Measured>,
): Promise<[smaller: Sized<Measured>, larger: Sized<Measured>]> {
  const measureSize = async (megabytes: number): Promise<Sized<Measured>> => {
    note(`${shape}, ${megabytes} MB: loading and copying it`);
    await using copied = await createCopiedTable(sandbox, { shape, megabytes });
    return { megabytes, measured: await measure(copied, megabytes === sizesMb.smaller) };
  };
  return [await measureSize(sizesMb.smaller), await measureSize(sizesMb.larger)];
}

/** Otherwise the tool that goes first pays for the compilers of the servers and of YARN. */
async function warmUp(bench: ProofBench, copied: CopiedTable, input: Omit<CompareInput, 'tables'>): Promise<void> {
  bench.note(`${copied.table}: warming the servers`);
  await verifyByHand(bench.sandbox, copied);
  await compare(bench, { tables: [copied.table], ...input });
}

/** The tool that goes first changes from run to run. */
async function measureInTurns(
  bench: ProofBench,
  copied: CopiedTable,
  turns: { input: Omit<CompareInput, 'tables'>; verifyRuns: number; isOursFirst: boolean },
): Promise<Record<'ours' | 'theirs', Cost[]>> {
  const tools = {
    ours: { name: 'compare', work: () => compare(bench, { tables: [copied.table], ...turns.input }) },
    theirs: { name: 'VerifyReplication', work: () => verifyByHand(bench.sandbox, copied) },
  };
  const costs: Record<'ours' | 'theirs', Cost[]> = { ours: [], theirs: [] };
  for (let run = 0; run < bench.runs; run += 1) {
    const due = run < turns.verifyRuns ? (['ours', 'theirs'] as const) : (['ours'] as const);
    for (const tool of turns.isOursFirst === (run % 2 === 0) ? due : due.toReversed()) {
      const cost = await measureCost(bench.sandbox.stateDir, tools[tool].work);
      bench.note(`${copied.table}: ${tools[tool].name} ${formatCost(cost)}`);
      costs[tool].push(cost);
    }
  }
  return costs;
}

/** VerifyReplication takes one table at a time, so two tell what twenty would take. */
async function measureSmall(bench: ProofBench): Promise<number> {
  const tables = Array.from({ length: TWENTY }, (_, at) => `small:rows${at}`);
  bench.note('twenty tables of 200 rows: loading them on both clusters');
  await fillBoth(bench, { tables, ...SMALL });
  const compareMs = await timed(() => compare(bench, { tables: ['small:*'] }));
  let verifyMs = 0;
  for (const table of tables.slice(0, BY_HAND))
    verifyMs += await timed(() => verifyByHand(bench.sandbox, { table, rows: SMALL.rows }));
  const scale = TWENTY / BY_HAND;
  bench.note(`twenty tables: compare ${seconds(compareMs)}, VerifyReplication ${seconds(verifyMs)} × ${scale}`);
  return compareMs / (verifyMs * scale);
}

/** The same cells with the same timestamps. */
async function fillBoth({ sandbox }: ProofBench, filling: Omit<Filling, 'first' | 'timestampMs'>): Promise<void> {
  const { old, new: target } = sandbox.clusters;
  const same = { ...filling, first: 0, timestampMs: Date.now() - 60_000 };
  await Promise.all([fillTable(old, same), fillTable(target, same)]);
}

async function compare({ client, note }: ProofBench, what: CompareInput): Promise<void> {
  const workflowId = `bench-${newId()}`;
  const input = { source: 'old', target: 'new', ...what };
  const options = { taskQueue: DEFAULT_TASK_QUEUE, workflowId, args: [input] };
  const report = (await client.workflow.execute('compareTables', options)) as CompareReport;
  const [first, ...others] = report.tables;
  const isAsAsked = what.by === undefined || first?.method === what.by;
  if (report.result !== 'equal' || !isAsAsked) throw new Error(`unexpected result: ${JSON.stringify(report)}`);
  if (others.length === 0)
    note(`compareTables: ${await readSteps(client, workflowId)} ${JSON.stringify(first?.files ?? {})}`);
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
