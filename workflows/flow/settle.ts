import { withCheckedCommand } from '../contract/kept.ts';
import type { RunId } from '../contract/names.ts';
import {
  type CleanReport,
  type NoteKind,
  NOTE_KINDS,
  type AuditResult,
  type SettleNotesInput,
} from '../contract/notes.ts';
import type { HeldStepOptions } from './held-steps.ts';
import { step } from './step-proxies.ts';
import { describePlace, failWith, isStopped, toCause } from './workflow-failure.ts';
import { type Outcome, type RunRef, type Side, sidesOf } from '../contract/run.ts';

/**
 * A note in the run record describes one change, and settling it undoes or completes that change. This is the order in
 * which the kinds of notes are settled, for each outcome (H20). In an undo, the fence is lifted first, then the source
 * stops retaining WALs, and then created objects are removed. Jobs end before their files are removed. On completion,
 * the fence, the target's tables and their namespaces stay. Kinds with the same number are independent, and are settled
 * concurrently.
 */
const TURNS: Record<Exclude<NoteKind, 'hold'>, Record<Outcome, number>> = {
  fence: { undone: 1, completed: 5 },
  guard: { undone: 2, completed: 4 },
  peer: { undone: 3, completed: 1 },
  'wal-holder': { undone: 3, completed: 1 },
  scope: { undone: 4, completed: 2 },
  job: { undone: 4, completed: 4 },
  'restored-table': { undone: 5, completed: 5 },
  scratch: { undone: 5, completed: 2 },
  snapshot: { undone: 6, completed: 2 },
  'imported-snapshot': { undone: 6, completed: 3 },
  staging: { undone: 6, completed: 3 },
  'root-export': { undone: 6, completed: 3 },
  'root-scratch': { undone: 6, completed: 3 },
  'root-lease': { undone: 7, completed: 4 },
  'purge-hold': { undone: 8, completed: 3 },
  'target-table': { undone: 9, completed: 5 },
  namespace: { undone: 10, completed: 5 },
  'marker-table': { undone: 10, completed: 4 },
};

function toTurns(outcome: Outcome): NoteKind[][] {
  // The fence `hold` has a run record of its own, which remove-hold.ts settles.
  const kinds = NOTE_KINDS.filter((kind) => kind !== 'hold');
  const turns = new Set(kinds.map((kind) => TURNS[kind][outcome]));
  const inOrder = [...turns].toSorted((a, b) => a - b);
  return inOrder.map((turn) => kinds.filter((kind) => TURNS[kind][outcome] === turn));
}

/** The kinds of notes that only operations write. */
const OPERATION_KINDS: ReadonlySet<NoteKind> = new Set<NoteKind>([
  'restored-table',
  'scratch',
  'root-export',
  'root-scratch',
  'root-lease',
]);

function isOf({ source, target }: RunRef, kind: NoteKind, isOperation: boolean): boolean {
  return source === target || isOperation || !OPERATION_KINDS.has(kind);
}

export interface SettleOptions {
  outcome: Outcome;
  dropTargetTables?: boolean;
  dryRun?: boolean;
  /**
   * The ID of another run that has proofs for the same tables. Settling changes table descriptors, which must not
   * invalidate those proofs.
   */
  provenBy?: RunId | undefined;
  isUnusedWayBack?: SettleNotesInput['isUnusedWayBack'];
  /** The run is an operation, so it may have notes of `OPERATION_KINDS` on both clusters. */
  isOperation?: boolean;
  /** The target is already known to be unreachable, so only the source is settled. */
  isTargetAway?: boolean;
  /** If this returns false, nothing more is settled. */
  mayGoOn?: (kinds: readonly NoteKind[]) => Promise<boolean>;
}

export interface SettledRun {
  settled: CleanReport['settled'];
  residues: CleanReport['residues'];
  /** What could not be settled. Everything else was settled anyway. */
  failures: string[];
}

/**
 * Undoes or completes every change that the run record lists, on both clusters. If one kind of note fails, the other
 * kinds are still settled.
 */
export async function settleAll(
  run: RunRef,
  { mayGoOn, isOperation = false, isTargetAway = false, ...options }: SettleOptions,
): Promise<SettledRun> {
  const total: SettledRun = { settled: [], residues: [], failures: [] };
  const settle: SettleOne = (kind, side, onHeld) => settleSide(run, { ...options, kind, side, onHeld }, total);
  const late: NoteKind[] = [];
  let held: HeldUndo | undefined;
  for (const kinds of toTurns(options.outcome)) {
    const own = kinds.filter((kind) => isOf(run, kind, isOperation));
    if (mayGoOn !== undefined && !(await mayGoOn(own))) break;
    if (isTargetAway || held !== undefined) {
      late.push(...own);
      await Promise.all(own.map((kind) => settle(kind, 'source')));
    } else held = await settleTurn(own, { settle, sides: sidesOf(run), isUndone: options.outcome === 'undone' });
  }
  await held?.ended;
  if (!isTargetAway) for (const kind of late) await settle(kind, 'target');
  return total;
}

