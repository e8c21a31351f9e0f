import type { TableName } from '../../../workflows/contract/names.ts';
import type { CopiedLoads, DrainProof } from '../../../workflows/contract/migration/draining.ts';
import { type StepInput, type StepWorld, openSide } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { leaveOutCopied } from './bulk-loads.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { readOldestClockMs } from '../../facts/read-clocks.ts';
import type { StepContext } from '../../step/context.ts';
import { keepLoggedLoads, type LoggedLoads } from '../moved/late-files.ts';
import { type MissingPart, waitUntil } from '../../step/wait-until.ts';

/**
 * The search starts this long before the cutover's commit marker (the mark), to allow for clock skew. Starting early is
 * harmless, since a bulk load before the fence would have stopped the cutover.
 */
const CLOCKS_MS = 60_000;
const LIMIT_MS = 60_000;
const POLL_MS = 2_000;

export type LateLoads = Pick<DrainProof, 'lateLoads' | 'lateLoadsUnread'>;

/**
 * Finds bulk loads into the source that arrived after the cutover's last check for bulk loads, whether before or after
 * the cutover committed. READONLY does not stop bulk loads (HB27, H12) and no peer ships them. Their files are stored in
 * the run record for `keepLateLoads`, since the clean-up releases these WALs.
 */
export async function findLateLoads(
  { run, lateLoadsInto: tables, loadedUntilMs = {} }: StepInput<'proveDrained'>,
  world: StepWorld,
): Promise<LateLoads> {
  if (tables === undefined) return {};
  const source = await openSide(run, world);
  const mark = (await source.record.readMarks()).find(({ decision }) => decision === 'cut-over');
  if (mark === undefined) return {};
  const search = { tables, sinceMs: Date.parse(mark.at) - CLOCKS_MS, loadedUntilMs };
  const { files, unread } = await keepLoggedLoads(source, () => searchWals(source.cluster, search, world.ctx));
  if (unread !== undefined) return { lateLoadsUnread: unread };
  const lateLoads = Object.entries(files).map(([table, loaded]) => ({
    table,
    files: loaded.length,
    lastAtMs: Math.max(...loaded.map(({ atMs }) => atMs)),
  }));
  return lateLoads.length === 0 ? {} : { lateLoads };
}

/** The search has a time limit, so that an unreadable WAL cannot block the run's completion for ever. */
async function searchWals(
  cluster: HBaseCluster,
  { tables, sinceMs, loadedUntilMs }: { tables: TableName[]; sinceMs: number } & CopiedLoads,
  ctx: StepContext,
): Promise<LoggedLoads> {
  const untilMs = await readOldestClockMs(cluster);
  const late = ({ missing }: MissingPart): LoggedLoads => ({ untilMs, files: {}, unread: missing });
  return waitUntil<LoggedLoads>({ ctx, everyMs: POLL_MS, limitMs: LIMIT_MS, late }, async () => {
    try {
      const files: LoggedLoads['files'] = {};
      for (const { table } of leaveOutCopied(await cluster.findBulkLoads(tables, sinceMs), { loadedUntilMs }))
        files[table] = await cluster.listLoadedFiles(table, Math.max(sinceMs, loadedUntilMs[table] ?? 0));
      return { found: { untilMs, files } };
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof Failure)) throw error;
      return { missing: error.message };
    }
  });
}
