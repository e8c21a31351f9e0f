import { NO_ACCESS as holdsOn } from '../../../contract/failures.ts';
import type { PlannedTable } from '../../../contract/migration/plan.ts';
import { toReopenTurns } from '../../../contract/reopen-turns.ts';
import { forEachBounded } from '../../bounded.ts';
import { step } from '../../step-proxies.ts';
import { quarantineOnFailure } from '../copy/quarantine.ts';
import { definePhase, type Phase } from '../define-phase.ts';
import { getWave, type Run, waitWhilePaused } from '../run.ts';

/**
 * Sets REPLICATION_SCOPE to 1 where it is 0. The tables change in turns, so that few regions reopen at a time. A table that
 * refuses is quarantined.
 */
export const setReplicationScopes: Phase = definePhase(
  { name: 'scopes', what: 'set the replication scopes' },
  async (run) => {
    for (const turn of toReopenTurns(getWave(run))) {
      await waitWhilePaused(run);
      await forEachBounded(turn, turn.length, (table) =>
        quarantineOnFailure(run, table.table, () => setReplicationScope(run, table)),
      );
    }
  },
);

export async function setReplicationScope({ ref }: Run, { table, families, disabled }: PlannedTable): Promise<void> {
  if (disabled) return;
  const input = { run: ref, table, families: families.map(({ name }) => name) };
  await step('setReplicationScope', input, { summary: `replication scope of ${table}`, holdsOn });
}
