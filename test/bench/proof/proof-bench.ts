import path from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { newId } from '../../../client/temporal/new-id.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { startSandbox, startWorkerProcess, type SandboxDescription } from '../../../sandbox/index.ts';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { DEFAULT_TASK_QUEUE } from '../../../workflows/contract/workflow-types.ts';
import { type Filling, fillTable, timed } from '../backup/by-hand.ts';
import { readSteps } from '../backup/read-steps.ts';
import { type FarGateways, moveGatewaysAway } from '../far-gateways.ts';
import type { PartsOptions } from '../figures.ts';
import { NO_PROOF_FIGURES, type ProofBenchResult, type ProofFigures, toProofBenchResult } from './proof-figures.ts';

const VERIFY = 'org.apache.hadoop.hbase.mapreduce.replication.VerifyReplication';
const TIMEOUT_MS = 15 * 60_000;
/** Up to this size the agents compare the table too, for the advice on `agentCompareCells`. */
const AGENTS_MB = 1_000;
const SMALL = { regions: 1, rows: 200, bytesPerRow: 100 };
const TWENTY = 20;
const BY_HAND = 2;

export const PROOF_PARTS = ['large', 'larger', 'small'] as const;
export type ProofPart = (typeof PROOF_PARTS)[number];

interface ProofBench {
  sandbox: SandboxDescription;
  client: Client;
  /** All that leaves the source for a compare goes through its gateway: the jobs of each cluster know only their own. */
  gateways: FarGateways;
  note(text: string): void;
}

/** On two clusters that hold the same, each with a YARN of its own. */
export async function runProofBench({ parts, note, keep }: PartsOptions<ProofPart, ProofBenchResult>): Promise<void> {
  await using started = await startSandbox({ yarn: true, defaultTimings: true, onProgress: note });
  const sandbox = started.description;
  await using gateways = await moveGatewaysAway(started);
  await using _worker = await startWorkerProcess(sandbox);
  const connection = await Connection.connect({ address: sandbox.environment['TEMPORAL_ADDRESS'] ?? '' });
  const bench: ProofBench = { sandbox, client: new Client({ connection }), gateways, note };
  try {
    // As operators do before anything; a worker that runs for weeks has its agents warm.
    await new MigrationClient({ client: bench.client }).checkClusters();
    let figures: ProofFigures = NO_PROOF_FIGURES;
    const add = (more: Partial<ProofFigures>): void => {
      figures = { ...figures, ...more };
      keep(toProofBenchResult(figures, sandbox.pair));
    };
    if (parts.includes('small')) add({ smallTablesProofRatio: await measureSmall(bench) });
    if (parts.includes('large')) add(await measureLarge(bench, 1_000));
    if (parts.includes('larger')) add({ largerProofRatio: (await measureLarge(bench, 5_000)).proofRatio });
  } finally {
    await connection.close();
  }
}

/** With our defaults jobs read both sizes. We go first, so that cold servers are ours to pay. */
async function measureLarge(bench: ProofBench, megabytes: number) {
  const { note, gateways } = bench;
  const table = `large:mb${megabytes}`;
  note(`one table of ${megabytes} MB: loading it on both clusters`);
  const rows = megabytes * 1_000;
  const bytes = await fillBoth(bench, { tables: [table], regions: 4, rows, bytesPerRow: 1_000 });
  const sentBefore = gateways.bytesFromSource();
  const compareMs = await timed(() => compare(bench, { tables: [table] }));
  const crossed = gateways.bytesFromSource() - sentBefore;
  const verifyMs = await timed(() => verify(bench, { table, rows }));
  const ratio = compareMs / verifyMs;
  note(`${megabytes} MB: compare ${seconds(compareMs)}, VerifyReplication ${seconds(verifyMs)}: ${ratio.toFixed(2)}`);
  note(`${megabytes} MB: ${crossed} bytes have left the source`);
  if (megabytes <= AGENTS_MB) {
    const agentsMs = await timed(() => compare(bench, { tables: [table], agentCompareCells: 1_000_000_000 }));
    note(`${megabytes} MB: compare by the agents ${seconds(agentsMs)}: ${(agentsMs / verifyMs).toFixed(2)}`);
  }
  return { proofRatio: ratio, crossedShare: crossed / bytes };
}

/** VerifyReplication takes one table at a time, so two tell what twenty would take. */
async function measureSmall(bench: ProofBench): Promise<number> {
  const tables = Array.from({ length: TWENTY }, (_, at) => `small:rows${at}`);
  bench.note('twenty tables of 200 rows: loading them on both clusters');
  await fillBoth(bench, { tables, ...SMALL });
  const compareMs = await timed(() => compare(bench, { tables: ['small:*'] }));
  let verifyMs = 0;
  for (const table of tables.slice(0, BY_HAND))
    verifyMs += await timed(() => verify(bench, { table, rows: SMALL.rows }));
  const scale = TWENTY / BY_HAND;
  bench.note(`twenty tables: compare ${seconds(compareMs)}, VerifyReplication ${seconds(verifyMs)} × ${scale}`);
  return compareMs / (verifyMs * scale);
}

/** The same cells with the same timestamps. Answers the bytes of one side. */
async function fillBoth({ sandbox }: ProofBench, filling: Omit<Filling, 'first' | 'timestampMs'>): Promise<number> {
  const { old, new: target } = sandbox.clusters;
  const same = { ...filling, first: 0, timestampMs: Date.now() - 60_000 };
  const [bytes] = await Promise.all([fillTable(old, same), fillTable(target, same)]);
  return bytes;
}

async function compare({ client, note }: ProofBench, what: { tables: string[]; agentCompareCells?: number }) {
  const workflowId = `bench-${newId()}`;
  const input = { source: 'old', target: 'new', ...what };
  const options = { taskQueue: DEFAULT_TASK_QUEUE, workflowId, args: [input] };
  const report = (await client.workflow.execute('compareTables', options)) as CompareReport;
  if (report.result !== 'equal') throw new Error(`the tables are ${report.result}: ${JSON.stringify(report)}`);
  if (report.tables.length === 1) note(`compareTables: ${await readSteps(client, workflowId)}`);
}

/** What an operator types. Without the caching it asks for each row alone. */
async function verify({ sandbox }: ProofBench, { table, rows }: { table: string; rows: number }): Promise<void> {
  const { old, new: target } = sandbox.clusters;
  const argv = [path.join(old.binDir, 'hbase'), VERIFY, '-Dhbase.mapreduce.scan.cachedrows=500'];
  const said = await runProgramOrFail(['bash', '-c', '"$@" 2>&1', 'verify', ...argv, target.clusterKey, table], {
    timeoutMs: TIMEOUT_MS,
  });
  if (!said.includes(`GOODROWS=${rows}\n`)) throw new Error(`VerifyReplication of ${table}: ${said.slice(-3_000)}`);
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
