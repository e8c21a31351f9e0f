import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox, type StartedSandbox } from '../../../sandbox/index.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { ACCEPTED, BACKUP_ROOT, type Bench, openBench, runWorkflow } from '../support.ts';

let sandbox: StartedSandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ regionServers: 2, pinnedTemporal: true });
});

afterAll(async () => {
  await sandbox?.stop();
});

async function crashServers(cluster: 'old' | 'new'): Promise<void> {
  const servers = sandbox.clusters[cluster];
  await Promise.all([1, 2].map((index) => servers.killRegionServer(index)));
  await Promise.all([1, 2].map((index) => servers.startRegionServer(index)));
}

/** The unflushed rows of this table keep the WALs of both servers from being let go by a roll alone. */
const keepWals = (table: string): string =>
  `create '${table}', 'd', SPLITS => %w[r010 r020 r030]; fill '${table}', 'd', 1..40`;

test.each(['old', 'new'] as const)(
  'if the region servers of %s crash after a restore, the data that the restore has replaced does not come back',
  async (cluster) => {
    await using bench = await openBench(sandbox.description, `crash-${cluster}`);
    await using shell = openPlainClient(sandbox.description.clusters[cluster]);
    await shell.run(...['replaced', 'dropped'].map((table) => `create '${table}', 'd'; fill '${table}', 'd', 1..5`));
    const good = [await shell.readCells('replaced'), await shell.readCells('dropped')];
    await runWorkflow(bench, 'snapshotTables', { cluster, set: 'good', tables: ['replaced', 'dropped'] });
    await shell.run(
      ...['replaced', 'dropped'].map((table) => `20.times { fill '${table}', 'd', 1..7, 'bad' }`),
      `disable 'dropped'; drop 'dropped'`,
      keepWals('busy'),
    );
    await runWorkflow(bench, 'restoreSnapshot', { cluster, set: 'good', overwrite: true });

    await crashServers(cluster);
    expect([await shell.readCells('replaced'), await shell.readCells('dropped')]).toEqual(good);
    expect(await shell.readCells('busy')).toHaveLength(40);
  },
);

/** Restores a backup of the table on `new`, writes test values into it, and drops it. */
async function makeTrial(
  bench: Bench,
  target: PlainClient,
  { table, suffix = '' }: { table: string; suffix?: string },
) {
  const backups = { root: BACKUP_ROOT, set: table };
  await runWorkflow(bench, 'backUpTables', { ...backups, cluster: 'old', tables: [table] });
  const restore = () =>
    runWorkflow(bench, 'restoreTables', { ...backups, cluster: 'new', ...(suffix && { as: { suffix } }) });
  await restore();
  const name = table + suffix;
  await target.run(
    keepWals(`beside_${table}`),
    `50.times { fill '${name}', 'd', 1..7, 'trial' }`,
    `disable '${name}'; drop '${name}'`,
  );
  return restore;
}

test.each([
  ['a restore on another cluster', 'restored', ''],
  ['a migration', 'moved', ''],
  ['a migration under a new name', 'renamed', '_v2'],
])('a crash after %s does not bring back a trial of that name', async (_, table, suffix) => {
  await using bench = await openBench(sandbox.description, `trial-${table}`);
  await using source = openPlainClient(sandbox.description.clusters.old);
  await using target = openPlainClient(sandbox.description.clusters.new);
  await source.run(`create '${table}', 'd'; fill '${table}', 'd', 1..5`);
  const good = await source.readCells(table);
  const restore = await makeTrial(bench, target, { table, suffix });
  if (table === 'restored') await restore();
  else
    await runWorkflow(bench, 'migrateTables', {
      source: 'old',
      target: 'new',
      tables: [suffix === '' ? table : { table, as: table + suffix }],
      // The cutover is not what is tested, and must not be refused on a slow machine.
      cutover: { approval: 'automatic', switchClients: 'switch-writers', maxWritePause: '2m' },
      acceptWarnings: ACCEPTED,
    });
  expect(await target.readCells(table + suffix)).toEqual(good);

  await crashServers('new');
  expect(await target.readCells(table + suffix)).toEqual(good);
  expect(await target.readCells(`beside_${table}`)).toHaveLength(40);
});
