import type { BootstrapStatus, TablePhase, TableStatus } from '../../workflows/contract/migration/status.ts';
import type { PendingStep } from '../temporal/read-pending.ts';

/** The step that a copy is at says its phase; the run itself hears of its child only when it has ended. */
const PHASE_OF_STEP: Readonly<Record<string, TablePhase>> = {
  takeSnapshot: 'snapshot',
  exportSnapshot: 'export',
  transferStaging: 'transfer',
  importSnapshot: 'import',
  restoreTable: 'restore',
};

/** Table rows with the phase and the bytes of the children that copy them now. */
export function joinTables(
  tables: readonly TableStatus[],
  { pending, children }: { pending: readonly PendingStep[]; children: readonly BootstrapStatus[] },
): TableStatus[] {
  return tables.map((row) => {
    const step = pending.find(({ table, step: name }) => table === row.table && Object.hasOwn(PHASE_OF_STEP, name));
    const child = children.find(({ table, generation }) => table === row.table && generation === row.attempts);
    // A child that ended meanwhile is behind the run, which has taken its answer.
    if (step === undefined || !isBeingCopied(row)) return row;
    const phase = PHASE_OF_STEP[step.step] ?? row.phase;
    const isSame = child?.phase === phase;
    const joined = { ...row, phase, since: isSame ? child.since : row.since };
    const bytes = readBytes(step, child);
    if (bytes === undefined) return joined;
    const { sizeMarginBytes: _ofPlannedSize, ...measured } = joined;
    return { ...measured, ...bytes };
  });
}

/** The run itself knows no other phase of a table whose child runs. */
function isBeingCopied({ phase }: TableStatus): boolean {
  return phase === 'copying';
}

/** Answers nothing before the snapshot is taken, since only the planned size is known until then. */
function readBytes(
  { progress }: PendingStep,
  child: BootstrapStatus | undefined,
): Pick<TableStatus, 'sizeBytes' | 'copiedBytes'> | undefined {
  if (progress?.unit === 'bytes' && progress.total !== undefined)
    return { sizeBytes: progress.total, copiedBytes: progress.done ?? 0 };
  if (child === undefined || child.phase === 'waiting' || child.phase === 'snapshot') return undefined;
  return { sizeBytes: child.sizeBytes, copiedBytes: child.copiedBytes };
}
