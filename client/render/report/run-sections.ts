import { describeCompared } from '../../../workflows/contract/comparing/compare-tables.ts';
import type { CompareStatus } from '../../../workflows/contract/comparing/compare-tables.ts';
import { describeCutoverChange } from '../../../workflows/contract/migration/describe-cutover-change.ts';
import type { FailoverStatus } from '../../../workflows/contract/migration/failover.ts';
import { describeReopenings } from '../../../workflows/contract/migration/reopenings.ts';
import {
  listAcceptedWarnings,
  type CutoverAttempt,
  type FinishedMove,
  type MigrationStatus,
  type TableStatus,
} from '../../../workflows/contract/migration/status.ts';
import { listFinalOmissions } from '../../../workflows/contract/omissions.ts';
import type { OperationStatus } from '../../../workflows/contract/operation-status.ts';
import { formatBytes, formatDuration } from '../../../workflows/contract/quantities.ts';
import { describeWayBack } from '../../../workflows/contract/migration/describe-way-back.ts';
import { formatLateWrites } from '../../../workflows/contract/migration/late-writes.ts';

/** A titled table of a report, for a page and for a terminal. */
export interface ReportSection {
  title: string;
  head: string[];
  rows: string[][];
}

export type RunStatus = MigrationStatus | OperationStatus | CompareStatus;

/** Describes the run and its state in one line. */
export function describeRun(status: RunStatus): string {
  const what =
    'operation' in status
      ? `${status.operation} of ${status.cluster}${status.target === undefined ? '' : ` to ${status.target}`}`
      : `${status.source} → ${status.target}`;
  const head = `${status.phase} since ${status.since}`;
  // In the rollback window (`way-back`) the roles are swapped for a possible rollback, so `source` is the cluster that
  // the clients use now.
  if (status.phase === 'way-back') return `the clients use ${status.source}, ${head}: ${describeWayBack(status)}`;
  return `${what}, ${head}`;
}

/** Lists a workflow's moves (cutovers, rollbacks and failovers): the finished ones, and then the current one. */
export function listMoves(status: RunStatus): FinishedMove[] {
  return 'cutovers' in status ? [...(status.moves ?? []), status] : [];
}

/** Returns all sections of a report except its phases and curves. A section without rows is left out. */
export function toSections(status: RunStatus): ReportSection[] {
  const { failure, blockers = [], notices } = status;
  const residues = 'residues' in status ? status.residues : [];
  const leaks = 'leaks' in status ? (status.leaks ?? []) : [];
  const lateWrites = 'lateWrites' in status ? (status.lateWrites ?? []) : [];
  const sections: ReportSection[] = [
    { title: 'Failure', head: [], rows: failure ? [[failure.code, failure.message]] : [] },
    { title: 'Late writes', head: [], rows: lateWrites.map((late) => [late.foundAt, formatLateWrites(late)]) },
    { title: 'Waits for', head: [], rows: blockers.map(({ since, message, fix = '' }) => [since, message, fix]) },
    { title: 'Left behind', head: [], rows: leaks.map((leak) => [leak]) },
    toVersionsSection(status),
    toWarningsSection(status),
    toTablesSection(status),
    toOmissionsSection(status),
    toUnmovedSection(status),
    toChangesSection(status),
    toReopeningsSection(status),
    ...listMoves(status).flatMap(toMoveSections),
    {
      title: 'Left on purpose',
      head: [],
      rows: residues.map(({ cluster, what, command }) => [cluster, what, command]),
    },
    toBackupsSection(status),
    { title: 'Notices', head: [], rows: notices.map(({ at, message }) => [at, message]) },
  ];
  return sections.filter(({ rows }) => rows.length > 0);
}

function toVersionsSection(status: RunStatus): ReportSection {
  const versions = 'hbaseVersions' in status ? (status.hbaseVersions ?? {}) : {};
  return {
    title: 'Clusters',
    head: [],
    rows: Object.entries(versions).map(([name, version]) => [name, `HBase ${version}`]),
  };
}

/** All warnings of a run are listed as accepted, since it would not have started otherwise. */
function toWarningsSection(status: RunStatus): ReportSection {
  const warnings = 'findings' in status ? listAcceptedWarnings(status) : [];
  return { title: 'Accepted warnings', head: [], rows: warnings.map(({ code, message }) => [code, message]) };
}

function toOmissionsSection(status: RunStatus): ReportSection {
  const rows = ('operation' in status ? listFinalOmissions(status) : []).flatMap(
    ({ message, fix = '', commands = [] }) => [[message, fix], ...commands.map((command) => ['', command])],
  );
  return { title: 'Left out', head: [], rows };
}

