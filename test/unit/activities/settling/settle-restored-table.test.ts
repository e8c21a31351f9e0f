import { toKeptCommand } from '../../../support/kept.ts';
import { describe, expect, test } from 'vitest';
import { receiveTable } from '../../../../activities/restoring/receive-table.ts';
import { keepStage } from '../../../../activities/restoring/replaced-table.ts';
import { auditLeaks } from '../../../../activities/steps/run/audit-leaks.ts';
import type { RestoredTableNote } from '../../../../activities/run-record/note-values.ts';
import { readValues, toQuota } from '../../../model/model-fixture.ts';
import { createStepsFixture, replaceVerbs, RUN_ID, type StepsFixture, TABLE } from '../steps/steps-fixture.ts';
import { note, notesOf, settle } from './settle-support.ts';

const FAILSAFE = `thb_${RUN_ID}_failsafe_shop_orders`;
const OLD = 'aa';
const RESTORED = 'bb';

const noteRestored = (
  fixture: StepsFixture,
  before: 'absent' | 'exists',
  enabledBefore = true,
  limits: RestoredTableNote['limits'] = {},
) =>
  note(fixture, 'old', {
    kind: 'restored-table',
    subject: TABLE,
    value: { table: TABLE, before, enabledBefore, failsafe: FAILSAFE, limits },
  });

/** Overwritten and not yet enabled, with what it was in the failsafe. */
async function overwrite(fixture: StepsFixture): Promise<void> {
  const { cluster } = fixture.old;
  fixture.write('10', OLD);
  await noteRestored(fixture, 'exists');
  await fixture.settle(cluster.disableTable(TABLE));
  await fixture.settle(cluster.takeSnapshot(FAILSAFE, TABLE));
  await fixture.settle(cluster.enableTable(TABLE));
  fixture.write('10', RESTORED);
  await fixture.settle(cluster.disableTable(TABLE));
}

const read = async ({ old }: StepsFixture) => (await readValues(old.cluster, TABLE, '10'))[0];
const isEnabled = async ({ old }: StepsFixture) => (await old.cluster.readTable(TABLE))?.enabled;
const snapshots = async ({ old }: StepsFixture) => (await old.cluster.listSnapshots()).map(({ name }) => name);

