/**
 * Lets the code of a release write what it stores, into `stored/<version>`: its real workflows and steps run over its own
 * model of HBase, on a virtual clock. Run it once for each release: `node test/releases/write-stored.ts <version>`.
 */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ScheduleOptions } from '@temporalio/client';
import type * as backupsFile from '../../client/backup/schedules/backups-file.ts';
import type * as desiredSchedules from '../../client/backup/schedules/desired-schedules.ts';
import type * as scheduleDiff from '../../client/backup/schedules/diff-schedules.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { ModelMember } from '../model/world.ts';
import type { BackupStory } from '../schedules/harness/backup-story.ts';
import { checkOutRelease, type Release, RELEASES } from '../support/releases.ts';
import { CHECKSUMS, listChecksums, type Stored, STORED_FOLDER, type StoredCluster } from './stored-data.ts';

const PLACE = { cluster: 'old', root: 'backups' };
const HOUR_MS = 3_600_000;

const [version = ''] = process.argv.slice(2);
if (!Object.hasOwn(RELEASES, version)) throw new Error(`Name a release: ${Object.keys(RELEASES).join(', ')}.`);
const folder = path.join(STORED_FOLDER, version);
if (existsSync(folder)) throw new Error(`${folder} exists. What a release has stored is never written again.`);
const sources = checkOutRelease(version as Release);

const schedules = await applySchedules();
const { createBackupStory } = await importReleased<{ createBackupStory(seed: number): Promise<BackupStory> }>(
  'test/schedules/harness/backup-story.ts',
);
const story = await createBackupStory(1);
const target = story.old.state.findCluster('zk-new:2181:/hbase');
if (target === undefined) throw new Error('The model has no cluster "new".');

const watchResult = await watchWithoutDelivery();
const { backups, instantMs } = await fillRoot();
const answers = await ask();
const runs = await interruptRuns();

const stored: Stored = {
  writtenAtMs: story.clock.nowMs(),
  backups,
  instantMs,
  runs,
  schedules,
  watchResult,
  answers,
  clusters: { old: saveCluster(story.old.state), new: saveCluster(target) },
};
for (const [part, value] of Object.entries(splitUp(stored)))
  save(`${part}.json`, `${JSON.stringify(value, null, 1)}\n`);
save(CHECKSUMS, listChecksums(folder));
console.log(`Wrote ${folder}.`);

/** Files have moved between releases, so `pattern` is a glob. */
async function importReleased<T>(pattern: string): Promise<T> {
  const [file] = globSync(pattern, { cwd: sources });
  if (file === undefined) throw new Error(`Release ${version} has no ${pattern}.`);
  return (await import(pathToFileURL(path.join(sources, file)).href)) as T;
}

/** What `backup schedule apply` sends to a server that has no schedule yet. */
async function applySchedules(): Promise<ScheduleOptions[]> {
  const { parseBackupsFile } = await importReleased<typeof backupsFile>('client/**/backups-file.ts');
  const { toDesiredSchedules } = await importReleased<typeof desiredSchedules>('client/**/desired-schedules.ts');
  const { diffSchedules } = await importReleased<typeof scheduleDiff>('client/**/diff-schedules.ts');
  const released = await importReleased<{ applySchedules(client: object, options: object): Promise<unknown> }>(
    'client/**/apply-schedules.ts',
  );
  const file = 'backups.yaml';
  const parsed = parseBackupsFile(readFileSync(path.join(STORED_FOLDER, file), 'utf8'), { file, nowMs: 0 });
  const desired = toDesiredSchedules(parsed, { taskQueue: 'hbase' });
  const created: ScheduleOptions[] = [];
  const client = { schedule: { create: (options: ScheduleOptions) => Promise.resolve(created.push(options)) } };
  await released.applySchedules(client, { difference: diffSchedules({ desired, live: [], prune: false }), file });
  return created;
}

function getScheduledInput(type: string): object {
  return schedules.find(({ action }) => action.workflowType === type)?.action.args?.[0] as object;
}

function runScheduled<T>(type: string, more: object = {}): Promise<T> {
  return story.run<T>(type, { ...getScheduledInput(type), ...more });
}

/** The clusters file of the model has no such alert target, so the alerts stay in the outbox. */
function watchWithoutDelivery(): Promise<Stored['watchResult']> {
  const { sets } = getScheduledInput('watchBackups') as { sets: object[] };
  return runScheduled('watchBackups', { sets: sets.map((set) => ({ ...set, to: ['removed'] })) });
}

function put(table: string, row: string, value: string): void {
  story.old.mutate(table, { row, family: 'd', qualifier: '61', type: 'put', value });
}

