import { writeFile } from 'node:fs/promises';
import { formatDuration } from '../../workflows/contract/quantities.ts';
import { formatColumns } from '../render/columns.ts';
import { renderHtmlReport } from '../render/html-report.ts';
import type { Figure } from '../render/html.ts';
import { describeRun, listMoves, type RunStatus, toSections } from '../render/report/run-sections.ts';
import type { Rebuilt } from '../temporal/rebuild-status.ts';
import { isCutOff } from '../temporal/workflow-states.ts';
import type { CommandCall } from '../terminal/define-command.ts';
import { readReport } from './read-report.ts';

/** Implements the `report` command. */
export async function showReport(call: CommandCall<{ html?: string }>): Promise<number> {
  const { flags, output } = call;
  const [workflowId = ''] = call.arguments;
  await using connected = await call.context.connect(flags);
  const run = await readReport(connected.client, workflowId);
  const figures = toFigures(run);
  output.document(run);
  if (flags.html === undefined) {
    for (const line of formatReport(run, figures)) output.line(line);
    return 0;
  }
  // A workflow ID may have any character, also a slash.
  const file = flags.html || `${workflowId.replaceAll(/[^\w-]/g, '_')}.html`;
  await writeFile(file, renderHtmlReport({ title: 'temporal-hbase report', figures, reports: [run] }));
  output.note(`page: ${file}`);
  return 0;
}

function toFigures(run: RunStatus & Rebuilt & { workflow: string }): Figure[] {
  const { workflow, phase, tables } = run;
  const state = isCutOff(workflow) ? workflow : phase;
  const pausesMs = listMoves(run).flatMap(({ cutovers }) => cutovers.flatMap(({ writePauseMs }) => writePauseMs ?? []));
  const leaks = 'leaks' in run ? run.leaks : undefined;
  return [
    { label: 'state', value: state, good: !isCutOff(workflow) && run.failure === undefined },
    ...(run.isRebuilt && tables.length === 0 ? [] : [{ label: 'tables', value: String(tables.length), good: true }]),
    ...(pausesMs.length === 0
      ? []
      : [{ label: 'longest write pause', value: formatDuration(Math.max(...pausesMs)), good: true }]),
    ...(leaks === undefined ? [] : [{ label: 'left behind', value: String(leaks.length), good: leaks.length === 0 }]),
  ];
}

function formatReport(run: RunStatus, figures: Figure[]): string[] {
  const phases = Object.entries(run.durationsMs).map(([phase, durationMs]) => [phase, formatDuration(durationMs)]);
  const sections = [{ title: 'Phases', head: [], rows: phases }, ...toSections(run)].filter(
    ({ rows }) => rows.length > 0,
  );
  return [
    `${run.workflowId}: ${describeRun(run)}`,
    ...formatIndented(figures.map(({ label, value }) => [label, value])),
    ...sections.flatMap(({ title, head, rows }) => [
      '',
      title,
      ...formatIndented(head.length === 0 ? rows : [head, ...rows]),
    ]),
  ];
}

function formatIndented(rows: string[][]): string[] {
  return formatColumns(rows).map((line) => `  ${line}`);
}