function toBackupsSection(status: RunStatus): ReportSection {
  const planned = 'cutovers' in status ? status.findings.filter(({ code }) => code === 'backup.set') : [];
  const sets = [...listMoves(status).flatMap(({ backupSets = [] }) => backupSets), ...planned];
  return { title: 'Backups', head: [], rows: sets.map(({ message, fix = '' }) => [message, fix]) };
}

function toUnmovedSection(status: RunStatus): ReportSection {
  const rows = listMoves(status).flatMap(({ source, leftBehind = [] }) =>
    leftBehind.map(({ table, by }) => [table, `left on ${source} by ${by}`]),
  );
  return { title: 'Tables that were not moved', head: [], rows };
}

function toTablesSection(status: RunStatus): ReportSection {
  const rows = status.tables.map((row) => {
    const why = 'failure' in row && row.failure ? `${row.failure.code}: ${row.failure.message}` : undefined;
    return [row.table, row.phase, formatBytes(row.sizeBytes), why ?? ('attempts' in row ? describeProof(row) : '')];
  });
  return { title: 'Tables', head: ['table', 'phase', 'size', 'cutovers' in status ? 'proof' : 'failure'], rows };
}

function describeProof({ verification, leftOutBy }: TableStatus): string {
  if (leftOutBy !== undefined) return `left out by ${leftOutBy}`;
  if (verification === undefined) return '';
  const { result, finishedAt, digest } = verification;
  return `${result}, ${describeCompared(verification)}, at ${finishedAt}, digest ${digest.slice(0, 12)}`;
}

/** Lists the changes to the cutover's settings: those with which each attempt ran, and those in force now. */
function toChangesSection(status: RunStatus): ReportSection {
  const ofAttempts = listMoves(status).flatMap(({ cutovers }) => cutovers.flatMap((one) => one.changedCutover ?? []));
  const inForce = 'changedCutover' in status && status.changedCutover ? [status.changedCutover] : [];
  const rows = new Map([...ofAttempts, ...inForce].map((changed) => [changed.at, describeCutoverChange(changed)]));
  return { title: 'Changed settings', head: [], rows: [...rows] };
}

function toReopeningsSection(status: RunStatus): ReportSection {
  const reopenings = 'cutovers' in status ? (status.reopenings ?? []) : [];
  const rows = reopenings.map((one) => [one.cluster, describeReopenings(one)]);
  return { title: 'Regions that reopened under their clients', head: [], rows };
}

function toMoveSections(
  { source, target, cutovers, failover }: FinishedMove,
  at: number,
  moves: FinishedMove[],
): ReportSection[] {
  // Moves alternate between cutover and rollback, so every second move is a rollback. The count starts again after a
  // failover, since the failback that follows it is a cutover.
  const firstAt = moves.slice(0, at).findLastIndex((move) => move.failover?.confirmed !== undefined) + 1;
  const isRollback = (at - firstAt) % 2 === 1;
  const name = isRollback ? 'Rollback' : 'Cutover';
  const direction = `${source} → ${target}`;
  const attempts = cutovers.map((attempt) => toAttemptSection(`${name} ${attempt.epoch}, ${direction}`, attempt));
  return failover?.confirmed === undefined ? attempts : [...attempts, toFailoverSection(direction, failover)];
}

function toAttemptSection(name: string, attempt: CutoverAttempt): ReportSection {
  const { approvedBy, writePauseMs, steps, outcome = 'running' } = attempt;
  const pause = writePauseMs === undefined ? '' : `, writes paused for at most ${formatDuration(writePauseMs)}`;
  return {
    title: `${name}: ${outcome}, approved by ${approvedBy}${pause}`,
    head: ['step', 'began', 'took', 'outcome'],
    rows: steps.map(({ name, startedAt, durationMs, outcome: ended = '', detail }) => [
      name,
      startedAt,
      durationMs === undefined ? '' : formatDuration(durationMs),
      detail === undefined ? ended : `${ended}: ${detail}`,
    ]),
  };
}

function toFailoverSection(direction: string, { confirmed, tables, unshipped }: FailoverStatus): ReportSection {
  return {
    title: `Failover, ${direction}: confirmed by ${confirmed?.by} at ${confirmed?.at}`,
    head: ['table', 'has every write before', 'rows with writes that never arrived'],
    rows: tables.map(({ table, families, provenUntil = 'NOT PROVEN' }) => [
      families ? `${table}, only ${families.join(', ')}` : table,
      provenUntil,
      unshipped === undefined ? 'not known' : String(unshipped.tables.find((row) => row.table === table)?.rows ?? 0),
    ]),
  };
}
