import type {
  ArchivedWal,
  ArchivedWals,
  HeldName,
  HolderInput,
  RolledHolders,
} from '../../../../workflows/contract/backup/archive.ts';
import { defineActivity } from '../../../step/define-step.ts';
import type { HeldWal, WalCopy, WalToCopy } from '../../../hbase/backup-verbs.ts';
import { inParallel } from '../../../in-parallel.ts';
import { copyByJobs } from '../../../backup/wals/copy-by-job.ts';
import { packNames } from '../../../backup/wals/packed-names.ts';
import { spareDisk } from '../../../backup/wals/release-holders.ts';
import { findBefore, openTick, type TickWorld } from '../../../backup/wals/tick-world.ts';
import { atMostEach, waitUntil } from '../../../step/wait-until.ts';

const POLL_MS = 1_000;
/** The time to wait for WALs to close. A dead server's WAL is closed only after its HDFS lease is recovered. */
const LIMIT_MS = 300_000;
const AT_ONCE = 4;
const READERS = 8;
const DISK_MS = 60_000;
/**
 * A WAL counts as lost if this many polls in a row do not find it. One poll is not enough, since a WAL that moves
 * between folders is briefly not found.
 */
const POLLS_UNTIL_LOST = 5;
const MAX_REPORTED = 20;

/**
 * Copies the set's entries of every closed WAL that the oldest holder (a disabled peer) keeps, from live, dead and
 * recovered queues. A WAL's index entry is written after its copy, so an entry proves that the copy is complete (H44).
 */
export const archiveHeldWals = defineActivity({
  name: 'archiveHeldWals',
  on: ({ plan }) => plan.cluster.name,
  plan: () => ({
    command: 'read each WAL once, create its copy and its index entry',
    undo: 'none: they expire with the window',
    doneWhen: 'every WAL that was closed by the roll is in the index',
  }),
  run: async (input, world) => {
    const tick = await openTick(input, world);
    const answer = await archiveAll(tick, input);
    // Remove the folder of unfinished WAL copies, including those left by an earlier tick that was killed.
    await tick.cluster.files.remove(tick.archive.paths.drafts, { recursive: true });
    return answer;
  },
});

interface ServerWal {
  server: string;
  wal: HeldWal;
}

/** What an attempt has done so far. */
interface Archiving {
  tick: TickWorld;
  gzip: boolean;
  /** Those of the set. A table that was dropped or has left since the last tick still gets its last entries (H114). */
  tables: string[];
  done: Map<string, ArchivedWal>;
  newBytes: number;
  /**
   * Makes the cluster stop keeping WALs if its disk is nearly full. Archiving may take hours, and the cluster keeps
   * every WAL meanwhile (H13).
   */
  spareDisk: () => Promise<void>;
}

async function archiveAll(
  tick: TickWorld,
  { plan, holders }: HolderInput & { holders: RolledHolders },
): Promise<ArchivedWals> {
  const { oldest, closedToMs } = holders;
  let answer: ArchivedWals = { count: 0, archived: packNames([]), bytes: 0, newBytes: 0, missing: [], lost: [] };
  if (oldest === undefined) return answer;
  const { cluster, world } = tick;
  const { ctx } = world;
  const spare = atMostEach({ ctx, everyMs: DISK_MS }, () => spareDisk(cluster, world));
  const archiving: Archiving = {
    tick,
    gzip: plan.compression === 'gzip',
    tables: [...new Set([...plan.watched, ...((await findBefore(tick))?.tick.tables ?? [])])],
    done: new Map(),
    newBytes: 0,
    spareDisk: spare,
  };
  // Copy the WALs that are already closed before the timed wait below begins. Copying may take longer than `LIMIT_MS`,
  // which is only meant for the wait for open WALs.
  await archiveClosed(archiving, await listFound(tick, oldest), plan.jobAboveBytes);
  const { done } = archiving;
  const unseen = new Map<string, number>();
  return waitUntil<ArchivedWals>({ ctx, everyMs: POLL_MS, limitMs: LIMIT_MS, late: () => answer }, async () => {
    const needed = (await listFound(tick, oldest)).filter(({ wal }) => wal.startedMs < closedToMs);
    await archiveClosed(archiving, needed);
    const left = needed.filter(({ wal }) => !done.has(wal.name));
    for (const { wal } of left) unseen.set(wal.name, wal.path === undefined ? (unseen.get(wal.name) ?? 0) + 1 : 0);
    const lost = left.filter(({ wal }) => (unseen.get(wal.name) ?? 0) >= POLLS_UNTIL_LOST);
    answer = { ...toAnswer({ needed, archiving, left, lost }), ...listLoads([...done.values()], plan.watched) };
    const [first] = left.filter((one) => !lost.includes(one));
    return first === undefined
      ? { found: answer }
      : { missing: `waiting for ${first.wal.name} to be closed`, done: done.size, total: needed.length, unit: 'wals' };
  });
}

