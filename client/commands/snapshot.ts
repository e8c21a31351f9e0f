import { buildRouteMap } from '@stricli/core';
import type { AppContext } from '../terminal/context.ts';
import { snapshotListCommand, snapshotRemoveCommand } from './local-snapshots/listing.ts';
import { snapshotRestoreCommand, snapshotTakeCommand } from './local-snapshots/operations.ts';

export const snapshotRoutes = buildRouteMap<string, AppContext>({
  routes: {
    take: snapshotTakeCommand,
    list: snapshotListCommand,
    restore: snapshotRestoreCommand,
    remove: snapshotRemoveCommand,
  },
  docs: { brief: 'Snapshots as rollback points on their own cluster, taken in seconds' },
});
