import { expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { startStockClient, toCreate, UNHARMED, withoutRepeats } from '../../support/stock-client/start-stock-client.ts';
import { runCli } from '../cli/run-cli.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, waitForStatus } from '../support.ts';
import { createOperator, isOfferedFrom } from '../way-back/operator.ts';
import { listAborts, listTraces, REDIRECTED } from './traces.ts';

const TABLES = ['orders', 'quiet'];
const PURGE_HOLD = 'hbase.hstore.time.to.purge.deletes';
/** On a busy cluster of 30 servers, a move took about as long. */
const MOVE_SECONDS = 10;
/** A region gets a higher number each time it opens. */
const READ_OPENINGS = `${JSON.stringify(TABLES)}.flat_map { |name| plain_connection.getRegionLocator(table_name(name)).getAllRegionLocations.map(&:getSeqNum) }.join(' ')`;

test(
  'dying servers and a moving region only delay a hold, and no region of the target reopens under its clients',
  { timeout: 1_200_000 },
  async () => {
    await using sandbox = await startSandbox({ regionServers: 2, ownMaster: true, pinnedTemporal: true });
    await using onOld = openPlainClient(sandbox.clusters.old);
    await using onNew = openPlainClient(sandbox.clusters.new);
    await using bench = await openBench(sandbox.description, 'restless');
    await Promise.all([
      onOld.run('balance_switch true', toCreate('orders', 6), toCreate('quiet', 2), "fill 'quiet', 'a', 1..9"),
      onNew.run('balance_switch false'),
    ]);
    await using client = await startStockClient(bench.sandbox, { table: 'orders', pauseMs: 1_000 });
    const { workflowId } = await bench.hbase.startMigration({
      ...REDIRECTED,
      tables: TABLES,
      cutover: { ...REDIRECTED.cutover, rollbackWindow: '1h' },
      verify: { fullInsideFenceCells: 0 },
    });
    const operator = createOperator(bench, workflowId);
    // If its server dies during a snapshot, HBase gives that snapshot up only after five minutes (HB236).
    const until = (what: string, is: (status: MigrationStatus) => boolean) =>
      waitForStatus(bench, workflowId, { what, is, pollMs: 50, timeoutMs: 480_000 });
    const restart = async (index: number, during: string) => {
      console.log(`${new Date().toISOString()} killing server ${index} during ${during}`);
      await sandbox.clusters.old.killRegionServer(index);
      await sandbox.clusters.old.startRegionServer(index);
    };

    await onOld.run("sleep 0.05 until plain_admin.getDescriptor(table_name('orders')).hasGlobalReplicationScope");
    await restart(1, 'the alter');
    await until('a snapshot', ({ phase }) => phase === 'copying');
    await restart(2, 'the snapshots');
    await until('the compare', ({ phase }) => phase === 'verifying');
    await restart(1, 'the compare');
    const gate = await until('the gate', ({ canCutOver }) => canCutOver);
    console.log(await operator.run('status'));
    expect(gate.tables.map(({ attempts }) => attempts)).toEqual([1, 1]);

    const descriptors = await onOld.run("count_descriptors 'orders'");
    const region = await onOld.run('balancer', "regions('quiet').last.getEncodedName");
    await bench.hbase.approveCutover(workflowId, { by: 'test', digest: gate.evidenceDigest! });
    await until('the guard', ({ cutovers }) => cutovers[0]?.steps.some(({ name }) => name === 'guard') === true);
    expect(await onOld.run("count_descriptors 'orders'"), 'no alter after the approval').toBe(descriptors);
    const openings = onNew.run(READ_OPENINGS);
    await onOld.run(`unassign '${region}'; sleep ${MOVE_SECONDS}; assign '${region}'`);
    const { cutovers } = await until('the end of the pause', ({ cutovers: [first] }) => first?.outcome !== undefined);
    console.log(JSON.stringify(cutovers));
    expect(cutovers).toMatchObject([{ outcome: 'cut-over' }]);
    const confirmations = cutovers[0]!.steps.filter(({ name }) => name === 'fence' || name === 'confirm');
    expect(Math.max(...confirmations.map(({ durationMs = 0 }) => durationMs))).toBeGreaterThan(5_000);

    await operator.until('the way back', isOfferedFrom('new'));
    await operator.run('complete');
    await operator.until('the redirect alone', ({ phase }) => phase === 'redirecting');
    await operator.run('switched');
    const { phase, leaks, residues } = await bench.hbase.waitForMigration(workflowId);
    console.log((await runCli(bench, ['status', workflowId])).stdout);
    expect([phase, leaks, await onNew.run(READ_OPENINGS)]).toEqual(['done', [], await openings]);
    const readScope = "plain_admin.getDescriptor(table_name('orders')).hasGlobalReplicationScope";
    expect([await onNew.run(`setting 'orders', '${PURGE_HOLD}'`), await onNew.run(readScope)]).toEqual(['', 'false']);
    expect(withoutRepeats(await client.check('new'))).toEqual(UNHARMED);

    await onNew.run(...residues.filter(({ cluster }) => cluster === 'new').map(({ command }) => command));
    const before = (await openings).split(' ');
    const stillOpen = (await onNew.run(READ_OPENINGS)).split(' ').filter((number, at) => number === before[at]);
    expect([stillOpen, await listTraces(onNew, TABLES), await listAborts(sandbox)]).toEqual([[], [], []]);
  },
);
