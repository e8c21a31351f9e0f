import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { expect, test } from 'vitest';
import { BackupClient, MigrationClient } from '../../../client/index.ts';
import { CREATE_ATTRIBUTES, hasSearchAttributes } from '../../../client/temporal/search-attributes.ts';
import { defaultCacheDir } from '../../../sandbox/host/folders.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { installTemporal } from '../../../sandbox/temporal/install-temporal.ts';
import { startTemporal } from '../../../sandbox/temporal/start-temporal.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { WebUi } from './web-ui.ts';
import { withScreenshot } from './with-screenshot.ts';

test('Web UI: runs are found by cluster, set and kind, and each shows its summary', async () => {
  await using stack = new AsyncDisposableStack();
  const stateDir = await mkdtemp(path.join(tmpdir(), 'thb-find-runs-'));
  stack.defer(() => rm(stateDir, { recursive: true }));
  const install = { cacheDir: defaultCacheDir(), pinnedOnly: true };
  const { address, uiUrl } = stack.use(await startTemporal({ stateDir, ...install }));
  const { path: program } = await installTemporal(install);
  await runProgramOrFail([program, ...CREATE_ATTRIBUTES.split(' ').slice(1), '--address', address], {
    timeoutMs: 60_000,
  });
  const client = new Client({ connection: await Connection.connect({ address }) });
  stack.defer(() => client.connection.close());
  await waitUntil('the server knows the attributes', () => hasSearchAttributes(client), 60_000);

  // The labels are set at the start, so no worker is needed.
  await new MigrationClient({ client }).startMigration({
    source: 'old',
    target: 'new',
    tables: ['shop:*'],
    name: 'shop',
  });
  const restore = { cluster: 'new', root: 'backups', set: 'nightly', tables: ['shop:a'] };
  await new BackupClient({ client }).startOperation('restoreTables', restore, { name: 'late' });
  await waitUntil(
    'both are listed',
    async () => (await client.workflow.count("HBaseCluster = 'new'")).count === 2,
    60_000,
  );

  const ui = stack.use(await WebUi.open(uiUrl));
  await withScreenshot(ui, async () => {
    expect(await ui.listWorkflows('HBaseCluster="new"')).toEqual(['migrate-shop', 'restore-late']);
    expect(await ui.listWorkflows('HBaseSet="nightly"')).toEqual(['restore-late']);
    expect(await ui.listWorkflows('HBaseKind="migration"')).toEqual(['migrate-shop']);
    await ui.openWorkflow('migrate-shop');
    expect(await ui.readSummary()).toBe('old → new: migrate shop:*');
  });
});
