import type { Run } from './run.ts';

/**
 * Adds the finished cutover, rollback or failover to `status.moves`, and clears its fields in the status. Call this
 * before the workflow goes on with a run in the other direction.
 */
export function startNextMove({ tracker, requests }: Run): void {
  const { runId, source, target, cutovers, failover, tables, leftBehind, moves = [] } = tracker.status;
  const backupSets = tracker.status.findings.filter(({ code }) => code === 'backup.set');
  // A run that goes back and forth has the same warnings again and again.
  const known = new Set(moves.flatMap((move) => move.warnings ?? []).map(({ message }) => message));
  const warnings = tracker.status.findings.filter(({ level, message }) => level === 'warn' && !known.has(message));
  tracker.update({
    moves: [
      ...moves.map((move) => ({ ...move, tables: [] })),
      {
        runId,
        source,
        target,
        cutovers,
        failover,
        tables,
        leftBehind,
        ...(backupSets.length > 0 && { backupSets }),
        ...(warnings.length > 0 && { warnings }),
      },
    ],
    leftBehind: undefined,
    cutovers: [],
    blockers: [],
    standing: undefined,
    failover: undefined,
    evidenceDigest: undefined,
    approvalExpiresAt: undefined,
    pauseForecast: undefined,
    backlog: undefined,
    heldWals: undefined,
    leaks: undefined,
  });
  requests.forgetRun();
}
