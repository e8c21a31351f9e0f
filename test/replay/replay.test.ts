import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { beforeAll, describe, expect, test } from 'vitest';
import { ACTIVITY_PREFIX } from '../../workflows/contract/workflow-types.ts';
import { STEP_TABLE } from '../../workflows/flow/steps/step-table.ts';
import { IN_PROCESS } from '../workflows/in-process.ts';
import { listHistories, readHistory, toOutcome, toPromisedOutcome, toStoryName } from './history-files.ts';

/** Runs in flight survive an upgrade: every recorded history gives the same commands with today's code. */

const WORKFLOWS = fileURLToPath(new URL('../../workflows/', import.meta.url));
const OBSERVED_SDK = fileURLToPath(new URL('observed-sdk.ts', import.meta.url));
const RECORD_IT = 'Add a story to test/replay/stories, then: npm run record-histories -- <version> <story>';

const histories = new Map(listHistories().map((file) => [file, readHistory(file)]));
const events = [...histories.values()].flatMap((history) => history.events);

/** Changes of a history that a replay has to notice, or it would prove nothing. */
const DAMAGES = {
  'a changed order of steps': ([first, second]) => {
    [first.activityType, second.activityType] = [second.activityType, first.activityType];
  },
  'a renamed last step': (steps) => {
    steps.at(-1).activityType.name = 'hbase.another';
  },
};

function toDamaged(damage) {
  const history = readHistory('0.6.0/migrateTables-completed.json.gz');
  damage(history.events.flatMap((event) => event.activityTaskScheduledEventAttributes ?? []));
  return history;
}

/** A user may add an interceptor while runs are open. Its `await` must not change the order of their commands. */
const INTERCEPTOR = fileURLToPath(new URL('waiting-interceptor.ts', import.meta.url));
const MIGRATIONS = [...histories.keys()].filter((file) => /\/(migrate|replicate|bootstrap)Table/.test(file));

const results = new Map<string, string>();
const patchSides = new Set<string>();
const handledMessages = new Set<string>();

/** The argument of each call of `patched`, as it is written. */
function listPatchCalls(): string[] {
  const sources = globSync('**/*.ts', { cwd: WORKFLOWS }).map((file) => readFileSync(join(WORKFLOWS, file), 'utf8'));
  return sources.flatMap((source) => [...source.matchAll(/\bpatched\(([^)]+)\)/g)].map(([, id]) => id.trim()));
}

function withObservedSdk(config) {
  const rule = { include: WORKFLOWS, resolve: { alias: { '@temporalio/workflow$': OBSERVED_SDK } } };
  return { ...config, module: { ...config.module, rules: [...config.module.rules, rule] } };
}

/** The limit only ends a replay that hangs. Each release adds a history of every story, so no fixed limit lasts. */
const MAX_MS_PER_HISTORY = 2_000;

beforeAll(async () => {
  const logger = new DefaultLogger('ERROR');
  Runtime.install({ logger, telemetryOptions: { logging: { filter: { core: 'ERROR' } } } });
  const workflowsPath = join(WORKFLOWS, 'index.ts');
  const workflowBundle = await bundleWorkflowCode({ workflowsPath, logger, webpackConfigHook: withObservedSdk });
  const observer = {
    patch: { fn: (_run, id, isPatched) => void patchSides.add(`${id}: ${isPatched}`), callDuringReplay: true },
    message: { fn: (_run, message) => void handledMessages.add(message), callDuringReplay: true },
  };
  const damaged = Object.entries(DAMAGES).map(([name, damage]) => [name, toDamaged(damage)]);
  // The SDK changes the histories that it is given.
  const all = [...histories, ...damaged].map(([workflowId, one]) => ({ workflowId, history: structuredClone(one) }));
  const options = { workflowBundle, sinks: { observer }, ...IN_PROCESS };
  // By one worker: a worker for each costs more than the replay.
  for await (const { workflowId, error } of Worker.runReplayHistories(options, all))
    results.set(workflowId, error === undefined ? 'replayed' : String(error));
}, histories.size * MAX_MS_PER_HISTORY);

