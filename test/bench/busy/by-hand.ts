import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';
import type { BusyWriter } from '../../support/busy-writer/busy-writer.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { MovedByHand } from './busy-figures.ts';

interface HandStage {
  sandbox: SandboxDescription;
  writer: BusyWriter;
  note(text: string): void;
}

const STEP_RATE = 2_500;
const STEP_MS = 20_000;
const WARM_UP_MS = 40_000;
/** An idle source of replication looks again after a second. */
export const LEVEL_LAG_MS = 3_000;
const TOOL = { timeoutMs: 900_000 };

/** The highest rate that the writer reaches and at which a write still arrives within seconds. */
export async function findReplicationLimit(stage: HandStage): Promise<number> {
  const { writer, note } = stage;
  await startReplication(stage);
  // A new JVM is slow until it has compiled the write path, and would miss the first rate.
  await writer.setRate(STEP_RATE);
  await sleep(WARM_UP_MS);
  for (let limit = 0, rate = STEP_RATE; ; rate += STEP_RATE) {
    await writer.setRate(rate);
    const before = await writer.readCounts();
    await sleep(STEP_MS);
    const reached = Math.round((((await writer.readCounts()).written - before.written) * 1_000) / STEP_MS);
    const lagMs = Number(await writer.ask('lag'));
    note(`bare replication: ${rate} writes a second asked, ${reached} reached, ${lagMs} ms behind`);
    if (lagMs <= LEVEL_LAG_MS && reached > limit) limit = reached;
    else if (limit > 0) return limit;
    else throw new Error(`Bare replication does not keep up with ${rate} writes a second on this machine.`);
  }
}

/** The recipe as a careful operator scripts it. VerifyReplication reports the rows in flight as bad, so its verdict is not used. */
export async function moveByHand(stage: HandStage, rate: number): Promise<MovedByHand> {
  const { writer, sandbox, note } = stage;
  await writer.setRate(rate);
  const startedMs = performance.now();
  await startReplication(stage);
  const verify = [
    'org.apache.hadoop.hbase.mapreduce.replication.VerifyReplication',
    '-Dhbase.mapreduce.scan.cachedrows=500',
  ];
  await runProgramOrFail([toHBase(sandbox), ...verify, toName(writer), writer.table], TOOL);
  await writer.readCounts();
  await writer.ask('fence');
  await sleep(3_000);
  await writer.switchTo('new');
  const stallMs = await waitForSwitch(writer);
  const wholeMs = Math.round(performance.now() - startedMs);
  await writer.setRate(0);
  const moved = { wholeMs, stallMs: Math.max(stallMs, (await writer.readCounts()).longestStallMs) };
  note(`by hand: ${JSON.stringify(moved)}, ${await writer.countWrongRows('new')} wrong rows`);
  return moved;
}

/** @returns the longest stall of a batch until then. */
async function waitForSwitch(writer: BusyWriter): Promise<number> {
  let stallMs = 0;
  const hasSwitched = async () => {
    const { cluster, longestStallMs } = await writer.readCounts();
    stallMs = Math.max(stallMs, longestStallMs);
    return cluster === 'new';
  };
  await waitUntil('a write on the target', hasSwitched, 120_000);
  return stallMs;
}

async function startReplication({ sandbox, writer }: HandStage): Promise<void> {
  const { old, new: target } = sandbox.clusters;
  await writer.ask(`add-peer ${target.clusterKey}`);
  await writer.ask('snapshot');
  const copy = ['-snapshot', toName(writer), '-copy-from', old.rootDir, '-copy-to', target.rootDir, '-mappers', '2'];
  await runProgramOrFail([toHBase(sandbox), 'snapshot', 'export', ...copy], TOOL);
  for (const command of ['clone', 'enable-peer']) await writer.ask(command);
  while (Number(await writer.ask('lag')) > LEVEL_LAG_MS) continue;
}

const toHBase = ({ clusters }: SandboxDescription) => path.join(clusters.old.binDir, 'hbase');

/** The name of the peer and of the snapshot. */
const toName = ({ table }: BusyWriter) => table.split(':')[1];
