import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { bundleWorkflowCode, DefaultLogger, Worker, type WorkerOptions } from '@temporalio/worker';
import { ACTIVITY_PREFIX } from '../../workflows/contract/workflow-types.ts';
import { createRealClock } from '../model/clock.ts';
import { createRandom } from '../model/random.ts';
import { createModelWorld } from '../model/world.ts';
import { loadReleasedSteps, TODAYS_STEPS } from '../schedules/harness/step-code.ts';
import { checkOutRelease, type Release } from '../support/releases.ts';
import { waitUntil } from '../support/wait-until.ts';
import { cliOn } from './command-line.ts';
import { IN_PROCESS } from './in-process.ts';
import { addTables, requestFor } from './model-environment.ts';
import { until, type WorkflowEnvironment } from './workflow-environment.ts';

export const TABLE = 'shop:a';

type Version = Release | 'today';

const builds = new Map<Release, ReturnType<typeof build>>();

async function build(release: Release) {
  const workflowsPath = join(checkOutRelease(release), 'workflows/index.ts');
  const workflowBundle = await bundleWorkflowCode({ workflowsPath, logger: new DefaultLogger('ERROR') });
  return { workflowBundle, ...(release === '0.1.0' ? await loadFirstSteps() : loadReleasedSteps(release)) };
}

async function loadFirstSteps() {
  const { createActivities } = await import(join(checkOutRelease('0.1.0'), 'activities/index.ts'));
  const model = await import(join(checkOutRelease('0.1.0'), 'test/model/model-deps.ts'));
  return { createActivities, createModelDeps: (options) => withFirstAgent(model.createModelDeps(options)) };
}

/** Today's model of HBase lacks two fields that the agent of 0.1.0 answered. */
function withFirstAgent(deps) {
  const cluster = async (name) => {
    const model = await deps.cluster(name);
    return {
      ...model,
      readFacts: async () => ({ ...(await model.readFacts()), peers: await model.listPeers() }),
      readTable: (table) => model.readTable(table).then((found) => found && { ...found, sizeBytes: 300 }),
    };
  };
  return { ...deps, cluster };
}

/** One modelled pair of clusters and one task queue, which the workers of any versions serve one after the other. */
export async function createReleaseSite(env: WorkflowEnvironment, { onTestFinished }) {
  const clock = createRealClock(10);
  onTestFinished(() => clock.stop());
  const random = createRandom(1);
  const traits = { rollDelayMs: 200, servers: 1 };
  const world = createModelWorld({ clusters: ['old', 'new'], clock, random, traits: { old: traits, new: traits } });
  await addTables(world.member('old'), [TABLE]);
  const link = { clock, random, decide: () => ({ kind: 'none' }), isAlive: () => true };
  const runCommand = async () => ({ exitCode: 0, outputTail: '' });
  const taskQueue = randomUUID();
  return {
    taskQueue,
    source: world.member('old'),
    target: world.member('new'),
    cli: cliOn(env, taskQueue),
    start: (type, input) => env.start(type, { taskQueue, workflowId: `migrate-${randomUUID()}`, args: [input] }),
    /** Temporal's list lags behind its workflows. */
    untilListed(count: number) {
      const query = `TaskQueue = '${taskQueue}' AND ExecutionStatus = 'Running'`;
      const isListed = async () => (await env.temporal.client.workflow.count(query)).count === count;
      return waitUntil(`${count} open workflows are listed`, isListed, 30_000);
    },
    /** A run stays at the step that the worker `lacks`. */
    async withWorker(version: Version, use, { lacks, ...options }: Partial<WorkerOptions> & { lacks?: string } = {}) {
      const { workflowBundle, ...code } =
        version === 'today'
          ? { ...TODAYS_STEPS, workflowBundle: { code: env.bundledCode } }
          : await builds.getOrInsertComputed(version, build);
      const steps = code.createActivities(code.createModelDeps({ world, link, random, runCommand }));
      const activities = Object.fromEntries(Object.entries(steps).map(([name, run]) => [ACTIVITY_PREFIX + name, run]));
      delete activities[ACTIVITY_PREFIX + lacks];
      const connection = env.temporal.nativeConnection;
      const worker = await Worker.create({
        connection,
        taskQueue,
        workflowBundle,
        activities,
        maxHeartbeatThrottleInterval: '1500ms',
        stickyQueueScheduleToStartTimeout: '1s',
        ...IN_PROCESS,
        ...options,
      });
      return worker.runUntil(use);
    },
  };
}

export function startAtGate(site, version: Version) {
  return site.withWorker(version, async () => {
    const handle = await site.start('migrateTables', requestFor([TABLE]));
    const { runId } = await until(handle, ({ canCutOver }) => canCutOver);
    return { handle, runId, id: handle.workflowId };
  });
}
