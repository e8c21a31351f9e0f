import { makeContinueAsNewFunc, workflowInfo } from '@temporalio/workflow';
import type { CarriedRun } from '../contract/migration/carried-run.ts';
import { attendRun } from '../flow/migration/attend-run.ts';
import { toCarried } from '../flow/migration/carry-run.ts';
import { replicateWave } from '../flow/migration/migrate-wave.ts';

/**
 * Brings tables to another cluster, and keeps them in step there for years: a migration without a cutover, with its own steps
 * and messages. It ends when a person cancels it: what it has made is undone, and the target keeps its tables.
 *
 * Input: one JSON object, e.g. `{"source": "old", "target": "new", "tables": ["shop:*"]}`; started without, it fails at
 * once and shows an example. Query `status` answers `MigrationStatus`.
 *
 * @param carried only by the run before this one, which ended since its history was long.
 * @throws ApplicationFailure with a code of the failure table; `details[1]` is the report.
 */
export async function replicateTables(input?: unknown, carried?: CarriedRun): Promise<never> {
  const run = await attendRun(input, {
    isStanding: true,
    carried,
    follow: async (followed, work) => {
      await replicateWave(followed, work);
      followed.live.isHandedOver = true;
      return followed;
    },
  });
  // The next run would inherit a pin, and a replication would stay on its first build for years.
  const upgrade = workflowInfo().targetWorkerDeploymentVersionChanged;
  const options = upgrade ? ({ initialVersioningBehavior: 'AUTO_UPGRADE' } as const) : {};
  return makeContinueAsNewFunc<typeof replicateTables>(options)(input, toCarried(run));
}
