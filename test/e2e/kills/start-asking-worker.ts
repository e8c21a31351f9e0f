import { fork } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { inject } from 'vitest';
import type { Bench } from '../support.ts';
import type { Answer, Question } from './asking-worker.ts';

const PROGRAM = fileURLToPath(new URL('asking-worker.ts', import.meta.url));

/** The workers and the killer share one log. */
export const toLogFile = ({ sandbox }: Bench) => path.join(sandbox.stateDir, 'logs', 'kills.log');

export async function startAskingWorker(bench: Bench, answer: (question: Question) => Promise<boolean>) {
  const env = { ...process.env, ...bench.sandbox.environment };
  const child = fork(PROGRAM, [bench.taskQueue, inject('workflowBundle')], { env, execArgv: [], silent: true });
  const closed = once(child, 'close');
  child.stdout!.resume();
  child.stderr!.on('data', (data: Buffer) => appendFileSync(toLogFile(bench), data));
  await Promise.race([once(child, 'message'), closed.then(() => Promise.reject(new Error('The worker has ended.')))]);
  const reply = async (question: Question) => {
    const answered: Answer = { id: question.id, isWanted: await answer(question) };
    if (!child.killed) child.send(answered);
  };
  child.on('message', (question: Question) => void reply(question));
  return {
    async kill() {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