describe('replay', () => {
  test.each([...histories.keys()])('%s replays with the same commands', (file) => {
    expect(results.get(file)).toBe('replayed');
  });

  test('migrations give the same commands when an interceptor is added', { timeout: 180_000 }, async () => {
    const workflowsPath = join(WORKFLOWS, 'index.ts');
    const bundling = { workflowsPath, workflowInterceptorModules: [INTERCEPTOR], logger: new DefaultLogger('ERROR') };
    const options = { workflowBundle: await bundleWorkflowCode(bundling), ...IN_PROCESS };
    const all = MIGRATIONS.map((file) => ({ workflowId: file, history: readHistory(file) }));
    const replayed = await Array.fromAsync(Worker.runReplayHistories(options, all));
    expect(replayed.flatMap(({ workflowId, error }) => (error ? [`${workflowId}: ${error}`] : []))).toEqual([]);
    expect(replayed.length).toBeGreaterThan(20);
  });

  test.each(Object.keys(DAMAGES))('the replay catches %s', (damage) => {
    expect(results.get(damage)).toMatch(/TMPRL1100/);
  });
});

describe('the recorded histories', () => {
  test('each has the workflow type and the outcome that its name says', () => {
    const outcomes = [...histories].map(([file, history]) => [file, toOutcome(history)]);
    expect(outcomes).toEqual([...histories.keys()].map((file) => [file, toPromisedOutcome(toStoryName(file))]));
  });

  test('cover every step', () => {
    const scheduled = new Set(events.map((event) => event.activityTaskScheduledEventAttributes?.activityType.name));
    const missing = Object.keys(STEP_TABLE).filter((step) => !scheduled.has(ACTIVITY_PREFIX + step));
    expect(missing, RECORD_IT).toEqual([]);
  });

  test('cover every signal and every update that a workflow handles', () => {
    const received = new Set(
      events.flatMap((event) => [
        `signal ${event.workflowExecutionSignaledEventAttributes?.signalName}`,
        `update ${event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest.input.name}`,
      ]),
    );
    expect([...handledMessages]).toEqual(expect.arrayContaining(['signal tryNow', 'update approveCutover']));
    const missing = [...handledMessages].filter((message) => !received.has(message));
    expect(missing, RECORD_IT).toEqual([]);
  });

  test('cover both sides of every patch', () => {
    const calls = listPatchCalls();
    expect(calls).toContain("'watches-redirect'");
    const computed = calls.filter((id) => !/^'[^']+'$/.test(id));
    expect(computed, 'Write the ID of a patch as a literal, so that this test finds it').toEqual([]);
    const sides = calls.flatMap((id) => [true, false].map((isPatched) => `${id.slice(1, -1)}: ${isPatched}`));
    const missing = sides.filter((side) => !patchSides.has(side));
    expect(missing, `${RECORD_IT}. The side "false" needs a released version`).toEqual([]);
  });

  test('have the marker of every retired patch', () => {
    const source = readFileSync(join(WORKFLOWS, 'flow/retired-patches.ts'), 'utf8');
    const retired = [...source.matchAll(/^ {2}'([\w-]+)': /gm)].map(([, id]) => id);
    expect(retired).toContain('migration-2');
    const markers = events.flatMap(
      (event) => event.markerRecordedEventAttributes?.details['patch-data'].payloads ?? [],
    );
    const recorded = new Set(markers.map(({ data }) => JSON.parse(atob(data)).id));
    expect(
      retired.filter((id) => !recorded.has(id)),
      RECORD_IT,
    ).toEqual([]);
  });
});

test('the table of patches in docs/internals/changing.md has every patch with an old side, and no other', () => {
  const page = readFileSync(new URL('../../docs/internals/changing.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| `([\w-]+)` \| \d+\.\d+\.\d+ \|/gm)].map(([, id]) => `'${id}'`);
  expect(new Set(rows)).toEqual(new Set(listPatchCalls()));
});
