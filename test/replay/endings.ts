import type { WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';

/**
 * How each type of workflow can end, as `<what Temporal shows>` or `<what Temporal shows>-<what came before>`. Each has a
 * story that `npm run record-histories` tells, and a history of it that is replayed. A type that is missing here does not
 * compile, and neither does an ending without a story.
 */
export const ENDINGS = {
  migrateTables: [
    'completed',
    'completed-after-failed-attempt',
    'completed-after-pause-and-rejection',
    'completed-after-reset',
    'completed-with-tables-left-out',
    'failed',
    'failed-cancelled-by-message',
    'failed-given-up',
    'failed-refused',
    'cancelled',
    'cancelled-after-expiry',
    'terminated',
  ],
  bootstrapTable: ['completed', 'failed', 'cancelled', 'terminated'],
  planMigration: ['completed', 'failed', 'cancelled'],
  replicateTables: ['continued', 'failed', 'failed-cancelled-by-message', 'cancelled', 'terminated'],
  planReplication: ['completed', 'failed', 'cancelled'],
  planOperation: ['completed', 'failed', 'cancelled'],
  checkClusters: ['completed', 'failed'],
  findLeaks: ['completed', 'failed', 'cancelled'],
  cleanRun: ['completed', 'completed-dry-run', 'failed', 'cancelled'],
  compareTables: ['completed', 'completed-by-jobs', 'failed', 'cancelled', 'terminated'],
  liftFence: ['completed', 'failed', 'cancelled'],
  backUpTables: ['completed', 'failed', 'cancelled', 'terminated'],
  adoptSnapshots: ['completed', 'failed', 'cancelled', 'terminated'],
  copyBackups: ['completed', 'completed-with-archive', 'failed', 'cancelled', 'terminated'],
  restoreTables: ['completed', 'completed-to-instant', 'failed', 'cancelled', 'terminated'],
  testRestore: ['completed', 'failed', 'cancelled', 'terminated'],
  expireBackups: ['completed', 'completed-dry-run', 'failed', 'cancelled', 'terminated'],
  archiveWals: ['completed', 'failed', 'cancelled', 'terminated'],
  stopArchive: ['completed', 'failed', 'cancelled', 'terminated'],
  exportTables: ['completed', 'failed', 'cancelled', 'terminated'],
  importTables: ['completed', 'failed', 'cancelled', 'terminated'],
  listExports: ['completed', 'failed', 'cancelled'],
  listInstants: ['completed', 'failed', 'cancelled'],
  listBackups: ['completed', 'failed', 'cancelled'],
  showBackup: ['completed', 'failed', 'cancelled'],
  verifyBackup: ['completed', 'completed-by-jobs', 'failed', 'cancelled'],
  keepBackup: ['completed', 'failed', 'cancelled'],
  auditBackups: ['completed', 'failed', 'cancelled'],
  watchBackups: ['completed', 'failed', 'cancelled'],
  testAlert: ['completed', 'failed', 'cancelled'],
  copyTables: ['completed', 'failed', 'cancelled', 'terminated'],
  copyRoot: ['completed', 'completed-move', 'failed', 'cancelled', 'terminated'],
  openRootCopy: ['completed', 'failed', 'cancelled', 'terminated'],
  snapshotTables: ['completed', 'failed', 'cancelled', 'terminated'],
  restoreSnapshot: ['completed', 'completed-by-scratch', 'failed', 'cancelled', 'terminated'],
  listSnapshots: ['completed', 'failed', 'cancelled'],
  removeSnapshots: ['completed', 'failed', 'cancelled'],
} as const satisfies Record<keyof typeof WORKFLOW_TYPES, readonly `${Close}${string}`[]>;

type Close = 'completed' | 'continued' | 'failed' | 'cancelled' | 'terminated';
export type RecordedType = keyof typeof ENDINGS;
export type EndingOf<T extends RecordedType> = (typeof ENDINGS)[T][number];

export function listEndings(): { type: RecordedType; ending: string }[] {
  return (Object.keys(ENDINGS) as RecordedType[]).flatMap((type) => ENDINGS[type].map((ending) => ({ type, ending })));
}

/** The last event of a history that ended so. */
export function toCloseEvent(ending: string): string {
  const [close = ''] = ending.split('-');
  const names: Record<string, string> = { cancelled: 'CANCELED', continued: 'CONTINUED_AS_NEW' };
  return `EVENT_TYPE_WORKFLOW_EXECUTION_${names[close] ?? close.toUpperCase()}`;
}
