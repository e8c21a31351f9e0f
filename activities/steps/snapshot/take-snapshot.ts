import type { TakeSnapshotInput } from '../../../workflows/contract/copy.ts';
import type { SnapshotName } from '../../../workflows/contract/names.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { type ChangeWorld, defineStep, type StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { HBaseCluster, SnapshotFiles } from '../../hbase/cluster.ts';
import { toFixState } from '../../hbase/versions.ts';
import { requireNotCutOver } from '../../migration/fencing/marks.ts';
import { readOldestClockMs } from '../../facts/read-clocks.ts';
import { waitUntil } from '../../step/wait-until.ts';
import { requireNoted } from '../../run-record/require-noted.ts';

const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 10_000;
/** One attempt of the step; Temporal then starts the next, without limit. */
const TRIES = 8;
const LONGEST_OF_A_BACKUP_MS = 30 * 60_000;

type Taking = TakeSnapshotInput & { skipFlush?: boolean };

/** The first releases whose ExportSnapshot copies what a reference stands for (HB44). */
const EXPORTS_REFERENCES = ['2.5.14', '2.6.3'];

/** Every file the snapshot names is there, and none is a reference that ExportSnapshot fails on (H24). */
export const takeSnapshot = defineStep({
  name: 'takeSnapshot',
  on: ({ run }) => run.source,
  plan: ({ table, snapshot, isLocal }) => ({
    command: `snapshot '${table}', '${snapshot}', {TTL => -2}`,
    undo: `delete_snapshot '${snapshot}'`,
    doneWhen: `the snapshot is listed, no file of it is missing${isLocal ? '' : ' and none is a split or merge reference that HBase cannot export'}`,
  }),
  observe: async (input, { cluster, record, deps }) => {
    const { snapshot } = input;
    const files = await cluster.readSnapshotFiles(snapshot);
    if (files) await requireNoted(record, 'snapshot', snapshot);
    const loadedUntil = files && (await record.readKept(toKept(snapshot)));
    const flaw = await findFlaw(files, input, deps);
    return files && flaw === undefined
      ? {
          done: true,
          result: { bytes: files.bytes, files: files.files, loadedUntilMs: loadedUntil?.value as number | undefined },
        }
      : { done: false, why: `snapshot ${snapshot} ${flaw ?? 'is not there'}` };
  },
  apply: async (input, world) => {
    const { run, table, snapshot } = input;
    const { cluster, record } = world;
    await requireNotCutOver(record, run);
    await record.note('snapshot', snapshot, { snapshot, table });
    await record.keepFirst(toKept(snapshot), () => readOldestClockMs(cluster));
    await tryUntilSound(input, world);
  },
});

function toKept(snapshot: SnapshotName): string {
  return `loaded-until-${snapshot}`;
}

async function findFlaw(
  files: SnapshotFiles | undefined,
  { run, isLocal }: TakeSnapshotInput,
  deps: StepWorld['deps'],
): Promise<string | undefined> {
  if (!files) return 'is not there';
  const { references, missing } = files;
  const why = references > 0 && !isLocal ? await whyNoReferences(run, deps) : undefined;
  if (why !== undefined) return `has ${references} split or merge references${why}`;
  return missing > 0 ? `lacks ${missing} files` : undefined;
}

/**
 * undefined where they do no harm. With a staging root both clusters export. In a backup root, files are found by the
 * regions that name them.
 */
async function whyNoReferences({ source, target }: RunRef, deps: StepWorld['deps']): Promise<string | undefined> {
  if (source === target) return '';
  for (const name of [source, target]) {
    const { version } = await (await deps.cluster(name)).readFacts();
    if (toFixState(version, EXPORTS_REFERENCES) === 'fixed') continue;
    return `, which HBase ${version} of ${name} cannot export (from ${EXPORTS_REFERENCES.join(' and ')} on it can); a major compaction of the table removes them`;
  }
  return undefined;
}

/**
 * A snapshot of an enabled READONLY table never ends and keeps the table's lock (HB37), unless it takes the files as they
 * are. They are everything, since READONLY has reopened each region; but a fence of a migration may just be doing so.
 */
