import type { Problem } from '../../../workflows/contract/failures.ts';
import type { Estate } from '../../../workflows/contract/migration/estate.ts';
import type { MigrationPlan } from '../../../workflows/contract/migration/plan.ts';
import type { PreflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { formatBytes, plural } from '../../../workflows/contract/quantities.ts';
import { formatTableNames } from '../many-tables.ts';

/** How a table gets to another cluster. */
const WAYS = {
  migrate: { command: 'migrate', loses: 'nothing: clients write until the cutover, which stops writes for seconds' },
  backup: {
    command: 'backup now, then backup restore on the target',
    loses: 'what is written after the backup, so stop the writers first',
  },
  copy: {
    command: 'copy',
    loses: 'what is written after its end, and deletes, so stop the writers for the last run',
  },
  export: {
    command: 'backup export, then backup import on the target',
    loses: 'what is written after the export, so stop the writers for the last one',
  },
  sql: {
    command: 'no way here: create it on the target by SQL, and load it by SQL',
    loses: 'what is written after the load, so stop the writers first',
  },
  fix: { command: 'migrate, after the fix', loses: 'what the fix removes, and what a warning names' },
} as const;
type Way = keyof typeof WAYS;

/** The method to advise for each finding that rules out a migration. All other findings can be fixed. */
const INSTEAD: Partial<Record<string, Way>> & Partial<Record<PreflightFinding['code'], Way>> = {
  'table.read-only': 'backup',
  'table.skip-wal': 'backup',
  'table.name-digits': 'export',
  'table.name-too-long': 'export',
  'family.mob': 'copy',
  'replication.off': 'copy',
  'snapshot.disabled': 'export',
  'wal.not-found': 'copy',
  'phoenix.other-line': 'sql',
};

/**
 * These findings mean that the target has rows that a migration would replace. Clients may already be using those rows,
 * even if the table has no label that marks it as moved. The label is missing if the table was moved by another tool or
 * by a release before 0.4.0, or if someone has lifted the source's fence.
 */
const MAY_BE_IN_USE: ReadonlySet<string> = new Set<PreflightFinding['code']>([
  'target.has-data',
  'target.in-use',
  'phoenix.target-in-use',
]);

/** The preflight results of one or more waves. */
export interface Preflights {
  plans: MigrationPlan[];
  problems: Problem[];
}

export interface Advice {
  /** Absent if the advice applies to the whole cluster. */
  table?: string;
  way: Way;
  why: string;
  loses: string;
}

/** Advice with two extra fields by which the text output groups it. The JSON output omits both. */
export interface GroupableAdvice extends Advice {
  /** The codes of the findings behind the advice. Empty if no finding prevents a migration. */
  codes?: string;
  sizeBytes?: number;
}

/** Returns the table that a problem concerns, or undefined if it concerns a cluster. */
export function getTableOf({ field }: Problem, clusters: readonly string[]): string | undefined {
  const subject = field.split(' ')[1];
  return subject === undefined || clusters.includes(subject) ? undefined : subject;
}

const getCodeOf = ({ field }: Problem): string => field.split(' ')[0] ?? '';

/**
 * Returns one entry for each table that can be migrated, and one for each obstacle. If the total duration is long, an
 * entry about it comes first.
 */
export function adviseTables(
  { plans, problems }: Preflights,
  clusters: readonly [source: string, target: string],
): GroupableAdvice[] {
  const onBoth = new Set(
    problems.filter((one) => MAY_BE_IN_USE.has(getCodeOf(one))).flatMap((one) => getTableOf(one, clusters) ?? []),
  );
  // For a table that has rows on both clusters, drop all other problems. Their advice would be another way to copy it,
  // which would also overwrite the target's rows.
  const advised = problems.filter(
    (one) => MAY_BE_IN_USE.has(getCodeOf(one)) || !onBoth.has(getTableOf(one, clusters) ?? ''),
  );
  return [
    ...plans.flatMap((plan) => adviseOnTime(plan, plans.length > 1)),
    ...plans.flatMap(adviseOnPlanned),
    ...advised.map((problem): GroupableAdvice => {
      const table = getTableOf(problem, clusters);
      return {
        ...(table === undefined ? {} : { table }),
        ...adviseOnProblem(problem, clusters[1]),
        codes: getCodeOf(problem),
      };
    }),
  ];
}

function adviseOnTime({ tables, findings }: MigrationPlan, isPart: boolean): Advice[] {
  const part = isPart ? `For ${plural(tables.length, 'table')} from ${tables[0]?.table} on: ` : '';
  return findings
    .filter(({ code }) => code === 'time.forecast')
    .map(({ message }) => ({ way: 'migrate', why: `${part}${message}`, loses: WAYS.migrate.loses }));
}

function adviseOnPlanned({ tables, findings }: MigrationPlan): GroupableAdvice[] {
  const warnings = Map.groupBy(
    findings.filter(({ level }) => level === 'warn'),
    ({ table }) => table,
  );
  return tables.map(({ table, sizeBytes }) => {
    const warned = warnings.get(table)?.map(({ message }) => message);
    const why = `${formatBytes(sizeBytes)}, ${warned ? `with a warning: ${warned.join(' ')}` : 'nothing speaks against it'}`;
    const codes = [...new Set(warnings.get(table)?.map(({ code }) => code))].join();
    return {
      table,
      way: 'migrate',
      why,
      loses: warned ? 'what the warning names' : WAYS.migrate.loses,
      codes,
      sizeBytes,
    };
  });
}

function adviseOnProblem(problem: Problem, target: string): Omit<Advice, 'table'> {
  const { message, fix } = problem;
  if (MAY_BE_IN_USE.has(getCodeOf(problem))) {
    return {
      way: 'fix',
      why: `${message} Find out first which cluster the clients use. If it is ${target}, change nothing there. If not, \`temporal-hbase plan\` says how to continue.`,
      loses: `the rows that only ${target} has`,
    };
  }
  const way = INSTEAD[getCodeOf(problem)] ?? 'fix';
  return { way, why: way === 'fix' && fix !== undefined ? `${message} ${fix}` : message, loses: WAYS[way].loses };
}

/**
 * An entry of `advise --json`. Its `way` is `none` if the table has moved or is moving, or is itself a copy of a table
 * on another cluster.
 */
export type AdviceEntry = Omit<Advice, 'way'> & { way: Way | 'none'; estate?: Estate };

const toNone = (why: string): AdviceEntry => ({ way: 'none', why, loses: 'nothing' });

/** Every entry is advice on the requested tables, so the survey of the whole cluster is a key of the first one. */
export function toAdviceDocument(advice: readonly GroupableAdvice[], estate: Estate): AdviceEntry[] {
  const entries = advice.map(({ codes: _codes, sizeBytes: _sizeBytes, ...entry }) => entry);
  const elsewhere = estate.tables
    .filter(({ isAsked, state }) => isAsked && state !== 'remaining')
    .map(({ table, where }): AdviceEntry => ({ table, ...toNone(where) }));
  const [first = toNone(`${estate.count.source} has no table`), ...others] = [...entries, ...elsewhere];
  return [{ ...first, estate }, ...others];
}

/** Tables without findings share one entry. In a summary, so do tables with the same finding codes. */
export function formatAdvice(advice: readonly GroupableAdvice[], { isSummary = false } = {}): string[] {
  const groups = Map.groupBy(advice, ({ table, way, codes }, at) =>
    table !== undefined && (isSummary || codes === '') ? `${way} ${codes}` : at,
  );
  return [...groups.values()].flatMap(([first, ...others]) => (first ? formatGroup(first, others) : []));
}

function formatGroup(first: GroupableAdvice, others: readonly GroupableAdvice[]): string[] {
  const { table = 'all tables', way, why, loses, codes } = first;
  const tables = [...new Set([table, ...others.flatMap((one) => one.table ?? [])])];
  const sizeBytes = [first, ...others].reduce((sum, one) => sum + (one.sizeBytes ?? 0), 0);
  const whyOfAll =
    codes === ''
      ? `${formatBytes(sizeBytes)} in all, nothing speaks against them`
      : `e.g. ${why.includes(table) ? '' : `${table}: `}${why}`;
  return [
    `${tables.length > 1 ? `${tables.length} tables (${formatTableNames(tables)})` : table}: ${WAYS[way].command}`,
    `  why:   ${others.length > 0 ? whyOfAll : why}`,
    `  loses: ${loses}`,
  ];
}
