import { userInfo } from 'node:os';
import type { Command } from '@stricli/core';
import type { AppContext } from '../../terminal/context.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { ConnectedClient } from '../../temporal/connect.ts';
import { defineCommand, type CommandCall, type CommandDefinition } from '../../terminal/define-command.ts';
import type { MigrationClient } from '../../migration/migration-client.ts';
import { openMigrations } from '../../migration/open-migrations.ts';
import { toCommands } from '../../../workflows/contract/migration/to-commands.ts';
import { requireFamily, STEERED } from '../../runs/run-family.ts';
import { text } from '../../terminal/flags.ts';

interface MessageFlags {
  by?: string;
}

const BY = text('Your name, for status and report (default: the user of this shell)', 'name');
const WORKFLOW_ID = { placeholder: 'workflow-id', brief: 'As `migrate` printed it, or the name of the request' };

interface Message<Flags> extends Pick<
  CommandDefinition<Flags>,
  'brief' | 'examples' | 'exits' | 'flags' | 'arguments'
> {
  /** The command accepts every kind of run, and checks the kind itself. */
  isForEveryRun?: true;
  /** Backups, restores and copies also accept this message. */
  isForOperations?: true;
  /** Returns the answer, or its lines if it has several. */
  send(client: MigrationClient, message: Sending<Flags>): Promise<string | string[]>;
}

export type Call = Pick<CommandCall<object>, 'context' | 'output'> & { connected: ConnectedClient };

export interface Sending<Flags> {
  workflowId: string;
  by: string;
  flags: Flags;
  rest: string[];
  call: Call;
}

/** A command that sends one update to a running migration and prints its answer. */
export function defineMessage<Flags extends object>({
  send,
  isForEveryRun,
  isForOperations,
  ...docs
}: Message<Flags>): Command<AppContext> {
  return defineCommand<Flags & MessageFlags>({
    ...docs,
    flags: { ...docs.flags, by: BY } as CommandDefinition<Flags & MessageFlags>['flags'],
    arguments: [WORKFLOW_ID, ...(docs.arguments ?? [])],
    async run({ flags, arguments: [workflowId = '', ...rest], context, output }) {
      await using connected = await context.connect(flags);
      if (isForEveryRun !== true)
        await requireFamily(isForOperations ? STEERED : ['migration'], connected.client, workflowId);
      const client = await openMigrations(connected, output);
      const answer = await send(client, {
        workflowId,
        by: flags.by ?? userInfo().username,
        flags,
        rest,
        call: { context, output, connected },
      }).catch(async (error: unknown) => {
        throw await explain(error, connected, workflowId);
      });
      const lines = [answer].flat();
      output.document({ workflowId, answer: lines.join('\n') });
      for (const line of lines) output.line(toCommands(line, { workflowId }));
      return answer === NOT_APPROVED || answer === NOT_CANCELLED ? 1 : 0;
    },
  });
}

/**
 * Makes an error more helpful. In a refusal, names of workflow messages become shell commands. A timeout becomes
 * `workflow.stuck` if the run's workflow task keeps failing.
 */
async function explain(error: unknown, { client }: Call['connected'], workflowId: string): Promise<unknown> {
  const { toReportedFailure } = await import('../../temporal/reported-failure.ts');
  const { code, message } = toReportedFailure(error);
  if (code === 'message.refused' || code === 'cutover.past-no-return')
    return new Failure(code, toCommands(message, { workflowId }));
  if (code !== 'temporal.unreachable') return error;
  // This call also throws if Temporal itself is unreachable.
  const { readFailingTask } = await import('../../temporal/read-stuck-task.ts');
  const stuck = await readFailingTask(client, workflowId);
  if (stuck === undefined) return error;
  return new Failure('workflow.stuck', `no worker can continue ${workflowId}: ${stuck.message}`, {}, { cause: error });
}

export const NOT_APPROVED = 'not approved';
export const NOT_CANCELLED = 'not cancelled';
