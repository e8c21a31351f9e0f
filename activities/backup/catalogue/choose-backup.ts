import { type ClusterName, isExclusion, matchesTable, type TableName } from '../../../workflows/contract/names.ts';
import type { BackupId, BackupOutline, Catalogue } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { compareNames } from './seal.ts';
import { findDoubt, listHeld } from './set-tables.ts';

/** The criteria for choosing a backup. All that are given must match. */
export interface BackupWish {
  /** Exactly this backup, even if it is partial or its last drill found differences. */
  backup?: BackupId;
  /** Accept a backup that was found damaged. The caller checks its files itself. */
  evenDamaged?: boolean;
  /** A cluster ID. If that cluster has matching backups, only those are considered. */
  clusterId?: string;
  set?: string;
  tags?: Record<string, string>;
  /** Table names and patterns, each of which must match a table of the backup. */
  tables?: string[];
}

export interface BackupChoice {
  id: BackupId;
  set: string;
  cluster: ClusterName;
  /** An ISO time. */
  finishedAt: string;
  /** Why the backup does not match; absent if it can be used. */
  unfit?: string;
}

interface NoBackup {
  why: string;
  choices: BackupChoice[];
}

export type ChosenBackup = { chosen: BackupOutline } | NoBackup;

/** The maximum number of choices that a failure lists. */
const NAMED_CHOICES = 10;

/**
 * Picks a backup by ID, or else the newest one that has all requested tables undamaged, ordered by `endMs`.
 * If none matches, `choices` lists all backups, newest first, each with the reason against it.
 */
export function chooseBackup(catalogue: Catalogue, asked: BackupWish): ChosenBackup {
  const wish = { ...asked, clusterId: chooseSource(catalogue.backups, asked) };
  const chosen = catalogue.backups.toSorted(compareEnds).findLast((state) => findObstacle(state, wish) === undefined);
  return chosen ? { chosen } : listChoices(catalogue, wish);
}

function listChoices({ backups, damaged }: Catalogue, wish: BackupWish): NoBackup {
  const newestFirst = backups.toSorted(compareEnds).toReversed();
  const general = wish.backup === undefined ? wish : withoutId(wish);
  return { why: explain(newestFirst, wish, damaged), choices: newestFirst.map((state) => toChoice(state, general)) };
}

/**
 * Returns the ID of the cluster from whose backups to choose. That is the requested cluster, unless it has no matching
 * backup and exactly one other cluster has some. If several other clusters have matching backups, none of them is
 * chosen, since their tables may have the same names and different data. The user must then name a backup.
 */
export function chooseSource(backups: readonly BackupOutline[], wish: BackupWish): string | undefined {
  const { clusterId, ...anywhere } = wish;
  const fitting = backups.filter((state) => isOfWish(state, anywhere));
  const sources = new Set(
    [...Map.groupBy(fitting, ({ record }) => record.cluster.clusterId)]
      .filter(([, own]) => findUnmatched(own, wish) === undefined)
      .map(([id]) => id),
  );
  return clusterId === undefined || sources.has(clusterId) || sources.size > 1 ? clusterId : [...sources][0];
}

/**
 * Like `chooseBackup`, but throws if no backup matches. The failure's problems list the backups of the root.
 *
 * @throws Failure `backup.unknown`, or `backup.damaged` if the backup that was requested by ID is damaged.
 */
export function requireBackup(catalogue: Catalogue, wish: BackupWish): BackupOutline {
  const answer = chooseBackup(catalogue, wish);
  if ('chosen' in answer) return answer.chosen;
  throw toFailure(answer, isNamedDamaged(catalogue, wish));
}

/** @param wish has the `clusterId` that `chooseSource` has returned. */
export function toNoBackup(catalogue: Catalogue, wish: BackupWish): Failure {
  return toFailure(listChoices(catalogue, wish), isNamedDamaged(catalogue, wish));
}

function toFailure(answer: NoBackup, isDamaged: boolean): Failure {
  const problems = answer.choices.slice(0, NAMED_CHOICES).map(({ id, set, cluster, finishedAt, unfit }) => ({
    field: id,
    message: `set ${set} of ${cluster}, finished ${finishedAt}: ${unfit ?? 'can be used'}`,
  }));
  return new Failure(isDamaged ? 'backup.damaged' : 'backup.unknown', offer(answer), {}, { problems });
}

export function compareEnds({ record: a }: BackupOutline, { record: b }: BackupOutline): number {
  return a.endMs - b.endMs || compareNames(a.finishedAt, b.finishedAt) || compareNames(a.id, b.id);
}

