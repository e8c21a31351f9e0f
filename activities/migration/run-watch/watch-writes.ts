import type { WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import type { StepContext } from '../../step/context.ts';
import type { RunSide } from '../../step/define-step.ts';
import { waitUntil } from '../../step/wait-until.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { isReadable } from '../../facts/silent-servers.ts';
import type { HBaseCluster, UnloggedCount } from '../../hbase/cluster.ts';
import { leaveOutCopied } from '../draining/bulk-loads.ts';
import type { RunRecord } from '../../run-record/run-record.ts';

/** Writes that replication does not carry: they are only found by comparing (H12 and H19). */
export interface WritesWatch {
  source: HBaseCluster;
  input: WatchRunInput;
  baseline: UnloggedBaseline;
  /** For each server whose metrics cannot be read: how many readings in a row have failed. */
  failedReadings: Map<string, number>;
  /** Mutations by server at the last look. */
  counts: Record<string, number>;
}

/**
 * Counters as the run first saw them: an attempt of the watch that starts later must not take what was written before
 * it for old. WARNING: stored in run records of runs in flight; only add optional fields.
 */
export interface UnloggedBaseline {
  /** Mutations by server. One that is not here started later, so it counts from nothing. */
  counts: Record<string, number>;
  /** Servers whose counter was not known then, with the reason: what they wrote since is never known. */
  unknown: Record<string, string>;
}

const BASELINE = 'unlogged-mutations';
/** A server that restarts or is busy does not answer for a moment. */
const TRIES = 3;
const TRY_AGAIN_MS = 2_000;

export async function startWritesWatch(
  { source, input, record }: Pick<WritesWatch, 'source' | 'input'> & { record: RunRecord },
  ctx: StepContext,
): Promise<WritesWatch> {
  const first = await keepUnloggedBaseline({ cluster: source, record }, ctx);
  const counts = { ...first.counts, ...input.unloggedFrom };
  return { source, input, baseline: { ...first, counts }, failedReadings: new Map(), counts: {} };
}

export function keepUnloggedBaseline({ cluster, record }: RunSide, ctx: StepContext): Promise<UnloggedBaseline> {
  return record.keepFirst(BASELINE, async () => toBaseline(await readPatiently(cluster, ctx)));
}

function readPatiently(source: HBaseCluster, ctx: StepContext): Promise<UnloggedCount[]> {
  return waitUntil<UnloggedCount[]>({ ctx, everyMs: TRY_AGAIN_MS }, async (look) => {
    const counts = await source.readUnloggedMutations();
    if (look === TRIES || counts.every(isReadable)) return { found: counts };
    return { missing: `a server of ${source.name} does not show its metrics` };
  });
}

export async function watchWrites(watch: WritesWatch): Promise<WatchEvent[]> {
  const { source, input, baseline } = watch;
  const loads = await findBulkLoads(source, input);
  const hosts = await listHosts(source, input);
  const now = await source.readUnloggedMutations();
  watch.counts = toBaseline(now).counts;
  if (now.some((count) => growthOf(count, baseline) > 0)) {
    // A region may have come just before its server was asked.
    for (const server of await listHosts(source, input)) hosts.add(server);
    forgetForeign(baseline, { counts: watch.counts, hosts });
  }
  const events = judgeUnlogged({ cluster: source.name, baseline, now, isBlind: isBlindNow(watch, now) });
  lower(baseline, watch.counts);
  return [...loads, ...events];
}

/** Servers that have a region of the wave. */
async function listHosts(source: HBaseCluster, { tables }: WatchRunInput): Promise<Set<string>> {
  return new Set(await source.listServersOf(tables.map(({ table }) => table)));
}

/** A server without a region of the wave counts what others wrote into tables of theirs. */
function forgetForeign(
  { counts }: UnloggedBaseline,
  now: { counts: Record<string, number>; hosts: ReadonlySet<string> },
): void {
  for (const [server, count] of Object.entries(now.counts)) if (!now.hosts.has(server)) counts[server] = count;
}

/** What comes after a fall counts from there. */
function lower({ counts: before }: UnloggedBaseline, now: Record<string, number>): void {
  for (const [server, count] of Object.entries(now)) {
    if (count < (before[server] ?? 0)) before[server] = count;
  }
}

/** Each server counts by itself, since a rolling restart always has one that does not answer. */
function isBlindNow(watch: WritesWatch, now: readonly UnloggedCount[]): boolean {
  const silent = now.filter((count) => !isReadable(count));
  watch.failedReadings = new Map(silent.map(({ server }) => [server, (watch.failedReadings.get(server) ?? 0) + 1]));
  return [...watch.failedReadings.values()].some((failures) => failures >= TRIES);
}

/**
 * The first one blocks its table until that is copied again, so no other is told before: each costs the run some history. The
 * time is in the key, since one after that copy is another event.
 */
async function findBulkLoads(source: HBaseCluster, input: WatchRunInput): Promise<WatchEvent[]> {
  const { tables, sinceMs, seen, loadedUntilMs = {} } = input;
  const names = tables.map(({ table }) => table);
  const isTold = ({ table }: { table: TableName }): boolean =>
    seen.some((key) => Number(key.replace(`bulk-load:${table}:`, '')) >= (loadedUntilMs[table] ?? 0));
  const loads = leaveOutCopied(await source.findBulkLoads(names, sinceMs), { loadedUntilMs });
  return loads
    .filter((load) => !isTold(load))
    .map(({ table, files, lastAtMs }) => ({
      key: `bulk-load:${table}:${lastAtMs}`,
      kind: 'bulk-load',
      table,
      message:
        `${source.name}: ${files} files were bulk-loaded into ${table}, the last at ${new Date(lastAtMs).toISOString()}; ` +
        'replication does not carry them.',
    }));
}

export interface UnloggedLook {
  cluster: string;
  baseline: UnloggedBaseline;
  now: readonly UnloggedCount[];
  /** It has lasted for more than a moment. */
  isBlind: boolean;
}

/** Told once; the first one again when more were written since whole tables were compared. */
export function judgeUnlogged({ cluster, baseline, now, isBlind }: UnloggedLook): WatchEvent[] {
  const grown = now.map((count) => growthOf(count, baseline)).reduce((sum, more) => sum + more, 0);
  const unknown = Object.entries({ ...baseline.unknown, ...(isBlind ? toUnknown(now) : {}) });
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
 * A count falls when a region is flushed or leaves (HB102). Then no one can say what is left of the old ones, so all of them
 * are taken for new: a compare too many costs time, and one too few costs data.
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
