/**
 * Exports only those files of a snapshot that the backup root lacks, with a mapper of our own. ExportSnapshot makes
 * several requests for each file that it skips, and one listing of the root finds those files much sooner.
 */
import type { CopyResult } from '../../workflows/contract/copy.ts';
import type { SnapshotFile } from '../hbase/backup-verbs.ts';
import { reasonIn, runJob } from '../step/run-job.ts';
import { toExportKey } from './export-job.ts';
import { type Export, runExport } from './run-export.ts';
import { readCopiedBytes, toStoreFileJob } from './store-file-copies.ts';

/**
 * Our mapper is used only if the root already has at least this many of the snapshot's files. The mapper's job needs
 * its own JVM. With fewer files, ExportSnapshot has skipped them all before that JVM would have started.
 */
const MIN_SHARED_FILES = 200;
/** The file that describes a job lists the path of each file, and an agent can read only files of a few megabytes. */
const MAX_NEW_FILES = 10_000;

/** The files of an earlier backup, by path. */
type KnownFiles = ReadonlyMap<string, { bytes: number }>;

interface Increment {
  newPaths: string[];
  sharedFiles: number;
}

/** Exports a snapshot of the cluster into a root that may have most of its files already. */
export async function exportIncrement(wanted: Export, known: KnownFiles): Promise<CopyResult> {
  if (known.size === 0) return runExport(wanted);
  const { input, world, place } = wanted;
  const startedMs = world.ctx.nowMs();
  const record = (await world.deps.runs(place.cluster)).of(input.run.runId);
  // The list of new files is stored in the run record. Each attempt must describe the same job, although some of the
  // files arrive meanwhile.
  const increment = await record.keepFirst(`increment-${input.snapshot}`, () => findIncrement(wanted, known));
  if (increment === false) return runExport(wanted);

  const copiedBytes = await copyIncrement(wanted, increment);
  // `runExport` checks every file, and starts ExportSnapshot only if something is missing.
  const rest = await runExport(wanted);
  const durationMs = world.ctx.nowMs() - startedMs;
  return {
    ...rest,
    changed: true,
    copiedBytes: copiedBytes + rest.copiedBytes,
    skippedFiles: increment.sharedFiles,
    durationMs,
  };
}

/** False if ExportSnapshot is the better tool. */
async function findIncrement({ input, world, place }: Export, known: KnownFiles): Promise<Increment | false> {
  // An earlier attempt may have started ExportSnapshot, whose files would now make the increment look small.
  const jobs = await world.deps.jobs(place.cluster);
  if ((await jobs.poll(toExportKey(input, place))).phase !== 'absent') return false;
  const cluster = await world.deps.cluster(place.cluster);
  const files = await cluster.listSnapshotFiles({ name: input.snapshot, look: 'archive', archiveOf: place.toRoot });
  if (files === undefined) return false;
  // A file counts as present only if the root has it, and the earlier backup lists it with the same length. Checking
  // the length against the snapshot's manifest is not enough: the manifest has no length for a file that a split
  // reference points to.
  const fresh = files.filter(({ path, bytes, missing }) => missing || known.get(path)?.bytes !== bytes);
  const sharedFiles = files.length - fresh.length;
  const isWorthJob = sharedFiles >= MIN_SHARED_FILES && fresh.length <= Math.min(sharedFiles, MAX_NEW_FILES);
  return (fresh.length === 0 || isWorthJob) && { newPaths: dealToMappers(fresh, input.mappers), sharedFiles };
}

/** Orders the paths so that large files are far apart, since neighbouring files go to the same mapper. */
function dealToMappers(files: SnapshotFile[], mappers: number): string[] {
  const hands = Map.groupBy(
    files.toSorted((a, b) => b.bytes - a.bytes),
    (_, rank) => rank % mappers,
  );
  return [...hands.values()].flat().map(({ path }) => path);
}

/** Copies the new files, and then the manifest. @returns the bytes that were copied. */
async function copyIncrement(wanted: Export, { newPaths }: Increment): Promise<number> {
  const { input, world, place, phase, meanwhile } = wanted;
  const { snapshot, table, totalBytes } = input;
  const copies = { ...wanted, purpose: 'increment' } as const;
  if (newPaths.length > 0) {
    const job = await toStoreFileJob(copies, newPaths);
    const { exitCode, logTail } = await runJob({
      world,
      cluster: place.cluster,
      job,
      table,
      totalBytes,
      phase,
      meanwhile,
    });
    if (exitCode !== 0) {
      world.ctx.log(`${table}: job ${job.key} has failed, so ExportSnapshot copies the rest. ${reasonIn(logTail)}`);
      return readCopiedBytes(copies);
    }
  }
  const cluster = await world.deps.cluster(place.cluster);
  await cluster.placeManifest({ name: snapshot, fromRoot: place.fromRoot, toRoot: place.toRoot });
  return readCopiedBytes(copies);
}
