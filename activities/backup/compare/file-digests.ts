import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { isYarn } from '../../hbase/map-reduce.ts';
import type { FileDigest } from '../../hbase/backup-verbs.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { readByJob } from './read-by-job.ts';

/** The gateway has read so much before a job begins to. */
const GATEWAY_BYTES = 1024 ** 3;
/** One request reads so much: what is cancelled or lost costs no more. */
const REQUEST = { bytes: 1024 ** 3, files: 200 };
const REQUESTS_AT_ONCE = 4;
/** A mapper takes seconds to begin. */
const MAPPER = { bytes: 4 * 1024 ** 3, files: 1_000 };
/** The claim of a job has the path of each file, and an agent reads files of some megabytes. */
const JOB = { bytes: Infinity, files: 20_000 };

export interface FilesToRead {
  cluster: HBaseCluster;
  /** Full URI of a backup root; the cluster's own root without. */
  rootUri?: string;
  table: TableName;
  files: readonly BackedUpFile[];
  /** Has the jobs in its record. Without it, the gateway reads everything. */
  run?: RunRef | undefined;
}

/**
 * Reads the files whole, and tells the digests of one group after the other: through the gateway, or by mappers of the
 * cluster where there are many bytes.
 */
export async function readFiles(
  place: FilesToRead,
  world: StepWorld,
  take: (read: FileDigest[]) => Promise<void> | void,
): Promise<void> {
  const { cluster, run, files } = place;
  const isLarge = run !== undefined && hasManyBytes(sumBytes(files));
  const facts = isLarge ? await cluster.readFacts() : undefined;
  if (run === undefined || !isYarn(facts)) return readByGateway(place, world, take);
  const { rootUri = facts?.rootDir ?? '', table } = place;
  for (const share of toGroups(files, JOB)) {
    const groups = toGroups(share, MAPPER).map(toPaths);
    await readByJob({ cluster, run, rootUri, table, groups, bytes: sumBytes(share) }, world, take);
  }
}

/** So many that mappers read them, where MapReduce has servers for them. */
export function hasManyBytes(bytes: number): boolean {
  return bytes > GATEWAY_BYTES;
}

async function readByGateway(
  { cluster, rootUri, table, files }: FilesToRead,
  { ctx }: StepWorld,
  take: (read: FileDigest[]) => Promise<void> | void,
): Promise<void> {
  let done = 0;
  await inParallel({ items: toGroups(files, REQUEST), limit: REQUESTS_AT_ONCE }, async (group) => {
    ctx.signal.throwIfAborted();
    await take(await cluster.digestFiles({ paths: toPaths(group), rootUri }));
    done += group.length;
    ctx.progress({ phase: 'reading files', table, done, total: files.length, unit: 'files' });
  });
}

/** Files that cannot be read or do not hold what was recorded. Those without a recorded digest are not read. */
export async function findChanged(place: FilesToRead, world: StepWorld): Promise<FileDigest[]> {
  const files = place.files.filter(({ sha256 }) => sha256 !== undefined);
  const recorded = new Map(files.map(({ path, sha256 }) => [path, sha256]));
  const changed: FileDigest[] = [];
  await readFiles({ ...place, files }, world, (read) => {
    for (const file of read) if (file.sha256 !== recorded.get(file.path)) changed.push(file);
  });
  return changed.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}

export function describeChanged({ path, sha256 }: FileDigest): string {
  return `${path} ${sha256 === undefined ? 'cannot be read' : 'does not hold what was recorded'}`;
}

/** In order; a file that is larger is a group by itself. */
export function toGroups<File extends BackedUpFile>(
  files: readonly File[],
  most: { bytes: number; files: number },
): File[][] {
  const groups: File[][] = [];
  let room = 0;
  for (const file of files) {
    const last = groups.at(-1);
    if (last === undefined || last.length >= most.files || room < file.bytes) {
      groups.push([file]);
      room = most.bytes;
    } else last.push(file);
    room -= file.bytes;
  }
  return groups;
}

export function toPaths(files: readonly BackedUpFile[]): string[] {
  return files.map(({ path }) => path);
}

export function sumBytes(files: readonly { bytes: number }[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}
