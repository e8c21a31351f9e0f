import type { ArchivedWal } from '../../../workflows/contract/backup/archive.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { type NamedTick, toStored, type WalArchive } from '../catalogue/wal-archive.ts';

const AT_ONCE = 4;

export interface MirroredArchive {
  from: WalArchive;
  into: WalArchive;
  cluster: HBaseCluster;
  world: StepWorld;
}

/**
 * Makes the copy know every tick that the original has: the ticks are read first and written last, so each finds the WALs that
 * it names. What the original has let go by then is told by the horizon of the copy, which stays as old as its own WALs allow.
 *
 * @returns what was copied now. Undefined for a set without an archive.
 * @throws Failure `root.other-cluster` when the other root has an archive of its own for the set.
 */
export async function mirrorArchive(mirrored: MirroredArchive): Promise<{ wals: number; bytes: number } | undefined> {
  const { from, into } = mirrored;
  const about = await from.readArchive();
  if (about === undefined) return undefined;
  if ((await into.listHolders()).some(({ stages }) => !stages.has('released'))) {
    const message = `${into.paths.archive} is the archive of another schedule: it keeps WALs itself. Copy ${about.set} into another root.`;
    throw new Failure('root.other-cluster', message);
  }
  const { ticks, damaged } = await from.listTicks();
  const { wals, damaged: unread } = await from.listWals();
  const [first] = [...damaged, ...unread];
  if (first !== undefined) throw new Failure('backup.damaged', `${first.path} is damaged: ${first.why}.`);
  await into.ensureArchive(about);
  const copied = await copyWals(mirrored, wals);
  await raiseHorizon(into, ticks);
  await copyTicks(mirrored, ticks);
  return copied;
}

/** Only over what is missing for ever: a base there may be older than all that the original has. */
async function raiseHorizon(into: WalArchive, ticks: readonly NamedTick[]): Promise<void> {
  const there = new Set((await into.listWals()).wals.map(({ name }) => name));
  const missing = ticks.flatMap(({ tick }) => tick.archived.filter(({ name }) => !there.has(name)));
  const horizonMs = missing.reduce((latest, wal) => Math.max(latest, (wal.lastMs ?? wal.startedMs) + 1), 0);
  if (horizonMs > (await into.readHorizon())) await into.raiseHorizon(horizonMs);
}

async function copyWals({ from, into, cluster, world }: MirroredArchive, wals: readonly ArchivedWal[]) {
  const known = new Set((await into.listWals()).wals.map(({ name }) => name));
  const horizonMs = await into.readHorizon();
  // What has expired there does not come again.
  const missing = wals.filter((wal) => !known.has(wal.name) && (wal.lastMs ?? wal.startedMs) >= horizonMs);
  const copied = { wals: 0, bytes: 0 };
  await inParallel({ items: missing, limit: AT_ONCE }, async (wal) => {
    world.ctx.signal.throwIfAborted();
    if (!(await copyWal({ from, into, cluster }, wal))) return;
    copied.wals += 1;
    copied.bytes += toStored(wal).bytes;
    world.ctx.progress({ phase: 'copying archived WALs', done: copied.wals, total: missing.length, unit: 'wals' });
  });
  return copied;
}

/** @returns false for one that has expired in the original meanwhile. */
async function copyWal(
  { from, into, cluster }: Pick<MirroredArchive, 'from' | 'into' | 'cluster'>,
  wal: ArchivedWal,
): Promise<boolean> {
  const stored = toStored(wal);
  try {
    const { sha256 } = await cluster.copyFile({
      from: from.paths.wal(wal),
      toUri: into.paths.wal(wal),
      bytes: stored.bytes,
    });
    if (sha256 !== stored.sha256) {
      const message = `${into.paths.wal(wal)} does not hold what was recorded. If ${from.paths.wal(wal)} is undamaged, remove the copy and start again.`;
      throw new Failure('backup.damaged', message);
    }
  } catch (error) {
    if ((await from.readWal(wal)) === undefined) return false;
    throw error;
  }
  await into.writeWal(wal);
  return true;
}

/** In their order: the name of each is that of the original, by which the next one names it. */
async function copyTicks({ from, into }: MirroredArchive, ticks: readonly NamedTick[]): Promise<void> {
  const newest = (await into.readLastTick())?.name ?? '';
  for (const { name, tick } of ticks.filter((one) => one.name > newest)) {
    await into.writeLineage(await from.readLineage(tick.lineage));
    await into.appendTick(tick);
    if ((await into.readLastTick())?.name !== name) {
      throw new Failure('internal', `${into.paths.tick(name)} got another name.`);
    }
  }
}
