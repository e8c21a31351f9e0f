import type { DesiredSchedule, ScheduleShape } from './desired-schedules.ts';
import { type ArchivePlace, findEndedArchive, isLeftStopping } from './end-archive.ts';
import { listFollowing, warnOfLeftClusters } from './left-cluster.ts';
import { listAttributes, type LiveSchedule } from './live-schedules.ts';

/** What `apply` does about one schedule. */
export type ScheduleChange = { id: string; set: string } & (
  | { action: 'create'; desired: DesiredSchedule }
  | {
      action: 'update';
      desired: DesiredSchedule;
      /** A description of each changed field, e.g. `times: 0 2 * * * → 0 3 * * *`. */
      fields: string[];
      /** The file is unchanged since the last `apply`, so someone has edited the schedule on the server. */
      editedOutside: boolean;
      /** The archive that this schedule has fed until now, and that no schedule continues after the update. */
      endsArchive?: ArchivePlace;
    }
  | { action: 'unchanged'; paused: boolean; note: string }
  | { action: 'delete'; taskQueue: string; endsArchive?: ArchivePlace }
  /**
   * A schedule of ours that stays although the file lacks it, since `--prune` was not given. `halfDeleted` means that
   * an interrupted deletion left it paused.
   */
  | { action: 'left'; halfDeleted: boolean; endsArchive?: ArchivePlace }
);

export interface ScheduleDifference {
  /** The schedules of the file in its order, followed by those that are not in it. */
  changes: ScheduleChange[];
  /**
   * Schedule IDs that the file needs, but that belong to schedules which `apply` did not create. Nothing is applied
   * while there are any.
   */
  foreign: string[];
  /** Warnings about tables that may lose their backups through these changes. */
  warnings: string[];
  /** The schedules that run at once, since their tables have moved to a cluster on which they have no backup yet. */
  runNow: string[];
}

interface Sides {
  desired: DesiredSchedule[];
  live: LiveSchedule[];
  /** Whether to delete the schedules that `apply` created on the file's task queue and that the file no longer has. */
  prune: boolean;
}

export function diffSchedules({ desired, live, prune }: Sides): ScheduleDifference {
  const byId = new Map(live.map((schedule) => [schedule.id, schedule]));
  const wanted = new Set(desired.map(({ id }) => id));
  const queues = new Set(desired.map(({ shape }) => shape.taskQueue));
  const rest = live.filter(({ id, shape }) => !wanted.has(id) && queues.has(shape.taskQueue));
  return {
    changes: [
      ...desired.map((schedule) => toChange(schedule, byId.get(schedule.id))),
      ...rest.flatMap((schedule) => toRest(schedule, prune)),
    ],
    foreign: desired.flatMap(({ id }) => (byId.has(id) && byId.get(id)?.mark === undefined ? [id] : [])),
    warnings: warnOfLeftClusters(desired, live),
    runNow: listFollowing(desired, live),
  };
}

function toRest(live: LiveSchedule, prune: boolean): ScheduleChange[] {
  const { id, mark, shape } = live;
  if (mark === undefined) return [];
  const about = { id, set: mark.set, ...toEnd(findEndedArchive(live)) };
  return [
    prune
      ? { ...about, action: 'delete', taskQueue: shape.taskQueue }
      : { ...about, action: 'left', halfDeleted: isLeftStopping(live) },
  ];
}

function toEnd(place: ArchivePlace | undefined): { endsArchive?: ArchivePlace } {
  return place === undefined ? {} : { endsArchive: place };
}

function toChange(asInFile: DesiredSchedule, live: LiveSchedule | undefined): ScheduleChange {
  const { id, set } = asInFile;
  if (live === undefined) return { id, set, action: 'create', desired: asInFile };
  // Unpause a schedule that an interrupted deletion left paused, since the file has it again.
  const desired = isLeftStopping(live) ? { ...asInFile, paused: asInFile.paused ?? false } : asInFile;
  const fields = [
    ...diffShapes(live.shape, desired.shape),
    ...diffPaused(desired, live),
    ...diffAttributes(desired, live),
  ];
  if (fields.length === 0 && live.digest === desired.digest) {
    return { id, set, action: 'unchanged', paused: live.paused, note: live.note };
  }
  const editedOutside = live.digest === desired.digest && diffShapes(live.shape, desired.shape).length > 0;
  const ends = toEnd(findEndedArchive(live, desired));
  const shown = fields.length > 0 ? fields : [MARK_ONLY];
  return { id, set, action: 'update', desired, editedOutside, fields: shown, ...ends };
}

const MARK_ONLY = 'made by: an earlier version of the file → this one';

function diffPaused({ paused }: DesiredSchedule, live: LiveSchedule): string[] {
  return paused === undefined || paused === live.paused ? [] : [`paused: ${live.paused} → ${paused}`];
}

function diffAttributes({ attributes = [] }: DesiredSchedule, live: LiveSchedule): string[] {
  return attributes.flatMap(({ key: { name }, value }) => {
    const was = listAttributes(live.description).find(({ key }) => key.name === name)?.value ?? 'none';
    return show(was) === show(value) ? [] : [`${name}: ${show(was)} → ${show(value)}`];
  });
}

function diffShapes(before: ScheduleShape, after: ScheduleShape): string[] {
  const old = flatten(before);
  const now = flatten(after);
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((field) => {
    const [was, is] = [old.get(field), now.get(field)];
    return was === is ? [] : [`${field}: ${was ?? 'none'} → ${is ?? 'none'}`];
  });
}

/**
 * Maps the path of each leaf to its text. A list counts as one leaf, since it is clearer to show the whole old and new
 * list than one changed item.
 */
function flatten(value: object, prefix = ''): Map<string, string> {
  return new Map(
    Object.entries(value).flatMap(([name, part]: [string, unknown]): [string, string][] => {
      if (part === undefined) return [];
      const path = `${prefix}${name}`;
      if (typeof part !== 'object' || part === null || Array.isArray(part)) return [[path, show(part)]];
      return [...flatten(part, `${path}.`)];
    }),
  );
}

function show(value: unknown): string {
  if (Array.isArray(value)) return value.map(show).join(', ') || 'none';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
