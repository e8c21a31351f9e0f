import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { REQUESTS } from '../../../workflows/contract/both/requests.ts';
import { judgeSet } from '../../../workflows/contract/backup/judge-set.ts';
import type * as workflows from '../../../workflows/index.ts';
import { readValues } from '../../model/model-fixture.ts';
import { loadStored } from '../../releases/load-stored.ts';
import { readSeals } from '../../releases/seals.ts';
import { CHECKSUMS, listChecksums, readStored, sha256, STORED_FOLDER } from '../../releases/stored-data.ts';
import { createBackupStory, PLACE } from '../../schedules/harness/backup-story.ts';
import { type Release, RELEASES } from '../../support/releases.ts';

type Workflows = typeof workflows;

/** Today's workflows and steps over what the release has left, from the moment at which it stopped. */
async function open(version: Release) {
  const story = await createBackupStory(2);
  await story.clock.runFor(readStored(version).writtenAtMs - story.clock.nowMs());
  const stored = await story.settle(loadStored(version, story.old.state));
  const run = <T extends keyof Workflows>(type: T, input: object) =>
    story.run<Awaited<ReturnType<Workflows[T]>>>(type, input);
  const inputOf = (type: string) =>
    stored.schedules.find(({ action }) => action.workflowType === type)!.action.args![0];
  return {
    ...story,
    ...stored,
    run,
    target: story.old.state.findCluster('zk-new:2181:/hbase')!,
    runScheduled: <T extends keyof Workflows>(type: T) => run(type, inputOf(type) as object),
    clean: (runId: string, more = {}) => run('cleanRun', { runId, force: true, ...more }),
    read: async (table: string, row: string) => (await story.settle(readValues(story.old.cluster, table, row)))[0],
    listIds: async () => (await run('listBackups', PLACE)).backups.map(({ id }) => id),
  };
}

test('every release has stored data', () => {
  expect(readdirSync(STORED_FOLDER).filter((name) => name !== 'backups.yaml')).toEqual(Object.keys(RELEASES));
});

