import type { ReplayedWals, ReplayInput } from '../../../../workflows/contract/backup/archive.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { toIso } from '../../../../workflows/contract/quantities.ts';
import { toStored, type WalArchive } from '../../../backup/catalogue/wal-archive.ts';
import { sumBytes } from '../../../backup/copier/divide-files.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { requireInstant } from '../../../backup/wals/choose-instant.ts';
import { openArchive } from '../../../backup/wals/open-archive.ts';
import { type ReadChain, readIndexed } from '../../../backup/wals/read-chain.ts';
import { runReplay, toChainName, toDamagedWal, type WalToReplay } from '../../../backup/wals/replay-job.ts';
import { hasWrites } from '../../../backup/wals/wal-chain.ts';
import type { FileStore } from '../../../hbase/file-store.ts';
import { inParallel } from '../../../in-parallel.ts';
import { defineActivity, openSide, type StepWorld } from '../../../step/define-step.ts';
import { removeJobs } from '../../../step/mapper-jobs.ts';

const FOLDERS_AT_ONCE = 4;

/**
 * Replays WALs onto scratch tables up to a point in time. The job gets a list of files, and checks each against its
 * index entry before it reads it (H45). The number of entries that it has read is then compared with the index.
 */
export const replayWals = defineActivity({
  name: 'replayWals',
  on: ({ run }) => run.source,
  plan: ({ tables, toMs }) => ({
    command: `write the archived entries up to ${toIso(toMs)} into ${tables.map(({ scratch }) => scratch).join(', ')}, each region's in their order`,
    undo: 'drop the scratch tables',
    doneWhen: 'every WAL of the list was read whole',
  }),
  run: replay,
});

async function replay(input: ReplayInput, world: StepWorld): Promise<ReplayedWals> {
  const { run, root, set, backupId, tables, toMs } = input;
  const { deps } = world;
  const place = { cluster: run.source, rootUri: root.uri };
  const [side, catalogue, archive] = await Promise.all([
    openSide(run, world),
    openCatalogue(deps, place),
    openArchive(deps, { ...place, set }),
  ]);
  const judge = () =>
    requireInstant(archive, catalogue, { tables: tables.map(({ from }) => from), toMs, backup: backupId });
  const { fromMs, chain } = await judge();
  const { wals, opened, editsByTable } = await listReplayed(archive, chain, { ...input, fromMs });
  const edits = Object.values(editsByTable).reduce((sum, count) => sum + count, 0);
  const replayed = { wals: wals.length, bytes: sumBytes(wals), edits, editsByTable };
  // The WALPlayer of an earlier release would write out of order beside the job.
  await removeJobs(await deps.jobs(run.source), run.runId, { prefix: 'replayWals', except: 'in-order' });
  try {
    await requireLengths(side.cluster.files, wals);
    return {
      ...replayed,
      entries: wals.length === 0 ? 0 : await runReplay({ ...side, input, fromMs, wals, opened }, world),
    };
  } finally {
    // If a WAL is missing because it has expired meanwhile, this reports the expiry instead of a damaged archive.
    if (!world.ctx.signal.aborted) await judge();
  }
}

interface ListedWals {
  wals: WalToReplay[];
  opened: Set<string>;
  editsByTable: Record<TableName, number>;
}

/** The WALs that have edits of the tables in this time, according to their index. */
async function listReplayed(
  archive: WalArchive,
  chain: ReadChain,
  { tables: wanted, fromMs, toMs }: ReplayInput & { fromMs: number },
): Promise<ListedWals> {
  const edits = new Map(wanted.map(({ from }) => [from, 0]));
  const listed: WalToReplay[] = [];
  const places = new Map<TableName, { chains: Set<string>; opened: Set<string> }>();
  for await (const { wals } of readIndexed(archive, chain, (group) => hasWrites(group, { fromMs, toMs }))) {
    for (const { tables, ...wal } of wals) {
      const own = tables.filter(({ table }) => edits.has(table));
      const inTime = own.filter((one) => hasWrites(one, { fromMs, toMs }));
      for (const one of inTime) {
        const { chains, opened } = places.getOrInsert(one.table, { chains: new Set(), opened: new Set() });
        if (one.edits > 0) chains.add(toChainName(wal));
        for (const region of one.opened) opened.add(region);
      }
      if (!inTime.some((one) => one.edits > 0)) continue;
      listed.push({ ...wal, uri: archive.paths.wal(wal) });
      for (const one of own) edits.set(one.table, (edits.get(one.table) ?? 0) + one.edits);
    }
  }
  // The entries of a table that has stayed on one server are in order already.
  const opened = new Set(places.values().flatMap((one) => (one.chains.size > 1 ? one.opened : [])));
  return { wals: listed, opened, editsByTable: Object.fromEntries(edits) };
}

/** Finds a lost WAL before hours of replay. It lists each folder once, which is quicker than asking for each WAL. */
async function requireLengths(files: FileStore, wals: readonly WalToReplay[]): Promise<void> {
  const folders = [...Map.groupBy(wals, ({ uri }) => uri.slice(0, uri.lastIndexOf('/')))];
  await inParallel({ items: folders, limit: FOLDERS_AT_ONCE }, async ([folder, own]) => {
    const standing = new Map((await files.list(folder)).map(({ name, bytes }) => [`${folder}/${name}`, bytes]));
    const wrong = own.find((wal) => standing.get(wal.uri) !== toStored(wal).bytes);
    if (wrong) throw toDamagedWal(wrong, 'is missing or of another length');
  });
}
