/** Wide migrations through long waits, on the virtual clock, and what their histories cost. */
import { bindActivity } from '../../../activities/step/host.ts';
import { temporalHost } from '../../../activities/step/temporal-host.ts';
import { waitForCluster } from '../../../activities/steps/migration/run/wait-for-cluster.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { createVirtualClock } from '../../model/clock.ts';
import { replay } from '../../model/temporal/execution.ts';
import { measureCommandPayloads } from '../../model/temporal/history-size.ts';
import { DEFAULT_LIMITS } from '../../model/temporal/limits.ts';
import { createStubSteps } from '../../workflows/stub-steps.ts';
import { createBackupStory } from './backup-story.ts';
import { getTodaysBuild } from './builds.ts';
import { startStubbedRun } from './stubbed-run.ts';

export const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
const SAMPLE = 'shop:a';
const REQUEST = { source: 'old', target: 'new', tables: [SAMPLE] };
/** The steps that need no gateway. */
const ON_WORKER = new Set(['hbase.sendAlert', 'hbase.sealEvidence', 'hbase.readQuietHours']);

/** What the real steps answer for one table with two families. The stubs repeat it for every table. */
async function takeSample() {
  const story = await createBackupStory(1);
  const { plan } = await story.run('planMigration', REQUEST);
  const acceptWarnings = plan.findings.map(({ code }) => code);
  const handle = story.simulator.start('migrateTables', {
    workflowId: 'sample',
    input: { ...REQUEST, acceptWarnings },
  });
  await story.clock.runFor(10 * MINUTE_MS);
  const { tables } = await story.settle(handle.query('status'));
  story.clock.stop();
  if (tables[0]?.phase !== 'verified') throw new Error(`The sample was not compared: ${JSON.stringify(tables)}`);
  return { plan, verdict: tables[0].verification };
}

const rename = (sample, table) =>
  JSON.parse(JSON.stringify(sample).replaceAll(SAMPLE, table).replaceAll('shop_a', table.replace(':', '_')));

async function startWideMigration({ tableCount, parallelTables = 8 }) {
  const sample = await takeSample();
  const tables = Array.from({ length: tableCount }, (_, at) => `warehouse:orders_${String(at).padStart(5, '0')}`);
  const { request } = sample.plan;
  const cutover = { ...request.cutover, approvalExpiresMs: 100 * DAY_MS, switchClients: 'switch' };
  const alerts = { to: ['on-call'], blockerAfterMs: 10 * MINUTE_MS };
  const plan = {
    ...sample.plan,
    workflowId: 'migrate',
    request: { ...request, cutover, alerts, copy: { ...request.copy, parallelTables } },
    tables: tables.map((table) => rename(sample.plan.tables[0], table)),
  };
  const stubs = createStubSteps(tables, {
    planMigration: async () => plan,
    compareTable: async ({ table }) => rename(sample.verdict, table.table),
  });
  const gateways = { areAway: false, leaveAt: undefined };
  const refuse = () => Promise.reject(new Failure('ssh.unreachable', 'gw1:22 refused', { cluster: 'old' }));
  const intercept = (type, input, ctx) => {
    if (type === gateways.leaveAt) Object.assign(gateways, { areAway: true, leaveAt: undefined });
    if (!gateways.areAway || ON_WORKER.has(type)) return undefined;
    const host = { createContext: () => ctx, toThrown: temporalHost.toThrown };
    const activity = type === 'hbase.waitForCluster' ? waitForCluster : { name: type, run: refuse };
    return bindActivity(activity, { deps: { cluster: refuse }, host })(activity === waitForCluster ? input : {});
  };
  const runs = [];
  const sights = { events: [], unlogged: 0, lookMs: MINUTE_MS };
  const server = { limits: DEFAULT_LIMITS, onRunStart: (execution) => runs.push(execution) };
  const run = await startStubbedRun(stubs, sights, createVirtualClock(), { server, intercept });
  const count = (step) => stubs.calls.filter(({ name }) => name === step).length;
  return { run, runs, sights, tables, gateways, count };
}

async function reachGate(run) {
  for (let minutes = 0; minutes < 600; minutes += 5) {
    await run.clock.runFor(5 * MINUTE_MS);
    const status = await run.readStatus();
    if (status.canCutOver) return status;
  }
  throw new Error(`The gate stays shut: ${JSON.stringify((await run.readStatus()).blockers.slice(0, 3))}`);
}

/** The clock takes a million events in one call for a story that never ends. */
async function passDays({ clock }, days) {
  for (let day = 0; day < days; day += 1) await clock.runFor(DAY_MS);
}

