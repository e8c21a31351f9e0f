import type {
  CopiedToRoot,
  CopyToRootInput,
  ExportedTable,
  TableToCopy,
} from '../../../workflows/contract/backup/back-up.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { NO_ACCESS } from '../../../workflows/contract/failures.ts';
import type { FailedTable } from '../../../workflows/contract/operation.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import { sumBytes } from './divide-files.ts';
import { requireRightCopy } from './judge-root-copy.ts';
import { countCopied, type FileOutcomes, listWrong, withDigests } from './outcomes.ts';
import { listRootFiles, type RootCopying, type RootFiles } from './root-files.ts';
import { runCopier } from './run-copier.ts';
import { openCatalogue } from '../roots/open-catalogue.ts';
import { withQuotaAdvice } from '../roots/root-quota.ts';
import { digestOf } from '../../digest.ts';
import { inParallel } from '../../in-parallel.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';

const TABLES_AT_ONCE = 6;

type ListedTable = TableToCopy & RootFiles;

/**
 * Copies the files that the root lacks, for all tables at once, and then their manifests. A table whose files cannot be
 * copied does not stop the others.
 */
export async function copyIntoRoot(input: CopyToRootInput, world: StepWorld): Promise<CopiedToRoot> {
  const { run, root, backupId, copyOf, mappers, bandwidthMb } = input;
  const startedMs = world.ctx.nowMs();
  const { cluster, record } = await openSide(run, world);
  const open = ({ uri }: { uri: string }) => openCatalogue(world.deps, { cluster: run.source, rootUri: uri });
  const copying = { input, cluster, catalogue: await open(root), original: copyOf && (await open(copyOf.from)) };
  world.ctx.progress({ phase: `looking for the files that ${root.name} lacks` });
  const listed = await tryEach(input.tables, async (table): Promise<ListedTable> => {
    await noteExport(copying, { record, table });
    return { ...table, ...(await listRootFiles(copying, table)) };
  });

  const from = copyOf
    ? { from: copyOf.from.uri }
    : ({ from: (await cluster.readFacts()).rootDir, live: 'from' } as const);
  const files = listed.done.flatMap(({ wanted }) => wanted);
  const subject = digestOf([root.uri, backupId, input.tables.map(({ table }) => table)]).slice(0, 12);
  const work = {
    cluster,
    run,
    name: `copyToRoot/${subject}`,
    phase: `copying to ${root.name}`,
    mappers,
    files,
  } as const;
  const outcomes = await runCopier({ ...work, route: { ...from, to: root.uri, bandwidthMb } }, world);

  const finishing = { ...copying, fromRoot: from.from, outcomes, startedMs };
  const finished = await tryEach(listed.done, (table) =>
    withQuotaAdvice({ cluster, uri: root.uri, dataBytes: sumBytes(files) }, () => finish(finishing, table, world)),
  );
  return { exported: finished.done, failed: [...listed.failed, ...finished.failed] };
}

/** A failure that a new attempt may get past is thrown, since it says nothing about the table. */
async function tryEach<Table extends TableToCopy, Result>(
  items: readonly Table[],
  work: (table: Table) => Promise<Result>,
): Promise<{ done: Result[]; failed: FailedTable[] }> {
  const failed: FailedTable[] = [];
  const done = await inParallel({ items, limit: TABLES_AT_ONCE }, async (one) => {
    try {
      return [await work(one)];
    } catch (error) {
      if (!(error instanceof Failure) || error.retryable || NO_ACCESS.test(error.code)) throw error;
      failed.push({ table: one.table, code: error.code, message: error.message });
      return [];
    }
  });
  return { done: done.flat(), failed };
}

/**
 * A second copy has the name of its original, and another tool may already have exported a snapshot of that name. Such
 * an export is neither overwritten nor removed by an undo.
 */
async function noteExport(
  { input: { root, backupId, copyOf }, cluster }: RootCopying,
  { record, table: { table, snapshot } }: { record: RunRecord; table: TableToCopy },
): Promise<void> {
  const note = { rootUri: root.uri, snapshot, table, backupId };
  if (copyOf === undefined) return void (await record.note('root-export', snapshot, note));
  const standing = await cluster.readSnapshotFiles(snapshot, root.uri);
  // The note's subject names the root, since one run may copy a snapshot into several roots. `adopted` means that the
  // export is someone else's. It is read from the first attempt's note, since a retry would mistake the run's own
  // export for someone else's.
  const { adopted } = await record.note('root-export', `${snapshot} ${root.name}`, {
    ...note,
    ...(standing && { adopted: true }),
  });
  if (adopted !== true || copyOf.isRepair || standing === undefined || standing.missing === 0) return;
  const message = `${root.uri} has an export ${snapshot} of someone else, which lacks ${plural(standing.missing, 'file')}. Move its folder out of .hbase-snapshot, and copy ${table} again.`;
  throw new Failure('backup.failed', message, { table });
}

interface Finishing extends RootCopying {
  fromRoot: string;
  outcomes: FileOutcomes;
  startedMs: number;
}

async function finish(finishing: Finishing, listed: ListedTable, world: StepWorld): Promise<Required<ExportedTable>> {
  const { input, cluster, catalogue, fromRoot, outcomes, startedMs } = finishing;
  const { table, snapshot, shared, wanted } = listed;
  await requireRightCopy(finishing, { ...listed, wrong: listWrong(wanted, outcomes) }, world);
  await catalogue.addDigests({ id: input.backupId, table }, [...shared, ...withDigests(wanted, outcomes)]);
  await cluster.placeManifest({ name: snapshot, fromRoot, toRoot: input.root.uri, isBackupRoot: true });
  const written = countCopied(wanted, outcomes);
  const copied = {
    changed: true,
    copiedBytes: written.bytes,
    skippedFiles: shared.length + wanted.length - written.files,
    checksum: 'file-checksum',
    durationMs: world.ctx.nowMs() - startedMs,
  } as const;
  return { table, snapshot, copied, read: { files: wanted.length, bytes: sumBytes(wanted) } };
}
