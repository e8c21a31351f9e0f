import { afterAll, beforeAll, expect, test } from 'vitest';
import { historyToJSON } from '../model/temporal/sdk-internals.ts';
import { type ModelEnvironment, startModelEnvironment } from '../workflows/model-environment.ts';
import { listEndings, toCloseEvent } from './endings.ts';
import { type HistoryJson, writeHistory } from './history-files.ts';
import { BACKUP_STORIES } from './stories/backup-stories.ts';
import { MIGRATION_STORIES } from './stories/migration-stories.ts';
import { SMALL_STORIES } from './stories/small-stories.ts';
import { SNAPSHOT_STORIES } from './stories/snapshot-stories.ts';
import type { Story } from './stories/story.ts';
import { TABLE_COPY_STORIES } from './stories/table-copy-stories.ts';
import { ROOT_COPY_STORIES } from './stories/root-copy-stories.ts';

/** Not a layer of tests: `npm run record-histories` runs it, and what it writes is committed once for each version. */

const version = process.env['HISTORIES_OF'] ?? '';
const wanted = (process.env['HISTORIES_ONLY'] ?? '').split(',');
const stories: Record<string, Record<string, Story>> = {
  ...MIGRATION_STORIES,
  ...BACKUP_STORIES,
  ...SNAPSHOT_STORIES,
  ...SMALL_STORIES,
  ...TABLE_COPY_STORIES,
  ...ROOT_COPY_STORIES,
};

let env: ModelEnvironment;
beforeAll(async () => {
  expect(version).not.toBe('');
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const chosen = listEndings().filter(({ type, ending }) => wanted.some((one) => `${type}-${ending}`.startsWith(one)));

test.concurrent.each(chosen)('$type-$ending', async ({ type, ending }) => {
  await env.withWorld(async (site) => {
    const story = stories[type]?.[ending];
    if (story === undefined) throw new Error(`no story of ${type}-${ending}`);
    const handle = await story({ ...site, env });
    const history = JSON.parse(historyToJSON(await handle.fetchHistory())) as HistoryJson;
    const { workflowExecutionStartedEventAttributes: started } = history.events[0] ?? {};
    expect([started?.workflowType.name, history.events.at(-1)?.eventType]).toEqual([type, toCloseEvent(ending)]);
    writeHistory(`${version}/${type}-${ending}`, history);
  });
});
