import { expect, test } from 'vitest';
import { watchRun } from '../../watch-run.ts';
import { createStepsFixture, TABLE } from '../../steps-fixture.ts';

test('writes without WAL are reported only on a server that has a region of the wave', async () => {
  const fixture = await createStepsFixture();
  await fixture.replicate();
  const { old } = fixture;
  const look = async (): Promise<string[]> => {
    const { events = [] } = await fixture.settle(watchRun(fixture, { once: true }));
    return events.map(({ key }) => key);
  };
  await look();
  const [host, other] = old.state.servers.map(({ name }) => name) as [string, string];
  for (const region of old.state.tables.get(TABLE)!.regions) region.server = host;
  old.state.unloggedMutations.set(other, 1_000);
  expect(await look()).toEqual([]);
  old.state.unloggedMutations.set(host, 1);
  expect(await look()).toEqual(['unlogged-writes']);
});
