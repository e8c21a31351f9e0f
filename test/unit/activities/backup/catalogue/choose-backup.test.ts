import { describe, expect, test } from 'vitest';
import { chooseBackup, requireBackup } from '../../../../../activities/backup/catalogue/choose-backup.ts';
import type { BackupState, Catalogue } from '../../../../../workflows/contract/backup/record.ts';
import { filesOf, stateOf, tableOf, toId } from './catalogue-fixture.ts';

const of = (...backups: BackupState[]): Catalogue => ({ backups, damaged: [] });
const idOf = (answer: ReturnType<typeof chooseBackup>): string =>
  'chosen' in answer ? answer.chosen.record.id : answer.why;
const partial = { failed: [{ table: 'shop:b', code: 'job.failed', message: 'm' }] };

const catalogue = of(
  stateOf(toId(1), { endMs: 1_000, tags: { env: 'live' } }),
  stateOf(toId(2), { endMs: 2_000, set: 'weekly', tables: [tableOf(filesOf(toId(2), 'shop:items'))] }),
  stateOf(toId(3), { endMs: 3_000 }),
  stateOf(toId(4), { endMs: 4_000, ...partial }),
  stateOf(toId(5), { endMs: 5_000, state: { damaged: ['archive/f'] } }),
  stateOf(toId(6), { endMs: 6_000, state: { expiringSince: '2026-11-21T08:00:00.000Z' } }),
);

describe('chooseBackup', () => {
  test.each([
    ['nothing', {}, toId(3)],
    ['a set', { set: 'weekly' }, toId(2)],
    ['a tag', { tags: { env: 'live' } }, toId(1)],
    ['a pattern', { tables: ['shop:it*'] }, toId(2)],
    ['an id', { backup: toId(1) }, toId(1)],
    ['a table that a partial backup contains', { tables: ['shop:orders'] }, toId(4)],
    ['the id of a partial backup', { backup: toId(4) }, toId(4)],
  ])('given %s, chooses the newest usable backup that matches', (_what, wish, id) => {
    expect(idOf(chooseBackup(catalogue, wish))).toBe(id);
  });
});

describe('a root that several clusters share', () => {
  const backupOf = (number: number, name: string, state = {}) =>
    stateOf(toId(number), { endMs: number, cluster: { name, clusterId: name, version: '2.6.1' }, state });
  const two = of(backupOf(1, 'old'), backupOf(2, 'new'));
  const choose = (from: Catalogue, clusterId: string, more = {}) => idOf(chooseBackup(from, { clusterId, ...more }));

  test('chooses the backup of the same cluster, and does not fall back to another cluster if it is damaged', () => {
    expect([choose(two, 'old'), choose(two, 'new')]).toEqual([toId(1), toId(2)]);
    const damaged = of(backupOf(1, 'old', { damaged: ['f'] }), backupOf(2, 'new'));
    expect(choose(damaged, 'old')).toContain('no complete, undamaged backup');
  });

  test('a cluster without backups gets that of the only other cluster, but must name an ID if there are more', () => {
    expect(choose(of(two.backups[0]!), 'lab')).toBe(toId(1));
    const refused = () => requireBackup(two, { clusterId: 'lab' });
    const message = expect.stringMatching(/^set nightly of new, .* of another cluster, new: to take it, name its ID/);
    expect(refused).toThrow(
      expect.objectContaining({ problems: expect.arrayContaining([{ field: toId(2), message }]) }),
    );
    expect(choose(two, 'lab', { backup: toId(2) })).toBe(toId(2));
  });
});

describe('a backup whose last drill found a difference', () => {
  const drill = { cluster: 'lab', startedAt: '', finishedAt: '2026-11-21T09:00:00Z', restoreMs: 1, bytes: 1 };
  const lastDrill = { ...drill, result: 'different' as const, differences: ['shop:orders: 1 cell'] };
  const doubtful = of(stateOf(toId(1), { endMs: 1_000 }), stateOf(toId(2), { endMs: 2_000, state: { lastDrill } }));

  test('is skipped when the newest backup is chosen', () => {
    expect(idOf(chooseBackup(doubtful, {}))).toBe(toId(1));
    expect(() => requireBackup(of(doubtful.backups[1]!), {})).toThrow(/no complete, undamaged backup/);
  });

  test('can still be chosen by its ID', () => {
    expect(idOf(chooseBackup(doubtful, { backup: toId(2) }))).toBe(toId(2));
  });

  test('a damaged backup can be chosen by its ID only with evenDamaged, as a drill does', () => {
    expect(idOf(chooseBackup(catalogue, { backup: toId(5), evenDamaged: true }))).toBe(toId(5));
    expect(idOf(chooseBackup(catalogue, { backup: toId(5) }))).toContain('damaged');
  });
});

describe('requireBackup', () => {
  test('refuses a damaged backup that is named by ID, and suggests the newest undamaged backup', () => {
    const refused = () => requireBackup(catalogue, { backup: toId(5) });
    expect(refused).toThrow(expect.objectContaining({ code: 'backup.damaged' }));
    expect(refused).toThrow(/archive\/f.*The newest undamaged backup is 20261121T000003Z-run3/);
  });

  test('refuses a backup whose record cannot be read, and names the path of the record', () => {
    const damaged = [{ id: toId(9), path: 'hdfs://x/record.json', why: 'no JSON' }];
    const refused = () => requireBackup({ ...catalogue, damaged }, { backup: toId(9) });
    expect(refused).toThrow(expect.objectContaining({ code: 'backup.damaged' }));
    expect(refused).toThrow(/hdfs:\/\/x\/record.json: no JSON/);
  });

  test('refuses an unknown ID, and lists the available backups as problems', () => {
    const refused = () => requireBackup(catalogue, { backup: toId(8) });
    const choice = { field: toId(3), message: expect.stringContaining('can be used') };
    expect(refused).toThrow(
      expect.objectContaining({ code: 'backup.unknown', problems: expect.arrayContaining([choice]) }),
    );
  });

  test('says that the root has no backups if it is empty', () => {
    expect(() => requireBackup(of(), { set: 'nightly' })).toThrow(/of set nightly: the root has none/);
  });
});
