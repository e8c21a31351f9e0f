import type { FlagParametersForType } from '@stricli/core';
import type { SnapshotRestorePlan } from '../../../workflows/contract/local-snapshots/plans.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import { announceOmissions } from '../../render/omissions.ts';
import { isStartAgreed, START_FLAGS, type StartFlags, startOperation } from '../../runs/start-operation.ts';
import { adviseOnMonths } from '../../terminal/advise-on-months.ts';
import type { AppContext } from '../../terminal/context.ts';
import { type CommandCall, defineCommand } from '../../terminal/define-command.ts';
import { count, flag, splitList, text } from '../../terminal/flags.ts';
import { readRequest } from '../../terminal/read-request.ts';
import { withClient } from './listing.ts';

interface RunFlags extends StartFlags {
  set?: string;
  tables?: string;
}

const RUN_FLAGS: FlagParametersForType<RunFlags, AppContext> = {
  ...START_FLAGS,
  set: text('Set of snapshots (default: that of --input, else made from the tables)', 'set'),
  tables: text(
    'Names and patterns, comma-separated; * is the namespace default, *:* is all (default: those of --input)',
    'orders,shop:*',
  ),
};

export const snapshotTakeCommand = defineCommand<RunFlags & { keepLast?: number; keepWithin?: string }>({
  brief: 'Take a snapshot of each table, as a rollback point on its own cluster',
  description:
    'Nothing is copied, so it takes seconds. With --keep-last or --keep-within older snapshots of the same set are ' +
    'deleted afterwards; the newest of each table always stays.',
  examples: [
    "temporal-hbase snapshot take --cluster old --tables 'shop:*' --set before-release --wait",
    "temporal-hbase snapshot take --cluster old --tables 'shop:*' --set hourly --keep-last 24",
  ],
  flags: {
    ...RUN_FLAGS,
    keepLast: count('Keep the newest N snapshots of each table (default: all)'),
    keepWithin: text('Keep every snapshot younger than this, such as 7d (default: all)', 'duration'),
  },
  async run(call) {
    const { input: file, cluster, set, tables, keepLast, keepWithin } = call.flags;
    const keep = { last: keepLast, within: keepWithin };
    const options = { cluster, set, tables: splitList(tables), keep };
    const request = await readRequest('snapshotTables', { file, options });
    for (const warning of adviseOnMonths(request)) call.output.note(`warning: ${warning}`);
    await startOperation('snapshotTables', call, request);
  },
});

interface RestoreFlags extends RunFlags {
  snapshots?: string;
  until?: string;
  intoNamespace?: string;
  suffix?: string;
  overwrite?: boolean;
  keepDisabled?: boolean;
  acceptWarnings?: string;
  yes?: boolean;
}

export const snapshotRestoreCommand = defineCommand<RestoreFlags>({
  brief: 'Restore tables from snapshots on their own cluster, in place or under another name',
  description:
    'In place, a table loses what was written since the snapshot. It is disabled meanwhile, and what it was stays as a ' +
    'failsafe snapshot. Snapshots that others have taken can be restored by --snapshots.',
  examples: [
    'temporal-hbase snapshot restore --cluster old --set before-release --overwrite --wait',
    'temporal-hbase snapshot restore --cluster old --set before-release --tables shop:orders --suffix _before',
    'temporal-hbase snapshot restore --cluster old --snapshots by_hand_1 --overwrite --plan',
  ],
  flags: {
    ...RUN_FLAGS,
    set: text('Set of snapshots: the newest of each table (default: that of --input)', 'set'),
    tables: text('Names and patterns of the set (default: every table of the set)', 'orders,shop:*'),
    snapshots: text('Instead of a set: names of snapshots, comma-separated (default: none)', 'name,name'),
    until: text('Only snapshots up to this time, with a time zone (default: the newest)', '2026-11-21T07:15:00Z'),
    intoNamespace: text('Restore the tables into this namespace (default: their own)', 'namespace'),
    suffix: text('Add this to the end of each table name (default: nothing)', 'suffix'),
    overwrite: flag('Replace tables that exist'),
    keepDisabled: flag('Leave tables disabled that are disabled now'),
    acceptWarnings: text('Codes of warnings to accept, comma-separated (default: none)', 'code,code'),
    yes: flag('Do not ask before tables are replaced'),
  },
  exits: { 1: 'nothing was started: the answer was no' },
  async run(call) {
    const { input: file, cluster, set, tables, snapshots, until, intoNamespace, suffix, ...more } = call.flags;
    const { overwrite, keepDisabled, acceptWarnings, plan } = more;
    const as = { namespace: intoNamespace, suffix };
    const [names, accepted] = [splitList(snapshots), splitList(acceptWarnings)];
    const wanted = { cluster, set, tables: splitList(tables), snapshots: names, until, as, overwrite };
    const options = { ...wanted, keepDisabled, acceptWarnings: accepted };
    const request = await readRequest('restoreSnapshot', { file, options });
    if (request['overwrite'] === true && plan !== true && !(await isReplacingAgreed(call, request))) return 1;
    await startOperation('restoreSnapshot', call, request);
    return 0;
  },
});

/** Shows which tables will be replaced and what they will lose, and asks for confirmation. */
function isReplacingAgreed(call: CommandCall<RestoreFlags>, request: object): Promise<boolean> {
  return isStartAgreed(call, async () => {
    const preview = await withClient(call, (client) => client.planOperation('restoreSnapshot', request as never));
    const { tables, findings } = preview.plan as SnapshotRestorePlan;
    const replaced = tables.filter(({ before }) => before === 'exists');
    if (replaced.length === 0) return undefined;
    for (const { code, message } of findings) if (code === 'restore.loses-writes') call.output.note(message);
    for (const line of announceOmissions(preview.plan)) call.output.note(line);
    return `Replace ${plural(replaced.length, 'table by its snapshot', 'tables by their snapshots')}?`;
  });
}
