import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadTables, startSandbox, type StartedSandbox, startWriter, WRITER_FAMILIES } from '../../../sandbox/index.ts';
import { COMMAND } from '../../package/expect-usable.ts';
import { createForeignProject } from '../../package/foreign-project.ts';
import { ACCEPTED } from '../support.ts';

let sandbox: StartedSandbox;
beforeAll(async () => {
  sandbox = await startSandbox({ pinnedTemporal: true });
});
afterAll(() => sandbox?.stop());

test.each(['git', 'tarball'] as const)('an install from %s migrates a table under a writer', async (from) => {
  await using project = await createForeignProject({ from, sdk: 'newest' });
  const { clusters, stateDir, environment } = sandbox.description;
  const run = (...words: string[]) => project.runOrFail([COMMAND, ...words], environment);
  await using _worker = await project.start([COMMAND, 'worker'], { ready: /^polling/m, environment });
  await loadTables(clusters.old, [{ name: from, regions: 2, rows: 100, families: [...WRITER_FAMILIES] }]);
  const tables = [{ name: from, preloadedRows: 100 }];
  await using writer = await startWriter({ stateDir, name: from, cluster: clusters.old, other: clusters.new, tables });

  const id = `migrate-${from}`;
  const request = ['--source', 'old', '--target', 'new', '--tables', from, '--name', from];
  await run('migrate', ...request, '--accept-warnings', ACCEPTED.join());
  const readDigest = async () => JSON.parse(await run('status', id, '--json')).evidenceDigest;
  await expect.poll(readDigest, { timeout: 300_000, interval: 2_000 }).toBeDefined();
  expect(await run('approve', id, '--digest', await readDigest(), '--wait')).toContain('switch now');
  await writer.switchTo('new');
  await run('switched', id);
  await run('status', id, '--watch');

  await writer.stop();
  const checked = await writer.check(clusters.new);
  expect(checked).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  expect(checked.acknowledged).toBeGreaterThan(100);
  expect(JSON.parse(await run('leaks', '--json'))).toEqual([]);
});
