import { describe, expect, test } from 'vitest';
import { dropTable } from '../../activities/settling/settle-tables.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { findBlocker, isMismatch } from './harness/moves.ts';
import { isBlockedBy, put, startSteeredRun } from './harness/steered-run.ts';

const table = 'shop:orders';

describe('a table that is copied again', () => {
  /** When the retry reaches the step, the target's table is dropped, and the step makes no progress for a minute. */
  async function retryAndDropAt(step: 'restoreTable' | 'waitForCatchUp') {
    let isRetried = false;
    let droppedMs: number | undefined;
    const dropAndStall = async (input, real) => {
      if (isRetried && droppedMs === undefined) {
        droppedMs = run.clock.nowMs();
        await dropTable(run.new.cluster, table);
      }
      if (droppedMs === undefined || run.clock.nowMs() > droppedMs + 60_000) return real(input);
      throw new Failure('step.not-converged', 'it is still under way');
    };
    const run = await startSteeredRun({ sabotage: { [step]: dropAndStall } });
    await run.until(({ canCutOver }) => canCutOver);
    run.new.mutate(table, { ...put('7705'), skipWal: true });
    await run.approve();
    await run.until(isMismatch);
    await run.send('retryTable', { table });
    isRetried = true;
    return run;
  }

  test('is not reported as dropped while the run itself replaces it', async () => {
    const run = await retryAndDropAt('restoreTable');
    const status = await run.until((now) => now.canCutOver || isBlockedBy('table-dropped')(now));
    expect([status.canCutOver, run.countSteps('takeSnapshot')]).toEqual([true, 3]);
  });

  test('is reported if someone drops it while its peer catches up', async () => {
    const run = await retryAndDropAt('waitForCatchUp');
    expect(await run.until(isBlockedBy('table-dropped'), 60_000)).toMatchObject({ phase: 'catching-up' });
  });
});

test('a blocker says why the retry that it advised was refused, and says it once', async () => {
  const run = await startSteeredRun();
  await run.until(({ canCutOver }) => canCutOver);
  const { families } = run.old.state.tables.get(table);
  families.set('m', { ...families.get('d'), name: 'm', scope: 0, attributes: { NEW_VERSION_BEHAVIOR: 'true' } });
  await run.until(isBlockedBy('schema-changed'), 30_000);
  for (const _try of [1, 2]) {
    await run.send('retryTable', { table });
    await run.clock.runFor(60_000);
  }
  const { message } = findBlocker(await run.until(() => true), 'schema-changed');
  expect(message).toMatch(/It has the new family m;.* The retry was refused: .*give it a run of its own/s);
  expect(message.match(/The retry was refused/g)).toHaveLength(1);
});
