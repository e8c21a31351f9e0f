import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { runCli } from '../cli/run-cli.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { BACKUP_ROOT, openSharedBench } from '../support.ts';
import { untilLater } from './until-later.ts';

const NEVER = "{ cron: '0 0 29 2 *' }";

test('a set is restored whole after a backup of one table, also to an instant after its last tick', async () => {
  await using bench = await openSharedBench();
  const { clusters, stateDir } = bench.sandbox;
  const set = newNamespace();
  const [a, b] = [`${set}:a`, `${set}:b`];
  await using onOld = openPlainClient(clusters.old);
  const backup = async (...args) => {
    const { exitCode, stdout, stderr } = await runCli(bench, ['backup', ...args]);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };
  const readBoth = (suffix) => Promise.all([a, b].map((table) => onOld.readCells(table + suffix)));
  await onOld.run(
    `create_namespace '${set}'`,
    ...[a, b].flatMap((one) => [`create '${one}', 'd'`, `fill '${one}', 'd', 1..5`]),
  );
  const file = path.join(stateDir, `${set}.yaml`);
  const fields = `cluster: old, tables: ['${a}', '${b}'], root: ${BACKUP_ROOT}, schedule: ${NEVER}, allowOtherCluster: true`;
  await writeFile(file, `sets:\n  ${set}: { ${fields}, pointInTime: { window: 7d, every: 1d } }\n`);
  await backup('schedule', 'apply', file, '--yes');
  const tick = JSON.parse(await backup('schedule', 'run', set, '--only=archive', '--wait', '--json'));
  await untilLater(tick.report.coveredToMs + 5_000);
  await backup('schedule', 'run', set, '--wait');
  await onOld.run(`fill '${a}', 'd', 6..9`);
  await backup('now', '--set', set, '--tables', a, '--wait');

  const decisions = async (...more) =>
    JSON.parse(await backup('expire', '--set', set, '--keep-last=1', '--dry-run', '--json', ...more)).decisions;
  expect((await decisions()).map(({ reason }) => reason)).toEqual([
    expect.stringContaining(`last 1 of ${b}`),
    expect.stringContaining('last 1, last complete'),
  ]);
  expect(await decisions('--cluster=new')).toMatchObject([{ reason: expect.stringContaining('another cluster') }, {}]);
  await backup('schedule', 'run', set, '--only=archive', '--wait');
  await backup('restore', '--set', set, '--suffix=_whole', '--wait');
  expect(await readBoth('_whole')).toEqual(await readBoth(''));

  await onOld.run(`fill '${b}', 'd', 10..12`);
  const wanted = await readBoth('');
  const to = new Date(await untilLater(Date.now())).toISOString();
  await untilLater(Date.parse(to));
  await onOld.run(`deleteall '${a}', 'r001'`, `deleteall '${b}', 'r010'`);
  const restore = (...more) => backup('restore', '--set', set, '--to', to, '--suffix=_then', ...more);
  expect(await restore('--plan')).toContain('restore.tick-first');
  expect(JSON.parse(await restore('--wait', '--json'))).toMatchObject({ to });
  expect(await readBoth('_then')).toEqual(wanted);
  const { stdout } = await runCli(bench, ['backup', 'status', '--set', set]);
  expect(stdout).toMatch(new RegExp(`\\t${b}: 1 backup of \\S+; any instant from \\S+ to \\S+\\n`));

  await backup('schedule', 'delete', set, '--yes');
  await expect.poll(() => bench.findNewLeaks(), { timeout: 60_000, interval: 2_000 }).toEqual([]);
});
