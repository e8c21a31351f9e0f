import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import type { CopiedFromRoot, CopyFromRootInput, TableToImport } from '../../../workflows/contract/backup/restore.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { digestOf } from '../../digest.ts';
import type { CopyRoute } from '../../hbase/copier-verbs.ts';
import { inParallel } from '../../in-parallel.ts';
import { openSide, type RunSide, type StepWorld } from '../../step/define-step.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';
import { toContentAudit, toDamaged } from '../catalogue/record-damage.ts';
import { openCatalogue } from '../roots/open-catalogue.ts';
import type { CopierWork } from './copier-work.ts';
import { countCopied, describeWrong, type FileOutcomes, isDamaged, listWrong } from './outcomes.ts';
import { repairLiveFiles } from './repair-live-files.ts';
import { runCopier } from './run-copier.ts';

const TABLES_AT_ONCE = 6;

interface ListedTable extends TableToImport {
  files: readonly BackedUpFile[];
}

interface Importing extends RunSide {
  input: CopyFromRootInput;
  world: StepWorld;
  catalogue: RootCatalogue;
  tables: ListedTable[];
}

/**
 * Brings the snapshots of a backup into the cluster, under names of this run. Only the files that the cluster lacks, or
 * has damaged, are copied.
 */
export async function copyIntoCluster(input: CopyFromRootInput, world: StepWorld): Promise<CopiedFromRoot> {
  const { run, root, checks, mappers, bandwidthMb } = input;
  const side = await openSide(run, world);
  const { cluster } = side;
  const catalogue = await openCatalogue(world.deps, { cluster: run.source, rootUri: root.uri });
  const { rootDir } = await cluster.readFacts();
  const tables = await inParallel({ items: input.tables, limit: TABLES_AT_ONCE }, async (one): Promise<ListedTable> => {
    const { table, snapshot, exported, backupId, from } = one;
    await side.record.note('imported-snapshot', snapshot, { snapshot, table });
    // The manifest comes first, since HBase's cleaner deletes the files that no manifest names (HB98).
    await cluster.placeManifest({ name: snapshot, exported, fromRoot: root.uri, toRoot: rootDir });
    return { ...one, files: (await catalogue.readTableFiles(backupId, from)).files };
  });
  const importing = { ...side, input, world, catalogue, tables };
  const route: CopyRoute = {
    from: root.uri,
    to: rootDir,
    live: 'to',
    bandwidthMb,
    ...(checks === 'both' && { readsOriginals: true }),
    ...(checks === 'length' && { skipsContent: true }),
  };
  const subject = digestOf(tables.map(({ snapshot }) => snapshot)).slice(0, 12);
  const work = { cluster, run, phase: `copying from ${root.name}`, route, mappers };

  const files = checks === 'length' ? await listMissing(importing) : tables.flatMap((one) => one.files);
  const outcomes = await copy(importing, { ...work, name: `copyFromRoot/${subject}`, files });
  const repaired = await repairLiveFiles({ ...side, tables, outcomes }, (damaged, name) =>
    copy(importing, { ...work, name, files: damaged, route: { ...route, repairs: true } }),
  );
  // The cleaner may have chosen a file for deletion just before the manifest came, and deleted it after its check.
  await copy(importing, { ...work, name: `copyFromRoot/${subject}-again`, files: await listMissing(importing) });
  for (const { snapshot, schemaChange } of tables)
    if (schemaChange) await cluster.alterSnapshot(snapshot, schemaChange);
  return {
    tables: tables.map((one) => ({ table: one.table, copiedBytes: countCopied(one.files, outcomes).bytes })),
    repaired,
  };
}

async function listMissing({ cluster, tables }: Importing): Promise<BackedUpFile[]> {
  const lists = await inParallel({ items: tables, limit: TABLES_AT_ONCE }, async ({ table, snapshot, files }) => {
    const found = await cluster.listSnapshotFiles({ name: snapshot, look: 'blocks' });
    if (!found)
      throw new Failure('hbase.not-found', `Snapshot ${snapshot} of ${table} does not exist any more.`, { table });
    const lengths = new Map(
      found.filter(({ missing, lost }) => !missing && !lost).map(({ path, bytes }) => [path, bytes]),
    );
    return files.filter(({ path, bytes }) => lengths.get(path) !== bytes);
  });
  return lists.flat();
}

/** @throws Failure `backup.damaged`, after recording the damage, or `job.failed`. */
async function copy(
  { input: { run, root }, world, catalogue, tables }: Importing,
  work: CopierWork,
): Promise<FileOutcomes> {
  const outcomes = await runCopier(work, world);
  let damage: Failure | undefined;
  for (const [backupId, own] of Map.groupBy(tables, (one) => one.backupId)) {
    const lines = own.flatMap(({ from, files }) =>
      listWrong(files, outcomes)
        .filter(isDamaged)
        .map((file) => `${from}: ${describeWrong(file)}`),
    );
    if (lines.length === 0) continue;
    const found = toContentAudit(run, lines, world.deps.nowMs());
    const failure = await toDamaged(catalogue, { backupId, tables: own.map(({ from }) => from), found, root });
    damage ??= failure;
  }
  if (damage) throw damage;
  // Only a drill gets the outcome `different`, and its compare of the cells records that.
  const failed = outcomes.values().find(({ state }) => state === 'failed');
  if (failed === undefined) return outcomes;
  const message = `${root.uri}/${failed.path} was not copied to ${run.source}: ${failed.detail}`;
  throw new Failure('job.failed', message, { cluster: run.source });
}
