import type { TableCopySteps } from '../../contract/table-copy/copy-tables.ts';
import { changed, type StepTable } from './step-row.ts';

export const TABLE_COPY_STEPS: StepTable<TableCopySteps> = {
  planTableCopy: { timeout: 'change' },
  createTableCopy: { timeout: 'change', dryRun: changed },
  copyCells: { timeout: 'job', dryRun: () => ({ rows: 0 }) },
  dropTableClone: { timeout: 'change', dryRun: changed },
  keepTableCopies: { timeout: 'quick', dryRun: changed },
};
