import { toTablePace } from '../../../workflows/contract/copy.ts';
import {
  type BusiestServer,
  getDiskLimitPercent,
  type MigrationPlan,
  type PlannedTable,
  type PlanReport,
} from '../../../workflows/contract/migration/plan.ts';
import { META_TABLE, wantsRedirect } from '../../../workflows/contract/migration/hold.ts';
import { describeReopenings } from '../../../workflows/contract/migration/reopenings.ts';
import { formatSteps } from '../steps.ts';
import { formatPlannedPause } from './pause-forecast.ts';
import { findBlocking, type Finding, formatFinding } from '../../../workflows/contract/findings.ts';
import { formatBytes, formatSome, plural } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';

const MIN_BYTES_WITH_MAPPERS = 1024 ** 3;
const MAX_TABLES = 8;

/**
 * Formats the full plan for review: what each step runs and where, how it is undone, and how it detects that it has
 * already run.
 */
export function formatPlan({ steps, ...report }: PlanReport): string[] {
  const { plan, busiestServer } = report;
  return [
    ...formatWave(plan, Infinity),
    ...toSection('findings', plan.findings.map(formatFinding)),
    ...formatReopenings(report),
    ...toSection('write pause', formatPlannedPause(report)),
    ...(busiestServer === undefined ? [] : formatFence(busiestServer)),
    'steps',
    ...formatSteps(steps),
    'nothing was written',
    ...formatUnaccepted(plan),
  ];
}

/**
 * Fits the plan on one screen, whatever the number of tables. The findings come last, next to the command that accepts
 * them.
 */
export function summarizePlan({ steps, ...report }: PlanReport): string[] {
  const { plan, busiestServer } = report;
  const time = plan.findings.find(({ code }) => code === 'time.forecast');
  // Some findings are listed only by their codes: bugs of HBase that matter only if replication stops, and the method
  // of a compare that is quick anyway.
  const minor = plan.findings.filter(
    ({ level, code }) => level === 'info' && (code.startsWith('bug.') || (code === 'compare.by-cells' && !time)),
  );
  const kinds = Map.groupBy(
    plan.findings.filter((one) => one !== time && !minor.includes(one)),
    ({ code }) => code,
  );
  const named = minor.length === 0 ? [] : [`info: ${[...new Set(minor.map(({ code }) => code))].join(', ')}`];
  const isTooLong = plan.pauseForecast?.fits === false;
  const pause = formatPlannedPause(report).filter((line) => isTooLong || line !== plan.pauseForecast?.reason);
  return [
    ...formatWave(plan, MAX_TABLES),
    ...(time ? toSection('time', [time.message]) : ['copying and comparing take less than 10 min at usual rates']),
    ...formatReopenings(report),
    ...toSection('write pause', pause),
    ...(busiestServer === undefined || !isTooLong ? [] : formatFence(busiestServer)),
    ...toSection('findings', [...[...kinds.values()].flatMap(summarizeKind), ...named]),
    `nothing was written; --steps shows every table, every finding and the ${plural(steps.length, 'step')}`,
    ...formatUnaccepted(plan).slice(0, 1),
  ];
}

/**
 * Shows the first finding of a kind, and only the table names of the others. Findings without a table are all shown,
 * since their texts differ.
 */
function summarizeKind(findings: Finding[]): string[] {
  const shown = findings.filter(({ table }, at) => at === 0 || table === undefined);
  const others = [...new Set(findings.slice(1).flatMap(({ table }) => table ?? []))];
  return [
    ...shown.map(formatFinding),
    ...(others.length === 0 ? [] : [`  more of this kind: ${formatSome(others, MAX_TABLES)}`]),
  ];
}

function formatWave(plan: MigrationPlan, maxTables: number): string[] {
  const { digest, source, target, tables } = plan;
  const rest = tables.slice(maxTables);
  const restBytes = rest.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const restMappers = Math.max(0, ...rest.map((table) => countMappers(table, plan)));
  const eachOfRest = restMappers === 0 ? '' : ` and up to ${plural(restMappers, 'mapper')} each`;
  const limitPercent = getDiskLimitPercent(plan);
  return toSection(`plan ${digest}`, [
    `${source.name} (${source.version}) → ${target.name} (${target.version})`,
    ...tables.slice(0, maxTables).map((table) => formatTable(table, plan)),
    ...(rest.length === 0 ? [] : [`and ${rest.length} more, with ${formatBytes(restBytes)}${eachOfRest}`]),
    ...(limitPercent === undefined
      ? []
      : [`gives up its WALs if the disk of ${source.name} gets ${limitPercent} % full`]),
  ]);
}

function formatTable(planned: PlannedTable, plan: MigrationPlan): string {
  const { table, regions, sizeBytes, targetBefore, adopted } = planned;
  const mappers = countMappers(planned, plan);
  const copy = mappers === 0 ? '' : `, ${plural(mappers, 'mapper')}`;
  return `${table}: ${plural(regions, 'region')}, ${formatBytes(sizeBytes)}${copy}, target ${adopted ? 'adopted' : targetBefore}`;
}

/** @returns 0 if the table is too small for the number to matter, or if the target already has a copy of it. */
function countMappers({ mappers, sizeBytes, targetBefore }: PlannedTable, { request, tables }: MigrationPlan): number {
  if ((mappers === undefined && sizeBytes < MIN_BYTES_WITH_MAPPERS) || targetBefore === 'copy') return 0;
  return toTablePace(request.copy, { tables: tables.length, mappers }).mappers;
}

function formatUnaccepted(plan: MigrationPlan): string[] {
  const unaccepted = findUnaccepted(plan);
  if (unaccepted.length === 0) return [];
  const { standing, acceptWarnings } = plan.request;
  return toSection(`not accepted yet: ${unaccepted.join(', ')}`, [
    `\`${standing ? 'replicate' : 'migrate'}\` refuses until each is fixed or accepted: --accept-warnings ${toShellWord([...acceptWarnings, ...unaccepted].join(','))}`,
  ]);
}

function toSection(heading: string, lines: string[]): string[] {
  return lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)];
}

function formatReopenings({ plan, reopenings = [] }: Omit<PlanReport, 'steps'>): string[] {
  const ofMeta = wantsRedirect(plan.request.cutover)
    ? [`after the approval, and after \`switched\`: ${META_TABLE}`]
    : [];
  return toSection(`clients wait while regions of ${plan.source.name} reopen, one table at a time (estimate)`, [
    ...reopenings.map(describeReopenings),
    ...ofMeta,
  ]);
}

function formatFence({ server, regions, balancedRegions, limitingSettings }: BusiestServer): string[] {
  const settings = Object.entries(limitingSettings).map(([name, value]) => `${name} (${value})`);
  return [
    'fence',
    `  ${server} has the most regions to reopen: ${regions}`,
    ...(balancedRegions < regions
      ? [`  shorter if the tables are balanced first: ${balancedRegions} on each server`]
      : []),
    ...(settings.length > 0 ? [`  shorter with more regions at a time, after a restart: ${settings.join(', ')}`] : []),
  ];
}

/** Returns the codes of the warnings that the request has not accepted, and that would stop the migration. */
export function findUnaccepted({ findings, request }: MigrationPlan): string[] {
  return [...new Set(findBlocking(findings, request.acceptWarnings).map(({ code }) => code))];
}