describe('settleNotes: what a restore has published', () => {
  test('a table that the run created is dropped by the undo, and kept by the completion', async () => {
    const fixture = await createStepsFixture();
    await noteRestored(fixture, 'absent');
    await settle(fixture, 'restored-table', { outcome: 'completed' });
    expect(await isEnabled(fixture)).toBe(true);
    await noteRestored(fixture, 'absent');
    await settle(fixture, 'restored-table');
    expect(await isEnabled(fixture)).toBeUndefined();
  });

  test.each([
    ['only imported cells', { timestampMs: 5 }, []],
    ["a client's write", {}, [`thb_${RUN_ID}_failsafe_undone-shop_imported_`]],
  ])('the undo of an import keeps no more than it must of a new table with %s', async (_, stamp, kept) => {
    const fixture = await createStepsFixture();
    const { cluster } = fixture.old;
    const table = 'shop:imported';
    const readSpec = async () => ({ families: [{ name: 'd' }], splitKeys: [] });
    await fixture.withRecord('old', (record) =>
      receiveTable({ runId: RUN_ID, table, isNew: true, gets: {} }, { cluster, record }, readSpec),
    );
    fixture.old.mutate(table, { row: '10', family: 'd', qualifier: '71', type: 'put', value: RESTORED, ...stamp });
    await settle(fixture, 'restored-table');
    expect(await cluster.readTable(table)).toBeUndefined();
    const left = await snapshots(fixture);
    expect(left).toEqual(kept.map((name) => expect.stringContaining(name)));
    for (const snapshot of left) {
      await fixture.settle(cluster.cloneSnapshot(snapshot, table));
      expect(await readValues(cluster, table, '10')).toEqual([RESTORED]);
      expect(await cluster.readTable(table)).toMatchObject({ readOnly: false });
    }
  });

  test('the undo brings back an overwritten table, and deletes the failsafe', async () => {
    const fixture = await createStepsFixture();
    await overwrite(fixture);
    await settle(fixture, 'restored-table');
    expect([await read(fixture), await isEnabled(fixture), await snapshots(fixture)]).toEqual([OLD, true, []]);
    expect(await notesOf(fixture, 'old', 'restored-table')).toEqual([]);
  });

  test('no crash can replay the writes that the undo has discarded, also if its first attempt dies', async () => {
    const fixture = await createStepsFixture();
    const findReplaying = () => fixture.old.cluster.findReplayingServers([TABLE], 0);
    await overwrite(fixture);
    await fixture.withRecord('old', (record) => keepStage(record, TABLE, 'replaced'));
    fixture.link.decide = ({ verb }) => ({ kind: verb === 'rollWals' ? 'refused' : 'none' });
    await expect(settle(fixture, 'restored-table')).rejects.toThrow('rollWals');
    expect([await read(fixture), await isEnabled(fixture), (await findReplaying()).length]).toEqual([OLD, true, 1]);
    fixture.link.decide = () => ({ kind: 'none' });
    await settle(fixture, 'restored-table');
    expect(await findReplaying()).toEqual([]);
  });

  test('the undo names a server that has stopped meanwhile', async () => {
    const fixture = await createStepsFixture();
    await overwrite(fixture);
    await fixture.withRecord('old', (record) => keepStage(record, TABLE, 'replaced'));
    await fixture.withRecord('old', (record) => record.keepFirst('servers at the undo', async () => ['gone']));
    const { kept } = await settle(fixture, 'restored-table');
    expect(kept.at(-1)?.why).toMatch(/^gone stopped during the undo.* into shop:orders/);
  });

  test('the undo keeps the writes of clients since the restore in a snapshot, and reports it', async () => {
    const fixture = await createStepsFixture();
    const { cluster } = fixture.old;
    await overwrite(fixture);
    await fixture.withRecord('old', (record) => keepStage(record, TABLE, 'replaced'));
    const { kept } = await settle(fixture, 'restored-table');
    const undone = `thb_${RUN_ID}_failsafe_undone-shop_orders`;
    expect(kept).toMatchObject([{ command: toKeptCommand(RUN_ID, `old/snapshot/${undone}`) }]);
    expect([await read(fixture), await isEnabled(fixture)]).toEqual([OLD, true]);
    // Neither the undo of snapshots nor the audit takes it for a leak.
    await settle(fixture, 'snapshot');
    const audit = await fixture.call(auditLeaks, { run: fixture.run, outcome: 'undone' });
    expect(audit.leaks.filter((leak) => leak.includes('undone'))).toEqual([]);
    expect(audit.residues.map(({ command }) => command)).toContain(toKeptCommand(RUN_ID, `old/snapshot/${undone}`));
    await fixture.settle(cluster.disableTable(TABLE));
    await fixture.settle(cluster.restoreSnapshot(undone));
    await fixture.settle(cluster.enableTable(TABLE));
    expect(await read(fixture)).toBe(RESTORED);
  });

  test('the undo brings back a dropped table with its quotas and its group', async () => {
    const fixture = await createStepsFixture();
    const { cluster, state } = fixture.old;
    const quota = toQuota(`table ${TABLE}`);
    state.groups.set('default', []).set('fast', []);
    await noteRestored(fixture, 'exists', true, { quotas: [quota], group: 'fast' });
    await fixture.settle(cluster.disableTable(TABLE));
    await fixture.settle(cluster.takeSnapshot(FAILSAFE, TABLE));
    await fixture.settle(cluster.deleteTable(TABLE));
    await settle(fixture, 'restored-table');
    expect([await isEnabled(fixture), state.quotas, state.groups.get('fast')]).toEqual([true, [quota], [TABLE]]);
  });

  test('a table that HBase cannot restore in place is cloned, and a second attempt leaves the clone alone', async () => {
    const fixture = await createStepsFixture();
    const { state } = fixture.old;
    const grant = { subject: `table ${TABLE}`, user: 'bob', actions: 'R' };
    state.grants.push(grant);
    await overwrite(fixture);
    state.tables.get(TABLE)!.regions[0]!.describedRegion = 'its-parent';
    fixture.link.decide = ({ verb }) => ({ kind: ['restoreSnapshot', 'grant'].includes(verb) ? 'refused' : 'none' });
    await expect(settle(fixture, 'restored-table')).rejects.toThrow('grant: the connection broke');
    expect(await read(fixture)).toBe(OLD);
    fixture.write('10', 'cc');
    fixture.link.decide = () => ({ kind: 'none' });
    await settle(fixture, 'restored-table');
    expect([await read(fixture), state.grants, await snapshots(fixture)]).toEqual(['cc', [grant], []]);
  });

  test('a table that is restored in place keeps its failsafe if it reads files of merged regions', async () => {
    const fixture = await createStepsFixture();
    const { cluster } = fixture.old;
    await overwrite(fixture);
    const merged = { path: 'archive/data/shop/orders/a/d/1', kind: 'reference', isReferred: true };
    const listRegionFolders = async (table) =>
      (await cluster.listRegionFolders(table)).map((folder) => ({ ...folder, references: ['shop=orders=a-1.a'] }));
    replaceVerbs(fixture, { listSnapshotFiles: async () => [merged], listRegionFolders });
    const { kept } = await settle(fixture, 'restored-table');
    expect(kept).toMatchObject([{ why: expect.stringContaining(`${FAILSAFE}: ${TABLE} still reads its files`) }]);
    expect(await snapshots(fixture)).toContain(FAILSAFE);
  });

  test('an interrupted undo does not discard the writes to a table that someone has enabled since', async () => {
    const fixture = await createStepsFixture();
    const { cluster } = fixture.old;
    await overwrite(fixture);
    await fixture.withRecord('old', (record) => keepStage(record, TABLE, 'replaced'));
    fixture.link.decide = ({ verb }) => ({ kind: verb === 'restoreSnapshot' ? 'refused' : 'none' });
    await expect(settle(fixture, 'restored-table')).rejects.toThrow('the connection broke');
    fixture.link.decide = () => ({ kind: 'none' });
    await fixture.settle(cluster.enableTable(TABLE));
    fixture.write('10', 'cc');
    await expect(settle(fixture, 'restored-table')).rejects.toThrow(`disable '${TABLE}'`);
    expect(await read(fixture)).toBe('cc');
    await fixture.settle(cluster.disableTable(TABLE));
    await settle(fixture, 'restored-table');
    expect(await read(fixture)).toBe(OLD);
  });

  test('if a region does not open, the undo fails with its name and keeps the failsafe', async () => {
    const fixture = await createStepsFixture();
    await overwrite(fixture);
    replaceVerbs(fixture, { readTableLocks: async () => [{ table: TABLE, waitsFor: ['region abc is OPENING'] }] });
    await expect(settle(fixture, 'restored-table')).rejects.toMatchObject({
      retryable: false,
      message: expect.stringContaining(`region abc of ${TABLE} does not open`),
    });
    expect(await snapshots(fixture)).toEqual([FAILSAFE]);
  });

  test('a repeated undo does not discard what clients have written since the first', async () => {
    const fixture = await createStepsFixture();
    await overwrite(fixture);
    await settle(fixture, 'restored-table');
    fixture.write('10', 'cc');
    await noteRestored(fixture, 'exists');
    expect(await settle(fixture, 'restored-table')).toEqual({ settled: [], kept: [] });
    expect(await read(fixture)).toBe('cc');
  });

  test('the undo enables a table that the run has only disabled, unless it was disabled before', async () => {
    for (const enabledBefore of [true, false]) {
      const fixture = await createStepsFixture();
      await noteRestored(fixture, 'exists', enabledBefore);
      await fixture.settle(fixture.old.cluster.disableTable(TABLE));
      await settle(fixture, 'restored-table');
      expect(await isEnabled(fixture)).toBe(enabledBefore);
    }
  });

  test('the completion keeps the failsafe, and reports the command that removes it', async () => {
    const fixture = await createStepsFixture();
    await overwrite(fixture);
    await fixture.settle(fixture.old.cluster.enableTable(TABLE));
    const { kept } = await settle(fixture, 'restored-table', { outcome: 'completed' });
    expect(kept.map(({ command }) => command)).toEqual([toKeptCommand(RUN_ID, `old/snapshot/${FAILSAFE}`)]);
    expect([await read(fixture), await snapshots(fixture)]).toEqual([RESTORED, [FAILSAFE]]);
  });

  test('the undo does not restore from an incomplete failsafe, and keeps it', async () => {
    const fixture = await createStepsFixture();
    await overwrite(fixture);
    await fixture.settle(fixture.old.cluster.enableTable(TABLE));
    const { nodes } = fixture.old.state.fileSystem;
    for (const path of nodes.keys()) if (path.startsWith('/hbase/archive/data/shop/')) nodes.delete(path);
    await expect(settle(fixture, 'restored-table')).rejects.toMatchObject({ code: 'hbase.failed' });
    expect([await read(fixture), await isEnabled(fixture), await snapshots(fixture)]).toEqual([
      RESTORED,
      true,
      [FAILSAFE],
    ]);
  });
});

