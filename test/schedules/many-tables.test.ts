import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { SimHandle } from '../model/temporal-simulator.ts';
import { listLeft } from '../workflows/backup/backup-site.ts';
import { type BackupStory, createBackupStory, findBroken, PLACE } from './harness/backup-story.ts';
import { collectUnhandled, takeUnhandled } from './harness/unhandled.ts';

beforeAll(collectUnhandled);
afterAll(() => expect(takeUnhandled()).toEqual([]));

const COUNT = 210;
const TABLES = Array.from({ length: COUNT }, (_, index) => `many:t${String(index).padStart(4, '0')}`);
const BACKUP = { ...PLACE, tables: ['many:*'], set: 'many' };
const SNAPSHOTS = { cluster: 'old', tables: ['many:*'], set: 'many' };
const LIMITS = { maxEvents: 50_000_000, maxMs: 48 * 3_600_000 };

async function withTables(): Promise<BackupStory> {
  const story = await createBackupStory(7);
  const { old } = story;
  old.state.namespaces.add('many');
  const families = [{ name: 'd', maxVersions: 1 }];
  await story.settle(Promise.all(TABLES.map((table) => old.cluster.createTable({ table, families, splitKeys: [] }))));
  for (const table of TABLES) put(story, table, '01');
  return story;
}

const put = ({ old }: BackupStory, table: string, value: string) =>
  old.mutate(table, { row: '10', family: 'd', qualifier: '61', type: 'put', value });

let started = 0;
const start = ({ simulator }: BackupStory, type: string, input: unknown): SimHandle =>
  simulator.start(type, { workflowId: `${type}-${(started += 1)}`, input });

async function finish({ clock }: BackupStory, handle: SimHandle) {
  await clock.runUntil(() => handle.outcome() !== undefined, LIMITS);
  return handle.result();
}

/** A query takes no virtual time. The clock must stand meanwhile, since that of an ended run first replays its whole history. */
const readStatus = (handle: SimHandle) => handle.query('status');
const listChildren = ({ simulator }: BackupStory) => simulator.open().filter((id) => id.includes('~'));
const listSnapshots = ({ old, settle }: BackupStory) => settle(old.cluster.listSnapshots());

async function untilSteps(story: BackupStory, step: string, count: number): Promise<void> {
  let seen = 0;
  story.workers.onStep = (type) => void (seen += type.endsWith(step) ? 1 : 0);
  await story.clock.runUntil(() => seen >= count, LIMITS);
}

