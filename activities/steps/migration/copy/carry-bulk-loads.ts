import { Failure } from '../../../../workflows/contract/failure.ts';
import { formatBytes } from '../../../../workflows/contract/quantities.ts';
import { digestOf } from '../../../digest.ts';
import { readOldestClockMs } from '../../../facts/read-clocks.ts';
import type { LoadedFile } from '../../../hbase/replication-verbs.ts';
import { VERBS } from '../../../hbase/verbs.ts';
import { inParallel } from '../../../in-parallel.ts';
import { copyLoadedFiles, requireUri, toBatches } from '../../../migration/draining/copy-loaded-files.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { requireClientsOnSource } from '../../../migration/fencing/marks.ts';
import { defineActivity, openSide, type RunSide, type StepInput, type StepWorld } from '../../../step/define-step.ts';
import { waitUntil } from '../../../step/wait-until.ts';

type Input = StepInput<'carryBulkLoads'>;
const FILES_AT_ONCE = 4;
/** One call of the agent copies one file. A tenth of its time limit is reserved for opening and renaming. */
const MAX_FILE_SECONDS = (0.9 * VERBS.copyFile.limitMs) / 1_000;
/**
 * A bulk load leaves a marker in the WAL of each server that takes part. A marker gets its timestamp before it is
 * synced, so only markers that are at least this old are sure to be readable.
 */
const SYNCED_MS = 5_000;

/**
 * Copies bulk-loaded files to the target, and loads them there. Loading a file twice does no harm. This step proves
 * nothing: the next compare finds the markers on both clusters, and reads their regions (H64).
 */
export const carryBulkLoads = defineActivity({
  name: 'carryBulkLoads',
  run: async (input, world) => {
    const { run, table, bandwidthMb = 0 } = input;
    const [source, target] = await Promise.all([openSide(run, world), openSide(run, world, 'target')]);
    await requireClientsOnSource(run, world);
    const plan = await readPlan(run, world.deps);
    const { loaded, loadedUntilMs } = await listLoaded(input, source, world);
    const families = plan.tables.find((one) => one.table === table)?.families.map(({ name }) => name) ?? [];
    const files = loaded.filter(({ family }) => families.includes(family));
    if (bandwidthMb > 0) await requireSmallEnough(input, { files, source, bandwidthMb });
    const name = `loads-${digestOf(table).slice(0, 16)}`;
    const folder = `${target.record.folder}/${name}`;
    const batches = toBatches(files);
    const loading = `${folder}/loading`;
    // If an earlier attempt has begun to load the files, delete them and copy them again. HBase splits a file that
    // spans several regions, and leaves the halves behind in the folder.
    if ((await target.cluster.files.read(loading)) !== undefined)
      await target.cluster.files.remove(folder, { recursive: true });
    await copyLoadedFiles(batches, { plan, source, target, table, name, bandwidthMb }, world.ctx);
    await target.cluster.files.create(loading, '');
    for (const at of batches.keys()) await target.cluster.loadFiles(table, `${folder}/${at}`);
    await target.cluster.files.remove(folder, { recursive: true });
    return { files: files.length, loadedUntilMs };
  },
});

async function listLoaded({ table, sinceMs, seenMs }: Input, { cluster }: RunSide, { ctx }: StepWorld) {
  const loadedUntilMs = await waitUntil<number>({ ctx, everyMs: 500 }, async () => {
    const syncedMs = (await readOldestClockMs(cluster)) - SYNCED_MS;
    return syncedMs > seenMs ? { found: syncedMs } : { missing: 'waiting for the other markers of the load', table };
  });
  const loaded = (await cluster.listLoadedFiles(table, sinceMs)).filter(({ atMs }) => atMs < loadedUntilMs);
  if (loaded.some(({ atMs }) => atMs === seenMs)) return { loaded, loadedUntilMs };
  const message = `${cluster.name}: the WAL that names the loaded files does not exist any more.`;
  throw new Failure('hbase.not-found', message, { cluster: cluster.name, table });
}

async function requireSmallEnough(
  input: Input,
  { files, source: { cluster }, bandwidthMb }: { files: LoadedFile[]; source: RunSide; bandwidthMb: number },
): Promise<void> {
  await inParallel({ items: files, limit: FILES_AT_ONCE }, async (file) => {
    const { bytes } = await cluster.files.measure(requireUri(file, { cluster: cluster.name, table: input.table }));
    if (bytes <= MAX_FILE_SECONDS * bandwidthMb * 1024 ** 2) return;
    const message = `${cluster.name}: the loaded file ${file.name} has ${formatBytes(bytes)}, which take too long at ${bandwidthMb} MB/s.`;
    throw new Failure('hbase.unsupported', message, { cluster: cluster.name, table: input.table });
  });
}
