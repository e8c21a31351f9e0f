import type { CopyResult } from '../../workflows/contract/copy.ts';
import { toFixState } from '../hbase/versions.ts';
import { toExitFailure } from '../step/mapper-jobs.ts';
import { runJob } from '../step/run-job.ts';
import { type ExportFacts, type ExportPlace, readExportFacts, toExportJob } from './export-job.ts';
import { type Copy, runCopy } from './run-copy.ts';
import { readCopiedBytes, toStoreFileJob } from './store-file-copies.ts';

/**
 * The first releases whose ExportSnapshot copies the file that a reference points to, and copies it only once (HB44).
 */
const EXPORTS_REFERENCES = ['2.5.14', '2.6.3'];

export interface Export extends Pick<Copy, 'input' | 'world' | 'phase'> {
  place: ExportPlace;
}

/** Copies a snapshot with ExportSnapshot, even if it contains the references of a split or a merge (H24). */
export async function runExport(wanted: Export): Promise<CopyResult> {
  const { input, world, place } = wanted;
  const facts = await readExportFacts(input, place, world);
  const job = toExportJob(input, place, facts);
  const copy = { ...wanted, cluster: place.cluster, toRoot: place.toRoot, job };
  if (toFixState(facts.here.version, EXPORTS_REFERENCES) === 'fixed') return runCopy(copy);
  const copied = await runCopy({ ...copy, prepare: () => copyReferred(wanted, facts) });
  return { ...copied, copiedBytes: copied.copiedBytes + (await readCopiedBytes(wanted)) };
}

/**
 * Copies the files that references of a split or merge point to, before ExportSnapshot runs. Older versions of
 * ExportSnapshot get these files wrong: they leave out the files of merged regions, or let three mappers write the
 * parent file of a split at once. Copying the files first avoids both, since ExportSnapshot skips existing files.
 */
async function copyReferred(wanted: Export, facts: ExportFacts): Promise<void> {
  const { input, world, place, phase } = wanted;
  const { fromRoot, toRoot } = place;
  const { snapshot, table } = input;
  const cluster = await world.deps.cluster(place.cluster);
  const files = await cluster.listSnapshotFiles({ name: snapshot, rootUri: fromRoot, look: 'none' });
  const paths = (files ?? []).filter(({ isReferred }) => isReferred).map(({ path }) => path);
  if (paths.length === 0) return;
  if (facts.isLiveRoot) await cluster.placeManifest({ name: snapshot, fromRoot, toRoot, owner: facts.owner });
  const job = await toStoreFileJob(wanted, paths, facts.owner);
  const finished = await runJob({ world, cluster: place.cluster, job, table, phase: `${phase} of split files` });
  if (finished.exitCode === 0) return;
  const what = `${phase} of ${table} on ${place.cluster}: the job that copies the files of split regions`;
  throw toExitFailure(what, finished, { cluster: place.cluster, table });
}
