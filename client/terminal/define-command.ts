import { buildCommand, type Command, type FlagParametersForType, type TypedCommandParameters } from '@stricli/core';
import type { ConnectionFlags } from '../temporal/connect.ts';
import { type AppContext, Interruption } from './context.ts';
import { createOutput, type Output } from './output.ts';
import { type HelpSections, withHelpSections } from './help-sections.ts';
import { formatFailure } from './format-failure.ts';
import { flag, text } from './flags.ts';
import { proposeNames } from './propose-names.ts';

export interface CommonFlags extends ConnectionFlags {
  json?: boolean;
}

const COMMON_FLAGS: FlagParametersForType<CommonFlags, AppContext> = {
  address: text('Temporal server (default: TEMPORAL_ADDRESS, the profile, localhost:7233)', 'host:port'),
  namespace: text('Temporal namespace (default: TEMPORAL_NAMESPACE, the profile, default)', 'name'),
  profile: text('Profile of temporal.toml (default: TEMPORAL_PROFILE, default)', 'name'),
  taskQueue: text('Task queue of the workers (default: TEMPORAL_HBASE_TASK_QUEUE, hbase)', 'name'),
  json: flag('Print one JSON document on stdout'),
};

interface PositionalArgument {
  placeholder: string;
  brief: string;
  optional?: boolean;
}

export interface CommandDefinition<Flags> extends HelpSections {
  brief: string;
  description?: string;
  flags: FlagParametersForType<Flags, AppContext>;
  /** Names and meanings of positional arguments; `optional` ones come last. */
  arguments?: PositionalArgument[];
  /** An argument that is given one or more times. Use it instead of `arguments`. */
  repeatedArgument?: PositionalArgument;
  run(call: CommandCall<Flags>): Promise<number | void>;
}

export interface CommandCall<Flags> {
  flags: Flags & CommonFlags;
  arguments: string[];
  context: AppContext;
  output: Output;
}

/**
 * Defines a command with the common flags, examples in its help, and uniform error handling. `run` returns an exit
 * code, or nothing for 0.
 */
export function defineCommand<Flags extends object>(definition: CommandDefinition<Flags>): Command<AppContext> {
  const [taken] = Object.keys(COMMON_FLAGS).filter((name) => name in definition.flags);
  // A common flag would replace the command's own flag of the same name. For example, a `--namespace` that is meant for
  // HBase would be read as Temporal's namespace.
  if (taken !== undefined) throw new TypeError(`a command cannot have a flag "${taken}" of its own`);
  const repeated = definition.repeatedArgument;
  // The cast is needed because Stricli expects a tuple type for each command's positional arguments, whereas ours are
  // built from an array at run time. All of them are strings.
  const parameters = {
    flags: { ...definition.flags, ...COMMON_FLAGS },
    positional: repeated
      ? { kind: 'array', parameter: toPositional(repeated), minimum: 1 }
      : { kind: 'tuple', parameters: (definition.arguments ?? []).map(toPositional) },
  } as unknown as TypedCommandParameters<Readonly<Record<string, unknown>>, string[], AppContext>;
  const command = buildCommand<Readonly<Record<string, unknown>>, string[], AppContext>({
    docs: {
      brief: definition.brief,
      fullDescription: definition.description ?? definition.brief,
      customUsage: [repeated ? `<${repeated.placeholder}>... [options]` : toUsage(definition.arguments ?? [])],
    },
    parameters,
    async func(this: AppContext, parsed: Readonly<Record<string, unknown>>, ...args: string[]) {
      const flags = parsed as Flags & CommonFlags;
      const output = createOutput(this, flags);
      try {
        const exitCode = await runByName(definition, { flags, arguments: args, context: this, output });
        this.process.exitCode = exitCode ?? 0;
      } catch (error) {
        if (error instanceof Interruption) {
          this.process.exitCode = error.exitCode;
          return;
        }
        const { toReportedFailure } = await import('../temporal/reported-failure.ts');
        const failure = toReportedFailure(error);
        output.fail(formatFailure(failure), { error: failure });
        this.process.exitCode = failure.exitCode;
      }
    },
  });
  return withHelpSections(command, definition);
}

/** If no workflow has the given ID, the command runs for the one that has it as its name. */
async function runByName<Flags>(
  definition: CommandDefinition<Flags>,
  call: CommandCall<Flags>,
): Promise<number | void> {
  try {
    return await definition.run(call);
  } catch (error) {
    const [given = '', ...rest] = call.arguments;
    if (definition.arguments?.[0]?.placeholder !== 'workflow-id') throw error;
    const { WorkflowNotFoundError } = await import('@temporalio/client');
    if (!(error instanceof WorkflowNotFoundError) || error.workflowId !== given) throw error;
    const workflowId = await findNamed(given, call);
    if (workflowId === undefined) throw error;
    return await definition.run({ ...call, arguments: [workflowId, ...rest] });
  }
}

async function findNamed(name: string, { context, flags }: CommandCall<unknown>): Promise<string | undefined> {
  const { resolveRun } = await import('../temporal/resolve-run.ts');
  await using connected = await context.connect(flags);
  return await resolveRun(connected.client, name);
}

/** Omits the options, which have their own section and would bury the arguments in the usage line. */
function toUsage(positional: PositionalArgument[]): string {
  return [
    ...positional.map(({ placeholder, optional }) => (optional ? `[${placeholder}]` : `<${placeholder}>`)),
    '[options]',
  ].join(' ');
}

function toPositional({ placeholder, brief, optional }: PositionalArgument) {
  return { parse: String, brief, placeholder, optional: optional === true, ...proposeNames(placeholder) };
}
