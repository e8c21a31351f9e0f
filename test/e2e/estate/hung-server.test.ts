import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { loadTables, startSandbox } from '../../../sandbox/index.ts';
import { runCli } from '../cli/run-cli.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, openBench, waitForStatus } from '../support.ts';

const META_PORT =
  'plain_admin.getConnection.getRegionLocator(org.apache.hadoop.hbase.TableName::META_TABLE_NAME).getAllRegionLocations.first.getPort';
/** The master gives the server up after 90 s. */
const IN_TIME = { timeout: 75_000, interval: 3_000 };
/** The commands need about 25 s to be sure. They may wait for the server too, so their end cannot end the hang. */
const MIN_HANG_MS = 40_000;
const COMMANDS = [
  'advise --source old --target new --tables staying',
  'check old',
  'plan --source old --target new --tables staying',
];

test('advise, check, plan and status name a server that hangs, and forget it when it answers again', async () => {
  await using started = await startSandbox({ regionServers: 2, defaultTimings: true });
  const { old } = started.clusters;
  await loadTables(
    started.description.clusters.old,
    ['moving', 'staying'].map((name) => ({ name, regions: 4, rows: 100 })),
  );
  await using source = openPlainClient(old);
  await using bench = await openBench(started.description, 'hung');
  const type = async (words: string, onStderr?: (text: string) => void) => {
    const { stdout, stderr } = await runCli(bench, words.split(' '), onStderr);
    return stdout + stderr;
  };
  const request = { source: 'old', target: 'new', tables: ['moving'], acceptWarnings: ACCEPTED };
  const { workflowId } = await bench.hbase.startMigration(request);
  await waitForStatus(bench, workflowId, { what: 'the gate', is: ({ canCutOver }) => canCutOver, timeoutMs: 300_000 });

  const { regionServers } = JSON.parse(await readFile(path.join(old.binDir, '../cluster.json'), 'utf8'));
  const metaPort = Number(await source.run(META_PORT));
  const index = regionServers.findIndex(({ port }) => port !== metaPort);
  const named = new RegExp(`old: region server \\S+,${regionServers[index].port},\\d+ does not answer`);
  // The sandbox counts its servers from 1.
  old.pauseRegionServer(index + 1);
  const pausedMs = Date.now();
  const warnedAfterMs = new Map<string, number>();
  const typed = COMMANDS.map((words) =>
    type(words, (text) => {
      if (named.test(text) && !warnedAfterMs.has(words)) warnedAfterMs.set(words, Date.now() - pausedMs);
    }),
  );
  try {
    await expect.poll(() => type(`status ${workflowId}`), IN_TIME).toMatch(named);
    await expect.poll(() => Date.now() - pausedMs, IN_TIME).toBeGreaterThan(MIN_HANG_MS);
  } finally {
    old.resumeRegionServer(index + 1);
  }
  console.log('first warning after ms:', warnedAfterMs);
  expect([...warnedAfterMs.keys()].toSorted(), 'those that have warned during the hang').toEqual(COMMANDS);
  for (const text of await Promise.all(typed)) {
    expect(text).toMatch(named);
    expect(text).not.toMatch(/NTP|info port/);
  }
  await expect.poll(() => type(`status ${workflowId}`), IN_TIME).not.toMatch(named);
  expect(await type('check old')).not.toMatch(named);
});
