import type { RequestCurve } from '../../workflows/contract/migration/request-curve.ts';
import { formatDuration } from '../../workflows/contract/quantities.ts';
import { escapeHtml, type Figure, renderFigures, renderPage, renderTable } from './html.ts';
import { renderRequestCurve } from './report/request-chart.ts';
import { describeRun, listMoves, type ReportSection, type RunStatus, toSections } from './report/run-sections.ts';

export interface ReportPage {
  title: string;
  /** Shown as large figures at the top, in this order. */
  figures: Figure[];
  reports: ReportedRun[];
  /** Below the reports. */
  sections?: ReportSection[];
}

export type ReportedRun = RunStatus & { requestCurves?: RequestCurve[] };

/** The report of a demo or of a run. */
export function renderHtmlReport({ title, figures, reports, sections = [] }: ReportPage): string {
  const body = [
    `<h1>${escapeHtml(title)}</h1>`,
    renderFigures(figures),
    ...reports.map(renderRun),
    ...sections.map((section) => renderSection(section, 'h2')),
  ];
  return renderPage({ title, body });
}

const ABOUT_CURVES =
  'The region servers count these requests to the tables. The writes include replication, and the reads include the compare.';

function renderRun(run: ReportedRun): string {
  const { requestCurves = [] } = run;
  const attempts = listMoves(run).flatMap(({ cutovers }) => cutovers);
  return [
    `<h2>${escapeHtml(run.workflowId)}</h2>`,
    `<p>${escapeHtml(describeRun(run))}</p>`,
    renderTimeline(run),
    ...requestCurves.map((curve) => renderRequestCurve(curve, attempts, requestCurves[0]?.clusters[0]?.cluster)),
    ...(requestCurves.length === 0 ? [] : [`<p>${ABOUT_CURVES}</p>`]),
    ...toSections(run).map((section) => renderSection(section, 'h3')),
  ].join('\n');
}

const WIDTH = 900;
const ROW_HEIGHT = 26;
const LABEL_WIDTH = 160;

/** One bar per phase, in order, each starting where the one before ended. */
function renderTimeline({ durationsMs }: RunStatus): string {
  const phases = Object.entries(durationsMs).filter(([, durationMs]) => durationMs > 0);
  const totalMs = phases.reduce((sum, [, durationMs]) => sum + durationMs, 0) || 1;
  const scale = (WIDTH - LABEL_WIDTH - 110) / totalMs;
  let startMs = 0;
  const bars = phases.map(([phase, durationMs], index) => {
    const x = LABEL_WIDTH + startMs * scale;
    const width = Math.max(2, durationMs * scale);
    const y = index * ROW_HEIGHT;
    startMs += durationMs;
    return (
      `<text x="0" y="${y + 17}">${escapeHtml(phase)}</text>` +
      `<rect x="${x.toFixed(1)}" y="${y + 4}" width="${width.toFixed(1)}" height="18" rx="3" fill="#38b"/>` +
      `<text x="${(x + width + 6).toFixed(1)}" y="${y + 17}">${formatDuration(durationMs)}</text>`
    );
  });
  return `<svg viewBox="0 0 ${WIDTH} ${phases.length * ROW_HEIGHT}" role="img" aria-label="Timeline">${bars.join('')}</svg>`;
}

function renderSection({ title, head, rows }: ReportSection, heading: 'h2' | 'h3'): string {
  return `<${heading}>${escapeHtml(title)}</${heading}>${renderTable(head, rows)}`;
}
