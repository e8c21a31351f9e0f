import type { RunId } from '../../../workflows/contract/names.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { decodePathName, encodePathName } from '../../run-record/record-paths.ts';
import { type CatalogueStore, listNames } from './catalogue-store.ts';
import { type LeaseFile, parseLease } from './parse-catalogue.ts';
import { compareNames } from './seal.ts';

/** Exports go side by side; `exclusive` (expiry) is alone in the root (H39). */
export type LeaseMode = 'export' | 'exclusive';

export interface LeaseRequest {
  mode: LeaseMode;
  runId: RunId;
  workflowId: string;
  /** In words, for whoever waits. */
  purpose: string;
  /** Grows with every attempt of the step that acquires (`toTurn`): a later attempt outranks an earlier one. */
  turn: number;
  /** A file or folder that goes when the run does, e.g. its note: what comes after that leaves no lease behind. */
  within?: string;
  /** A run that is refused says by this that it comes next. */
  isNext?: boolean;
  /** Enters after those of the other mode that come next. A restore does not: somebody waits for it. */
  givesWay?: boolean;
}

/** Who is in the root. */
export interface LeaseHolder {
  /**
   * `next` holds nothing. `unknown`: a file that no version we know has written. It is in everybody's way until somebody
   * looks at it.
   */
  mode: LeaseMode | 'next' | 'unknown';
  runId: RunId;
  /** Empty when the file cannot be read. */
  workflowId: string;
  purpose: string;
  /** ISO. */
  since: string;
  path: string;
}

export type LeaseAnswer = { held: true } | { held: false; heldBy: LeaseHolder[] };

/**
 * Who may do what in a backup root. Leases have no time-out: only the run's undo or `clean` releases one.
 *
 * A lease is a file `<mode>~<run>~<turn>.json`. To acquire: (1) list, and give up when another run that excludes this
 * one stands; (2) create the own file; (3) list again; when one stands now, remove the own file and give up. Whoever
 * gives up asks again later. Decisions go by file names alone, which one listing gives at one instant; what a file
 * says is only shown.
 *
 * Why two that exclude each other never both hold: each lists after its own file stands. Of the two files one was
 * created later, and its run's listing comes later still, so it shows the other one, unless that was removed; and
 * nothing removes the file of a holder but its release. Needed of the file system: a listing shows every file whose
 * creation was answered before (HDFS, local, today's object stores). Each acquisition looks for its own file, so a store that
 * does not is noticed. Not needed: that creation is atomic.
 *
 * - Both may see each other and give up. The first look keeps waiters from disturbing each other, and retries come
 *   apart by themselves.
 * - A crash between (2) and (3) leaves a file that nobody holds. The next attempt removes it when it gives up, so two
 *   runs that both crashed there do not wait for each other for ever; when it acquires, the release removes it.
 * - An attempt that its worker has given up, and that wakes late, removes only files of its own or an earlier turn.
 *   The file that a later attempt holds by is of a later turn. What the late one creates blocks others until the
 *   release, or is refused once `within` is gone.
 * - Exports that always overlap would keep an exclusive out for ever, and many exclusives an export. So who waits may leave
 *   a file `next~…` or `next-export~…`, which only keeps out those of the other mode that give way: nothing about who holds
 *   depends on it.
 * - A reply that is lost ends the attempt, so a creation or a removal that is carried out late meets only that turn.
 * - A retry after a lost answer acquires anew. It may be told to wait for a run that is about to give up, and drops
 *   the lease then: no caller was told that it holds. WARNING: so who was told must not acquire again; `requireHeld`.
 */
export interface Leases {
  /** `heldBy` names every run in the way. */
  acquire(request: LeaseRequest): Promise<LeaseAnswer>;
  /** Everything this run holds or has left; idempotent. Who acquires again does so by another `within`. */
  release(runId: RunId): Promise<void>;
  /** One row per run and mode. */
  list(): Promise<LeaseHolder[]>;
  /**
   * @param turn - Of a step of a run that acquires more than once: a lease that is younger is not the one it began under.
   * @throws Failure `root.lease-lost` when somebody has released the run's lease meanwhile.
   */
  requireHeld(runId: RunId, mode: LeaseMode, turn?: number): Promise<void>;
}

/** `turn` of an attempt, from its `operation` (`<workflow>/<run>/<activity>/<attempt>`); activities are numbered in order. */
export function toTurn(operation: string): number {
  const [activity = 0, attempt = 0] = operation.split('/').slice(-2).map(Number);
  return (Number.isSafeInteger(activity) ? activity : 0) * 1_000_000 + (Number.isSafeInteger(attempt) ? attempt : 0);
}

export function createLeases(store: CatalogueStore): Leases {
  return {
    acquire: (request) => acquire(store, request),
    release: (runId) => release(store, runId),
    list: async () => toHolders(store, await listFiles(store)),
    requireHeld: async (runId, mode, turn = Infinity) => {
      const files = await listFiles(store);
      if (files.some((file) => file.runId === runId && file.mode === mode && file.turn <= turn)) return;
      const message = `Run ${runId} no longer holds its lease (${mode}) in ${store.paths.leases}; someone released it.`;
      throw new Failure('root.lease-lost', message);
    },
  };
}