async function requireBlocker(run, code) {
  const { blockers } = await run.readStatus();
  if (!blockers.some((blocker) => blocker.code === code)) throw new Error(`The status does not show ${code}.`);
}

export const WAITS = {
  'at the gate': async ({ run }, days) => {
    await reachGate(run);
    await passDays(run, days);
  },
  'without gateways at the gate': async ({ run, gateways }, days) => {
    await reachGate(run);
    gateways.areAway = true;
    await passDays(run, days);
    await requireBlocker(run, 'watch');
    gateways.areAway = false;
  },
  'without gateways during the copy': async ({ run, gateways }, days) => {
    gateways.leaveAt = 'hbase.exportSnapshot';
    await passDays(run, days);
    await requireBlocker(run, 'held');
    gateways.areAway = false;
  },
  'with another schema of all tables': async ({ run, sights, tables }, days) => {
    await reachGate(run);
    sights.events = tables.map((table) => {
      const message = `old: the schema of ${table} was changed since the plan.`;
      return { key: `schema-changed:old:${table}`, kind: 'schema-changed', table, message };
    });
    await passDays(run, days);
    await requireBlocker(run, 'schema-changed');
    sights.events = [];
    await run.clock.runFor(120 * MINUTE_MS);
  },
};

/** Leads a migration through one wait and to its end. Each figure is the largest of all its runs and their children. */
export async function measureWait(wait, { tableCount, days }) {
  const parallelTables = wait === 'without gateways during the copy' ? 64 : 8;
  const migration = await startWideMigration({ tableCount, parallelTables });
  const { run, runs, count } = migration;
  await WAITS[wait](migration, days);
  const { evidenceDigest } = await reachGate(run);
  await run.send('approveCutover', { by: 'ann', digest: evidenceDigest });
  const report = await run.end();
  if (report.phase !== 'done') throw new Error(`The migration has not cut over: ${report.message}`);
  const parents = runs.filter(({ workflowType }) => workflowType === 'migrateTables');
  const sizes = runs.map(({ history }) => history.at(-1).sizeAfter);
  const commands = runs.flatMap(({ history }) => history.flatMap(({ scheduled }) => scheduled));
  const most = (numbers) => numbers.reduce((a, b) => Math.max(a, b), 0);
  const figures = {
    events: most(sizes.map(({ events }) => events)),
    bytes: most(sizes.map(({ bytes }) => bytes)),
    signals: most(runs.map(({ signalsTaken }) => signalsTaken)),
    payloadBytes: most(commands.map((command) => measureCommandPayloads(command))),
  };
  const limits = { ...DEFAULT_LIMITS, ...DEFAULT_LIMITS.most };
  const shareOfLimit = most(Object.entries(figures).map(([name, value]) => value / limits[name]));
  const timeReplays = async () => most(await Array.fromAsync(parents, timeReplay));
  return { ...figures, shareOfLimit, runs: parents.length, renewals: count('renewProofs'), timeReplays };
}

/** Processor time, so that other programs on the machine do not count. */
async function timeReplay(execution) {
  const { sandbox } = await getTodaysBuild();
  const before = process.threadCpuUsage();
  const workflow = await replay(sandbox, execution);
  const { user, system } = process.threadCpuUsage(before);
  await workflow.dispose();
  return Math.round((user + system) / 1_000);
}

/** What Temporal Cloud bills for an idle replication with the real steps: attempts, heartbeats, timers and new runs. */
export async function countActionsPerDay({ hours }) {
  const runs = [];
  let calls = 0;
  const server = {
    onAttempt: () => (calls += 1),
    onHeartbeat: () => (calls += 1),
    onRunStart: (one) => runs.push(one),
  };
  const story = await createBackupStory(1, undefined, server);
  const { plan } = await story.run('planReplication', REQUEST);
  const input = { ...REQUEST, acceptWarnings: plan.findings.map(({ code }) => code) };
  const handle = () => story.simulator.handle('replicate');
  story.simulator.start('replicateTables', { workflowId: 'replicate', input });
  const countActions = () => {
    const commands = runs.flatMap(({ history }) => history.flatMap(({ scheduled }) => scheduled));
    return calls + runs.length + commands.filter((one) => one.startTimer ?? one.modifyWorkflowProperties).length;
  };
  await story.clock.runFor(30 * MINUTE_MS);
  const before = countActions();
  await story.clock.runFor(hours * 60 * MINUTE_MS);
  const actions = countActions() - before;
  const { phase, blockers } = await story.settle(handle().query('status'));
  story.clock.stop();
  if (phase !== 'replicating' || blockers.length > 0) throw new Error(`The replication is not idle: ${phase}`);
  return Math.round((actions * 24) / hours);
}
