/** Bare replication ships a backlog, by a peer with HBase's defaults and by one that divides its batches. */
import { setTimeout as sleep } from 'node:timers/promises';
import { startSandbox } from '../../../sandbox/index.ts';
import { installBusyWriter } from '../../support/busy-writer/busy-writer.ts';
import { formatTable, type PartsOptions } from '../figures.ts';
import { LEVEL_LAG_MS } from './by-hand.ts';

export const CATCH_UP_PARTS = ['1.4.14:2.6.1', '1.7.1:2.6.1', '2.4.17:2.6.1', '2.5.13:2.6.4', '2.6.1:2.6.1'] as const;
type Pair = (typeof CATCH_UP_PARTS)[number];

const PEERS = { defaults: '', divided: `hbase.ipc.max.request.size ${4 * 1024 ** 2} replication.source.maxthreads 2` };
type Peer = keyof typeof PEERS;

const ROWS = 200_000;
const RATE = 8_000;
const BACKLOG_MS = 45_000;
const TIED_BACKLOG_MS = 10_000;

export type CatchUpResult = Partial<Record<Pair, Record<Peer, { catchUpMs: number; reorderedRows: number }>>>;

export async function runCatchUpBench({ parts, note, keep }: PartsOptions<Pair, CatchUpResult>): Promise<void> {
  const result: CatchUpResult = {};
  for (const pair of parts) {
    await using started = await startSandbox({ pair, defaultTimings: true, isLarge: true });
    const installed = await installBusyWriter(started.description);
    const measured = { defaults: { catchUpMs: 0, reorderedRows: 0 }, divided: { catchUpMs: 0, reorderedRows: 0 } };
    // The tables have no namespace, since a client of 1.x does not wait until 2.x has created one.
    // These trials also warm the servers, so that neither peer is timed on cold ones.
    for (const peer of ['defaults', 'divided'] as const) {
      await using writer = await installed.start({ name: peer, workload: 'tied', rows: ROWS / 4 });
      await writer.ask('copy');
      await shipBacklog({ ...installed, writer }, { peer, backlogMs: TIED_BACKLOG_MS, laterRate: 0 });
      measured[peer].reorderedRows = await writer.countWrongRows('new');
      note(
        `${pair}, ${peer}: ${measured[peer].reorderedRows} wrong rows, ${await writer.countWrongRows('old')} on the source`,
      );
    }
    await using writer = await installed.start({ name: 'rows', workload: 'mixed', rows: ROWS });
    await writer.ask('copy');
    const stage = { ...installed, writer };
    for (const peer of ['divided', 'defaults'] as const) {
      measured[peer].catchUpMs = await shipBacklog(stage, { peer, backlogMs: BACKLOG_MS, laterRate: RATE });
      note(`${pair}, ${peer}: caught up after ${measured[peer].catchUpMs} ms`);
    }
    keep(Object.assign(result, { [pair]: measured }));
  }
}

/** @returns the time from enabling the peer until a write arrives within seconds. */
async function shipBacklog({ sandbox, writer }, { peer, backlogMs, laterRate }): Promise<number> {
  await writer.ask('roll');
  await writer.ask(`add-peer ${sandbox.clusters.new.clusterKey} ${PEERS[peer]}`);
  await writer.setRate(RATE);
  await sleep(backlogMs);
  await writer.setRate(laterRate);
  const startedMs = performance.now();
  await writer.ask('enable-peer');
  while (Number(await writer.ask('lag')) > LEVEL_LAG_MS) continue;
  const catchUpMs = Math.round(performance.now() - startedMs);
  await writer.setRate(0);
  // A probe may overtake the rest of its own batch, but not the batch before.
  for (const command of ['lag', 'lag', 'remove-peer']) await writer.ask(command);
  return catchUpMs;
}

export function formatCatchUpBench(result: CatchUpResult): string {
  return formatTable(
    Object.entries(result).flatMap(([pair, { defaults, divided }]) => [
      { figure: `${pair}: catch-up, divided ÷ defaults`, value: divided.catchUpMs / defaults.catchUpMs, unit: '' },
      { figure: `${pair}: reordered rows, defaults`, value: defaults.reorderedRows, unit: '' },
      { figure: `${pair}: reordered rows, divided`, value: divided.reorderedRows, unit: '' },
    ]),
  );
}
