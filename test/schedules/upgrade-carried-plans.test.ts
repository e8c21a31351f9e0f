/** A run keeps its first plan through every continue-as-new, so today's code meets the plans of all releases. */
import { expect, test } from 'vitest';
import { suggestAfter } from '../model/temporal/limits.ts';
import { getReleasedBuild } from './harness/builds.ts';
import { judgeMoves } from './harness/journey.ts';
import { CUTOVER, cutOverAndRollBack } from './harness/moves.ts';
import { startSteeredRun } from './harness/steered-run.ts';
import { getBuilds } from './harness/upgrade/upgrade.ts';

test.each(['0.2.0', '0.3.0', '0.4.0'] as const)(
  'a replication that %s planned, and that has continued as new on 0.6.0, cuts over and rolls back',
  async (release) => {
    const { from: between, to } = await getBuilds('0.6.0');
    const run = await startSteeredRun({
      build: await getReleasedBuild(release),
      isStanding: true,
      limits: suggestAfter(450),
      adjust: (scenario) => ({ ...scenario, writePauseMs: 5_000, replication: { compareEvery: '10m' } }),
    });
    await run.until(({ phase }) => phase === 'replicating');
    run.workers.upgrade(between, 100);
    const first = run.handle();
    await run.clock.runUntil(() => first.outcome() !== undefined, { maxEvents: 3_000_000 });
    expect(first.outcome()?.kind).toBe('continued');
    await run.clock.runFor(60_000);

    run.workers.upgrade(to, 100);
    await run.until(({ phase }) => phase === 'replicating');
    await run.send('startCutover', { cutover: { ...CUTOVER, rollbackWindow: '1h' } });
    await cutOverAndRollBack(run);
    const ofMarks = run.marks.flatMap(({ broken }) => broken);
    expect([...run.broken, ...run.workers.broken, ...ofMarks, ...judgeMoves(run)]).toEqual([]);
    expect([run.clients.homeOf('shop:orders'), run.countSteps('takeSnapshot')]).toEqual(['old', 2]);
  },
);
