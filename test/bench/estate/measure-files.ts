import { fileURLToPath } from 'node:url';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { findUnexplainedRegions, toProvenRegions } from '../../../activities/migration/compare/judge-store-files.ts';
import { createDeps } from '../../../worker/deps.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import type { BackupBench } from '../backup/backup-bench.ts';
import { hbase, timed } from '../backup/by-hand.ts';
import type { Times } from './estate-figures.ts';

const SPREAD = fileURLToPath(new URL('./spread-files.rb', import.meta.url));
const CLUSTER = 'new';
const ESTATE = { files: 60_000, ofLargest: 25_000, tables: 80 };

/** The tables are disabled for the backups, since one region server cannot open all of these files. */
export async function measureFiles(
  bench: BackupBench,
  { name, share }: { name: string; share: number },
): Promise<Times> {
  const { sandbox, note, execute, root } = bench;
  const cluster = sandbox.clusters[CLUSTER];
  const others = Math.max(1, Math.round(ESTATE.tables * share) - 1);
  const ofOthers = Math.ceil(((ESTATE.files - ESTATE.ofLargest) * share) / others);
  const counts = [Math.ceil(ESTATE.ofLargest * share), ...Array.from({ length: others }, () => ofOthers)];
  note(`${name}: writing ${counts[0]} files, and ${ofOthers} for each of ${others} more tables`);
  await hbase(cluster, ['org.jruby.Main', SPREAD, name, ...counts.map(String)], { timeoutMs: 3 * 3_600_000 });
  const set = { cluster: CLUSTER, root, set: name };
  const backUp = () => execute('backUpTables', { ...set, tables: [`${name}:*`] });
  const times: Times = { backup: await timed(backUp), secondBackup: await timed(backUp) };
  times['expiry'] = await timed(() => execute('expireBackups', { ...set, keep: { last: 1 }, grace: '0s' }));

  const [table, restored] = [`${name}:t0`, `${name}back:t0`];
  await using shell = openPlainClient(cluster);
  const cells = await shell.run(`enable '${table}'`, `digest_cells '${table}'`);
  times['storeFileCheck'] = await timeStoreFileCheck(bench, { table, count: counts[0] });
  await shell.run(`disable '${table}'; drop '${table}'`, 'plain_admin.runCleanerChore');
  times['restore'] = await timed(() =>
    execute('restoreTables', { ...set, tables: [table], as: { namespace: `${name}back` } }),
  );
  const back = await shell.run(
    `enable '${restored}' unless plain_admin.isTableEnabled(table_name('${restored}'))`,
    `digest_cells '${restored}'`,
  );
  if (back !== cells || !cells.startsWith(`${counts[0]} `))
    throw new Error(`${restored} has ${back}, and ${table} had ${cells}.`);
  await shell.run(`disable '${restored}'`);
  note(`${name}: ${JSON.stringify(times)}`);
  return times;
}

/** What each renewal of a migration's proof does for a table: list, keep the listing, read it, and judge. */
async function timeStoreFileCheck({ sandbox }: BackupBench, { table, count }): Promise<number> {
  const deps = createDeps(loadInventory(sandbox.clustersFile));
  try {
    const cluster = await deps.cluster(CLUSTER);
    await cluster.listStoreFiles(table);
    return await timed(async () => {
      const listed = await cluster.listStoreFiles(table);
      const path = `/tmp/store-files-${count}.json`;
      await cluster.files.create(
        path,
        JSON.stringify({ listedAt: { oldestMs: 0, newestMs: 0 }, regions: toProvenRegions(listed) }),
      );
      const unexplained = findUnexplainedRegions({
        proven: JSON.parse(await cluster.files.read(path)),
        events: [],
        listed,
      });
      if (unexplained.length > 0 || listed.flatMap(({ files }) => files).length !== count)
        throw new Error(`${table} was listed wrongly.`);
    });
  } finally {
    await deps.close();
  }
}
