import type {
  ExportedTableFile,
  ExportedTableRef,
  ExportTableInput,
} from '../../../../workflows/contract/backup/export.ts';
import type { ExportChainStore } from '../../../backup/catalogue/export-chain.ts';
import { defineActivity, type StepWorld, openSide } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { ROW_LIMIT } from '../../../hbase/table-verbs.ts';
import { type FinishedJob, runJob } from '../../../step/run-job.ts';
import { toScanFromMs } from '../../../backup/exports/chain-rules.ts';
import { listDataFiles } from '../../../backup/exports/check-files.ts';
import { openChain } from '../../../backup/exports/open-chain.ts';
import { readKept } from '../../../backup/exports/seen-tables.ts';
import { readRecords, toFullName, toTransferFailure, toTransferJob } from '../../../copying/transfer-job.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { readEvenIfMoved } from '../../../restoring/readable-clone.ts';

/** How many times the Export job is launched at most. Another launch gets past a killed tool or a brief fault. */
const LAUNCHES = 3;
const PAUSE_MS = 2_000;

/** Runs HBase's Export over [from, to). Each region gets one mapper, which writes one sequence file. */
export const exportTable = defineActivity({
  name: 'exportTable',
  on: ({ run }) => run.source,
  plan: (input) => ({
    command: `hbase Export ${toArgs(input, '<folder>').join(' ')}`,
    undo: 'remove the folder of the export, unless a record names it',
    doneWhen: "the list of the table's files is there",
  }),
  run,
});

interface TableExport {
  input: ExportTableInput;
  /** The table that the job scans, which is a clone if the exported one has moved. */
  read: TableName;
  world: StepWorld;
  cluster: HBaseCluster;
  store: ExportChainStore;
  hasRowLimit: boolean;
}

async function run(input: ExportTableInput, world: StepWorld): Promise<ExportedTableRef> {
  const { run: ref, plan, table } = input;
  const place = { cluster: ref.source, rootUri: plan.root.uri, chain: plan.request.chain };
  const [{ cluster, record }, store] = await Promise.all([openSide(ref, world), openChain(world.deps, place)]);
  const written = await store.readWrittenTable(plan.exportId, table);
  if (written) return toRef(written.file, written.digest);
  const kept = await readKept({ record, cluster, plan }, table);
  const exported = await readEvenIfMoved({ run: ref, side: 'source', table }, world, (read) =>
    launch({ input, read, world, cluster, store, hasRowLimit: ROW_LIMIT in kept.attributes }),
  );
  const bytes = exported.files.reduce((sum, file) => sum + file.bytes, 0);
  const file: ExportedTableFile = { formatVersion: 1, id: plan.exportId, ...kept, ...exported, bytes };
  return toRef(file, await store.writeTable(file));
}

function toRef({ table, rows, bytes, files }: ExportedTableFile, digest: string): ExportedTableRef {
  return { table, rows, bytes, files: files.length, digest };
}

/**
 * HBase's Export refuses an existing folder, so each launch of the job gets a new one. A retry of the step uses the
 * same folder names in the same order.
 */
async function launch(opened: TableExport): Promise<Pick<ExportedTableFile, 'folder' | 'rows' | 'files'>> {
  const { input, world, cluster, store } = opened;
  const { plan, table } = input;
  let failure: unknown;
  for (let number = 1; number <= LAUNCHES; number += 1) {
    const folder = store.paths.folderName(table, number);
    const uri = store.paths.folder(plan.exportId, folder);
    const finished = await runOnce(opened, { uri, number }).catch((error: unknown) => {
      if (!(error instanceof Failure) || error.code !== 'job.failed') throw error;
      failure = error;
    });
    if (finished) {
      const rows = requireWhole(opened, finished);
      return { folder, rows, files: await listDataFiles(cluster.files, uri) };
    }
    // The job is known to have ended, so nothing writes to the folder any more.
    await cluster.files.remove(uri, { recursive: true });
    if (number < LAUNCHES) await world.ctx.sleep(PAUSE_MS * number);
  }
  throw failure;
}

/** @throws Failure `job.failed`, also for an exit code other than 0. */
async function runOnce(
  { input, read, world, cluster, hasRowLimit }: TableExport,
  { uri, number }: { uri: string; number: number },
): Promise<FinishedJob> {
  const { run: ref, plan, table, sizeBytes } = input;
  const { raw, families } = plan.request;
  const job = await toTransferJob(
    {
      run: ref,
      step: 'exportTable',
      table,
      generation: number,
      bytes: sizeBytes,
      args: toArgs({ ...input, table: read }, uri),
      settings: {
        ...(raw ? { 'hbase.mapreduce.include.deleted.rows': 'true' } : {}),
        ...(hasRowLimit ? { 'hbase.export.scanner.batch': '1' } : {}),
        ...(families.length === 0 ? {} : { 'hbase.mapreduce.scan.column.family': families.join(',') }),
      },
    },
    cluster,
  );
  const options = { world, cluster: ref.source, job, phase: 'export', table, totalBytes: sizeBytes, relaunches: 0 };
  const finished = await runJob(options);
  if (finished.exitCode === 0) return finished;
  throw toFailure({ input, finished }, `ended with exit code ${finished.exitCode}`);
}

function toArgs({ plan, table, fromMs, toMs }: ExportTableInput, uri: string): string[] {
  // A start time from the request is used exactly. Otherwise the scan starts a little earlier, to catch writes that
  // were delayed.
  const scanFromMs = plan.request.fromMs === fromMs ? fromMs : toScanFromMs(fromMs);
  return [toFullName(table), uri, String(plan.request.versions), String(scanFromMs), String(toMs)];
}

/** Export writes every record that it reads, so different counts reveal a mapper that was killed half-way. */
function requireWhole({ input }: TableExport, finished: FinishedJob): number {
  const [read, written] = [readRecords(finished, 'input'), readRecords(finished, 'output')];
  if (read !== undefined && read === written) return read;
  throw toFailure({ input, finished }, `read ${read ?? 'an unknown number of'} records and wrote ${written ?? '?'}`);
}

function toFailure({ input, finished }: { input: ExportTableInput; finished: FinishedJob }, what: string): Failure {
  const { run: ref, table } = input;
  const cluster = ref.source;
  return toTransferFailure(`Export of ${table} on ${cluster} ${what}`, { cluster, table, finished });
}
