/** The card of one open migration or replication. */
import { splitAtShellCommands } from '../../../workflows/contract/shell-advice.ts';
import { needsPerson } from '../../../workflows/contract/findings.ts';
import { describeWayBack } from '../../../workflows/contract/migration/describe-way-back.ts';
import { describeRedirect } from '../../../workflows/contract/migration/hold.ts';
import type { PauseForecast } from '../../../workflows/contract/migration/pause-forecast.ts';
import type { MigrationPhase, MigrationStatus, TableStatus } from '../../../workflows/contract/migration/status.ts';
import { describeFigures, type HeldWals, type StepProgress } from '../../../workflows/contract/progress.ts';
import {
  formatBytes,
  formatDuration,
  formatShortTime,
  formatSince,
  plural,
} from '../../../workflows/contract/quantities.ts';
import { escapeHtml } from '../../render/html.ts';
import { forecastCopy, sumBytes } from '../../render/migration/forecast-copy.ts';
import { formatTableNames, MAX_LISTED_TABLES } from '../../render/many-tables.ts';
import { formatStatus, type StatusView } from '../../render/migration/migration-status.ts';
import { formatPause } from '../../render/migration/pause-forecast.ts';
import { toCommands } from '../../../workflows/contract/migration/to-commands.ts';
import { describePhase, describeWork } from '../../render/progress.ts';
import type { JudgedRun } from '../judge-runs.ts';
import { renderLagCurve } from './lag-curve.ts';
import { renderBadge, renderFacts, renderLink, renderTrouble, toId, type ToTyped } from './parts.ts';

type Recipe = readonly (readonly [name: string, ...phases: MigrationPhase[]])[];

const COPY: Recipe = [
  ['check', 'planning', 'claiming'],
  ['add peer', 'preparing'],
  ['copy', 'copying'],
  ['catch up', 'catching-up'],
  ['compare', 'verifying'],
];
const MIGRATION: Recipe = [
  ...COPY,
  ['approval', 'awaiting-approval'],
  ['cutover', 'cutting-over'],
  ['clean up', 'completing', 'done'],
];
const AFTER_CUTOVER: readonly Recipe[] = [
  [...MIGRATION, ['way back', 'way-back']],
  [...MIGRATION, ['redirect', 'redirecting']],
];
/**
 * The sequences of phases that a card can show. It shows the first one that contains the run's current phase. The
 * phases of an undo are in no sequence.
 */
const RECIPES: Record<'migration' | 'replication', readonly Recipe[]> = {
  migration: [MIGRATION, ...AFTER_CUTOVER],
  replication: [
    [...COPY, ['replicate', 'replicating']],
    [...COPY, ['replicate'], ['failover', 'failing-over', 'failed-over']],
    ...AFTER_CUTOVER,
  ],
};

const SHIPPING: ReadonlySet<MigrationPhase> = new Set(['catching-up', 'verifying', 'awaiting-approval', 'replicating']);
const MAX_TROUBLES = 5;
const MAX_STEPS = 4;

export function renderMove(run: JudgedRun, { nowMs, toTyped }: { nowMs: number; toTyped: ToTyped }): string {
  const view = run.answer?.of === 'migration' ? run.answer.view : undefined;
  const known = view?.status ?? run.lastKnown;
  const about = known === undefined ? 'starting' : `${known.source} → ${known.target} · ${describePhase(known, nowMs)}`;
  const troubles = [...(view === undefined ? [] : listTableTroubles(view.status)), ...run.troubles];
  const more = troubles.length > MAX_TROUBLES ? [`and ${troubles.length - MAX_TROUBLES} more`] : [];
  // After an approval the run compares the tables once more. The card shows that as part of the step `cutover`.
  const isApproved = view?.status.approvedBy !== undefined && SHIPPING.has(view.status.phase);
  const lines =
    view && formatStatus(view, Infinity).flatMap((line) => splitAtShellCommands(toTyped(line)).map(escapeHtml));
  return [
    `<article id="${toId('run', run.workflowId)}" class="card ${run.state}">`,
    `<h3>${renderBadge(run.state)} ${renderLink(run.detailsLink, run.workflowId)} <small>${escapeHtml(about)}</small></h3>`,
    known === undefined
      ? ''
      : renderRecipe(
          run.kind === 'replication' ? RECIPES.replication : RECIPES.migration,
          isApproved ? 'cutting-over' : known.phase,
        ),
    ...[...troubles.slice(0, MAX_TROUBLES), ...more].map((text) => renderTrouble(toTyped(text))),
    view === undefined ? renderLastKnown(run) : renderFigures(view, { run, toTyped }),
    lines === undefined ? '' : `<details><summary>All of its status</summary><pre>${lines.join('\n')}</pre></details>`,
    '</article>',
  ].join('');
}

