/** Says how the tables of a restore differ from those of one whole backup (H112). */

import { type BackupFinding, backupFinding } from '../../../workflows/contract/backup/finding-codes.ts';
import { formatSome } from '../../../workflows/contract/quantities.ts';
import { findingIf } from '../../facts/facts.ts';
import { isOfPhoenix } from '../../facts/phoenix.ts';
import type { TableChoice } from '../catalogue/choose-for-tables.ts';
import { listUnused } from '../catalogue/held-tables.ts';
import type { RestoreFacts } from './judge-restore.ts';

const NAMED_TABLES = 20;

/** Pure. */
export function judgeTableChoice(
  { from, lacking, others }: TableChoice,
  { cluster, request, tables }: Pick<RestoreFacts, 'cluster' | 'request' | 'tables'>,
): BackupFinding[] {
  // `restore.skipped` names the tables that the clients have left.
  const unused = new Set(from.flatMap(({ record }) => listUnused(record)).map(({ table }) => table));
  const unasked = others.filter((table) => !unused.has(table));
  const origins = [...Map.groupBy(tables, ({ record }) => record)].map(
    ([{ id, finishedAt }, own]) =>
      `${formatSome(own.map(({ backedUp }) => backedUp.table))} from ${id}, finished ${finishedAt}`,
  );
  // A pattern without a set also finds sets that have had no backup for months.
  const isReplacedFromOtherSet = tables.some(({ found, record }) => found && record.set !== from[0].record.set);
  const reasons = lacking.map(({ table, why }) => `${table} (${why})`);
  return [
    ...findingIf(lacking.length > 0, () =>
      backupFinding('restore.partial', {
        cluster,
        message: `These tables are not restored: ${formatSome(reasons, NAMED_TABLES)}.`,
      }),
    ),
    // A replay brings all tables to one time.
    ...findingIf(origins.length > 1 && request.toMs === undefined, () =>
      backupFinding('restore.several-backups', {
        level: isReplacedFromOtherSet || tables.some(({ backedUp }) => isOfPhoenix(backedUp)) ? 'warn' : 'info',
        cluster,
        message: `The tables are of different times: ${origins.join('; ')}.`,
      }),
    ),
    ...findingIf(unasked.length > 0, () =>
      backupFinding('restore.other-tables', {
        cluster,
        message: `Older backups also have these tables, which are not restored: ${formatSome(unasked, NAMED_TABLES)}.`,
      }),
    ),
  ];
}
