import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import type { CommandCall } from '../terminal/define-command.ts';
import { type ConnectedClient, toDetailsLink } from '../temporal/connect.ts';
import { toUiLink } from '../../workflows/contract/alerts.ts';
import type { StartedMigration } from './migration-client.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';

interface Start {
  connected: ConnectedClient;
  started: StartedMigration;
  /** What the output calls the run: `migration` or `replication`. */
  noun: string;
}

/** Prints how to follow a run that was just started, and whether it has passed the preflight. */
export async function followStart(
  { flags, context, output }: Pick<CommandCall<{ wait?: boolean }>, 'flags' | 'context' | 'output'>,
  { connected, started: { workflowId, runId }, noun }: Start,
): Promise<void> {
  const uiLink = toUiLink(connected.target, workflowId);
  output.note(`started ${workflowId}`);
  output.note(`  follow:  temporal-hbase status ${toShellWord(workflowId)} --watch`);
  output.note(`  web:     ${toDetailsLink(connected.target, { workflowId, runId })}`);
  const { reportPickup } = await import('../runs/report-pickup.ts');
  await reportPickup({ connected, workflowId, output });
  const { awaitChecks, watchMigration } = await import('./watch-migration.ts');
  if (flags.wait === true) return watchMigration({ connected, workflowId, context, output, until: hasArrived });
  // Print the ID first: a script may need it even if the preflight fails.
  output.line(workflowId);
  output.note('clusters and tables are checked first');
  const isChecked = await awaitChecks({ connected, workflowId, context, output });
  output.note(isChecked ? `the checks have passed; the ${noun} runs by itself now` : 'the checks are not done yet');
  output.document({ workflowId, runId, uiLink });
}

/** In these phases a run can stay open for days or years, so `--wait` returns. */
function hasArrived({ phase }: MigrationStatus): boolean {
  return phase === 'replicating' || phase === 'way-back' || phase === 'redirecting';
}
