import { expect, test } from 'vitest';
import { watchRun } from '../../watch-run.ts';
import type { DecideFault } from '../../../../../model/faults.ts';
import { createStepsFixture } from '../../steps-fixture.ts';

async function startRun(decide?: DecideFault) {
  const fixture = await createStepsFixture(decide && { decide });
  await fixture.replicate();
  fixture.old.state.locality = { bytes: 1_000, localBytes: 984 };
  return fixture;
}

test('the heartbeat shows the locality, which is read once a minute from each cluster', async () => {
  const fixture = await startRun();
  let readings = 0;
  fixture.link.onCall = ({ verb }) => void (readings += Number(verb === 'readLocality'));
  fixture.new.state.locality = { bytes: 1_000, localBytes: 100 };
  void watchRun(fixture);
  await fixture.clock.runFor(30_000);
  expect(fixture.progress.at(-1)?.locality?.percent).toEqual({ old: 98, new: 10 });
  fixture.new.state.locality = { bytes: 1_000, localBytes: 1_000 };
  await fixture.clock.runFor(60_000);
  expect(fixture.progress.at(-1)?.locality?.percent).toEqual({ old: 98, new: 100 });
  expect(readings).toBe(4);
});

test('the check before the gate returns the locality, and omits a cluster that has none', async () => {
  const fixture = await startRun();
  const { locality } = await fixture.settle(watchRun(fixture, { once: true }));
  expect(locality?.percent).toEqual({ old: 98 });
});

test('a locality that cannot be read is omitted, and causes no event', async () => {
  const fixture = await startRun(({ verb }) => ({ kind: verb === 'readLocality' ? 'refused' : 'none' }));
  const { locality, events } = await fixture.settle(watchRun(fixture, { once: true }));
  expect([locality, events]).toEqual([undefined, []]);
});
