import type { Problem } from '../../../workflows/contract/failures.ts';
import type { PlanReport } from '../../../workflows/contract/migration/plan.ts';
import type { PreflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { formatBytes } from '../../../workflows/contract/quantities.ts';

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
  fix: { command: 'migrate, after the fix', loses: 'nothing' },
} as const;
type Way = keyof typeof WAYS;

/** What a migration refuses for good; everything else can be fixed. */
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

export interface Advice {
  /** Absent for what is true of the whole cluster. */
  table?: string;
  way: Way;
  why: string;
  loses: string;
}

/** What a problem is about, if it is one table and not a cluster. */
export function getTableOf({ field }: Problem, clusters: readonly string[]): string | undefined {
  const subject = field.split(' ')[1];
  return subject === undefined || clusters.includes(subject) ? undefined : subject;
}

/** One line for each table that can be migrated, and for each reason against it; before them the time that all need, if it is long. */
export function adviseTables(
  plan: PlanReport | undefined,
  problems: readonly Problem[],
  clusters: readonly string[],
): Advice[] {
  const { tables: movable = [], findings = [] } = plan?.plan ?? {};
  const forecast = findings.filter(({ code }) => code === 'time.forecast');
  return [
    ...forecast.map(({ message }): Advice => ({ way: 'migrate', why: message, loses: WAYS.migrate.loses })),
    ...movable.map(({ table, sizeBytes }): Advice => ({
      table,
      way: 'migrate',
      why: `${formatBytes(sizeBytes)}, nothing speaks against it`,
      loses: WAYS.migrate.loses,
    })),
    ...problems.map((problem): Advice => {
      const { field, message, fix } = problem;
      const [code = ''] = field.split(' ');
      const table = getTableOf(problem, clusters);
      const way = INSTEAD[code] ?? 'fix';
      const why = way === 'fix' && fix !== undefined ? `${message} ${fix}` : message;
      return { ...(table === undefined ? {} : { table }), way, why, loses: WAYS[way].loses };
    }),
  ];
}

export function formatAdvice(advice: readonly Advice[]): string[] {
  return advice.flatMap(({ table = 'all tables', way, why, loses }) => [
    `${table}: ${WAYS[way].command}`,
    `  why:   ${why}`,
    `  loses: ${loses}`,
  ]);
}
