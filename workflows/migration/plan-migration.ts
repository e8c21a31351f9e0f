import { CancellationScope, workflowInfo } from '@temporalio/workflow';
import type { MigrationPlan, PlanMigrationInput, PlanReport } from '../contract/migration/plan.ts';
import { describeRecipe } from '../flow/describe-recipe.ts';
import { TableCopy } from '../flow/migration/copy/table-copy.ts';
import { Alerts } from '../flow/migration/monitor/alerts.ts';
import { RequestRecorder } from '../flow/migration/monitor/request-recorder.ts';
import { OperatorRequests } from '../flow/migration/requests/operator-requests.ts';
import { createRun, type Run } from '../flow/migration/run.ts';
import { MigrationStatusTracker } from '../flow/migration/status/status-tracker.ts';
import { step } from '../flow/step-proxies.ts';
import { toEndOfWorkflow } from '../flow/workflow-failure.ts';
import { copyTable } from './bootstrap-table.ts';
import { migrate } from './migrate-tables.ts';
import { replicate } from './replicate-tables.ts';

/**
 * Returns what `migrateTables` would do with the same input, and changes nothing. It returns a plan even if an
 * unaccepted warning would stop the migration.
 */
export function planMigration(input?: unknown): Promise<PlanReport> {
  return previewRun({ request: input }, migrate);
}

/** Like `planMigration`, but for `replicateTables`. */
export function planReplication(input?: unknown): Promise<PlanReport> {
  return previewRun({ request: input, isStanding: true }, replicate);
}

async function previewRun(
  asked: Pick<PlanMigrationInput, 'request' | 'isStanding'>,
  recipe: (run: Run) => Promise<unknown>,
): Promise<PlanReport> {
  const { workflowId } = workflowInfo();
  try {
    const preview = { ...asked, workflowId, isPreview: true };
    const { busiestServer, waves, reopenings, ...plan } = await step('planMigration', preview, {
      summary: 'look at both clusters',
    });
    const steps = await describeRecipe(async (fail) => {
      const run = createDryRun(plan, fail);
      const alerts = new Alerts(run.requests);
      alerts.addTargets(plan.request.alerts);
      try {
        await recipe(run);
      } finally {
        await alerts.close({ continues: false });
      }
    });
    return {
      plan,
      steps,
      ...(busiestServer && { busiestServer }),
      ...(waves && { waves }),
      ...(reopenings && { reopenings }),
    };
  } catch (error) {
    throw toEndOfWorkflow(error);
  }
}

/** Blockers that every healthy run has, and that the plan shows as steps. Any other blocker in a dry run is a bug. */
const EXPECTED = new Set(['approval', 'clients', 'lag']);

function createDryRun(plan: MigrationPlan, fail: (why: string) => void): Run {
  const first = { workflowId: plan.workflowId, source: plan.source.name, target: plan.target.name };
  const tracker = new MigrationStatusTracker(first, {
    publish: ({ blockers }) => {
      const unexpected = blockers.find(({ code }) => !EXPECTED.has(code));
      if (unexpected !== undefined) fail(unexpected.message);
    },
  });
  return createRun({
    plan,
    tracker,
    requests: new OperatorRequests(tracker),
    undoableWork: new CancellationScope(),
    recorder: new RequestRecorder(tracker),
    copyInDryRun: (input) => copyTable(new TableCopy(input)),
  });
}
