import { formatFailed } from './failed.ts';
import { isCopied, type OperationStatus, type OperationTable } from '../../workflows/contract/operation-status.ts';
import { formatColumns } from './columns.ts';
import { formatBytes, formatSince } from '../../workflows/contract/quantities.ts';
import type { Blocker } from '../../workflows/contract/findings.ts';

export interface OperationView {
  status: OperationStatus;
  nowMs: number;
  /** What the running steps say they do. */
  now: string[];
}

/** Everything about one operation, for a terminal. */
export function formatOperation({ status, nowMs, now }: OperationView): string[] {
  const { workflowId, operation, phase, since, cluster, target, root, set, backupId, runId } = status;
  return [
    `${workflowId}: ${phase} for ${formatSince(since, nowMs)}`,
    `  ${operation} of ${cluster}${target === undefined ? '' : ` to ${target}`}${suffix('root', root)}${suffix('set', set)}${suffix('backup', backupId)}${suffix('run', runId)}`,
    ...formatColumns(status.tables.map((table) => toRow(table, { nowMs, isCopied: isCopied(status) }))),
    ...now.map((line) => `  now: ${line}`),
    ...status.notices.slice(-3).map(({ at, message }) => `  note ${at}: ${message}`),
    ...status.residues.map(({ cluster: on, what, command }) => `  kept on ${on}: ${what} (${command})`),
    ...(status.leaks ?? []).map((leak) => `  LEFT BEHIND: ${leak}`),
    ...(status.blockers ?? []).map((blocker) => `  ${formatWait(blocker)}`),
    ...formatFailed(status.failure),
  ];
}

/** One line per change, for a pipe. */
export function formatOperationLine({ status, now }: OperationView): string {
  const { operation, phase, tables } = status;
  const counts = new Map<string, number>();
  for (const table of tables) counts.set(table.phase, (counts.get(table.phase) ?? 0) + 1);
  const states = [...counts].map(([state, count]) => `${count} ${state}`).join(', ');
  const copied = tables.reduce((sum, { copiedBytes }) => sum + copiedBytes, 0);
  const progress = isCopied(status) ? `${formatBytes(copied)} copied` : '';
  const parts = [
    `${operation} ${phase}`,
    states,
    progress,
    ...(status.blockers ?? []).slice(0, 1).map(formatWait),
    ...now.slice(0, 2),
  ];
  return parts.filter((part) => part !== '').join('; ');
}

function formatWait({ message, since, fix }: Blocker): string {
  return `waits since ${since}: ${message}${fix ? ` → ${fix}` : ''}`;
}

function toRow(
  { table, phase, since, sizeBytes, copiedBytes, failure }: OperationTable,
  { nowMs, isCopied: hasSizes }: { nowMs: number; isCopied: boolean },
): string[] {
  const sizes = `${hasSizes ? `${formatBytes(copiedBytes)} copied of ` : ''}${formatBytes(sizeBytes)}`;
  const why = failure === undefined ? '' : `${failure.code}: ${failure.message}`;
  return [`  ${table}`, phase, formatSince(since, nowMs), sizes, why];
}

function suffix(name: string, value: string | undefined): string {
  return value === undefined ? '' : `, ${name} ${value}`;
}
