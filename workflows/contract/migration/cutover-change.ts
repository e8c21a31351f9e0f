import type { Finding } from '../findings.ts';
import type { TableName } from '../names.ts';
import type { RunRef } from '../run.ts';
import type { MigrationRequest } from './requests/migrate-tables.ts';

/** New settings for the cutover of a running migration. An omitted field keeps its value. */
export interface ChangeCutover {
  by?: string;
  /** A duration from `"1s"` to `"1h"`. */
  maxWritePause?: string;
  fence?: MigrationRequest['cutover']['fence'];
  /** The command in the clusters file that fences and unfences the application. Required with the fence `"command"`. */
  fenceCommand?: string;
  /** The command in the clusters file that switches the clients. */
  switchClients?: string;
  /** How long a rollback stays possible after the cutover: a duration from `"1m"` to `"30d"`. */
  rollbackWindow?: string;
  /** The codes of warnings to accept. Only allowed together with `rollbackWindow` or the fence `hold`. */
  acceptWarnings?: string[];
}

/** The input of the step that validates a `changeCutover`. */
export interface CutoverChangeInput {
  run: RunRef;
  /** The run's request, with the settings that currently apply. */
  request: MigrationRequest;
  settings: Omit<ChangeCutover, 'by'>;
  /** Copied from the plan. Present if the run can move clients back after an earlier cutover or failover. */
  wayBack?: { fenceCommand?: string | undefined } | undefined;
  /** The tables of the wave. */
  tables: TableName[];
}

/** A rollback window that a `changeCutover` has added or changed. */
export interface ChangedWindow {
  rollbackWindowMs: number;
  /** The codes of the warnings about a rollback, all of which were accepted. */
  acceptWarnings: string[];
}

/** A new rollback window, with the preflight's findings about it. */
export interface JudgedWindow extends ChangedWindow {
  findings: Finding[];
}

/**
 * All settings that apply after a `changeCutover`, including those that it did not change. The rollback window is
 * included once any change has set it.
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

/**
 * The changes that operators had made to the plan by the time a cutover attempt fenced the source: new cutover
 * settings, and tables that were left out.
 * WARNING: this is stored in run records.
 */
export interface Decisions {
  changedCutover?: ChangedCutover | undefined;
  leftOut?: TableName[];
}

/** The blocker code that is shown while a step validates a `changeCutover`. */
export const CHANGING_CUTOVER = 'cutover-change';

/** The prefix of the notice for a `changeCutover` whose settings were refused. */
export const CHANGE_REFUSED = 'the change of the cutover was refused';
