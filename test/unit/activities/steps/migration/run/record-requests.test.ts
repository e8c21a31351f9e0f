import { expect, test } from 'vitest';
import { recordRequests } from '../../../../../../activities/steps/migration/run/record-requests.ts';
import { Failure } from '../../../../../../workflows/contract/failure.ts';
import { createStepsFixture, replaceVerbs, TABLE, toRow } from '../../steps-fixture.ts';

test('the writes of each cluster are counted, until the step ends by itself', async () => {
  const fixture = await createStepsFixture();
  const recording = recordRequests.run({ run: fixture.run, tables: [TABLE] }, fixture.stepWorld);
  await fixture.clock.runFor(5_000);
  for (let index = 0; index < 7; index += 1) fixture.write(toRow(index), 'ab');
  const { clusters } = await fixture.settle(recording);
  const sums = clusters.map(({ cluster, spans }) => [cluster, spans.reduce((sum, [, , , writes]) => sum + writes, 0)]);
  expect(Object.fromEntries(sums)).toEqual({ old: 7, new: 0 });
});

test('a cluster that does not answer has no spans, and the other one has them all', async () => {
  const fixture = await createStepsFixture();
  replaceVerbs(fixture, { readRequestCounts: () => Promise.reject(new Failure('hbase.failed', 'Connection refused')) });
  const { clusters } = await fixture.call(recordRequests, { run: fixture.run, tables: [TABLE] });
  expect(clusters.map(({ spans }) => spans.length)).toEqual([0, 120]);
});
