import { describeCompared } from '../../../workflows/contract/comparing/compare-tables.ts';
import { formatResidues } from '../kept.ts';
import { describeCutoverChange } from '../../../workflows/contract/migration/describe-cutover-change.ts';
import { describeFailover } from '../../../workflows/contract/migration/describe-failover.ts';
import { describeLocality } from '../../../workflows/contract/migration/describe-locality.ts';
import { describeSwitch, warnOfOutage } from '../../../workflows/contract/migration/describe-switch.ts';
import { describeWayBack, describeWayBackAhead } from '../../../workflows/contract/migration/describe-way-back.ts';
import { describeRedirect } from '../../../workflows/contract/migration/hold.ts';
import { formatFailed } from '../failed.ts';
import { describeFigures, type HeldWals, type StepProgress } from '../../../workflows/contract/progress.ts';
import {
  listAcceptedWarnings,
  type MigrationStatus,
  type TablePhase,
  type TableStatus,
  type VerificationVerdict,
} from '../../../workflows/contract/migration/status.ts';
import type { PendingStep } from '../../temporal/read-pending.ts';
import { forecastCopy, sumBytes } from './forecast-copy.ts';
import { countTables, foldAlike, MAX_LISTED_TABLES, summarizeTables } from '../many-tables.ts';
import { formatPause } from './pause-forecast.ts';
import { toCommands } from '../../../workflows/contract/migration/to-commands.ts';
import { formatColumns } from '../columns.ts';
import { formatTrying, isTryingAgain } from '../pending.ts';
import { formatNotice, type Picture, toState } from '../picture.ts';
import type { Blocker } from '../../../workflows/contract/findings.ts';
import { formatBytes, formatDuration, formatSince, plural } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { describePhase, describeWait, describeWork, warnOfSilentServers } from '../progress.ts';
import { formatLateWrites } from '../../../workflows/contract/migration/late-writes.ts';

export interface StatusView {
  status: MigrationStatus;
  /** Heartbeats of the activities that run now. */
  progress: StepProgress[];
  /** Steps that run or wait for their next try, of the run and of its children. */
  pending: PendingStep[];
  nowMs: number;
}

export function drawStatus(view: StatusView): Picture {
  const { status, pending } = view;
  const state = [toState(status, pending), ...warnOfSilentServers(view.progress)].join(' ');
  return { full: formatStatus(view), line: formatStatusLine(view), state, notes: formatNotes(status) };
}

/** Formats the whole status as lines, for `status`, `status --watch` and the demo. It is a pure function. */
export function formatStatus(
  { status, progress, pending, nowMs }: StatusView,
  maxTables = MAX_LISTED_TABLES,
): string[] {
  return [
    `${status.workflowId}: ${describePhase(status, nowMs)}${status.paused ? ' (paused)' : ''}`,
    `  ${status.source} → ${status.target}${status.runId ? `, run ${status.runId}` : ''}`,
    ...formatWayBack(status),
    ...describeRedirect(status.redirect, 20).map((line) => `  ${toCommands(line, status)}`),
    ...formatFailover(status),
    ...(status.changedCutover ? [`  ${describeCutoverChange(status.changedCutover)}`] : []),
    ...formatCopyForecast(status, progress),
    ...[
      ...formatTables(status.tables, { nowMs, maxTables }),
      ...formatLeftBehind(status),
      ...formatSteps({ progress, pending, nowMs }),
    ].map((line) => `  ${line}`),
    ...formatReplication(status),
    ...formatBlockers(status, nowMs).map((line) => `  ${line}`),
    ...formatPause(status).map((line) => `  ${line}`),
    ...formatLocality(status).map((line) => `  ${line}`),
    ...formatSwitch(status),
    ...(status.canCutOver ? formatWayBackAhead(status) : []).map((line) => `  ${line}`),
    ...formatApproval(status),
    ...formatResidues(status, () => 'left on purpose').map((line) => `  ${line}`),
    ...formatDuties(status),
    ...(status.lateWrites ?? []).map((late) => `  LATE WRITES: ${formatLateWrites(late)}`),
    ...(status.leaks ?? []).map((leak) => `  leaked: ${leak}`),
    ...formatNotes(status).slice(-3),
    ...formatFailed(status.failure),
  ];
}

