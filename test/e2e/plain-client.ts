import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const SCRIPT = fileURLToPath(new URL('plain-client.rb', import.meta.url));

/** HBase's own shell, which stays open. It changes tables as an operator does, and judges them without the product. */
export interface PlainClient extends AsyncDisposable {
  /** Runs commands of the shell or of plain-client.rb, one after another, and returns the value of the last one. */
  run(...lines: string[]): Promise<string>;
  /** Every visible version of every cell, as `row/family:qualifier/timestamp=value`. */
  readCells(table: string): Promise<string[]>;
}

export function openPlainClient({ binDir }: { binDir: string }): PlainClient {
  const shell = spawn(path.join(binDir, 'hbase'), ['shell', '-n', SCRIPT], { stdio: 'pipe' });
  const closed = once(shell, 'close');
  let log = '';
  shell.stderr.on('data', (chunk: Buffer) => (log = `${log}${chunk.toString()}`.slice(-2_000)));
  const output = createInterface(shell.stdout)[Symbol.asyncIterator]();

  async function ask(line: string): Promise<string> {
    shell.stdin.write(`${line}\n`);
    for (let read = await output.next(); read.done !== true; read = await output.next()) {
      if (read.value.startsWith('ANSWER ')) return read.value.slice('ANSWER '.length);
      if (read.value.startsWith('ERROR ')) throw new Error(`${line}: ${read.value}`);
    }
    throw new Error(`The shell ended at "${line}": ${log}`);
  }

  async function run(...lines: string[]): Promise<string> {
    let answer = '';
    for (const line of lines) answer = await ask(line);
    return answer;
  }

  return {
    run,
    readCells: async (table) => (await run(`cells '${table}'`)).split(' ').filter((cell) => cell !== ''),
    async [Symbol.asyncDispose]() {
      shell.kill();
      await closed;
    },
  };
}
