import type { WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import { type StepContext, withProgress } from '../../step/context.ts';
import type { RunSide } from '../../step/define-step.ts';
import { waitUntil } from '../../step/wait-until.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import { isReadable, listStoppedServers } from '../../facts/silent-servers.ts';
import type { HBaseCluster, UnloggedCount } from '../../hbase/cluster.ts';
import { leaveOutCopied } from '../draining/bulk-loads.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { type Outages, trackOutages } from './metrics-outages.ts';
import { noteCountedUnlogged } from '../proof/sequence-ids/skips-wal.ts';

/**
 * Watches for bulk loads and writes without WAL. Replication ships neither, so only a compare finds their rows (H12 and
 * H19).
 */
export interface WritesWatch {
  source: HBaseCluster;
  record: RunRecord;
  input: WatchRunInput;
  baseline: UnloggedBaseline;
  /** A context that reports no progress, which would overwrite the watch's figures in the heartbeat. */
  ctx: StepContext;
  outages: Outages;
  /** The last reading of the metrics pages. */
  pages?: { counts: UnloggedCount[]; atMs: number };
  /** The last listing of the servers that have a region of the wave. */
  hosts?: { servers: Set<string>; atMs: number };
  /** Each server's count of mutations without WAL at the last check. */
  counts: Record<string, number>;
}

/**
 * The counters as the run first saw them. They are stored so that a watch which starts later does not mistake the
 * writes in between for old ones.
 *
 * WARNING: stored in run records of runs in flight; only add optional fields.
 */
export interface UnloggedBaseline {
  /** Mutations without WAL, by server. A server that is missing here started later, so its baseline is zero. */
  counts: Record<string, number>;
  /** Servers whose counter was unreadable then, with the reason. Their later writes can never be counted. */
  unknown: Record<string, string>;
}

const BASELINE = 'unlogged-mutations';
/** Reading is retried, since a restarting or busy server may briefly not respond. */
const TRIES = 3;
const TRY_AGAIN_MS = 2_000;
const MAX_HOSTS_AGE_MS = 10 * 60_000;

export async function startWritesWatch(
  { source, input, record }: Pick<WritesWatch, 'source' | 'input' | 'record'>,
  ctx: StepContext,
): Promise<WritesWatch> {
  const first = await keepUnloggedBaseline({ cluster: source, record }, ctx);
  const counts = { ...first.counts, ...input.unloggedFrom };
  const quiet = withProgress(ctx, () => undefined);
  return { source, record, input, ctx: quiet, baseline: { ...first, counts }, outages: new Map(), counts: {} };
}

/** Stores the baseline once. A stopped server is left out, so if it comes back, its whole count is treated as new. */
export function keepUnloggedBaseline({ cluster, record }: RunSide, ctx: StepContext): Promise<UnloggedBaseline> {
  return record.keepFirst(BASELINE, async () => {
    const counts = await readWithRetries(cluster, ctx);
    const stopped = await listStoppedServers(cluster, Object.keys(toUnknown(counts)), ctx);
    return toBaseline(counts.filter(({ server }) => !stopped.includes(server)));
  });
}

function readWithRetries(source: HBaseCluster, ctx: StepContext): Promise<UnloggedCount[]> {
  return waitUntil<UnloggedCount[]>({ ctx, everyMs: TRY_AGAIN_MS }, async (attempt) => {
    const counts = await source.readUnloggedMutations();
    if (attempt === TRIES || counts.every(isReadable)) return { found: counts };
    return { missing: `a server of ${source.name} does not show its metrics` };
  });
}

export async function watchWrites(watch: WritesWatch): Promise<WatchEvent[]> {
  const { source, input, baseline, ctx } = watch;
  const loads = await findBulkLoads(source, input);
  const hostsBefore = isOnEveryServer(watch) ? undefined : await listHosts(watch);
  const now = await source.readUnloggedMutations();
  watch.pages = { counts: now, atMs: ctx.nowMs() };
  watch.counts = toBaseline(now).counts;
  if (hostsBefore !== undefined && now.some((count) => growthOf(count, baseline) > 0)) {
    // List the hosts again, since a region may have moved to a server just before its metrics were read.
    const hosts = new Set([...hostsBefore, ...(await listHosts(watch))]);
    forgetForeign(baseline, { counts: watch.counts, hosts });
  }
  // With `once`, outages are not tracked: that takes several checks, and a cutover may be waiting for the result.
  const blind = input.once === true ? {} : await trackOutages(watch.outages, { source, counts: now }, ctx);
  const events = judgeUnlogged({ cluster: source.name, baseline, now, blind });
  if (events.some(({ kind }) => kind === 'unlogged-writes')) await noteCountedUnlogged(watch);
  lower(baseline, watch.counts);
  return [...loads, ...events];
}

/**
 * Whether every server hosted a region of the wave at a recent listing. The hosts are listed only to ignore the counts
 * of the other servers, so in this case the listing can be skipped.
 */
function isOnEveryServer({ hosts, pages, ctx }: WritesWatch): boolean {
  if (hosts === undefined || pages === undefined || ctx.nowMs() - hosts.atMs >= MAX_HOSTS_AGE_MS) return false;
  return pages.counts.every(({ server }) => hosts.servers.has(server));
}

async function listHosts(watch: WritesWatch): Promise<Set<string>> {
  const servers = new Set(await watch.source.listServersOf(watch.input.tables.map(({ table }) => table)));
  watch.hosts = { servers, atMs: watch.ctx.nowMs() };
  return servers;
}

/** Raises the baseline of servers that host no region of the wave, since their counts are writes to other tables. */
function forgetForeign(
  { counts }: UnloggedBaseline,
  now: { counts: Record<string, number>; hosts: ReadonlySet<string> },
): void {
  for (const [server, count] of Object.entries(now.counts)) if (!now.hosts.has(server)) counts[server] = count;
}

/** Lowers the baseline of each counter that has dropped, so that later growth is measured from the new value. */
function lower({ counts: before }: UnloggedBaseline, now: Record<string, number>): void {
  for (const [server, count] of Object.entries(now)) {
    if (count < (before[server] ?? 0)) before[server] = count;
  }
}

/**
 * Reports one bulk load per table, since a single load already blocks the table until it is copied again, and each
 * event adds to the history. The key contains the time, so that a load after the new copy is a new event.
 */
async function findBulkLoads(source: HBaseCluster, input: WatchRunInput): Promise<WatchEvent[]> {
  const { tables, sinceMs, seen, loadedUntilMs = {} } = input;
  const names = tables.map(({ table }) => table);
  const isReported = ({ table }: { table: TableName }): boolean =>
    seen.some((key) => Number(key.replace(`bulk-load:${table}:`, '')) >= (loadedUntilMs[table] ?? 0));
  const loads = leaveOutCopied(await source.findBulkLoads(names, sinceMs), { loadedUntilMs });
  return loads
    .filter((load) => !isReported(load))
    .map(({ table, files, lastAtMs }) => ({
      key: `bulk-load:${table}:${lastAtMs}`,
      kind: 'bulk-load',
      table,
      message:
        `${source.name}: ${plural(files, 'file was', 'files were')} bulk-loaded into ${table}, the last at ${new Date(lastAtMs).toISOString()}; ` +
        'replication does not carry them.',
    }));
}

export interface UnloggedReading {
  cluster: string;
  baseline: UnloggedBaseline;
  now: readonly UnloggedCount[];
  /** The servers whose metrics were unreadable for more than a moment, each with the reason. */
  blind: Record<string, string>;
}

/**
 * Reports writes without WAL, and servers whose metrics cannot be read. The event keys are fixed, so each event is
 * reported once. Only `unlogged-writes` is reported again, if there are more such writes after a whole compare.
 */
export function judgeUnlogged({ cluster, baseline, now, blind }: UnloggedReading): WatchEvent[] {
  const grown = now.map((count) => growthOf(count, baseline)).reduce((sum, more) => sum + more, 0);
  const unknown = Object.entries({ ...baseline.unknown, ...blind });
  const [first] = unknown.map(([server, why]) => `${server} (${why})`);
  const others = unknown.length > 1 ? ` and ${unknown.length - 1} more` : '';
  return [
    ...eventIf(
      grown > 0,
      'unlogged-writes',
      `${cluster}: ${grown} mutations were written without WAL since the start.`,
    ),
    ...eventIf(
      first !== undefined,
      'metrics-unreadable',
      `${cluster}: the metrics of ${first ?? ''}${others} cannot be read, so writes without WAL are not seen there.`,
    ),
  ];
}

/**
 * Returns a server's number of writes without WAL since the baseline. Its counter drops when a region is flushed or
 * moves away (HB102). After a drop it is unknown how much of the count is old, so all of it is treated as new: an extra
 * compare costs time, but a missed one loses data.
 */
function growthOf({ server, mutations }: UnloggedCount, { counts, unknown }: UnloggedBaseline): number {
  if (mutations === undefined || server in unknown) return 0;
  const before = counts[server] ?? 0;
  return mutations < before ? mutations : mutations - before;
}

function eventIf(condition: boolean, kind: WatchEvent['kind'], message: string): WatchEvent[] {
  return condition ? [{ key: kind, kind, message }] : [];
}

function toBaseline(counts: readonly UnloggedCount[]): UnloggedBaseline {
  const known = counts.flatMap(({ server, mutations }) => (mutations === undefined ? [] : [[server, mutations]]));
  return { counts: Object.fromEntries(known) as Record<string, number>, unknown: toUnknown(counts) };
}

function toUnknown(counts: readonly UnloggedCount[]): Record<string, string> {
  const blind = counts.filter((count) => !isReadable(count));
  return Object.fromEntries(blind.map(({ server, why = 'no answer' }) => [server, why]));
}
