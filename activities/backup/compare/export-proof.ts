/**
 * Proves that exported files equal their originals, since ExportSnapshot compares only lengths (H43). Each new file is
 * checked as soon as it has arrived, while others are still being copied.
 */

import type { ExportToRootInput } from '../../../workflows/contract/backup/back-up.ts';
import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import type { CopyResult } from '../../../workflows/contract/copy.ts';
import type { SnapshotFile } from '../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { isYarn } from '../../hbase/map-reduce.ts';
import { isBefore } from '../../hbase/versions.ts';
import { getStorageKind } from '../../inventory/storage-uri.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';
import { openCatalogue } from '../roots/open-catalogue.ts';
import { hasManyBytes, readFiles, sumBytes, toGroups, toPaths } from './file-digests.ts';
import { findProvenEarlier, type KnownFiles, readKnownFiles } from './known-files.ts';

/** The limit for one checksum request. The checksum of an HDFS block takes up to 150 ms, so a request takes seconds. */
const CHECKSUMS = { files: 500, bytes: 32 * 1024 ** 3 };
/** The most that the gateway reads between two polls of the running export. */
const GATEWAY_BATCH = { files: 2_000, bytes: 4 * 1024 ** 3 };
/**
 * While the export runs, a job that reads the copied files is started only once this many bytes are waiting. What is
 * unread when the export ends is read by the workflow's next step.
 */
const JOB_BATCH_BYTES = 64 * 1024 ** 3;
const MIN_PAUSE_MS = 2_000;
/**
 * The pause after listing the copied files is this many times the listing's duration, so that listings take at most a
 * tenth of the time.
 */
const PAUSE_PER_LISTING = 10;

export interface ExportProof {
  /** The files that an earlier backup has proven, by path. */
  known: ReadonlyMap<string, BackedUpFile>;
  /**
   * Proves some of the files that have arrived. A file that differs causes no failure here, and is checked again after
   * the export.
   */
  proveArrived(this: void): Promise<void>;
  /**
   * Called after the export. Proves each file that no earlier backup has proven, and returns the kind of check.
   * `length-only` means that some files are unproven, so the workflow's next step has to read both the originals and
   * the copies.
   */
  finish(): Promise<CopyResult['checksum']>;
}

interface Proving {
  input: ExportToRootInput;
  world: StepWorld;
  cluster: HBaseCluster;
  catalogue: RootCatalogue;
  /** Checksums can be compared. Otherwise each file is read on both sides. */
  hasChecksums: boolean;
  checksum: CopyResult['checksum'];
  isByJobs: boolean;
  known: KnownFiles;
  /** The paths of the files whose checksums match their originals'. */
  same: Set<string>;
  read: Set<string>;
  tried: Set<string>;
}

export async function openExportProof(input: ExportToRootInput, world: StepWorld): Promise<ExportProof> {
  const proving = await open(input, world);
  const { ctx } = world;
  let dueMs = ctx.nowMs() + MIN_PAUSE_MS;
  let arrived: SnapshotFile[] = [];
  return {
    known: proving.known.byPath,
    proveArrived: async () => {
      const startedMs = ctx.nowMs();
      if (startedMs >= dueMs) {
        arrived = await listArrived(proving);
        dueMs = ctx.nowMs() + Math.max(MIN_PAUSE_MS, PAUSE_PER_LISTING * (ctx.nowMs() - startedMs));
      }
      const batch = chooseBatch(proving, arrived);
      if (batch.length > 0) await prove(proving, batch);
    },
    finish: async () => ((await proveRest(proving)) ? proving.checksum : 'length-only'),
  };
}

async function open(input: ExportToRootInput, world: StepWorld): Promise<Proving> {
  const { run, table, toRoot, backupId } = input;
  const cluster = await world.deps.cluster(run.source);
  const catalogue = await openCatalogue(world.deps, { cluster: run.source, rootUri: toRoot });
  const [facts, known, digested] = await Promise.all([
    cluster.readFacts(),
    readKnownFiles(catalogue, input),
    catalogue.readDigests({ id: backupId, table }),
  ]);
  const isInBucket = [toRoot, facts.rootDir].some((uri) => getStorageKind(uri) === 'objects');
  // Before Hadoop 3.1.1, a file's checksum depends on its block size. The checksums of a file and its copy can still be
  // compared, since an export usually keeps the block size (HB257).
  const checksum = isBefore(facts.hadoopVersion, '3.1.1') ? 'file-checksum' : 'composite-crc';
  const isByJobs = isYarn(facts) && hasManyBytes(input.totalBytes);
  const progress = { same: new Set<string>(), read: new Set(toPaths(digested)), tried: new Set<string>() };
  const ways = { hasChecksums: !isInBucket, checksum, isByJobs } as const;
  return { input, world, cluster, catalogue, ...ways, known, ...progress };
}

async function listArrived({ input: { snapshot, toRoot }, cluster }: Proving): Promise<SnapshotFile[]> {
  const files = await cluster.listSnapshotFiles({ name: snapshot, look: 'archive', archiveOf: toRoot });
  return (files ?? []).filter(({ missing }) => !missing);
}

