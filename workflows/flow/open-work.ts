import type { NoteKind } from '../contract/notes.ts';
import type { MigrationStepName, StepName } from '../contract/both/steps.ts';
import { toIso } from '../contract/quantities.ts';
import { isUnanswered } from './workflow-failure.ts';

/** What was begun and has not ended: the one who stops a run must know what may still act. */
export interface OpenWork {
  readonly what: string;
  readonly sinceMs: number;
  /** Kinds of notes that it may still write, and things behind them that it may still make. */
  readonly makes: readonly NoteKind[] | 'anything';
}

/** What each step can create and leave behind. Empty for steps that only look, or that their cutover attempt undoes. */
const MAKES = {
  checkInput: [],
  describePlan: [],
  checkClusters: [],
  listRuns: [],
  settleNotes: [],
  auditLeaks: [],
  closeRun: [],
  sendAlert: [],
  planCompare: [],
  openCompare: [],
  comparePair: ['job'],
  planMigration: [],
  claimRun: 'anything',
  readMarks: [],
  readQuietHours: [],
  createMarkerTable: ['marker-table'],
  addPeer: ['peer'],
  waitForPeerQueues: [],
  setPeerTables: ['peer'],
  setPeerBandwidth: ['peer'],
  enablePeer: ['peer'],
  disablePeer: ['peer'],
  waitForCatchUp: [],
  setReplicationScope: ['scope'],
  takeSnapshot: ['snapshot'],
  exportSnapshot: ['job', 'snapshot', 'staging', 'imported-snapshot'],
  transferStaging: ['job', 'staging'],
  importSnapshot: ['job', 'imported-snapshot'],
  restoreTable: ['target-table', 'namespace', 'imported-snapshot', 'purge-hold'],
  compareTable: ['job'],
  openProofWindow: ['wal-holder'],
  compareTouchedRows: [],
  closeProofWindow: ['wal-holder'],
  mintRetry: ['snapshot'],
  sealEvidence: [],
  watchRun: [],
  predictCutover: [],
  checkClientSwitch: [],
  warmFenceGuard: ['guard'],
  startFenceGuard: ['guard'],
  stopFenceGuard: [],
  fenceTables: [],
  disableTables: [],
  unfenceTables: [],
  proveDrained: [],
  waitForClocks: [],
  compareInsideFence: [],
  setMark: [],
  openTarget: [],
  switchClients: [],
  liftFence: [],
} as const satisfies Record<MigrationStepName, OpenWork['makes']>;

/** A table's child does all of it. */
export const COPY_MAKES: OpenWork['makes'] = [
  ...MAKES.takeSnapshot,
  ...MAKES.exportSnapshot,
  ...MAKES.transferStaging,
  ...MAKES.importSnapshot,
  ...MAKES.restoreTable,
];

const open = new Set<OpenWork>();
/** What was given up without a word from its worker, and when no agent begins anything any more that it had asked for. */
const lost = new Map<OpenWork, number>();
/** An agent refuses a change that it has not begun by then (H27): `DEFAULT_VALIDITY_MS` of the activities. */
export const VALIDITY_MS = 30_000;
/** No worker is taken for lost sooner: the heartbeat time-out of every step. */
const SOONEST_LOSS_MS = 4_000;
/** Called after each change. `onOpenWork` sets it. */
let onChange: () => void = () => undefined;

export function whileOpen<T>(work: Pick<OpenWork, 'what' | 'makes'>, promise: Promise<T>): Promise<T> {
  const noted = { ...work, sinceMs: Date.now() };
  const ended = (): void => {
    if (open.delete(noted)) onChange();
  };
  open.add(noted);
  // Beside the caller's own `then`, so that the order of what follows stays as it was.
  promise.then(ended, (error: unknown) => {
    const nowMs = Date.now();
    if (isUnanswered(error) && nowMs - noted.sinceMs >= SOONEST_LOSS_MS) lost.set(noted, nowMs + VALIDITY_MS);
    ended();
  });
  return promise;
}

/** How long a cluster may still begin what a lost worker had asked for: a look before that may find nothing to undo. */
export function mayBeginForMs(kinds?: readonly NoteKind[]): number {
  const ends = [...lost].flatMap(([work, untilMs]) => (mayMake(work, kinds) ? untilMs : []));
  return Math.max(0, ...ends.map((untilMs) => untilMs - Date.now()));
}

export function stepMakes(name: StepName): OpenWork['makes'] {
  const makes: Partial<Record<StepName, OpenWork['makes']>> = MAKES;
  return makes[name] ?? [];
}

export function listOpenWork(kinds?: readonly NoteKind[]): OpenWork[] {
  return [...open].filter((work) => mayMake(work, kinds));
}

function mayMake({ makes }: OpenWork, kinds: readonly NoteKind[] | undefined): boolean {
  return kinds === undefined || makes === 'anything' || makes.some((kind) => kinds.includes(kind));
}

export function onOpenWork(tell: () => void): void {
  onChange = tell;
}

export function describeOpenWork(work: readonly OpenWork[]): string {
  return work.map(({ what, sinceMs }) => `${what} (since ${toIso(sinceMs)})`).join('; ');
}
