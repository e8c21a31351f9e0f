import { describe, expect, test } from 'vitest';
import { publishRestore } from '../../../../../activities/steps/restore/publish-restore.ts';
import { readValues } from '../../../../model/model-fixture.ts';
import { settle as settleKind } from '../../settling/settle-support.ts';
import { createStepsFixture, RUN_ID, type StepsFixture, TABLE } from '../steps-fixture.ts';

const SNAPSHOT = `thb_${RUN_ID}_shop_orders`;
const RESTORE = {
  root: { name: 'backups', uri: 'hdfs://old:8020/backups' },
  backupId: '20260101T000000Z-a',
  table: {
    table: TABLE,
    from: TABLE,
    exported: SNAPSHOT,
    snapshot: SNAPSHOT,
    sizeBytes: 1,
    hasDigests: false,
    before: 'exists',
    failsafe: `thb_${RUN_ID}_failsafe_shop_orders`,
  },
} as const;

test('publishRestore: a table that someone enables before it is restored is not taken for restored', async () => {
  const fixture = await createStepsFixture();
  const { old, link, run, settle } = fixture;
  fixture.write('10', 'aa');
  await settle(old.cluster.takeSnapshot(SNAPSHOT, TABLE));
  fixture.write('10', 'bb');
  link.decide = ({ verb }) => ({ kind: verb === 'restoreSnapshot' ? 'refused' : 'none' });
  await expect(fixture.call(publishRestore, { run, ...RESTORE })).rejects.toThrow(
    'restoreSnapshot: the connection broke',
  );
  await settle(old.cluster.enableTable(TABLE));
  link.decide = () => ({ kind: 'none' });
  await fixture.call(publishRestore, { run, ...RESTORE });
  expect(await readValues(old.cluster, TABLE, '10')).toEqual(['aa']);
  expect((await old.cluster.readTable(TABLE))?.enabled).toBe(true);
});

const isEnabled = async ({ old }: StepsFixture) => (await old.cluster.readTable(TABLE))?.enabled;

describe('publishRestore: a snapshot that does not exist any more', () => {
  test('is a final failure before the table is disabled', async () => {
    const fixture = await createStepsFixture();
    const restoring = fixture.call(publishRestore, { run: fixture.run, ...RESTORE });
    await expect(restoring).rejects.toMatchObject({ code: 'hbase.not-found' });
    expect(await isEnabled(fixture)).toBe(true);
    expect(await fixture.withRecord('old', (record) => record.readNotes())).toEqual([]);
  });

  test('ends also a restore that had disabled the table, and the undo enables it', async () => {
    const fixture = await createStepsFixture();
    const { old, link, run, settle } = fixture;
    fixture.write('10', 'aa');
    await settle(old.cluster.takeSnapshot(SNAPSHOT, TABLE));
    link.decide = ({ verb }) => ({ kind: verb === 'restoreSnapshot' ? 'refused' : 'none' });
    await expect(fixture.call(publishRestore, { run, ...RESTORE })).rejects.toThrow(
      'restoreSnapshot: the connection broke',
    );
    expect(await isEnabled(fixture)).toBe(false);
    link.decide = () => ({ kind: 'none' });
    await settle(old.cluster.deleteSnapshot(SNAPSHOT));
    await expect(fixture.call(publishRestore, { run, ...RESTORE })).rejects.toMatchObject({ code: 'hbase.not-found' });
    await settleKind(fixture, 'restored-table');
    expect([await isEnabled(fixture), await readValues(old.cluster, TABLE, '10')]).toEqual([true, ['aa']]);
  });
});
