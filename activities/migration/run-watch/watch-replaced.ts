import type { WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { digestOf } from '../../digest.ts';
import { isCreatedAgain, readDescriptorFiles, readLineage, type TableLineage } from '../../facts/table-lineage.ts';
import { inParallel } from '../../in-parallel.ts';
import { openSide, type RunSide, type StepWorld } from '../../step/define-step.ts';
import { listNewestProofs } from '../proof/checkpoint/newest-proofs.ts';
import { findReplaced, readKeptLineage } from '../proof/outside-wals/replaced-tables.ts';
import { toDropped } from './watch-schemas.ts';
import { toCutoverProof } from '../way-back/cutover-proof.ts';

export interface ProvenWatch {
  input: WatchRunInput;
  world: StepWorld;
  /** A cache, keyed by the path of the file that names a table's newest proof. */
  provenTables: Record<Side, Map<string, WatchedProof>>;
  /** Cached, since reading a cluster's facts fetches the load of every region. */
  rootDirs: Partial<Record<Side, string>>;
}

interface WatchedProof {
  proof: string;
  /** The table's identity (its lineage) when its proof began. Absent while the run replaces the table. */
  was: TableLineage | undefined;
  /** The descriptor file that the last check examined, and the events that it found. */
  judged?: { file: string; events: WatchEvent[] };
}

/**
 * Detects a truncate or a restore, which no WAL shows (H53). Both rewrite the table's descriptor file. So each check
 * first lists that file, and examines the table further only if the file has changed.
 */
export async function watchReplaced(watch: ProvenWatch, side: Side): Promise<WatchEvent[]> {
  const { input, world } = watch;
  const opened = await openSide(input.run, world, side);
  const { cluster } = opened;
  const rootDir = (watch.rootDirs[side] ??= (await cluster.readFacts()).rootDir);
  const newest = await listNewestProofs(opened);
  const found = await inParallel({ items: input.tables, limit: 8 }, async ({ table }) => {
    const watched = await readWatched(watch, { side, opened, table, path: newest(table) });
    const { was } = watched;
    if (was === undefined) return [];
    const file = (await readDescriptorFiles(cluster, { tables: [table], rootDir }))[table];
    if (file !== undefined && file === was.descriptorFile) return [];
    if (file !== undefined && file === watched.judged?.file) return watched.judged.events;
    const [now] = await readLineage(cluster, { tables: [table], rootDir });
    const events = now
      ? await judge(watch, { side, proof: watched.proof, was, now })
      : [toDropped(cluster.name, table)];
    // Report nothing if the table's newest proof has changed since `newest` was listed. The run itself may then have
    // begun to replace the table.
    if (events.length > 0 && (await listNewestProofs(opened))(table) !== newest(table)) return [];
    if (now?.descriptorFile !== undefined) watched.judged = { file: now.descriptorFile, events };
    return events;
  });
  return found.flat();
}

async function readWatched(
  { provenTables }: ProvenWatch,
  { side, opened, table, path }: { side: Side; opened: RunSide; table: TableName; path: string | undefined },
): Promise<WatchedProof> {
  const known = provenTables[side].get(path ?? table);
  if (known) return known;
  // A way back that was started by release 0.3.0 has no file that names the newest proof, so use the cutover's proof.
  // Any other run without that file has no proof of that name, and `was` stays undefined.
  const proof = path === undefined ? toCutoverProof(table) : ((await opened.cluster.files.read(path)) ?? '');
  const watched = { proof, was: proof === '' ? undefined : await readKeptLineage(opened.record, proof) };
  provenTables[side].set(path ?? table, watched);
  return watched;
}

async function judge(
  { input: { run, arrival }, world }: ProvenWatch,
  { side, proof, was, now }: { side: Side; proof: string; was: TableLineage; now: TableLineage },
): Promise<WatchEvent[]> {
  const { table } = now;
  const cluster = run[side];
  if (isCreatedAgain(was, now)) {
    const message = `${cluster}: table ${table} was truncated, or dropped and created again.`;
    return [{ key: `table-dropped:${cluster}:${table}:truncated`, kind: 'table-dropped', table, message }];
  }
  // Look for a restore only in a standing replication, whose failover relies on this check. In other runs the compare
  // detects a restore, and a rewritten descriptor may just be the run's own fence.
  if (arrival === undefined) return [];
  const why = (await findReplaced({ run, tables: [{ table, proof }], sides: [side] }, world)).get(table);
  const key = `table-rewritten:${cluster}:${table}:${digestOf(proof).slice(0, 8)}`;
  return why === undefined ? [] : [{ key, kind: 'table-rewritten', table, message: `${why}.` }];
}
