/** The job that replays archived WALs in the order in which they were written (`mappers/replay`, H45). */
import type { ArchivedWal, ReplayInput } from '../../../workflows/contract/backup/archive.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { toCopyLimitMs } from '../../copying/export-job.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { MapperWork } from '../../jobs/jobs.ts';
import type { RunSide, StepWorld } from '../../step/define-step.ts';
import { toExitFailure, toMapperJob } from '../../step/mapper-jobs.ts';
import { runJob } from '../../step/run-job.ts';
import { READERS } from '../catalogue/catalogue-store.ts';
import { sumBytes } from '../copier/divide-files.ts';

/** The replay writes as a client, and the default client codec drops a cell's tags, such as its TTL (HB21). */
const CODEC_WITH_TAGS = 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags';
const BYTES_OF_A_REDUCER = 1024 ** 3;
/** For a run that began before a replay had limits. */
const NO_LIMITS = { mappers: 16, bandwidthMb: 0 };

export interface WalToReplay extends Omit<ArchivedWal, 'tables'> {
  uri: string;
}

export interface Replay extends RunSide {
  input: ReplayInput;
  fromMs: number;
  wals: readonly WalToReplay[];
  /** The encoded names of the regions that have opened in these WALs, and may continue another chain. */
  opened: ReadonlySet<string>;
}

/**
 * @returns the number of entries that were read.
 * @throws Failure `backup.damaged` if a WAL does not match its index.
 */
export async function runReplay(replay: Replay, world: StepWorld): Promise<number> {
  const { input, cluster, record, wals, opened } = replay;
  const { run, root, backupId, pace = NO_LIMITS } = input;
  const folder = record.digestsPath(`replay ${backupId}`);
  const chains = toChains(wals);
  const lists = [
    { name: 'opened', lines: [...opened] },
    ...chains.map(({ name, own }) => ({
      name: `${name}.wals`,
      lines: own.map(({ uri, sha256 }) => `${uri} ${sha256}`),
    })),
  ];
  await inParallel({ items: lists, limit: READERS }, ({ name, lines }) =>
    cluster.files.create(`${folder}/${name}`, `${lines.join('\n')}\n`, { within: record.planPath }),
  );
  const bytes = sumBytes(wals);
  const count = Math.min(pace.mappers, Math.ceil(bytes / BYTES_OF_A_REDUCER));
  const work: MapperWork = {
    mapper: 'replay.WalChain',
    folder,
    own: await toOwnSettings(replay),
    tasks: chains.map(({ name }) => ({ name, words: [] })),
    mappers: pace.mappers,
    ...(opened.size > 0 && { reducer: { className: 'replay.RowsInOrder', count } }),
  };
  const job = toMapperJob(run.runId, work, {
    key: `replayWals/in-order/${backupId}`,
    name: 'replay',
    timeLimitMs: toCopyLimitMs(bytes),
    uris: [root.uri, folder],
    settings: { 'hbase.client.rpc.codec': CODEC_WITH_TAGS },
  });
  const finished = await runJob({ world, cluster: cluster.name, job, phase: 'replaying WALs', totalBytes: bytes });
  const told = await inParallel({ items: chains, limit: READERS }, ({ name }) =>
    cluster.files.read(`${folder}/${name}`),
  );
  const damaged = wals.find(({ uri }) => told.includes(uri));
  if (damaged) throw toDamagedWal(damaged, 'does not match its index');
  if (finished.exitCode !== 0) throw toExitFailure('The job that replays WALs', finished, { cluster: cluster.name });
  return requireRead(
    replay,
    told.reduce((sum, text) => sum + Number(text), 0),
  );
}

/** A region's entries are in one group of its server's WALs, for as long as it stays open. */
export function toChainName({ server, group }: Pick<ArchivedWal, 'server' | 'group'>): string {
  return `${server} ${group}`;
}

/** The largest chain comes first. */
function toChains(wals: readonly WalToReplay[]): { name: string; own: WalToReplay[] }[] {
  const inOrder = wals.toSorted((a, b) => a.startedMs - b.startedMs);
  return [...Map.groupBy(inOrder, toChainName).values()]
    .toSorted((a, b) => sumBytes(b) - sumBytes(a))
    .map((own, at) => ({ name: `chain-${at + 1}`, own }));
}

async function toOwnSettings({ input, fromMs, cluster }: Replay): Promise<Record<string, string>> {
  const { tables, toMs, pace = NO_LIMITS } = input;
  const into = tables.map(({ scratch }) => scratch);
  return {
    tables: tables.map(({ from }) => from).join(','),
    into: into.join(','),
    countsOrder: (await listCountingOrder(cluster, into)).join(','),
    fromMs: String(fromMs),
    toMs: String(toMs),
    bandwidthMb: String(pace.bandwidthMb),
  };
}

/** The numbers of the tables in which a delete hides only the puts that came before it. */
async function listCountingOrder(cluster: HBaseCluster, tables: string[]): Promise<number[]> {
  const schemas = await cluster.readSchemas(tables);
  return schemas
    .filter(({ families }) =>
      families.some(({ attributes }) => attributes['NEW_VERSION_BEHAVIOR']?.toLowerCase() === 'true'),
    )
    .map(({ table }) => tables.indexOf(table));
}

/** A WAL inside the time range is read fully, and one that crosses an end in part. */
function requireRead({ input: { run, toMs }, fromMs, wals }: Replay, read: number): number {
  const least = countEntries(wals.filter(({ firstMs = 0, lastMs = Infinity }) => firstMs >= fromMs && lastMs <= toMs));
  const most = countEntries(wals);
  if (least <= read && read <= most) return read;
  const message = `The replay on ${run.source} read ${read} entries, expected ${least} to ${most}.`;
  throw new Failure('job.failed', message, { cluster: run.source });
}

function countEntries(wals: readonly WalToReplay[]): number {
  return wals.reduce((sum, { entries }) => sum + entries, 0);
}

export function toDamagedWal({ server, name }: WalToReplay, what: string): Failure {
  return new Failure('backup.damaged', `The archived WAL ${name} of ${server} ${what}; no table was restored.`);
}
