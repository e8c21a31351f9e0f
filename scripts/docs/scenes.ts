/**
 * The commands whose real output the guides in docs/ show. A scene is a function that types some of them. The scenes of
 * one list share a sandbox, and later ones use what earlier ones have made.
 */
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { waitUntil } from '../../sandbox/host/wait-until.ts';
import { deleteRows, type SandboxDescription, type TableSpec } from '../../sandbox/index.ts';
import { MigrationClient } from '../../client/migration/migration-client.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';

export interface Stage {
  sandbox: SandboxDescription;
  client: Client;
  /** The folder in which the commands run. */
  folder: string;
  /**
   * Runs `temporal-hbase` with these arguments. The command and its output are returned, and added to `block`, which a
   * page includes by `<!-- transcript: BLOCK -->`.
   */
  show(block: string, args: string, expectedExit?: number): Promise<string[]>;
  /** Like `show`, for a shell command on the gateway of the cluster `old`. */
  showOnGateway(block: string, command: string): Promise<void>;
  /** Types a command that no page shows. */
  run(args: string): Promise<void>;
}

export const TABLES: TableSpec[] = [
  { name: 'orders', regions: 4, rows: 20_000 },
  { name: 'shop:items', regions: 2, rows: 5_000 },
  { name: 'shop:carts', regions: 1, rows: 1_000 },
];

const ROOT = '--cluster old --root backups';
const OLD_TO_NEW = '--source old --target new';
const ACCEPT = '--accept-warnings bug.HBASE-29987';
const WAIT = { timeoutMs: 600_000, pollMs: 1_000 };

export const SCENES: readonly ((stage: Stage) => Promise<void>)[] = [
  backUpAndRestore,
  restoreEverything,
  copyAndExpire,
  chooseAndOverwrite,
  schedule,
  replicate,
  restoreToInstant,
  rollBack,
  copyCells,
  migrate,
];

/** These scenes move the clients to another cluster, so they have a sandbox of their own. */
export const WAY_BACK_SCENES: typeof SCENES = [failOverAndBack, moveBack];

async function backUpAndRestore({ show }: Stage): Promise<void> {
  await show('backup', `backup now ${ROOT} --tables 'orders,shop:*' --set nightly --wait`);
  await show('restore', `backup restore ${ROOT} --set nightly --tables 'shop:*' --into-namespace restored --wait`);
  await show('drill', 'backup drill --cluster new --root backups --set nightly --wait');
}

async function restoreEverything({ show, sandbox }: Stage): Promise<void> {
  await show('restore everything', 'backup restore --cluster new --root backups --set nightly --wait');
  // The later scenes need an empty target.
  const input = TABLES.map(({ name }) => `disable '${name}'\ndrop '${name}'\n`).join('');
  const hbase = path.join(sandbox.clusters.new.binDir, 'hbase');
  await runProgramOrFail([hbase, 'shell', '-n'], { input, timeoutMs: WAIT.timeoutMs });
}

async function chooseAndOverwrite({ show }: Stage): Promise<void> {
  const listed = await show('backup list', `backup list ${ROOT} --set nightly`);
  const [backupId] = /\d{8}T\d{6}Z-\w+/.exec(listed.join('\n')) ?? [];
  await show(
    'restore over',
    `backup restore ${ROOT} --backup ${backupId} --tables shop:carts --overwrite --yes --wait`,
  );
}

/** Uses the example request of docs/migration.md, with the sandbox's names for the alert target and switch command. */
export async function startAndThrottle({ show, showOnGateway, run, client, folder, sandbox }: Stage): Promise<void> {
  const id = 'migrate-wave-1';
  const request = await readExample('migration.md', 'json');
  await writeFile(
    path.join(folder, 'wave-1.json'),
    request.replace('on-call', 'file').replace('switch-dns', 'switch-writers'),
  );
  await show('production', `migrate --input wave-1.json ${BOTH_WAYS}`);
  try {
    const { runId, canCutOver } = await waitForStatus(client, id, ({ blockers }) =>
      blockers.some(({ code }) => code === 'approval' || code === 'quiet-hours'),
    );
    if (!canCutOver) throw new Error('Record this scene outside the quiet hours of docs/migration.md.');
    await show('throttle', `tune ${id} --total-bandwidth-mb 100 --peer-bandwidth-mb 5 --by ops`);
    await show('disk limit', `tune ${id} --disk-limit-percent 90 --by ops`);
    const guardLog = `${sandbox.stateDir}/gateway/old/jobs/${runId}/disk-guard/first-at-90/1/log`;
    await waitUntil(async () => existsSync(guardLog) || undefined, { timeoutMs: 90_000, what: 'the new disk guard' });
    await showOnGateway('logs', `ls -1 ~/.temporal-hbase/jobs/${runId}/*/*/*/log`);
  } finally {
    await run(`cancel ${id} --drop-target-tables`);
    await waitForEnd(client, id);
  }
}

