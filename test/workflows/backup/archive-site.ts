import { createWalArchive, type WalArchive } from '../../../activities/backup/catalogue/wal-archive.ts';
import type { ArchiveReport } from '../../../workflows/contract/backup/archive.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { Site } from '../model-environment.ts';
import { backUp, PLACE, show, untilReportedAfter, write } from './backup-site.ts';

/** Backups of the cluster `old` with an archive of WALs, which leads to any instant. */

export const ARCHIVE = { ...PLACE, tables: ['shop:*'], set: 'shop' };
export const ROOT_URI = 'hdfs://old:8020/backups';
/** What a tick keeps back, since an edit may be in flight when its WAL is closed. */
export const IN_FLIGHT_MS = 2_000;

export const tick = (site: Site): Promise<ArchiveReport> => site.run('archiveWals', ARCHIVE);

export function archiveOf({ source }: Site): WalArchive {
  const { files } = source.cluster;
  return createWalArchive({ files, rootUri: ROOT_URI, set: ARCHIVE.set, nowMs: Date.now });
}

/** @returns a time after `ms`, which has come. */
async function untilLater(ms: number): Promise<number> {
  await waitUntil(`it is later than ${new Date(ms).toISOString()}`, () => Date.now() > ms);
  return Date.now();
}

/**
 * The WALs of a base begin before it, by as much as the servers' reports are apart: on a busy machine that may be before
 * the archive began, and nothing can be brought from such a base.
 */
async function takeBase(site: Site, archivedFromMs: number): Promise<string> {
  await untilReportedAfter(site, archivedFromMs);
  const base = await backUp(site, { digests: true });
  const { startMs, endMs, skewMs } = (await show(site, base)).record;
  await untilLater(endMs + skewMs);
  return startMs - skewMs > archivedFromMs ? base : takeBase(site, archivedFromMs);
}

/** A base, a write, the instant, and a mistake after it; archived. No one writes to `shop:b`, which may get `attributes`. */
export async function live(site: Site, attributes?: object): Promise<{ instantMs: number; base: string }> {
  await site.addTables(['shop:a', 'shop:b']);
  if (attributes) await site.source.cluster.alterTable('shop:b', { attributes });
  const { coveredToMs } = await tick(site);
  const base = await takeBase(site, coveredToMs);
  write(site.source, 'shop:a', ['30', 'aa']);
  const instantMs = await untilLater(Date.now());
  await untilLater(instantMs);
  site.source.mutate('shop:a', { row: '10', family: 'd', qualifier: '61', type: 'delete-column' });
  write(site.source, 'shop:a', ['30', 'bb']);
  await untilReportedAfter(site, Date.now() + IN_FLIGHT_MS);
  await tick(site);
  return { instantMs, base };
}
