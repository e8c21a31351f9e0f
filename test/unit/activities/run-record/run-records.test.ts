import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../../../activities/digest.ts';
import type { HBaseCluster } from '../../../../activities/hbase/cluster.ts';
import { changeOrder, toHold } from '../../../../activities/migration/hold/orders.ts';
import { createRecordPaths, decodePathName, encodePathName } from '../../../../activities/run-record/record-paths.ts';
import { createRunRecords } from '../../../../activities/run-record/run-records.ts';
import type { MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';
import { createMemoryFiles } from '../../../support/memory-files.ts';

function planOf(runId: string, tables: string[]): MigrationPlan {
  const plan = {
    formatVersion: 1,
    runId,
    workflowId: `workflow-${runId}`,
    peerId: `thb_${runId}`,
    markerTable: `thb_${runId}_marker`,
    tables: tables.map((table) => ({ table, snapshot: `thb_${runId}_t` })),
  };
  return { ...plan, digest: digestOf(plan) } as unknown as MigrationPlan;
}

async function createRecords() {
  const files = createMemoryFiles();
  const cluster = { name: 'old', files } as unknown as HBaseCluster;
  return { files, records: await createRunRecords({ cluster, stateDir: '/state', nowMs: () => 0 }) };
}

async function openRun(records: Awaited<ReturnType<typeof createRecords>>['records'], plan: MigrationPlan) {
  const record = records.of(plan.runId);
  await record.create(plan);
  return record;
}

/** Each request takes a turn of the event loop, as each takes a round trip in the world. */
function countRequests(files: ReturnType<typeof createMemoryFiles>) {
  const seen = { list: 0, read: 0, create: 0, mostAtOnce: 0 };
  let open = 0;
  const counted = <A extends unknown[], R>(kind: 'list' | 'read' | 'create', ask: (...args: A) => Promise<R>) => {
    return async (...args: A): Promise<R> => {
      seen[kind] += 1;
      open += 1;
      seen.mostAtOnce = Math.max(seen.mostAtOnce, open);
      await new Promise((resolve) => setImmediate(resolve));
      open -= 1;
      return ask(...args);
    };
  };
  Object.assign(files, {
    list: counted('list', files.list),
    read: counted('read', files.read),
    create: counted('create', files.create),
  });
  return { seen };
}

describe('keepFirst', () => {
  test('returns the first value on every later call, and is removed with the record', async () => {
    const { files, records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    expect(await record.keepFirst('counters', async () => ({ rs1: 5 }))).toEqual({ rs1: 5 });
    expect(await record.keepFirst('counters', async () => ({ rs1: 9 }))).toEqual({ rs1: 5 });
    expect(await record.readNotes()).toEqual([]);
    await record.close('completed');
    expect([...files.contents.keys()]).toEqual([]);
  });
});

describe('claims', () => {
  test("a table claimed by another run is refused with that run's name, and own claims are rolled back", async () => {
    const { files, records } = await createRecords();
    await (await openRun(records, planOf('run001', ['shop:b']))).claimTables(['shop:b']);
    const second = await openRun(records, planOf('run002', ['shop:a', 'shop:b']));
    const failure = await second.claimTables(['shop:a', 'shop:b']).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: 'run.claimed', message: expect.stringContaining('workflow-run001') });
    expect([...files.contents.keys()].filter((path) => path.includes('/claims/'))).toEqual([
      '/state/claims/shop~3ab.json',
    ]);
  });

  test('a retry accepts the claims of its own run', async () => {
    const { records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    await record.claimTables(['t']);
    await expect(record.claimTables(['t'])).resolves.toBeUndefined();
  });

  test('many tables are claimed in parallel after one listing, and a retry creates only missing claims', async () => {
    const { files, records } = await createRecords();
    const tables = Array.from({ length: 60 }, (_, at) => `t${at}`);
    const record = await openRun(records, planOf('run001', tables));
    await record.claimTables(tables.slice(0, 20));
    const { seen } = countRequests(files);
    await record.claimTables(tables);
    // Of reads one is that of the run's record.
    expect(seen).toMatchObject({ list: 1, read: 21, create: 40 });
    expect(seen.mostAtOnce).toBeGreaterThan(4);
    expect(seen.mostAtOnce).toBeLessThanOrEqual(8);
    expect([...files.contents.keys()].filter((path) => path.includes('/claims/'))).toHaveLength(60);
  });

  test('if two runs claim the same tables at once, one gets them all and the other leaves no claim', async () => {
    const { files, records } = await createRecords();
    const tables = Array.from({ length: 30 }, (_, at) => `t${at}`);
    countRequests(files);
    const runs = await Promise.all(['run001', 'run002'].map((id) => openRun(records, planOf(id, tables))));
    const ends = await Promise.allSettled(runs.map((record) => record.claimTables(tables)));
    expect(ends.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
    const winner = ends[0]?.status === 'fulfilled' ? 'run001' : 'run002';
    const claims = [...files.contents].filter(([path]) => path.includes('/claims/'));
    expect(claims.map(([, text]) => (JSON.parse(text) as { runId: string }).runId)).toEqual(tables.map(() => winner));
  });

  test('a damaged claim still reserves the table, and the error names its path', async () => {
    const { files, records } = await createRecords();
    files.contents.set('/state/claims/t.json', '{');
    const record = await openRun(records, planOf('run001', ['t']));
    const failure = await record.claimTables(['t']).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: 'run.claimed', message: expect.stringContaining('/state/claims/t.json') });
  });

  test('closing a run releases only its own claims, and removes its record', async () => {
    const { files, records } = await createRecords();
    await (await openRun(records, planOf('run001', ['a']))).claimTables(['a']);
    const second = await openRun(records, planOf('run002', ['b']));
    await second.claimTables(['b']);
    await second.close('undone');
    await second.close('undone');
    expect([...files.contents.keys()].toSorted()).toEqual(['/state/claims/a.json', '/state/runs/run001/plan.json']);
  });
});

