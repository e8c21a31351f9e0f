import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import {
  findUnexplainedRegions,
  toProvenRegions,
} from '../../../activities/migration/proof/outside-wals/judge-store-files.ts';
import { createDeps } from '../../../worker/deps.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import type { BackupBench } from '../backup/backup-bench.ts';
import { hbase, timed } from '../backup/by-hand.ts';
import type { LargestRestore, Times } from './estate-figures.ts';

const SPREAD = fileURLToPath(new URL('./spread-files.rb', import.meta.url));
const CLUSTER = 'new';
const ESTATE = { files: 60_000, ofLargest: 25_000, tables: 80 };
const PORT_RANGE = '/proc/sys/net/ipv4/ip_local_port_range';
const SPARE_PORTS = 5_000;

/** The tables are disabled for the backups, since one region server cannot open all of these files. */
export async function measureFiles(
  bench: BackupBench,
  { name, share }: { name: string; share: number },
): Promise<Times> {
  const { sandbox, note, execute, root } = bench;
  const others = Math.max(1, Math.round(ESTATE.tables * share) - 1);
  const ofLargest = Math.ceil(ESTATE.ofLargest * share);
  const ofOthers = Math.ceil(((ESTATE.files - ESTATE.ofLargest) * share) / others);
  note(`${name}: writing ${ofLargest} files, and ${ofOthers} for each of ${others} more tables`);
  await spreadFiles(bench, name, [ofLargest, ...Array.from({ length: others }, () => ofOthers)]);
  const set = { cluster: CLUSTER, root, set: name };
  const backUp = () => execute('backUpTables', { ...set, tables: [`${name}:*`] });
  const times: Times = { backup: await timed(backUp), secondBackup: await timed(backUp) };
  times['expiry'] = await timed(() => execute('expireBackups', { ...set, keep: { last: 1 }, grace: '0s' }));
  note(`${name}: ${JSON.stringify(times)}`);

  const largest = `${name}:t0`;
  await using shell = openPlainClient(sandbox.clusters[CLUSTER]);
  await shell.run(`enable '${largest}'`);
  times['storeFileCheck'] = await timeStoreFileCheck(bench, { table: largest, count: ofLargest });
  await shell.run(`disable '${largest}'`);
  times['restoreOfOne'] = await timeJudgedRestore(bench, { name, qualifier: `t${others}`, files: ofOthers });
  note(`${name}: ${JSON.stringify(times)}`);
  return times;
}

/** Backs up the largest table alone, and restores it. */
export async function measureLargestRestore(bench: BackupBench, share: number): Promise<LargestRestore> {
  const [name, files] = ['largest', Math.ceil(ESTATE.ofLargest * share)];
  await spreadFiles(bench, name, [files]);
  await bench.execute('backUpTables', { cluster: CLUSTER, root: bench.root, set: name, tables: [`${name}:*`] });
  return { files, ms: await timeJudgedRestore(bench, { name, qualifier: 't0', files }) };
}

/** A server keeps a socket for each file of a clone, a restore has two clones, and here all servers share one address. */
export function requirePortsForLargest(share: number): void {
  const [first, last] = readFileSync(PORT_RANGE, 'utf8').trim().split(/\s+/).map(Number);
  const needed = Math.ceil(2 * ESTATE.ofLargest * share) + SPARE_PORTS;
  if (last - first < needed)
    throw new Error(
      `The part "restore" needs ${needed} local ports, and ${PORT_RANGE} allows ${last - first}. Widen that range, or lower --percent.`,
    );
}

function spreadFiles({ sandbox }: BackupBench, namespace: string, counts: number[]) {
  const command = ['org.jruby.Main', SPREAD, namespace, ...counts.map(String)];
  return hbase(sandbox.clusters[CLUSTER], command, { timeoutMs: 3 * 3_600_000 });
}

/** The table is dropped first, so that the restore has only the files of the root. */
async function timeJudgedRestore({ sandbox, execute, root }: BackupBench, { name, qualifier, files }): Promise<number> {
  const [table, restored] = [`${name}:${qualifier}`, `${name}back:${qualifier}`];
  await using shell = openPlainClient(sandbox.clusters[CLUSTER]);
  const cells = await shell.run(`enable '${table}'`, `digest_cells '${table}'`);
  await shell.run(`disable '${table}'; drop '${table}'`, 'plain_admin.runCleanerChore');
  const request = { cluster: CLUSTER, root, set: name, tables: [table], as: { namespace: `${name}back` } };
  const ms = await timed(() => execute('restoreTables', request));
  const back = await shell.run(
    `enable '${restored}' unless plain_admin.isTableEnabled(table_name('${restored}'))`,
    `digest_cells '${restored}'`,
  );
  if (back !== cells || !cells.startsWith(`${files} `))
    throw new Error(`${restored} has ${back}, and ${table} had ${cells}.`);
  await shell.run(`disable '${restored}'`);
  return ms;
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