function withoutId({ backup: _backup, ...rest }: BackupWish): BackupWish {
  return rest;
}

/** Why a backup does not fit; undefined when it does. */
function findObstacle(state: BackupOutline, wish: BackupWish): string | undefined {
  const { record } = state;
  if (wish.backup !== undefined && record.id !== wish.backup) return 'not the backup that was named';
  return findUnsound(state, wish) ?? findOther(state, wish) ?? findLacking(state, wish);
}

function findUnsound(state: BackupOutline, wish: BackupWish): string | undefined {
  const { expiringSince, partial, record } = state;
  if (expiringSince !== undefined) return `expiring since ${expiringSince}`;
  if (wish.evenDamaged === true) return undefined;
  const judged = wish.backup === undefined ? state : { ...state, lastDrill: undefined };
  const asked = listHeld(record).filter((table) => isAsked(table, wish));
  const [doubt] = asked.flatMap((table) => findDoubt(judged, table) ?? []);
  if (doubt !== undefined || wish.backup !== undefined) return doubt;
  const lacking = partial ? record.failed.filter(({ table }) => isAsked(table, wish)) : [];
  return lacking.length > 0 ? `partial: without ${lacking.map(({ table }) => table).join(', ')}` : undefined;
}

/** Whether the table was requested. A partial backup is still usable if it lacks only other tables. */
function isAsked(table: TableName, { tables = [] }: BackupWish): boolean {
  const wanted = tables.filter((pattern) => !isExclusion(pattern));
  return wanted.length === 0 || wanted.some((pattern) => matchesTable(pattern, table) || matchesTable(table, pattern));
}

/** Whether the backup is of the wish's cluster and set, and has its tags. */
export function isOfWish(state: BackupOutline, wish: BackupWish): boolean {
  return findOther(state, wish) === undefined;
}

function findOther({ record }: BackupOutline, { backup, clusterId, set, tags = {} }: BackupWish): string | undefined {
  if (backup === undefined && clusterId !== undefined && record.cluster.clusterId !== clusterId)
    return `of another cluster, ${record.cluster.name}: to take it, name its ID`;
  if (set !== undefined && record.set !== set) return `of set ${record.set}`;
  const tag = Object.entries(tags).find(([key, value]) => record.tags[key] !== value);
  return tag && `without tag ${tag.join('=')}`;
}

function findLacking(state: BackupOutline, wish: BackupWish): string | undefined {
  const pattern = findUnmatched([state], wish);
  return pattern && `without a table ${pattern}`;
}

function findUnmatched(backups: readonly BackupOutline[], { tables = [] }: BackupWish): string | undefined {
  const isHeld = (pattern: string): boolean =>
    backups.some(({ record }) => record.tables.some(({ table }) => matchesTable(pattern, table)));
  return tables.find((pattern) => !isExclusion(pattern) && !isHeld(pattern));
}

function explain(backups: BackupOutline[], wish: BackupWish, damaged: Catalogue['damaged']): string {
  if (wish.backup === undefined) return `There is no complete, undamaged backup${describe(wish)}`;
  const torn = damaged.find(({ id }) => id === wish.backup);
  const named = backups.find(({ record }) => record.id === wish.backup);
  const obstacle = named ? findObstacle(named, wish) : torn && `damaged: ${torn.path}: ${torn.why}`;
  return obstacle ? `Backup ${wish.backup} is ${obstacle}` : `There is no backup ${wish.backup}`;
}

function describe({ set, tags = {}, tables = [] }: BackupWish): string {
  const parts = [
    ...(set === undefined ? [] : [`of set ${set}`]),
    ...Object.entries(tags).map(([key, value]) => `with tag ${key}=${value}`),
    ...tables.map((table) => `with a table ${table}`),
  ];
  return parts.length === 0 ? '' : ` ${parts.join(', ')}`;
}

function toChoice(state: BackupOutline, wish: BackupWish): BackupChoice {
  const { id, set, cluster, finishedAt } = state.record;
  return { id, set, cluster: cluster.name, finishedAt, unfit: findObstacle(state, wish) };
}

function isNamedDamaged({ backups, damaged }: Catalogue, { backup }: BackupWish): boolean {
  const state = backups.find(({ record }) => record.id === backup);
  return state ? state.damaged.length > 0 : damaged.some(({ id }) => id === backup);
}

function offer({ why, choices }: NoBackup): string {
  const newest = choices.find(({ unfit }) => unfit === undefined);
  if (newest) return `${why}. The newest undamaged backup is ${newest.id} (set ${newest.set}).`;
  return choices.length === 0 ? `${why}: the root has none.` : `${why}.`;
}
