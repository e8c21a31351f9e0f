import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import type { DemoResult } from '../../../client/demo/migration/demo-result.ts';
import type { ReportedWave } from '../../../client/demo/migration/run-wave.ts';
import { runProgram } from '../../../sandbox/host/run-program.ts';
import { told } from '../../support/tell.ts';
import { launchChromium } from '../ui/chromium.ts';

test('demo --rollback: loses nothing, and its page shows both pauses in the curves', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'thb-demo-'));
  const run = (...args: string[]) => {
    const argv = ['env', `XDG_STATE_HOME=${folder}`, process.execPath, 'client/bin.ts', ...args] as const;
    return told(argv, runProgram(argv, { timeoutMs: 780_000 }));
  };
  onTestFinished(async () => {
    await run('sandbox', 'down', '--state-dir', path.join(folder, 'temporal-hbase', 'demo'));
    await rm(folder, { recursive: true, force: true });
  });

  const { exitCode, stdout } = await run('demo', '--rollback', '--yes', '--json', '--report', folder);
  expect(exitCode).toBe(0);
  const result = JSON.parse(stdout) as DemoResult;
  expect(result).toMatchObject({ ok: true, lostWrites: 0, rolledBack: true, lostWritesAfterRollback: 0, leaks: [] });
  expect(result.writePauseMs).toHaveLength(3);
  expect(result.rollbackPauseMs).toSatisfy((pauseMs: number) => pauseMs > 0 && pauseMs < 60_000);

  const { reports } = JSON.parse(await readFile(path.join(folder, 'demo.json'), 'utf8')) as { reports: ReportedWave[] };
  const { clusters } = reports[0]!.requestCurves.at(-1)!;
  const [left, entered] = clusters.map(({ spans }) => spans.map(([, , , writes]) => writes));
  expect(clusters.map(({ cluster }) => cluster)).toEqual(['new', 'old']);
  expect(Math.max(...left!.slice(0, 3))).toBeGreaterThan(0);
  expect(left!.at(-1)).toBe(0);
  expect(entered!.at(-1)).toBeGreaterThan(0);

  await using browser = await launchChromium();
  const page = await browser.newPage();
  await page.goto(pathToFileURL(path.join(folder, 'demo.html')).href);
  const charts = page.getByRole('img', { name: 'writes per second' });
  expect(await charts.count()).toBeGreaterThanOrEqual(2);
  expect((await charts.last().locator('rect.pause').boundingBox())!.width).toBeGreaterThan(10);
  expect(await page.getByRole('heading', { name: /new → old: cut-over, approved by demo/ }).count()).toBe(1);
});
