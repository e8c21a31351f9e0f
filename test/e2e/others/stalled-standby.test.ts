/** Someone stops a standby. The operator types only what `status` prints. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import { parseShellCommands } from '../../../workflows/contract/shell-advice.ts';
import { openStage } from '../advice/follow-fixes.ts';
import { ACCEPTED, openBench, waitForStatus } from '../support.ts';

const NAMES = { source: 'old', target: 'new' };
const TABLE = 'orders';

const stack = new AsyncDisposableStack();
let stage;
let workflowId;

const until = (what, is) => waitForStatus(stage.bench, workflowId, { what, is, pollMs: 2_000 });
const isWell = ({ phase, blockers, tables }) =>
  phase === 'replicating' && blockers.length === 0 && tables[0].phase === 'verified';

async function waitForBlocker(code) {
  const { blockers, tables } = await until(code, (status) => status.blockers.some((one) => one.code === code));
  return { ...blockers.find((one) => one.code === code), phase: tables[0].phase };
}

async function expectSameCells(rows) {
  const { source, target } = stage.shells;
  const hasAll = async () => (await target.run(`count_rows '${TABLE}'`)) === String(rows) || undefined;
  await waitUntil(hasAll, { what: `${rows} rows on the standby`, timeoutMs: 600_000, pollMs: 2_000 });
  expect(await target.readCells(TABLE)).toEqual(await source.readCells(TABLE));
}

beforeAll(async () => {
  const sandbox = stack.use(await startSandbox({ pinnedTemporal: true }));
  const bench = stack.use(await openBench(sandbox.description, 'stalled'));
  stage = stack.use(openStage(bench, { names: NAMES, root: '' }));
  await stage.shells.source.run(`create '${TABLE}', 'd'; fill '${TABLE}', 'd', 1..10`);
  ({ workflowId } = await bench.hbase.startReplication({ ...NAMES, tables: [TABLE], acceptWarnings: ACCEPTED }));
  await until('the standby', isWell);
});

afterAll(() => stack.disposeAsync());

// The tests build on each other.

test('a READONLY standby is a blocker, whose command ends it', async () => {
  const { source, target } = stage.shells;
  await target.run(`alter '${TABLE}', READONLY => 'true'`);
  await source.run(`fill '${TABLE}', 'd', 11..20`);
  const { message, fix, phase } = await waitForBlocker('stalled');
  expect([message, phase]).toEqual([expect.stringContaining(`On new, ${TABLE} is READONLY`), 'stalled']);
  await target.run(...parseShellCommands(fix).map(({ command }) => command));
  await until('the end of the stall', isWell);
  await expectSameCells(20);
});

test('deleted WALs are named as the cause, and resume and a repair bring their writes', async () => {
  const { source } = stage.shells;
  const { hbase } = stage.bench;
  const peer = await source.run('plain_admin.listReplicationPeers.find(&:isEnabled).getPeerId');
  const oldWals = `list_files("#{plain_connection.getConfiguration.get('hbase.rootdir')}/oldWALs/*")`;
  const roll = 'plain_admin.getRegionServers.each { |server| plain_admin.rollWALWriter(server) }';
  const flushAll = 'plain_admin.getRegionServers.each { |server| plain_admin.flushRegionServer(server) }';
  await source.run(`disable_peer '${peer}'; fill '${TABLE}', 'd', 21..30`);
  const written = await source.run(`${oldWals.replace('oldWALs/*', 'WALs/*/*')}.map(&:getName).grep_v(/meta$/).max`);
  const isArchived = async () => {
    await source.run(flushAll, roll);
    return (await source.run(`${oldWals}.map(&:getName).include?('${written}')`)) === 'true' || undefined;
  };
  await waitUntil(isArchived, { what: 'the WAL in oldWALs', timeoutMs: 120_000, pollMs: 2_000 });
  await source.run(
    `${oldWals}.each { |file| file.getFileSystem(plain_connection.getConfiguration).delete(file, false) }`,
    `enable_peer '${peer}'; fill '${TABLE}', 'd', 31..40`,
  );
  const isNamed = ({ blockers }) => blockers.some(({ message }) => message.includes('someone has deleted WALs on old'));
  expect((await until('the deleted WALs', isNamed)).tables[0].phase).toBe('stalled');
  await waitForBlocker('held');
  await hbase.resume(workflowId, { by: 'ann' });
  expect((await waitForBlocker('verification')).fix).toContain('repair');
  await hbase.retryTable(workflowId, TABLE, { repair: true });
  await until('the repaired standby', isWell);
  await source.run(`fill '${TABLE}', 'd', 41..50`);
  await expectSameCells(50);
});
