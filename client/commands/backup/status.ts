import type { FlagParametersForType } from '@stricli/core';
import type { AppContext } from '../../terminal/context.ts';
import { defineCommand } from '../../terminal/define-command.ts';
import type { PlaceQuestion } from '../../backup/read-places.ts';
import type { StatusFlags } from '../../backup/show-backup-status.ts';

import { flag, text, ONE_SET } from '../../terminal/flags.ts';

export const SET_FLAGS: FlagParametersForType<PlaceQuestion, AppContext> = {
  cluster: text('Cluster whose gateway reads the root (default: as the backups file says)', 'cluster'),
  root: text('Storage root of the clusters file (default: as the backups file says)', 'root'),
  set: ONE_SET,
};

const FLAGS: FlagParametersForType<StatusFlags, AppContext> = {
  ...SET_FLAGS,
  rpo: text('Objective: highest age of the last complete backup (default: none)', '26h'),
  proven: text('Objective: highest age of the last equal drill (default: none)', '14d'),
  html: text('Also write a page with a calendar of backups and drills (default: no page)', 'file'),
  nagios: flag('One line with performance data; exit 0 to 3'),
};

export const backupStatusCommand = defineCommand<StatusFlags>({
  brief: 'Show for each set the last complete backup, its age, and when a drill last proved a restore',
  examples: [
    'temporal-hbase backup status backups.yaml',
    'temporal-hbase backup status backups.yaml --html backups.html',
    'temporal-hbase backup status --cluster old --root backups --rpo 26h --proven 14d --nagios',
  ],
  flags: FLAGS,
  arguments: [{ placeholder: 'backups-file', brief: 'Its sets, with their objectives', optional: true }],
  exits: {
    1: 'a set has a problem; with --nagios: a warning',
    2: 'the command line is not valid; with --nagios also: critical',
    3: 'with --nagios: unknown, e.g. since no worker or no Temporal server answers',
  },
  run: async (call) => (await import('../../backup/show-backup-status.ts')).showBackupStatus(call),
});
