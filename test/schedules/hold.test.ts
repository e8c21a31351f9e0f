import { expect, test } from 'vitest';
import { judgeSwitch } from '../../client/migration/judge-switch.ts';
import { formatStatus } from '../../client/render/migration/migration-status.ts';
import { FENCE_COMMAND, STATE_DIR } from '../model/model-deps.ts';
import { takeInventory } from './harness/leftovers.ts';
import { judgeLedger } from './harness/properties.ts';
import { HOLD_WARNINGS } from './harness/scenario.ts';
import { isBlockedBy, isFenced, startSteeredRun, type SteeredRun, TABLES } from './harness/steered-run.ts';

const [ORDERS, ITEMS] = TABLES;
const REDIRECT = { fence: 'hold', redirect: true, switchClients: undefined } as const;

const start = (cutover: object, more: object = {}) =>
  startSteeredRun({
    input: { cutover: { rollbackWindow: undefined, ...cutover } },
    adjust: ({ input, ...rest }) => ({
      ...rest,
      input: { ...input, acceptWarnings: [...input.acceptWarnings, ...HOLD_WARNINGS] },
    }),
    ...more,
  });
const listLeft = ({ world }: SteeredRun) =>
  [...takeInventory(world).keys()].filter((key) => / (coprocessor|file|peer) /.test(key));
const listStateFiles = ({ world }: SteeredRun) =>
  world.members.flatMap(({ state }) =>
    [...state.fileSystem.nodes.keys()]
      .filter((path) => path.startsWith(STATE_DIR))
      .map((path) => `${state.name} ${path.replace(/.*\/runs\/h\w+\//, '')}`),
  );
const KEPT_JARS = ['old hold.jar', 'new hold.jar'];
const listLost = ({ clients, world }: SteeredRun) =>
  judgeLedger(clients, (table) => world.member(clients.homeOf(table)));
const clean = (run: SteeredRun, runId: string) =>
  run.settle(run.simulator.start('cleanRun', { workflowId: `clean-${run.clock.nowMs()}`, input: { runId } }).result());

async function rehearse(run: SteeredRun) {
  const before = await run.until(({ canCutOver }) => canCutOver);
  await run.send('approveCutover', { digest: `rehearse:${before.evidenceDigest}` });
  await expect(run.send('approveCutover', { digest: before.evidenceDigest })).rejects.toThrow('approved already');
  await run.until((status) => judgeSwitch(status, before) === 'rehearsed');
  return run.until(({ canCutOver }) => canCutOver);
}

test.each(['readonly', 'disable', 'command', 'hold'])(
  'a rehearsal with the fence %s moves no client, and a cancel afterwards leaves nothing behind',
  async (fence) => {
    const run = await start({ fence, ...(fence === 'command' && { fenceCommand: FENCE_COMMAND }) });
    const { cutovers } = await rehearse(run);
    expect(cutovers).toMatchObject([{ isRehearsal: true, outcome: 'unfenced', pauseToMarkMs: expect.any(Number) }]);
    const { length } = run.clients.acknowledged;
    await run.clock.runFor(10_000);
    expect(new Set(run.clients.acknowledged.slice(length).map(({ cluster }) => cluster))).toEqual(new Set(['old']));
    await run.send('cancelMigration');
    await expect(run.end()).rejects.toThrow('cancelled');
    expect([listLeft(run), listLost(run), isFenced(run.old, ORDERS)]).toEqual([[], [], false]);
    expect(listStateFiles(run)).toEqual(fence === 'hold' ? KEPT_JARS : []);
  },
);

test('a slow compare in the rehearsal raises the forecast', async () => {
  // One longer silence would miss the step's heartbeat.
  const wait = () => run.clock.sleep(2_500);
  const compareInsideFence = (input, real) =>
    wait()
      .then(() => real(input))
      .finally(wait);
  const run = await start({ fence: 'hold' }, { sabotage: { compareInsideFence } });
  const {
    cutovers: [attempt],
    pauseForecast,
  } = await rehearse(run);
  expect(attempt.predictedPauseMs).toBeLessThan(attempt.pauseToMarkMs);
  expect(pauseForecast.predictedPauseMs).toBeGreaterThanOrEqual(attempt.pauseToMarkMs);
});

