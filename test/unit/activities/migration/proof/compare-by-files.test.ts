import { randomBytes } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { MAX_SUSPECTS } from '../../../../../activities/comparing/comparison.ts';
import { readByAgent } from '../../../../../activities/migration/proof/files/file-jobs.ts';
import { keepFirst, openFilesCompare } from '../../../../../activities/migration/proof/files/files-compare.ts';
import { compareTable } from '../../../../../activities/steps/migration/compare/compare-table.ts';
import { openProofWindow } from '../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { renewProofs } from '../../../../../activities/steps/migration/compare/renew-proofs.ts';
import { countTableCells } from '../../../../../workflows/contract/comparing/compare-tables.ts';
import { Failure } from '../../../../../workflows/contract/failure.ts';
import { MAX_STEP_ATTEMPTS } from '../../../../../workflows/contract/run.ts';
import { createPlainContext } from '../../../../support/plain-context.ts';
import { checkOutRelease } from '../../../../support/releases.ts';
import { createStepsFixture, PEER, PEER_ID, replaceVerbs, TABLE } from '../../steps/steps-fixture.ts';
import { toKey } from './proof-fixture.ts';

const ROWS = 200;
const LOST = toKey(7);

/** The target is a clone of the source, and both have taken some writes since. */
async function startCopy({ verify = {}, traits = {} } = {}) {
  const fixture = await createStepsFixture({ traits, showKeys: true, verify: { by: 'files', ...verify } });
  const { old, new: target, settle, clock, run } = fixture;
  for (let at = 0; at < ROWS; at += 1) fixture.write(toKey(at), 'aa');
  await clock.runFor(60_000);
  await settle(old.cluster.takeSnapshot('copy', TABLE));
  for (const [path, node] of old.state.fileSystem.nodes)
    if (/^\/hbase\/(archive|\.hbase-snapshot)\//.test(path))
      target.state.fileSystem.nodes.set(path, structuredClone(node));
  await settle(target.cluster.disableTable(TABLE));
  await settle(target.cluster.restoreSnapshot('copy'));
  await settle(target.cluster.enableTable(TABLE));
  await fixture.replicate(10);
  await fixture.call(openProofWindow, { run, window: { next: 1 } });
  const input = {
    run,
    table: { ...fixture.table, byFiles: true },
    level: 'cells',
    method: 'agents',
    peerId: PEER_ID,
    showKeys: true,
  };
  return {
    ...fixture,
    fixture,
    input,
    compare: () => fixture.call(compareTable, input),
    /** It is logged, has an old timestamp, and is never shipped. */
    lose(row = LOST, more = {}) {
      const cell = old.mutate(TABLE, {
        row,
        family: 'd',
        qualifier: '62',
        type: 'put',
        value: 'ee',
        timestampMs: 5,
        ...more,
      });
      const entry = old.state.wals.flatMap(({ entries }) => entries).find(({ cells }) => cells.includes(cell));
      entry?.consumedBy.push(target.state.clusterId);
    },
    listSnapshots: async () =>
      (await Promise.all([old, target].map(({ cluster }) => cluster.findSnapshots('_files_')))).flat(),
  };
}

describe.each([
  ['an agent', {}],
  ['jobs', { agentCompareCells: 0 }],
])('a compare by files in which the files that differ are decoded by %s', (who, verify) => {
  test('for equal tables, reports what was checksummed and decoded, and leaves no snapshot', async () => {
    const { compare, listSnapshots, old } = await startCopy({ verify });
    const verdict = await compare();
    const { cellBytes } = old.state.traits;
    const decoded = { decodedBytesSource: 10 * cellBytes, decodedBytesTarget: 10 * cellBytes };
    expect(verdict).toMatchObject({ result: 'equal', method: 'files', rowsSource: 6, cells: 6 });
    expect(verdict.files).toMatchObject({
      checksummedBytes: ROWS * cellBytes,
      hashedBytes: 0,
      ...decoded,
      rowsRead: 6,
    });
    // A table with few rows read is not small, and must not be compared whole inside the fence.
    expect(countTableCells(verdict)).toBe(ROWS + 10);
    expect(await listSnapshots()).toEqual([]);
    expect(old.jobs.starts.size).toBe(who === 'jobs' ? 1 : 0);
  });

  test('leaves no digests, and returns the same verdict without them if its result was lost', async () => {
    const { compare, lose, old, new: target } = await startCopy({ verify });
    lose();
    const { files } = await compare();
    const paths = [old, target].flatMap(({ state }) => [...state.fileSystem.nodes.keys()]);
    expect(paths.filter((path) => path.includes('/range-'))).toEqual([]);
    expect(await compare()).toMatchObject({ method: 'files', files, exampleKeys: [LOST] });
  });

  test('scans the region and finds all differing rows if they are too many for a sketch', async () => {
    const { compare, lose } = await startCopy({ verify });
    for (let at = 0; at < 600; at += 1) lose(toKey(1_000 + at));
    const verdict = await compare();
    expect(verdict).toMatchObject({ method: 'files', differentRows: 600, files: { checksummedBytes: 0 } });
    expect(verdict.rowsSource - verdict.rowsTarget).toBe(600);
  });

  test('finds a lost write itself or in the next round, at whichever call the connection breaks', async () => {
    const foundBy = new Set();
    for (let at = 1; ; at += 3) {
      const { compare, link, lose, call, run, old, listSnapshots } = await startCopy({ verify });
      let calls = 0;
      link.decide = () => ({ kind: (calls += 1) >= at ? 'lost-answer' : 'none' });
      const first = await compare().catch(() => undefined);
      link.decide = () => ({ kind: 'none' });
      if (first) break;
      lose();
      await old.state.clock.runFor(60_000);
      const { result, provenUntilMs: sinceMs, proof, method } = await compare();
      expect([at, method, await listSnapshots(), Math.max(1, ...old.jobs.starts.values())]).toEqual([
        at,
        'files',
        [],
        1,
      ]);
      foundBy.add(result);
      if (result === 'different') continue;
      const { heldFromMs } = await call(openProofWindow, { run, window: { held: 1, next: 2 } });
      const tables = [{ table: TABLE, sinceMs, proof, peerId: PEER.id }];
      const { different } = await call(renewProofs, { run, window: { held: 1, next: 2, heldFromMs }, tables });
      expect({ at, different }).toMatchObject({ at, different: [{ exampleKeys: [LOST] }] });
    }
    expect(foundBy).toEqual(new Set(['equal', 'different']));
  });
});

test('a write without WAL just before the snapshot is found, although its flush resets the counter', async () => {
  const { compare, fixture, old, lose } = await startCopy();
  replaceVerbs(fixture, {
    takeSnapshot: (...args) => (
      lose(LOST, { skipWal: true, timestampMs: undefined }),
      old.cluster.takeSnapshot(...args)
    ),
  });
  expect(await compare()).toMatchObject({ method: 'files', exampleKeys: [LOST] });
});

test('the checksums of a large table are read at a limited rate', async () => {
  const { compare, fixture, old, clock } = await startCopy({ traits: { cellBytes: 2 ** 30 } });
  const askedMs = [];
  replaceVerbs(fixture, {
    readStoreFiles: (files) => (askedMs.push(clock.nowMs()), old.cluster.readStoreFiles(files)),
  });
  await compare();
  expect(askedMs.at(-1) - askedMs[0]).toBeGreaterThan(45_000);
});

test('snapshots that fail for some minutes only delay the compare', async () => {
  const { compare, fixture, clock, new: target } = await startCopy();
  const untilMs = clock.nowMs() + 300_000;
  const takeSnapshot = (...args) =>
    clock.nowMs() < untilMs
      ? Promise.reject(new Failure('hbase.failed', 'a region is splitting'))
      : target.cluster.takeSnapshot(...args);
  replaceVerbs(fixture, { takeSnapshot }, 'new');
  expect(await compare()).toMatchObject({ result: 'equal', method: 'files' });
});

test('files that cannot be read for two minutes only delay the compare', async () => {
  const { compare, fixture, clock, new: target } = await startCopy();
  let untilMs;
  const readStoreFiles = (files) =>
    clock.nowMs() < (untilMs ??= clock.nowMs() + 120_000)
      ? Promise.reject(new Failure('hbase.failed', 'the NameNode is in safe mode'))
      : target.cluster.readStoreFiles(files);
  replaceVerbs(fixture, { readStoreFiles }, 'new');
  expect(await compare()).toMatchObject({ result: 'equal', method: 'files' });
});

test('a READONLY table is not flushed, since that would never end', async () => {
  const { compare, old, settle } = await startCopy();
  await settle(old.cluster.alterTable(TABLE, { readOnly: true }));
  expect(await compare()).toMatchObject({ result: 'equal', method: 'files' });
});

const failWith = (code) => () => Promise.reject(new Failure(code, 'no'));

test.each([
  ['snapshots keep failing', { takeSnapshot: failWith('hbase.failed') }, 'its snapshot on new has failed'],
  ['snapshots are not allowed', { takeSnapshot: failWith('hbase.denied') }, 'its snapshot on new was refused'],
  ['the gateway cannot read the files', { readStoreFiles: failWith('hbase.failed') }, 'could not be read'],
  ['the gateway cannot decode them', { decodeStoreRange: failWith('hbase.failed') }, 'could not be read'],
  ['the servers load a coprocessor', { listServerCoprocessors: async () => ['Masking'] }, 'the coprocessor Masking'],
])('the cells are compared if %s, and no snapshot is left', async (_what, verbs, why) => {
  const { compare, fixture, lose, listSnapshots } = await startCopy();
  lose();
  replaceVerbs(fixture, verbs, 'new');
  const verdict = await compare();
  expect(verdict).toMatchObject({ method: 'agents', exampleKeys: [LOST], whyNotByFiles: expect.stringContaining(why) });
  expect([verdict.files, await listSnapshots()]).toEqual([undefined, []]);
});

test('without a common file, "auto" compares the cells and "files" still compares the files', async () => {
  for (const [by, method] of [
    ['auto', 'agents'],
    ['files', 'files'],
  ]) {
    const { compare, old } = await startCopy({ verify: { by } });
    for (const region of old.state.tables.get(TABLE).regions) region.storeFiles = ['compacted'];
    expect(await compare()).toMatchObject({ result: 'equal', method });
  }
});

test('a later compare removes the snapshots and the digests that a failed one has left', async () => {
  const { compare, fixture, input, listSnapshots, old, settle, stepWorld } = await startCopy();
  const { cluster } = fixture.deps;
  replaceVerbs(fixture, { readStoreFiles: failWith('ssh.failed') });
  await expect(compare()).rejects.toMatchObject({ code: 'ssh.failed' });
  expect(await listSnapshots()).toHaveLength(2);
  fixture.deps.cluster = cluster;
  await settle(compareTable.run(input, { ...stepWorld, ctx: { ...stepWorld.ctx, operation: 'later/1' } }));
  expect(await listSnapshots()).toEqual([]);
  expect([...old.state.fileSystem.nodes.keys()].filter((path) => path.endsWith('/start'))).toHaveLength(1);
});

test.each([
  ['in its last attempt', 'ssh.failed', MAX_STEP_ATTEMPTS],
  ['for a cause that is not retried', 'ssh.auth', 1],
])('a compare that fails %s deletes its snapshots', async (_when, code, attempt) => {
  const { fixture, input, listSnapshots, settle, stepWorld } = await startCopy();
  replaceVerbs(fixture, { readStoreFiles: failWith(code) });
  const failing = compareTable.run(input, { ...stepWorld, ctx: { ...stepWorld.ctx, attempt } });
  await expect(settle(failing)).rejects.toMatchObject({ code });
  expect(await listSnapshots()).toEqual([]);
});

test('if the target is down in the last attempt, the snapshot of an earlier attempt on the source is deleted', async () => {
  const { compare, fixture, input, old, settle, stepWorld } = await startCopy();
  replaceVerbs(fixture, { readStoreFiles: failWith('ssh.failed') }, 'new');
  await expect(compare()).rejects.toMatchObject({ code: 'ssh.failed' });
  const { cluster } = fixture.deps;
  fixture.deps.cluster = (name) => (name === 'new' ? failWith('ssh.failed')() : cluster(name));
  const last = compareTable.run(input, { ...stepWorld, ctx: { ...stepWorld.ctx, attempt: MAX_STEP_ATTEMPTS } });
  await expect(settle(last)).rejects.toMatchObject({ code: 'ssh.failed' });
  expect(await old.cluster.findSnapshots('_files_')).toEqual([]);
});

/** Returns the oldest timestamp that each later scan of the source's agent asks for. */
function watchScans({ fixture, old }) {
  const scannedFromMs = [];
  const digestRange = (scan) => (scannedFromMs.push(scan.ignoreBeforeMs?.d ?? 0), old.cluster.digestRange(scan));
  replaceVerbs(fixture, { digestRange });
  return scannedFromMs;
}

test('if jobs compare the cells hours later, the agents do not read the writes of those hours', async () => {
  const copy = await startCopy();
  const { fixture, input, clock } = copy;
  const scannedFromMs = watchScans(copy);
  const laterMs = clock.nowMs() + 7_200_000;
  const readStoreFiles = async () => {
    await clock.sleep(7_200_000);
    scannedFromMs.length = 0;
    throw new Failure('hbase.denied', 'no');
  };
  replaceVerbs(fixture, { readStoreFiles }, 'new');
  expect(await fixture.call(compareTable, { ...input, method: 'jobs' })).toMatchObject({
    result: 'equal',
    method: 'jobs',
  });
  expect(scannedFromMs).not.toEqual([]);
  expect(Math.min(...scannedFromMs)).toBeGreaterThan(laterMs - 60_000);
});

test('if replication lags after the snapshots, the newer cells are compared again before the files are read', async () => {
  const { compare, fixture, clock, old } = await startCopy();
  const keys = Array.from({ length: MAX_SUSPECTS + 1 }, (_, at) => toKey(1_000 + at));
  const calls = [];
  const digestRange = (scan) => {
    if (scan.ignoreBeforeMs?.d > 0) calls.push('newer cells');
    return old.cluster.digestRange(scan);
  };
  const takeSnapshot = async (...args) => {
    await old.cluster.takeSnapshot(...args);
    await old.cluster.disablePeer(PEER_ID);
    for (const key of keys) fixture.write(key, 'aa');
    clock.after(25_000, () => void old.cluster.enablePeer(PEER_ID));
  };
  const readStoreFiles = (files) => (calls.push('files'), old.cluster.readStoreFiles(files));
  replaceVerbs(fixture, { digestRange, takeSnapshot, readStoreFiles });
  expect(await compare()).toMatchObject({ result: 'equal', method: 'files' });
  expect(calls.lastIndexOf('newer cells')).toBeLessThan(calls.indexOf('files'));
}, 120_000);

test('a compare that is cancelled deletes its snapshots', async () => {
  const { fixture, input, listSnapshots, settle, stepWorld, clock } = await startCopy();
  const cancel = new AbortController();
  const ctx = createPlainContext({ signal: cancel.signal, sleep: (ms) => clock.sleep(ms), nowMs: () => clock.nowMs() });
  replaceVerbs(fixture, {
    readStoreFiles: async () => (cancel.abort(new Error('quiet hours')), cancel.signal.throwIfAborted()),
  });
  await expect(settle(compareTable.run(input, { ...stepWorld, ctx }))).rejects.toThrow('quiet hours');
  expect(await listSnapshots()).toEqual([]);
});

test('a plan that is too large for one read is stored in parts, and a later plan does not replace it', async () => {
  const { run, table, settle, stepWorld, old } = await createStepsFixture();
  const compare = await settle(openFilesCompare({ run }, { table, targetTable: TABLE }, stepWorld));
  const plan = randomBytes(7 << 20).toString('base64');
  await settle(keepFirst(compare, 'plan', async () => plan));
  expect((await settle(keepFirst(compare, 'plan', async () => 'another'))) === plan).toBe(true);
  expect(Math.max(...[...old.state.fileSystem.nodes.values()].map(({ bytes }) => bytes))).toBeLessThan(5 << 20);
});

test('an agent begins no further read after one has failed', async () => {
  const begun = [];
  const read = async (item) => (begun.push(item), item === 0 ? failWith('hbase.failed')() : item);
  await expect(readByAgent([...Array(300).keys()], read)).rejects.toMatchObject({ code: 'hbase.failed' });
  expect(begun.length).toBeLessThan(5);
});

test.each(['its result', 'only its plan'])('a compare of which 0.6.0 has stored %s is continued', async (stored) => {
  const released = await import(`${checkOutRelease('0.6.0')}/activities/steps/migration/compare/compare-table.ts`);
  const { fixture, input, compare, lose, old } = await startCopy();
  lose();
  const { readStoreFiles, decodeStoreRange } = old.cluster;
  const withoutNewFacts = async (files) =>
    (await readStoreFiles(files)).map((facts) => ({ ...facts, familyMarkers: undefined }));
  const lost = () => Promise.reject(new Failure('ssh.failed', 'lost'));
  const isWhole = stored === 'its result';
  replaceVerbs(fixture, { readStoreFiles: withoutNewFacts, decodeStoreRange: isWhole ? decodeStoreRange : lost });
  const [first] = await Promise.allSettled([fixture.call(released.compareTable, input)]);
  expect(first.status).toBe(isWhole ? 'fulfilled' : 'rejected');
  // The stored plan has the facts of the files, so nobody asks for them again.
  replaceVerbs(fixture, { readStoreFiles: lost, decodeStoreRange });
  expect(await compare()).toMatchObject({ result: 'different', method: 'files', exampleKeys: [LOST] });
});
