import { Failure } from '../../workflows/contract/failure.ts';
import type { BackupObjective } from '../../workflows/contract/backup/requests/watch-backups.ts';
import { DURATION_UNITS, parseDuration } from '../../workflows/contract/parse-time.ts';
import type { CommandCall } from '../terminal/define-command.ts';
import type { StatusPlace } from './read-set-statuses.ts';
import { loadBackupsFile } from './schedules/backups-file.ts';

/** The options that select sets. */
export interface PlaceQuestion {
  cluster?: string;
  root?: string;
  set?: string;
}

interface ObjectiveFlags {
  rpo?: string;
  proven?: string;
}

interface Places {
  places: StatusPlace[];
  /** Task queue of the file's schedules. */
  taskQueue?: string | undefined;
}

/**
 * Selects the sets of the given backups file or, without a file, all sets in the root that the options name.
 *
 * @throws Failure `request.invalid` if there is neither a file nor both `--cluster` and `--root`.
 */
export function readPlaces({ flags, arguments: [file], context }: CommandCall<PlaceQuestion & ObjectiveFlags>): Places {
  return file === undefined ? { places: [readPlace(flags)] } : readFilePlaces(file, context.nowMs());
}

export function readFilePlaces(file: string, nowMs: number): Places {
  const { sets, taskQueue } = loadBackupsFile(file, { nowMs });
  const places = new Map<string, StatusPlace>();
  for (const { name, cluster, root, objective, archive } of sets) {
    const everyMs = archive?.timing.intervals[0]?.everyMs;
    const key = `${cluster} ${root}`;
    const place = places.get(key) ?? { cluster, root, sets: [], objective: {} };
    place.sets?.push({
      set: name,
      objective: { ...objective, ...(everyMs === undefined ? {} : { archiveEveryMs: everyMs }) },
    });
    places.set(key, place);
  }
  return { places: [...places.values()], taskQueue };
}

function readPlace({ cluster, root, rpo, proven }: PlaceQuestion & ObjectiveFlags): StatusPlace {
  if (cluster === undefined || root === undefined) {
    throw new Failure('request.invalid', 'Name a backups file, a scheduled set with --set, or --cluster and --root.');
  }
  const objective: BackupObjective = {
    ...(rpo === undefined ? {} : { rpoMs: toMs('--rpo', rpo) }),
    ...(proven === undefined ? {} : { provenMs: toMs('--proven', proven) }),
  };
  return { cluster, root, objective };
}

function toMs(flag: string, given: string): number {
  const parsed = parseDuration(given);
  if ('ms' in parsed) return parsed.ms;
  const cause = parsed.cause ?? 'is not a valid duration';
  const message = `${flag} ${JSON.stringify(given)} ${cause}. Example: 26h or 14d (units: ${DURATION_UNITS}).`;
  throw new Failure('request.invalid', message);
}
