import { Failure } from '../../../../workflows/contract/failure.ts';
import type { LateWrites } from '../../../../workflows/contract/migration/late-writes.ts';
import type { MigrationPlan } from '../../../../workflows/contract/migration/plan.ts';
import { plural } from '../../../../workflows/contract/quantities.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { toShellWord } from '../../../../workflows/contract/shell-words.ts';
import { digestOf } from '../../../digest.ts';
import type { LoadedFile } from '../../../hbase/replication-verbs.ts';
import { isBefore } from '../../../hbase/versions.ts';
import { inParallel } from '../../../in-parallel.ts';
import { copyLoadedFiles, toBatches } from '../../../migration/draining/copy-loaded-files.ts';
import {
  hasFencedFiles,
  listLoadedSince,
  type LoggedLoads,
  readLoggedLoads,
} from '../../../migration/moved/late-files.ts';
import { listMoved, type MovedTable } from '../../../migration/moved/list-moved.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { encodePathName, toLastingFolder } from '../../../run-record/record-paths.ts';
import { SETTLERS } from '../../../settling/settlers.ts';
import { startSettling } from '../../../settling/settling.ts';
import { defineActivity, openSide, type RunSide, type StepWorld } from '../../../step/define-step.ts';

const TABLES_AT_ONCE = 4;
/** HBase's loader refuses more files for one family of a region, unless it is given another limit. */
const LOADER_MAX_FILES = 32;

interface Look {
  run: RunRef;
  plan: MigrationPlan;
  source: RunSide;
  world: StepWorld;
}

/**
 * The last look for bulk loads. It comes after the disable, since only a disabled table refuses them (H102). The run
 * does not load the files, because clients use the target by now (H103).
 */
export const keepLateLoads = defineActivity({
  name: 'keepLateLoads',
  evenEnded: true,
  plan: ({ run }) => ({
    cluster: run.source,
    command: `list the files of the moved tables; copy those of a late bulk load to ${run.target}`,
    undo: 'none needed: no table changes',
    doneWhen: 'each late file is kept, and named with the command that loads it',
  }),
  run: async ({ run }, world) => {
    const source = await openSide(run, world);
    const moved = await listMoved(run, source, world);
    if (moved.length === 0) return [];
    const look = { run, plan: await readPlan(run, world.deps), source, world };
    const logged = await readLoggedLoads(source);
    const found = await inParallel({ items: moved, limit: TABLES_AT_ONCE }, async (one) => {
      if (!one.found.readOnly && (await hasFencedFiles(source, one.found.table))) return [toUnfenced(one, run)];
      const files = await listLate(one, { logged, look });
      const unread = logged?.unread === undefined ? [] : [toUnknown(one, logged.unread, run)];
      return files.length === 0 ? unread : [await keep(one, files, look), ...unread];
    });
    // The copies went through the staging folder, which the clean-up had already removed.
    if (look.plan.stagingUri !== undefined && found.flat().length > 0)
      await SETTLERS.staging(
        await startSettling({ run, side: 'source', kind: 'staging', outcome: 'completed' }, world),
      );
    return found.flat();
  },
});

async function listLate(
  { planned: { table, families }, movedAt }: MovedTable,
  { logged, look: { source } }: { logged: LoggedLoads | undefined; look: Look },
): Promise<LoadedFile[]> {
  // A failover has no last drain. Its export names the loads from before the fence.
  const sinceMs = logged?.untilMs ?? Date.parse(movedAt);
  const earlier = logged?.files[table] ?? [];
  const later = await listLoadedSince(source, { table, sinceMs });
  return [...earlier, ...later.filter(({ name }) => !earlier.some((one) => one.name === name))].filter(({ family }) =>
    families.some(({ name }) => name === family),
  );
}

async function keep(moved: MovedTable, files: LoadedFile[], look: Look): Promise<LateWrites> {
  const { run, plan } = look;
  const { table, renamed } = moved.planned;
  const what = `${plural(files.length, 'file was', 'files were')} bulk-loaded too late to reach ${run.target}`;
  const late = { kind: 'bulk-load', cluster: run.source, table, what } as const;
  const batches = toBatches(files);
  try {
    const folder = await copyToTarget(moved, batches, look);
    const command = toLoadCommand(batches, { folder, table: renamed?.as ?? table, version: plan.target.version });
    return { ...late, kept: `${folder} on ${run.target}`, command, runOn: run.target };
  } catch (error) {
    if (!(error instanceof Failure) || error.retryable) throw error;
    const command = `Their cells stay in that table. Run the job that made them again, for ${run.target}`;
    return { ...late, what: `${what}, and could not be copied: ${error.message}`, command };
  }
}

/** The folder gets its final name only when it is complete, so no one loads a part of it. */
async function copyToTarget({ planned: { table } }: MovedTable, batches: LoadedFile[][], look: Look): Promise<string> {
  const { run, plan, source, world } = look;
  const target = await openSide(run, world, 'target');
  const parent = toLastingFolder(target.record, 'late', run.runId);
  const folder = `${parent}/${encodePathName(table)}`;
  if ((await target.cluster.files.list(folder)).length > 0) return folder;
  const name = `late-${digestOf(table).slice(0, 16)}`;
  await copyLoadedFiles(batches, { plan, source, target, table, name, bandwidthMb: 0 }, world.ctx);
  await target.cluster.files.move(`${target.record.folder}/${name}`, folder);
  return folder;
}

function toLoadCommand(
  batches: LoadedFile[][],
  { folder, table, version }: { folder: string; table: string; version: string },
): string {
  const files = Math.max(...batches.map((batch) => batch.length));
  const limit = files > LOADER_MAX_FILES ? ` -Dhbase.mapreduce.bulkload.max.hfiles.perRegion.perFamily=${files}` : '';
  const load = (batch: string): string =>
    `hbase ${toLoader(version)} -Dcreate.table=no${limit} ${toShellWord(folder)}/${batch} ${toShellWord(table)}`;
  return batches.length === 1 ? load('0') : `(set -e; for n in $(seq 0 ${batches.length - 1}); do ${load('$n')}; done)`;
}

/** The class has had three names (HB269). */
function toLoader(version: string): string {
  if (isBefore(version, '2.0.0')) return 'org.apache.hadoop.hbase.mapreduce.LoadIncrementalHFiles';
  return `org.apache.hadoop.hbase.tool.${isBefore(version, '2.2.0') ? 'LoadIncrementalHFiles' : 'BulkLoadHFilesTool'}`;
}

function toUnknown({ planned: { table } }: MovedTable, why: string, { source, target }: RunRef): LateWrites {
  return {
    kind: 'unknown',
    cluster: source,
    table,
    what: `it is unknown whether files were bulk-loaded during the cutover: ${why}`,
    command: `Ask those who bulk-load on ${source}, and load the same files on ${target}`,
  };
}

function toUnfenced({ planned: { table } }: MovedTable, { source, target }: RunRef): LateWrites {
  return {
    kind: 'unknown',
    cluster: source,
    table,
    what: `someone has lifted READONLY since the last drain, so it may have writes that ${target} lacks`,
    command: `Find out who writes there, repeat those writes on ${target}, and make the table READONLY again`,
  };
}
