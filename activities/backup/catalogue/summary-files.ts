/** Each summary of an archive is a new file, since nothing in a root is overwritten (H47). The newest one counts. */

import { gunzipSync, gzipSync } from 'node:zlib';
import {
  type ArchiveSummary,
  archiveSummary,
  summaryFile,
} from '../../../workflows/contract/backup/records/archive-summary.ts';
import { parseFile } from '../../parse-file.ts';
import { listNames } from './catalogue-store.ts';
import type { WalArchive } from './wal-archive.ts';

const SUMMARY_NAME = /^\d{10}\.json$/;

/** undefined also for a summary that is damaged or of a later release: the index says the same. */
export async function readStoredSummary(archive: WalArchive): Promise<ArchiveSummary | undefined> {
  const name = await findNewest(archive);
  const text = name && (await archive.store.files.read(`${archive.paths.summaries}/${name}`));
  const file = parseFile(text ?? '', summaryFile);
  const parsed = 'value' in file ? parseFile(expand(file.value.gzip), archiveSummary) : file;
  return 'value' in parsed ? parsed.value : undefined;
}

/** If an attempt that came late has taken the name, its summary stays: a reader checks it against the listings. */
export async function storeSummary(archive: WalArchive, summary: ArchiveSummary): Promise<void> {
  const number = Number.parseInt((await findNewest(archive)) ?? '0', 10) + 1;
  const content = JSON.stringify({ formatVersion: 1, gzip: gzipSync(JSON.stringify(summary)).toString('base64') });
  await archive.store.files.create(`${archive.paths.summaries}/${String(number).padStart(10, '0')}.json`, content);
}

async function findNewest({ store, paths }: WalArchive): Promise<string | undefined> {
  return (await listNames(store, paths.summaries)).findLast((name) => SUMMARY_NAME.test(name));
}

/** Empty if the bytes do not match their checksum, which the parser then reports as damage. */
function expand(base64: string): string {
  try {
    return gunzipSync(Buffer.from(base64, 'base64')).toString();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.startsWith('Z_')) return '';
    throw error;
  }
}