function renderRecipe(recipes: readonly Recipe[], phase: MigrationPhase): string {
  const findStep = (recipe: Recipe): number => recipe.findIndex(([, ...phases]) => phases.includes(phase));
  const recipe = recipes.find((one) => findStep(one) >= 0);
  if (recipe === undefined) return '';
  const now = findStep(recipe);
  const steps = recipe.map(
    ([name], at) => `<li${at === now ? ' aria-current="step"' : at < now ? ' class="past"' : ''}>${name}</li>`,
  );
  return `<ol class="recipe">${steps.join('')}</ol>`;
}

function isTroubled({ phase, leftOutBy }: TableStatus): boolean {
  return leftOutBy === undefined && (phase === 'mismatch' || phase === 'quarantined');
}

/**
 * Describes each table that differs or is quarantined. It uses the table's blocker rather than its failure if there is
 * one, since only the blocker has a fix.
 */
function listTableTroubles({ tables, blockers, workflowId }: MigrationStatus): string[] {
  return tables.filter(isTroubled).map(({ table, phase, failure }) => {
    const { message = failure?.message ?? '', fix } = blockers.find((blocker) => blocker.table === table) ?? {};
    return `${table}, ${phase}: ${message}${fix === undefined ? '' : ` → ${toCommands(fix, { workflowId, table })}`}`;
  });
}

function renderLastKnown({ lastKnown, lags }: JudgedRun): string {
  if (lastKnown === undefined) return '';
  const { tables, asOf } = lastKnown;
  const copied = `${tables.done} of ${plural(tables.total, 'table')} copied<small>as of ${formatShortTime(asOf)}</small>`;
  return renderFacts([
    ['Progress', copied],
    ['Lag', `not known${renderLagCurve(lags)}`],
  ]);
}

function renderFigures(view: StatusView, { run, toTyped }: { run: JudgedRun; toTyped: ToTyped }): string {
  const { status, nowMs } = view;
  const { heldWals, pauseForecast, phase, blockers, canCutOver } = status;
  // Warn if the predicted write pause is too long. While the run waits for approval, that warning is already shown
  // beside the approval command.
  const advice = pauseForecast?.fits === false && !canCutOver ? formatPause(status) : [];
  const passing = blockers.filter(({ code }) => !needsPerson(code) && code !== 'lag').map(({ message }) => message);
  // In the phase `redirecting` the cutover is over, so there is no write pause to predict and no WALs are held.
  const isMoving = phase !== 'redirecting';
  const hasLag = SHIPPING.has(phase) || run.lags.length > 0;
  const wave = status.tables.filter(({ leftOutBy }) => leftOutBy === undefined).map(({ table }) => table);
  return [
    wave.length === 0
      ? ''
      : `<p>Tables: ${escapeHtml(wave.length > MAX_LISTED_TABLES ? formatTableNames(wave) : wave.join(', '))}</p>`,
    ...advice.map((text) => renderTrouble(toTyped(text))),
    ...[
      describeWayBack(status) ?? [],
      describeRedirect(status.redirect, MAX_TROUBLES).map((line) => toCommands(line, status)),
      passing,
    ]
      .flat()
      .map((text) => `<p>${escapeHtml(text)}</p>`),
    renderFacts([
      ['Progress', renderProgress(view)],
      ['Now', renderWork(view.progress)],
      ['Lag', hasLag ? renderLag(status, nowMs) + renderLagCurve(run.lags) : undefined],
      ['Predicted write pause', isMoving ? pauseForecast && renderPause(pauseForecast) : undefined],
      ['Held WALs', isMoving ? renderHeldWals(heldWals) : undefined],
      ['A failover keeps all writes before', phase === 'replicating' ? renderSafeTime(status, nowMs) : undefined],
    ]),
  ].join('');
}

