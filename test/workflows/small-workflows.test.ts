import { afterAll, beforeAll, expect, test as inOrder } from 'vitest';
import type { CleanReport } from '../../workflows/contract/notes.ts';
import type { RunOverview } from '../../workflows/contract/both/run-overview.ts';
import { readFailure, startWorkflowEnvironment, type WorkflowEnvironment } from './workflow-environment.ts';
import { createStubSteps, failAs, stubPlan, untilCancelled } from './stub-steps.ts';
import { waitUntil } from '../support/wait-until.ts';

const test = inOrder.concurrent;

let env: WorkflowEnvironment;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
});
afterAll(() => env.stop());

const plan = stubPlan('gone', ['shop:a'], {});
const { runId, workflowId, inventoryDigest } = plan;
const overview: RunOverview = {
  run: { runId, workflowId, source: 'old', target: 'new', inventoryDigest },
  workflow: 'ended',
  plan,
  notes: [
    { side: 'source', kind: 'peer', subject: plan.peerId, at: plan.createdAt },
    { side: 'source', kind: 'fence', subject: 'shop:a', at: plan.createdAt },
    { side: 'source', kind: 'guard', subject: '1', at: plan.createdAt },
  ],
  claims: [{ side: 'source', table: 'shop:a' }],
  marks: [],
};
const clean = { type: 'cleanRun', args: [{ runId }] };

test('cleanRun: if there is no mark, it tries to set the mark first, and then undoes the run', async () => {
  const stubs = createStubSteps([], { listRuns: async () => [overview] });
  await env.withWorkflow(stubs, clean, async (handle) => {
    expect((await handle.result()) as unknown as CleanReport).toMatchObject({ outcome: 'undone', dryRun: false });
  });
  expect(stubs.names().slice(0, 3)).toEqual(['checkInput', 'listRuns', 'setMark']);
  expect(stubs.names()[3]).toContain('settle fence');
  expect(stubs.names().at(-1)).toBe('closeRun');
});

test('cleanRun: if the target is unreachable, it releases the source, and says what is left', async () => {
  const stubs = createStubSteps([], { listRuns: async () => [{ ...overview, targetAway: 'gw2:22 refused' }] });
  await env.withWorkflow(stubs, clean, async (handle) => {
    const message = expect.stringMatching(/everything on new, which does not answer \(gw2:22 refused\)/) as string;
    expect(await readFailure(handle)).toMatchObject({ type: 'run.leaks', message });
  });
  expect(stubs.names()).toContain('settle peer source');
  expect(stubs.names().filter((name) => name.endsWith('target') || name === 'closeRun')).toEqual([]);
});

test('cleanRun: after the mark it completes the cutover', async () => {
  const marks: RunOverview['marks'] = [{ epoch: 1, decision: 'cut-over', by: 'workflow', at: plan.createdAt }];
  const late = { kind: 'bulk-load', cluster: 'old', table: 'shop:a', what: '2 files came', command: 'load' } as const;
  const stubs = createStubSteps([], {
    listRuns: async () => [{ ...overview, marks }],
    keepLateLoads: async () => [late],
  });
  await env.withWorkflow(stubs, clean, async (handle) => {
    const report = (await handle.result()) as unknown as CleanReport;
    expect(report.outcome).toBe('completed');
    expect(report.lateWrites).toEqual([late]);
  });
  expect(stubs.names().slice(0, 4)).toEqual(['checkInput', 'listRuns', 'openTarget', 'proveDrained']);
  // Both sides and the holders of WALs come in the same turn, in any order.
  expect(stubs.names().slice(4, 8)).toContain('settle peer source');
});

test('migrateTables: an undo that leaves a leak still reports why the run was undone', async () => {
  const stubs = createStubSteps(['shop:a'], {
    claimRun: async () => {
      throw failAs('run.claimed', 'shop:a belongs to run x');
    },
    auditLeaks: async () => ({ leaks: ['old: snapshot thb_x'], foreign: [], residues: [] }),
  });
  await env.withMigration(stubs, async (handle) => {
    const message = expect.stringMatching(
      /run\.claimed: shop:a belongs to run x.* left: old: snapshot thb_x/,
    ) as string;
    expect(await readFailure(handle)).toMatchObject({ type: 'run.leaks', message });
  });
});

test('an operation whose undo leaves a leak still reports why it was undone', async () => {
  const names = { runId, workflowId, inventoryDigest, cluster: { name: 'old' }, root: { name: 'backups' } };
  const stubs = createStubSteps([], {
    planExpiry: async () => names,
    openRun: async () => {
      throw failAs('ssh.auth', 'gw1 refuses the key');
    },
    auditLeaks: async () => ({ leaks: ['old: root lease'], foreign: [], residues: [] }),
  });
  await env.withWorkflow(stubs, { type: 'expireBackups', args: [{}] }, async (handle) => {
    const message = expect.stringMatching(/ssh\.auth: gw1 refuses the key.* left: old: root lease/) as string;
    expect(await readFailure(handle)).toMatchObject({ type: 'run.leaks', message });
  });
});

