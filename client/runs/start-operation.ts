import { userInfo } from 'node:os';
import type { FlagParametersForType } from '@stricli/core';
import { formatFinding } from '../../workflows/contract/findings.ts';
import type { OperationPreview, OperationType } from '../../workflows/contract/operation.ts';
import { formatCommands } from '../render/omissions.ts';
import { formatSteps } from '../render/steps.ts';
import { toDetailsLink } from '../temporal/connect.ts';
import { toUiLink } from '../../workflows/contract/alerts.ts';
import { requireWorker } from '../temporal/require-worker.ts';
import { confirm, isAsked } from '../terminal/confirm.ts';
import type { AppContext } from '../terminal/context.ts';
import type { CommandCall } from '../terminal/define-command.ts';
import { flag, text, WAIT } from '../terminal/flags.ts';
import { toClientOptions } from './cluster-client.ts';
import { toFollowCommand } from './run-family.ts';

/** Flags of every command that starts an operation. */
export interface StartFlags {
  input?: string;
  cluster?: string;
  name?: string;
  wait?: boolean;
  plan?: boolean;
}

export const START_FLAGS: FlagParametersForType<StartFlags, AppContext> = {
  input: text('JSON file with the request, - for standard input; flags win (default: flags only)', 'file'),
  cluster: text('Cluster of the clusters file (default: that of --input)', 'cluster'),
  name: text(
    'Name of this run, for another scheduler: it is started once, and again only if it failed (default: a new one)',
    'nightly-2026-11-21',
  ),
  wait: WAIT,
  plan: flag('Only show the ordered steps with their remote commands; writes nothing'),
};

/** Returns the report if the operation was followed to its end. */
export async function startOperation(
  type: OperationType,
  { flags, context, output }: CommandCall<StartFlags>,
  request: object,
): Promise<unknown> {
  await using connected = await context.connect(flags);
  await requireWorker(connected);
  // Imported on demand, since it loads Temporal's SDK, which `--help` does not need.
  const { OperationClient } = await import('./operation-client.ts');
  if (flags.plan === true) {
    const preview = await new OperationClient(toClientOptions(connected, output)).planOperation(type, request);
    output.document(preview);
    for (const line of formatOperationPlan(preview)) output.line(line);
    return undefined;
  }
  const client = new OperationClient({ client: connected.client, taskQueue: connected.target.taskQueue });
  const asked = { by: userInfo().username, ...request };
  const { workflowId, runId, isOlder } = await client.startOperation(type, asked, { name: flags.name });
  const uiLink = toUiLink(connected.target, workflowId);
  output.note(isOlder ? `${workflowId} was started before; nothing was started now` : `started ${workflowId}`);
  output.note(`  follow:  ${toFollowCommand(workflowId)}`);
  output.note(`  web:     ${toDetailsLink(connected.target, { workflowId, runId })}`);
  const { reportPickup } = await import('./report-pickup.ts');
  await reportPickup({ connected, workflowId, output });
  if (flags.wait === true) {
    const { watchOperation } = await import('./watch-operation.ts');
    const report = await watchOperation({ connected, workflowId, context, output });
    output.document(report);
    return report;
  }
  output.line(workflowId);
  output.document({ workflowId, runId, uiLink, isOlder });
  return undefined;
}

/**
 * Asks for confirmation before an operation that deletes or replaces data. `show` prints what is affected, and returns
 * the question, or undefined if none is needed.
 */
export async function isStartAgreed(
  { flags, context, output }: CommandCall<{ yes?: boolean }>,
  show: () => Promise<string | undefined>,
): Promise<boolean> {
  if (!isAsked(context, { isAgreed: flags.yes === true })) return true;
  const question = await show();
  if (question === undefined || (await confirm(context, { question, isAgreed: false }))) return true;
  output.note('nothing was started');
  return false;
}

/** Formats the plan of a backup, a restore or another operation. */
export function formatOperationPlan({ plan, steps }: OperationPreview): string[] {
  const { operation, digest, cluster, root, tables, findings = [] } = plan;
  return [
    `plan ${digest}`,
    `  ${operation} of ${cluster.name}${root === undefined ? '' : `, root ${root.name} (${root.uri})`}`,
    ...tables.map(({ table }) => `  ${table}`),
    ...findings.flatMap((finding) => [`  ${formatFinding(finding)}`, ...formatCommands(finding)]),
    'steps',
    ...formatSteps(steps),
    'nothing was written',
  ];
}
