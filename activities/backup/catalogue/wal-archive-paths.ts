import { encodePathName } from '../../run-record/record-paths.ts';

/**
 * Paths of a set's archived WALs in a backup root. WARNING: archives that are years old depend on these paths; never
 * change one.
 * A WAL keeps its file name, since HBase reads the server and the time from it.
 */
export function createWalArchivePaths(rootUri: string, set: string) {
  const own = `${rootUri.replace(/\/+$/, '')}/.temporal-hbase`;
  const name = encodePathName(set);
  const archive = `${own}/archives/${name}`;
  const index = `${own}/wal-index/${name}`;
  const ticks = `${own}/ticks/${name}`;
  return {
    archive: `${archive}/archive.json`,
    leases: `${archive}/leases`,
    holders: `${archive}/holders`,
    horizons: `${archive}/horizons`,
    summaries: `${archive}/summaries`,
    lineages: `${archive}/lineage`,
    lineage: (digest: string) => `${archive}/lineage/${digest}.json`,
    wals: `${own}/wals/${name}`,
    /** The folder for WALs that are still being copied. It cannot clash: no server's folder begins with a dot. */
    drafts: `${own}/wals/${name}/.drafts`,
    wal: ({ server, name: wal, gzip }: { server: string; name: string; gzip?: object | boolean | undefined }) =>
      `${own}/wals/${name}/${encodePathName(server)}/${requireWalName(wal)}${gzip ? '.gz' : ''}`,
    index,
    entry: (wal: { startedMs: number; name: string }) => `${index}/${nameEntry(wal)}`,
    ticks,
    tick: (tick: string) => `${ticks}/${tick}.json`,
  };
}

export type WalArchivePaths = ReturnType<typeof createWalArchivePaths>;

/** Folder that has the archives of all sets. */
export function toArchivesFolder(rootUri: string): string {
  return `${rootUri.replace(/\/+$/, '')}/.temporal-hbase/archives`;
}

/**
 * The WAL index is read in groups of entries whose names share this many leading digits. A name begins with the WAL's
 * start time in ms, so a group spans 1,000 s.
 */
export const GROUP_DIGITS = 7;

export function toGroupPrefix(wal: { startedMs: number; name: string }): string {
  return nameEntry(wal).slice(0, GROUP_DIGITS);
}

/**
 * Returns the file name of a WAL's index entry. It begins with the WAL's start time, so that a listing shows which WALs
 * began after a given time.
 */
export function nameEntry({ startedMs, name }: { startedMs: number; name: string }): string {
  return `${String(startedMs).padStart(13, '0')}~${encodePathName(name)}.json`;
}

/** Validates a WAL's name, since it goes into a path unencoded. */
function requireWalName(name: string): string {
  if (/^[A-Za-z0-9][A-Za-z0-9%._-]*$/.test(name)) return name;
  throw new RangeError(`${JSON.stringify(name)} is not a valid name of a WAL.`);
}
