import { buildRouteMap } from '@stricli/core';
import type { AppContext } from '../terminal/context.ts';
import { backupAlertRoutes } from './backup/alert.ts';
import { backupAuditCommand } from './backup/audit.ts';
import { backupListCommand, backupShowCommand, backupVerifyCommand } from './backup/catalogue.ts';
import { backupKeepCommand } from './backup/keep.ts';
import { backupCopyCommand, backupMoveCommand } from './backup/copy.ts';
import { backupExpireCommand } from './backup/expire.ts';
import { backupExportCommand, backupExportsCommand, backupImportCommand } from './backup/export.ts';
import { backupAdoptCommand, backupDrillCommand, backupNowCommand, backupRestoreCommand } from './backup/operations.ts';
import { backupRunbookCommand } from './backup/runbook.ts';
import { backupStatusCommand } from './backup/status.ts';
import { backupScheduleRoutes } from './backup/schedule.ts';

export const backupRoutes = buildRouteMap<string, AppContext>({
  routes: {
    now: backupNowCommand,
    adopt: backupAdoptCommand,
    list: backupListCommand,
    status: backupStatusCommand,
    show: backupShowCommand,
    verify: backupVerifyCommand,
    keep: backupKeepCommand,
    restore: backupRestoreCommand,
    runbook: backupRunbookCommand,
    drill: backupDrillCommand,
    copy: backupCopyCommand,
    move: backupMoveCommand,
    expire: backupExpireCommand,
    audit: backupAuditCommand,
    alert: backupAlertRoutes,
    export: backupExportCommand,
    exports: backupExportsCommand,
    import: backupImportCommand,
    schedule: backupScheduleRoutes,
  },
  docs: { brief: 'Backups on a schedule, with tests that restore them' },
});
