import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import type { DemoResult } from '../../../client/demo/migration/demo-result.ts';
import type { ReportedWave } from '../../../client/demo/migration/run-wave.ts';
import { readLogTail } from '../../../sandbox/host/read-log-tail.ts';
import { COMMAND } from '../../package/expect-usable.ts';
import { createForeignProject, type Place } from '../../package/foreign-project.ts';
import { tell } from '../../support/tell.ts';
import { launchChromium } from '../ui/chromium.ts';

/** Progress goes into a file, so that a demo that hangs still shows how far it came. */
const LOG = 'demo.log';
/** The install comes on top of the demo's own limit. */
const LIMIT = { timeout: 1_200_000 };

test(
  'demo --rollback, installed from Git with the newest SDK: loses nothing, and shows both pauses',
  LIMIT,
  async () => {
    await using project = await createForeignProject({ from: 'git', sdk: 'newest' });
    const result = await runDemo(project);
    expect(result).toMatchObject({ ok: true, lostWrites: 0, resurrectedCells: 0, leaks: [], workerKills: 1 });
    expect(result).toMatchObject({ rolledBack: true, lostWritesAfterRollback: 0 });
    expect(result.tables.toSorted()).toEqual(['events', 'orders', 'shop:items']);
    expect(result.acknowledgedWrites).toBeGreaterThan(1000);
    expect(result.writePauseMs).toHaveLength(3);
    expect(result.rollbackPauseMs).toSatisfy((pauseMs: number) => pauseMs > 0 && pauseMs < 60_000);

    const folder = path.join(project.folder, 'report');
    const { reports } = JSON.parse(await readFile(path.join(folder, 'demo.json'), 'utf8')) as {
      reports: ReportedWave[];
    };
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
  },
);

/** The installed package starts its own clusters, workers and writers, and compares the writers' ledgers with the target. */
async function runDemo(project: Place): Promise<DemoResult> {
  const environment = { XDG_STATE_HOME: `${project.folder}/state` };
  try {
    const command = `${COMMAND} demo --rollback --yes --json --report report 2>${LOG}`;
    const { stdout, exitCode } = await project.run(['sh', '-c', command], environment);
    expect(exitCode).toBe(0);
    return JSON.parse(stdout) as DemoResult;
  } finally {
    const log = await readLogTail(`${project.folder}/${LOG}`);
    tell(() => log);
    // A demo that was killed at its time limit has left its clusters running.
    const stateDir = `${environment.XDG_STATE_HOME}/temporal-hbase/demo`;
    await project.runOrFail([COMMAND, 'sandbox', 'down', '--state-dir', stateDir]);
  }
}