/** A longer list of table names would push the important part of the line out of view. */
const MAX_NAMES_LENGTH = 60;

/** One line, for pipes and logs: the state and its reason. */
export function formatStatusLine({ status, progress, pending, nowMs }: StatusView): string {
  const reasons = [...Map.groupBy(status.blockers, ({ code }) => code)].map(([code, blockers]) => {
    const [since = ''] = blockers.map((blocker) => blocker.since).toSorted();
    return `${code} (${blockers.length > 1 ? `${blockers.length} times, ` : ''}for ${formatSince(since, nowMs)})`;
  });
  const bytes = sumBytes(status.tables);
  const copy = forecastCopy(status, progress);
  const named = status.tables.map(({ table, phase }) => `${table}=${phase}`).join(' ');
  const active = progress.find(({ step }) => !BACKGROUND.has(step));
  const trying = pending.find(isTryingAgain);
  return [
    status.phase,
    named.length <= MAX_NAMES_LENGTH ? named : countTables(status.tables.map(toTableState)),
    bytes === undefined ? '' : `copied ${formatBytes(bytes.copiedBytes)}/${formatBytes(bytes.sizeBytes)}`,
    copy === undefined ? '' : `about ${formatDuration(copy.leftMs)} left`,
    status.backlog?.probeLagMs === undefined ? '' : `lag ${formatDuration(status.backlog.probeLagMs)}`,
    status.blockers.find(({ code }) => code === 'clients')?.message ?? '',
    ...warnOfSilentServers(progress),
    reasons.length > 0 ? `waiting: ${reasons.join(', ')}` : '',
    active === undefined ? '' : `now: ${formatProgress(active)}`,
    trying === undefined ? '' : `trying: ${formatTrying(trying, nowMs)}`,
  ]
    .filter(Boolean)
    .join('; ');
}

function formatNotes(status: MigrationStatus): string[] {
  return status.notices.map(({ at, message }) => formatNotice({ at, message: toCommands(message, status) }));
}

/** These steps only monitor, in the background of the run's work. */
const BACKGROUND: ReadonlySet<string> = new Set(['watchClusters', 'recordRequests', 'watchRedirect', 'readRedirect']);

/** A background step is shown only while it waits for a cluster that does not answer. */
function isWorthShowing({ step, phase }: StepProgress): boolean {
  return !BACKGROUND.has(step) || phase.includes('has not answered');
}

/** This warning still needs someone's care after the run, or MOB values are lost. */
function formatDuties(status: MigrationStatus): string[] {
  if (status.phase !== 'done' && status.phase !== 'way-back') return [];
  const duties = listAcceptedWarnings(status).filter(({ code }) => code === 'family.mob-splits');
  return duties.map(({ message, fix = '' }) => `  from now on: ${message} ${fix}`.trimEnd());
}

function formatSwitch(status: MigrationStatus): string[] {
  const advice = describeSwitch(status);
  return advice === undefined ? [] : [`  ${toCommands(advice, status)}`];
}

function formatWayBackAhead(status: MigrationStatus): string[] {
  const ahead = describeWayBackAhead(status);
  return ahead === undefined ? [] : [toCommands(ahead, status)];
}

function formatWayBack(status: MigrationStatus): string[] {
  const offer = describeWayBack(status);
  if (offer === undefined) return [];
  if (status.phase !== 'way-back') return [`  ${offer}`];
  const id = toShellWord(status.workflowId);
  const command = status.wayBack?.isRolledBack === true ? 'cutover' : 'rollback';
  return [`  ${offer}`, `  go back: temporal-hbase ${command} ${id}`, `  close it now: temporal-hbase complete ${id}`];
}

function formatFailover(status: MigrationStatus): string[] {
  const { failover, phase, blockers, workflowId } = status;
  // Show a failover only once it is confirmed. Before that, its report of what the target has goes out of date, so only
  // the `failover` command shows it.
  if (failover?.confirmed === undefined) return [];
  const id = toShellWord(workflowId);
  const isIdle = phase === 'failed-over' && blockers.length === 0 && failover.unshipped !== undefined;
  const next = isIdle ? [`go back: temporal-hbase failback ${id}`, `stay: temporal-hbase complete ${id}`] : [];
  return [...describeFailover(status), ...next].map((line) => `  ${line}`);
}

