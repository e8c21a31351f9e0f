/** Brings bulk-loaded files from the source into the target's run record, the way that the run's snapshots went. */
import { Failure } from '../../../workflows/contract/failure.ts';
import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { LoadedFile } from '../../hbase/replication-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import { ensureStagingOwner } from '../../run-record/staging-owner.ts';
import type { StepContext } from '../../step/context.ts';
import type { RunSide } from '../../step/define-step.ts';

const FILES_AT_ONCE = 4;
const FILE_SYSTEM = /^[a-z][a-z0-9+.-]*:\/\/[^/]*/i;

interface LoadCopy {
  plan: MigrationPlan;
  source: RunSide;
  target: RunSide;
  table: TableName;
  /** The name of the folder in the target's run record. */
  name: string;
  bandwidthMb: number;
}

/** If two cells have the same timestamp, the later load wins. So the batches keep the order of each region's loads. */
export function toBatches(files: readonly LoadedFile[]): LoadedFile[][] {
  const byRegion = Map.groupBy(files, ({ region }) => region);
  const rank = ({ region, atMs }: LoadedFile): number =>
    new Set(byRegion.get(region)?.flatMap((other) => (other.atMs < atMs ? [other.atMs] : []))).size;
  return [...Map.groupBy(files, rank)].toSorted(([a], [b]) => a - b).map(([, batch]) => batch);
}

/**
 * Copies each batch into a subfolder with its number, from which HBase can load it. It skips the files that an earlier
 * attempt has copied, since they may take hours.
 */
export async function copyLoadedFiles(batches: LoadedFile[][], copy: LoadCopy, ctx: StepContext): Promise<void> {
  const { source, target, table, name, bandwidthMb } = copy;
  const folder = `${target.record.folder}/${name}`;
  const handover = await openHandover(copy);
  const all = batches.flatMap((batch, at) =>
    batch.map((file) => ({ file, path: `${at}/${file.family}/${file.region}${file.name}` })),
  );
  let done = 0;
  await inParallel({ items: all, limit: bandwidthMb > 0 ? 1 : FILES_AT_ONCE }, async ({ file, path }) => {
    const toUri = `${handover.uri}/${path}`;
    if ((await target.cluster.files.measure(`${folder}/${path}`)).files === 0) {
      const from = requireUri(file, { cluster: source.cluster.name, table });
      const { bytes } = await source.cluster.copyFile({ from, toUri, bandwidthMb });
      if (handover.isStaged)
        await target.cluster.copyFile({ from: toUri, toUri: `${folder}/${path}`, bytes, bandwidthMb });
    }
    ctx.progress({ phase: 'copying bulk-loaded files', table, done: (done += 1), total: all.length, unit: 'files' });
  });
  if (handover.isStaged) await source.cluster.files.remove(handover.uri, { recursive: true });
}

export function requireUri({ uri, name }: LoadedFile, place: { cluster: string; table: TableName }): string {
  if (uri !== undefined) return uri;
  const message = `${place.cluster}: the loaded file ${name} was compacted and deleted since.`;
  throw new Failure('hbase.not-found', message, place);
}

/**
 * The folder that the source writes to: in the staging root if there is one, and else in the run record of the target.
 */
async function openHandover({ plan, source, target, name }: LoadCopy): Promise<{ uri: string; isStaged: boolean }> {
  const { stagingUri, runId, target: planned } = plan;
  if (stagingUri !== undefined) {
    await source.record.note('staging', name, { uri: stagingUri });
    await ensureStagingOwner(source.cluster.files, { uri: stagingUri, runId });
    return { uri: `${stagingUri}/${name}`, isStaged: true };
  }
  const folder = `${target.record.folder}/${name}`;
  if (FILE_SYSTEM.test(folder)) return { uri: folder, isStaged: false };
  const { rootDir, defaultFs } = await target.cluster.readFacts();
  const [shared] = FILE_SYSTEM.exec(planned.rootDir) ?? [];
  if (shared !== undefined && FILE_SYSTEM.exec(rootDir)?.[0] === FILE_SYSTEM.exec(defaultFs)?.[0])
    return { uri: shared + folder, isStaged: false };
  const message = `The root of ${planned.name} is not on its default file system, so loaded files can only go through a staging root.`;
  throw new Failure('hbase.unsupported', message, { cluster: planned.name });
}
