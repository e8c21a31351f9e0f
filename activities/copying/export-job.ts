import type { ClusterName, SnapshotName } from '../../workflows/contract/names.ts';
import type { StepName } from '../../workflows/contract/both/steps.ts';
import type { CopyInput } from '../../workflows/contract/copy.ts';
import type { StepWorld } from '../step/define-step.ts';
import type { ClusterFacts } from '../hbase/cluster.ts';
import { isYarn, SHARED_JVM_BYTES } from '../hbase/map-reduce.ts';
import { toOwnUri } from '../hbase/nameservices.ts';
import type { JobSpec } from '../jobs/jobs.ts';
import { getStorageKind } from '../inventory/storage-uri.ts';
import { findNewOwner } from '../facts/gateway-user.ts';

const EXPORT_SNAPSHOT = 'org.apache.hadoop.hbase.snapshot.ExportSnapshot';
const MIN_LIMIT_MS = 7 * 24 * 3_600_000;
const SLOWEST_BYTES_PER_SECOND = 1_024 ** 2;

/** Only a copy that hangs should reach this limit: terabytes take weeks over a slow or throttled link. */
export function toCopyLimitMs(bytes: number): number {
  return MIN_LIMIT_MS + Math.ceil(bytes / SLOWEST_BYTES_PER_SECOND) * 1_000;
}

/**
 * Below a staging root each snapshot has a folder of its own: tables are copied at the same time, and DistCp fails on
 * files that another export moves meanwhile (HB81).
 */
export function toStagingFolder(uri: string, snapshot: SnapshotName): string {
  return `${uri}/${snapshot}`;
}

export interface ExportPlace {
  step: StepName;
  /** The cluster whose gateway runs the export. */
  cluster: ClusterName;
  /** HDFS folder from which the files are copied; `toRoot` is where they go. */
  fromRoot: string;
  toRoot: string;
}

export interface ExportFacts {
  /** The facts of the cluster whose gateway runs the export. */
  here: ClusterFacts;
  /** The export writes into the root of a running HBase. */
  isLiveRoot: boolean;
  /** The user who must own the copied files. */
  owner: string | undefined;
}

export async function readExportFacts({ run }: CopyInput, place: ExportPlace, world: StepWorld): Promise<ExportFacts> {
  const read = async (name: ClusterName): Promise<ClusterFacts> => (await world.deps.cluster(name)).readFacts();
  const reading = read(run.source);
  const [source, target] = await Promise.all([reading, run.target === run.source ? reading : read(run.target)]);
  const isLiveRoot = toOwnUri(place.toRoot, run.target) === target.rootDir;
  const owner = isLiveRoot ? findNewOwner({ writer: source, target }) : undefined;
  return { here: place.cluster === run.source ? source : target, isLiveRoot, owner };
}

/**
 * Builds the ExportSnapshot job. Every attempt of the step builds an identical job, so that a retry attaches to it.
 * A new `generation` or `change` in the input starts another job.
 */
export function toExportJob(input: CopyInput, place: ExportPlace, facts: ExportFacts): JobSpec {
  const { here, isLiveRoot, owner } = facts;
  const runIn = input.totalBytes < SHARED_JVM_BYTES || isYarn(here) ? 'shared' : 'own';
  return {
    key: toExportKey(input, place),
    timeLimitMs: toCopyLimitMs(input.totalBytes),
    kind: 'tool',
    className: EXPORT_SNAPSHOT,
    args: [...toExportArgs(input, place), ...(owner === undefined ? [] : ['-chuser', owner])],
    settings: toJobSettings(input, { ...place, isLiveRoot }),
    runIn,
  };
}

function toExportKey(input: CopyInput, { step }: ExportPlace): string {
  return `${input.run.runId}/${step}/${input.snapshot}/${toJobGeneration(input)}`;
}

/** Returns the last part of a job's key. A job that is restarted with other limits gets a new key. */
export function toJobGeneration({ generation, change = 0 }: CopyInput): string {
  return change === 0 ? `${generation}` : `${generation}-${change}`;
}

/**
 * Always passes `-overwrite`: a killed driver leaves `.tmp/<name>`, which ExportSnapshot would otherwise take for an
 * export in progress. The name belongs to this run, so nobody else's data is overwritten, and existing files are
 * skipped.
 *
 * WARNING: always pass `-no-checksum-verify`. Without it, ExportSnapshot compares the checksums of a file that the
 * destination already has. If the source can no longer read that file, ExportSnapshot takes the good copy for a
 * different file, and overwrites it (H56).
 */
export function toExportArgs(
  { snapshot, mappers, bandwidthMb }: CopyInput,
  { fromRoot, toRoot }: Pick<ExportPlace, 'fromRoot' | 'toRoot'>,
) {
  return [
    '-snapshot',
    snapshot,
    '-copy-from',
    fromRoot,
    '-copy-to',
    toRoot,
    '-overwrite',
    '-no-checksum-verify',
    '-mappers',
    String(mappers),
    ...(bandwidthMb > 0 ? ['-bandwidth', String(bandwidthMb)] : []),
  ];
}

const STORE_SETTINGS = {
  // ExportSnapshot's default buffers (HB49) and those of the store's client together fill the heap, and jobs fail or
  // hang (HB107).
  'snapshot.export.buffer.size': String(4 << 20),
  // Without this, Hadoop 2 uploads a file only when it is closed, and reports no progress meanwhile.
  'fs.s3a.fast.upload': 'true',
};

/**
 * ExportSnapshot normally keeps the manifest in `.tmp` until all files are copied. That is switched off in two cases:
 * - on an object store, where the final rename would be a copy;
 * - in the root of a running HBase, where a starting master removes `.tmp`. Before 2.3, HBase also deletes the files
 *   that only a manifest in `.tmp` names, after five minutes (HB98).
 */
function toJobSettings(
  input: CopyInput,
  { fromRoot, toRoot, isLiveRoot }: Pick<ExportPlace, 'fromRoot' | 'toRoot'> & { isLiveRoot: boolean },
): Record<string, string> {
  const skipTmp = isLiveRoot || getStorageKind(toRoot) !== 'files';
  const usesStore = [fromRoot, toRoot].some((root) => getStorageKind(root) === 'objects');
  return {
    ...(usesStore ? STORE_SETTINGS : {}),
    'mapreduce.map.speculative': 'false',
    'mapreduce.job.name': `temporal-hbase-${input.run.runId}-${input.snapshot}`,
    ...(skipTmp ? { 'snapshot.export.skip.tmp': 'true' } : {}),
  };
}
