import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { judgeDiskUse, toWalSpace } from '../../hbase/disk-use.ts';
import { judgeNearlyFull } from '../../facts/judge-side.ts';
import { findingIf, type PreflightFacts } from '../../facts/facts.ts';
import { findFullQuotas } from '../../facts/space-quotas.ts';
import { formatBytes, formatDuration } from '../../../workflows/contract/quantities.ts';
import { isTakenOver } from '../planning/target-schema.ts';
import { forecastTime } from './judge-time.ts';

/**
 * Checks disk space. The source retains WALs. The target stores the copy, and needs twice its size until a major
 * compaction (HB43).
 */
export function judgeSpace(facts: PreflightFacts): PreflightFinding[] {
  const waveBytes = sumBytes(facts.tables);
  const copiedBytes = sumBytes(facts.tables.filter((table) => !isTakenOver(table, facts)));
  return [
    ...judgeNearlyFull(facts.source, waveBytes),
    ...judgeTarget(facts, copiedBytes),
    ...judgeStaging(facts, copiedBytes),
    ...judgeStagingPlace(facts),
    ...judgeGrowth(facts),
    ...judgeLimit(facts),
    ...judgeSourceQuotas(facts),
  ];
}

function judgeSourceQuotas(facts: PreflightFacts): PreflightFinding[] {
  const copied = facts.tables.filter((table) => !isTakenOver(table, facts));
  const growing = copied.map(({ table, source }) => ({ table, bytes: source.sizeBytes }));
  const quotas = facts.surroundings.source.spaceQuotas;
  const place = { cluster: facts.source.name, quotas, what: 'With the snapshots of this run' };
  return findFullQuotas(growing, place).map(({ finding }) => finding);
}

function sumBytes(tables: PreflightFacts['tables']): number {
  return tables.reduce((sum, { source }) => sum + source.sizeBytes, 0);
}

/** Reports a disk limit that is so low that the run would undo itself as soon as it retains some WALs. */
function judgeLimit({ source, request: { diskLimitPercent } }: PreflightFacts): PreflightFinding[] {
  if (diskLimitPercent === undefined) return [];
  const space = toWalSpace(source.facts);
  if (space.capacityBytes === null || space.freeBytes === null) {
    const message = `${source.wals.root}, where ${source.name} keeps its WALs, has no known size, and \`diskLimitPercent\` is ${diskLimitPercent}.`;
    return [preflightFinding('disk.no-size', { cluster: source.name, message })];
  }
  const { percent } = judgeDiskUse({ ...space, needBytes: Infinity });
  return findingIf(percent >= diskLimitPercent, () =>
    preflightFinding('disk.over-limit', {
      cluster: source.name,
      message: `The disk of ${source.name} is ${percent} % full already, and \`diskLimitPercent\` is ${diskLimitPercent}.`,
    }),
  );
}

/**
 * Reports a source disk that would fill with WALs before the copy ends. The source keeps every WAL from the creation of
 * the run's peer until the end of the copy (H13).
 */
function judgeGrowth(facts: PreflightFacts): PreflightFinding[] {
  const { source } = facts;
  const { bytesPerSecond } = source.wals;
  const freeBytes = toWalSpace(source.facts).freeBytes ?? Infinity;
  const fullInMs = (freeBytes / (bytesPerSecond * countBlockReplicas(source))) * 1_000;
  const { copyMs, copyBytesPerSecond } = forecastTime(facts);
  return findingIf(fullInMs < copyMs, () =>
    preflightFinding('disk.wal-growth', {
      cluster: source.name,
      message:
        `${source.name} writes ${formatBytes(bytesPerSecond)} of WALs per second and keeps them until the copy has ended: ` +
        `its disk would be full after ${formatDuration(fullInMs)}, but the copy takes ${formatDuration(copyMs)} at ` +
        `${formatBytes(copyBytesPerSecond)} per second.`,
    }),
  );
}

export function countBlockReplicas({ facts }: PreflightFacts['source']): number {
  return Number(facts.settings['dfs.replication'] ?? 3);
}

function judgeTarget({ target, source }: PreflightFacts, waveBytes: number): PreflightFinding[] {
  const freeBytes = target.facts.freeBytes ?? Infinity;
  // The source's size counts each store file once, but the target stores each block once for each replica.
  const copyBytes = waveBytes * countBlockReplicas(target);
  const message = `${target.name} has ${formatBytes(freeBytes)} free; the tables of ${source.name} need ${formatBytes(copyBytes)}`;
  const fix = 'Free space on the target, or move fewer tables at once.';
  const place = { cluster: target.name, fix };
  return [
    ...findingIf(freeBytes < copyBytes, () =>
      preflightFinding('disk.target-full', {
        message: `${message}.`,
        ...place,
      }),
    ),
    ...findingIf(freeBytes >= copyBytes && freeBytes < 2 * copyBytes, () =>
      preflightFinding('disk.target-tight', {
        message: `${message}, and twice that until a major compaction.`,
        ...place,
      }),
    ),
    ...(freeBytes >= 2 * copyBytes ? judgeNearlyFull(target, waveBytes) : []),
  ];
}

/** No run removes a file below a root of HBase (H21), so what is staged there would stay for ever. */
function judgeStagingPlace({ staging, source }: PreflightFacts): PreflightFinding[] {
  return findingIf(staging?.hbaseRoot !== undefined, () =>
    preflightFinding('path.inside-hbase', {
      cluster: source.name,
      message: `The staging root ${staging?.uri} is inside ${staging?.hbaseRoot}, the hbase.rootdir of a cluster.`,
    }),
  );
}

function judgeStaging({ staging, source }: PreflightFacts, waveBytes: number): PreflightFinding[] {
  const freeBytes = staging?.freeBytes ?? Infinity;
  return findingIf(freeBytes < waveBytes, () =>
    preflightFinding('disk.staging-full', {
      cluster: source.name,
      message: `${staging?.uri} has ${formatBytes(freeBytes)} free; the copy needs ${formatBytes(waveBytes)}.`,
    }),
  );
}
