import { patched } from '@temporalio/workflow';
import { isDryRun } from './dry-run.ts';

/** Whether a migration, or a `clean` of one, looks a last time for bulk loads, and may disable the moved tables. */
export function closesMovedTables(): boolean {
  // WARNING: this name is in recorded histories; never rename it.
  return isDryRun() || patched('closes-moved-tables');
}
