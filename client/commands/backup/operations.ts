import type { FlagParametersForType } from '@stricli/core';
import type { RestorePlan } from '../../../workflows/contract/backup/plans.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import type { Operations, BackupOperation } from '../../backup/backup-client.ts';
import { announceOmissions } from '../../render/omissions.ts';
import { isStartAgreed, START_FLAGS, type StartFlags, startOperation } from '../../runs/start-operation.ts';
import { adviseOnMonths } from '../../terminal/advise-on-months.ts';
import type { AppContext } from '../../terminal/context.ts';
import { type CommandCall, defineCommand } from '../../terminal/define-command.ts';
import { flag, text, splitList } from '../../terminal/flags.ts';
import { readRequest } from '../../terminal/read-request.ts';
import { readPlaceOfSet, withClient } from './catalogue.ts';

export interface OperationFlags extends StartFlags {
  root?: string;
  set?: string;
}

export const OPERATION_FLAGS: FlagParametersForType<OperationFlags, AppContext> = {
  ...START_FLAGS,
  cluster: text('Cluster of the clusters file (default: that of --input, or of the scheduled set)', 'cluster'),
  root: text('Storage root of the clusters file (default: that of --input, or of the scheduled set)', 'root'),
  set: text('Set of backups (default: that of --input, else none)', 'set'),
};

type Request = Record<string, unknown>;

export async function start(type: BackupOperation, call: CommandCall<OperationFlags>, more: Request): Promise<void> {
  await startOperation(type, call, await readOperation(type, call, more));
}

/**
 * Reads the request from the input file, with options overriding it.
 *
 * @throws Failure `request.invalid` with every problem at once.
 */
export async function readOperation<T extends BackupOperation>(
  type: T,
  call: CommandCall<OperationFlags>,
  more: Request,
): Promise<Operations[T]['input']> {
  const { flags, output } = call;
  const { input: file, set } = flags;
  const isOfSet = file === undefined && set !== undefined;
  const { cluster, root } = isOfSet ? await readPlaceOfSet(call, type === 'testRestore' ? 'drill' : 'backup') : flags;
  const request = await readRequest(type, { file, options: { cluster, root, set, ...more } });
  for (const warning of adviseOnMonths(request)) output.note(`warning: ${warning}`);
  return request as Operations[T]['input'];
}

export const backupNowCommand = defineCommand<OperationFlags & { tables?: string; digests?: boolean }>({
  brief: 'Back up tables into a root now, without a schedule',
  examples: ["temporal-hbase backup now --cluster old --root backups --tables 'orders,shop:*' --wait"],
  flags: {
    ...OPERATION_FLAGS,
    tables: text(
      'Names and patterns, comma-separated; * is the namespace default, *:* is all (default: those of --input)',
      'orders,shop:*',
    ),
    digests: flag('Changes nothing, since every backup records digests of its files'),
  },
  run: (call) => start('backUpTables', call, { tables: splitList(call.flags.tables), digests: call.flags.digests }),
});

export const backupAdoptCommand = defineCommand<OperationFlags & { snapshots?: string; digests?: boolean }>({
  brief: 'Make a backup of snapshots that are in a root already, exported by hand or by another tool',
  examples: ['temporal-hbase backup adopt --cluster old --root exports --snapshots orders_2026_11 --set shop --wait'],
  flags: {
    ...OPERATION_FLAGS,
    snapshots: text('Exported snapshots of different tables, comma-separated (default: those of --input)', 'names'),
    digests: flag('Read every file once, so that restores and drills can compare with it'),
  },
  run: (call) =>
    start('adoptSnapshots', call, { snapshots: splitList(call.flags.snapshots), digests: call.flags.digests }),
});

interface RestoreFlags extends OperationFlags {
  backup?: string;
  tables?: string;
  intoNamespace?: string;
  suffix?: string;
  to?: string;
  startRow?: string;
  stopRow?: string;
  rowPrefix?: string;
  families?: string;
  overwrite?: boolean;
  withoutTtl?: boolean;
  coprocessors?: string;
  keepDisabled?: boolean;
  compare?: string;
  acceptWarnings?: string;
  yes?: boolean;
}