describe('a run of more than 200 tables', () => {
  test('backs up, drills and restores every table, and its own history has few events for each', async () => {
    const story = await withTables();
    const { old } = story;
    const run = async (type: string, input: unknown) => {
      const handle = start(story, type, input);
      const report = await finish(story, handle);
      // Without children, a table costs 17 events in a backup, and more in the others.
      expect([type, handle.size().events < 400 + 6 * COUNT]).toEqual([type, true]);
      const { tables } = await readStatus(handle);
      expect(tables.map(({ phase }) => phase)).toEqual(TABLES.map(() => 'done'));
      return report;
    };
    const readValues = () => TABLES.map((table) => old.state.tables.get(table).rows.cellsOf('10').at(-1).value);

    expect(await run('backUpTables', { ...BACKUP, digests: true })).toMatchObject({ tables: TABLES, failed: [] });
    const drilled = await run('testRestore', { ...PLACE, set: 'many' });
    expect(drilled).toMatchObject({ result: 'equal', tables: TABLES.map((table) => ({ table, cells: 1 })) });

    for (const table of TABLES) put(story, table, '02');
    expect(readValues()).toEqual(TABLES.map(() => '02'));
    const restored = await run('restoreTables', { ...PLACE, set: 'many', overwrite: true });
    expect(restored.tables).toMatchObject(TABLES.map((table) => ({ table, compared: 'equal' })));
    expect(readValues()).toEqual(TABLES.map(() => '01'));
    const left = listLeft(old).filter((path) => !path.includes('_failsafe_'));
    expect([await findBroken(story), left, story.simulator.open()]).toEqual([[], [], []]);
  });

  test('has a plan that lists the steps of only its first 20 tables', async () => {
    const story = await withTables();
    const { plan, steps } = await finish(
      story,
      start(story, 'planOperation', { type: 'backUpTables', request: BACKUP }),
    );
    expect(plan.tables).toHaveLength(COUNT);
    expect(steps.filter(({ step }) => step === 'takeSnapshot').map(({ table }) => table)).toEqual(TABLES.slice(0, 20));
    expect(steps).toContainEqual(expect.objectContaining({ summary: `the same steps for ${COUNT - 20} more tables` }));
  });

  test('names a table that fails in a child, and keeps the others', async () => {
    const story = await withTables();
    const handle = start(story, 'snapshotTables', SNAPSHOTS);
    await untilSteps(story, 'takeSnapshot', 1);
    const lost = TABLES.at(-1);
    story.old.state.tables.delete(lost);
    await expect(finish(story, handle)).rejects.toMatchObject({ type: 'snapshot.partial' });
    const { tables } = await readStatus(handle);
    expect(tables.filter(({ phase }) => phase !== 'done')).toMatchObject([{ table: lost, phase: 'failed' }]);
    expect(await listSnapshots(story)).toHaveLength(COUNT - 1);
  });

  test('starts no step during a pause, also not in its children', async () => {
    const story = await withTables();
    const handle = start(story, 'snapshotTables', SNAPSHOTS);
    await untilSteps(story, 'takeSnapshot', 10);
    handle.signal('pause', { by: 'ann' });
    await story.clock.runFor(600_000);
    expect(listChildren(story)).toHaveLength(8);
    expect((await listSnapshots(story)).length).toBeLessThan(30);
    handle.signal('resume', { by: 'ann' });
    expect((await finish(story, handle)).snapshots).toHaveLength(COUNT);
  });

  test("shows a child's failing step as its own blocker, and resume retries the step at once", async () => {
    const story = await withTables();
    const handle = start(story, 'backUpTables', BACKUP);
    await untilSteps(story, 'takeSnapshot', 10);
    story.workers.setReachable('old', false);
    await story.clock.runFor(12 * 3_600_000);
    const { blockers } = await readStatus(handle);
    const held = { code: 'held', table: expect.stringMatching(/^many:/), message: expect.stringContaining('next try') };
    expect(blockers).toMatchObject(listChildren(story).map(() => held));
    expect(blockers).not.toEqual([]);

    story.workers.setReachable('old', true);
    handle.signal('resume', { by: 'ann' });
    await story.clock.runFor(60_000);
    expect((await readStatus(handle)).blockers).toEqual([]);
    expect((await finish(story, handle)).tables).toEqual(TABLES);
  });

  test('stops its children when it is cancelled, and then leaves nothing', async () => {
    const story = await withTables();
    const handle = start(story, 'backUpTables', BACKUP);
    await untilSteps(story, 'takeSnapshot', 30);
    handle.cancel();
    await expect(finish(story, handle)).rejects.toThrow('cancelled');
    expect([await listSnapshots(story), listLeft(story.old), story.simulator.open()]).toEqual([[], [], []]);
  });

  test.each(['cancel', 'terminate'] as const)('fails and leaves nothing after a %s of one child', async (end) => {
    const story = await withTables();
    const handle = start(story, 'snapshotTables', SNAPSHOTS);
    await untilSteps(story, 'takeSnapshot', 10);
    const [child] = listChildren(story);
    story.simulator.handle(child)[end]();
    const failure = { type: 'cancelled', message: `Someone ended the child workflow ${child}.` };
    await expect(finish(story, handle)).rejects.toMatchObject(failure);
    await story.clock.runFor(600_000);
    expect([await listSnapshots(story), listLeft(story.old), story.simulator.open()]).toEqual([[], [], []]);
  });

  test('ends its children when it is terminated, and clean removes what they have made', async () => {
    const story = await withTables();
    const handle = start(story, 'snapshotTables', SNAPSHOTS);
    await untilSteps(story, 'takeSnapshot', 10);
    const { runId } = await readStatus(handle);
    handle.terminate();
    await story.clock.runFor(600_000);
    expect(story.simulator.open()).toEqual([]);
    expect(await listSnapshots(story)).not.toEqual([]);
    await story.run('cleanRun', { runId });
    expect([await listSnapshots(story), listLeft(story.old)]).toEqual([[], []]);
  });

  test('waits after a reset for the children from before it', async () => {
    const story = await withTables();
    const first = start(story, 'snapshotTables', SNAPSHOTS);
    await untilSteps(story, 'takeSnapshot', 10);
    const handle = first.reset(2);
    expect((await finish(story, handle)).snapshots).toHaveLength(COUNT);
    expect([(await listSnapshots(story)).length, story.simulator.open()]).toEqual([COUNT, []]);
  });
});

test('workOnTables refuses a start by hand', async () => {
  const story = await createBackupStory(1);
  await expect(story.run('workOnTables', undefined)).rejects.toMatchObject({ type: 'request.invalid' });
});