test('a redirect lasts for days after its cutover, lists its clients, and ends on clientsSwitched', async () => {
  const run = await start(REDIRECT);
  await run.approve();
  await run.until(({ phase }) => phase === 'redirecting');
  expect([run.clients.homeOf(ORDERS), run.old.state.peers.size, isFenced(run.old, ORDERS)]).toEqual(['new', 0, true]);
  run.clients.stop();
  await run.clock.runFor(2 * 86_400_000);
  const status = await run.until(({ phase }) => phase === 'redirecting');
  // A run that has continued as new has fewer tasks than the redirect has had steps.
  expect(run.handle().tasks()).toBeLessThan(run.countSteps('readRedirect'));
  expect(formatStatus({ status, progress: [], pending: [], nowMs: 0 }).join('\n')).toMatch(
    /temporal-hbase switched migrate.*10\.0\.0\.7 as shop, last at/s,
  );
  const lifting = run.simulator.start('liftFence', { workflowId: 'lift', input: { cluster: 'old', table: ORDERS } });
  await expect(run.settle(lifting.result())).rejects.toThrow('still redirects');
  run.clients.switchOver(TABLES);
  await run.send('clientsSwitched');
  expect(await run.end()).toMatchObject({ phase: 'done', leaks: [], blockers: [] });
  expect([listLeft(run), listLost(run), isFenced(run.old, ORDERS)]).toEqual([[], [], true]);
  expect(listStateFiles(run)).toEqual(KEPT_JARS);
});

test("a new hold replaces an ended hold in a table's descriptor, and an ended hold prevents no unfence", async () => {
  const ended = `${STATE_DIR}/runs/h000000000`;
  const run = await start(REDIRECT);
  const table = run.old.state.tables.get(ORDERS);
  table.holds = [ended];
  await run.approve();
  await run.until(({ phase }) => phase === 'redirecting');
  expect(table.holds).toEqual(run.old.state.metaHolds);
  run.clients.switchOver(TABLES);
  await run.send('clientsSwitched');
  await run.end();

  table.holds = [ended];
  const lifting = run.simulator.start('liftFence', { workflowId: 'lift', input: { cluster: 'old', table: ORDERS } });
  await run.settle(lifting.result());
  expect(isFenced(run.old, ORDERS)).toBe(false);
});

test('a new hold replaces that of a wave which has left the table out, and still redirects its other tables', async () => {
  const earlier = `${STATE_DIR}/runs/h000000000`;
  const run = await start(REDIRECT);
  const order = { number: 3, tables: [], moved: ['shop:earlier'], target: 'elsewhere:2181:/hbase' };
  await run.settle(run.old.cluster.files.create(`${earlier}/order-000003.json`, JSON.stringify(order)));
  const table = run.old.state.tables.get(ORDERS);
  table.holds = [earlier];
  await run.approve();
  await run.until(({ phase }) => phase === 'redirecting');
  expect(table.holds).toEqual(run.old.state.metaHolds);
});

test('a table that is left out of a rollback stays redirected', async () => {
  const run = await start({ ...REDIRECT, rollbackWindow: '1h' });
  await run.approve();
  await run.until(({ phase }) => phase === 'way-back');
  await run.send('cutOverWithout', { tables: [ITEMS] });
  await run.send('rollBack');
  await expect(run.send('clientsSwitched')).rejects.toThrow('needs the redirect');
  await run.approve();
  await run.until(({ phase, source }) => phase === 'way-back' && source === 'old');
  expect([TABLES.map((table) => run.clients.homeOf(table)), listLost(run)]).toEqual([['old', 'new'], []]);
});

test('a rollback after the end of the redirect compares no table whole, and redirects the other way', async () => {
  const run = await start({ ...REDIRECT, rollbackWindow: '1h' });
  await run.approve();
  await run.until(({ phase }) => phase === 'way-back');
  run.clients.switchOver(TABLES);
  await run.send('clientsSwitched');
  await run.until(({ redirect }) => redirect === undefined);
  await run.send('rollBack');
  await run.approve();
  const { redirect } = await run.until(({ phase, source }) => phase === 'way-back' && source === 'old');
  expect([redirect.from, run.clients.homeOf(ORDERS), run.countSteps('compareTable')]).toEqual(['new', 'old', 2]);
});

