import type { RestorableInterval } from '../../../workflows/contract/backup/archive.ts';
import type { PlannedInstant } from '../../../workflows/contract/backup/plans.ts';
import type { BackupId, BackupOutline, BackupRecord, Catalogue } from '../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../workflows/contract/backup/requests.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { Problem } from '../../../workflows/contract/failures.ts';
import { chooseSource } from '../catalogue/choose-backup.ts';
import { listWanted, pickEach, type TableChoice, type WantedTables } from '../catalogue/choose-for-tables.ts';
import type { RootCatalogue } from '../catalogue/create-catalogue.ts';
import { listHeld } from '../catalogue/set-tables.ts';
import { createWalArchive, listArchives, type WalArchive } from '../catalogue/wal-archive.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileStore } from '../../hbase/cluster.ts';
import { listArchivesOf, toSetName } from './name-archive.ts';
import { findBase, hasWrites, type InstantAnswer, judgeInstant, type WantedInstant } from './wal-chain.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import { readSchemasAt, type SchemaAtInstant } from './schema-at-instant.ts';
import { type ReadChain, readChain, readIndexed, requireNoDamage } from './read-chain.ts';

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
  instant: Omit<PlannedInstant, 'namespace'>;
  /** Takes the full record of a chosen backup, and returns the schemas by table name. */
  readSchemas(this: void, record: BackupRecord): Promise<Map<TableName, SchemaAtInstant>>;
}

/** The refusal of an instant that is after the archive's last tick. */
export class BeyondArchive extends Failure {
  readonly beyond: { set: string; root: string; clusterId: string; toMs: number; coveredToMs: number };

  constructor({ message, problems }: Failure, beyond: BeyondArchive['beyond']) {
    const hint = `\nUnless the archive was stopped, its next run adds the later writes: temporal-hbase backup schedule run ${toShellWord(beyond.set)} --only archive --wait`;
    super('restore.instant', message + hint, {}, { problems });
    this.beyond = beyond;
  }
}

/** The maximum number of intervals that a failure lists. */
const NAMED_INTERVALS = 20;

/**
 * Chooses the backups onto which WALs are replayed: for each table, one for which the archive has every WAL from the
 * backup's start up to the instant. A backup that serves all tables is preferred, since each further one means another
 * pass over the WALs.
 *
 * @throws Failure `restore.instant` with the reason. Its `problems` list every interval that can be restored.
 */
export async function chooseInstant(wish: InstantWish): Promise<TableChoice & ChosenInstant> {
  const { request } = wish;
  const { toMs } = request;
  const { set, archive, chain, others, clusterId } = await readArchiveOf(wish);
  requireNoDamage(chain);
  const candidates = wish.catalogue.backups
    .filter((state) => state.record.adopted !== true && isWanted(state, request))
    .filter(({ record }) => record.cluster.clusterId === clusterId)
    .toSorted((a, b) => b.record.endMs - a.record.endMs);
  const before = candidates.filter(({ record }) => record.endMs <= toMs);
  const tables = listAsked(request, {
    set: toSetName(set),
    backups: before.length > 0 ? before : candidates.slice(-1),
  });
  const coveredToMs = chain.ticks.at(-1)?.tick.coveredToMs ?? Infinity;
  if (toMs > coveredToMs) {
    const beyond = { set: toSetName(set), root: request.root, clusterId, toMs, coveredToMs };
    throw new BeyondArchive(refuse({ chain, toMs, others }, tables.wanted), beyond);
  }
  const findFromMs = ({ record }: BackupOutline, names: readonly TableName[]): number | undefined =>
    findBase(chain, { tables: names, toMs, backup: record.id })?.walsFromMs;
  const findFor = (names: readonly TableName[]): BackupOutline | undefined =>
    before.find((state) => findFromMs(state, names) !== undefined);
  const common = findFor(tables.wanted.filter((table) => findFor([table]) !== undefined));
  const choice = pickEach(tables, request, {
    findBackup: (table) => findFor([table]) && (common ?? findFor([table])),
    explain: (table) => explainTables({ chain, toMs }, [table]).refused,
    refuse: (unmet) =>
      refuse({ chain, toMs, others }, [...new Set([...tables.wanted, ...unmet.filter((name) => !name.includes('*'))])]),
  });
  if (request.backup !== undefined && choice.lacking.length > 0) throw refuse({ chain, toMs, others }, tables.wanted);
  const fromMs = Math.min(...[...choice.chosen].flatMap(([table, state]) => findFromMs(state, [table]) ?? []));
  return {
    ...choice,
    readSchemas: (whole) => readSchemasAt(archive, { ticks: chain.ticks, record: whole, toMs }),
    instant: { set, toMs, fromMs, ...(await measureWals(archive, chain, { fromMs, toMs })) },
  };
}

