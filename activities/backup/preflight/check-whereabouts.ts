import type { BackupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import type { BackupOutline } from '../../../workflows/contract/backup/record.ts';
import { readUnusedByName } from '../../facts/unused-tables.ts';
import { judgeUnusedTargets } from '../../restoring/judge-unused.ts';
import type { StepDeps } from '../../step/deps.ts';
import { judgeChoice } from './judge-choice.ts';
import type { RestoreFacts } from './judge-restore.ts';

type Restoring = Pick<RestoreFacts, 'request' | 'record' | 'facts' | 'tables'> & { backups: readonly BackupOutline[] };

/**
 * Warns if the backup may lack the newest data of its tables, or if the restore would write to tables that clients do
 * not use.
 */
export async function checkWhereabouts(known: Restoring, deps: StepDeps): Promise<BackupFinding[]> {
  const { request, record, facts } = known;
  const tables = known.tables.map(({ backedUp }) => backedUp.table);
  const read = new Set(record.cluster.clusterId === facts.clusterId ? tables : []);
  const written = new Set(known.tables.map(({ as }) => as));
  const unused = await readUnusedByName(deps, request.cluster, [...new Set([...read, ...written])]);
  const unusedNow = unused.filter(({ table }) => read.has(table));
  return [
    ...[...Map.groupBy(known.tables, (one) => one.record)].flatMap(([from, own]) => {
      const names = own.map(({ backedUp }) => backedUp.table);
      return judgeChoice({ ...known, record: from, tables: names, restored: tables, unusedNow });
    }),
    ...judgeUnusedTargets(
      unused.filter(({ table }) => written.has(table)),
      request.cluster,
    ),
  ];
}
