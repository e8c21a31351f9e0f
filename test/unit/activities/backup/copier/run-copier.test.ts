import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { dealParts, toParts, weigh } from '../../../../../activities/backup/copier/divide-files.ts';
import { runCopier } from '../../../../../activities/backup/copier/run-copier.ts';
import { Failure } from '../../../../../workflows/contract/failure.ts';
import { createPlainContext } from '../../../../support/plain-context.ts';
import { createStepsFixture } from '../../steps/steps-fixture.ts';

const GB = 1024 ** 3;
const FOLDER = 'archive/data/shop/orders/r1/d';

/** Files of so many bytes each, without the content of so many. */
async function openCopying(sizes) {
  const fixture = await createStepsFixture({ copiesByAgent: true });
  const { cluster, state, jobs } = fixture.old;
  const { nodes, uri } = state.fileSystem;
  const files = sizes.map((bytes, at) => ({ path: `${FOLDER}/f${at}`, bytes }));
  for (const { path, bytes } of files) nodes.set(`/hbase/${path}`, { content: path, bytes, modifiedMs: 0 });
  const route = { from: `${uri}/hbase`, live: 'from', to: `${uri}/backups`, bandwidthMb: 0 };
  const work = { cluster, run: fixture.run, name: 'copyToRoot/a', phase: 'copying', route, mappers: 4, files };
  const copy = async (more = {}, world = fixture.stepWorld) => {
    const outcomes = await fixture.settle(runCopier({ ...work, ...more }, world));
    return [...outcomes.values()].toSorted((a, b) => a.path.localeCompare(b.path));
  };
  const listCopies = () => [...nodes.keys()].filter((path) => path.startsWith('/backups/'));
  return { fixture, cluster, jobs, files, copy, listCopies, starts: () => [...jobs.starts.values()] };
}

const statesOf = (outcomes) => outcomes.map(({ state }) => state);
const withoutYarn = (cluster) => ({
  ...cluster,
  readFacts: async () => ({ ...(await cluster.readFacts()), settings: {} }),
});

test('little is copied by the gateway and more by one job, with the same outcomes', async () => {
  const small = await openCopying([GB / 2, GB / 4]);
  const byGateway = await small.copy();
  expect([statesOf(byGateway), small.starts()]).toEqual([['copied', 'copied'], []]);

  const large = await openCopying([GB / 2, GB / 4]);
  const missing = { path: `${FOLDER}/gone`, bytes: 6 * GB };
  const byJob = await large.copy({ files: [...large.files, missing] });
  expect(large.starts()).toEqual([1]);
  expect(byJob).toEqual([...byGateway, { path: missing.path, state: 'damaged', detail: 'is missing' }]);
});

test('there is no job without YARN, or without a run to own it', async () => {
  const { cluster, copy, starts } = await openCopying([7 * GB]);
  expect(statesOf(await copy({ run: undefined }))).toEqual(['copied']);
  expect(statesOf(await copy({ cluster: withoutYarn(cluster) }))).toEqual(['present']);
  expect(starts()).toEqual([]);
});

test.each([
  ['the gateway', GB / 4, []],
  ['a job', 7 * GB, [1]],
])('a new attempt takes the outcomes of %s, and copies nothing again', async (_who, bytes, started) => {
  const { copy, starts } = await openCopying([bytes, bytes]);
  const first = await copy();
  expect(statesOf(first)).toEqual(['copied', 'copied']);
  expect([await copy(), starts()]).toEqual([first, started]);
});

test('if the driver is killed, the next one copies the rest', async () => {
  const { fixture, jobs, copy, listCopies, starts } = await openCopying([7 * GB, 7 * GB, 7 * GB]);
  const killAfterFirst = () => {
    const [key] = jobs.running();
    if (key === undefined || listCopies().length === 0) fixture.clock.after(1, killAfterFirst);
    else jobs.kill(key);
  };
  killAfterFirst();
  expect(await copy()).toHaveLength(3);
  expect([listCopies().length, starts()]).toEqual([3, [1, 1]]);
});

test('a cancel stops the job; after an interruption it continues, and the next worker finds it', async () => {
  const { fixture, jobs, copy, starts } = await openCopying([7 * GB, 7 * GB]);
  const abort = async (cancelCause) => {
    const over = new AbortController();
    const { clock, deps } = fixture;
    const ctx = createPlainContext({ sleep: (ms) => clock.sleep(ms), signal: over.signal, cancelCause });
    const abortOnceRunning = () => (jobs.running().length > 0 ? over.abort(new Error('over')) : void check());
    const check = () => clock.after(1, abortOnceRunning);
    check();
    await expect(copy({}, { ctx, deps })).rejects.toThrow('over');
    return jobs.running().length;
  };
  expect(await abort('interrupted')).toBe(1);
  expect(await abort('requested')).toBe(0);
  expect(starts()).toEqual([1]);
  expect(await copy()).toHaveLength(2);
});

test('without YARN all gateways copy, and the share of one that fails goes to the others', async () => {
  const { cluster, copy } = await openCopying(Array.from({ length: 12 }, () => GB));
  const helped = [];
  const others = [
    { host: 'gw2', runCopier: (route, files) => (helped.push(...files), cluster.runCopier(route, files)) },
    { host: 'gw3', runCopier: () => Promise.reject(new Failure('gateway.unreachable', 'gw3 does not answer.')) },
  ];
  const outcomes = await copy({ cluster: { ...withoutYarn(cluster), listOtherCopiers: async () => others } });
  expect(statesOf(outcomes)).toEqual(Array.from({ length: 12 }, () => 'copied'));
  expect(helped.length).toBeGreaterThan(0);
});

test('a file that fails is tried three times, and does not stop the others', async () => {
  const { cluster, files, copy } = await openCopying([100, 100]);
  const tries = [];
  const failFirst = async (route, part) => {
    tries.push(...part.map(({ path }) => path));
    const outcomes = await cluster.runCopier(route, part);
    return outcomes.map((one) => (one.path === files[0].path ? { ...one, state: 'failed', detail: 'refused' } : one));
  };
  expect(statesOf(await copy({ cluster: { ...cluster, runCopier: failFirst } }))).toEqual(['failed', 'copied']);
  expect(tries).toEqual([files[0].path, files[1].path, files[0].path, files[0].path]);
});

test('each file goes to one lane, and no lane has more than one part above the lightest', async () => {
  const sizes = fc.array(fc.integer({ min: 0, max: 10 * GB }), { minLength: 1, maxLength: 300 });
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 1, max: 20 }), (drawn, lanes) => {
      const files = drawn.map((bytes, at) => ({ path: `f${at}`, bytes }));
      const parts = toParts(files, lanes);
      const hands = dealParts(parts, lanes).map((hand) => hand.flat());
      expect(new Set(hands.flat())).toEqual(new Set(files));
      expect(hands.flat()).toHaveLength(files.length);
      const weights = hands.map(weigh);
      expect(Math.max(...weights) - Math.min(...weights)).toBeLessThanOrEqual(Math.max(...parts.map(weigh)));
    }),
  );
});
