import type { ExpiredWals } from '../../../workflows/contract/backup/archive.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';
import { toStored, type WalArchive } from '../catalogue/wal-archive.ts';
import { getLockedAfterMs } from './root-lock.ts';
import { createEndedHolders } from './take-over.ts';
import { type ReadChain, readChain } from '../wals/read-chain.ts';
import { findNeededBases, isExpired } from '../wals/wal-chain.ts';

/** So many are removed between two looks at the lease. */
const GROUP = 16;
const AT_ONCE = 8;
/** A tick may have seen a break that happened a little after what it covers. */
const TICK_MARGIN_MS = 3_600_000;

export interface ExpiringArchive {
  archive: WalArchive;
  rootUri: string;
  /** The root that holds the archive. */
  catalogue: RootCatalogue;
  clusterId: string;
  /** @default that of the newest tick */
  windowMs?: number;
  /** Throws once the run has lost its right to delete. */
  requireHeld(this: void): Promise<void>;
  world: StepWorld;
}

/** Lets WALs go that no instant of the window needs (H48). Nothing goes while anything cannot be read. */
export async function expireArchive(expiring: ExpiringArchive): Promise<ExpiredWals> {
  const { archive, catalogue, clusterId, world } = expiring;
  // Before the backups are read: one that is sealed in between is in either list.
  const all = await catalogue.leases.list();
  const ended = new Set((await createEndedHolders(world).find(all)).map(({ runId }) => runId));
  const holders = all.filter(({ mode, runId }) => mode !== 'next' && !ended.has(runId));
  const { backups, damaged } = await catalogue.readAll();
  const chain = await readChain(archive, { clusterId, backups });
  const newest = chain.ticks.at(-1)?.tick;
  const nothing = { wals: 0, bytes: 0, horizonMs: chain.horizonMs };
  if (!newest || chain.damaged.length + damaged.length > 0) return nothing;
  // What could be restored when a run began to use the root stays until its end: a backup needs the WALs since its start.
  const sinceMs = holders.map(({ since }) => Date.parse(since));
  const windowFromMs = Math.min(newest.coveredToMs, ...sinceMs) - (expiring.windowMs ?? newest.windowMs);
  const { walsFromMs } = findNeededBases(chain, windowFromMs);
  const horizonMs = Math.max(walsFromMs, chain.horizonMs);
  const expired = chain.wals.filter((wal) => isExpired(wal, horizonMs));
  if (expired.length === 0) return nothing;
  const locked = await archive.listWrittenAfter(getLockedAfterMs(world.deps, expiring.rootUri));
  const gone = expired.filter((wal) => !locked.has(archive.paths.entry(wal)));
  if (gone.length === 0) return nothing;
  await archive.raiseHorizon(horizonMs);
  await removeEach(expiring, gone, (wal) => archive.removeWal(wal));
  const ticks = listOldTicks(chain, horizonMs).filter((name) => !locked.has(archive.paths.tick(name)));
  await removeEach(expiring, ticks, (name) => archive.removeTick(name));
  return { wals: gone.length, bytes: gone.reduce((sum, wal) => sum + toStored(wal).bytes, 0), horizonMs };
}

/** The newest always stays: the next tick goes on from it. */
function listOldTicks({ ticks }: ReadChain, horizonMs: number): string[] {
  const old = ticks.slice(0, -1).filter(({ tick }) => tick.coveredToMs < horizonMs - TICK_MARGIN_MS);
  return old.map(({ name }) => name);
}

async function removeEach<T>(
  { requireHeld, world }: ExpiringArchive,
  items: readonly T[],
  remove: (item: T) => Promise<void>,
): Promise<void> {
  for (let done = 0; done < items.length; done += GROUP) {
    world.ctx.signal.throwIfAborted();
    await requireHeld();
    await inParallel({ items: items.slice(done, done + GROUP), limit: AT_ONCE }, remove);
    world.ctx.progress({ phase: 'expiring WALs', done, total: items.length, unit: 'wals' });
  }
}