/**
 * The part of an undo that is still waiting for the target. The promise is wrapped in an object so that an async
 * function can return it. A bare promise would be awaited together with the function's own.
 */
type HeldUndo = { ended: Promise<unknown> };
type SettleOne = (kind: NoteKind, side: Side, onHeld?: () => void) => Promise<void>;

/**
 * Settles the kinds of notes that share a number in `TURNS`, on both clusters. If the target does not answer during an
 * undo, this returns the target's pending work instead of waiting for it. The source's undo must not wait for the
 * target, since the source retains every WAL until its peers are removed (H13).
 */
async function settleTurn(
  kinds: readonly NoteKind[],
  { settle, sides, isUndone }: { settle: SettleOne; sides: readonly Side[]; isUndone: boolean },
): Promise<HeldUndo | undefined> {
  const { promise: isHeld, resolve } = Promise.withResolvers<void>();
  const onHeld = isUndone ? resolve : undefined;
  const work = kinds.flatMap((kind) =>
    sides.map((side) => ({ side, ended: settle(kind, side, side === 'target' ? onHeld : undefined) })),
  );
  const all = Promise.all(work.map(({ ended }) => ended));
  const ofSource = work.flatMap(({ side, ended }) => (side === 'source' ? ended : []));
  const goAhead = isHeld.then(() => Promise.all(ofSource)).then(() => ({ ended: all }));
  return Promise.race([all.then(() => undefined), goAhead]);
}

/** Audits the clusters for leaks, and closes the record only if there are none. Otherwise `clean` needs the record. */
export async function auditAndClose(run: RunRef, outcome: Outcome): Promise<AuditResult> {
  const audit = await step('auditLeaks', { run, outcome }, { summary: 'look for anything that was left' });
  if (audit.leaks.length === 0) {
    await step('closeRun', { run, outcome }, { summary: `close the record of run ${run.runId}` });
  }
  return { ...audit, residues: audit.residues.map((residue) => withCheckedCommand(run.runId, residue)) };
}

/** Cleans up a read-only run. It can have left only its jobs, its snapshots, and the clones of moved tables. */
export async function closeReading(run: RunRef, { hasSnapshots = false, hasClones = false } = {}): Promise<void> {
  for (const side of sidesOf(run))
    await step(
      'settleNotes',
      { run, side, kind: 'job', outcome: 'completed' },
      { summary: `remove the jobs of ${run[side]}` },
    );
  for (const side of hasClones ? sidesOf(run) : [])
    await step(
      'settleNotes',
      { run, side, kind: 'scratch', outcome: 'completed' },
      { summary: `drop the clones of ${run[side]}` },
    );
  for (const side of hasSnapshots ? sidesOf(run) : [])
    await step(
      'settleNotes',
      { run, side, kind: 'snapshot', outcome: 'completed' },
      { summary: `delete the snapshots of ${run[side]}` },
    );
  await step('closeRun', { run, outcome: 'completed' }, { summary: `close the record of run ${run.runId}` });
}

/** Returns the failure that lists a run's leaks. The record is kept for `clean`. */
export function toLeaksFailure(runId: RunId, { leaks, failures }: { leaks: string[]; failures: string[] }): Error {
  const causes = failures.length === 0 ? '' : ` Not settled: ${failures.join('; ')}.`;
  return failWith('run.leaks', `Run ${runId} left: ${leaks.join('; ')}.${causes}`);
}

/** Removes duplicates, since both the audit and the settling report what a run leaves behind on purpose. */
export function uniqueResidues(residues: CleanReport['residues']): CleanReport['residues'] {
  return [...new Map(residues.map((row) => [`${row.cluster} ${row.what} ${row.command}`, row])).values()];
}

type SideOptions = Omit<SettleOptions, 'mayGoOn' | 'isOperation' | 'isTargetAway'> &
  Pick<HeldStepOptions, 'onHeld'> & { kind: NoteKind; side: Side };

async function settleSide(run: RunRef, { onHeld, ...options }: SideOptions, total: SettledRun): Promise<void> {
  const { kind, side, outcome } = options;
  const cluster = run[side];
  const summary = `${outcome === 'undone' ? 'undo' : 'complete'} ${kind} on ${cluster}`;
  try {
    const { settled, kept } = await step('settleNotes', { run, ...options }, { summary, onHeld });
    for (const row of settled) total.settled.push({ cluster, kind, ...row });
    for (const { subject, why, command } of kept)
      total.residues.push(withCheckedCommand(run.runId, { cluster, what: `${kind} ${subject}: ${why}`, command }));
  } catch (error) {
    if (isStopped(error)) throw error;
    const cause = toCause(error);
    const place = describePlace({ ...cause, message: `${cluster} ${cause.message}` });
    total.failures.push(`${kind} on ${cluster}${place}: ${cause.code}: ${cause.message}`);
  }
}