const PEER = { id: 'thb_run001', clusterKey: 'zk:2181:/hbase', tables: [] };

describe('notes', () => {
  test('a second note on a subject keeps and returns the old value of the first', async () => {
    const { records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    const first = { table: 'shop:t', scopes: { cf: 0 } };
    await record.note('scope', 'shop:t', first);
    expect(await record.note('scope', 'shop:t', { table: 'shop:t', scopes: { cf: 1 } })).toEqual(first);
    expect(await record.readNotes()).toMatchObject([{ kind: 'scope', subject: 'shop:t', value: first }]);
  });

  test('a damaged note is reported with its subject, not dropped', async () => {
    const { files, records } = await createRecords();
    files.contents.set('/state/runs/run001/notes/peer/thb_1.json', 'x');
    const notes = await records.of('run001').readNotes();
    expect(notes).toMatchObject([{ kind: 'peer', subject: 'thb_1', value: { damaged: expect.any(String) } }]);
    await expect(records.of('run001').note('peer', 'thb_1', PEER)).rejects.toMatchObject({ code: 'hdfs.failed' });
  });

  test('a removed note is gone, and removing it again is no error', async () => {
    const { records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    await record.note('peer', 'p', PEER);
    await record.removeNote('peer', 'p');
    await record.removeNote('peer', 'p');
    expect(await record.readNotes()).toEqual([]);
  });

  test('a note that arrives after the record was closed fails, and does not re-create the record', async () => {
    const { files, records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    await record.close('undone');
    await expect(record.note('peer', 'late', PEER)).rejects.toMatchObject({ code: 'hbase.not-found' });
    await expect(record.keepFirst('counters', async () => 1)).rejects.toMatchObject({ code: 'hbase.not-found' });
    expect([...files.contents.keys()]).toEqual([]);
  });
});

describe('the mark', () => {
  test('the first of two competing decisions wins, and both callers get it as the result', async () => {
    const { records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    expect(await record.setMark(1, 'unfence', 'guard')).toMatchObject({ decision: 'unfence', by: 'guard' });
    expect(await record.setMark(1, 'cut-over', 'workflow')).toMatchObject({ decision: 'unfence', by: 'guard' });
    expect(await record.readMark(2)).toBeUndefined();
  });

  test('cannot be set after the record of the run was removed', async () => {
    const { records } = await createRecords();
    const record = await openRun(records, planOf('run001', ['t']));
    await record.close('completed');
    await expect(record.setMark(1, 'unfence', 'workflow')).rejects.toMatchObject({ code: 'hbase.not-found' });
    expect(await record.exists()).toBe(false);
  });

  test('cannot be set if its file is damaged', async () => {
    const { files, records } = await createRecords();
    files.contents.set('/state/runs/run001/mark-1.json', '{"decision":"maybe"}');
    await expect(records.of('run001').setMark(1, 'cut-over', 'w')).rejects.toMatchObject({ code: 'hdfs.failed' });
  });
});

describe('list', () => {
  test('summarizes a run from its record alone', async () => {
    const { records } = await createRecords();
    const plan = planOf('run001', ['t']);
    const record = await openRun(records, plan);
    await record.claimTables(['t']);
    await record.note('peer', 'thb_run001', PEER);
    await record.setMark(2, 'unfence', 'guard');
    expect(await records.list()).toMatchObject([
      { runId: 'run001', workflowId: 'workflow-run001', plan, claims: ['t'], marks: [{ epoch: 2 }], cluster: 'old' },
    ]);
  });

  test('lists a run without its plan if the plan was changed by hand', async () => {
    const { files, records } = await createRecords();
    await openRun(records, planOf('run001', ['t']));
    const path = '/state/runs/run001/plan.json';
    files.contents.set(path, (files.contents.get(path) ?? '').replace('"t"', '"other"'));
    const [run] = await records.list();
    expect(run).toMatchObject({ runId: 'run001', notes: [] });
    expect(run?.plan).toBeUndefined();
  });

  test('lists a claim under its run even if the record is missing', async () => {
    const { files, records } = await createRecords();
    await (await openRun(records, planOf('run001', ['t']))).claimTables(['t']);
    files.contents.delete('/state/runs/run001/plan.json');
    expect(await records.list()).toMatchObject([{ runId: 'run001', workflowId: 'workflow-run001', claims: ['t'] }]);
  });

  test('another plan cannot be opened under the same run ID', async () => {
    const { records } = await createRecords();
    await openRun(records, planOf('run001', ['t']));
    await expect(openRun(records, planOf('run001', ['u']))).rejects.toMatchObject({ code: 'run.claimed' });
  });
});

describe('encodePathName', () => {
  test('gives different names different paths, and short names can be decoded', async () => {
    await fc.assert(
      fc.property(fc.string(), fc.string(), (a, b) => {
        expect(encodePathName(a) === encodePathName(b)).toBe(a === b);
        expect(encodePathName(a)).toMatch(/^[A-Za-z0-9_~-]{0,255}$/);
        if (encodePathName(a).length < 200) expect(decodePathName(`${encodePathName(a)}.json`)).toBe(a);
      }),
    );
  });

  test('truncates long names but keeps them distinct', () => {
    const long = `${'x'.repeat(300)}:`;
    expect(encodePathName(`${long}a`)).not.toBe(encodePathName(`${long}b`));
    expect(encodePathName(long).length).toBeLessThanOrEqual(200);
  });
});

test('list: a job that was started is named once', async () => {
  const { files, records } = await createRecords();
  await openRun(records, planOf('r1', []));
  const folder = createRecordPaths('/state').jobs('r1');
  for (const name of ['copy~t~1', 'copy~t~1.launched', '.copy~t~2.draft'])
    await files.create(`${folder}/${name}`, '{}');
  expect(await records.list()).toMatchObject([{ jobs: ['copy~t~1'] }]);
});

describe('the record of a hold', () => {
  const JAR = '/state/runs/h00001/hold.jar';
  const content = {
    formatVersion: 1,
    runId: 'h00001',
    workflowId: 'w',
    tables: [],
    hold: { firstRunId: 'a' },
  } as const;
  const plan = { ...content, digest: digestOf(content) };

  async function createHold() {
    const { files, records } = await createRecords();
    const record = records.of(plan.runId);
    const hold = toHold({ cluster: { files } as unknown as HBaseCluster, record });
    await record.create(plan);
    await files.create(JAR, 'classes');
    await files.create(`${JAR}.draft`, 'cla');
    await record.note('hold', 'orders', { table: 'orders' });
    for (const mark of ['/mark-1.json', undefined]) await changeOrder(hold, () => ({ mark }));
    return { files, records, record, hold };
  }

  test('leaves only its jar when closed, is then not listed as a run, and can be created again', async () => {
    const { files, records, record } = await createHold();
    await record.close('completed');
    await record.close('completed');
    expect([[...files.contents.keys()], await records.list(), await record.exists()]).toEqual([[JAR], [], false]);
    await record.create(plan);
    expect(await records.list()).toMatchObject([{ runId: plan.runId, notes: [] }]);
  });

  test('refuses orders and notes that arrive after it was closed', async () => {
    const { record, hold } = await createHold();
    await record.close('completed');
    await expect(changeOrder(hold, () => ({ mark: '/mark-2.json' }))).rejects.toThrow('is gone');
    await expect(record.note('hold', 'orders', { table: 'orders' })).rejects.toThrow('is gone');
  });

  test('stays recognisable as a hold, and never exposes an older order, at any point of its closing', async () => {
    const { files, records, record } = await createHold();
    const { remove } = files;
    files.remove = async (path, options) => {
      const orders = [...files.contents.keys()].filter((name) => name.includes('/order-'));
      expect(orders.toSorted().at(-1) ?? 'none').toMatch(/order-000002|none/);
      expect(await records.list()).toMatchObject([{ hold: content.hold }]);
      return remove(path, options);
    };
    await record.close('completed');
    expect([...files.contents.keys()]).toEqual([JAR]);
  });
});
