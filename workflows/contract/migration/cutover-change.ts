import type { Finding } from '../findings.ts';
import type { TableName } from '../names.ts';
import type { RunRef } from '../run.ts';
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
  /** How long a rollback stays possible after the cutover: a duration from `"1m"` to `"30d"`. */
  rollbackWindow?: string;
  /** Codes of warnings that are accepted; only with `rollbackWindow` or the fence `hold`. */
  acceptWarnings?: string[];
}

/** What the step that checks a `changeCutover` is given. */
export interface CutoverChangeInput {
  run: RunRef;
  /** It has the settings that are in force. */
  request: MigrationRequest;
  settings: Omit<ChangeCutover, 'by'>;
  /** As the plan of a way back or of a failback has it. */
  wayBack?: { fenceCommand?: string | undefined } | undefined;
  /** The tables of the wave. Absent if a worker before 0.5.0 has asked, which would ignore a rollback window. */
  tables?: TableName[];
}

/** A rollback window that a `changeCutover` has added or changed. */
export interface ChangedWindow {
  rollbackWindowMs: number;
  /** Codes of the warnings about its way back, all of which were accepted. */
  acceptWarnings: string[];
}

/** The answer of the preflight to a new rollback window. */
export interface JudgedWindow extends ChangedWindow {
  findings: Finding[];
}

/**
 * The settings that are in force after a `changeCutover`, also those that it has left as they were. The rollback window is
 * among them once a change has named it.
 */
export interface ChangedCutover
  extends
    Partial<ChangedWindow>,
    Pick<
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