/** Row 10 of `shop:a` has another value in each backup, at the instant and in the end, so a restore shows what it took. */
async function fillRoot(): Promise<Pick<Stored, 'backups' | 'instantMs'>> {
  const { run, clock } = story;
  const backUp = async (value: string): Promise<string> => {
    put('shop:a', '10', value);
    await clock.runFor(HOUR_MS);
    return (await runScheduled<{ backupId: string }>('backUpTables')).backupId;
  };
  const exported = { ...PLACE, tables: ['shop:*'], chain: 'shop' };
  put('shop:a', '90', 'aa');
  put('shop:b', '20', 'bb');
  const expired = await backUp('00');
  const kept = await backUp('01');
  await run('keepBackup', { ...PLACE, backup: kept, by: 'ops', reason: 'end of the year' });
  await run('exportTables', exported);
  const middle = await backUp('02');
  await runScheduled('expireBackups', { keep: { last: 1 } });
  const older = await backUp('03');
  await runScheduled('archiveWals');
  const newest = await backUp('04');
  await run('verifyBackup', { ...PLACE, backup: newest, by: 'ops' });
  await runScheduled('testRestore');
  await run('restoreTables', { ...PLACE, backup: kept, as: { suffix: '_back' }, tables: ['shop:b'], by: 'ops' });
  await story.settle(dropTable('shop:b_back'));
  await clock.runFor(60_000);
  put('shop:a', '10', '05');
  await clock.runFor(60_000);
  const instantMs = clock.nowMs();
  await clock.runFor(60_000);
  put('shop:a', '10', '06');
  await clock.runFor(60_000);
  await runScheduled('archiveWals');
  await run('exportTables', exported);
  await run('importTables', { ...PLACE, chain: 'shop', tables: ['shop:b'], as: { suffix: '_in' }, by: 'ops' });
  await story.settle(dropTable('shop:b_in'));
  return { backups: { expired, kept, middle, older, newest }, instantMs };
}

async function dropTable(table: string): Promise<void> {
  await story.old.cluster.disableTable(table);
  await story.old.cluster.deleteTable(table);
}

/** Starts a migration of a new table, and returns when it waits at its gate. */
async function migrateUpToGate(table: string): Promise<{ runId: string; approve(): Promise<unknown> }> {
  const { old, simulator, settle, clock } = story;
  await settle(old.cluster.createTable({ table, families: [{ name: 'd', maxVersions: 3 }], splitKeys: [] }));
  put(table, '10', 'cc');
  const acceptWarnings = ['bug.HBASE-29987', 'cluster.no-backup-master', 'peer.buffers'];
  const input = { source: 'old', target: 'new', tables: [table], acceptWarnings, cutover: { maxWritePause: '60s' } };
  const handle = simulator.start('migrateTables', { workflowId: `migrate-${table}`, input });
  await clock.runFor(120_000);
  const readStatus = () => settle(handle.query<MigrationStatus>('status'));
  const { phase, failure, runId = '' } = await readStatus();
  if (phase !== 'awaiting-approval') throw new Error(`The migration is ${phase}: ${failure?.message}`);
  const approve = async () =>
    settle(handle.update('approveCutover', { by: 'ops', digest: (await readStatus()).evidenceDigest }));
  return { runId, approve };
}

/** The clock stops while four runs are under way, as if their workflows were terminated. */
async function interruptRuns(): Promise<Stored['runs']> {
  const { old, simulator, clock } = story;
  const findFile = (pattern: RegExp) => [...old.state.fileSystem.nodes.keys()].find((file) => pattern.test(file));
  const atGate = await migrateUpToGate('orders');
  const pastMark = await migrateUpToGate('invoices');
  await pastMark.approve();
  await clock.runFor(120_000);
  const fenced = await migrateUpToGate('carts');
  await fenced.approve();
  await clock.runUntil(() => old.state.tables.get('carts')?.readOnly === true);
  simulator.start('backUpTables', {
    workflowId: 'backup-cut-off',
    input: { ...PLACE, tables: ['shop:*'], set: 'shop' },
  });
  const lease = /^\/backups\/\.temporal-hbase\/leases\/export~(\w+)~/;
  await clock.runUntil(() => findFile(lease) !== undefined);
  if (findFile(new RegExp(`/${fenced.runId}/mark-`))) throw new Error('The fenced migration has set its mark.');
  const [, backup = ''] = lease.exec(findFile(lease) ?? '') ?? [];
  return { atGate: atGate.runId, fenced: fenced.runId, pastMark: pastMark.runId, backup };
}

/** What the release itself says of its data. */
async function ask(): Promise<Stored['answers']> {
  const questions = {
    listBackups: PLACE,
    showBackup: { ...PLACE, backup: backups.newest },
    listInstants: { ...PLACE, set: 'shop' },
    listExports: PLACE,
    auditBackups: PLACE,
  };
  const asked: Stored['answers'] = {};
  for (const [type, input] of Object.entries(questions)) asked[type] = { input, result: await story.run(type, input) };
  return asked;
}

/** Files that the package wrote are saved as they are. Files of HBase have a modelled content, and go into the index. */
function saveCluster(state: ModelMember['state']): StoredCluster {
  const files: StoredCluster['files'] = {};
  for (const [file, { content, ...node }] of state.fileSystem.nodes) {
    if (file.startsWith('/hbase/') && !file.startsWith('/hbase/.hbase-snapshot/')) continue;
    const isOwn = node.payload === undefined && node.bytes === content.length;
    if (isOwn) save(path.join(state.name, file), content);
    files[file] = isOwn ? { modifiedMs: node.modifiedMs } : { ...node, content };
  }
  const tables = [...state.tables.values()].map(({ name, enabled, readOnly, families, attributes, regions }) => ({
    name,
    enabled,
    readOnly,
    families: [...families.values()],
    attributes,
    splitKeys: regions.slice(1).map(({ startKey }) => startKey),
  }));
  const peers = [...state.peers.values()].map(({ id, clusterKey, enabled, tables: peered, endpoint }) => ({
    id,
    clusterKey,
    enabled,
    tables: peered,
    endpoint,
  }));
  return { namespaces: [...state.namespaces], tables, peers, files };
}

function splitUp({ schedules: scheduled, watchResult: watched, answers: answered, clusters, ...story }: Stored) {
  return { story, schedules: scheduled, 'watch-result': watched, answers: answered, clusters };
}

function save(file: string, content: string): void {
  mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  writeFileSync(path.join(folder, file), content);
}
