import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { beforeAll, describe, expect, test } from 'vitest';
import { listEndings, toCloseEvent } from './endings.ts';
import { listHistories, readHistory, toStoryName } from './history-files.ts';

/**
 * Runs in flight survive an upgrade: every recorded history gives the same commands with the code of today. A version has
 * none before `npm run record-histories`, which belongs to its release: until then its order of commands may change.
 */

const files = listHistories();
const logger = new DefaultLogger('ERROR');
const failures = new Map<string, string>();

let workflowBundle: { code: string };
beforeAll(async () => {
  Runtime.install({ logger });
  const workflowsPath = fileURLToPath(new URL('../../workflows/index.ts', import.meta.url));
  workflowBundle = await bundleWorkflowCode({ workflowsPath, logger });
  // By one worker: a worker for each costs more than the replay.
  const histories = files.map((file) => ({ workflowId: file, history: readHistory(file) }));
  for await (const { workflowId, error } of Worker.runReplayHistories({ workflowBundle }, histories))
    if (error !== undefined) failures.set(workflowId, String(error));
});

const replay = (history: unknown): Promise<void> => Worker.runReplayHistory({ workflowBundle }, history);

describe('replay', () => {
  test.each(files)('%s gives the same commands', (file) => {
    expect(failures.get(file)).toBeUndefined();
  });

  test.each(listEndings())('$type, $ending: has a history, which ends so', ({ type, ending }) => {
    const [file = `no ${type}-${ending}`] = files.filter((one) => toStoryName(one) === `${type}-${ending}`);
    const { events } = readHistory(file);
    expect(events[0]?.workflowExecutionStartedEventAttributes?.workflowType.name).toBe(type);
    expect(events.at(-1)?.eventType).toBe(toCloseEvent(ending));
  });

  const migrations = files.filter((file) => toStoryName(file) === 'migrateTables-completed');

  test.each(migrations)('%s: a changed order of commands is caught', async (file) => {
    const history = readHistory(file);
    const scheduled = history.events.filter((event) => event.activityTaskScheduledEventAttributes !== undefined);
    const [first, second] = scheduled;
    [first!.activityTaskScheduledEventAttributes, second!.activityTaskScheduledEventAttributes] = [
      second!.activityTaskScheduledEventAttributes!,
      first!.activityTaskScheduledEventAttributes!,
    ];
    await expect(replay(history)).rejects.toThrow(/TMPRL1100|[Nn]ondeterminism/);
  });

  test.each(migrations)('%s: a renamed step is caught', async (file) => {
    const history = readHistory(file);
    const addPeer = history.events.find(
      ({ activityTaskScheduledEventAttributes: scheduled }) => scheduled?.activityType.name === 'hbase.addPeer',
    );
    addPeer!.activityTaskScheduledEventAttributes!.activityType.name = 'hbase.openPeer';
    await expect(replay(history)).rejects.toThrow(/TMPRL1100|[Nn]ondeterminism/);
  });
});