/** Without `tables`, a request means those of the named backup, or those that the set had at the instant. */
function listAsked(
  request: RestoreRequest,
  { set, backups }: { set: string; backups: readonly BackupOutline[] },
): WantedTables {
  const isOfSet = request.backup === undefined && request.tables.length === 0;
  const asked = listWanted(
    backups.filter(({ record }) => !isOfSet || record.set === set),
    { ...request, set },
  );
  if (request.backup === undefined) return asked;
  const held = backups.flatMap(({ record }) => listHeld(record));
  return { wanted: asked.wanted.filter((table) => held.includes(table)), others: [] };
}

async function measureWals(
  archive: WalArchive,
  chain: ReadChain,
  times: { fromMs: number; toMs: number },
): Promise<Pick<PlannedInstant, 'wals' | 'bytes'>> {
  const total = { wals: 0, bytes: 0 };
  for await (const { wals } of readIndexed(archive, chain, (group) => hasWrites(group, times))) {
    for (const { bytes } of wals.filter((wal) => hasWrites(wal, times))) {
      total.wals += 1;
      total.bytes += bytes;
    }
  }
  return total;
}

/**
 * Checks the restore point again, once the run holds its lease. Between the plan and the lease, nothing has kept an
 * expiry from deleting the WALs that the plan relies on.
 *
 * @returns the time from which WALs are needed, and the chain that was checked
 * @throws Failure `restore.instant`
 */
export async function requireInstant(
  archive: WalArchive,
  catalogue: RootCatalogue,
  wanted: WantedInstant & { backup: BackupId },
): Promise<{ fromMs: number; chain: ReadChain }> {
  const [about, { backups }] = await Promise.all([archive.readArchive(), catalogue.readOutlines([wanted.backup])]);
  const chain = await readChain(archive, { clusterId: about?.clusterId ?? '', backups });
  requireNoDamage(chain);
  const answer = judgeInstant(chain, wanted);
  if ('refused' in answer) throw toRefusal(wanted.toMs, answer);
  return { fromMs: answer.fromMs, chain };
}

/** If the set has no archive, the failure lists the sets that have one. */
async function readArchiveOf({ request, clusterId, files, rootUri, catalogue, nowMs }: InstantWish) {
  const { backups } = catalogue;
  const named = backups.find(({ record }) => record.id === request.backup)?.record;
  const sets = [...new Set((await listArchives(files, rootUri)).map(toSetName))];
  const set = request.set ?? named?.set ?? (sets.length === 1 ? sets[0] : undefined);
  const known = `Sets with archived WALs: ${sets.join(', ') || 'none'}.`;
  if (set === undefined) throw new Failure('restore.instant', `Name a set with "set" (--set). ${known}`);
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
  const chain = await readChain(archive, { clusterId: about.clusterId, backups });
  return { set: about.set, clusterId: about.clusterId, archive, others, chain };
}

function isWanted({ record }: BackupOutline, { backup, set, tags }: RestoreRequest): boolean {
  return (
    (backup === undefined || record.id === backup) &&
    (set === undefined || record.set === set) &&
    Object.entries(tags).every(([key, value]) => record.tags[key] === value)
  );
}

type Refused = Extract<InstantAnswer, { refused: string }>;

function explainTables({ chain, toMs }: { chain: ReadChain; toMs: number }, tables: readonly TableName[]): Refused {
  const answer = judgeInstant(chain, { tables, toMs });
  return 'refused' in answer
    ? answer
    : { refused: 'none of the requested backups can be replayed up to it', choices: [] };
}

function refuse(
  { others, ...asked }: { chain: ReadChain; toMs: number; others: string[] },
  wanted: TableName[],
): Failure {
  const tables = wanted.length > 0 ? wanted : (asked.chain.ticks.at(-1)?.tick.tables ?? []);
  const { message, problems } = toRefusal(asked.toMs, explainTables(asked, tables));
  const elsewhere = others.map(
    (name) => `\nThe set also has WALs of ${name}: to use them, name a backup of ${name} by its ID.`,
  );
  return new Failure('restore.instant', message + elsewhere.join(''), {}, { problems });
}

function toRefusal(toMs: number, { refused, choices }: Refused): Failure {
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
