import { expect, test } from 'vitest';
import { CHECKS, startWatch } from '../../../../../activities/migration/run-watch/watch-checks.ts';
import { createStepsFixture, TABLE } from '../../steps/steps-fixture.ts';
import { toWatchInput } from '../../steps/watch-run.ts';

test('a scope that was removed while no watch ran is reported by the next watch, if a copy had begun', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  await fixture.settle(fixture.old.cluster.alterTable(TABLE, { scopes: { d: 0 } }));
  const check = async (scoped: string[]): Promise<string[]> => {
    const watch = startWatch({ ...toWatchInput(fixture), scoped }, fixture.stepWorld);
    return (await fixture.settle(CHECKS.schemas.run(watch))).map(({ key }) => key);
  };
  expect(await check([])).toEqual([]);
  expect(await check([TABLE])).toEqual([`schema-changed:old:${TABLE}:scope`]);
});
