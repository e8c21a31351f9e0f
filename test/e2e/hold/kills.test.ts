import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import { createRandom } from '../../model/random.ts';
import { startStockClient, toCreate, UNHARMED, withoutRepeats } from '../../support/stock-client/start-stock-client.ts';
import { killAgents } from '../faults/session-programs.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, waitForStatus } from '../support.ts';
import { listAborts, REDIRECTED } from './traces.ts';

const CUTOVERS = Number(process.env['CUTOVERS'] ?? 30);
const SEED = Number(process.env['SEED'] ?? Date.now() % 1_000_000);
const VICTIMS = ['server of hbase:meta', 'worker', 'master', 'gateway', 'other server'] as const;
const STEPS = ['guard', 'fence', 'drain', 'compare', 'confirm', 'mark', 'open', 'switch'];
const TABLE = 'orders';

test(
  `${CUTOVERS} cutovers back and forth, each with a kill, lose no write (SEED=${SEED})`,
  { timeout: 5_400_000 },
  async () => {
    await using sandbox = await startSandbox({ regionServers: 2, ownMaster: true, pinnedTemporal: true });
    await using onOld = openPlainClient(sandbox.clusters.old);
    await using onNew = openPlainClient(sandbox.clusters.new);
    await using bench = await openBench(sandbox.description, 'kills');
    await onOld.run(toCreate(TABLE, 4));
    await using client = await startStockClient(bench.sandbox, { table: TABLE, pauseMs: 1_000 });
    const cutover = { ...REDIRECTED.cutover, rollbackWindow: '4h' };
    const { workflowId } = await bench.hbase.startMigration({ ...REDIRECTED, tables: [TABLE], cutover });
    const until = (what, is, pollMs = 500) =>
      waitForStatus(bench, workflowId, { what, is, pollMs, timeoutMs: 240_000 });
    const random = createRandom(SEED);

    async function aimAt(victim: (typeof VICTIMS)[number], side: 'old' | 'new') {
      const cluster = sandbox.clusters[side];
      if (victim === 'worker') return () => bench.replaceWorker();
      if (victim === 'master') return () => cluster.restartMaster();
      if (victim === 'gateway')
        return () => Promise.all([killAgents(sandbox.stateDir), sandbox.gateways[side][0].restart()]);
      const meta =
        "plain_connection.getRegionLocator(table_name('hbase:meta')).getRegionLocation(''.to_java_bytes, true)";
      const port = await (side === 'old' ? onOld : onNew).run(`${meta}.getPort`);
      const first = cluster.processes.find(({ what }) => what.endsWith('regionserver-1'))!;
      const hasFirstMeta = (await readFile(`/proc/${first.pid}/cmdline`, 'utf8')).includes(`regionserver:${port}:`);
      const index = hasFirstMeta === (victim === 'server of hbase:meta') ? 1 : 2;
      return () => cluster.killRegionServer(index).then(() => cluster.startRegionServer(index));
    }

    for (let round = 0; round < CUTOVERS;) {
      const { source, cutovers, evidenceDigest } = await until('the gate', ({ canCutOver }) => canCutOver);
      const [victim, step] = [VICTIMS[round % VICTIMS.length], random.pick(STEPS)];
      const kill = await aimAt(victim, source as 'old' | 'new');
      await bench.hbase.approveCutover(workflowId, { by: 'test', digest: evidenceDigest! });
      const hasBegun = (status) => status.cutovers[cutovers.length]?.steps.some(({ name }) => name === step);
      if (!hasBegun(await until(step, (status) => hasBegun(status) || status.canCutOver, 30))) continue;
      await kill();
      round += 1;
      const after = await until('its end', ({ canCutOver, phase }) => canCutOver || phase === 'way-back');
      const { longestCallMs } = await client.waitForProgress();
      console.log(
        `${round}: ${victim} of ${source} at ${step}; clients on ${after.source}, longest call ${longestCallMs} ms`,
      );
      if (after.phase !== 'way-back' || round === CUTOVERS) continue;
      await (after.source === 'new'
        ? bench.hbase.rollBack(workflowId, 'test')
        : bench.hbase.startCutover(workflowId, { by: 'test' }));
    }
    const { source, moves = [] } = await bench.hbase.readStatus(workflowId);
    const report = await client.check(source as 'old' | 'new');
    console.log(`${moves.length} moves; repeated: ${report.wrong.join('; ')}`);
    expect([withoutRepeats(report), await listAborts(sandbox)]).toEqual([UNHARMED, []]);
    expect(moves.length).toBeGreaterThanOrEqual(CUTOVERS / 3);
  },
);
