import { readScheduledInput } from '../../worker/read-set-schedules.ts';
import type { SchedulePart } from '../../workflows/contract/backup/schedule-parts.ts';
import { retryRead } from '../temporal/retry-read.ts';
import type { CommandCall } from '../terminal/define-command.ts';

interface SetPlace {
  cluster?: string | undefined;
  root?: string | undefined;
}

/**
 * Fills in the cluster and the root that the options lack from the schedule of `--set`. What no schedule gives stays
 * missing, and the request's check then names it.
 *
 * @param part the schedule that is asked first. A drill may run on another cluster than the backups.
 */
export async function readSetPlace(
  { flags, context }: CommandCall<SetPlace & { set?: string | undefined }>,
  part: SchedulePart = 'backup',
): Promise<SetPlace> {
  const { cluster, root, set } = flags;
  if (set === undefined || (cluster !== undefined && root !== undefined)) return { cluster, root };
  await using connected = await context.connect(flags);
  const read = (of: SchedulePart) =>
    retryRead({ what: `the schedules of ${set}` }, () => readScheduledInput(connected.client, { part: of, set }));
  const scheduled = ((await read(part)) ?? (await read('backup')))?.input as SetPlace | undefined;
  return { cluster: cluster ?? scheduled?.cluster, root: root ?? scheduled?.root };
}