async function copyAndExpire({ show, run }: Stage): Promise<void> {
  await show('copies', `backup copy ${ROOT} --to copies --wait`);
  for (const _ of ['second', 'third']) await run(`backup now ${ROOT} --tables 'orders,shop:*' --set nightly --wait`);
  await show('retention', `backup expire ${ROOT} --keep-last 1 --dry-run`);
}

async function schedule(stage: Stage): Promise<void> {
  await writeBackupsFile(stage, 'backup-schedules.md');
  await stage.show('schedules', 'backup schedule apply backups.yaml');
  await stage.show('backup status', 'backup status backups.yaml');
  await stage.run('backup schedule delete nightly');
}

async function replicate({ show, run, client }: Stage): Promise<void> {
  await show('replication', `replicate ${OLD_TO_NEW} --tables 'shop:*' --name shop ${ACCEPT} --wait`);
  await run('cancel replicate-shop --drop-target-tables');
  await waitForEnd(client, 'replicate-shop');
}

async function restoreToInstant(stage: Stage): Promise<void> {
  const { show, run, sandbox } = stage;
  await writeBackupsFile(stage, 'point-in-time.md');
  await run('backup schedule apply backups.yaml');
  await runSchedule(stage, 'archive');
  await runSchedule(stage, 'backup');
  // The restore's point in time is up to two seconds before the deletes, and must lie after the backup.
  await sleep(2_000);
  const { firstMs } = await deleteRows(sandbox.clusters.old, { table: 'shop:items', prefix: '3' });
  const before = new Date(Math.floor(firstMs / 1_000) * 1_000 - 1_000).toISOString().replace('.000', '');
  await show(
    'point in time',
    `backup restore --set shop --tables shop:items --to ${before} --into-namespace before --wait`,
  );
  await show('difference', 'compare --source old --target old --tables before:items --target-table shop:items', 16);
  await run('backup schedule delete shop');
  const countRunning = async () => (await stage.client.workflow.count("ExecutionStatus = 'Running'")).count;
  await waitUntil(async () => (await countRunning()) === 0 || undefined, { ...WAIT, what: 'the archive to end' });
}

async function rollBack({ show }: Stage): Promise<void> {
  await show('snapshot', 'snapshot take --cluster old --tables orders --set before-release --wait');
  await show('snapshot restore', 'snapshot restore --cluster old --set before-release --overwrite --wait');
}

async function copyCells({ show }: Stage): Promise<void> {
  await show('copy', `copy ${OLD_TO_NEW} --tables orders --families a --target-table orders_test --wait`);
  await show('export', `backup export ${ROOT} --chain carts --tables shop:carts --wait`);
}

async function migrate({ show, run, client }: Stage): Promise<void> {
  const id = 'migrate-shop';
  await run(`migrate ${OLD_TO_NEW} --tables 'shop:*' --name shop ${ACCEPT}`);
  const { evidenceDigest } = await waitForStatus(client, id, ({ canCutOver }) => canCutOver);
  await run(`approve ${id} --digest ${evidenceDigest} --wait`);
  await run(`switched ${id}`);
  await waitForEnd(client, id);
  await show('estate', `advise ${OLD_TO_NEW} --tables '*:*'`);
}

