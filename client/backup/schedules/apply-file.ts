import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { confirm } from '../../terminal/confirm.ts';
import type { CommandCall } from '../../terminal/define-command.ts';
import { findSilentQueues } from '../../temporal/read-last-poll.ts';
import { countChanges, findNextRuns, formatDifference } from './format-schedules.ts';
import { describeStandstill } from '../../temporal/silence.ts';
import { adviseOnBackups } from './advise.ts';
import { applySchedules, planSchedules, toForeignFailure } from './apply-schedules.ts';
import { loadBackupsFile } from './backups-file.ts';
import { toDesiredSchedules } from './desired-schedules.ts';
import type { ScheduleDifference } from './diff-schedules.ts';
import { formatRetention } from './format-retention.ts';
import { reportStops } from './report-stops.ts';

export interface ApplyFlags {
  dryRun?: boolean;
  prune?: boolean;
  yes?: boolean;
  clusters?: string;
}

/** Implements `backup schedule apply`. */
export async function applyFile({
  flags,
  arguments: [path = ''],
  context,
  output,
}: CommandCall<ApplyFlags>): Promise<number> {
  const clusters = flags.clusters ?? context.env['TEMPORAL_HBASE_CLUSTERS'];
  const inventory = clusters === undefined ? undefined : loadInventory(clusters);
  const file = loadBackupsFile(path, { nowMs: context.nowMs(), inventory });
  await using connected = await context.connect(flags);
  const { client, target } = connected;
  const taskQueue = file.taskQueue ?? target.taskQueue;
  const difference = await planSchedules(client, {
    desired: toDesiredSchedules(file, { taskQueue }),
    prune: flags.prune === true,
  });
  if (difference.foreign.length > 0) throw toForeignFailure(difference.foreign);
  const warnings = [...adviseOnBackups(file, context.nowMs()), ...difference.warnings];
  const shown = { nowMs: context.nowMs(), retention: formatRetention(file), isDryRun: flags.dryRun === true };
  for (const line of formatDifference(difference, shown)) output.line(line);
  for (const id of difference.runNow)
    output.line(`run     ${id} at once, since a set of another cluster had its tables`);
  for (const warning of warnings) output.note(`warning: ${warning}`);
  const todo = countChanges(difference);
  const report = (isApplied: boolean, started: string[] = []) =>
    output.document({ ...toDocument(difference, { warnings, isApplied, nowMs: context.nowMs() }), started });
  if (todo === undefined || flags.dryRun === true) {
    output.line(todo === undefined ? 'nothing to change' : `${todo}; nothing was applied`);
    report(false);
    return todo === undefined ? 0 : 1;
  }
  const isAgreed = await confirm(context, {
    question: `Apply, ${todo}?`,
    isAgreed: flags.yes === true || output.isJson,
  });
  // Reading `context.interrupted` installs the signal handlers, so from here on Ctrl-C cannot end the process in the
  // middle of a change.
  const stopWait = { onWait: (what: string) => output.note(what), interrupted: context.interrupted };
  const { started } = isAgreed ? await applySchedules(client, { difference, file: path, stopWait }) : { started: [] };
  output.line(isAgreed ? `applied: ${todo}` : 'nothing was applied');
  report(isAgreed, started);
  await reportStops({ connected, output, started });
  const silent = await findSilentQueues(client, { taskQueues: [taskQueue], nowMs: context.nowMs() });
  for (const line of [...silent].flatMap((one) => describeStandstill(one, 'its backups'))) output.note(line);
  return isAgreed ? 0 : 1;
}

function toDocument(
  { changes }: ScheduleDifference,
  { warnings, isApplied, nowMs }: { warnings: string[]; isApplied: boolean; nowMs: number },
): object {
  const shown = changes.map((change) => {
    if (change.action !== 'create' && change.action !== 'update') return change;
    const { desired, ...rest } = change;
    return { ...rest, schedule: desired.shape, nextRuns: findNextRuns(change, nowMs) };
  });
  return { applied: isApplied, changes: shown, warnings };
}
