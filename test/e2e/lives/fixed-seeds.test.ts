import { expect, test } from 'vitest';
import { drawRound, playRound } from '../../lives/play.ts';
import { formatStory } from '../../lives/report.ts';
import { openStage } from '../../lives/stage.ts';
import { openSharedBench } from '../support.ts';

test('with fixed seeds, a snapshot restored in place on either cluster gives the table of that moment', async () => {
  await using bench = await openSharedBench();
  await using stage = await openStage(bench.sandbox, bench.taskQueue);
  const draws = await Promise.all([0, 1].map((seed) => drawRound(seed, { commands: ['snapshot'], count: 2 })));
  const subjects = (await Promise.all(draws.map((draw) => playRound(stage, draw)))).flat();
  const outcomes = subjects.map((one) => (one.outcome?.verdict === 'right' ? 'right' : formatStory(one)));
  expect(outcomes).toEqual(['right', 'right', 'right', 'right']);
});