/** Follows docs/tutorial.md on empty clusters. The table is created with the command from that page. */
export async function followTutorial({ show, sandbox, client }: Stage): Promise<void> {
  const page = await readFile(new URL('../../docs/tutorial.md', import.meta.url), 'utf8');
  const create = /^echo "create .*$/m.exec(page)?.[0];
  if (create === undefined) throw new Error('docs/tutorial.md creates no table.');
  await runProgramOrFail(['sh', '-c', create], {
    env: { ...process.env, SANDBOX: sandbox.stateDir },
    timeoutMs: WAIT.timeoutMs,
  });
  await show('tutorial backup', `backup now ${ROOT} --tables orders --wait`);
  await show('tutorial backup', `backup restore ${ROOT} --tables orders --suffix _restored --wait`);

  const [request, id] = [`${OLD_TO_NEW} --tables orders --name orders`, 'migrate-orders'];
  await show('tutorial plan', `plan ${request}`, 5);
  await show('tutorial start', `migrate ${request} ${ACCEPT}`);
  const { evidenceDigest } = await waitForStatus(client, id, ({ canCutOver }) => canCutOver);
  await show('tutorial start', `status ${id}`);
  await show('tutorial cutover', `approve ${id} --digest ${evidenceDigest} --by ops --wait`);
  await show('tutorial cutover', `switched ${id} --by ops`);
  await show('tutorial cutover', `status ${id} --watch`);
}

const BOTH_WAYS = `--accept-warnings bug.HBASE-29987,bug.HBASE-28850`;
const SWITCH = '--switch-clients switch-writers';

async function moveBack({ show, run, client }: Stage): Promise<void> {
  const id = 'migrate-shop';
  const readDigest = async () => (await waitForStatus(client, id, ({ canCutOver }) => canCutOver)).evidenceDigest;
  await run(`migrate ${OLD_TO_NEW} --tables 'shop:*' --name shop --rollback-window 48h ${SWITCH} ${BOTH_WAYS}`);
  await run(`approve ${id} --digest ${await readDigest()} --by ops --wait`);
  await waitForStatus(client, id, ({ phase }) => phase === 'way-back');
  await show('rollback', `rollback ${id} --by ops --wait`);
  await run(`approve ${id} --digest ${await readDigest()} --by ops --wait`);
  await run(`complete ${id}`);
  await waitForEnd(client, id);
}

async function failOverAndBack({ show, run, client }: Stage): Promise<void> {
  const id = 'replicate-orders';
  await run(`replicate ${OLD_TO_NEW} --tables orders --name orders ${BOTH_WAYS} --wait`);
  await show('failover', `failover ${id} ${SWITCH} --by ops --yes`);
  await waitForStatus(client, id, ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined);
  await run(`failback ${id} ${SWITCH} --by ops --wait`);
}

/** Saves a page's first YAML example as `backups.yaml`, the file that the page's commands use. */
export async function writeBackupsFile({ folder }: Pick<Stage, 'folder'>, page: string): Promise<void> {
  await writeFile(path.join(folder, 'backups.yaml'), await readExample(page, 'yaml'));
}

async function readExample(page: string, language: string): Promise<string> {
  const text = await readFile(new URL(`../../docs/${page}`, import.meta.url), 'utf8');
  const example = new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 's').exec(text)?.[1];
  if (example === undefined) throw new Error(`docs/${page} has no example in ${language}.`);
  return example;
}

/**
 * Triggers a schedule, and waits until its run has ended. It first waits until the schedule is idle, since Temporal
 * skips a run that overlaps the previous one.
 */
export async function runSchedule(
  { client, run }: Pick<Stage, 'client' | 'run'>,
  part: 'archive' | 'backup',
): Promise<void> {
  const handle = client.schedule.getHandle(`hbase-${part}/shop`);
  const readIdle = async () => (await handle.describe()).info.runningActions.length === 0 || undefined;
  await waitUntil(readIdle, { ...WAIT, what: `${handle.scheduleId} to be idle` });
  await run(`backup schedule run shop --only ${part} --wait`);
}

export function waitForStatus(client: Client, id: string, isWanted: (status: MigrationStatus) => boolean) {
  const read = async () => [await new MigrationClient({ client }).readStatus(id)].find(isWanted);
  return waitUntil(read, { ...WAIT, what: `the next phase of ${id}` });
}

async function waitForEnd(client: Client, id: string): Promise<void> {
  const hasEnded = async () => (await client.workflow.getHandle(id).describe()).closeTime;
  await waitUntil(hasEnded, { ...WAIT, what: `${id} to end` });
}