function formatCopyForecast(status: MigrationStatus, progress: StepProgress[]): string[] {
  const copy = forecastCopy(status, progress);
  if (copy === undefined) return [];
  const done = `${formatBytes(copy.copiedBytes)} of ${formatBytes(copy.sizeBytes)}`;
  return [`  copied ${done}, ${formatBytes(copy.bytesPerSecond)}/s, about ${formatDuration(copy.leftMs)} left`];
}

function toTableState({ phase, leftOutBy }: TableStatus): string {
  return leftOutBy === undefined ? phase : 'left out';
}

const TROUBLED: ReadonlySet<TablePhase> = new Set(['mismatch', 'quarantined']);
const AT_REST: ReadonlySet<TablePhase> = new Set(['waiting', 'restored', 'verified', 'stalled', 'cut-over']);

function formatTables(tables: TableStatus[], { nowMs, maxTables }: { nowMs: number; maxTables: number }): string[] {
  const toRows = (shown: TableStatus[]): string[] => formatColumns(shown.map((table) => formatTable(table, nowMs)));
  return summarizeTables(tables, { toState: toTableState, toRank, toRows }, maxTables);
}

/**
 * Ranks the tables that get their own row when there are many: first those with a problem, then those being copied,
 * then those left out. Returns undefined for all others.
 */
function toRank({ phase, leftOutBy }: TableStatus): number | undefined {
  if (leftOutBy !== undefined) return 2;
  if (AT_REST.has(phase)) return undefined;
  return TROUBLED.has(phase) ? 0 : 1;
}

function formatLeftBehind({ leftBehind = [], source }: MigrationStatus): string[] {
  return foldAlike(
    leftBehind.map(({ table, by }) => ({ table, kind: by, line: `${table} was left on ${source} by ${by}` })),
  );
}

function formatSteps({ progress, pending, nowMs }: Omit<StatusView, 'status'>): string[] {
  const running = progress.filter(isWorthShowing).map((step) => `now: ${formatProgress(step)}`);
  const trying = pending.filter(isTryingAgain).map((step) => ({
    table: step.table,
    kind: `${step.step} ${step.state} ${step.lastFailure?.message}`,
    line: `trying: ${formatTrying(step, nowMs)}`,
  }));
  const more = running.length - MAX_LISTED_TABLES;
  return [
    ...warnOfSilentServers(progress),
    ...running.slice(0, MAX_LISTED_TABLES),
    ...(more > 0 ? [`now: ${plural(more, 'more step')}`] : []),
    ...foldAlike(trying),
  ];
}

function formatBlockers({ blockers, workflowId }: MigrationStatus, nowMs: number): string[] {
  return foldAlike(
    blockers.map((blocker) => ({
      table: blocker.table,
      kind: `${blocker.code} ${blocker.message} ${blocker.fix}`,
      line: formatBlocker(blocker, workflowId, nowMs),
    })),
  );
}

function formatTable(table: TableStatus, nowMs: number): string[] {
  const bytes = sumBytes([table]);
  const copied = bytes === undefined ? '' : `${formatBytes(bytes.copiedBytes)} of ${formatBytes(bytes.sizeBytes)}`;
  const remark =
    table.failure === undefined ? formatVerdict(table.verification) : `${table.failure.code}: ${table.failure.message}`;
  const phase = table.leftOutBy === undefined ? table.phase : `left out by ${table.leftOutBy}`;
  return [table.table, phase, formatSince(table.since, nowMs), copied, remark];
}

function formatVerdict(verdict: VerificationVerdict | undefined): string {
  if (verdict === undefined) return '';
  const healed = verdict.recomparedRows > 0 ? `, ${plural(verdict.recomparedRows, 'row')} compared again` : '';
  const notByFiles = verdict.whyNotByFiles === undefined ? '' : `; not by files, since ${verdict.whyNotByFiles}`;
  const unsummed = verdict.whyNotSummed === undefined ? '' : `; not summed, since ${verdict.whyNotSummed}`;
  const { changingRows = 0 } = verdict;
  const busy = changingRows === 0 ? '' : ` but for ${plural(changingRows, 'busy row')} to be read again`;
  if (verdict.result === 'equal') return `equal${busy}: ${describeCompared(verdict)}${healed}${notByFiles}${unsummed}`;
  return `DIFFERENT: ${plural(verdict.differentRows, 'row')}${verdict.examplesFile ? `, examples in ${verdict.examplesFile}` : ''}`;
}

