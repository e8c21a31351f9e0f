/** A table and its copy as a migration leaves them, and the compactions that later replace their common files. */
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import type { SandboxCluster, SandboxDescription } from '../../../sandbox/index.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import { exportByHand, fillTable, type Filling } from '../backup/by-hand.ts';
import type { Shape } from './proof-figures.ts';

/** Two of them are 40 %. */
export const REGIONS = 5;
const NEWER_SHARE = 0.05;
/** One call of `fillTable` writes so many within its time limit. */
const MAX_CELLS_PER_FILL = 5_000_000;
const COMPACTION_TIMEOUT_MS = 30 * 60_000;

const SHAPES: Record<Shape, Pick<Filling, 'bytesPerRow' | 'textColumns'> & { family: string }> = {
  '1kb': { bytesPerRow: 1_000, family: '' },
  '100b': { bytesPerRow: 100, family: '' },
  compressed: {
    bytesPerRow: 1_000,
    textColumns: 10,
    family: ", COMPRESSION => 'GZ', DATA_BLOCK_ENCODING => 'FAST_DIFF'",
  },
};

/** Regions compact and split only when the bench asks for it. */
const SETTINGS = [
  "'hbase.hstore.compaction.min' => '1000'",
  "'hbase.hstore.compaction.max' => '1000'",
  "'hbase.hstore.blockingStoreFiles' => '1000'",
  "'hbase.hregion.majorcompaction' => '0'",
].join(', ');

export interface CopiedTable extends AsyncDisposable {
  table: string;
  rows: number;
  /** Of the keys and values of one side. */
  bytes: number;
  /** Rewrites the files of the target's first regions. */
  compactOnTarget(regions: number): Promise<void>;
}

/** Copies 95 % of the rows by a snapshot, and writes the rest into newer files on both sides. */
export async function createCopiedTable(
  { clusters: { old: source, new: target } }: SandboxDescription,
  { shape, megabytes }: { shape: Shape; megabytes: number },
): Promise<CopiedTable> {
  const table = `proof_${shape}_${megabytes}`;
  const rows = toRows(shape, megabytes);
  const copiedRows = Math.round(rows * (1 - NEWER_SHARE));
  const { filling, bytes: copiedBytes } = await createFilledTable(source, { table, shape, rows: copiedRows });
  await runShell(source, `snapshot '${table}', '${table}'`);
  await exportByHand(source, { snapshots: [{ table, name: table }], from: source.rootDir, to: target.rootDir });
  await runShell(target, `clone_snapshot '${table}', '${table}'`);
  const newer = { ...filling, first: copiedRows, rows: rows - copiedRows, timestampMs: filling.timestampMs + 1 };
  const [newerBytes] = await Promise.all([fill(source, newer), fill(target, newer)]);
  const drop = [`disable '${table}'`, `drop '${table}'`, `delete_snapshot '${table}'`];
  return {
    table,
    rows,
    bytes: copiedBytes + newerBytes,
    compactOnTarget: (regions) => compact(target, { table, regions }),
    [Symbol.asyncDispose]: async () => void (await Promise.all([source, target].map((one) => runShell(one, ...drop)))),
  };
}

export const toRows = (shape: Shape, megabytes: number): number =>
  Math.round((megabytes * 1e6) / SHAPES[shape].bytesPerRow);

/** @returns how it was filled, and the bytes of its keys and values. */
export async function createFilledTable(
  cluster: SandboxCluster,
  { table, shape, rows }: { table: string; shape: Shape; rows: number },
): Promise<{ filling: Filling & { timestampMs: number }; bytes: number }> {
  const { family, ...cells } = SHAPES[shape];
  const filling = { tables: [table], regions: REGIONS, ...cells, first: 0, rows, timestampMs: Date.now() - 60_000 };
  const borders = Array.from({ length: REGIONS - 1 }, (_, at) => Math.floor((256 * (at + 1)) / REGIONS).toString(16));
  const options = `SPLITS => ${JSON.stringify(borders)}, 'SPLIT_ENABLED' => 'false', CONFIGURATION => { ${SETTINGS} }`;
  await runShell(cluster, `create '${table}', { NAME => 'a'${family} }, { ${options} }`);
  return { filling, bytes: await fill(cluster, filling) };
}

async function fill(cluster: SandboxCluster, filling: Filling): Promise<number> {
  const step = MAX_CELLS_PER_FILL / (filling.textColumns ?? 1);
  let bytes = 0;
  for (let done = 0; done < filling.rows; done += step)
    bytes += await fillTable(cluster, {
      ...filling,
      first: filling.first + done,
      rows: Math.min(step, filling.rows - done),
    });
  return bytes;
}

/** Each region begins with at least two files, and has one after its compaction. */
async function compact(cluster: SandboxCluster, { table, regions }: { table: string; regions: number }): Promise<void> {
  await using shell = openPlainClient(cluster);
  const metrics = `plain_admin.getRegionServers.flat_map { |server| plain_admin.getRegionMetrics(server, table_name('${table}')).to_a }`;
  const due = `${metrics}.sort_by(&:getNameAsString).first(${regions}).select { |region| region.getStoreFileCount > 1 }`;
  await shell.run(`${due}.each { |region| plain_admin.majorCompactRegion(region.getRegionName) }.size`);
  const isCompacted = async (): Promise<true | undefined> => (await shell.run(`${due}.size`)) === '0' || undefined;
  await waitUntil(isCompacted, { what: `the compaction of ${table}`, timeoutMs: COMPACTION_TIMEOUT_MS, pollMs: 1_000 });
}

async function runShell(cluster: SandboxCluster, ...lines: string[]): Promise<void> {
  await using shell = openPlainClient(cluster);
  await shell.run(...lines);
}