test('cleanRun: a dry run only says what it would do', async () => {
  const stubs = createStubSteps([], {
    listRuns: async () => [overview],
    settleNotes: async ({ kind, side, dryRun }) => {
      expect(dryRun).toBe(true);
      return { settled: kind === 'peer' && side === 'source' ? [{ subject: 'p', action: 'remove' }] : [], kept: [] };
    },
  });
  await env.withWorkflow(stubs, { type: 'cleanRun', args: [{ runId, dryRun: true }] }, async (handle) => {
    const report = (await handle.result()) as unknown as CleanReport;
    expect(report.settled).toEqual([{ cluster: 'old', kind: 'peer', subject: 'p', action: 'remove' }]);
  });
  const changing = ['setMark', 'openTarget', 'closeRun', 'auditLeaks'];
  expect(stubs.names().filter((name) => changing.includes(name))).toEqual([]);
});

test.each([
  ['running', false, /is still running\. See or stop it with: temporal-hbase cancel /],
  ['running', true, /is still running\. See or stop it with: temporal-hbase cancel /],
  ['unknown', false, /temporal-hbase clean .* --force/],
] as const)(
  'cleanRun: a run that is %s is refused before anything is changed (force: %s)',
  async (workflow, force, why) => {
    const stubs = createStubSteps([], { listRuns: async () => [{ ...overview, workflow }] });
    await env.withWorkflow(stubs, { type: 'cleanRun', args: [{ runId, force }] }, async (handle) => {
      const failure = await readFailure(handle);
      expect(failure).toMatchObject({ type: 'run.active', message: expect.stringMatching(why) });
    });
    expect(stubs.names()).toEqual(['checkInput', 'listRuns']);
  },
);

test('cleanRun: a run that Temporal does not know is cleaned with force, and a dry run needs no force', async () => {
  const stubs = createStubSteps([], { listRuns: async () => [{ ...overview, workflow: 'unknown' }] });
  for (const args of [{ force: true }, { dryRun: true }])
    await env.withWorkflow(stubs, { type: 'cleanRun', args: [{ runId, ...args }] }, async (handle) => {
      expect((await handle.result()) as unknown as CleanReport).toMatchObject({ outcome: 'undone' });
    });
});

test('cleanRun: fails with run.unknown for an unknown run', async () => {
  await env.withWorkflow(createStubSteps([]), clean, async (handle) => {
    expect((await readFailure(handle)).type).toBe('run.unknown');
  });
});

test.each([
  ['cleanRun', [], '"runId":'],
  ['liftFence', [{ cluster: 'old', tabel: 'x' }], 'Did you mean "table"?'],
  ['checkClusters', [{ clusters: 'old' }], 'must be a list'],
  ['checkClusters', ['old'], '(input): "old" must be one JSON object'],
  ['planOperation', [{ type: 'constructor', request: {} }], '"constructor" must be one of "backUpTables"'],
])('%s: bad input %j fails at once', async (type, args, expected) => {
  const stubs = createStubSteps([]);
  await env.withWorkflow(stubs, { type, args }, async (handle) => {
    const failure = await readFailure(handle);
    expect(failure).toMatchObject({ type: 'request.invalid', message: expect.stringContaining(expected) });
  });
  expect(stubs.names()).toEqual(['checkInput']);
});

test('planMigration: returns the plan and its steps, and claims nothing', async () => {
  const stubs = createStubSteps(['shop:a']);
  await env.withWorkflow(stubs, { type: 'planMigration', args: [{}] }, async (handle) => {
    expect(await handle.result()).toMatchObject({ plan: { runId }, steps: [] });
    const { events } = await handle.fetchHistory();
    const beyondSteps = (events ?? []).filter(
      (event) => event.timerStartedEventAttributes ?? event.markerRecordedEventAttributes,
    );
    expect(beyondSteps).toEqual([]);
  });
  expect(stubs.names()).toEqual(['planMigration', 'describePlan']);
});

test('the workflow bundle contains neither zod nor ssh2', () => {
  expect(env.bundledCode).toContain('migrateTables');
  expect(env.bundledCode).not.toMatch(/node_modules\/(zod|ssh2)\//);
});

test('findLeaks: ends as cancelled in Temporal when it is cancelled', async () => {
  const stubs = createStubSteps([], { listRuns: untilCancelled });
  await env.withWorkflow(stubs, { type: 'findLeaks', args: [] }, async (handle) => {
    await waitUntil('it reads the records', () => stubs.names().includes('listRuns'));
    await handle.cancel();
    await expect(handle.result()).rejects.toMatchObject({ cause: { name: 'CancelledFailure' } });
    expect((await handle.describe()).status.name).toBe('CANCELLED');
  });
});
