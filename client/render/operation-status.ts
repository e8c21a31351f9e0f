import { formatResidues } from './kept.ts';
import { formatFailed } from './failed.ts';
import type { OperationPhase, OperationStatus, OperationTable } from '../../workflows/contract/operation-status.ts';
import { formatColumns } from './columns.ts';
import { formatBytes, formatSince } from '../../workflows/contract/quantities.ts';
import type { Blocker } from '../../workflows/contract/findings.ts';
import { ENDED } from '../../workflows/contract/run.ts';
import type { PendingStep } from '../temporal/read-pending.ts';
import { summarizeTables } from './many-tables.ts';
import { announceOmissions, formatOmissions } from './omissions.ts';
import { formatNotice, type Picture, toState } from './picture.ts';
import { describePhase } from './progress.ts';

export interface OperationView {
  status: OperationStatus;
  nowMs: number;
  /** Progress messages of the running steps. */
  now: string[];
}

export function drawOperation(view: OperationView & { pending: PendingStep[] }): Picture {
  const { status, pending } = view;
  const notes = [...status.notices.map(formatNotice), ...announceWhileOpen(status)];
  return { full: formatOperation(view), line: formatOperationLine(view), state: toState(status, pending), notes };
}

/** Formats the full status of an operation for a terminal. */
export function formatOperation({ status, nowMs, now }: OperationView): string[] {
  const { workflowId, operation, cluster, target, root, set, backupId, to, runId } = status;
  return [
    `${workflowId}: ${describePhase(status, nowMs)}`,
    `  ${operation} of ${cluster}${target === undefined ? '' : ` to ${target}`}${suffix('root', root)}${suffix('set', set)}${suffix('backup', backupId)}${suffix('instant', to)}${suffix('run', runId)}`,
    ...formatTableRows(status.tables, nowMs).map((line) => `  ${line}`),
    ...now.map((line) => `  now: ${line}`),
    ...status.notices.slice(-3).map(formatNotice),
    ...announceWhileOpen(status).slice(0, 3),
    ...formatOmissions(status),
    ...formatResidues(status, (residue) => `kept on ${residue.cluster}`).map((line) => `  ${line}`),
    ...(status.leaks ?? []).map((leak) => `  LEFT BEHIND: ${leak}`),
    ...(status.blockers ?? []).map((blocker) => `  ${formatWait(blocker)}`),
    ...formatFailed(status.failure),
  ];
}

function announceWhileOpen(status: OperationStatus): string[] {
  return ENDED.has(status.phase) ? [] : announceOmissions(status);
}

const PHASE_WORDS: Partial<Record<OperationPhase, string>> = {
  'waiting-for-root': 'waiting for the backup root',
  working: 'running',
  sealing: 'finishing',
  completing: 'cleaning up',
};

/** Formats the status as one line, for a pipe. */
export function formatOperationLine({ status, now }: OperationView): string {
  const { operation, phase, tables } = status;
  const copied = tables.reduce((sum, { copiedBytes }) => sum + copiedBytes, 0);
  const parts = [
    `${operation} ${PHASE_WORDS[phase] ?? phase}`,
    formatTables(tables),
    // Bytes are counted when the copy of a table ends, and files that the destination has already are not counted.
    copied > 0 ? `${formatBytes(copied)} copied` : '',
    ...(status.blockers ?? []).slice(0, 1).map(formatWait),
    ...now.slice(0, 2),
  ];
  return parts.filter((part) => part !== '').join('; ');
}

const TABLE_WORDS: Partial<Record<OperationTable['phase'], string>> = {
  snapshot: 'taking a snapshot',
  digesting: 'being read back',
};

function formatTables(tables: readonly OperationTable[]): string {
  if (tables.length === 0) return '';
  const all = `${tables.length} ${tables.length === 1 ? 'table' : 'tables'}`;
  const done = tables.filter(({ phase }) => phase === 'done').length;
  const bytes = tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (done === tables.length) return bytes > 0 ? `${all}, ${formatBytes(bytes)}` : all;
  const counts = new Map<OperationTable['phase'], number>();
  for (const { phase } of tables)
    if (phase !== 'done' && phase !== 'waiting') counts.set(phase, (counts.get(phase) ?? 0) + 1);
  const others = [...counts].map(([phase, count]) => `${count} ${TABLE_WORDS[phase] ?? phase}`);
  return [`${done} of ${all} done`, ...others].join(', ');
}

function formatWait({ message, since, fix }: Blocker): string {
  return `waiting since ${since}: ${message}${fix ? ` → ${fix}` : ''}`;
}

function formatTableRows(tables: OperationTable[], nowMs: number): string[] {
  return summarizeTables(tables, {
    toState: ({ phase }) => TABLE_WORDS[phase] ?? phase,
    toRank: ({ phase }) => (phase === 'waiting' || phase === 'done' ? undefined : Number(phase !== 'failed')),
    toRows: (shown) => formatColumns(shown.map((table) => toRow(table, nowMs))),
  });
}

function toRow({ table, phase, since, sizeBytes, copiedBytes, failure }: OperationTable, nowMs: number): string[] {
  const sizes = `${copiedBytes > 0 ? `${formatBytes(copiedBytes)} copied of ` : ''}${formatBytes(sizeBytes)}`;
  const why = failure === undefined ? '' : `${failure.code}: ${failure.message}`;
  return [table, phase, formatSince(since, nowMs), sizes, why];
}

function suffix(name: string, value: string | undefined): string {
  return value === undefined ? '' : `, ${name} ${value}`;
}
