import type { ArchivedWal, RestorableInterval } from '../../../workflows/contract/backup/archive.ts';
import type { PlannedInstant } from '../../../workflows/contract/backup/plans.ts';
import type { BackupId, BackupRecord, BackupState, Catalogue } from '../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../workflows/contract/backup/requests.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { Problem } from '../../../workflows/contract/failures.ts';
import { chooseSource } from '../catalogue/choose-backup.ts';
import { createWalArchive, listArchives, type WalArchive } from '../catalogue/wal-archive.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileStore } from '../../hbase/cluster.ts';
import { nameRestored } from '../../restoring/name-restored.ts';
import { listArchivesOf, toSetName } from './name-archive.ts';
import { type InstantAnswer, judgeInstant } from './wal-chain.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import { readSchemasAt, type SchemaAtInstant } from './schema-at-instant.ts';
import { type ReadChain, readChain } from './read-chain.ts';

export interface InstantWish {
  request: RestoreRequest & { toMs: number };
  /** ID of the cluster that gets the tables. */
  clusterId: string;
  files: FileStore;
  rootUri: string;
  catalogue: Catalogue;
  nowMs: number;
}

export interface ChosenInstant {
  record: BackupRecord;
  instant: Omit<PlannedInstant, 'namespace'>;
  /** By the name of a table in the backup. */
  schemas: Map<TableName, SchemaAtInstant>;
}

/** So many intervals are named in a failure. */
const NAMED_INTERVALS = 20;

/**
 * The newest base of the set from which everything that was written up to the instant is archived.
 *
 * @throws Failure `restore.instant` with the reason, and every interval that can be restored as problems.
 */
export async function chooseInstant(wish: InstantWish): Promise<ChosenInstant> {
  const { request } = wish;
  const { set, archive, chain, others } = await readArchiveOf(wish);
  if (chain.damaged.length > 0) throw toDamage(chain);
  const candidates = chain.backups
    .filter((state) => isWanted(state, request))
    .toSorted((a, b) => b.record.endMs - a.record.endMs);
  for (const { record } of candidates) {
    const tables = nameRestored(record, request).tables.map(({ backedUp }) => backedUp.table);
    if (tables.length === 0) continue;
    const answer = judgeInstant(chain, { tables, toMs: request.toMs, backup: record.id });
    if ('refused' in answer) continue;
    const bytes = answer.wals.reduce((sum, wal) => sum + wal.bytes, 0);
    const { fromMs, wals } = answer;
    const expandedBytes = wals.reduce((sum, wal) => sum + (wal.gzip ? wal.bytes : 0), 0);
    return {
      record,
      schemas: await readSchemasAt(archive, { ticks: chain.ticks, record, toMs: request.toMs }),
      instant: {
        set,
        toMs: request.toMs,
        fromMs,
        wals: wals.length,
        bytes,
        ...(expandedBytes > 0 && { expandedBytes }),
      },
    };
  }
  const newest = candidates.find(({ record }) => record.endMs <= request.toMs) ?? candidates[0];
  const { message, problems } = refuse(wish, { chain, newest });
  const elsewhere = others.map(
    (name) => `\nThe set also has WALs of ${name}: to use them, name a backup of ${name} by its ID.`,
  );
  throw new Failure('restore.instant', message + elsewhere.join(''), {}, { problems });
}

/**
 * Judged again under the lease of the run, since what was planned may have expired before it had one.
 *
 * @returns the WALs that lead there from the backup, and since when they are needed
 * @throws Failure `restore.instant`
 */
export async function requireInstant(
  archive: WalArchive,
  {
    backups,
    toMs,
    ...wanted
  }: { backups: readonly BackupState[]; tables: TableName[]; toMs: number; backup: BackupId },
): Promise<{ fromMs: number; wals: ArchivedWal[] }> {
  const clusterId = (await archive.readArchive())?.clusterId ?? '';
  const chain = await readChain(archive, { clusterId, backups });
  if (chain.damaged.length > 0) throw toDamage(chain);
  const answer = judgeInstant(chain, { ...wanted, toMs });
  if ('refused' in answer) throw toRefusal(toMs, answer);
  return answer;
}

