import { describe, expect, test } from 'vitest';
import { SWITCH_COMMAND } from '../model/model-deps.ts';
import { CONTINUED_RELEASES, type Release } from '../support/releases.ts';
import { judgeLedger } from './harness/properties.ts';
import type { Scenario } from './harness/scenario.ts';
import { startSteeredRun, type SteeredRun } from './harness/steered-run.ts';
import { getBuilds } from './harness/upgrade/upgrade.ts';

type Wave = [tables: number, regions: number];

/** Waves at or near the limit of each release's forecast for the default bound. They must cut over within that bound. */
const WIDEST: Partial<Record<Release, Wave[]>> = {
  '0.5.0': [
    [128, 1],
    [14, 10],
  ],
  '0.6.0': [
    [128, 1],
    [14, 10],
  ],
};
const EVERYDAY: Wave = [12, 11];

/** The request has only what has no default. */
function toScenario(scenario: Scenario, [tableCount, regions]: Wave): Scenario {
  const tables = Array.from({ length: tableCount }, (_, at) => `shop:t${at}`);
  const splitKeys = Array.from({ length: regions - 1 }, (_, at) => `${(at + 1).toString(16)}0`);
  const { source, target, acceptWarnings } = scenario.input;
  const input = { source, target, tables, acceptWarnings, cutover: { switchClients: SWITCH_COMMAND } };
  return { ...scenario, tables, splitKeys, input };
}

test('the widest waves of this test are listed for every release', () => {
  expect(Object.keys(WIDEST)).toEqual(CONTINUED_RELEASES);
});

async function upgradeAtGate(release: Release, wave: Wave) {
  const { from, to } = await getBuilds(release);
  const run = await startSteeredRun({ build: from, adjust: (scenario) => toScenario(scenario, wave) });
  await run.until(({ canCutOver }) => canCutOver);
  run.workers.upgrade(to, 1_000);
  return run;
}

async function attemptCutover(run: SteeredRun) {
  await run.approve();
  const { cutovers } = await run.until((status) => status.cutovers[0]?.outcome);
  return cutovers;
}

async function listViolationsAtEnd(run: SteeredRun) {
  await run.end();
  run.clients.stop();
  await run.clock.runFor(1_000);
  const atMark = run.marks.flatMap(({ broken }) => broken);
  return [...atMark, ...run.workers.broken, ...judgeLedger(run.clients, () => run.new)];
}

describe.each(CONTINUED_RELEASES)('a wave that waits at the gate of %s', (release) => {
  test.each([...(WIDEST[release] ?? []), EVERYDAY])('cuts over at once: %i tables of %i regions', async (...wave) => {
    const run = await upgradeAtGate(release, wave);
    expect(await attemptCutover(run)).toMatchObject([{ outcome: 'cut-over' }]);
    expect(await listViolationsAtEnd(run)).toEqual([]);
  });
});