describe('settleNotes: what a drill has made', () => {
  test.each(['completed', 'undone'] as const)('%s: its namespace is dropped with all its tables', async (outcome) => {
    const fixture = await createStepsFixture();
    const namespace = `thb_drill_${RUN_ID}`;
    await note(fixture, 'old', { kind: 'scratch', subject: namespace, value: { namespace } });
    await fixture.settle(fixture.old.cluster.createNamespace(namespace));
    for (const table of ['a', 'b']) {
      const spec = { table: `${namespace}:${table}`, families: [{ name: 'd' }], splitKeys: [] };
      await fixture.settle(fixture.old.cluster.createTable(spec));
    }
    await settle(fixture, 'scratch', { outcome });
    expect(await fixture.old.cluster.listNamespaces()).not.toContain(namespace);
    expect((await fixture.old.cluster.listTables()).filter((table) => table.startsWith('thb_drill'))).toEqual([]);
  });

  test('a namespace whose name lacks the ID of this run is kept, whatever the note says', async () => {
    const fixture = await createStepsFixture();
    await note(fixture, 'old', { kind: 'scratch', subject: 'shop', value: { namespace: 'shop' } });
    expect((await settle(fixture, 'scratch')).kept).toHaveLength(1);
    expect(await fixture.old.cluster.listTables()).toContain(TABLE);
  });
});
