import { randomInt } from 'node:crypto';
import { expect, test } from 'vitest';
import { COMMAND_NAMES } from '../../lives/commands.ts';
import { drawRound, hasFailed, playRound } from '../../lives/play.ts';
import { formatFailures } from '../../lives/report.ts';
import { openStage } from '../../lives/stage.ts';
import { openSharedBench } from '../support.ts';

const LIVES = 4;
/** A round of `replicate` waits for two compares, which are ten minutes apart. */
const LIMIT_MS = 40 * 60_000;

test('random table histories of two new seeds end right, or are rightly refused', { timeout: LIMIT_MS }, async () => {
  await using bench = await openSharedBench();
  await using stage = await openStage(bench.sandbox, bench.taskQueue);
  const first = randomInt(1_000_000_000);
  const draws = await Promise.all(
    [first, first + 1].map((seed) => drawRound(seed, { commands: COMMAND_NAMES, count: LIVES })),
  );
  const subjects = (await Promise.all(draws.map((draw) => playRound(stage, draw)))).flat();
  const again = `npm run lives -- --seed ${first} --rounds 2 --lives ${LIVES}`;
  expect(formatFailures(subjects.filter(hasFailed)), again).toEqual([]);
});