function formatProgress(progress: StepProgress): string {
  return [describeWork(progress), describeFigures(progress)].filter(Boolean).join(', ');
}

function formatReplication({ backlog, heldWals, arrivedUntil, phase, source, findings }: MigrationStatus): string[] {
  const lines: string[] = [];
  if (backlog !== undefined) {
    const lag = backlog.probeLagMs === undefined ? '' : `, lag ${formatDuration(backlog.probeLagMs)}`;
    const unshipped =
      backlog.unshippedBytes === undefined ? '' : `, ${formatBytes(backlog.unshippedBytes)} not shipped`;
    lines.push(
      `  replication: ${plural(backlog.wals, 'WAL')}, ${formatBytes(backlog.bytes)}${unshipped}${lag} (as of ${backlog.asOf})`,
    );
  }
  const only = findings.some(({ code }) => code === 'family.left-out') ? ' to the replicated families' : '';
  if (arrivedUntil !== undefined) lines.push(`  a failover would keep every write${only} before ${arrivedUntil}`);
  if (phase === 'way-back') return heldWals ? [`  held WALs on ${source}: ${formatHeld(heldWals)}`] : [];
  if (heldWals !== undefined) lines.push(`  held WALs: ${formatHeld(heldWals)}`);
  if (heldWals?.target !== undefined) lines.push(`  held WALs on the target: ${formatHeld(heldWals.target)}`);
  return lines;
}

function formatHeld({ bytes, freeBytes, diskFullAt }: HeldWals): string {
  const full = diskFullAt === undefined ? '' : `, disk full at ${diskFullAt} at this rate`;
  return `${formatBytes(bytes)}, ${freeBytes === null ? 'no limit known' : `${formatBytes(freeBytes)} free`}${full}`;
}

function formatLocality(status: MigrationStatus): string[] {
  const { message, fix } = describeLocality(status) ?? {};
  return message === undefined ? [] : [`locality: ${message}${fix === undefined ? '' : ` → ${fix}`}`];
}

function formatBlocker(blocker: Blocker, workflowId: string, nowMs: number): string {
  const { fix, table } = blocker;
  const advice = fix ? ` → ${toCommands(fix, { workflowId, table })}` : '';
  return `${describeWait(blocker, nowMs)}${advice}`;
}

function formatApproval({ workflowId, canCutOver, evidenceDigest }: MigrationStatus): string[] {
  if (!canCutOver || evidenceDigest === undefined) return [];
  return [`  approve: temporal-hbase approve ${toShellWord(workflowId)} --digest ${evidenceDigest}`];
}

/** Formats the evidence that an approval refers to: the wave's tables and their proofs. */
export function formatEvidence(status: MigrationStatus): string[] {
  const { source, target, tables, evidenceDigest, requested, changedCutover } = status;
  const wave = tables.filter(({ leftOutBy }) => leftOutBy === undefined);
  const left = tables.filter(({ leftOutBy }) => leftOutBy !== undefined);
  return [
    `${requested?.move === 'rollback' ? 'roll back' : 'cut over'} from ${source} to ${target}:`,
    ...formatColumns(wave.map(({ table, phase, verification }) => [table, phase, formatVerdict(verification)])).map(
      (line) => `  ${line}`,
    ),
    ...left.map(({ table, leftOutBy }) => `  without ${table}, left out by ${leftOutBy}`),
    ...(changedCutover ? [describeCutoverChange(changedCutover)] : []),
    ...(requested?.predictedPauseMs === undefined || status.pauseForecast !== undefined
      ? formatPause(status)
      : [`predicted write pause ${formatDuration(requested.predictedPauseMs)}`]),
    ...formatLocality(status),
    ...[warnOfOutage(status) ?? []].flat(),
    ...formatWayBackAhead(status),
    `digest ${evidenceDigest}`,
  ];
}
