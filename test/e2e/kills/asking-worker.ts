/**
 * A worker that asks its parent process before each step, so that a kill can meet a step that takes milliseconds. Its arguments are
 * the task queue and the bundle.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ActivityInterceptorsFactory, NativeConnection, Worker } from '@temporalio/worker';
import { HBasePlugin } from '../../../worker/index.ts';

export interface Question {
  id: number;
  step: string;
  /** `before` is answered with whether the parent wants to hear `inside`, which is answered after the kill. */
  moment: 'before' | 'inside';
}

export interface Answer {
  id: number;
  isWanted: boolean;
}

/** A short step has then done its work, which Temporal has not learned yet. A long one is in the middle of it. */
const INSIDE_AFTER_MS = 300;

const [taskQueue = '', codePath = ''] = process.argv.slice(2);
const waiting = new Map<number, (isWanted: boolean) => void>();
let lastId = 0;

process.on('message', ({ id, isWanted }: Answer) => waiting.get(id)!(isWanted));
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));

function ask(question: Omit<Question, 'id'>) {
  const id = (lastId += 1);
  process.send!({ id, ...question });
  return new Promise<boolean>((resolve) => waiting.set(id, resolve));
}

/** An attempt that has failed sets a mark too. That is not the point of no return, and its guard may have ended. */
function toStep(activityType: string, [input]: readonly unknown[]) {
  const step = activityType.replace('hbase.', '');
  return step === 'setMark' && (input as { decision: string }).decision === 'unfence' ? 'setMark: unfence' : step;
}

const askAroundSteps: ActivityInterceptorsFactory = ({ info }) => ({
  inbound: {
    async execute(input, next) {
      const step = toStep(info.activityType, input.args);
      if (!(await ask({ step, moment: 'before' }))) return next(input);
      const working = next(input);
      await Promise.race([Promise.allSettled([working]), sleep(INSIDE_AFTER_MS)]);
      await ask({ step, moment: 'inside' });
      return working;
    },
  },
});

const worker = await Worker.create({
  connection: await NativeConnection.connect({ address: process.env['TEMPORAL_ADDRESS'] ?? '' }),
  taskQueue,
  workflowBundle: { codePath },
  plugins: [new HBasePlugin({ clusters: process.env['TEMPORAL_HBASE_CLUSTERS'] ?? '' })],
  interceptors: { activity: [askAroundSteps] },
});
process.send!('ready');
await worker.run();
