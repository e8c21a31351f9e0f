/** A job needs 10 to 60 seconds to start. The source's agent copies a small snapshot in less time than that. */
import type { CopyInput, CopyResult } from '../../workflows/contract/copy.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { NO_ACCESS } from '../../workflows/contract/failures.ts';
import type { SnapshotFile } from '../hbase/backup-verbs.ts';
import { inParallel } from '../in-parallel.ts';
import { getStorageKind } from '../inventory/storage-uri.ts';
import { readExportFacts } from './export-job.ts';
import { hasFileOptions } from './file-options.ts';
import { type Export, runExport } from './run-export.ts';

const MAX_BYTES = 128 * 1024 ** 2;
const MAX_FILES = 500;
/**
 * With a bandwidth limit, the agent copies a snapshot only if that takes at most this long. A throttled copy occupies
 * one of the agent's threads, which other requests need.
 */
const MAX_THROTTLED_SECONDS = 2;
/** The agent has eight threads for long requests, and several tables are copied at the same time. */
const MAX_PARALLEL_FILES = 4;

/**
 * Exports a snapshot of the cluster into the root of a running HBase: by the agent if it is small, and otherwise by a
 * job.
 */
export async function exportByAgentOrJob(wanted: Export): Promise<CopyResult> {
  const { input, world } = wanted;
  const files = await listFilesForAgent(wanted);
  if (files === undefined) return runExport(wanted);

  const startedMs = world.ctx.nowMs();
  const copiedSizes: number[] = [];
  try {
    await copyByAgent(wanted, files, (bytes) => copiedSizes.push(bytes));
  } catch (error) {
    if (!(error instanceof Failure) || NO_ACCESS.test(error.code) || world.ctx.signal.aborted) throw error;
    // The manifest has no length of a file that only a reference names, so a part of it would pass the check below. The
    // agent's next attempt compares it with the original.
    if (files.some(({ kind }) => kind === 'reference')) throw error;
    world.ctx.log(`${input.table}: the agent's copy has failed, so ExportSnapshot copies the rest. ${error.message}`);
  }
  // `runExport` checks every file, and starts ExportSnapshot only if something is missing.
  const rest = await runExport(wanted);
  const copiedBytes = copiedSizes.reduce((sum, bytes) => sum + bytes, 0);
  return {
    ...rest,
    changed: rest.changed || copiedBytes > 0,
    copiedBytes: copiedBytes + rest.copiedBytes,
    skippedFiles: copiedSizes.filter((bytes) => bytes === 0).length,
    durationMs: world.ctx.nowMs() - startedMs,
  };
}

/** @returns undefined if a job has to copy the snapshot. */
async function listFilesForAgent({ input, world, place }: Export): Promise<SnapshotFile[] | undefined> {
  // The client of a bucket needs more heap than the agent can spare (HB107).
  const usesBucket = [place.fromRoot, place.toRoot].some((root) => getStorageKind(root) === 'objects');
  if (usesBucket || hasFileOptions(world.deps.inventory, place.cluster) || input.totalBytes > toMaxBytes(input))
    return undefined;

  // An earlier attempt may have started a job, which would write the same files.
  const keys = await (await world.deps.jobs(place.cluster)).list(input.run.runId);
  if (keys.some((key) => key.startsWith(`${input.run.runId}/${place.step}/${input.snapshot}/`))) return undefined;

  const cluster = await world.deps.cluster(place.cluster);
  const files = await cluster.listSnapshotFiles({ name: input.snapshot, look: 'none' });
  return files !== undefined && files.length <= MAX_FILES ? files : undefined;
}

function toMaxBytes({ bandwidthMb }: CopyInput): number {
  return bandwidthMb === 0 ? MAX_BYTES : Math.min(MAX_BYTES, bandwidthMb * MAX_THROTTLED_SECONDS * 1024 ** 2);
}

/**
 * Each file is a request of its own, so a cancellation or the loss of the worker stops the copy between two files
 * (H27). The next attempt skips the files that are whole.
 */
async function copyByAgent(
  { input, world, place, phase }: Export,
  files: SnapshotFile[],
  onCopied: (bytes: number) => void,
): Promise<void> {
  const { snapshot, table, totalBytes, mappers, bandwidthMb } = input;
  const { fromRoot, toRoot } = place;
  const cluster = await world.deps.cluster(place.cluster);
  const { owner } = await readExportFacts(input, place, world);
  // The manifest is placed before the files, since the target's HFile cleaner deletes files that no manifest names
  // (HB98).
  await cluster.placeManifest({ name: snapshot, fromRoot, toRoot, owner });
  let doneBytes = 0;
  let hasFailed = false;
  await inParallel({ items: files, limit: Math.min(mappers, MAX_PARALLEL_FILES) }, async ({ path, bytes }) => {
    if (hasFailed) return;
    try {
      onCopied(await cluster.copyStoreFile({ path, fromRoot, toRoot, owner, bandwidthMb }));
    } catch (error) {
      hasFailed = true;
      throw error;
    }
    doneBytes += bytes;
    world.ctx.progress({ phase, table, done: doneBytes, total: totalBytes, unit: 'bytes' });
  });
}
