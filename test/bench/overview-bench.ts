import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startOverviewServer } from '../../client/overview/overview-server.ts';
import { connectClient, resolveTarget } from '../../client/temporal/connect-client.ts';
import { defaultCacheDir } from '../../sandbox/host/folders.ts';
import { startTemporal } from '../../sandbox/temporal/start-temporal.ts';
import { LAST_KNOWN } from '../../workflows/contract/migration/last-known.ts';
import { launchChromium } from '../e2e/ui/chromium.ts';
import { ROOT } from '../package/foreign-project.ts';
import { timed } from './backup/by-hand.ts';
import { median } from './figures.ts';

const RUNS = 200;
const ROUNDS = 7;

/** The first load of the page in a browser ÷ the published `list`, with 200 open migrations. Neither waits for a worker. */
export async function measureOverview(): Promise<{ pageMs: number; listMs: number; pageRatio: number }> {
  const stateDir = await mkdtemp(path.join(tmpdir(), 'thb-bench-overview-'));
  await using _folder = { [Symbol.asyncDispose]: () => rm(stateDir, { recursive: true }) };
  await using temporal = await startTemporal({ stateDir, cacheDir: defaultCacheDir(), pinnedOnly: true });
  const target = resolveTarget({ address: temporal.address }, {});
  await using connected = await connectClient(target);
  const now = new Date().toISOString();
  const waitsFor = [{ code: 'approval', since: now, message: 'waiting for an approval' }];
  const known = {
    formatVersion: 1,
    phase: 'awaiting-approval',
    since: now,
    asOf: now,
    source: 'old',
    target: 'new',
    waitsFor,
    tables: { total: 80, done: 80 },
  };
  for (let at = 0; at < RUNS; at += 1)
    await connected.client.workflow.start('migrateTables', {
      taskQueue: 'hbase',
      workflowId: `migrate-${at}`,
      memo: { [LAST_KNOWN]: known },
    });
  const runOrFail = (program: string, ...args: string[]): void => {
    const { status, stderr } = spawnSync(program, args, { cwd: ROOT, encoding: 'utf8', timeout: 300_000 });
    if (status !== 0) throw new Error(`${args.join(' ')} failed: ${stderr}`);
  };
  runOrFail('npm', 'run', 'build');
  await using browser = await launchChromium();
  const [pages, lists]: number[][] = [[], []];
  for (let round = 0; round < ROUNDS; round += 1) {
    lists.push(
      await timed(async () => runOrFail(process.execPath, 'dist/client/bin.js', 'list', '--address', target.address)),
    );
    await using page = await browser.newPage();
    // A new server has read nothing yet.
    await using server = await startOverviewServer({
      target,
      connect: () => connectClient(target),
      host: '127.0.0.1',
      port: 0,
      toTyped: String,
    });
    pages.push(await timed(() => page.goto(server.url)));
    if ((await page.locator('#moves article').count()) !== RUNS) throw new Error('The page lacks runs.');
  }
  const [pageMs, listMs] = [median(pages), median(lists)];
  return { pageMs, listMs, pageRatio: pageMs / listMs };
}
