import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../../model/faults.ts';
import { put } from '../../../../model/model-fixture.ts';
import { createRandom } from '../../../../model/random.ts';
import {
  catchUp,
  copy,
  createBench,
  digest,
  fillSource,
  migrate,
  plan,
  prepare,
  restore,
  TABLE,
  toPeer,
  toRun,
} from '../../../../support/recipe-bench.ts';

const FAULTS: Fault[] = [
  { kind: 'refused' },
  { kind: 'lost-answer' },
  { kind: 'late', ms: 700 },
  { kind: 'late', ms: 2_500 },
  { kind: 'delayed', ms: 1_500 },
];

async function prepareNew() {
  const bench = createBench();
  await fillSource(bench);
  const planned = await plan(bench);
  await prepare(bench, planned);
  return { bench, planned };
}

describe('the steps of a migration on the model', () => {
  test.each([['direct'], ['staging']])('copied %s, the target has every cell and keeps delete markers', async (via) => {
    const bench = createBench();
    await fillSource(bench);
    const planned = await plan(bench, { via });
    await migrate(bench, planned);
    expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
    const restored = await bench.settle(bench.new.cluster.readTable(TABLE));
    expect(restored).toMatchObject({ enabled: true, families: [{ name: 'd', scope: 0 }] });
    expect(Number(restored?.attributes['hbase.hstore.time.to.purge.deletes'])).toBeGreaterThan(30 * 86_400_000);
  });

  test.each(Array.from({ length: 25 }, (_, index) => index + 1))(
    'calls that fail, answer late or never answer do not change the result (seed %i)',
    async (seed) => {
      const bench = createBench(seed);
      await fillSource(bench);
      const planned = await plan(bench, { via: seed % 2 === 0 ? 'direct' : 'staging' });
      const random = createRandom(seed).fork('faults');
      bench.decide = () => (random.chance(0.15) ? random.pick(FAULTS) : { kind: 'none' });
      await migrate(bench, planned);
      bench.decide = () => ({ kind: 'none' });
      expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
      for (const member of bench.world.members) {
        expect([...member.jobs.starts.values()].every((starts) => starts === 1)).toBe(true);
      }
    },
  );

  test('repeating a step changes nothing', async () => {
    const { bench, planned } = await prepareNew();
    await copy(bench, planned);
    await restore(bench, planned);
    const [run, { peerId }] = [toRun(planned), planned];
    expect(await restore(bench, planned)).toEqual({ changed: false });
    const limit = { run, peerIds: [peerId], bandwidthMb: 3 };
    expect(await bench.run((steps) => steps.setPeerBandwidth(limit))).toEqual({ changed: true });
    expect(bench.old.state.peers.get(peerId)).toMatchObject({ bytesPerSecond: 3 * 2 ** 20 });
    const again = await Promise.all([
      bench.run((steps) => steps.setPeerBandwidth(limit)),
      bench.run((steps) => steps.addPeer({ run, peer: toPeer(planned) })),
      bench.run((steps) => steps.setReplicationScope({ run, table: TABLE, families: ['d'] })),
      bench.run((steps) => steps.setPeerTables({ run, peer: toPeer(planned) })),
      bench.run((steps) => steps.disablePeer({ run, peerId })),
    ]);
    expect(again).toMatchObject(again.map(() => ({ changed: false })));
  });

  test('a second run for the same table is refused, and leaves no claim', async () => {
    const bench = createBench();
    await fillSource(bench);
    const [first, second] = [await plan(bench), await plan(bench)];
    await bench.run((steps) => steps.claimRun({ plan: first }));
    await expect(bench.run((steps) => steps.claimRun({ plan: second }))).rejects.toMatchObject({ code: 'run.claimed' });
    const runs = await bench.run((steps) => steps.listRuns({}));
    expect(runs.map(({ run }) => run.runId)).toEqual([first.runId]);
    expect(runs[0]?.claims).toEqual([
      { side: 'source', table: TABLE },
      { side: 'target', table: TABLE },
    ]);
    await expect(plan(bench)).rejects.toMatchObject({ code: 'preflight.failed' });
  });

  test('a warning that was not accepted refuses a migration, but a preview of the plan shows it', async () => {
    const bench = createBench();
    await fillSource(bench);
    bench.old.state.traits.version = '2.4.17';
    await expect(plan(bench)).rejects.toMatchObject({ code: 'preflight.failed' });
    const request = { source: 'old', target: 'new', tables: ['shop:*'] };
    const preview = { request, workflowId: 'plan-1', isPreview: true };
    const { findings } = await bench.run((steps) => steps.planMigration(preview));
    expect(findings).toContainEqual(expect.objectContaining({ level: 'warn', code: 'bug.HBASE-29987' }));
  });

  test('a table that was created on the target meanwhile is not overwritten', async () => {
    const { bench, planned } = await prepareNew();
    await copy(bench, planned);
    await bench.settle(bench.new.cluster.createNamespace('shop'));
    await bench.settle(bench.new.cluster.createTable({ table: TABLE, families: [{ name: 'd' }], splitKeys: [] }));
    await expect(restore(bench, planned)).rejects.toMatchObject({ code: 'target.has-data' });
  });

  test("a retry restores over the run's own table on the target", async () => {
    const bench = createBench();
    await fillSource(bench);
    const planned = await plan(bench);
    await migrate(bench, planned);
    await bench.settle(bench.old.cluster.disablePeer(planned.peerId));
    put(bench.new, TABLE, ['ff', '09']);
    const { peerId, ...names } = await bench.run((steps) =>
      steps.mintRetry({ run: toRun(planned), table: TABLE, attempt: 2 }),
    );
    const retried = { ...planned, tables: [{ ...planned.tables[0]!, ...names }] };
    await copy(bench, retried);
    expect(await restore(bench, retried, true)).toEqual({ changed: true });
    expect(peerId).not.toBe(planned.peerId);
    expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
  });

  test('the snapshot is restored into an empty table on the target', async () => {
    const bench = createBench();
    await fillSource(bench);
    await bench.settle(bench.new.cluster.createNamespace('shop'));
    const families = [{ name: 'd', maxVersions: 3 }];
    await bench.settle(bench.new.cluster.createTable({ table: TABLE, families, splitKeys: [] }));
    const planned = await plan(bench);
    expect(planned.tables[0]?.targetBefore).toBe('empty');
    await migrate(bench, planned);
    expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
  });

  test.each([
    ['nothing', [], undefined],
    ['a row', ['10'], 'preflight.failed'],
  ])('a disabled table on the target that contains %s is refused only if it has data', async (_what, rows, refused) => {
    const bench = createBench();
    await fillSource(bench);
    await bench.settle(bench.new.cluster.createNamespace('shop'));
    const families = [{ name: 'd', maxVersions: 3 }];
    await bench.settle(bench.new.cluster.createTable({ table: TABLE, families, splitKeys: [] }));
    for (const row of rows) put(bench.new, TABLE, [row, '09']);
    await bench.settle(bench.new.cluster.disableTable(TABLE));
    if (refused !== undefined) return expect(plan(bench)).rejects.toMatchObject({ code: refused });
    await migrate(bench, await plan(bench));
    expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
  });

  test("a retry does not overwrite a table that someone created in place of the run's table", async () => {
    const bench = createBench();
    await fillSource(bench);
    const planned = await plan(bench);
    await migrate(bench, planned);
    await bench.settle(bench.new.cluster.disableTable(TABLE));
    await bench.settle(bench.new.cluster.deleteTable(TABLE));
    await bench.settle(bench.new.cluster.createTable({ table: TABLE, families: [{ name: 'x' }], splitKeys: [] }));
    const { peerId: _, ...names } = await bench.run((steps) =>
      steps.mintRetry({ run: toRun(planned), table: TABLE, attempt: 2 }),
    );
    const retried = { ...planned, tables: [{ ...planned.tables[0]!, ...names }] };
    await copy(bench, retried);
    await expect(restore(bench, retried, true)).rejects.toMatchObject({ code: 'target.has-data' });
  });

  test('a run that was reset to before its first copy recognises the table of its retry as its own', async () => {
    const bench = createBench();
    await fillSource(bench);
    const planned = await plan(bench);
    const run = toRun(planned);
    await prepare(bench, planned);
    const { snapshot } = await bench.run((steps) => steps.mintRetry({ run, table: TABLE, attempt: 2 }));
    const retried = { ...planned, tables: [{ ...planned.tables[0]!, snapshot }] };
    await copy(bench, retried);
    await restore(bench, retried);
    await bench.run((steps) =>
      steps.settleNotes({ run, side: 'target', kind: 'imported-snapshot', outcome: 'completed' }),
    );
    // As after splits, no region has the name that it has in a snapshot.
    for (const region of bench.new.state.tables.get(TABLE)!.regions) region.encodedName += '0';
    await copy(bench, planned);
    const failsafe = { snapshot: expect.stringContaining('_failsafe_'), holds: expect.stringContaining(TABLE) };
    expect(await restore(bench, planned)).toEqual({ changed: true, failsafe });
  });

  test('a copy whose driver is killed is restarted under a new key', async () => {
    const { bench, planned } = await prepareNew();
    const killFirst = () => {
      const [running] = bench.old.jobs.running();
      if (running === undefined) bench.clock.after(10, killFirst);
      else bench.old.jobs.kill(running);
    };
    killFirst();
    await copy(bench, planned);
    await restore(bench, planned);
    expect([...bench.old.jobs.starts.values()]).toEqual([1, 1]);
  });

  test('the files that split references point to are copied first if ExportSnapshot fails on them', async () => {
    const { bench, planned } = await prepareNew();
    bench.old.state.traits.version = '2.6.2';
    bench.old.splitRegion(TABLE);
    bench.clock.after(3_000, () => put(bench.old, TABLE, ['42', 'ee']));
    await copy(bench, planned);
    await restore(bench, planned);
    await catchUp(bench, planned);
    expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
    expect([...bench.old.jobs.starts.keys()]).toEqual([expect.stringContaining('/referred-'), expect.any(String)]);
  });

  test('a retry gets its own peer and snapshot names, which are the same in every attempt', async () => {
    const { bench, planned } = await prepareNew();
    const mint = () => bench.run((steps) => steps.mintRetry({ run: toRun(planned), table: TABLE, attempt: 2 }));
    const minted = await mint();
    expect(await mint()).toEqual(minted);
    expect(minted.peerId).not.toBe(planned.peerId);
    expect(minted.snapshot).not.toBe(planned.tables[0]!.snapshot);
  });

  test('a missing namespace is created with its properties, but without its region server group', async () => {
    const bench = createBench();
    await fillSource(bench);
    const limit = { 'hbase.namespace.quota.maxtables': '5' };
    bench.old.state.namespaceProperties.set('shop', { ...limit, 'hbase.rsgroup.name': 'fast' });
    const planned = await plan(bench);
    await prepare(bench, planned);
    await copy(bench, planned);
    await restore(bench, planned);
    expect(bench.new.state.namespaceProperties.get('shop')).toEqual(limit);
  });

  test('the catch-up fails if someone has removed the peer', async () => {
    const { bench, planned } = await prepareNew();
    await bench.settle(bench.old.cluster.removePeer(planned.peerId));
    await expect(catchUp(bench, planned)).rejects.toMatchObject({ code: 'peer.changed' });
  });

  test.each(['direct', 'staging'])('a table copied %s arrives in an encryption zone', async (via) => {
    const bench = createBench();
    await fillSource(bench);
    bench.new.state.fileSystem.isEncrypted = true;
    const planned = await plan(bench, via === 'staging' ? { via, staging: 'staging' } : {});
    await prepare(bench, planned);
    await copy(bench, planned);
    await restore(bench, planned);
    await catchUp(bench, planned);
    expect(await digest(bench, 'new')).toEqual(await digest(bench, 'old'));
  });

  test("the plan fails if the gateway cannot change the owner of copied files to the target's HBase", async () => {
    const bench = createBench();
    await fillSource(bench);
    bench.new.state.fileSystem.keepsOwners = true;
    bench.old.state.homeDir = '/user/ops';
    await expect(plan(bench)).rejects.toMatchObject({ message: expect.stringContaining('path.owner-refused') });
    expect((await plan(bench, { via: 'staging', staging: 'staging' })).stagingUri).toBeDefined();
  });

  test('an unreachable staging root is reported as a finding of the preflight', async () => {
    const bench = createBench();
    await fillSource(bench);
    const planning = plan(bench, { via: 'staging', staging: 'unreachable' });
    await expect(planning).rejects.toMatchObject({
      code: 'preflight.failed',
      message: expect.stringMatching(/path\.not-writable.*no file system hdfs:\/\/10\.255\.255\.1/s) as string,
    });
  });

  test('no snapshot is taken of a READONLY table, since that would hang', async () => {
    const { bench, planned } = await prepareNew();
    await bench.settle(bench.old.cluster.alterTable(TABLE, { readOnly: true }));
    await expect(copy(bench, planned)).rejects.toMatchObject({ code: 'preflight.failed' });
  });

  test('planning writes nothing', async () => {
    const bench = createBench();
    await fillSource(bench);
    bench.calls.length = 0;
    await plan(bench);
    const reads = /^(old|new) (read|find|list|has|is|probePorts|jobs\.probe|files\.(read|list|measure|probeWrite))/;
    expect(bench.calls.filter((call) => !reads.test(call))).toEqual([]);
  });

  test('checkClusters returns the facts of a live cluster, and an error finding for a dead cluster', async () => {
    const bench = createBench();
    bench.decide = ({ cluster }) => (cluster === 'new' ? { kind: 'refused' } : { kind: 'none' });
    const [old, dead] = await bench.run((steps) => steps.checkClusters({}));
    expect(dead).toEqual({ cluster: 'new', facts: [], findings: [expect.objectContaining({ level: 'error' })] });
    expect(old?.facts.length).toBeGreaterThan(8);
  });

  test('a stored request may accept a code that no longer exists, which then accepts nothing', async () => {
    const bench = createBench();
    await fillSource(bench);
    const accepted = ['disk.source-nearly-full'];
    expect((await plan(bench, {}, accepted)).request.acceptWarnings).toContain(accepted[0]);
    bench.old.state.traits.capacityBytes = 100_000;
    bench.old.state.fileSystem.usedBytes = 96_000;
    await expect(plan(bench, {}, accepted)).rejects.toThrow(/To accept the warnings: .*"disk\.nearly-full"/);
  });
});
