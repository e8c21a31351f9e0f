import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, openBench, startTraffic, waitForStatus } from '../support.ts';
import { listTables, tellCutover, WAVE_SANDBOX } from './waves.ts';

const LONG = { timeoutMs: 600_000, pollMs: 1_000 };
const TABLES = listTables('late', { count: 12, regions: 11, rows: 200, families: [{ name: 'a' }] });
/** What the forecast advises for this wave on two cores. */
const BOUND_MS = 40_000;

test('if guard and worker both abort a cutover, each table reopens once more and is writable in time', async () => {
  await using sandbox = await startSandbox(WAVE_SANDBOX);
  await using source = openPlainClient(sandbox.clusters.old);
  await using bench = await openBench(sandbox.description, 'late');
  await using writer = await startTraffic(bench, TABLES, { name: 'late', rate: 2 * TABLES.length });
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: ['late:*'],
    cutover: { maxWritePause: `${BOUND_MS}ms` },
    acceptWarnings: ACCEPTED,
  });
  const countAlters = () =>
    Promise.all(TABLES.map(async ({ name }) => Number(await source.run(`count_descriptors '${name}'`))));
  await waitForStatus(bench, workflowId, { ...LONG, what: 'the gate', is: ({ canCutOver }) => canCutOver });
  const altersBefore = await countAlters();

  const approvedMs = Date.now();
  await approveWhenReady(bench, workflowId, LONG);
  await waitForStatus(bench, workflowId, {
    what: 'the pause, or a refusal',
    pollMs: 100,
    is: ({ cutovers }) => (cutovers[0]?.pausedAt ?? cutovers[0]?.failure) !== undefined,
  });
  await source.run('plain_admin.listReplicationPeers.each { |peer| disable_peer peer.getPeerId if peer.isEnabled }');
  const status = await waitForStatus(bench, workflowId, {
    ...LONG,
    what: 'the end of the attempt',
    is: ({ cutovers }) => cutovers[0].outcome !== undefined,
  });
  tellCutover(status);
  expect(status.cutovers[0]).toMatchObject({ outcome: 'unfenced', fencedAt: expect.any(String) });
  expect(status.cutovers[0].failure?.message).toContain('from before the roll');
  await writer.waitForAcknowledged(5 * TABLES.length);
  await writer.stop();

  const refusals = (await writer.readRefusals()).filter(({ fromMs }) => fromMs >= approvedMs);
  const pauseMs =
    Math.max(...refusals.map(({ untilMs = Infinity }) => untilMs)) - Math.min(...refusals.map(({ fromMs }) => fromMs));
  console.log(`from the first refused write to writes on every table of the source: ${pauseMs} ms`);
  expect(new Set(refusals.map(({ table }) => table)).size).toBe(TABLES.length);
  expect.soft(pauseMs).toBeLessThanOrEqual(BOUND_MS);
  expect(await countAlters()).toEqual(altersBefore.map((alters) => alters + 2));
  expect(await writer.check(sandbox.clusters.old)).toMatchObject({ lost: [], resurrected: [] });
});