export const backupRestoreCommand = defineCommand<RestoreFlags>({
  brief: 'Restore tables from a backup, with the same or another name, or some rows into the live table',
  examples: [
    'temporal-hbase backup restore --set nightly --into-namespace restored --wait',
    'temporal-hbase backup restore --cluster old --root backups --backup 20261121T071500Z-k3x9 --tables orders --overwrite',
    'temporal-hbase backup restore --cluster old --root backups --set nightly --tables orders --row-prefix user42 --plan',
  ],
  flags: {
    ...OPERATION_FLAGS,
    backup: text('Backup ID (default: the newest undamaged backup of each table)', 'backup-id'),
    tables: text('Names and patterns (default: every table of the set or backup)', 'orders,shop:*'),
    intoNamespace: text('Restore the tables into this namespace (default: their own)', 'namespace'),
    suffix: text('Add this to the end of each table name (default: nothing)', 'suffix'),
    to: text('Point in time to restore, with a time zone (default: the time of the backup)', '2026-11-21T07:15:00Z'),
    startRow: text(
      'First row to restore into the live table, as the HBase shell writes it (default: the first one)',
      String.raw`a\x00`,
    ),
    stopRow: text('Restore only rows before this one into the live table (default: all)', 'row'),
    rowPrefix: text('Restore only rows whose keys begin with this into the live table (default: all)', 'prefix'),
    families: text('Restore only these column families into the live table, comma-separated (default: all)', 'd,e'),
    overwrite: flag('Replace tables that exist; for some rows, also undo newer writes to them'),
    withoutTtl: flag('Give the tables no TTL, so that cells which have expired since come back too'),
    coprocessors: text(
      'Keep them, load their jars from the same paths on this cluster, or leave them out (default: keep)',
      'keep|local|none',
    ),
    keepDisabled: flag('Leave tables disabled that were disabled at the backup, or are disabled now'),
    yes: flag('Do not ask before tables are replaced, or newer writes are undone'),
    compare: text(
      'Compare with the backup before clients see the tables, after, or never (default: before)',
      'before|after|none',
    ),
    acceptWarnings: text('Codes of warnings to accept, comma-separated (default: none)', 'codes'),
  },
  exits: { 1: 'nothing was started: the answer was no', 16: 'no backup fits, or a table of the set is not restored' },
  async run(call) {
    const {
      backup,
      tables,
      intoNamespace,
      suffix,
      to,
      overwrite,
      withoutTtl,
      coprocessors,
      keepDisabled,
      compare,
      plan,
    } = call.flags;
    const { startRow, stopRow, rowPrefix } = call.flags;
    const as = { namespace: intoNamespace, suffix };
    const acceptWarnings = splitList(call.flags.acceptWarnings);
    const more = {
      backup,
      tables: splitList(tables),
      as,
      to,
      startRow,
      stopRow,
      rowPrefix,
      families: splitList(call.flags.families),
      overwrite,
      withoutTtl,
      coprocessors,
      keepDisabled,
      compare,
      acceptWarnings,
    };
    const request = await readOperation('restoreTables', call, more);
    if (request.overwrite === true && plan !== true && !(await isReplacingAgreed(call, request))) return 1;
    await startOperation('restoreTables', call, request);
    return 0;
  },
});

/** Shows which tables would be replaced, and asks for confirmation. */
function isReplacingAgreed(
  call: CommandCall<RestoreFlags>,
  request: Operations['restoreTables']['input'],
): Promise<boolean> {
  return isStartAgreed(call, async () => {
    const { plan } = await withClient(call, (client) => client.planOperation('restoreTables', request));
    const { backupId, tables, rows, findings } = plan as RestorePlan;
    for (const line of announceOmissions(plan)) call.output.note(line);
    if (rows !== undefined) {
      for (const { code, message } of findings)
        if (['rows.changes', 'rows.clients'].includes(code)) call.output.note(message);
      return `Overwrite these rows of ${rows.table} by those of ${backupId}?`;
    }
    const replaced = tables.filter(({ before }) => before === 'exists').map(({ table }) => table);
    if (replaced.length === 0) return undefined;
    const sources = new Set(tables.map((table) => table.backupId ?? backupId));
    call.output.note(`replaces on ${request.cluster}, after a snapshot of each: ${replaced.join(', ')}`);
    return `Replace ${plural(replaced.length, 'table by that', 'tables by those')} of ${[...sources].join(', ')}?`;
  });
}

export const backupDrillCommand = defineCommand<OperationFlags & { backup?: string }>({
  brief: 'Test a backup: restore it into a scratch namespace, compare it, and drop it again',
  examples: ['temporal-hbase backup drill --cluster new --root backups --set nightly --wait'],
  flags: {
    ...OPERATION_FLAGS,
    backup: text('Backup ID (default: the backup that was not tested for the longest time)', 'backup-id'),
  },
  run: (call) => start('testRestore', call, { backup: call.flags.backup }),
});