describe.each(Object.keys(RELEASES) as Release[])('what %s has stored', { timeout: 120_000 }, (version) => {
  test('is unchanged', () => {
    const folder = path.join(STORED_FOLDER, version);
    const checksums = readFileSync(path.join(folder, CHECKSUMS), 'utf8');
    expect(listChecksums(folder)).toBe(checksums);
    expect(sha256(checksums)).toBe(readSeals()[version]);
  });

  test('is listed, shown and audited with every value that the release itself gave', async () => {
    const { run, answers, backups, listIds } = await open(version);
    for (const [type, { input, result }] of Object.entries(answers)) {
      expect(await run(type as keyof Workflows, input), type).toMatchObject(toComparable(result));
    }
    expect(await listIds()).toEqual([backups.kept, backups.middle, backups.older, backups.newest]);
  });

  test('verifies, and a lost file is found', async () => {
    const { run, backups, old } = await open(version);
    const verify = () => run('verifyBackup', { ...PLACE, backup: backups.newest, by: 'test' });
    expect(await verify()).toMatchObject({ files: 4, damaged: [] });
    const { nodes } = old.state.fileSystem;
    nodes.delete([...nodes.keys()].find((file) => file.startsWith('/backups/archive/data/shop/b/'))!);
    expect((await verify()).damaged).toEqual([expect.stringContaining('shop/b')]);
  });

  test('a damaged block is found by a verify and stops a restore, with or without digests', async () => {
    const { run, backups, old } = await open(version);
    for (const [file, node] of old.state.fileSystem.nodes)
      if (file.startsWith('/backups/archive/data/shop/b/')) node.isRotten = true;
    const named = { ...PLACE, backup: backups.newest };
    await expect(run('restoreTables', { ...named, cluster: 'new' })).rejects.toThrow(/is damaged: shop:b/);
    expect((await run('verifyBackup', named)).damaged).toContainEqual(expect.stringContaining('has a damaged block'));
  });

  test('fails its drill when a value in a file has changed, and its length has not', async () => {
    const { run, backups, old } = await open(version);
    const drill = () => run('testRestore', { ...PLACE, cluster: 'new', backup: backups.newest });
    expect(await drill()).toMatchObject({ result: 'equal' });
    for (const [file, node] of old.state.fileSystem.nodes) {
      if (!file.startsWith('/backups/archive/data/shop/b/')) continue;
      node.payload = (node.payload as object[]).map((cell) => ({ ...cell, value: 'ee' }));
    }
    await expect(drill()).rejects.toThrow(/(differs from its record|is damaged): shop:b/);
  });

  test('has a status, with its proof and its archive', async () => {
    const { run, backups, clock } = await open(version);
    const catalogue = await run('listBackups', PLACE);
    const archive = await run('listInstants', { ...PLACE, set: 'shop' });
    const question = { set: 'shop', cluster: 'old', catalogue, archive, nowMs: clock.nowMs() };
    expect(judgeSet({ ...question, objective: { provenMs: 60_000 } })).toMatchObject({
      level: 'warn',
      problems: [{ code: 'unproven' }],
      lastComplete: { id: backups.newest },
      lastProven: { id: backups.kept },
      archive: { gaps: 0, wals: 1 },
    });
  });

  test('restores a backup, an instant and the chain of exports', async () => {
    const { run, read, backups, instantMs } = await open(version);
    await run('restoreTables', { ...PLACE, backup: backups.kept, as: { suffix: '_kept' } });
    expect([await read('shop:a_kept', '10'), await read('shop:b_kept', '20')]).toEqual(['01', 'bb']);

    const to = new Date(instantMs).toISOString();
    const report = await run('restoreTables', { ...PLACE, set: 'shop', to, as: { suffix: '_then' } });
    expect([await read('shop:a_then', '10'), await read('shop:a_then', '90')]).toEqual(['05', 'aa']);
    expect(report.backupId).toBe(backups.newest);
    expect(report.replayed).toMatchObject({ wals: 1, edits: 8, editsByTable: { 'shop:a': 7, 'shop:b': 1 } });

    await run('importTables', { ...PLACE, chain: 'shop', as: { suffix: '_in' } });
    expect([await read('shop:a_in', '10'), await read('shop:b_in', '20')]).toEqual(['06', 'bb']);
  });

  test('restores after the root was copied to another folder', async () => {
    const { run, read, old, target, backups } = await open(version);
    for (const [file, node] of old.state.fileSystem.nodes) {
      if (file.startsWith('/backups/')) target.fileSystem.nodes.set(file.replace('/backups/', '/cold/'), node);
    }
    for (const file of old.state.fileSystem.nodes.keys()) {
      if (file.startsWith('/backups/')) old.state.fileSystem.nodes.delete(file);
    }
    await run('restoreTables', { cluster: 'old', root: 'cold', backup: backups.newest, as: { suffix: '_moved' } });
    expect(await read('shop:a_moved', '10')).toBe('04');
  });

  test('has schedule inputs that are valid requests', () => {
    const { schedules } = readStored(version);
    const types = schedules.map(({ action }) => action.workflowType as keyof typeof REQUESTS);
    expect(types.toSorted()).toEqual(['archiveWals', 'backUpTables', 'expireBackups', 'testRestore', 'watchBackups']);
    const parsed = schedules.map(({ action }, i) => [types[i], REQUESTS[types[i]!].parse(action.args![0])]);
    expect(Object.fromEntries(parsed)).toMatchObject({
      archiveWals: { request: { set: 'shop', windowMs: 3_600_000 } },
      backUpTables: { request: { set: 'shop', digests: true, owner: 'shop-team', tags: { tier: 'gold' } } },
      expireBackups: { request: { set: 'shop', keep: { last: 1 } } },
      testRestore: { request: { set: 'shop', cluster: 'new' } },
      watchBackups: { request: { sets: [{ to: ['on-call'], objective: { provenMs: 3_600_000 } }] } },
    });
  });

  test('is drilled, continued and expired by those inputs, once the lease of the lost backup is cleaned', async () => {
    const { run, runScheduled, clean, listIds, backups, runs } = await open(version);
    const drill = await runScheduled('testRestore');
    expect(drill).toMatchObject({ result: 'equal' });
    const { backupId } = await runScheduled('backUpTables');
    expect((await run('listBackups', PLACE)).holders).toMatchObject([{ runId: runs.backup, mode: 'export' }]);
    expect((await clean(runs.backup)).settled).toMatchObject([{ kind: 'root-lease' }]);
    const { expired } = await runScheduled('expireBackups');
    expect(expired).toEqual([backups.newest]);
    // One is protected, one has the newest proof, and one is the base of the archived WALs.
    expect(await listIds()).toEqual([backups.kept, backups.middle, backups.older, backupId]);
    for (const backup of await listIds()) {
      expect(await run('verifyBackup', { ...PLACE, backup, by: 'test' })).toMatchObject({ damaged: [] });
    }
    expect((await run('auditBackups', PLACE)).unread).toEqual([]);
  });

  test('has run records by which `clean` undoes a migration before its mark, and completes one past it', async () => {
    const { run, clean, runs, old, target } = await open(version);
    const found = (await run('findLeaks', {})).map((one) => one.run.runId);
    expect(found).toEqual(expect.arrayContaining(Object.values(runs)));
    const describeTable = (table: string) => {
      const { readOnly, families } = old.state.tables.get(table)!;
      return { readOnly, scope: families.get('d')!.scope, isOnTarget: target.tables.has(table) };
    };
    expect(describeTable('carts')).toEqual({ readOnly: true, scope: 1, isOnTarget: true });

    for (const runId of [runs.atGate, runs.fenced]) {
      expect(await clean(runId, { dropTargetTables: true })).toMatchObject({ outcome: 'undone', leaks: [] });
    }
    expect(await clean(runs.pastMark)).toMatchObject({ outcome: 'completed', leaks: [] });

    expect(describeTable('orders')).toEqual({ readOnly: false, scope: 0, isOnTarget: false });
    expect(describeTable('carts')).toEqual({ readOnly: false, scope: 0, isOnTarget: false });
    expect(describeTable('invoices')).toMatchObject({ readOnly: true, isOnTarget: true });
    const left = [old.state, target].flatMap(({ peers, tables, fileSystem }) => [
      ...peers.keys(),
      ...tables.keys(),
      ...fileSystem.nodes.keys(),
    ]);
    const ofMigrations = new RegExp([runs.atGate, runs.fenced, runs.pastMark, '/claims/'].join('|'));
    expect(left.filter((name) => ofMigrations.test(name))).toEqual([]);
  });
});

/** Texts for people may change from one release to the next, and the lease was taken after the answers. */
function toComparable(answer: object): object {
  return JSON.parse(
    JSON.stringify(answer, (key, value) =>
      ['detail', 'message', 'endsBy', 'holders'].includes(key) ? undefined : value,
    ),
  );
}
