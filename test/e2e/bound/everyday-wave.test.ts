import { afterEach, beforeEach, expect, test } from 'vitest';
import { startSandbox, type StartedSandbox } from '../../../sandbox/index.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { startReleasedWorker } from '../released-worker.ts';
import { ACCEPTED, approveWhenReady, type Bench, openBench, startTraffic, waitForStatus } from '../support.ts';
import { changeBound, DEFAULT_BOUND_MS, listTables, tellCutover, WAVE_SANDBOX } from './waves.ts';

const GATE = { timeoutMs: 600_000, pollMs: 1_000 };

let sandbox: StartedSandbox;
let source: PlainClient;

// The regions that one case leaves behind would slow down the next one.
beforeEach(async () => {
  sandbox = await startSandbox(WAVE_SANDBOX);
  source = openPlainClient(sandbox.clusters.old);
});

afterEach(async () => {
  await source?.[Symbol.asyncDispose]();
  await sandbox?.stop();
});

async function attemptCutover(bench: Bench, workflowId: string) {
  const { length: attempt } = (await approveWhenReady(bench, workflowId, GATE)).cutovers;
  const decided = await waitForStatus(bench, workflowId, {
    ...GATE,
    what: 'an open target, or a failed attempt',
    is: ({ blockers, cutovers }) =>
      blockers.some(({ code }) => code === 'clients') || cutovers[attempt]?.failure !== undefined,
  });
  tellCutover(decided);
  return decided.cutovers[attempt];
}

/**
 * On two cores, the forecast of this wave is just below or just above what the default bound admits (docs/sizing.md).
 * So the forecast may refuse it before the fence. The only fence must succeed, and its pause is held to the default bound.
 */
async function cutOver(bench: Bench, workflowId: string) {
  const first = await attemptCutover(bench, workflowId);
  if (first.failure === undefined) return first;
  expect(first).toMatchObject({ steps: [{ name: 'predict' }], failure: { code: 'cutover.too-slow' } });
  await waitForStatus(bench, workflowId, { ...GATE, what: 'the gate again', is: ({ canCutOver }) => canCutOver });
  await changeBound(bench, workflowId, '40s');
  return attemptCutover(bench, workflowId);
}

test.each([
  { run: 'a new run', namespace: 'today', release: undefined },
  { run: 'a run that 0.5.0 has taken to the gate', namespace: 'of_0_5', release: '0.5.0' },
] as const)(
  '12 tables of 11 regions cut over under a writer, and pause it within the default bound: $run',
  async ({ namespace, release }) => {
    const tables = listTables(namespace, { count: 12, regions: 11, rows: 200, families: [{ name: 'a' }] });
    await using bench = await openBench(sandbox.description, namespace);
    if (release) await bench.killWorker();
    await using released = release && (await startReleasedWorker(bench, release));
    await using writer = await startTraffic(bench, tables, { name: namespace, rate: 2 * tables.length });
    const request = { source: 'old', target: 'new', tables: [`${namespace}:*`], acceptWarnings: ACCEPTED };
    const { workflowId } = await bench.hbase.startMigration(request);
    await waitForStatus(bench, workflowId, { ...GATE, what: 'the gate', is: ({ canCutOver }) => canCutOver });
    if (released) {
      await released.stop();
      await bench.startWorker();
    }

    const approvedMs = Date.now();
    expect(await cutOver(bench, workflowId)).toMatchObject({ outcome: 'cut-over' });
    await writer.switchTo('new');
    await bench.hbase.clientsSwitched(workflowId, 'test');
    expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
    await writer.stop();

    // The time of the switch is counted too, which the bound does not promise.
    const pauses = await writer.readPauses();
    expect(pauses).toHaveLength(tables.length);
    const refused = (await writer.readRefusals()).map(({ fromMs }) => fromMs).filter((fromMs) => fromMs >= approvedMs);
    const pauseMs = Math.max(...pauses.map(({ firstMs }) => firstMs)) - Math.min(...refused);
    console.log(`from the first refused write to writes on every table of the target: ${pauseMs} ms`);
    expect(pauseMs).toBeGreaterThan(0);
    expect(pauseMs).toBeLessThanOrEqual(DEFAULT_BOUND_MS);
    expect(await writer.check(sandbox.clusters.new)).toMatchObject({ lost: [], resurrected: [] });
    for (const { name } of tables) expect(await source.run(`setting '${name}', 'READONLY'`)).toBe('true');
  },
);