/** How the file begins by which a run says that it comes next. */
const NEXT = { exclusive: 'next', export: 'next-export' } as const satisfies Record<LeaseMode, string>;
type FileKind = LeaseMode | (typeof NEXT)[LeaseMode];

/** What the name of a lease file says. */
interface NamedLease {
  name: string;
  mode: LeaseHolder['mode'];
  /** What a `next` waits for. */
  comesAs?: LeaseMode;
  runId: RunId;
  turn: number;
}

async function acquire(store: CatalogueStore, request: LeaseRequest): Promise<LeaseAnswer> {
  const before = await listFiles(store);
  if (isInTheWay(before, request)) return giveUp(store, request, before);
  await createOwn(store, request, request.mode);
  const after = await listFiles(store);
  if (isInTheWay(after, request)) return giveUp(store, request, after);
  const isOwn = ({ runId, turn, mode }: NamedLease): boolean =>
    runId === request.runId && turn === request.turn && mode === request.mode;
  if (after.some(isOwn)) return { held: true };
  const message = `The lease of run ${request.runId} in ${store.paths.leases} was created, and is not in the list of files there. Someone removed it, or this storage lists new files late: then it cannot hold backups.`;
  throw new Failure('step.not-converged', message);
}

async function createOwn(store: CatalogueStore, request: LeaseRequest, kind: FileKind): Promise<void> {
  const { runId, workflowId, purpose, turn, within } = request;
  const path = `${store.paths.leases}/${kind}~${encodePathName(runId)}~${turn}.json`;
  const content: LeaseFile = { workflowId, purpose, at: store.nowIso() };
  await store.files.create(path, JSON.stringify(content), { within });
}

function findInTheWay(files: NamedLease[], { mode, runId, givesWay }: LeaseRequest): NamedLease[] {
  const excludes = (file: NamedLease): boolean =>
    file.mode === 'next' ? givesWay === true && file.comesAs !== mode : mode === 'exclusive' || file.mode !== 'export';
  return files.filter((file) => file.runId !== runId && excludes(file));
}

const isInTheWay = (files: NamedLease[], request: LeaseRequest): boolean => findInTheWay(files, request).length > 0;

/** Removes first: who is named may be waiting for just that. */
async function giveUp(store: CatalogueStore, request: LeaseRequest, files: NamedLease[]): Promise<LeaseAnswer> {
  const own = files.filter(({ runId, turn }) => runId === request.runId && turn <= request.turn);
  const next = request.isNext === true ? own.find(({ mode }) => mode === 'next') : undefined;
  await removeAll(
    store,
    own.filter((file) => file !== next),
  );
  if (request.isNext === true && next === undefined) await createOwn(store, request, NEXT[request.mode]);
  return { held: false, heldBy: await toHolders(store, findInTheWay(files, request)) };
}

async function release(store: CatalogueStore, own: RunId): Promise<void> {
  const files = await listFiles(store);
  await removeAll(
    store,
    files.filter(({ runId }) => runId === own),
  );
}

async function removeAll(store: CatalogueStore, files: NamedLease[]): Promise<void> {
  for (const { name } of files) await store.files.remove(`${store.paths.leases}/${name}`);
}

async function listFiles(store: CatalogueStore): Promise<NamedLease[]> {
  return (await listNames(store, store.paths.leases)).map(parseName);
}

function parseName(name: string): NamedLease {
  const [, kind, runId, turn] = /^(export|exclusive|next|next-export)~(.+)~(\d+)\.json$/.exec(name) ?? [];
  if (kind === undefined || runId === undefined) return { name, mode: 'unknown', runId: '', turn: 0 };
  const own = { name, runId: decodePathName(runId), turn: Number(turn) };
  if (kind === NEXT.exclusive) return { ...own, mode: 'next', comesAs: 'exclusive' };
  if (kind === NEXT.export) return { ...own, mode: 'next', comesAs: 'export' };
  return { ...own, mode: kind as LeaseMode };
}

async function toHolders(store: CatalogueStore, files: NamedLease[]): Promise<LeaseHolder[]> {
  const holders = await Promise.all(files.map((file) => readHolder(store, file)));
  const oldestFirst = holders.toSorted((a, b) => compareNames(a.since, b.since));
  const keyOf = ({ mode, runId, path }: LeaseHolder): string => (mode === 'unknown' ? path : `${mode}~${runId}`);
  const keys = oldestFirst.map(keyOf);
  return oldestFirst.filter((_, index) => keys.indexOf(keys[index]!) === index);
}

async function readHolder(store: CatalogueStore, { name, mode, runId }: NamedLease): Promise<LeaseHolder> {
  const path = `${store.paths.leases}/${name}`;
  const text = await store.files.read(path);
  const parsed = text === undefined ? undefined : parseLease(text);
  const said = parsed && 'value' in parsed ? parsed.value : { workflowId: '', purpose: '', at: '' };
  return { mode, runId, workflowId: said.workflowId, purpose: said.purpose, since: said.at, path };
}
