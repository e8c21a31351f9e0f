/**
 * Takes the pictures of README and docs/web-ui.md in a real browser, while a migration, a standing replication and a backup set
 * run on real clusters.
 *
 *   node scripts/take-pictures.ts
 */
import path from 'node:path';
import { Connection } from '@temporalio/client';
import { MigrationClient } from '../client/migration/migration-client.ts';
import { startOverviewServer } from '../client/overview/overview-server.ts';
import { connectClient, resolveTarget } from '../client/temporal/connect-client.ts';
import { toDetailsLink } from '../client/temporal/connect.ts';
import { toUiLink } from '../workflows/contract/alerts.ts';
import { ensureSearchAttributes } from '../client/temporal/search-attributes.ts';
import { runProgramOrFail } from '../sandbox/host/run-program.ts';
import { loadTables, startSandbox, startWorkerProcess } from '../sandbox/index.ts';
import { launchChromium } from '../test/e2e/ui/chromium.ts';
import { runSchedule, type Stage, waitForStatus, writeBackupsFile } from './docs/scenes.ts';
import { ROOT } from './testing/suites.ts';

const TIMEOUT_MS = 600_000;
const ACCEPT = { source: 'old', target: 'new', acceptWarnings: ['bug.HBASE-29987'] };

const toPicture = (name: string): string => path.join(ROOT, 'docs/pictures', `${name}.png`);

await using sandbox = await startSandbox({ onProgress: console.log });
const tables = ['orders', 'payments', 'events', 'shop:items'].map((name) => ({ name, regions: 2, rows: 2_000 }));
await loadTables(sandbox.description.clusters.old, tables);
const target = resolveTarget({}, sandbox.environment);
const connection = await Connection.connect({ address: target.address });
await ensureSearchAttributes(connection, target.namespace);
await connection.close();
await using _worker = await startWorkerProcess(sandbox);
await using connected = await connectClient(target);
await using overview = await startOverviewServer({
  target,
  connect: () => connectClient(target),
  host: '127.0.0.1',
  port: 0,
  toTyped: String,
});

const { client } = connected;
const run = async (words: string): Promise<void> => {
  console.log(`temporal-hbase ${words}`);
  const options = { cwd: sandbox.stateDir, env: { ...process.env, ...sandbox.environment }, timeoutMs: TIMEOUT_MS };
  await runProgramOrFail([process.execPath, path.join(ROOT, 'client/bin.ts'), ...words.split(' ')], options);
};
const stage: Omit<Stage, 'showOnGateway'> = {
  sandbox: sandbox.description,
  client,
  folder: sandbox.stateDir,
  run,
  show: (_, words) => run(words).then(() => []),
};
const hbase = new MigrationClient({ client });
const replication = await hbase.startReplication({ ...ACCEPT, tables: ['events'], name: 'events' });
await waitForStatus(client, replication.workflowId, ({ phase }) => phase === 'replicating');
const cutover = { switchClients: 'switch-writers' };
const migration = await hbase.startMigration({ ...ACCEPT, tables: ['orders', 'payments'], name: 'orders', cutover });
await waitForStatus(client, migration.workflowId, ({ canCutOver }) => canCutOver);
await writeBackupsFile(stage, 'point-in-time.md');
await run('backup schedule apply backups.yaml');
await runSchedule(stage, 'archive');
await runSchedule(stage, 'backup');
await run('backup drill --cluster new --root backups --set shop --wait');
await runSchedule(stage, 'archive');

await using browser = await launchChromium();
const page = await browser.newPage({ viewport: { width: 1140, height: 760 } });
page.setDefaultTimeout(TIMEOUT_MS);
await page.goto(overview.url);
await Promise.all([
  page.locator('svg.lag').nth(1).waitFor(),
  page.locator('svg.restorable').waitFor(),
  page.getByText('--digest').first().waitFor(),
]);
await page.screenshot({ path: toPicture('overview-page'), fullPage: true });
await page.setViewportSize({ width: 1400, height: 900 });
await page.goto(toUiLink(target, migration.workflowId));
await page.getByText('waits for a person').first().waitFor();
await page.screenshot({ path: toPicture('web-ui-timeline') });
await page.goto(toDetailsLink(target, migration));
await page.frameLocator('iframe[title="output"]').last().getByText('To approve').waitFor();
await page.screenshot({ path: toPicture('web-ui-details') });