async function findHowToTake({ run, table }: TakeSnapshotInput, world: ChangeWorld): Promise<{ skipFlush?: boolean }> {
  const { cluster } = world;
  const description = await cluster.readTable(table);
  const place = { cluster: cluster.name, table };
  if (!description) throw new Failure('hbase.not-found', `${table} does not exist on ${cluster.name} any more.`, place);
  if (!description.readOnly || !description.enabled) return {};
  const runs = await (await world.deps.runs(run.source)).list();
  const holder = runs.find(({ claims }) => claims.includes(table));
  if (!holder) return { skipFlush: true };
  throw new Failure(
    'preflight.failed',
    `${table} is READONLY on ${cluster.name}, and run ${holder.runId} uses it. While that run fences it, no complete snapshot is possible.`,
    place,
  );
}

const toPauseMs = (look: number): number => Math.min(FIRST_PAUSE_MS * 2 ** (look - 1), LONGEST_PAUSE_MS);

/**
 * Splits, other snapshots and regions in transition refuse a snapshot for a while. Only the first complete one flushes, however
 * often it is taken: what was written since is later than the run's begin. Flushes again and again leave small files, until
 * the source stalls its writers.
 */
async function tryUntilSound(input: TakeSnapshotInput, world: ChangeWorld<'takeSnapshot'>): Promise<void> {
  const { cluster, ctx, record } = world;
  const { snapshot, table, run } = input;
  const flushed = `flushed-${snapshot}`;
  let skipFlush = (await record.readKept(flushed)) !== undefined;
  await waitUntil({ ctx, everyMs: toPauseMs }, async (look) => {
    // Before each try: a fence may have gone up since the last one.
    const refusal = await takeOnce({ ...input, skipFlush, ...(await findHowToTake(input, world)) }, cluster);
    const files = await cluster.readSnapshotFiles(snapshot);
    const flaw = await findFlaw(files, input, world.deps);
    if (flaw === undefined) return { found: true };
    if (files) {
      skipFlush = true;
      const sinceMs = await record.keepFirst(flushed, async () => ctx.nowMs());
      // Ours by name and not yet exported: a later one sees the parents compacted away.
      await cluster.deleteSnapshot(snapshot);
      if (flaw.includes('references')) await requireCompactions(input, { cluster, flaw });
      // The other tables of a backup, and the runs that need its root, do not wait for this one.
      if (run.source === run.target && ctx.nowMs() - sinceMs > LONGEST_OF_A_BACKUP_MS)
        throw new Failure('backup.failed', `Its snapshot ${flaw}, again and again: run major_compact '${table}'.`);
    } else if (refusal && look === TRIES) throw refusal;
    if (look < TRIES) return { missing: `snapshot ${flaw}, trying again`, table };
    throw new Failure('step.not-converged', `The snapshot of ${table} ${flaw}.`, { cluster: cluster.name, table });
  });
}

/** @throws Failure if no compaction will remove the references, so that waiting does not help (HB134). */
async function requireCompactions(
  { run, table }: TakeSnapshotInput,
  { cluster, flaw }: { cluster: HBaseCluster; flaw: string },
): Promise<void> {
  const found = await cluster.readTable(table);
  if (!found) return;
  const commands = [
    ...(found.attributes['COMPACTION_ENABLED'] === 'false' ? [`alter '${table}', COMPACTION_ENABLED => 'true'`] : []),
    ...(found.readOnly ? [`alter '${table}', READONLY => 'false'`] : []),
    ...(found.enabled ? [] : [`enable '${table}'`]),
  ];
  if (commands.length === 0) return;
  const message =
    `The snapshot of ${table} ${flaw}. But the table does not compact as it is. ` +
    `Run \`${commands.join('; ')}; major_compact '${table}'\`, and set it back when the compaction has ended.`;
  const code = run.source === run.target ? 'backup.failed' : 'hbase.unsupported';
  throw new Failure(code, message, { cluster: cluster.name, table });
}

/** A call that failed may have worked all the same: its caller looks. */
async function takeOnce({ snapshot, table, skipFlush }: Taking, cluster: HBaseCluster): Promise<Failure | undefined> {
  if (await cluster.readSnapshotFiles(snapshot)) return undefined;
  try {
    await cluster.takeSnapshot(snapshot, table, skipFlush ? { skipFlush } : {});
    return undefined;
  } catch (error) {
    if (error instanceof Failure && error.retryable) return error;
    throw error;
  }
}
