import { spawn } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { JRUBY } from '../../../activities/hbase/jruby.ts';

export interface Administrator extends Disposable {
  /** One after another; see `administer.rb`. */
  run(commands: readonly string[]): Promise<void>;
}

export function startAdministrator({ binDir }: { binDir: string }): Administrator {
  const child = spawn(path.join(binDir, 'hbase'), [...JRUBY, path.join(import.meta.dirname, 'administer.rb')]);
  let log = '';
  child.stderr.on('data', (text: Buffer) => (log = `${log}${text.toString()}`.slice(-3000)));
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    async run(commands) {
      for (const command of commands) {
        child.stdin.write(`${command}\n`);
        if ((await answers.next()).value !== 'DONE') throw new Error(`${command}: ${log}`);
      }
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}
