import { NO_ACCESS as holdsOn } from '../../../contract/failures.ts';
import type { PlannedTable } from '../../../contract/migration/plan.ts';
import { step } from '../../step-proxies.ts';
import { quarantineOnFailure } from '../copy/quarantine.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { getWave, type Run, waitWhilePaused } from '../run.ts';

/**
 * Sets REPLICATION_SCOPE to 1 where it is 0. Each change reopens all regions of its table, so the tables change one after the
 * other. A table that refuses is quarantined.
 */
export const setReplicationScopes: Phase = definePhase(
  { name: 'scopes', what: 'set the replication scopes' },
  async (run) => {
    for (const table of getWave(run)) {
      await waitWhilePaused(run);
      await quarantineOnFailure(run, table.table, () => setReplicationScope(run, table));
    }
  },
);

export async function setReplicationScope({ ref }: Run, { table, families, disabled }: PlannedTable): Promise<void> {
  if (disabled) return;
  const input = { run: ref, table, families: families.map(({ name }) => name) };
  await step('setReplicationScope', input, { summary: `replication scope of ${table}`, holdsOn });
}
