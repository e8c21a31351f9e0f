import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const SCRIPT = fileURLToPath(new URL('plain-client.rb', import.meta.url));

/** A command has raised an error. The shell is still open. */
export class ShellError extends Error {}

/** HBase's own shell, which stays open. It changes tables as an operator does, and judges them without the product. */
export interface PlainClient extends AsyncDisposable {
  /**
   * Runs commands of the shell or of plain-client.rb, one after another, and returns the value of the last one. Several calls
   * run side by side.
   */
  run(...lines: string[]): Promise<string>;
  /** Every visible version of every cell, as `row/family:qualifier/timestamp=value`. */
  readCells(table: string): Promise<string[]>;
  /** The same of a table that its clients have left. It fails unless that table is disabled, and leaves it so. */
  readMovedCells(table: string): Promise<string[]>;
}

export function openPlainClient({ binDir }: { binDir: string }, options: string[] = []): PlainClient {
  return openShellProcess([path.join(binDir, 'hbase'), 'shell', '-n', ...options, SCRIPT]);
}

/** Starts a program that answers numbered lines as plain-client.rb does. */
export function openShellProcess(
  [program = '', ...args]: string[],
  environment: Record<string, string> = {},
): PlainClient {
  const shell = spawn(program, args, { stdio: 'pipe', env: { ...process.env, ...environment } });
  const closed = once(shell, 'close');
  let log = '';
  const keep = (text: string): string => (log = `${log}${text}`.slice(-2_000));
  shell.stderr.on('data', (chunk: Buffer) => keep(chunk.toString()));
  // A line can be sent just after the shell has ended, and its caller then hears of that end.
  shell.stdin.on('error', (error) => (log += `\n${error.message}`));
  const waiting = new Map<string, (answer: [kind: string, text: string]) => void>();
  createInterface(shell.stdout).on('line', (line) => {
    const [, kind = '', number = '', text = ''] = /^(ANSWER|ERROR) (\d+) (.*)$/s.exec(line) ?? [];
    // A JVM that crashes or runs out of memory says so on its standard output, in lines that begin with this sign.
    if (line.startsWith('#')) keep(`${line}\n`);
    waiting.get(number)?.([kind, text]);
    waiting.delete(number);
  });
  let lastNumber = 0;

  async function ask(line: string): Promise<string> {
    const number = String((lastNumber += 1));
    const answered = new Promise<[kind: string, text: string]>((resolve) => waiting.set(number, resolve));
    shell.stdin.write(`${number} ${line}\n`);
    const answer = await Promise.race([answered, closed.then(() => undefined)]);
    if (answer === undefined)
      throw new Error(`The shell ended with ${shell.signalCode ?? shell.exitCode} at "${line}": ${log}`);
    const [kind, text] = answer;
    if (kind === 'ERROR') throw new ShellError(`${line}: ${text}`);
    return text;
  }

  async function run(...lines: string[]): Promise<string> {
    let answer = '';
    for (const line of lines) answer = await ask(line);
    return answer;
  }

  const toCells = (answer: string): string[] => answer.split(' ').filter((cell) => cell !== '');
  return {
    run,
    readCells: async (table) => toCells(await run(`cells '${table}'`)),
    readMovedCells: async (table) => toCells(await run(`while_enabled('${table}') { cells '${table}' }`)),
    async [Symbol.asyncDispose]() {
      shell.kill();
      await closed;
    },
  };
}
