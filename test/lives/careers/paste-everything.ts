/** The last event of a career: its operator pastes all that was printed, and the tables in use must keep every cell (H73). */
import * as fc from 'fast-check';
import pLimit from 'p-limit';
import { type PlainClient, ShellError } from '../../e2e/plain-client.ts';
import { judgeCells, type TableState } from '../judge.ts';
import type { Round } from '../round.ts';
import { readState, type Subject } from '../subject.ts';
import type { PrintedCommand, PrintedCommands } from './printed-commands.ts';

/** As from several terminals. A command that drops a table counts its requests for ten seconds. */
const COMMANDS_AT_ONCE = 3;

export async function pasteEverything(round: Round, printed: PrintedCommands): Promise<void> {
  const shell = round.stage.shells[round.home];
  await readEndedRuns(round, printed);
  await round.forEach(round.open, async (subject) => {
    await subject.carryOut('ensure_enabled $T');
    // Some advice has asked for the compaction first. HBase accepts it also where it does nothing.
    await subject.carryOut(round.subjects.indexOf(subject) % 2 === 0 ? 'compact_whole $T' : 'split_at $T, 70');
  });
  const before = await readTablesInUse(round);
  const canary = `${round.namespace}_canary`;
  await shell.run(`create_canary '${canary}'`);

  const { all } = printed;
  const shuffled = fc.shuffledSubarray(all, { minLength: all.length });
  const [commands = []] = await fc.sample(shuffled, { seed: round.seed, numRuns: 1 });
  await pLimit(COMMANDS_AT_ONCE).map(commands, (command) => paste(round, command));

  await shell.run(`outlast_canary '${canary}'`);
  await round.forEach(round.open, async (subject) => {
    for (const [table, state] of before.get(subject) ?? []) {
      const problems = await judge(shell, table, state);
      if (problems.length > 0) subject.end('harmed', `${table}, after the printed commands: ${problems.join('; ')}`);
    }
  });
}

/** Backups and restores have shown their commands only at their end. */
async function readEndedRuns({ stage, namespace }: Round, printed: PrintedCommands): Promise<void> {
  const types = "('migrateTables', 'replicateTables', 'backUpTables', 'restoreTables')";
  const query = `WorkflowId STARTS_WITH '${namespace}-' AND WorkflowType IN ${types} AND ExecutionStatus IN ('Completed', 'Failed')`;
  for await (const { workflowId } of stage.temporal.workflow.list({ query }))
    printed.read(await stage.temporal.workflow.getHandle(workflowId).query('status'), { workflowId });
}

/** The table of each life, and those that restores have made beside it. */
async function readTablesInUse(round: Round): Promise<Map<Subject, Map<string, TableState>>> {
  const shell = round.stage.shells[round.home];
  const tables = JSON.parse(await shell.run(`tables_of('${round.namespace}').to_json`)) as string[];
  const states = new Map(round.open.map((subject) => [subject, new Map<string, TableState>()]));
  await round.forEach(round.open, async (subject) => {
    for (const table of tables.filter((name) => name.startsWith(subject.table)))
      states.get(subject)!.set(table, (await readState(shell, table))!);
  });
  return states;
}

/** Much of it is refused by now, which is right. The stories show each answer. */
async function paste(round: Round, { command, cluster }: PrintedCommand): Promise<void> {
  const { shells } = round.stage;
  const answers: string[] = [];
  if (command.startsWith('temporal-hbase ')) {
    const { exitCode, stdout, stderr } = await round.stage.runCommand(command.split(' ').slice(1));
    if (command.includes(' --kept ') && exitCode !== 0 && exitCode !== 9)
      throw new Error(`${command} has ended with ${exitCode}: ${stdout}${stderr}`);
    answers.push(`exit ${exitCode} ${stdout}`);
  } else {
    const line = command.startsWith('hdfs dfs ') ? `hdfs_dfs ${JSON.stringify(command.split(' ').slice(2))}` : command;
    for (const shell of cluster === undefined ? Object.values(shells) : [shells[cluster]])
      answers.push(await shell.run(line).catch(toRefusal));
  }
  const answer = answers.join(' ').replaceAll('\n', ' ');
  round.pasted.push({ command, answer });
  const named = round.open.filter(({ table }) => command.includes(table) || command.includes(table.replace(':', '_')));
  round.note(named, `pasted: ${command} → ${answer.slice(0, 300)}`);
}

function toRefusal(error: unknown): string {
  if (error instanceof ShellError) return error.message;
  throw error;
}

/** A region whose files are missing would never open again, and would stop the other rounds, so the files are checked first. */
async function judge(shell: PlainClient, table: string, before: TableState): Promise<string[]> {
  if ((await readState(shell, table)) === undefined) return ['it does not exist'];
  const missing = await shell.run(`missing_files '${table}'`);
  if (missing !== '') return [`the files that it reads are gone: ${missing}`];
  await shell.run(`disable '${table}'; enable '${table}'`);
  return judgeCells((await readState(shell, table))!, { states: [before] });
}
