import { WorkflowExecutionAlreadyStartedError } from '@temporalio/client';
import { describe, expect, test } from 'vitest';
import { recordSetMetrics } from '../../../activities/backup/alerts/record-set-metrics.ts';
import { parseInventory } from '../../../activities/inventory/load-inventory.ts';
import { HBaseClient, MigrationClient } from '../../../client/index.ts';
import { judgeSet } from '../../../workflows/contract/backup/judge-set.ts';
import { type Bench, createBench, fillSource, plan } from '../../support/recipe-bench.ts';
import { connectFake } from '../client/fake-temporal.ts';

const REQUEST = { source: 'old', target: 'new', tables: ['orders'], name: 'exit' };

function connect(answers: Record<string, unknown>) {
  const { connected, sent } = connectFake({ answers });
  return { client: new HBaseClient({ client: connected.client }), temporal: connected.client, sent };
}

/** The step's own answer about a source with a nearly full disk, and a target that does not answer. */
function checkClusters() {
  const bench = createBench();
  fillDisk(bench.old);
  bench.decide = ({ cluster }) => (cluster === 'new' ? { kind: 'refused' } : { kind: 'none' });
  return bench.run((steps) => steps.checkClusters({}));
}

function fillDisk({ state }: Bench['old']): void {
  state.traits.capacityBytes = 100_000;
  state.fileSystem.usedBytes = 96_000;
}

describe('a program written against 0.1.0', () => {
  test('resumes with a name instead of an object', async () => {
    const { client, sent } = connect({ resume: 'resumed' });
    expect(await client.resume('migrate-exit', 'ops')).toBe('resumed');
    await client.resume('migrate-exit', { by: 'ops', code: 'rejected' });
    expect(sent.map(({ body }) => body)).toEqual([{ by: 'ops' }, { by: 'ops', code: 'rejected' }]);
  });

  test('gets `run.claimed` for a second start, where a program of 0.2.0 gets `run.active`', async () => {
    const migrateTables = new WorkflowExecutionAlreadyStartedError('started', 'migrate-exit', 'migrateTables');
    const { client, temporal } = connect({ migrateTables });
    await expect(client.startMigration(REQUEST)).rejects.toMatchObject({ code: 'run.claimed', cause: migrateTables });
    const later = new MigrationClient({ client: temporal });
    await expect(later.startMigration(REQUEST)).rejects.toMatchObject({ code: 'run.active' });
  });

  test('gets a row with a level for each fact of a cluster', async () => {
    const rows = await connect({ checkClusters: await checkClusters() }).client.checkClusters();
    const find = (name: string) => rows.filter(({ fact }) => fact === name);
    expect(find('version')).toMatchObject([{ cluster: 'old', level: 'OK', value: expect.stringMatching(/^HBase 2/) }]);
    expect(rows.filter(({ level }) => level !== 'OK')).toMatchObject([
      { cluster: 'old', fact: 'free space', level: 'WARN', fix: expect.stringContaining('Free space') },
      { cluster: 'new', fact: 'connection', level: 'FAILED', value: expect.stringMatching(/^ssh\./) },
    ]);
  });

  test('finds the worst level of each cluster in the answer of `check`, beside the keys of 0.2.0', async () => {
    expect(await checkClusters()).toMatchObject([
      { cluster: 'old', fact: 'free space', level: 'WARN', findings: expect.any(Array), facts: expect.any(Array) },
      { cluster: 'new', fact: 'connection', level: 'FAILED', findings: [{ level: 'error' }], facts: [] },
    ]);
    const healthy = await createBench().run((steps) => steps.checkClusters({ clusters: ['old'] }));
    expect(healthy).toMatchObject([{ cluster: 'old', fact: 'health', level: 'OK' }]);
  });

  test('accepts a nearly full source by its old code, and not a nearly full target', async () => {
    const bench = createBench();
    await fillSource(bench);
    fillDisk(bench.old);
    await expect(plan(bench)).rejects.toThrow('warn disk.nearly-full');
    const { findings } = await plan(bench, {}, ['disk.source-nearly-full']);
    expect(findings).toContainEqual(expect.objectContaining({ code: 'disk.nearly-full', cluster: 'old' }));
    fillDisk(bench.world.member('new'));
    await expect(plan(bench, {}, ['disk.source-nearly-full'])).rejects.toThrow('warn disk.nearly-full: new is');
  });

  test('finds the errors of a set under the level `critical` of the metric', () => {
    const place = { set: 'shop', cluster: 'old', root: 'backups', objective: {} };
    const status = judgeSet({ ...place, catalogue: { backups: [], damaged: [] }, nowMs: 0 });
    const counts: Record<string, number> = {};
    const record = ({ name }: { name: string }, value: number, labels: { level: string }) => {
      if (name === 'temporal_hbase_backup_troubles') counts[labels.level] = value;
    };
    recordSetMetrics({ record } as never, { watched: { ...place, to: [], remindMs: 0 }, status, nowMs: 0 });
    expect(counts).toEqual({ warn: 1, error: 1, critical: 1 });
  });

  test('compares the clusters files of two workers by their digest', () => {
    const digestOf = (host: string, login: string) =>
      parseInventory('clusters.yaml', `clusters:\n  old: { ssh: { host: ${host}, user: ops, ${login} } }\n`).digest;
    expect(digestOf('gw1', 'useAgent: true')).toBe(digestOf('gw1', 'useAgent: true, knownHosts: /etc/hosts'));
    expect(digestOf('gw1', 'useAgent: true')).not.toBe(digestOf('gw2', 'useAgent: true'));
  });
});
