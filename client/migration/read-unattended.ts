import type { Client } from '@temporalio/client';
import { isLastKnown, LAST_KNOWN, type LastKnown } from '../../workflows/contract/migration/last-known.ts';
import { readUnattended, type Unanswered, type UnattendedRun } from '../temporal/read-unattended.ts';
import type { StatusView } from '../render/migration/migration-status.ts';

export interface UnattendedMigration extends UnattendedRun {
  lastKnown?: LastKnown;
}

export interface AttendedMigration extends StatusView {
  /** Temporal's execution status, e.g. `TERMINATED`. */
  workflow: string;
}

export type MigrationView = AttendedMigration | UnattendedMigration;

/** Reads a migration for which no worker answers. */
export async function readUnattendedMigration(client: Client, wanted: Unanswered): Promise<UnattendedMigration> {
  const { view, memo } = await readUnattended(client, wanted);
  const lastKnown = memo?.[LAST_KNOWN];
  return { ...view, ...(isLastKnown(lastKnown) ? { lastKnown } : {}) };
}