function renderLag({ backlog }: MigrationStatus, nowMs: number): string {
  if (backlog?.probeLagMs === undefined) return 'not known';
  return `${formatDuration(backlog.probeLagMs)} <small class="beside">${formatSince(backlog.asOf, nowMs)} ago</small>`;
}

function renderPause({ predictedPauseMs, fits, maxWritePauseMs }: PauseForecast): string {
  const verdict = `${fits ? 'fits' : 'does NOT fit'} the bound of ${formatDuration(maxWritePauseMs)}`;
  return `${formatDuration(predictedPauseMs)}<small>${verdict}</small>`;
}

function renderSafeTime({ arrivedUntil }: MigrationStatus, nowMs: number): string {
  if (arrivedUntil === undefined) return 'not known';
  return `${formatShortTime(arrivedUntil)}<small>${formatSince(arrivedUntil, nowMs)} ago</small>`;
}

function renderProgress({ status, progress }: StatusView): string | undefined {
  const wave = status.tables.filter(({ leftOutBy }) => leftOutBy === undefined);
  if (wave.length === 0) return undefined;
  const equal = wave.filter(({ phase }) => phase === 'verified' || phase === 'cut-over').length;
  if (status.phase !== 'copying')
    return `${equal} of ${plural(wave.length, 'table')} equal${toBar(equal, wave.length)}`;
  const bytes = sumBytes(wave);
  if (bytes === undefined) return `copying ${plural(wave.length, 'table')}`;
  const copy = forecastCopy(status, progress);
  const left =
    copy === undefined
      ? 'time left not known yet'
      : `about ${formatDuration(copy.leftMs)} left, ${formatBytes(copy.bytesPerSecond)}/s`;
  return `${formatBytes(bytes.copiedBytes)} of ${formatBytes(bytes.sizeBytes)}${toBar(bytes.copiedBytes, bytes.sizeBytes)}<small>${left}</small>`;
}

function renderWork(progress: readonly StepProgress[]): string | undefined {
  const counted = progress.filter((step) => describeFigures(step) !== '');
  const shown = counted.slice(0, MAX_STEPS).map((step) => {
    const bar = step.total ? toBar(step.done ?? 0, step.total) : '';
    return `${escapeHtml(describeWork(step))}${bar}<small>${escapeHtml(describeFigures(step))}</small>`;
  });
  const more = counted.length > MAX_STEPS ? `<small>and ${counted.length - MAX_STEPS} more</small>` : '';
  return shown.length === 0 ? undefined : shown.join('') + more;
}

function toBar(done: number, total: number): string {
  return `<progress value="${done}" max="${Math.max(1, total)}"></progress>`;
}

function renderHeldWals(heldWals: HeldWals | undefined): string {
  if (heldWals === undefined) return 'not known';
  const { bytes, freeBytes, diskFullAt } = heldWals;
  const free = freeBytes === null ? '' : `<small>${formatBytes(freeBytes)} free</small>`;
  const full = diskFullAt === undefined ? '' : `<small>full at ${formatShortTime(diskFullAt)} at this rate</small>`;
  return `${formatBytes(bytes)}${free}${full}`;
}
