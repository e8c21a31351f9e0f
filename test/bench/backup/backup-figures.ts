import type { HBasePair } from '../../../sandbox/index.ts';
import { describeMachine, formatRows, isMet, type Machine, type Row } from '../figures.ts';

/** By part, in the order in which they run. The times are ours ÷ those of the best script. */
const ROWS = {
  small: { figure: 'backup of one small table', target: 0.5, unit: '' },
  archive: { figure: 'archived bytes of a set with a tenth of the writes ÷ all WALs', target: 0.15, unit: '' },
  instant: { figure: 'restore to an instant, with 1 GB of WALs', target: 1.2, unit: '' },
  first: { figure: 'first backup of one table of 5 GB', target: 1.1, unit: '' },
  own: { figure: 'its restore on its own cluster, a seventh of the files gone', target: 0.5, unit: '' },
  night: { figure: 'backup of 20 tables and 5 GB to HDFS, a seventh new', target: 0.25, unit: '' },
  'night-s3': { figure: 'the same to S3', target: 0.5, unit: '' },
  other: { figure: 'their restore on another cluster, checked', target: 0.5, unit: '' },
  increment: { figure: 'increment ÷ changed bytes', target: 1.1, unit: '' },
  expiry: { figure: 'expiry, per backup of 1,000', target: 100, unit: ' ms' },
} satisfies Record<string, Omit<Row, 'value'>>;

export type BackupPart = keyof typeof ROWS;
export const BACKUP_PARTS = Object.keys(ROWS) as BackupPart[];
export type BackupFigures = Partial<Record<BackupPart, number>>;

/** What `bench -- backup --json` prints. */
export interface BackupBenchResult extends BackupFigures {
  /** Every figure met its target. */
  ok: boolean;
  machine: Machine;
}

export function toBackupBenchResult(figures: BackupFigures, hbase: HBasePair): BackupBenchResult {
  return { ...figures, ok: toRows(figures).every(isMet), machine: describeMachine(hbase) };
}

export function formatBackupBench(result: BackupBenchResult): string {
  return formatRows(toRows(result), result.machine);
}

function toRows(figures: BackupFigures): Row[] {
  return BACKUP_PARTS.flatMap((part) => (figures[part] === undefined ? [] : [{ ...ROWS[part], value: figures[part] }]));
}