function needsChecksum(proving: Proving, file: SnapshotFile): boolean {
  return proving.hasChecksums && !findProvenEarlier(proving.known, file) && !proving.same.has(file.path);
}

function needsDigest(proving: Proving, file: SnapshotFile): boolean {
  const { input, hasChecksums, known, read } = proving;
  const isKnown = findProvenEarlier(known, file)?.sha256 !== undefined;
  return (!hasChecksums || input.digests === true) && !isKnown && !read.has(file.path);
}

function chooseBatch(proving: Proving, arrived: SnapshotFile[]): SnapshotFile[] {
  const due = arrived.filter(
    (file) => !proving.tried.has(file.path) && (needsChecksum(proving, file) || needsDigest(proving, file)),
  );
  if (!proving.isByJobs || !due.some((file) => needsDigest(proving, file)))
    return toGroups(due, GATEWAY_BATCH)[0] ?? [];
  return sumBytes(due) >= JOB_BATCH_BYTES ? due : [];
}

async function prove(proving: Proving, batch: SnapshotFile[]): Promise<void> {
  for (const { path } of batch) proving.tried.add(path);
  await compareChecksums(proving, batch);
  // Later steps take a stored digest as proof that the copy equals its original. So no digest is stored for a file
  // whose checksums did not match.
  const unread = batch.filter((file) => needsDigest(proving, file) && !needsChecksum(proving, file));
  if (unread.length > 0) await keepDigests(proving, unread);
}

/** @returns the files whose checksums differ, or cannot be compared. */
async function compareChecksums(proving: Proving, files: SnapshotFile[]): Promise<SnapshotFile[]> {
  const { cluster, input, same } = proving;
  const due = files.filter((file) => needsChecksum(proving, file));
  for (const group of toGroups(due, CHECKSUMS)) {
    const found = await cluster.findSameChecksums({ rootUri: input.toRoot, paths: toPaths(group) });
    for (const path of found) same.add(path);
    // If no checksum of a whole group matched, one side is probably in an encryption zone, where none ever does.
    // Comparing the remaining files would be pointless.
    if (found.length === 0) break;
  }
  return due.filter(({ path }) => !same.has(path));
}

async function keepDigests(proving: Proving, files: SnapshotFile[]): Promise<void> {
  const { input, catalogue, hasChecksums } = proving;
  const proven = await readEqualFiles(proving, files, { readsOriginals: !hasChecksums });
  await catalogue.addDigests({ id: input.backupId, table: input.table }, proven);
}

/** @returns the digests of the copies that can be read, and that equal their originals. */
async function readEqualFiles(
  proving: Proving,
  files: SnapshotFile[],
  { readsOriginals }: { readsOriginals: boolean },
): Promise<BackedUpFile[]> {
  const { input, cluster } = proving;
  const { run, table, toRoot } = input;
  // Report no progress here, so that the user still sees the progress of the export.
  const world = { ...proving.world, ctx: { ...proving.world.ctx, progress: () => undefined } };
  const readIn = async (root: { rootUri?: string }): Promise<Map<string, string | undefined>> => {
    const digests = new Map<string, string | undefined>();
    await readFiles({ run, cluster, table, files, ...root }, world, (read) => {
      for (const { path, sha256 } of read) digests.set(path, sha256);
    });
    return digests;
  };
  const copies = await readIn({ rootUri: toRoot });
  const originals = readsOriginals ? await readIn({}) : copies;
  return files
    .map(({ path, bytes }) => ({ path, bytes, sha256: copies.get(path) }))
    .filter(({ path, sha256 }) => sha256 !== undefined && sha256 === originals.get(path));
}

/**
 * Returns whether all files are proven. If only a few checksums differ, those files are read on both sides. If many
 * differ, they are left to the next step, which can resume after a crash.
 */
async function proveRest(proving: Proving): Promise<boolean> {
  if (!proving.hasChecksums) return false;
  const { snapshot, toRoot, table, digests } = proving.input;
  const files = await proving.cluster.listSnapshotFiles({ name: snapshot, rootUri: toRoot, look: 'archive' });
  if (files === undefined) return false;
  // The checksums of files that an earlier backup has proven are not compared again. If the cluster has since lost
  // blocks of one of those originals, only this listing notices it (H56).
  const own =
    proving.known.byPath.size === 0 ? [] : await proving.cluster.listSnapshotFiles({ name: snapshot, look: 'blocks' });
  if (own?.some(({ lost }) => lost)) return false;
  const newBytes = sumBytes(files.filter((file) => !findProvenEarlier(proving.known, file)));
  const maxReadBytes = digests === true ? 0 : newBytes / 2;
  const unproven: SnapshotFile[] = [];
  let done = 0;
  for (const group of toGroups(files, { ...CHECKSUMS, files: 10 * CHECKSUMS.files })) {
    proving.world.ctx.progress({ phase: 'comparing checksums', table, done, total: files.length, unit: 'files' });
    unproven.push(...(await compareChecksums(proving, group)));
    if (sumBytes(unproven) > maxReadBytes) return false;
    done += group.length;
  }
  return (await readEqualFiles(proving, unproven, { readsOriginals: true })).length === unproven.length;
}
