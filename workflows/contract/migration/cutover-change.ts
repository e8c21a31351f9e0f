import type { TableName } from '../names.ts';
import type { MigrationRequest } from './requests/migrate-tables.ts';

/** New settings for the cutover of a running migration. What is omitted stays as it is. */
export interface ChangeCutover {
  by?: string;
  /** A duration from `"1s"` to `"1h"`. */
  maxWritePause?: string;
  fence?: MigrationRequest['cutover']['fence'];
  /** Command of the clusters file that fences and unfences the application; needed with `"command"`. */
  fenceCommand?: string;
  /** Command of the clusters file that switches the clients. */
  switchClients?: string;
}

/** The settings that are in force after a `changeCutover`, also those that it has left as they were. */
export interface ChangedCutover extends Pick<
  MigrationRequest['cutover'],
  'maxWritePauseMs' | 'fence' | 'fenceCommand' | 'readOnlyAfterMark' | 'switchClients'
> {
  by: string;
  /** ISO time of the change. */
  at: string;
}

/** What operators had decided against the plan when an attempt fenced the source. WARNING: stored in run records. */
export interface Decisions {
  changedCutover?: ChangedCutover | undefined;
  leftOut?: TableName[];
}

/** The blocker of a run while a step checks a `changeCutover`. */
export const CHANGING_CUTOVER = 'cutover-change';

/** The first words of the notice that answers a `changeCutover` whose settings have failed their check. */
export const CHANGE_REFUSED = 'the change of the cutover was refused';
