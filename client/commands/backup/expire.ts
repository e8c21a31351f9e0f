import type { FlagParametersForType } from '@stricli/core';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import type { Operations } from '../../backup/backup-client.ts';
import type { AppContext } from '../../terminal/context.ts';
import { type CommandCall, defineCommand } from '../../terminal/define-command.ts';
import { withClient } from './catalogue.ts';
import { isStartAgreed, startOperation } from '../../runs/start-operation.ts';
import { type OperationFlags, readOperation, OPERATION_FLAGS } from './operations.ts';
import { count, flag, text } from '../../terminal/flags.ts';
import { formatColumns } from '../../render/columns.ts';
import { formatBytes, plural } from '../../../workflows/contract/quantities.ts';

interface KeepFlags {
  keepLast?: number;
  keepDaily?: number;
  keepWeekly?: number;
  keepMonthly?: number;
  keepYearly?: number;
  keepWithin?: string;
  timezone?: string;
}

type ExpireFlags = OperationFlags & KeepFlags & { takenOf?: string; dryRun?: boolean; yes?: boolean };

const KEEP_FLAGS: FlagParametersForType<KeepFlags, AppContext> = {
  keepLast: count('Keep the newest N backups (default: none)'),
  keepDaily: count('Keep the newest backup of each of the last N days that have one (default: none)'),
  keepWeekly: count('Keep the newest backup of each of the last N ISO weeks that have one (default: none)'),
  keepMonthly: count('Keep the newest backup of each of the last N months that have one (default: none)'),
  keepYearly: count('Keep the newest backup of each of the last N years that have one (default: none)'),
  keepWithin: text('Keep every backup younger than this, such as 30d (default: none)', 'duration'),
  timezone: text('Time zone in which days and weeks are counted, such as Europe/Berlin (default: UTC)', 'zone'),
};

/** The exit code if something in the root prevents any deletion. */
const UNSAFE = 16;

export const backupExpireCommand = defineCommand<ExpireFlags>({
  brief: 'Delete backups that no rule keeps, and the files that are no longer needed',
  description:
    'The rules apply to each table of each set of the cluster, and a backup stays when any rule keeps it. The last backup of a ' +
    'table, its last proven one, and every backup that someone protects with `backup keep` always stay. Try --dry-run first.',
  examples: [
    'temporal-hbase backup expire --cluster old --root backups --keep-last 7 --keep-daily 14 --dry-run',
    'temporal-hbase backup expire --cluster old --root backups --set nightly --keep-last 7 --keep-monthly 12 --wait',
  ],
  flags: {
    ...OPERATION_FLAGS,
    set: text('Only backups of this set (default: that of --input, else every set of the cluster)', 'set'),
    takenOf: text('Expire the backups of this cluster instead, such as a retired one (default: --cluster)', 'name'),
    ...KEEP_FLAGS,
    dryRun: flag('Only list what would be deleted'),
    yes: flag('Do not ask'),
  },
  exits: {
    1: 'nothing was started: the answer was no',
    [UNSAFE]: 'something in the root prevents every deletion; the output names it',
  },
  async run(call) {
    const more = { keep: toKeep(call.flags), takenOf: call.flags.takenOf, dryRun: call.flags.dryRun };
    const request = await readOperation('expireBackups', call, more);
    if (request.dryRun === true) return preview(call, request);
    if (call.flags.plan !== true && !(await isAgreed(call, request))) return 1;
    const report = await startOperation('expireBackups', call, request);
    if (report !== undefined) print(call, report as ExpiryReport);
    return 0;
  },
});

/** Shows what would be deleted, and asks for confirmation. */
function isAgreed(call: CommandCall<ExpireFlags>, request: Operations['expireBackups']['input']): Promise<boolean> {
  return isStartAgreed(call, async () => {
    const report = await withClient(call, (client) => client.previewExpiry(request));
    for (const line of formatExpiry(report)) call.output.note(line);
    return `Delete ${plural(report.expired.length, 'backup')} of ${request.root}?`;
  });
}

async function preview(call: CommandCall<ExpireFlags>, request: Operations['expireBackups']['input']): Promise<number> {
  const report = await withClient(call, (client) => client.previewExpiry(request));
  call.output.document(report);
  print(call, report);
  return report.stops.length === 0 ? 0 : UNSAFE;
}

function print({ output }: CommandCall<ExpireFlags>, report: ExpiryReport): void {
  for (const line of formatExpiry(report)) output.line(line);
}

function toKeep(flags: KeepFlags): object {
  const { keepLast, keepDaily, keepWeekly, keepMonthly, keepYearly, keepWithin, timezone } = flags;
  return {
    last: keepLast,
    daily: keepDaily,
    weekly: keepWeekly,
    monthly: keepMonthly,
    yearly: keepYearly,
    within: keepWithin,
    timezone,
  };
}

/** Lists each backup, oldest first, with whether it is kept and why, and then the space that was or would be freed. */
export function formatExpiry({ decisions, dryRun, expired, freed, putBack, stops }: ExpiryReport): string[] {
  const rows = decisions.map(({ id, cluster = '', set = '', action, reason }) => [action, id, cluster, set, reason]);
  const others = expired.filter((id) => decisions.every((decision) => decision.id !== id));
  const what = `${plural(expired.length, 'backup')}, ${plural(freed.files, 'file')}, ${formatBytes(freed.bytes)}`;
  return [
    ...(rows.length === 0 ? ['no backups'] : formatColumns(rows)),
    ...others.map((id) => `expire  ${id}  its expiry had already begun`),
    dryRun ? `would free ${what}; nothing was changed` : `freed ${what}`,
    ...(putBack === 0 ? [] : [`put back ${plural(putBack, 'file that is', 'files that are')} needed`]),
    ...stops.map((stop) => `PREVENTS EXPIRY: ${stop}`),
  ];
}
