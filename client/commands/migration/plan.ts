import { isLive, isRenamed, type MigrationPlan, type PlanReport } from '../../../workflows/contract/migration/plan.ts';
import { defineCommand } from '../../terminal/define-command.ts';
import type { Output } from '../../terminal/output.ts';
import { openMigrations } from '../../migration/open-migrations.ts';
import { requireWorker } from '../../temporal/require-worker.ts';
import { findUnaccepted, formatPlan } from '../../render/migration/plan.ts';
import { FAILURES } from '../../../workflows/contract/failures.ts';
import { REQUEST_FLAGS, readMigration, type RequestFlags } from './request-flags.ts';
import type { MigrateTablesInput } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import { toJsonText } from '../../../workflows/contract/plain-text.ts';
import { type TemporalTarget, toStartLink } from '../../temporal/connect.ts';
import { newId } from '../../temporal/new-id.ts';

export const planCommand = defineCommand<RequestFlags>({
  brief: 'Show the ordered steps of a migration with their remote commands; writes nothing',
  description:
    'Shows the ordered steps of a migration with their remote commands, and what was found; writes nothing. Warnings ' +
    'that are not accepted yet are shown beside the plan, and the exit code is then the one that `migrate` would have.',
  examples: [
    "temporal-hbase plan --source old --target new --tables 'orders,shop:*'",
    'temporal-hbase plan --input wave-1.json --json',
  ],
  flags: REQUEST_FLAGS,
  exits: { [FAILURES['preflight.failed'].exit]: 'something stops the migration, or a warning is not accepted' },
  async run({ flags, context, output }) {
    const request = await readMigration(flags);
    await using connected = await context.connect(flags);
    await requireWorker(connected);
    const client = await openMigrations(connected, output);
    const report = await client.planMigration(request);
    const exitCode = showPlan(report, output);
    if (lacksWayBack(report.plan)) output.line(NO_WAY_BACK);
    if (exitCode === 0) showStartForm(request, { target: connected.target, output });
    return exitCode;
  },
});

function showStartForm(
  request: MigrateTablesInput,
  { target, output }: { target: TemporalTarget; output: Output },
): void {
  const workflowId = `migrate-${request.name ?? `${request.source}-${request.target}`}-${newId()}`;
  output.line(`to start it in the Web UI, open ${toStartLink(target, { workflowId, workflowType: 'migrateTables' })}`);
  output.line('and paste this as its input:');
  output.verbatim(toJsonText(request));
}

const NO_WAY_BACK =
  'recommended: --rollback-window 48h. Without it, writes after the cutover cannot be brought back to the source';

function lacksWayBack({ request, tables }: MigrationPlan): boolean {
  return request.cutover.rollbackWindowMs === undefined && !tables.some(isRenamed) && tables.some(isLive);
}

/** The exit code is the one that the start would have. */
export function showPlan(result: PlanReport, output: Output): number {
  output.document(result);
  for (const line of formatPlan(result)) output.line(line);
  return findUnaccepted(result.plan).length === 0 ? 0 : FAILURES['preflight.failed'].exit;
}