test('a rollback by READONLY ends the redirect, even for recopied tables that lack the coprocessor', async () => {
  const run = await start({ ...REDIRECT, rollbackWindow: '1h' });
  await run.approve();
  await run.until(({ phase }) => phase === 'way-back');
  await run.send('rollBack');
  await run.send('changeCutover', { fence: 'readonly' });
  await run.until(({ changedCutover, canCutOver }) => changedCutover && canCutOver);
  for (const table of TABLES) run.old.state.tables.get(table).holds = undefined;
  await run.approve();
  await run.until(isBlockedBy('clients'));
  expect(run.clients.homeOf(ORDERS)).toBe('old');
  await run.send('clientsSwitched');
  const { redirect } = await run.until(({ phase }) => phase === 'way-back');
  expect([redirect, run.old.state.metaHolds]).toEqual([undefined, undefined]);
});

test('servers that cannot load the jar fail the attempt before any fence, and READONLY takes over', async () => {
  const run = await start({ fence: 'hold', approval: 'automatic' });
  run.old.state.failsToLoadHolds = true;
  const { cutovers } = await run.until(({ canCutOver, cutovers: [first] }) => canCutOver && first);
  expect(cutovers).toMatchObject([
    { steps: [], failure: { message: expect.stringContaining('not loaded the coprocessor') } },
  ]);
  expect(run.old.state.tables.get(ORDERS).holds).toBeUndefined();
  expect(listStateFiles(run).filter((file) => !file.includes(STATE_DIR))).toEqual(KEPT_JARS);
  await run.send('changeCutover', { fence: 'readonly' });
  await run.until(({ changedCutover }) => changedCutover);
  await run.approve();
  expect(await run.end()).toMatchObject({ phase: 'done', leaks: [] });
});

test('a region that loses the coprocessor during the pause prevents the mark', async () => {
  const proveDrained = (input, real) => real(input).finally(() => (run.old.state.failsToLoadHolds = true));
  const run = await start({ fence: 'hold' }, { sabotage: { proveDrained } });
  await run.approve();
  const { cutovers } = await run.until(({ cutovers: [first] }) => first?.outcome);
  expect(cutovers).toMatchObject([{ outcome: 'unfenced', failure: { code: 'cutover.failed' } }]);
});

test("after a termination at the mark, clean keeps the clients' redirect, and a second clean ends it", async () => {
  const setMark = (input, real) => real(input).finally(() => run.handle().terminate());
  const run = await start(REDIRECT, { sabotage: { setMark } });
  await run.approve();
  const { runId } = await run.until(() => run.handle().outcome());
  const holdId = run.old.state.metaHolds[0].split('/').at(-1);
  await expect(clean(run, holdId)).rejects.toThrow(`temporal-hbase clean ${runId}`);
  const { residues } = await clean(run, runId);
  expect(residues.map(({ command }) => command)).toContain(`temporal-hbase clean ${holdId}`);
  expect([run.clients.homeOf(ORDERS), listLost(run), isFenced(run.old, ORDERS)]).toEqual(['new', [], true]);
  await clean(run, holdId);
  expect([listLeft(run), isFenced(run.old, ORDERS)]).toEqual([[], true]);
  expect(listStateFiles(run)).toEqual(KEPT_JARS);
  await expect(clean(run, holdId)).rejects.toThrow('No cluster has a record');
});

test('changing the fence to hold runs the same preflight as a plan', async () => {
  const run = await startSteeredRun();
  await run.until(({ canCutOver }) => canCutOver);
  await run.send('changeCutover', { fence: 'hold' });
  await run.until(({ notices }) => notices.some(({ message }) => message.includes('hold.clients')));
  await run.send('changeCutover', { fence: 'hold', acceptWarnings: ['hold.clients'] });
  await run.until(({ changedCutover }) => changedCutover);
  await run.approve();
  await run.until(({ phase }) => phase === 'way-back');
  expect([run.countSteps('confirmHold'), run.old.state.tables.get(ORDERS).holds]).toEqual([1, undefined]);
});
