import { beforeAll, describe, expect, test } from 'vitest';
import { createVirtualClock } from '../model/clock.ts';
import { SWITCH_COMMAND } from '../model/model-deps.ts';
import { createRandom } from '../model/random.ts';
import { suggestAfter } from '../model/temporal/limits.ts';
import { createStubSteps } from '../workflows/stub-steps.ts';
import type { Build } from './harness/builds.ts';
import { FAILOVERS } from './harness/failover-journey.ts';
import { runJourney } from './harness/journey.ts';
import { ROLLBACKS } from './harness/rollback-journey.ts';
import { isBlockedBy, startSteeredRun, type SteeredRun } from './harness/steered-run.ts';
import { startStubbedRun } from './harness/stubbed-run.ts';
import { plantAge } from './harness/upgrade/plants.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

test('a paused migration continues as new after a week, and stays paused', async () => {
  const stubs = createStubSteps(['shop:a']);
  const started: string[] = [];
  const server = { limits: suggestAfter(40_000), onRunStart: ({ workflowType }) => started.push(workflowType) };
  const sights = { events: [], unlogged: 0, lookMs: HOUR_MS };
  const run = await startStubbedRun(stubs, sights, createVirtualClock(), { server });
  const countRuns = () => started.filter((type) => type === 'migrateTables').length;
  await run.clock.runUntil(() => stubs.names().includes('addPeer'));
  await run.send('pause', { by: 'ann' });
  for (let day = 0; day < 7; day += 1) await run.clock.runFor(DAY_MS - 600_000);
  expect(countRuns()).toBe(1);
  await run.clock.runFor(2 * HOUR_MS);
  expect([countRuns(), (await run.readStatus()).paused]).toEqual([2, true]);
  await run.send('resume', { by: 'ann' });
  await run.until(({ canCutOver }) => canCutOver);
  run.clock.stop();
});

describe('with a maximum run age of two minutes', () => {
  const AGE_MS = 120_000;
  let build: Build;
  beforeAll(async () => {
    build = await plantAge(AGE_MS);
  });

  async function expectContinued(run: SteeredRun, withinMs = AGE_MS + 40_000): Promise<void> {
    const before = run.handle();
    await run.clock.runFor(withinMs);
    expect(before.outcome()?.kind).toBe('continued');
  }

  test('a run continues as new at its gate, with the same digest, and during an open way back', async () => {
    const run = await startSteeredRun({ build });
    const { evidenceDigest: digest } = await run.until(({ canCutOver }) => canCutOver);
    await expectContinued(run);
    await run.send('approveCutover', { digest });
    await run.until(({ phase }) => phase === 'way-back');
    await expectContinued(run);
    await run.send('rollBack');
    await run.approve();
    await run.until(({ phase, source }) => phase === 'way-back' && source === 'old');
    expect([run.countSteps('restoreTable'), run.marks.flatMap(({ broken }) => broken)]).toEqual([2, []]);
  });

  test('a replication continues as new, including in both waits after a failover', async () => {
    const run = await startSteeredRun({ build, isStanding: true });
    await run.until(({ phase }) => phase === 'replicating');
    // Without a blocker, it notices its age at its next round.
    await expectContinued(run, AGE_MS + 600_000);
    // A repair cannot make up for every delete of this writer, and the failback would then need a copy.
    run.clients.stop();
    await run.clock.runFor(10_000);
    run.old.state.isCutOff = true;
    run.setReachable('old', false);
    await run.send('failOver', { switchClients: SWITCH_COMMAND });
    const { failover } = await run.until((status) => status.failover);
    await run.send('failOver', { digest: failover!.digest });
    const { blockers } = await run.until(isBlockedBy('old-source'));

    await expectContinued(run);
    expect((await run.until(() => true)).blockers).toContainEqual(blockers.find(({ code }) => code === 'old-source'));
    run.setReachable('old', true);
    await run.until(({ phase, leaks }) => phase === 'failed-over' && leaks);
    run.old.state.isCutOff = false;

    await expectContinued(run);
    await expectContinued(run);
    expect(['markFailover', 'switchClients', 'exportUnshipped'].map(run.countSteps)).toEqual([1, 1, 1]);
    await run.send('failBack', { cutover: { switchClients: SWITCH_COMMAND, maxWritePause: '2m' } });
    await run.approve();
    expect(await run.end()).toMatchObject({ phase: 'done', source: 'new', target: 'old' });
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8])('the random journey of seed %i breaks no invariant', async (seed) => {
    const kind = seed % 2 === 0 ? FAILOVERS : ROLLBACKS;
    const { broken } = await runJourney(kind, { seed, build, random: createRandom(seed).fork('journey') });
    expect(broken).toEqual([]);
  });
});
