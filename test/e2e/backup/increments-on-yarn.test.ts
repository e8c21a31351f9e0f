import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import { openPlainClient } from '../plain-client.ts';
import { openBench, runWorkflow } from '../support.ts';
import { withCopyJobs } from '../with-copy-jobs.ts';

const SPREAD = join(import.meta.dirname, '../../bench/estate/spread-files.rb');
const TABLE = 'spread:t0';
/** They fill two regions, and begin a third. */
const FILES = 202;

test('a later backup on YARN copies the new files of regions that have merged and split since', async () => {
  await using sandbox = await startSandbox({ yarn: true, pinnedTemporal: true });
  const { clusters } = sandbox.description;
  const spread = [join(clusters.old.binDir, 'hbase'), 'org.jruby.Main', SPREAD, 'spread', `${FILES}`];
  await runProgramOrFail(spread, { timeoutMs: 300_000 });
  await using bench = await openBench(await withCopyJobs(sandbox.description), 'spread');
  await using shell = openPlainClient(clusters.old);
  const request = { cluster: 'old', root: 'backups', tables: [TABLE], set: 'spread', copy: { mappers: 2 } };
  await runWorkflow(bench, 'backUpTables', request);

  const cells = await shell.run(
    `enable '${TABLE}'; put '${TABLE}', '00000-new', 'a:a', 'new'; fill '${TABLE}', 'a', 1..90; flush '${TABLE}'`,
    `merge_first_regions '${TABLE}'; split_at '${TABLE}', 'r040'`,
    `digest_cells '${TABLE}'`,
  );
  const countFiles = (pattern) => shell.run(`store_files_of('${TABLE}', '*/a/${pattern}').size`);
  expect(await countFiles('[0-9a-z]*.*'), 'references').toBe(`${FILES + 1}`);
  // A split links to a file whose rows all go to one daughter (HBASE-26421).
  expect(await countFiles('*=*'), 'links').toBe('2');
  expect(await runWorkflow(bench, 'backUpTables', request)).toMatchObject({ files: FILES + 2, skippedFiles: FILES });
  const list = [join(clusters.old.binDir, 'yarn'), 'application', '-list', '-appStates', 'ALL'];
  const applications = (await runProgramOrFail(list, { timeoutMs: 60_000 })).match(/^application_.*/gm);
  expect(applications).toEqual([1, 2].map(() => expect.stringMatching(/copyToRoot.*SUCCEEDED/)));

  await shell.run(`disable '${TABLE}'; drop '${TABLE}'`, 'plain_admin.runCleanerChore');
  await runWorkflow(bench, 'restoreTables', request);
  expect(await shell.run(`digest_cells '${TABLE}'`)).toBe(cells);
});