/** A set without an archive is told by name, with those that have one. */
async function readArchiveOf({ request, clusterId, files, rootUri, catalogue, nowMs }: InstantWish) {
  const { backups } = catalogue;
  const named = backups.find(({ record }) => record.id === request.backup)?.record;
  const sets = [...new Set((await listArchives(files, rootUri)).map(toSetName))];
  const set = request.set ?? named?.set ?? (sets.length === 1 ? sets[0] : undefined);
  const known = `Sets with archived WALs: ${sets.join(', ') || 'none'}.`;
  if (set === undefined) throw new Failure('restore.instant', `Name a set with "set". ${known}`);
  const all = await listArchivesOf({ files, rootUri }, set);
  const wantedId = named?.cluster.clusterId ?? chooseSource(backups, { ...request, clusterId });
  const about = all.find((one) => one.clusterId === wantedId) ?? all.at(-1);
  if (!about) throw new Failure('restore.instant', `No WALs are archived for set ${set}. ${known}`);
  if (request.backup === undefined && about.clusterId !== wantedId) {
    const { name } = about.plan.cluster;
    const message = `The archived WALs of set ${set} are of another cluster, ${name}: to use them, name a backup of ${name} by its ID.`;
    throw new Failure('restore.instant', message);
  }
  const archive = createWalArchive({ files, rootUri, set: about.set, nowMs: () => nowMs });
  const others = all.filter((one) => one !== about).map(({ plan }) => plan.cluster.name);
  return { set: about.set, archive, others, chain: await readChain(archive, { clusterId: about.clusterId, backups }) };
}

function isWanted({ record }: BackupState, { backup, set, tags }: RestoreRequest): boolean {
  return (
    (backup === undefined || record.id === backup) &&
    (set === undefined || record.set === set) &&
    Object.entries(tags).every(([key, value]) => record.tags[key] === value)
  );
}

function refuse(
  { request }: InstantWish,
  { chain, newest }: { chain: ReadChain; newest: BackupState | undefined },
): Failure {
  const last = chain.ticks.at(-1)?.tick;
  const tables = newest
    ? nameRestored(newest.record, request).tables.map(({ backedUp }) => backedUp.table)
    : (last?.tables ?? []);
  const answer = judgeInstant(chain, { tables, toMs: request.toMs });
  const refused = 'none of the requested backups can be replayed up to it';
  return toRefusal(request.toMs, 'refused' in answer ? answer : { refused, choices: [] });
}

function toRefusal(toMs: number, { refused, choices }: Extract<InstantAnswer, { refused: string }>): Failure {
  const problems = choices.flatMap(({ table, intervals }) => intervals.map((interval) => toProblem(table, interval)));
  const lines = problems.slice(0, NAMED_INTERVALS).map(({ field, message }) => `- ${field}: ${message}`);
  const offer =
    lines.length === 0
      ? 'No point in time can be restored yet.'
      : ['These times can be restored:', ...lines].join('\n');
  const text = `${toIso(toMs)} cannot be restored: ${refused}. ${offer}`;
  return new Failure('restore.instant', text, {}, { problems: problems.slice(0, NAMED_INTERVALS) });
}

function toProblem(table: TableName, { fromMs, toMs, endsBy }: RestorableInterval): Problem {
  const [from, to] = [fromMs, toMs].map((ms) => new Date(ms).toISOString());
  return { field: table, message: `${from} to ${to} (${endsBy})` };
}

function toDamage({ damaged }: ReadChain): Failure {
  const problems = damaged.slice(0, NAMED_INTERVALS).map(({ path, why }) => ({ field: path, message: why }));
  const message = `${damaged.length} files of the archive cannot be read, so it is unknown what can be replayed. The first one is ${damaged[0]?.path ?? ''}.`;
  return new Failure('backup.damaged', message, {}, { problems });
}
