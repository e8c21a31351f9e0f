import { writeFile } from 'node:fs/promises';
import { worstLevel } from '../../workflows/contract/findings.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { requireWorker } from '../temporal/require-worker.ts';
import type { CommandCall } from '../terminal/define-command.ts';
import { formatFailure } from '../terminal/format-failure.ts';
import { type PlaceQuestion, readPlaces } from './read-places.ts';
import { readSetPlace } from './read-set-place.ts';
import { readBackupPage, readSetStatuses } from './read-set-statuses.ts';
import { findSilentQueues } from '../temporal/read-last-poll.ts';
import { renderBackupPage } from '../render/backup/backup-page.ts';
import { toReportedFailure } from '../temporal/reported-failure.ts';
import { describeStandstill } from '../temporal/silence.ts';
import { formatNagios, formatSetStatus } from '../render/backup/backup-status.ts';

const NAGIOS_EXIT = { ok: 0, info: 0, warn: 1, error: 2 } as const;
const NAGIOS_UNKNOWN = 3;

export interface StatusFlags extends PlaceQuestion {
  rpo?: string;
  proven?: string;
  nagios?: boolean;
  html?: string;
}

/** Implements `backup status`. Nagios reads the first line of stdout, and understands only the exit codes 0 to 3. */
export async function showBackupStatus(call: CommandCall<StatusFlags>): Promise<number> {
  const { flags, output } = call;
  try {
    return await showStatus(call);
  } catch (error) {
    if (flags.nagios !== true || output.isJson) throw error;
    const failure = toReportedFailure(error);
    output.line(`BACKUP UNKNOWN - ${failure.message.replaceAll('|', '/')}`);
    for (const line of formatFailure(failure).split('\n')) output.note(line);
    return NAGIOS_UNKNOWN;
  }
}

async function showStatus(call: CommandCall<StatusFlags>): Promise<number> {
  const { flags, context, output } = call;
  const { places, taskQueue } = readPlaces(await withSetPlace(call));
  await using connected = await context.connect(flags);
  await requireWorker(connected);
  const found = await readSetStatuses(connected, { places, only: flags.set, nowMs: context.nowMs() });
  await reportStandstill(connected, { taskQueue, call });
  const sets = found.map(({ status }) => status);
  output.document(sets);
  if (flags.nagios === true) output.line(formatNagios(sets));
  else for (const line of sets.flatMap(formatSetStatus)) output.line(line);
  if (flags.html !== undefined) {
    const page = await readBackupPage(connected, { found, nowMs: context.nowMs() });
    await writeFile(flags.html, renderBackupPage(page));
    output.note(`page: ${flags.html}`);
  }
  const level = worstLevel(sets);
  return flags.nagios === true ? NAGIOS_EXIT[level] : Math.min(NAGIOS_EXIT[level], 1);
}

async function withSetPlace(call: CommandCall<StatusFlags>): Promise<CommandCall<StatusFlags>> {
  return call.arguments[0] !== undefined ? call : { ...call, flags: { ...call.flags, ...(await readSetPlace(call)) } };
}

/** The file's schedules may use another task queue than this command, so that queue is checked for workers too. */
async function reportStandstill(
  connected: ConnectedClient,
  { taskQueue, call: { context, output } }: { taskQueue: string | undefined; call: CommandCall<StatusFlags> },
): Promise<void> {
  if (taskQueue === undefined) return;
  const silent = await findSilentQueues(connected.client, { taskQueues: [taskQueue], nowMs: context.nowMs() });
  for (const line of [...silent].flatMap((one) => describeStandstill(one, 'its backups'))) output.note(line);
}
