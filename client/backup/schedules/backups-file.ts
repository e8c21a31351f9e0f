import { resolve } from 'node:path';
import { numberOf } from '../../../activities/digest.ts';
import type { Inventory } from '../../../activities/inventory/inventory.ts';
import {
  type FileKind,
  parseConfigFile,
  readConfigFile,
  refuseConfigFile,
} from '../../../activities/inventory/config-file.ts';
import { listCopyWidenings } from '../../../workflows/contract/backup/requests/copy-backups.ts';
import { KEEP_WIDENINGS } from '../../../workflows/contract/backup/requests/fields.ts';
import { type BackupObjective, REMIND_MS } from '../../../workflows/contract/backup/requests/watch-backups.ts';
import { inEachEntry, toFields } from '../../../workflows/contract/requests/widening-nulls.ts';
import { adviseOnMonths } from '../../terminal/advise-on-months.ts';
import { backupsSchema, type SetInput } from './backups-schema.ts';
import { checkBackups } from './check-backups.ts';
import { DEFAULT_WINDOW_MS, type Timing } from './timing.ts';
import { toTiming } from './to-timing.ts';

/**
 * The loaded `backups.yaml`: what is backed up and when, how long backups are kept, and how often restores are tested.
 */
export interface BackupsFile {
  file: string;
  taskQueue?: string;
  sets: BackupSet[];
}

export interface BackupSet extends Pick<SetInput, 'cluster' | 'tables' | 'root' | 'tags' | 'copy'> {
  name: string;
  schedule: Timing;
  /** If undefined, the set's schedules stay paused or active as they are on the server. */
  paused?: boolean | undefined;
  owner?: string | undefined;
  digests: boolean;
  allowOtherCluster?: boolean | undefined;
  /** The retention rules, and when the expiry runs. */
  expiry?: { keep: NonNullable<SetInput['keep']>; timing: Timing };
  /** Other roots that get copies. */
  copying?: { copies: NonNullable<SetInput['copies']>; timing: Timing };
  drill?: { on: string; timing: Timing };
  archive?: { windowMs: number; timing: Timing };
  objective?: Pick<BackupObjective, 'rpoMs' | 'provenMs' | 'copiedMs'>;
  /** Who gets alerts, and how often the set is checked. `to` names alert targets of the clusters file (H32). */
  watch?: { to: string[]; remindMs: number; timing: Timing };
  /**
   * Warnings about durations such as `6m`, which means minutes but may have been meant as months. They are collected
   * while loading, since a parsed duration no longer shows how it was written.
   */
  unitAdvice?: string[];
}

const BACKUPS_FILE: FileKind<typeof backupsSchema> = {
  what: 'backups file',
  code: 'backups.invalid',
  schema: backupsSchema,
  listWidenings: (file) => inEachEntry(file, 'sets', ({ copies }) => [...KEEP_WIDENINGS, ...listCopyWidenings(copies)]),
  secretFix: 'Name the alert target here, and describe it in the clusters file.',
  example: `sets:
  nightly:
    cluster: old
    tables: [orders, 'shop:*']
    root: backups
    schedule: { cron: '0 3 * * *', timezone: Europe/Berlin }
    keep: { last: 7, daily: 14, weekly: 8, monthly: 12 }
    drill: { every: 7d, on: new }
    objective: { rpo: 26h, proven: 14d }
`,
};

interface Surroundings {
  /** The current time. A schedule that does not fire repeatedly from this time on is refused. */
  nowMs: number;
  inventory?: Inventory | undefined;
}

/** @throws Failure `backups.invalid` with every problem at once, each with file, line, column, value and rule. */
export function loadBackupsFile(file: string, surroundings: Surroundings): BackupsFile {
  const path = resolve(file);
  return parseBackupsFile(readConfigFile(BACKUPS_FILE, path), { ...surroundings, file: path });
}

export function parseBackupsFile(text: string, { file, ...rest }: Surroundings & { file: string }): BackupsFile {
  const { data, source } = parseConfigFile(BACKUPS_FILE, { file, text });
  const problems = checkBackups({ input: data, source, ...rest });
  if (problems.length > 0) throw refuseConfigFile(BACKUPS_FILE, { file, problems });
  const written = toFields(toFields(source.value)['sets']);
  const sets = Object.entries(data.sets).map(([name, input]) => {
    const unitAdvice = adviseOnMonths(written[name]);
    return { ...toBackupSet(name, input), ...(unitAdvice.length > 0 && { unitAdvice }) };
  });
  return { file, taskQueue: data.taskQueue, sets };
}

function toInterval(everyMs: number, offsetMs = 0): Timing {
  const rest = { timezone: 'UTC', jitterMs: 0, windowMs: DEFAULT_WINDOW_MS, pauseOnFailure: false };
  return { calendars: [], intervals: [{ everyMs, offsetMs }], ...rest };
}

/**
 * By default an expiry runs around noon UTC, since it must wait for running backups and few backups run at noon. The
 * exact minute is derived from the set's name, since the expiries in one root also wait for each other.
 */
function toExpiryTiming(set: string): Timing {
  return toDaily(11, set);
}

/** Once a day, within two hours after `hour` UTC. */
function toDaily(hour: number, set: string): Timing {
  const minute = hour * 60 + (numberOf(set) % 120);
  return toInterval(86_400_000, minute * 60_000);
}

const ARCHIVE_EVERY_MS = 900_000;
const WATCH_EVERY_MS = 600_000;

function toBackupSet(name: string, input: SetInput): BackupSet {
  const { schedule, expire, drill, keep, copies, copying, pointInTime, objective, alerts, ...asGiven } = input;
  const { timezone } = schedule;
  return {
    name,
    ...asGiven,
    // Stored schedules have this value, and `apply` would show another one as a change.
    digests: input.digests ?? drill !== undefined,
    schedule: toTiming(schedule),
    ...(keep && {
      expiry: { keep: { timezone, ...keep }, timing: expire ? toTiming(expire, { timezone }) : toExpiryTiming(name) },
    }),
    // By default copies run before the expiry, so that it can delete the backups that have moved to another root.
    ...(copies && {
      copying: {
        copies: copies.map((copy) => ({ ...copy, keep: copy.keep && { timezone, ...copy.keep } })),
        timing: copying ? toTiming(copying, { timezone }) : toDaily(8, name),
      },
    }),
    ...(drill && { drill: { on: drill.on ?? input.cluster, timing: toTiming(drill, { timezone }) } }),
    ...(pointInTime && { archive: toArchive(pointInTime) }),
    ...(objective && { objective: toObjective(objective) }),
    ...(alerts && { watch: toWatch(alerts) }),
  };
}

function toArchive({ window, every = ARCHIVE_EVERY_MS }: NonNullable<SetInput['pointInTime']>) {
  return { windowMs: window, timing: toInterval(every) };
}

function toWatch({ to = [], every = WATCH_EVERY_MS, remind = REMIND_MS }: NonNullable<SetInput['alerts']>) {
  return { to, remindMs: remind, timing: toInterval(every) };
}

function toObjective({ rpo, proven, copied }: NonNullable<SetInput['objective']>): BackupSet['objective'] {
  return { rpoMs: rpo, provenMs: proven, copiedMs: copied };
}
