import { formatResidue } from './kept.ts';
import { toFailsafeResidue } from '../../workflows/contract/failsafe.ts';
import { formatFailed } from './failed.ts';
import {
  type CompareReport,
  type CompareStatus,
  type ComparingTable,
  describeChangingRows,
  describeCompared,
  describeDifferentRows,
  type TableComparison,
} from '../../workflows/contract/comparing/compare-tables.ts';
import { formatBytes, formatSince, plural } from '../../workflows/contract/quantities.ts';
import { toQuotedKey } from '../../workflows/contract/printed-key.ts';
import type { Side } from '../../workflows/contract/run.ts';
import { formatColumns } from './columns.ts';
import { summarizeTables } from './many-tables.ts';
import type { PendingStep } from '../temporal/read-pending.ts';
import { type Picture, toState } from './picture.ts';
import { describePhase } from './progress.ts';

/** The exit code if a table differs, or could not be compared. */
export const DIFFERENT = 16;

interface CompareView {
  status: CompareStatus;
  nowMs: number;
  /** Progress messages of the running steps. */
  now: string[];
}

export function drawCompare(view: CompareView & { pending: PendingStep[] }): Picture {
  const state = toState(view.status, view.pending);
  return { full: formatCompare(view), line: formatCompareLine(view), state, notes: [] };
}

/** Formats the status of a running compare for a terminal. */
function formatCompare({ status, nowMs, now }: CompareView): string[] {
  const { workflowId, source, target, tables, unread, blockers, failure } = status;
  const toRow = ({ table, phase: state, since: at, sizeBytes }: ComparingTable): string[] => [
    table,
    state,
    formatSince(at, nowMs),
    formatBytes(sizeBytes),
  ];
  const rows = summarizeTables(tables, {
    toState: ({ phase }) => phase,
    toRank: ({ phase }) => (phase === 'waiting' || phase === 'equal' ? undefined : Number(phase === 'comparing')),
    toRows: (shown) => formatColumns(shown.map(toRow)),
  });
  return [
    `${workflowId}: ${describePhase(status, nowMs)}`,
    `  ${source} with ${target}`,
    ...rows.map((line) => `  ${line}`),
    ...now.map((line) => `  now: ${line}`),
    ...unread.map(({ why }) => `  not compared: ${why}`),
    ...blockers.map(({ message, since: at }) => `  waiting since ${at}: ${message}`),
    ...formatFailed(failure),
  ];
}

/** Formats the status as one line, for a pipe. */
function formatCompareLine({ status: { phase, tables }, now }: CompareView): string {
  const done = tables.filter(({ phase: state }) => state !== 'waiting' && state !== 'comparing').length;
  return [`compare ${phase}`, `${done} of ${tables.length} tables`, ...now.slice(0, 2)].join('; ');
}

export function formatCompareReport({ source, target, level, result, tables, unread }: CompareReport): string[] {
  return [
    `${source} and ${target}: ${RESULTS[result]}${result === 'equal' ? EXTENTS[level] : ''}`,
    ...formatColumns(tables.map(toResultRow)),
    ...tables.flatMap((table) => formatSkipped(table, { source, target })),
    ...tables.flatMap(({ table, exampleRows = [] }) =>
      exampleRows.map(({ row, kind }) => `  row ${toQuotedKey(row)} of ${table}: ${KINDS[kind]}`),
    ),
    ...tables.flatMap(({ examplesFile }) =>
      examplesFile === undefined ? [] : [`  rows that differ, on the gateway of ${source}: ${examplesFile}`],
    ),
    ...tables.flatMap(({ whyNotRepaired }) =>
      whyNotRepaired === undefined ? [] : [`  not repaired: ${whyNotRepaired}`],
    ),
    ...tables
      .flatMap(({ failsafe }) => (failsafe ? [toFailsafeResidue(target, failsafe)] : []))
      .map((residue) => `  kept on ${target}: ${formatResidue(residue)}`),
    ...unread.map(({ why }) => `  not compared: ${why}`),
  ];
}

function formatSkipped(comparison: TableComparison, clusters: Record<Side, string>): string[] {
  const { table, targetTable, skippedFamilies = [] } = comparison;
  return skippedFamilies.map(({ family, onlyOn, leftOutBy, hasCells }) => {
    const lacking = onlyOn === 'source' ? `${targetTable} on ${clusters.target}` : `${table} on ${clusters.source}`;
    if (hasCells === true)
      return `  DIFFERENT: family ${family} has cells, and ${lacking} lacks it; rows are compared without it`;
    const reasons = [
      ...(onlyOn === undefined ? [] : [`${lacking} lacks it`]),
      leftOutBy === undefined ? 'it is empty' : `${leftOutBy} moves ${table} without it`,
    ];
    return `  without family ${family}: ${reasons.join(', and ')}`;
  });
}

const RESULTS = { equal: 'equal', different: 'DIFFERENT', incomplete: 'not all of it could be compared' } as const;
const EXTENTS = { cells: '', rows: ' in their row keys', sample: ' in a sample' } as const;
const KINDS = {
  onlyOnSource: 'only on the source',
  onlyOnTarget: 'only on the target',
  otherCells: 'other cells',
} as const;

function toResultRow(comparison: TableComparison): string[] {
  const { table, targetTable, result, differentRows, differences, repairedRows = 0 } = comparison;
  const { changingRows = 0, whyNotByFiles } = comparison;
  const kinds = (['onlyOnSource', 'onlyOnTarget', 'otherCells'] as const)
    .filter((kind) => differences[kind] > 0)
    .map((kind) => `${differences[kind]} ${KINDS[kind]}`);
  return [
    `  ${table}${table === targetTable ? '' : ` and ${targetTable}`}`,
    result,
    describeCompared(comparison),
    [
      ...(repairedRows === 0 ? [] : [`${plural(repairedRows, 'row')} repaired`]),
      ...(differentRows === 0 ? [] : [`${describeDifferentRows(differentRows)}: ${kinds.join(', ')}`]),
      ...(changingRows === 0 ? [] : [describeChangingRows(changingRows)]),
      ...(whyNotByFiles === undefined ? [] : [`not by files, since ${whyNotByFiles}`]),
    ].join('; '),
  ];
}