async function archiveClosed(archiving: Archiving, found: ServerWal[], jobAboveBytes?: number): Promise<void> {
  const { tick, done, spareDisk: spare } = archiving;
  const { ctx } = tick.world;
  const closed = found.filter(({ wal }) => wal.closed && wal.path !== undefined && !done.has(wal.name));
  const wanted = closed.map((one) => toWanted(archiving, one)).toSorted((a, b) => a.wal.startedMs - b.wal.startedMs);
  // Skip the WALs that are already in the archive's index. Consecutive holders overlap, so the previous tick has
  // archived this holder's first WALs.
  const standing = await inParallel({ items: wanted, limit: READERS }, ({ wal, owner }) =>
    tick.archive.readWal({ server: owner, name: wal.name, startedMs: wal.startedMs }),
  );
  for (const entry of standing) if (entry) done.set(entry.name, entry);
  const wals = wanted.filter(({ wal }) => !done.has(wal.name));
  const copies = await copyByJobs(tick, {
    wals,
    tables: archiving.tables,
    aboveBytes: jobAboveBytes,
    meanwhile: spare,
  });
  await inParallel({ items: wals, limit: AT_ONCE }, async (one) => {
    ctx.signal.throwIfAborted();
    await spare();
    const { entry, created } = await archiveOne(tick, one, copies.get(one.toUri));
    done.set(one.wal.name, entry);
    archiving.newBytes += created ? entry.bytes : 0;
    ctx.progress({ phase: 'archiving WALs', done: done.size, total: found.length, unit: 'wals' });
  });
}

async function listFound({ cluster }: TickWorld, oldest: string): Promise<ServerWal[]> {
  const queues = await cluster.listHeldWals(oldest);
  const all = queues.flatMap(({ server, wals }) => wals.map((wal) => ({ server, wal })));
  // A WAL is listed twice if another server claimed its queue while the queues were read.
  return [...new Map(all.map((one) => [one.wal.name, one])).values()];
}

interface WantedWal extends WalToCopy {
  wal: HeldWal;
  /** The server that wrote the WAL. */
  owner: string;
}

function toWanted({ tick, gzip, tables }: Archiving, { server, wal }: ServerWal): WantedWal {
  const { paths } = tick.archive;
  const { name, path = '', bytes } = wal;
  const owner = toOwner(name, server);
  const copy = { from: path, toUri: paths.wal({ server: owner, name, gzip }), draftsUri: paths.drafts, tables };
  return { wal, owner, ...copy, ...(bytes > 0 ? { bytes } : {}) };
}

async function archiveOne(
  { archive, cluster, input }: TickWorld,
  { wal: { name, group, startedMs }, owner, ...copy }: WantedWal,
  copied: WalCopy | undefined,
): Promise<{ entry: ArchivedWal; created: boolean }> {
  const { created, ...found } = copied ?? (await cluster.copyWal(copy));
  const { clusterId } = input.plan.cluster;
  const entry: ArchivedWal = { formatVersion: 1, clusterId, server: owner, name, group, startedMs, ...found };
  await archive.writeWal(entry);
  return { entry, created };
}

/** The server that wrote a WAL, from the WAL's name. A recovered queue is listed under another server. */
function toOwner(name: string, server: string): string {
  const own = /^(.+?%2C\d+%2C\d+)(?:\.|$)/i.exec(name)?.[1];
  return own === undefined ? server : decodeURIComponent(own);
}

function listLoads(wals: readonly ArchivedWal[], watched: readonly string[]): Pick<ArchivedWals, 'loadedAtMs'> {
  const loads = wals
    .flatMap(({ tables }) => tables)
    .filter(({ table, bulkLoadFiles }) => bulkLoadFiles > 0 && watched.includes(table));
  const times = loads
    .map(({ table, lastMs, lastLoadMs = lastMs }) => [table, lastLoadMs] as const)
    .toSorted(([, a], [, b]) => a - b);
  return times.length === 0 ? {} : { loadedAtMs: Object.fromEntries(times) };
}

function toAnswer({
  needed,
  archiving: { done, newBytes },
  left,
  lost,
}: {
  needed: ServerWal[];
  archiving: Archiving;
  left: ServerWal[];
  lost: ServerWal[];
}): ArchivedWals {
  const archived = needed.flatMap(({ wal }): HeldName[] => {
    const entry = done.get(wal.name);
    if (!entry) return [];
    const { server, name, startedMs, lastMs } = entry;
    return [{ server, name, startedMs, lastMs }];
  });
  const bytes = [...done.values()].reduce((sum, entry) => sum + entry.bytes, 0);
  const names = (which: ServerWal[]): string[] => which.map(({ wal }) => wal.name);
  const missing = left.filter((one) => !lost.includes(one));
  const missingNames = names(missing.slice(0, MAX_REPORTED));
  return {
    count: archived.length,
    archived: packNames(archived),
    bytes,
    newBytes,
    missing: missingNames,
    lost: names(lost),
  };
}
